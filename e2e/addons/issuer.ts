// An authority that cert-manager keeps in the mainnet's namespace, and the certificates that it issues.
import { X509Certificate } from 'node:crypto';
import { NAMESPACE } from '../mainnet/chart.js';
import { getJson, must, type Kubectl } from '../stack/kubectl.js';
import { waitFor } from '../stack/waitFor.js';

/** Name of the Issuer, of its own Certificate, and of that one's Secret. */
export const AUTHORITY = 'authority';

export interface Issued {
  certificate: X509Certificate;
  /** PEM. */
  authority: string;
}

export async function createIssuer(kubectl: Kubectl): Promise<void> {
  const object = (kind: string, name: string, spec: object) => ({ apiVersion: 'cert-manager.io/v1', kind, metadata: { name, namespace: NAMESPACE }, spec });
  const items = [
    object('Issuer', 'self-signed', { selfSigned: {} }),
    object('Certificate', AUTHORITY, { isCA: true, commonName: AUTHORITY, secretName: AUTHORITY, duration: '8760h', privateKey: { rotationPolicy: 'Always' }, issuerRef: { name: 'self-signed' } }),
    object('Issuer', AUTHORITY, { ca: { secretName: AUTHORITY } }),
  ];
  await must(kubectl, ['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await must(kubectl, ['wait', '--for=condition=Ready', `issuer/${AUTHORITY}`, '-n', NAMESPACE, '--timeout=100s']);
}

/** What the Secret of the Certificate with this name has now. */
export async function issued(kubectl: Kubectl, name: string): Promise<Issued> {
  const secret = await must(kubectl, ['get', 'certificate', name, '-n', NAMESPACE, '-o', 'jsonpath={.spec.secretName}']);
  const { data } = (await getJson<{ data: Record<string, string> }>(kubectl, ['secret', secret, '-n', NAMESPACE]))!;
  const pem = (key: string) => Buffer.from(data[key]!, 'base64').toString('utf8');
  return { certificate: new X509Certificate(pem('tls.crt')), authority: pem('ca.crt') };
}

/** Asks for it as `cmctl renew` does, and resolves with the new one. */
export async function renew(kubectl: Kubectl, name: string): Promise<Issued> {
  const before = (await issued(kubectl, name)).certificate.fingerprint256;
  const issuing = { type: 'Issuing', status: 'True', reason: 'ManuallyTriggered', lastTransitionTime: new Date().toISOString() };
  await must(kubectl, ['patch', 'certificate', name, '-n', NAMESPACE, '--subresource=status', '--type=json', '-p', JSON.stringify([{ op: 'add', path: '/status/conditions/-', value: issuing }])]);
  return waitFor(`a new certificate ${name}`, async () => {
    const now = await issued(kubectl, name);
    return now.certificate.fingerprint256 !== before && now;
  });
}
