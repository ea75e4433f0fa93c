// kubectl enc validator-changes: who signed the chain from when on; saved, that keeps former validators from vouching for later blocks (ADR 27).
import type { Command } from 'commander';
import { table, timeOf } from '../bpci/table.js';
import type { SavedChanges } from '../savedChanges.js';
import type { ChainFlags } from './config.js';
import { chainOptions, type Print } from './options.js';
import { saveJson } from './saveJson.js';
import { withChain } from './withChain.js';

export function addValidatorChangesCommand(program: Command, print: Print): void {
  const command = program
    .command('validator-changes')
    .description('every change of the validator set since the genesis, verified, and the same from more than half of the endpoints')
    .option('--save <file>', 'also save them, to be trusted with --validator-changes, here and by bpci');
  chainOptions(command).action(async (flags: ChainFlags & { save?: string }) => {
    const saved = await withChain(flags, async ({ client, genesis: { chainId } }): Promise<SavedChanges> => ({ version: 1, chainId, changes: await client.validatorChanges() }));
    if (flags.save !== undefined) saveJson(flags.save, saved);
    const rows = saved.changes.map(({ header, set }) => [header.height, timeOf(header.timestamp), set.validators.map(({ address }) => address).join(', ')]);
    print(rows.length === 0 ? `chain ${saved.chainId} has the validators of its genesis` : table([['AFTER BLOCK', 'TIME', 'VALIDATORS'], ...rows]));
    if (flags.save !== undefined) print(`saved; keep it with the genesis document, and give it as --validator-changes ${flags.save}`);
  });
}
