// Gives every person a commitment that stands for the name in verdicts and receipts; the openings are kept apart, so that they can be erased.
import { randomBytes } from 'node:crypto';
import { PERSONAL_NAMESPACE } from '../../api/labels.js';
import { isDeclinedForGood, KubeError } from '../../kube/kubeError.js';
import { isPersonalName, keptName, personalCommitment, type PersonalOpening } from '../../receipts/personalCommitment.js';

const WITHOUT_RIGHTS = "if the namespace or the webhooks' rights there are gone, make them again (helm upgrade to the chart that is installed, or kubectl apply -f config/rbac); else the webhook server's log says why";

/** Why a person's request cannot have a receipt. */
export class NameNotKept extends Error {
  constructor(cause: unknown, why = cause instanceof KubeError && !isDeclinedForGood(cause) ? 'the API server did not take it; try again in a moment' : WITHOUT_RIGHTS) {
    super(`the name of who asks could not be kept in namespace ${PERSONAL_NAMESPACE}: ${why}`, { cause });
    this.name = 'NameNotKept';
  }
}

/** Whoever reaches the port can make names up, and every replica keeps all of them in memory. */
const MOST_NAMES = 10_000;

export interface OpeningStore {
  /** Resolves when it is kept; rejects when it cannot be. */
  keep(opening: PersonalOpening): Promise<void>;
}

export class PersonalNames {
  /** `kept`: where this process writes its opening. */
  readonly #known = new Map<string, { commitment: string; kept?: Promise<string> }>();

  constructor(private readonly store: OpeningStore) {}

  /**
   * The name of a program as it is; a person's as the same commitment until it is erased. A dry run keeps nothing and waits for nothing. Others reject with NameNotKept
   * when a new opening cannot be kept: a name that nobody could ever tell would make the receipt worthless.
   */
  standIn(name: string, dryRun: boolean): Promise<string> {
    if (!isPersonalName(name)) return Promise.resolve(name);
    const user = keptName(name);
    const known = this.#known.get(user);
    if (known) return (dryRun ? undefined : known.kept) ?? Promise.resolve(known.commitment);
    const opening = { name: user, salt: randomBytes(32).toString('hex') };
    const commitment = personalCommitment(opening);
    if (dryRun) return Promise.resolve(commitment);
    if (this.#known.size >= MOST_NAMES) return Promise.reject(new NameNotKept('too many names', `it has ${MOST_NAMES} names; erase those that are not needed, or that somebody has made up, with kubectl --as system:eraser --as-group system:masters (docs/receipts.md#names-of-persons)`));
    const kept = this.store.keep(opening).then(
      () => commitment,
      (cause: unknown) => Promise.reject(new NameNotKept(cause)),
    );
    this.#known.set(user, { commitment, kept });
    kept.catch(() => this.#known.delete(user));
    return kept;
  }

  /** Another replica, or an earlier run, made it. The first that is known stays. */
  learn(opening: PersonalOpening): void {
    if (!this.#known.has(opening.name)) this.#known.set(opening.name, { commitment: personalCommitment(opening) });
  }

  /** It was erased: who comes again gets another. */
  forget({ name }: Pick<PersonalOpening, 'name'>): void {
    this.#known.delete(name);
  }
}
