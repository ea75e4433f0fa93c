// What a check is: it gathers the recorded facts of one request, or says that the request is not its concern.
import type { ChainClient } from '../../chain/client/types.js';
import type { LimitRangeLike } from '../../policy/pod/limitRanges.js';
import type { AdmissionFacts, Violation } from '../../policy/types.js';
import { guard } from '../../policy/violation.js';
import { cutText } from '../../receipts/write/buildStatement.js';
import type { AdmissionRequest } from '../admission/review.js';
import type { PersonalNames } from '../personal/personalNames.js';
import type { PlacementBook } from '../placementBook.js';

export interface CheckContext {
  client: ChainClient;
  /** Why its policies are known to be outdated, if they are. */
  missed(): string | undefined;
  placements: Pick<PlacementBook, 'soon'>;
  /** What receipts say instead of a person's name. */
  persons: Pick<PersonalNames, 'standIn'>;
  /** Labels of a namespace as the API server has them; rejects when it cannot be told. `now`: asked of it, for the watch may be behind. */
  namespaceLabels(name: string, now?: boolean): Promise<Record<string, string>>;
  /** As they were last heard of; none where they never were. */
  lastLabels(name: string): Record<string, string>;
  /** All namespaces as the API server has them now. */
  namespaces(): Promise<{ name: string; labels: Record<string, string> }[]>;
  /** Besides the control plane's: whose pods may reach into their nodes, and wait for no answer. */
  hostNamespaces: readonly string[];
  /** Each as the API server has it now; undefined when there is none. Of a pod only its uid, labels and node. */
  pod(namespace: string, name: string): Promise<AdmissionRequest['object'] | undefined>;
  workload(namespace: string, name: string): Promise<AdmissionRequest['object'] | undefined>;
  service(namespace: string, name: string): Promise<AdmissionRequest['object'] | undefined>;
  limitRanges(namespace: string): Promise<LimitRangeLike[]>;
  /** As the API server's authorizer has it. */
  mayOpenFlows(who: AdmissionRequest['userInfo'], namespace: string): Promise<boolean>;
  /** Milliseconds since the epoch. */
  now(): number;
  /** User under which the operator writes status. */
  operatorUser: string;
}

export type Check = (request: AdmissionRequest, context: CheckContext) => Promise<AdmissionFacts | null>;
export type Mutation = (request: AdmissionRequest, context: CheckContext) => Promise<unknown[]>;

/** What a person should know about a request that is allowed. */
export type Warn = (request: AdmissionRequest, context: CheckContext) => string[] | Promise<string[]>;

/** Pure: what a refusal by policies rests on besides the object. */
export type Hint = (request: AdmissionRequest) => string | undefined;

/** What a verdict's record holds. */
const MAX_GUARDS = 64;
const MAX_SENTENCE_BYTES = 4_096;
const MAX_NAME_BYTES = 253;
const MAX_USER_BYTES = 1_024;

type Given = Pick<AdmissionFacts, 'object'> & Partial<AdmissionFacts>;

/** Validators refuse a longer one, and where nobody is held up the request would pass without a receipt. */
const short = ({ name, regulation, message, cure, ...rest }: Violation): Violation => ({
  ...rest,
  name: cutText(name, MAX_NAME_BYTES),
  regulation: cutText(regulation, MAX_NAME_BYTES),
  message: cutText(message, MAX_SENTENCE_BYTES),
  cure: cutText(cure, MAX_SENTENCE_BYTES),
});

function limited(all: AdmissionFacts['guards']): AdmissionFacts['guards'] {
  const guards = all.map(short);
  if (guards.length <= MAX_GUARDS) return guards;
  const rest = guards.length - MAX_GUARDS + 1;
  return [...guards.slice(0, MAX_GUARDS - 1), guard('More', `${rest} more things are wrong`, 'cure the others first')];
}

/** Complete facts from what the check knows; the rest is empty. */
export function factsOf(request: AdmissionRequest, context: CheckContext, given: Given): AdmissionFacts {
  return {
    operation: request.operation,
    time: context.now(),
    requestUid: request.uid,
    user: cutText(request.user, MAX_USER_BYTES),
    cluster: null,
    namespace: { name: request.namespace, labels: {} },
    workload: null,
    data: null,
    pod: null,
    ...given,
    // That of a proxy has a scheme and a port, too.
    object: { ...given.object, name: cutText(given.object.name, MAX_NAME_BYTES) },
    guards: limited(given.guards ?? []),
  };
}
