// The whole operator of a cluster that has one object, until the test ends.
import { onTestFinished } from 'vitest';
import type { Condition } from '../../api/index.js';
import type { KubeObject, ResourceType } from '../../kube/kubeObject.js';
import { createInformers } from '../informers.js';
import { PodBooks } from '../ledger/podBooks.js';
import { Operator } from '../operator.js';
import { createMetrics } from '../runtime/metrics.js';
import { clusterOf } from './clusterOf.js';
import type { MemoryChain } from './memoryChain.js';
import { silentLogger } from './silentLogger.js';

/** Gives what tells the object's conditions as they were last written. */
export async function operate(client: MemoryChain, { collection }: ResourceType, object: KubeObject & { spec: object }): Promise<() => Condition[]> {
  let conditions: Condition[] = [];
  const api = clusterOf({ [collection]: object }, (path, written) => {
    if (path.startsWith(collection)) conditions = (written as { status?: { conditions?: Condition[] } }).status?.conditions ?? conditions;
  });
  const [logger, metrics] = [silentLogger(), createMetrics()];
  const operator = new Operator({ api, client, genesis: client.ledger.genesis, logger, metrics, informers: createInformers(api, logger, metrics), books: new PodBooks(client, logger), identity: 'one' });
  onTestFinished(() => operator.stop());
  await operator.start();
  return () => conditions;
}
