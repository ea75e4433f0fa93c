// Whether the holder of a lease is gone before its lease is over: where it listened, nobody does any more.
import net from 'node:net';
import os from 'node:os';
import { hostAndPort, isWildcard } from '../../api/listen.js';

/** A process that lives answers within milliseconds; for one that does not, its lease is waited for. */
const KNOCK_MS = 100;

/** An open connection, or why there is none. */
export type Knock = Pick<net.Socket, 'destroyed' | 'destroy' | 'once'> | 'refused' | 'silent';

/** Pods of an IPv6 cluster can have such an address of IPv4 besides, for their way out, as on EKS. */
const isLinkLocal = (own: os.NetworkInterfaceInfo): boolean => (own.family === 'IPv6' ? own.scopeid !== 0 : own.address.startsWith('169.254.'));

/** host:port by which others reach what listens there; undefined on a machine without a network. */
export function reachableAt(host: string, port: number, interfaces = os.networkInterfaces): string | undefined {
  const address = isWildcard(host) ? Object.values(interfaces()).flatMap((all = []) => all).find((own) => !own.internal && !isLinkLocal(own))?.address : host;
  return address && hostAndPort({ host: address, port });
}

/** Rejects when it is no host:port. */
export async function knock(address: string): Promise<Knock> {
  const { hostname, port } = new URL(`tcp://${address}`);
  return new Promise((resolve) => {
    const socket = net.connect({ host: hostname.replace(/^\[|\]$/g, ''), port: Number(port) });
    const refuse = (why: 'refused' | 'silent') => {
      socket.destroy();
      resolve(why);
    };
    // An answer that came while this process was busy, as at its start, is seen first.
    socket.setTimeout(KNOCK_MS, () => setImmediate(() => socket.connecting && refuse('silent')));
    socket.on('error', ({ code }: NodeJS.ErrnoException) => refuse(code === 'ECONNREFUSED' ? 'refused' : 'silent'));
    socket.once('connect', () => {
      socket.setTimeout(0);
      // Read, so that its end is seen.
      resolve(socket.unref().resume());
    });
  });
}

/** `there`: it answers. `gone`: its process has ended. */
export type HolderState = 'there' | 'gone' | 'unknown';

/** Keeps a connection to the holder: the kernel closes it when the process ends, and nobody is asked meanwhile. */
export class HolderWatch {
  #reached: { identity: string; socket: Exclude<Knock, string> } | undefined;

  constructor(private readonly knocks: (address: string) => Promise<Knock> = knock) {}

  /** `gone` only where it was reached before: a firewall may refuse as well. `ended` is called when a connection ends that this look has made. */
  async look(identity: string, address: string, ended = (): void => undefined): Promise<HolderState> {
    const before = this.#reached;
    if (before?.identity === identity && !before.socket.destroyed) return 'there';
    const answer = await this.knocks(address).catch(() => 'silent' as const);
    if (answer === 'refused' && before?.identity === identity) return 'gone';
    if (typeof answer === 'string') return 'unknown';
    before?.socket.destroy();
    answer.once('close', ended);
    this.#reached = { identity, socket: answer };
    return 'there';
  }
}
