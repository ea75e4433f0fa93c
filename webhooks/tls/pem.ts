// Certificates in PEM: those of a bundle, and until when a client takes one.
import { X509Certificate } from 'node:crypto';

export const certificatesIn = (pem: string): string[] => [...pem.matchAll(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g)].map(([one]) => `${one}\n`);

/** The API server passes over those that cannot be read. */
const readableIn = (pem: string): X509Certificate[] =>
  certificatesIn(pem).flatMap((one) => {
    try {
      return [new X509Certificate(one)];
    } catch {
      return [];
    }
  });

const endOf = ({ validTo }: X509Certificate): number => Date.parse(validTo);

/** ms since the epoch; of one that cannot be read, long ago. */
export const endOfPem = (pem: string): number => readableIn(pem).map(endOf)[0] ?? 0;

/**
 * When the first of `chain` is no longer taken by who trusts `authorities`: with the first to end on its way to one of them (RFC 5280, 6.1.3), by the way that
 * lasts longest. cert-manager issues certificates that outlast their authority. Throws where there is no certificate.
 */
export function endOfChain(chain: string, authorities: string): Date {
  const trusted = readableIn(authorities);
  const end = (one: X509Certificate, others: X509Certificate[]): number => {
    const isTrusted = trusted.some(({ raw }) => raw.equals(one.raw));
    const issuers = isTrusted ? [] : others.filter((other) => one.checkIssued(other) && one.verify(other.publicKey));
    const above = issuers.map((issuer) => end(issuer, others.filter((other) => other !== issuer)));
    return Math.min(endOf(one), above.length > 0 ? Math.max(...above) : Infinity);
  };
  return new Date(end(new X509Certificate(chain), [...readableIn(chain).slice(1), ...trusted]));
}
