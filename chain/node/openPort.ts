// Has a server listen, or says in one line which flag to change.
import type { Server } from 'node:net';
import { NodeError } from './nodeError.js';

export interface Port {
  host: string;
  port: number;
  /** That sets it. */
  flag: string;
}

/** Rejects with NodeError 'PortInUse'. */
export function openPort<S extends Server>(server: S, { host, port, flag }: Port): Promise<S> {
  return new Promise((resolve, reject) => {
    server.once('error', (cause: NodeJS.ErrnoException) => {
      const why = cause.code === 'EADDRINUSE' ? 'is in use; stop what uses it or choose another' : `cannot be opened (${cause.code ?? cause.message}); choose another`;
      reject(new NodeError('PortInUse', `${flag} ${port}: the port on ${host} ${why}`, { cause }));
    });
    server.listen(port, host, () => resolve(server));
  });
}
