// Where a service's endpoint is reached. What any account has stated of one is on the ledger: what is no address leads nowhere.

export interface EndpointAddress {
  protocol: 'http:' | 'https:' | 'tcp:';
  /** An IPv6 address without its brackets. */
  host: string;
  port: number;
}

const PORTS: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443 };

/** Undefined where nobody can call. */
export function endpointAddress(endpointUrl: string): EndpointAddress | undefined {
  const url = URL.parse(endpointUrl);
  if (!url) return undefined;
  const { protocol, hostname, port } = url;
  const number = port === '' ? (PORTS[protocol] ?? 0) : Number(port);
  return number === 0 ? undefined : { protocol: protocol as EndpointAddress['protocol'], host: hostname.replace(/^\[|\]$/g, ''), port: number };
}
