// A TCP balancer that stands for a Service: passes each connection on to one of its targets.
import { connect, createServer, type Server, type Socket } from 'node:net';

interface Pair {
  caller: Socket;
  target: Socket;
}

export class Balancer {
  readonly #pairs = new Set<Pair>();
  #turn = 0;

  private constructor(
    private readonly server: Server,
    private readonly targets: readonly number[],
  ) {
    server.on('connection', (caller) => this.#take(caller));
  }

  /** Connections to `port` go to the targets in turn; to the next one where one refuses. */
  static async listen(port: number, targets: readonly number[]): Promise<Balancer> {
    const server = createServer({ allowHalfOpen: false });
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(port, '127.0.0.1', () => resolve());
    });
    return new Balancer(server, targets);
  }

  async close(): Promise<void> {
    for (const pair of this.#pairs) end(pair);
    await new Promise((resolve) => this.server.close(resolve));
  }

  #take(caller: Socket): void {
    caller.on('error', () => undefined);
    this.#reach(caller, this.#turn++, this.targets.length);
  }

  #reach(caller: Socket, turn: number, left: number): void {
    const target = connect({ host: '127.0.0.1', port: this.targets[turn % this.targets.length]! });
    target.once('connect', () => this.#join({ caller, target }));
    target.once('error', () => {
      if (left > 1 && target.connecting === false && !caller.destroyed && target.bytesRead === 0) this.#reach(caller, turn + 1, left - 1);
      else caller.destroy();
    });
  }

  #join(pair: Pair): void {
    const { caller, target } = pair;
    target.removeAllListeners('error').on('error', () => undefined);
    this.#pairs.add(pair);
    for (const socket of [caller, target]) {
      socket.setNoDelay(true);
      socket.once('close', () => {
        this.#pairs.delete(pair);
        end(pair);
      });
    }
    caller.pipe(target).pipe(caller);
  }
}

function end({ caller, target }: Pair): void {
  caller.destroy();
  target.destroy();
}
