// Ids of proposals and cases as people give them: tables show the beginning of one, so the beginning is enough where it fits no other.
import type { ChainClient } from '../../chain/client/types.js';
import { governanceKeys } from '../../chain/governanceTypes.js';
import { stateKeys } from '../../chain/types.js';
import { CliError } from '../bpci/cliError.js';

const STORED = {
  proposal: { prefix: governanceKeys.proposal(''), list: 'kubectl enc proposals' },
  case: { prefix: stateKeys.case(''), list: 'kubectl enc disputes' },
} as const;

type Lister = Pick<ChainClient, 'listState'>;

/** Only those are read that begin so. Throws CliError when none or several do. */
export async function startingWith<T>(client: Lister, what: keyof typeof STORED, id: string): Promise<T> {
  const { prefix, list } = STORED[what];
  if (!/^[0-9a-f]{1,64}$/.test(id)) throw new CliError(`${id}: is no id of a ${what}; ${list} lists them`);
  const matching = await client.listState<T>(`${prefix}${id}`);
  if (matching.length === 1) return matching[0]!.value;
  throw new CliError(
    matching.length === 0
      ? `there is no ${what} ${id}; ${list} lists them`
      : `${id} is the beginning of ${matching.length} ${what}s; give more of it`,
    1,
  );
}

export const wholeId = async (client: Lister, what: keyof typeof STORED, id: string): Promise<string> =>
  /^[0-9a-f]{64}$/.test(id) ? id : (await startingWith<{ id: string }>(client, what, id)).id;
