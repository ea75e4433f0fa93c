// Sees when somebody changes or deletes this program's webhook configurations, which admission itself never is asked about: puts them right at once and leaves a receipt.
import { randomUUID } from 'node:crypto';
import { ChainError } from '../chain/client/chainError.js';
import { hasReceipt } from '../chain/client/hasReceipt.js';
import { isRefusedForGood } from '../chain/client/refusals.js';
import { untilReached } from '../chain/client/untilReached.js';
import { Informer, type InformerMetrics } from '../kube/informer.js';
import type { KubeApi } from '../kube/kubeApi.js';
import { ifThere } from '../kube/kubeError.js';
import { RESOURCES } from '../kube/kubeObject.js';
import { evaluate } from '../policy/evaluate.js';
import type { AdmissionFacts } from '../policy/types.js';
import { guard } from '../policy/violation.js';
import type { CheckContext } from './checks/check.js';
import type { Logger } from './logger.js';
import { CONFIGURATION, FIELD_MANAGER, locationOf } from './ownObjects.js';
import { tamperedHooks, type Hooked } from './tamperedHooks.js';

/** Between two repairs of one: in an upgrade, programs of two versions each put right what the other wrote, until the old ones are gone. */
const REPAIR_EVERY_MS = 5_000;
/** Of hooks that stay open while somebody goes on writing. */
const TELL_AGAIN_MS = 60_000;
const CURE = 'leave the configuration to its program; what was admitted meanwhile has no verdict and does not keep running';

const EPOCH = '1970-01-01T00:00:00Z';

/** Who wrote last, as far as the API server tells: a field manager, as it called itself. */
function lastManager({ metadata }: Hooked): string {
  const written = (metadata.managedFields ?? []).filter(({ manager }) => manager !== FIELD_MANAGER);
  return written.toSorted((a, b) => Date.parse(b.time ?? EPOCH) - Date.parse(a.time ?? EPOCH))[0]?.manager ?? 'unknown';
}

export interface Tampering {
  kind: string;
  operation: 'UPDATE' | 'DELETE';
  object: Hooked;
  hooks: string[];
  /** Nobody saw it happen. */
  isFoundAtStart?: boolean;
  /** Of several that share a receipt: how many. */
  changes?: number;
}

export function tamperingFacts({ kind, operation, object, hooks, isFoundAtStart, changes = 1 }: Tampering, time: number): AdmissionFacts {
  const { uid = '', resourceVersion = '0' } = object.metadata;
  const gone = isFoundAtStart ? 'was missing' : 'was deleted';
  const did = operation === 'DELETE' ? gone : `was changed by "${lastManager(object)}", as it calls itself (${hooks.join(', ')})`;
  const when = isFoundAtStart ? ' before a webhook server started' : changes > 1 ? `, in one of ${changes} changes that this receipt stands for` : '';
  return {
    operation,
    time,
    requestUid: `${uid}/${resourceVersion}`.slice(0, 128),
    // Nobody knows. What a writer calls himself may be somebody else's name.
    user: '',
    cluster: null,
    namespace: { name: '', labels: {} },
    object: { kind, namespace: '', name: CONFIGURATION, uid, specHash: '' },
    workload: null,
    data: null,
    pod: null,
    guards: [guard('ConfigurationTampered', `${kind} ${CONFIGURATION} ${did}${when}, so that requests could pass unasked`, CURE)],
  };
}

/** Nothing else tells of it once it is put right, so its receipt is asked for until validators take that; rejects with ChainError when they refuse it for good. */
export async function recordTampering({ client, now }: Pick<CheckContext, 'client' | 'now'>, tampering: Tampering): Promise<void> {
  const operationId = randomUUID();
  let isAgain = false;
  const send = async (): Promise<void> => {
    const facts = tamperingFacts(tampering, now());
    // Which also waits until enough of them answer: one alone would store every try.
    if (isAgain && (await hasReceipt(client, facts.object, operationId))) return;
    isAgain = true;
    await client.submit('admission.verdict', { facts, verdict: evaluate(client.policySet(), facts) }, { operationId });
  };
  const mayPass = (error: unknown) => error instanceof ChainError && ['Unreachable', 'Refused'].includes(error.code) && !isRefusedForGood(error);
  await untilReached(send, { isFinal: (error) => !mayPass(error), tell: () => undefined });
}

/** What was done to them while nobody watched, or the watch did not tell; to be asked before they are written. */
export async function tamperingsFound(api: Pick<KubeApi, 'get'>, wanted: readonly Hooked[]): Promise<Tampering[]> {
  const look = async (mine: Hooked): Promise<Tampering> => {
    const { kind, metadata } = mine;
    const live = await ifThere(api.get<Hooked>(locationOf(mine)));
    return { kind, operation: live ? 'UPDATE' : 'DELETE', object: live ?? { kind, metadata }, hooks: tamperedHooks(mine, live) };
  };
  return (await Promise.all(wanted.map(look))).filter(({ hooks }) => hooks.length > 0);
}

export interface ConfigurationWatch {
  start(): void;
  stop(): Promise<void>;
}

export interface Reactions {
  /** At once, however often: by the next repair, whoever opened it may have closed it again. */
  tell(tampering: Tampering): void;
  repair(): void;
}

/** `wanted` is asked at each change, for a renewed certificate changes it. */
export function watchConfigurations(
  api: KubeApi,
  wanted: () => Hooked[],
  { tell, repair }: Reactions,
  logger: Logger,
  metrics: InformerMetrics,
): ConfigurationWatch {
  let stopped = false;
  const watches = (['ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration'] as const).map((kind) => {
    const watch = new Informer<Hooked>(api, RESOURCES[kind], logger, metrics, { query: { fieldSelector: `metadata.name=${CONFIGURATION}` }, keepsManagers: true });
    let repairedAt = -REPAIR_EVERY_MS;
    let next: NodeJS.Timeout | undefined;
    const repairNow = () => {
      [repairedAt, next] = [performance.now(), undefined];
      if (!stopped) repair();
    };
    let open: string[] = [];
    let toldAt = -TELL_AGAIN_MS;
    const look = (object: Hooked, operation: Tampering['operation']) => {
      const mine = wanted().find((one) => one.kind === kind);
      const hooks = mine ? tamperedHooks(mine, operation === 'DELETE' ? undefined : object) : [];
      // A repair may take several writes, each of which leaves open what was told of.
      const isNews = operation === 'DELETE' || hooks.some((hook) => !open.includes(hook));
      open = hooks;
      if (hooks.length === 0 || stopped) return;
      const now = performance.now();
      next ??= setTimeout(repairNow, Math.max(0, repairedAt + REPAIR_EVERY_MS - now)).unref();
      if (!isNews && now < toldAt + TELL_AGAIN_MS) return;
      toldAt = now;
      tell({ kind, operation, object, hooks });
    };
    watch.onChange(({ type, object }) => look(object, type === 'deleted' ? 'DELETE' : 'UPDATE'));
    // Of one that went before the first list, no change tells.
    const start = () => watch.start().then(() => watch.list().length === 0 && look({ kind, metadata: { name: CONFIGURATION } }, 'DELETE'));
    return { start, stop: () => watch.stop() };
  });
  return {
    start: () => watches.forEach((watch) => void watch.start()),
    async stop() {
      stopped = true;
      await Promise.all(watches.map((watch) => watch.stop()));
    },
  };
}
