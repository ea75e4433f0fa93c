// The operator's Prometheus metrics; labels are controllers, results, codes and the ledger's policies, never names that a tenant gives.
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { collectProcessMetrics } from '../../api/processMetrics.js';

const SECONDS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];

export interface PolicyResult {
  kind: string;
  policy: string;
  result: string;
  pods: number;
}

export function createMetrics() {
  const registry = new Registry();
  collectProcessMetrics(registry);
  const registers = [registry];
  const queues = new Map<string, () => number>();
  new Gauge({
    name: 'enc_operator_queue_length',
    help: 'Keys that wait for a worker.',
    labelNames: ['controller'],
    registers,
    collect() {
      for (const [controller, length] of queues) this.set({ controller }, length());
    },
  });
  let leftAside: () => Iterable<[kind: string, count: number]> = () => [];
  new Gauge({
    name: 'enc_operator_objects_left_aside',
    help: 'Large objects that their namespace has no room for in the memory, by kind.',
    labelNames: ['kind'],
    registers,
    collect() {
      this.reset();
      for (const [kind, count] of leftAside()) this.inc({ kind }, count);
    },
  });
  let policyResults: (() => PolicyResult[]) | undefined;
  new Gauge({
    name: 'enc_operator_policy_results',
    help: 'Running pods by their gravest result for a policy, rule or agreement, as in PolicyReports: fail, warn, skip, pass. What is none of those on the ledger has no name, as the kind NetworkPolicy: that of somebody else, which opens flows. Only the leader has series.',
    labelNames: ['kind', 'policy', 'result'],
    registers,
    collect() {
      this.reset();
      for (const { pods, ...labels } of policyResults?.() ?? []) this.set(labels, pods);
    },
  });
  return {
    registry,
    watchPolicyResults: (count: typeof policyResults) => void (policyResults = count),
    watchLeftAside: (count: typeof leftAside) => void (leftAside = count),
    watchQueue: (controller: string, length: () => number) => void queues.set(controller, length),
    passes: new Counter({
      name: 'enc_operator_passes_total',
      help: 'Reconcile passes by result: acted, quiet or an error code.',
      labelNames: ['controller', 'result'],
      registers,
    }),
    passSeconds: new Histogram({
      name: 'enc_operator_pass_seconds',
      help: 'Duration of reconcile passes.',
      labelNames: ['controller'],
      buckets: SECONDS,
      registers,
    }),
    transactions: new Counter({
      name: 'enc_operator_transactions_total',
      help: 'Transactions sent to the chain by outcome code.',
      labelNames: ['type', 'code'],
      registers,
    }),
    finalitySeconds: new Histogram({
      name: 'enc_operator_finality_seconds',
      help: 'From submission of a transaction to its verified finality.',
      labelNames: ['type'],
      buckets: SECONDS,
      registers,
    }),
    placements: new Counter({
      name: 'enc_operator_placements_total',
      help: 'Answers to placement requests by code.',
      labelNames: ['code'],
      registers,
    }),
    boundSeconds: new Histogram({
      name: 'enc_operator_pod_bound_seconds',
      help: 'From first sight of a pod to its binding.',
      buckets: SECONDS,
      registers,
    }),
    enforcements: new Counter({
      name: 'enc_operator_runtime_enforcements_total',
      help: 'What was done to running pods, by action: MigrationStarted, Migrated, ConnectionTerminated, ConnectionRestored, Stopped.',
      labelNames: ['action'],
      registers,
    }),
    hiddenPods: new Counter({
      name: 'enc_operator_hidden_pods_total',
      help: 'Pods found on a node that the API server does not know.',
      registers,
    }),
    hiddenPodsRunning: new Gauge({ name: 'enc_operator_hidden_pods', help: 'Pods that the API server does not know, and that a node still ran at the last look, with or without a receipt; as the leader sees it.', registers }),
    silentKubelets: new Gauge({ name: 'enc_operator_silent_kubelets', help: 'Nodes whose kubelet does not say what runs there: no usage is measured and no hidden pod is found; as the leader sees it.', registers }),
    networkPolicies: new Counter({
      name: 'enc_operator_network_policies_total',
      help: 'NetworkPolicies written, by what was done: Made, Changed, Mended (somebody had edited it), Removed.',
      labelNames: ['code'],
      registers,
    }),
    unheardNodes: new Gauge({ name: 'enc_operator_unheard_nodes', help: 'Nodes that are ready in the cluster, and whose heartbeats no longer reach the chain; as the leader sees it.', registers }),
    agreementExpiry: new Gauge({ name: 'enc_operator_agreement_expiry_seconds', help: 'When the first admitted pod is left without an agreement, since the epoch; 0 when none will be, or this is not the leader.', registers }),
    leader: new Gauge({ name: 'enc_operator_leader', help: '1 while this process holds the lease and its controllers run.', registers }),
    restarts: new Counter({
      name: 'enc_operator_watch_restarts_total',
      help: 'Watches that were begun again, by kind and cause.',
      labelNames: ['kind', 'cause'],
      registers,
    }),
  };
}
export type OperatorMetrics = ReturnType<typeof createMetrics>;
