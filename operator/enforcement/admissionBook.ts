// What each pod was admitted with: from blocks as they come, else read from the ledger with its proof. Admissions never change, so each is read once.
import type { ChainClient } from '../../chain/client/types.js';
import { stateKeys, type AdmissionRecord, type FinalisedBlock, type SignedTransaction } from '../../chain/types.js';
import { heapBytesOf } from '../../kube/allowance.js';
import type { AdmissionFacts } from '../../policy/types.js';
import { predicateIn } from '../../receipts/predicateIn.js';
import { RecordCopy } from '../ledger/recordCopy.js';

const VERDICT = '"type":"admission.verdict"';
const TRANSITION = '"type":"placement.transition"';

/** Most have 3 to 5 KiB. */
const LARGE_BYTES = 16 * 1024;

/** What is known of a large pod is read when it is placed or runs, which it does only where its namespace has room for it (ADR 31). */
const atFirst = (facts: AdmissionFacts): AdmissionFacts => (heapBytesOf(facts.pod) > LARGE_BYTES ? { ...facts, pod: null } : facts);

export class AdmissionBook {
  /** By pod uid. */
  readonly #facts: RecordCopy<AdmissionRecord, AdmissionFacts>;

  constructor(private readonly client: Pick<ChainClient, 'getState' | 'listState'>) {
    this.#facts = new RecordCopy(client, stateKeys.admission(''), ({ facts }) => atFirst(facts));
  }

  /** To be called with every block. What a pod was admitted with is forgotten when the ledger lets the pod go. */
  note({ transactions, statements }: Pick<FinalisedBlock, 'transactions' | 'statements'>): void {
    transactions.forEach((raw, index) => {
      if (!raw.includes(VERDICT) && !raw.includes(TRANSITION)) return;
      const { body } = JSON.parse(raw) as SignedTransaction<'admission.verdict'> | SignedTransaction<'placement.transition'>;
      const { code, outcome } = predicateIn(statements[index]!);
      if (body.type === 'admission.verdict' && code === 'Admitted' && !this.#facts.get(body.payload.facts.object.uid)?.pod) this.#facts.set(body.payload.facts.object.uid, atFirst(body.payload.facts));
      if (body.type === 'placement.transition' && body.payload.to === 'Released' && outcome === 'applied') this.#facts.set(body.payload.podUid, undefined);
    });
  }

  /** Everything the ledger has, in one listing; once. */
  load(): Promise<void> {
    return this.#facts.load();
  }

  /** Of all pods that the ledger counts, once it is loaded. */
  all(): Iterable<AdmissionFacts> {
    return this.#facts.all();
  }

  /** undefined: no verdict admitted it. */
  async of(uid: string): Promise<AdmissionFacts | undefined> {
    const known = this.#facts.get(uid);
    if (known?.pod) return known;
    const { value } = await this.client.getState<AdmissionRecord>(stateKeys.admission(uid));
    // It may have been released meanwhile.
    if (value && (!known || this.#facts.get(uid))) this.#facts.set(uid, value.facts);
    return value?.facts;
  }

  /** Only what is known already; for indexing without asking anybody. Of a large pod, `pod` is null until of() was asked. */
  known(uid: string): AdmissionFacts | undefined {
    return this.#facts.get(uid);
  }
}
