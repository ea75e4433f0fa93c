// What a block of placements costs a validator as the cluster fills: the ledger alone, with the replicas of Deployments, which are kept apart from one another.
import { CachedState } from '../chain/ledger/cachedState.js';
import { executeBlock, nextHeader } from '../chain/ledger/executeBlock.js';
import { ReadyChain } from '../chain/ledger/testing/readyChain.js';
import { specHashOf, uidOf } from '../chain/ledger/testing/samplePayloads.js';
import { testGenesis } from '../chain/ledger/testing/testGenesis.js';
import { stateKeys, type NodeRecord } from '../chain/types.js';
import { canonicalJson } from '../crypto/canonicalJson.js';
import { sha256Hex } from '../crypto/hash.js';
import { SparseMerkleTree } from '../crypto/sparseMerkleTree.js';
import type { PlacedPod } from '../policy/placement/podConstraints.js';
import { median } from './results.js';

const RUNS = 15;
const REPLICAS = 20;
const labelsOf = (deployment: number) => ({ app: `app-${deployment}`, 'pod-template-hash': sha256Hex(`${deployment}`).slice(0, 10) });

/** Written as they would be, without executing a block for each. */
function filled(nodes: number, pods: number): ReadyChain {
  const chain = new ReadyChain({}, testGenesis({ protocol: 2 }));
  const model = chain.record<NodeRecord>(stateKeys.node('eu-1'))!;
  const records: [string, object][] = Array.from({ length: nodes }, (_, i) => [stateKeys.node(`node-${i}`), { ...model, name: `node-${i}` }]);
  for (let i = 0; i < pods; i++) {
    const deployment = Math.floor(i / REPLICAS);
    const placed: PlacedPod = { uid: uidOf(`old-${i}`), namespace: deployment === 0 ? 'payments' : `team-${deployment % 100}`, name: `old-${i}`, node: `node-${i % nodes}`, labels: labelsOf(deployment), priority: 0, cpuMillis: 10, memoryBytes: 2 ** 24, storageBytes: 0 };
    records.push([stateKeys.placed(placed.uid), placed]);
  }
  chain.state.apply(records.map(([key, value]) => [key, canonicalJson(value)]));
  chain.tree = SparseMerkleTree.fromEntries(chain.state.entries());
  return chain;
}

/** Median ms of a block that admits and places so many pods, from its execution to the state after it. */
function blockMs(chain: ReadyChain, state: CachedState, placements: number): number {
  const once = (): number => {
    const transactions = Array.from({ length: placements }, (_, i) => `new-${chain.nextHeight}-${i}`).flatMap((name) => {
      const facts = chain.facts(name);
      const verdict = chain.verdict({ ...facts, pod: { ...facts.pod!, labels: labelsOf(0) } });
      return [chain.sign('webhook', 'admission.verdict', verdict), chain.sign('operator', 'placement.request', { podUid: uidOf(name), specHash: specHashOf(name), attempt: 1 })];
    });
    // As between mempool and block.
    for (const transaction of transactions) chain.reader.read(transaction);
    const { genesis, tree, frontier, header, nextHeight: height, nextTime: timestamp } = chain;
    const began = performance.now();
    const execution = executeBlock(state, { genesis, tree, frontier, height, timestamp, transactions, previousHeader: header, transactionReader: chain.reader });
    state.changed(execution.changes);
    const took = performance.now() - began;
    const { code, reason } = execution.results.at(-1)!;
    if (code !== 'Placed') throw new Error(`${code}: ${reason}`);
    chain.state.apply(execution.changes);
    Object.assign(chain, { header: nextHeader(header, execution, { timestamp, proposer: 0 }), tree: execution.tree, frontier: execution.frontier });
    return took;
  };
  return median(Array.from({ length: RUNS }, once));
}

export function fullCluster(print: (line: string) => void): void {
  for (const [nodes, pods] of [[500, 2_000], [500, 10_000], [1_000, 50_000], [5_000, 150_000]] as const) {
    const chain = filled(nodes, pods);
    const state = new CachedState(chain.state);
    const [many, one] = [50, 1].map((placements) => blockMs(chain, state, placements).toFixed(1));
    print(`${nodes} nodes, ${pods} pods: a block with one placement in ${one} ms, with 50 in ${many} ms, median of ${RUNS}`);
  }
}
