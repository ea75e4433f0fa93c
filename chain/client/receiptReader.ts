// Fetches receipts and verifies each against the known validators before it is returned.
import { Gate } from '../../api/gate.js';
import { changesNothing, followSteps, tookAll } from '../../receipts/setSteps.js';
import type { ReceiptBundle, SetStep } from '../../receipts/types.js';
import { verifyReceipt, type VerifiedReceipt } from '../../receipts/verify/verifyReceipt.js';
import type { Genesis } from '../types.js';
import { receiptsAnswer } from './answers.js';
import type { Validators } from './askValidators.js';
import { ChainError } from './chainError.js';
import { unverified } from './headerChain.js';
import type { KnownSets } from './knownSets.js';
import type { Timing } from './timing.js';

export interface ReceiptSubject {
  kind: string;
  namespace?: string;
  name: string;
}
interface Found {
  bundle: ReceiptBundle;
  verified: VerifiedReceipt;
}
interface Search {
  found: Found[];
  prunedBefore: number;
}

const GRACE_MS = 100;
/** A validator gathers 16 long answers at a time, for all who ask, and refuses more. */
const SEARCHES_AT_ONCE = 4;

export class ReceiptReader {
  readonly #searches = new Gate(SEARCHES_AT_ONCE);

  constructor(
    private readonly validators: Validators,
    private readonly sets: KnownSets,
    private readonly genesis: Pick<Genesis, 'chainId' | 'validatorSet'>,
    private readonly timing: Timing,
  ) {}

  async receipt(receiptId: string): Promise<ReceiptBundle> {
    return this.validators.ask({
      path: `/v1/receipts/${encodeURIComponent(receiptId)}`,
      timeoutMs: this.timing.callMs,
      isDenialSure: true,
      read: (body) => {
        const { bundle, verified } = this.#verify(body);
        const { receiptId: found } = verified.statement.predicate;
        if (found !== receiptId) throw unverified(`the receipt that was answered is ${found}`);
        return bundle;
      },
    });
  }

  /** What f+1 validators know between them (or all that were configured, where those are fewer), newest first: an honest one leaves nothing out. */
  async receiptsFor(subject: ReceiptSubject, limit: number, onPruned?: (height: number) => void): Promise<ReceiptBundle[]> {
    const query = new URLSearchParams({ kind: subject.kind, namespace: subject.namespace ?? '', name: subject.name, limit: String(limit) });
    const question = {
      path: `/v1/receipts?${query.toString()}`,
      isLarge: true as const,
      timeoutMs: this.timing.callMs,
      read: (body: unknown): Search => {
        const { receipts, prunedBefore = 0 } = receiptsAnswer(body, 'answer');
        return { found: receipts.slice(0, limit).map((receipt) => this.#about(subject, receipt)), prunedBefore };
      },
    };
    const enough = this.validators.enough;
    // Who cares for what was dropped waits for an archive, which may be the slowest; not for one that has just failed.
    const isWhole = (some: Search[]) => some.some(({ found, prunedBefore }) => prunedBefore === 0 || found.length === limit) || some.length >= this.validators.pool.endpoints.filter(({ failures }) => failures === 0).length;
    const areEnough = (some: Search[]) => some.length >= enough && (!onPruned || isWhole(some));
    const { answers, faults } = await this.#searches.through(() => this.validators.askAll(question, areEnough, GRACE_MS));
    if (answers.length < enough) {
      const { message, details } = this.validators.failure(question, faults);
      throw new ChainError('Unreachable', `${answers.length} validators answered, ${enough} are needed: ${message}`, details);
    }
    const byId = new Map(answers.flatMap(({ found }) => found).map((found) => [found.verified.statement.predicate.receiptId, found]));
    const keptFrom = Math.min(...answers.map(({ prunedBefore }) => prunedBefore));
    if (keptFrom > 0 && byId.size < limit) onPruned?.(keptFrom);
    const place = ({ verified }: Found) => [verified.height, verified.statement.predicate.index] as const;
    const newestFirst = (a: Found, b: Found) => place(b)[0] - place(a)[0] || place(b)[1] - place(a)[1];
    return [...byId.values()]
      .toSorted(newestFirst)
      .slice(0, limit)
      .map(({ bundle }) => bundle);
  }

  #about({ kind, namespace = '', name }: ReceiptSubject, receipt: unknown): Found {
    const found = this.#verify(receipt);
    const { object } = found.verified.statement.predicate;
    if (object?.kind !== kind || (object.namespace ?? '') !== namespace || object.name !== name)
      throw unverified(`a receipt about ${object?.kind} ${object?.name} was answered for ${kind} ${name}`);
    return found;
  }

  #verify(value: unknown): Found {
    const bundle = withoutIdleSteps(value as ReceiptBundle);
    const verified = verifyReceipt(bundle, this.genesis);
    if (!verified.ok) throw unverified(verified.message);
    // What is in the bundle proves only that some set signed which the genesis leads to: those who have left may still have their keys.
    this.sets.of(bundle.header);
    // It may be saved, and a step that is passed over here would count for who trusts more of them.
    const { steps = [] } = bundle;
    if (!tookAll(followSteps(this.genesis.chainId, this.genesis.validatorSet, steps).sets, steps)) throw unverified('the receipt has steps that do not lead on from the genesis');
    return { bundle, verified };
  }
}

/** Any header would do for one, and each costs the check of a certificate: a thousand in each of five receipts took ten seconds. The bundle's shape is not checked yet. */
function withoutIdleSteps(bundle: ReceiptBundle): ReceiptBundle {
  const changes = (step: SetStep | null): boolean => !step?.header || !changesNothing(step);
  return Array.isArray(bundle?.steps) ? { ...bundle, steps: bundle.steps.filter(changes) } : bundle;
}
