// Has a server listen, or says in one line which flag to change.
import type { Server } from 'node:net';

/** As a host to listen on: all addresses of IPv6 and IPv4, or those of IPv4 where the kernel has no IPv6. */
export const EVERYWHERE = '::';

export interface Port {
  host: string;
  port: number;
  /** That sets it. */
  flag: string;
}

/** Whether it stands for all addresses of the machine, and so is none to dial. */
export const isWildcard = (host: string): boolean => host === EVERYWHERE || host === '0.0.0.0';

/** Where a program listens that others reach at `host`. IPv6 only where that needs it, for a firewall may know nothing of it. */
export const wildcardFor = (host: string): string => (host.includes(':') ? EVERYWHERE : '0.0.0.0');

/** As in a URL: an address of IPv6 is in brackets (RFC 3986, 3.2.2). */
export const hostAndPort = ({ host, port }: Pick<Port, 'host' | 'port'>): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/** Why a port cannot be opened, and the cure. */
export function whyNotOpened({ host, port, flag }: Port, { code, message }: NodeJS.ErrnoException): string {
  const why = code === 'EADDRINUSE' ? 'is in use; stop what uses it or choose another' : `cannot be opened (${code ?? message}); choose another`;
  return `${flag} ${port}: the port on ${host} ${why}`;
}

/** Rejects with what `fault` makes of the reason. */
export function listen<S extends Server>(server: S, at: Port, fault = (message: string, options: ErrorOptions) => new Error(message, options)): Promise<S> {
  return new Promise((resolve, reject) => {
    server.once('error', (cause) => reject(fault(whyNotOpened(at, cause), { cause })));
    // Without a host, Node.js tries :: and then 0.0.0.0.
    server.listen(at.port, at.host === EVERYWHERE ? undefined : at.host, () => resolve(server));
  });
}
