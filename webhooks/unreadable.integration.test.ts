// By protobuf, anybody who may write a NetworkPolicy or a Deployment can send one that the API server cannot put into JSON. Once stored, it breaks every list of its kind, and no operator could lead.
import { readFileSync } from 'node:fs';
import https from 'node:https';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { must } from '../e2e/stack/kubectl.js';
import { attackedPlane } from '../e2e/testing/attacker.js';
import { readKubeconfig } from '../kube/kubeconfig.js';

const on = attackedPlane();

/** Field numbers are those of k8s.io/api's generated.proto. All here are shorter than 128 bytes. */
function field(number: number, ...parts: (Buffer | string)[]): Buffer {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const tag = (number << 3) | 2;
  return Buffer.concat([Buffer.from([...(tag < 128 ? [tag] : [tag, 1]), content.length]), content]);
}
const integer = (number: number, value: number) => Buffer.from([number << 3, value]);
const label = (number: number) => field(number, field(1, 'a'), field(2, 'b'));

async function putProtobuf(at: string, { apiVersion, kind }: { apiVersion: string; kind: string }, spec: Buffer): Promise<number | undefined> {
  const access = readKubeconfig(readFileSync(on.plane.kubeconfig, 'utf8'), path.dirname(on.plane.kubeconfig));
  const body = Buffer.concat([Buffer.from('k8s\0'), field(1, field(1, apiVersion), field(2, kind)), field(2, field(1, field(1, 'x')), spec)]);
  const type = 'application/vnd.kubernetes.protobuf';
  const options = await access.options();
  return new Promise((resolve) => {
    const request = https.request(access.server + at, { ...options, method: 'PUT', agent: false, headers: { ...options.headers, 'content-type': type, accept: type } }, (answer) => resolve(answer.resume().statusCode));
    request.on('error', () => resolve(undefined)).end(body);
  });
}

const template = { metadata: { labels: { a: 'b' } }, spec: { containers: [{ name: 'c', image: 'i' }] } };
const kinds = [
  {
    plural: 'networkpolicies',
    object: { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', spec: { podSelector: {} } },
    /** A port that is neither a number (0) nor a name (1). */
    specWith: (isReadable: boolean) => field(2, field(1), field(2, field(1, field(1, 'TCP'), field(2, integer(1, isReadable ? 1 : 2), field(3, 'http'))))),
  },
  {
    plural: 'deployments',
    object: { apiVersion: 'apps/v1', kind: 'Deployment', spec: { replicas: 0, selector: { matchLabels: { a: 'b' } }, template } },
    /** Managed fields of its template that are no JSON. */
    specWith(isReadable: boolean) {
      const managed = field(17, field(1, 'm'), field(2, 'Update'), field(3, 'v1'), field(6, 'FieldsV1'), field(7, field(1, isReadable ? '{}' : '{')));
      return field(2, integer(1, 0), field(2, label(1)), field(3, field(1, label(11), managed), field(2, field(2, field(1, 'c'), field(2, 'i')))));
    },
  },
];

describe.each(kinds)('$plural', ({ plural, object, specWith }) => {
  const at = `/apis/${object.apiVersion}/namespaces/free/${plural}`;

  it.each(['with', 'without'])('%s managed fields take nothing that cannot be read again, and anything else', async (how) => {
    await must(on.kubectl, ['create', '-n', 'free', '-f', '-'], JSON.stringify({ ...object, metadata: { name: 'x' } }));
    if (how === 'without') expect(await on.patch(plural, 'x', { metadata: { managedFields: [{}] } }, '-n', 'free')).toMatchObject({ code: 0 });
    expect(await putProtobuf(`${at}/x`, object, specWith(true))).toBe(200);
    expect(await putProtobuf(`${at}/x`, object, specWith(false))).not.toBe(200);
    expect(JSON.parse(await must(on.kubectl, ['get', '--raw', at]))).toMatchObject({ items: [{ metadata: { name: 'x' } }] });
    expect(on.stand.chain.verdicts).toEqual([]);
    await must(on.kubectl, ['delete', plural, 'x', '-n', 'free']);
  });
});
