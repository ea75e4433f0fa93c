// Shares a server's limited places among clients' addresses (max-min fairness): one that takes all there are keeps nobody else out.
import type { Server, Socket } from 'node:net';

/** A connection, or an answer that goes on. */
interface Holder {
  readonly destroyed: boolean;
  destroy(): unknown;
  once(event: 'close', listener: () => void): unknown;
}

export class FairShare {
  /** By address, the oldest first. */
  readonly #held = new Map<string, Set<Holder>>();
  #count = 0;

  constructor(private readonly places: number) {}

  /** Gives a place until `holder` closes. Where none is free, the address that has most loses its oldest; false when that would leave it with fewer than this one. */
  take(address: string, holder: Holder): boolean {
    const own = this.#held.get(address) ?? new Set<Holder>();
    if (holder.destroyed || (this.#count >= this.places && !this.#freeOne(own.size + 1))) return false;
    this.#held.set(address, own.add(holder));
    this.#count += 1;
    holder.once('close', () => this.#release(address, holder));
    return true;
  }

  #freeOne(above: number): boolean {
    const [address, most] = [...this.#held].reduce((a, b) => (b[1].size > a[1].size ? b : a));
    if (most.size <= above) return false;
    const [oldest] = most;
    this.#release(address, oldest!);
    oldest!.destroy();
    return true;
  }

  #release(address: string, holder: Holder): void {
    const own = this.#held.get(address);
    if (!own?.delete(holder)) return;
    this.#count -= 1;
    if (own.size === 0) this.#held.delete(address);
  }
}

/** In place of `maxConnections`, which lets whoever came first keep them all. */
export function shareConnections(server: Server, most: number): void {
  const share = new FairShare(most);
  server.on('connection', (socket: Socket) => {
    // No address: it has been reset already.
    if (socket.remoteAddress === undefined || !share.take(socket.remoteAddress, socket)) socket.destroy();
  });
}
