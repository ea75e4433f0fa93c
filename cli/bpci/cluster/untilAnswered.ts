// The chart's Jobs outlast an API server that is away for a while: Kubernetes would give them up within a minute.
import { untilReached } from '../../../chain/client/untilReached.js';
import { isDeclined, KubeError } from '../../../kube/kubeError.js';

const PATIENCE_MS = 10 * 60_000;

/** `work` can be repeated. Rejects as it does, but not for an API server that has failed it for less than `patienceMs`. */
export async function untilAnswered<T>(work: () => Promise<T>, print: (line: string) => void, patienceMs = PATIENCE_MS): Promise<T> {
  let result!: T;
  let deadline: number | undefined;
  await untilReached(async () => void (result = await work()), {
    isFinal: (error) => !(error instanceof KubeError) || isDeclined(error) || Date.now() > (deadline ?? Infinity),
    tell(error) {
      if (deadline === undefined) print(`waiting for the API server: ${(error as Error).message}`);
      deadline ??= Date.now() + patienceMs;
    },
  });
  return result;
}
