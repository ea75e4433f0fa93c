// Whether the ledger's rules are those of version 2: validators that do not have them would refuse what only these know.
import type { ChainClient } from '../../chain/client/types.js';
import { governanceKeys, type ProtocolRecord } from '../../chain/governanceTypes.js';

const ASKED_EVERY_MS = 60_000;

export class LedgerVersion {
  /** Versions only rise. */
  #isSecond = false;
  #askedAt = -Infinity;

  constructor(private readonly client: Pick<ChainClient, 'getState'>) {}

  /** Without waiting for validators, who may be away: while it is not, they are asked for the next time. */
  isKnownSecond(): boolean {
    if (!this.#isSecond && performance.now() - this.#askedAt >= ASKED_EVERY_MS) {
      this.#askedAt = performance.now();
      this.isSecond().catch(() => (this.#askedAt = -Infinity));
    }
    return this.#isSecond;
  }

  async isSecond(): Promise<boolean> {
    if (this.#isSecond) return true;
    const { value, height } = await this.client.getState<ProtocolRecord>(governanceKeys.protocol);
    const version = value?.next && height >= value.next.height ? value.next.version : value?.version;
    return (this.#isSecond = version !== undefined && version >= 2);
  }
}
