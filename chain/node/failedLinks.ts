// Says in the log why a validator has no link, seldom for each reason: who links two parties' networks has nothing else to find the fault by.
import type { MeshHandlers } from './links/peerMesh.js';
import type { Logger } from './logger.js';
import type { NodeMetrics } from './metrics.js';
import { Seldom } from './seldom.js';

export function failedLinks(logger: Logger, { linkRefusals }: NodeMetrics, nameOf: (index: number) => string): Pick<MeshHandlers, 'refused' | 'unreached'> {
  const seldom = new Seldom();
  const tell = (message: string, error: Error, about: Record<string, string>): void => {
    // Where a name has several addresses, only the errors within say anything.
    const { code, message: reason } = (error instanceof AggregateError ? error.errors[0] : error) as NodeJS.ErrnoException;
    if (seldom.isDue([reason, about])) logger.info(message, { code, ...about, reason });
  };
  return {
    refused: (address, reason) => {
      linkRefusals.inc({ code: (reason as { code?: string }).code ?? 'Unknown' });
      tell('a connection was refused', reason, { address });
    },
    unreached: (to, address, reason) => tell('a validator cannot be reached', reason, { peer: nameOf(to), address }),
  };
}
