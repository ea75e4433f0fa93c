// What a validator's metrics say of the ledger; read from the state when they are asked for.
import { Gauge, type Registry } from 'prom-client';
import { Overlay, type StateReader } from '../ledger/state.js';
import { clusterEnd } from '../ledger/termination/clusterEnd.js';
import type { ChainState } from './chainState.js';

export type LedgerHead = Pick<ChainState, 'genesis' | 'header'> & { state: StateReader };

export class LedgerMetrics {
  readonly #end: Gauge<'cause'>;

  constructor(registry: Registry) {
    this.#end = new Gauge({ name: 'bpci_cluster_end_timestamp_seconds', help: 'When the cluster ends if nothing changes, or has ended; absent while no end is in sight', labelNames: ['cause'], registers: [registry] });
  }

  /** Without a head, they say nothing. */
  read(head: LedgerHead | undefined): void {
    this.#end.reset();
    if (!head) return;
    const state = new Overlay(head.state);
    const end = clusterEnd(state, head.genesis);
    if (end) this.#end.set({ cause: end.cause }, end.at / 1_000);
  }
}
