// The validator's metrics and its own small server for them (Prometheus text format), with health and readiness beside.
import { statfs } from 'node:fs/promises';
import type { Server } from 'node:http';
import { getHeapStatistics } from 'node:v8';
import { Counter, Gauge, Histogram, Registry } from 'prom-client';
import { createHealthServer } from '../../api/healthServer.js';
import type { EvidenceKind } from '../consensus/types.js';
import type { NodeStatus } from './api/context.js';
import { LedgerMetrics, type LedgerHead } from './ledgerMetrics.js';
import { whyNotReady } from './nodeStatus.js';
import type { Port } from '../../api/listen.js';
import { openPort } from './openPort.js';

const EVIDENCE: readonly EvidenceKind[] = ['proposal', 'prepare', 'commit', 'roundChange'];

export class NodeMetrics {
  readonly registry = new Registry();
  readonly #height = this.#gauge('bpci_height', 'Height of the last final block');
  readonly #oldest = this.#gauge('bpci_oldest_block', 'Height of the first block that is kept here with its receipts; 1: the whole chain');
  readonly #round = this.#gauge('bpci_round', 'Round of the height that is being decided');
  readonly #peers = this.#gauge('bpci_peers_connected', 'Validators with a link to this one');
  readonly #mempoolSize = this.#gauge('bpci_mempool_transactions', 'Transactions waiting for a block');
  readonly #mempoolBytes = this.#gauge('bpci_mempool_bytes', 'Bytes waiting for a block');
  readonly #halted = this.#gauge('bpci_halted', '1 when the chain is halted');
  readonly #memory = this.#gauge('process_resident_memory_bytes', 'Resident memory');
  readonly #processor = this.#counter('process_cpu_seconds_total', 'Processor time', []);
  readonly #heap = this.#gauge('bpci_heap_used_ratio', 'Share of the largest possible heap that is used; it grows with the records of the state');
  readonly #volumeFree = this.#gauge('bpci_volume_free_bytes', 'Free space where the chain is kept');
  readonly #volumeSize = this.#gauge('bpci_volume_size_bytes', 'Size of the file system where the chain is kept');
  readonly #missing = new Gauge({ name: 'bpci_validator_missing', help: '1 for each other validator of the set without a link to this one', labelNames: ['validator'], registers: [this.registry] });
  readonly #missingSince = new Gauge({ name: 'bpci_halt_missing_since_timestamp_seconds', help: 'While the chain is halted: when each missing validator was heard last, or since when its vote is awaited', labelNames: ['validator'], registers: [this.registry] });
  readonly #ledger = new LedgerMetrics(this.registry);
  readonly clockBehind = this.#gauge('bpci_clock_behind_seconds', 'How far this clock is behind those of most other validators; below 0: ahead');
  readonly blockLatency = new Histogram({
    name: 'bpci_block_latency_seconds',
    help: 'From the start of the height having work to its block being durable here',
    buckets: [0.005, 0.01, 0.02, 0.03, 0.05, 0.075, 0.1, 0.15, 0.25, 0.5, 1, 2, 4, 10],
    registers: [this.registry],
  });
  readonly blockTransactions = new Histogram({
    name: 'bpci_block_transactions',
    help: 'Transactions in a block',
    buckets: [0, 1, 10, 50, 100, 250, 500, 1_000],
    registers: [this.registry],
  });
  readonly acknowledgeLatency = new Histogram({
    name: 'bpci_acknowledge_seconds',
    help: 'From a submission to its acknowledgements being durable',
    buckets: [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 1],
    registers: [this.registry],
  });
  readonly refusals = this.#counter('bpci_refused_transactions_total', 'Submissions refused', ['code']);
  readonly linkRefusals = this.#counter('bpci_refused_links_total', 'Connections that never became a link', ['code']);
  readonly withheld = this.#counter('bpci_withheld_transactions_total', 'Transactions that a validator had and left out of its block, which had room', ['validator']);
  readonly evidence = this.#counter('bpci_evidence_total', 'Proofs of conflicting votes', ['kind']);

  /** `kept`: where the chain is kept, and from which block on. `head`: of a validator. */
  constructor(
    private readonly status: () => NodeStatus,
    private readonly kept: () => { folder: string; from: number },
    private readonly head?: () => LedgerHead,
  ) {
    this.#gauge('process_start_time_seconds', 'When the process started').set(Math.round(performance.timeOrigin / 1_000));
    // Prometheus sees no increase in a series that begins with its first event.
    for (const kind of EVIDENCE) this.evidence.inc({ kind }, 0);
  }

  async text(): Promise<string> {
    const { height, round, peersConnected, mempool, halted, index, validators, syncing } = this.status();
    this.#height.set(height);
    const { folder, from } = this.kept();
    this.#oldest.set(from);
    this.#round.set(round);
    this.#peers.set(peersConnected);
    this.#mempoolSize.set(mempool.size);
    this.#mempoolBytes.set(mempool.bytes);
    this.#halted.set(halted ? 1 : 0);
    // What it catches up with is past.
    this.#ledger.read(syncing ? undefined : this.head?.());
    this.#memory.set(process.memoryUsage.rss());
    const { user, system } = process.cpuUsage();
    this.#processor.reset();
    this.#processor.inc((user + system) / 1e6);
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    this.#heap.set(used / limit);
    const { bavail, blocks, bsize } = await statfs(folder);
    this.#volumeFree.set(bavail * bsize);
    this.#volumeSize.set(blocks * bsize);
    this.#missing.reset();
    // A relay, or a validator that was taken out of the set, has no links to say it by.
    if (index !== null) for (const { address, connected } of validators) this.#missing.set({ validator: address }, connected ? 0 : 1);
    this.#missingSince.reset();
    for (const { address, since } of halted?.missing ?? []) this.#missingSince.set({ validator: address }, since / 1_000);
    return this.registry.metrics();
  }

  #gauge(name: string, help: string): Gauge {
    return new Gauge({ name, help, registers: [this.registry] });
  }
  #counter<T extends string>(name: string, help: string, labelNames: T[]): Counter<T> {
    return new Counter({ name, help, labelNames, registers: [this.registry] });
  }
}

/** GET /metrics, /healthz and /readyz. Throws NodeError 'PortInUse'. */
export function listenForMetrics(metrics: NodeMetrics, status: () => NodeStatus, at: Omit<Port, 'flag'>): Promise<Server> {
  return openPort(createHealthServer({ notReady: () => whyNotReady(status()), metrics: () => metrics.text() }), { ...at, flag: '--metrics-port' });
}
