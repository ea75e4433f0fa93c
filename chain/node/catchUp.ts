// A new validator follows as a relay until it has the chain. Links are made only with those whom its own blocks name, and none of the genesis may be left.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { homeFiles, type NodeConfig } from './config.js';
import { Relay, type RelayHooks } from './relay/relay.js';

const LOOK_EVERY_MS = 250;
/** Beyond the block time. */
const RECENT_MS = 60_000;
/** Not its own ports: it would be taken for a validator that is ready. */
const UNSEEN = { host: '127.0.0.1', port: 0 };

export const mustCatchUp = ({ home }: NodeConfig): boolean => existsSync(homeFiles(home).catchUp);

/** Asks for a restart when it is done. */
export class CatchUp {
  readonly #relay: Relay;
  #timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly config: NodeConfig,
    private readonly hooks: Omit<RelayHooks, 'listening'>,
  ) {
    const { home, name, genesis, changes = [], snapshotSyncAbove } = config;
    const from = readFileSync(homeFiles(home).catchUp, 'utf8').trim().split('\n');
    const listening = () => hooks.logger.info(`catching up before it listens; to do without, remove ${homeFiles(home).catchUp} and start it again`, { from });
    this.#relay = new Relay({ genesis, changes, dataDir: home, name, from, api: UNSEEN, metrics: UNSEEN, ...(snapshotSyncAbove === undefined ? {} : { snapshotSyncAbove }) }, { ...hooks, listening });
  }

  async start(): Promise<void> {
    await this.#relay.start();
    this.#timer = setInterval(() => {
      if (!this.#isDone()) return;
      clearInterval(this.#timer);
      rmSync(homeFiles(this.config.home).catchUp, { force: true });
      this.hooks.logger.info('caught up', { height: this.#relay.chain.header.height });
      this.hooks.restart();
    }, LOOK_EVERY_MS);
  }

  /** Sources may tell too low a height; a block's time is certified. A chain that has taken this one in may stand still for it. */
  #isDone(): boolean {
    const [{ header, sets }, { genesis, keys }] = [this.#relay.chain, this.config];
    const isMember = sets.at(-1)!.set.validators.some(({ ed25519PublicKey }) => ed25519PublicKey === keys.ed25519.publicKey);
    return isMember || (!this.#relay.status().syncing && header.height > 0 && Date.now() - header.timestamp < genesis.consensus.blockTimeMs + RECENT_MS);
  }

  stop(): Promise<void> {
    clearInterval(this.#timer);
    return this.#relay.stop();
  }
}
