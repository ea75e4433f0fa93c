// Makes the block that this validator proposes: a moment's gathering, the verdicts that placements rest on, then what waits of each sender in turn, executed as far as the time goes.
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { reasonOf } from '../../api/reasonOf.js';
import { keyOfText } from '../../crypto/keyOfText.js';
import { PATIENCE_MS } from '../patience.js';
import { selectTransactions } from '../ledger/selectTransactions.js';
import { stateKeys } from '../types.js';
import { shareTime } from './blockTime.js';
import type { ChainState, ExecutedBlock } from './chainState.js';
import type { Mempool, Waiting } from './mempool.js';

/** From the first transaction that waits to the proposal: others that come with it share the block. */
const GATHER_MS = 1;
/** Enough to go at once. */
const GATHERED = 64;

export interface MakerHooks {
  /** A waiting transaction can never be executed; `reason` for the log. */
  dropped(id: string, reason: string): void;
  failed(reason: string): void;
}

export class ProposalMaker {
  constructor(
    private readonly chain: ChainState,
    private readonly pool: Mempool,
    /** Own index in the set of the next height; asked only when it is this validator's turn. */
    private readonly self: () => number,
    private readonly hooks: MakerHooks,
  ) {}

  /** undefined when `wanted` turned false meanwhile. Later rounds carry less, so that a slow network still gets through. */
  async make(round: number, wanted: () => boolean): Promise<ExecutedBlock | undefined> {
    if (this.pool.size > 0 && this.pool.size < GATHERED) await sleep(GATHER_MS);
    const began = performance.now();
    while (wanted() && performance.now() - began < PATIENCE_MS.verdict && this.#lacksVerdict(began)) await sleep(GATHER_MS);
    if (!wanted()) return undefined;
    // One transaction that cannot be executed must not keep the others out: a block of half as many is tried, until it is found.
    for (let some = this.#select(round); ; some = some.slice(0, some.length >> 1)) {
      try {
        return this.#build(some);
      } catch (error) {
        if (some.length === 0) throw error;
        this.hooks.failed(reasonOf(error));
        if (some.length === 1) this.#drop(some[0]!.id, reasonOf(error));
      }
    }
  }

  #drop(id: string, reason: string): void {
    this.pool.remove(id);
    this.hooks.dropped(id, reason);
  }

  #lacksVerdict(now: number): boolean {
    return this.pool.lacksVerdict(now - PATIENCE_MS.verdict, (podUid) => this.chain.state.get(stateKeys.admission(podUid)) !== undefined);
  }

  /** In half of a round's time, for the others have to execute it too. */
  #build(chosen: readonly Waiting[]): ExecutedBlock {
    const { genesis, header } = this.chain;
    const mayTake = shareTime(chosen.map(({ sender, isStranger }) => (isStranger ? '' : sender)), genesis.consensus.baseTimeoutMs / 2, () => performance.now());
    return this.chain.build(chosen.map(({ raw }) => raw), Math.max(Date.now(), header.timestamp + 1), this.self(), mayTake);
  }

  #select(round: number): Waiting[] {
    const { genesis, state, height, isKnown, reader } = this.chain;
    const { maxBlockTransactions, maxBlockBytes } = genesis.consensus;
    const shrink = 4 ** Math.min(round, 10);
    const transactions = Math.max(1, Math.floor(maxBlockTransactions / shrink));
    const chosen = this.pool.inTurns({ transactions, bytes: Math.max(maxBlockBytes / shrink, 512 * 1024) });
    const byText = new Map(chosen.map((entry) => [keyOfText(entry.raw), entry]));
    const entryOf = (raw: string): Waiting => byText.get(keyOfText(raw))!;
    const selection = selectTransactions(state, verdictsFirst(chosen).map(({ raw }) => raw), { genesis, height: height + 1, isKnown, transactionReader: reader });
    for (const { raw, error } of selection.dropped) this.#drop(entryOf(raw).id, error.message);
    return selection.transactions.map(entryOf);
  }
}

/** Which of two validators a client reached first says nothing: a placement comes right after the verdict that it rests on, if it came before. */
function verdictsFirst(chosen: readonly Waiting[]): Waiting[] {
  const verdicts = new Map(chosen.map(({ letsIn }, at) => [letsIn, at]));
  const placeOf = ({ places }: Waiting, at: number): number => (places === undefined ? at : Math.max(at, (verdicts.get(places) ?? -1) + 0.5));
  return chosen
    .map((entry, at) => ({ entry, at: placeOf(entry, at) }))
    .sort((a, b) => a.at - b.at)
    .map(({ entry }) => entry);
}
