// kubectl enc log-keys: what clients and monitors of other transparency logs are configured with to check this one (C2SP signed-note, tlog-cosignature).
import type { Command } from 'commander';
import { quorum } from '../../receipts/quorum.js';
import { logOrigin } from '../../receipts/log/checkpoint.js';
import { checkpointVerifiers } from '../../receipts/log/cosignedCheckpoint.js';
import { COSIGNATURE, verifierKey } from '../../receipts/log/signedNote.js';
import { facts } from '../bpci/table.js';
import type { ChainFlags } from './config.js';
import { chainOptions, type Print } from './options.js';
import { withChain } from './withChain.js';

export function addLogKeysCommand(program: Command, print: Print): void {
  const command = program.command('log-keys').description("origin and verifier keys of the receipt log, for C2SP clients: each present validator's as the log that it serves, and as cosigner");
  chainOptions(command).action(async (flags: ChainFlags) => {
    const { chainId, set } = await withChain(flags, async ({ client, genesis }) => ({ chainId: genesis.chainId, set: (await client.validatorChanges()).at(-1)?.set ?? genesis.validatorSet }));
    const keys = set.validators.flatMap((validator) =>
      checkpointVerifiers(chainId, { ...set, validators: [validator] }).map((one): [string, string] => [`${validator.address} as ${one.type === COSIGNATURE ? 'cosigner' : 'log'}`, verifierKey(one)]));
    print(facts([['origin', logOrigin(chainId)], ['cosigners needed', String(quorum(set.validators.length, set.quorumPercent))], ...keys]));
  });
}
