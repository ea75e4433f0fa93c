// What a validator's metrics say of the ledger; read from the state when they are asked for.
import { Gauge, type Registry } from 'prom-client';
import { MICRO_PER_BPI } from '../../api/amounts.js';
import { poolOf } from '../ledger/accounts/money.js';
import { stakeForNode } from '../ledger/nodes/nodeOperations.js';
import type { BlockContext } from '../ledger/operation.js';
import { parametersIn } from '../ledger/parameters/parameters.js';
import { policyPointer, policySetAt } from '../ledger/policySet/policySet.js';
import { hourOf } from '../ledger/rewards/participants.js';
import { nodesBehind } from '../ledger/staking/liability.js';
import { Overlay, type StateReader } from '../ledger/state.js';
import { clusterEnd } from '../ledger/termination/clusterEnd.js';
import { latestSet } from '../ledger/validators/validatorSets.js';
import { stateKeys, type AccountRecord, type Role } from '../types.js';
import type { ChainState } from './chainState.js';

export type LedgerHead = Pick<ChainState, 'genesis' | 'header'> & { state: StateReader };

const ACCOUNTS = stateKeys.account('');
/** Only the genesis or a vote gives them, so they are few. */
const PROGRAMS: readonly Role[] = ['operator', 'webhook', 'node-operator'];
const isOfProgram = ({ roles }: AccountRecord) => roles.some((role) => PROGRAMS.includes(role));

export class LedgerMetrics {
  readonly #end: Gauge;
  readonly #pool: Gauge;
  readonly #balance: Gauge;
  readonly #stake: Gauge;
  readonly #needed: Gauge;
  #listed = { hour: -1, keys: [] as string[] };

  constructor(registry: Registry) {
    const gauge = (name: string, help: string, labelNames = ['account', 'key']) => new Gauge({ name, help, labelNames, registers: [registry] });
    this.#end = gauge('bpci_cluster_end_timestamp_seconds', 'When the cluster ends if nothing changes, or has ended; absent while no end is in sight', ['cause']);
    this.#pool = gauge('bpci_pool_balance', 'BPI that are left for rewards beyond the fees, and in the insurance fund', ['pool']);
    this.#balance = gauge('bpci_account_balance', 'BPI for fees, of each validator, operator, webhook and node operator');
    this.#stake = gauge('bpci_account_stake', 'BPI of its stake');
    this.#needed = gauge('bpci_account_stake_needed', 'BPI of stake without which none of its nodes can be committed again, and a validator earns nothing');
  }

  /** Without a head, they say nothing. */
  read(head: LedgerHead | undefined): void {
    for (const gauge of [this.#end, this.#pool, this.#balance, this.#stake, this.#needed]) gauge.reset();
    if (!head) return;
    const state = new Overlay(head.state);
    const end = clusterEnd(state, head.genesis);
    if (end) this.#end.set({ cause: end.cause }, end.at / 1_000);
    for (const pool of ['rewards', 'insurance'] as const) this.#pool.set({ pool }, poolOf(state, pool) / MICRO_PER_BPI);
    const block = blockAt(state, head);
    const validators = new Set(latestSet(state).set.validators.map(({ ed25519PublicKey }) => ed25519PublicKey));
    for (const key of validators.union(new Set(this.#keys(head)))) {
      const account = state.read<AccountRecord>(stateKeys.account(key));
      if (!account || !(validators.has(key) || isOfProgram(account))) continue;
      const labels = { account: account.name, key };
      this.#balance.set(labels, account.balance / MICRO_PER_BPI);
      this.#stake.set(labels, account.stake / MICRO_PER_BPI);
      this.#needed.set(labels, (nodesBehind(state, block, key) * (isOfProgram(account) ? stakeForNode(block) : block.parameters.minimumStake)) / MICRO_PER_BPI);
    }
  }

  /** Looked for once an hour: anybody can open ever more other accounts. */
  #keys({ state, header }: LedgerHead): string[] {
    const hour = hourOf(header.timestamp);
    if (hour === this.#listed.hour) return this.#listed.keys;
    const keys: string[] = [];
    for (const [key, text] of state.list(ACCOUNTS)) if (isOfProgram(JSON.parse(text) as AccountRecord)) keys.push(key.slice(ACCOUNTS.length));
    this.#listed = { hour, keys };
    return keys;
  }
}

/** The head's block, with the rules that it has left. */
function blockAt(state: Overlay, { genesis, header: { height, timestamp, previousHash } }: LedgerHead): BlockContext {
  const pointer = policyPointer(state);
  const policy = { pointer, set: policySetAt(state, pointer.policyHeight)! };
  return { genesis, height, timestamp, previousTimestamp: timestamp, previousHash, parameters: parametersIn(state, genesis), policy };
}
