import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import os from 'node:os';
import path from 'node:path';
import type { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeAuthority, makeServing } from '../webhooks/tls/selfMade.js';
import { HttpsKubeApi } from './kubeApi.js';
import { readKubeconfig } from './kubeconfig.js';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(os.tmpdir(), 'enc-kubeconfig-'));
  writeFileSync(path.join(folder, 'ca.crt'), 'authority');
  writeFileSync(path.join(folder, 'token'), 'first\n');
  writeFileSync(path.join(folder, 'plugin'), `#!/bin/sh\necho run >> ${folder}/runs\necho '{"apiVersion":"client.authentication.k8s.io/v1","kind":"ExecCredential","status":{"token":"of the plugin","expirationTimestamp":"2999-01-01T00:00:00Z"}}'\n`, { mode: 0o755 });
});
afterAll(() => rmSync(folder, { recursive: true }));

const base64 = (text: string) => Buffer.from(text).toString('base64');
const text = (cluster: object, user: object = {}, context: object = {}) =>
  JSON.stringify({
    apiVersion: 'v1', kind: 'Config', 'current-context': 'x', contexts: [{ name: 'other', context: { cluster: 'o', user: 'o' } }, { name: 'x', context: { cluster: 'c', user: 'u', ...context } }],
    clusters: [{ name: 'c', cluster: { server: 'https://10.0.0.1:6443', ...cluster } }], users: [{ name: 'u', user }],
  });

describe('a kubeconfig', () => {
  it('says where the API server is, and the namespace of its current context', () => {
    expect(readKubeconfig(text({}, {}, { namespace: 'shop' }), folder)).toMatchObject({ server: 'https://10.0.0.1:6443', namespace: 'shop' });
    expect(readKubeconfig(text({}), folder).namespace).toBe('default');
  });

  it.each<[string, object, object, object]>([
    ['certificates in it', { 'certificate-authority-data': base64('ca') }, { 'client-certificate-data': base64('cert'), 'client-key-data': base64('key') },
      { ca: Buffer.from('ca'), cert: Buffer.from('cert'), key: Buffer.from('key') }],
    ['files beside it', { 'certificate-authority': 'ca.crt' }, { tokenFile: 'token', token: 'old' }, { ca: Buffer.from('authority'), headers: { authorization: 'Bearer first' } }],
    ['a token, and another name for the server', { 'tls-server-name': 'kubernetes', 'insecure-skip-tls-verify': true }, { token: 't' },
      { servername: 'kubernetes', rejectUnauthorized: false, headers: { authorization: 'Bearer t' } }],
    ['what is not left empty, as templates do', { 'certificate-authority-data': '', 'certificate-authority': 'ca.crt', 'proxy-url': '' }, { 'client-certificate-data': null, token: 't', exec: null },
      { ca: Buffer.from('authority'), headers: { authorization: 'Bearer t' } }],
    ['nothing', {}, {}, {}],
  ])('gives credentials of %s', async (_, cluster, user, expected) => expect(await readKubeconfig(text(cluster, user), folder).options()).toEqual(expected));

  it('has a renewed token read again', async () => {
    const access = readKubeconfig(text({}, { tokenFile: path.join(folder, 'renewed') }), folder);
    for (const token of ['one', 'two']) {
      writeFileSync(path.join(folder, 'renewed'), token);
      expect(await access.options()).toEqual({ headers: { authorization: `Bearer ${token}` } });
    }
  });

  it('may name a program that gives the credentials, which is asked again when they expire', async () => {
    const exec = { apiVersion: 'client.authentication.k8s.io/v1', command: path.join(folder, 'plugin'), interactiveMode: 'Never' };
    const access = readKubeconfig(text({}, { exec }), folder);
    for (let i = 0; i < 2; i++) expect(await access.options()).toMatchObject({ headers: { Authorization: 'Bearer of the plugin' } });
    expect(readFileSync(path.join(folder, 'runs'), 'utf8')).toBe('run\n');
  });

  it('may name an address as the server’s name, for which its certificate has to be', async () => {
    const authority = await makeAuthority(new Date());
    const { certificate: cert, key } = await makeServing(authority, '10.96.0.1', new Date());
    const server = https.createServer({ cert, key }, ({ socket }, answer) => answer.end(JSON.stringify({ sent: (socket as TLSSocket).servername })));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const cluster = { server: `https://127.0.0.1:${(server.address() as AddressInfo).port}`, 'certificate-authority-data': base64(authority.certificate) };
    const [right, wrong] = ['10.96.0.1', '10.96.0.2'].map((name) => new HttpsKubeApi(readKubeconfig(text({ ...cluster, 'tls-server-name': name }), folder)));
    expect(await right!.get('/api')).toEqual({ sent: false });
    await expect(wrong!.get('/api')).rejects.toThrow('10.96.0.2');
    for (const one of [right!, wrong!, server]) one.close();
  });

  it('may name a proxy, through which the API server is asked then', async () => {
    const asked: string[] = [];
    const proxy = http.createServer().on('connect', ({ url }, socket) => {
      asked.push(url!);
      socket.end('HTTP/1.1 502 Bad Gateway\r\n\r\n');
    });
    await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve));
    const api = new HttpsKubeApi(readKubeconfig(text({ server: 'https://127.0.0.1:1', 'proxy-url': `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` }), folder));
    await expect(api.get('/api')).rejects.toMatchObject({ code: 'Unreachable' });
    expect(asked).toEqual(['127.0.0.1:1']);
    api.close();
    proxy.close();
  });

  it.each([
    ['is empty', '', 'NoCluster'],
    ['names no cluster', '{"current-context": "x", "contexts": []}', 'NoCluster'],
    ['is no YAML', 'hello: [', 'BadKubeconfig'],
    ['is something else', '[1, 2]', 'NoCluster'],
    ['has no list where one belongs', 'contexts: 7', 'BadKubeconfig'],
  ])('is refused when it %s', (_, content, code) => expect(() => readKubeconfig(content, folder)).toThrow(expect.objectContaining({ code }) as Error));
});
