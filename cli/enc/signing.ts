// Sends one transaction signed with a key file, and tells what came of it: for commands that decide something.
import type { Command } from 'commander';
import { oneLine } from '../../api/oneLine.js';
import { createChainClient } from '../../chain/client/chainClient.js';
import { loadSigningKey } from '../../chain/client/keyFile.js';
import type { ChainClient, FinalisedResult } from '../../chain/client/types.js';
import { payloadShapes } from '../../chain/ledger/payloadShapes.js';
import type { Payloads, TransactionType } from '../../chain/types.js';
import { faultOf } from '../../receipts/shape.js';
import { CliError } from '../bpci/cliError.js';
import { chainSettings, type ChainFlags } from './config.js';
import { chainOptions, type Print } from './options.js';
import { FOR_ONE_COMMAND } from './withChain.js';

export type SigningFlags = ChainFlags & { key: string };
const FINAL_WITHIN_MS = 30_000;

export const signingOptions = (command: Command): Command =>
  chainOptions(command).requiredOption('--key <file>', 'key file of the account that signs: an account\'s, or a validator\'s own');

/** Of commands that put a signature into a file. */
export interface FileFlags extends SigningFlags {
  output?: string;
}
export const fileOptions = (command: Command): Command =>
  command
    .requiredOption('--key <file>', 'key file of the account that signs: an account\'s, or a validator\'s own')
    .option('--genesis <file>', 'of the chain that it is for (default: ENC_GENESIS, or .enc/mainnet/genesis.json)')
    .option('-o, --output <file>', 'where the signed object goes (default: standard output)');

/** Before anybody is asked. Throws CliError naming the member, its value and what is allowed. */
export function checked<T extends TransactionType>(type: T, payload: Payloads[T]): Payloads[T] {
  const fault = faultOf(payloadShapes[type], payload, type);
  if (fault !== undefined) throw new CliError(fault.replace(`${type}.`, ''));
  return payload;
}

type Found<P> = (client: ChainClient) => Promise<P>;

/** `given`: what is submitted, or how the chain is asked for it. Resolves with the certified result. Throws CliError when the ledger refused it. */
export async function submit<T extends TransactionType>(flags: SigningFlags, type: T, given: Payloads[T] | Found<Payloads[T]>): Promise<FinalisedResult> {
  const known = typeof given === 'function' ? undefined : checked(type, given);
  const client = createChainClient({ ...chainSettings(flags), key: loadSigningKey(flags.key), ...FOR_ONE_COMMAND });
  await client.start();
  try {
    const payload = known ?? checked(type, await (given as Found<Payloads[T]>)(client));
    const result = await (await client.submit(type, payload, { untilFinal: true })).finalised(FINAL_WITHIN_MS);
    if (result.outcome === 'refused' || result.outcome === 'failed') throw new CliError(`${result.code}: ${result.reason} (receipt ${result.transactionId})`, 1);
    return result;
  } finally {
    await client.stop();
  }
}

export function tell(print: Print, { code, reason, transactionId, height }: FinalisedResult): void {
  print(`${code}: ${oneLine(reason)}\nreceipt ${transactionId}, certified in block ${height}`);
}
