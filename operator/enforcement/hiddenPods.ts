// Pods that a kubelet runs and the API server does not know: static pods whose mirror was refused, what else was started past it on its node, or was deleted by force and runs on.
import { boundedCache } from '../../api/boundedCache.js';
import { DAY_MS } from '../../api/durations.js';
import type { StatsSummary } from '../metering/podUsage.js';
import type { Pod } from '../../kube/kubeObject.js';
import { MIRROR_ANNOTATION } from '../../policy/pod/podGuards.js';

export interface HiddenPod {
  namespace: string;
  name: string;
  /** The kubelet's; of a static pod the hash of its file. */
  uid: string;
}

/** At one look, a pod may just have come or gone; at so many in a row, nobody but its kubelet knows it. */
const LOOKS = 2;
/** Of one node within a day; who puts more there is known by then, and a kubelet can make up as many as it likes, of whatever namespace. */
const MOST = 256;
/** As the API server has them, and the ledger takes them. */
const FORMS = { namespace: /^[a-z0-9][a-z0-9-]{0,62}$/, name: /^[a-z0-9][a-z0-9.-]{0,252}$/, uid: /^[\w-]{1,128}$/ };
const isPossible = (pod: HiddenPod): boolean => Object.entries(FORMS).every(([part, form]) => typeof pod[part as keyof HiddenPod] === 'string' && form.test(pod[part as keyof HiddenPod]));

export interface KnownPods {
  get(uid: string): unknown;
  all(): Iterable<Pod>;
}

/** Pure. */
export function unknownIn({ pods = [] }: StatsSummary, known: KnownPods): HiddenPod[] {
  const named = pods.flatMap(({ podRef: { uid, name, namespace } = {} }) => (uid && name && namespace ? [{ namespace, name, uid }] : []));
  const strange = named.filter((pod) => known.get(pod.uid) === undefined && isPossible(pod));
  if (strange.length === 0) return strange;
  // Of that name alone, or any pod could be made to hide another by its annotations.
  const mirrors = new Set([...known.all()].filter(({ metadata }) => metadata.annotations?.[MIRROR_ANNOTATION] !== undefined).map(({ metadata }) => `${metadata.namespace}/${metadata.name} ${metadata.annotations![MIRROR_ANNOTATION]}`));
  return strange.filter(({ namespace, name, uid }) => !mirrors.has(`${namespace}/${name} ${uid}`)).slice(0, MOST);
}

/** Remembers what was seen on each node at its last looks. */
export class HiddenPods {
  /** By node and uid, in how many looks in a row; Infinity once it was told. */
  readonly #seen = new Map<string, Map<string, number>>();
  /** By node, how many were told since the first of a day. */
  readonly #toldOf = boundedCache<number>(10_000, { ttl: DAY_MS, noUpdateTTL: true });

  constructor(private readonly known: KnownPods) {}

  /** Nodes where something was seen that was not told yet: another look has to confirm it, or it could not be recorded. */
  suspects(): string[] {
    return [...this.#seen].filter(([, pods]) => [...pods.values()].some((times) => times !== Infinity)).map(([node]) => node);
  }

  /** Those to be told of now. */
  look(node: string, summary: StatsSummary): HiddenPod[] {
    const before = this.#seen.get(node);
    const now = unknownIn(summary, this.known);
    if (now.length === 0) this.#seen.delete(node);
    else this.#seen.set(node, new Map(now.map(({ uid }) => [uid, (before?.get(uid) ?? 0) + 1])));
    return now.filter(({ uid }) => this.#times(node, uid) >= LOOKS && this.#times(node, uid) !== Infinity).slice(0, Math.max(0, MOST - this.#told(node)));
  }

  /** Not told again while it stays. */
  told(node: string, { uid }: HiddenPod): void {
    this.#seen.get(node)?.set(uid, Infinity);
    this.#toldOf.set(node, this.#told(node) + 1);
  }

  /** What was told came to nothing: told again at the next look. */
  untold(node: string, { uid }: HiddenPod): void {
    this.#seen.get(node)?.set(uid, LOOKS);
    this.#toldOf.set(node, this.#told(node) - 1);
  }

  /** Whether it was there at the last look. */
  isThere(node: string, uid: string): boolean {
    return this.#times(node, uid) > 0;
  }

  #told(node: string): number {
    return this.#toldOf.get(node) ?? 0;
  }

  #times(node: string, uid: string): number {
    return this.#seen.get(node)?.get(uid) ?? 0;
  }
}

/** What people and the receipt are told. */
export function hiddenPodText(node: string, { namespace, name, uid }: HiddenPod): string {
  return `node ${node} runs pod ${namespace}/${name} (uid ${uid}), which the API server does not know: it was started past it, or deleted by force and has not stopped. Remove its file from the kubelet's static pod folder, or stop it there with crictl stopp`;
}
