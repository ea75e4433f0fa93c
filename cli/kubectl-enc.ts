#!/usr/bin/env node
// The kubectl plugin: verify and list receipts, explain placements and refusals, show the mainnet's status, sign agreements and exceptions, break the glass, try policies and manifests out, vote, go to court, erase a person's name.
import { Command } from 'commander';
import { VERSION } from '../api/version.js';
import { addAccountsCommand } from './enc/accountsCommand.js';
import { addAgreementCommand } from './enc/agreementCommand.js';
import { addBreakGlassCommand } from './enc/breakGlassCommand.js';
import { addDisputeCommands } from './enc/disputeCommands.js';
import { encEnding } from './enc/encEnding.js';
import { addErasureCommands } from './enc/erasureCommands.js';
import { addDiffPolicyCommand } from './enc/diffPolicyCommand.js';
import { addExceptionCommand } from './enc/exceptionCommand.js';
import { addExplainCommand } from './enc/explainCommand.js';
import { addHistoryCommand } from './enc/historyCommand.js';
import type { Print } from './enc/options.js';
import { addLogKeysCommand } from './enc/logKeysCommand.js';
import { addProposalCommands } from './enc/proposalCommands.js';
import { addReceiptsCommand } from './enc/receiptsCommand.js';
import { addReplayCommand } from './enc/replayCommand.js';
import { addReportCommand } from './enc/reportCommand.js';
import { addStatusCommand } from './enc/statusCommand.js';
import { addTestCommand } from './enc/testCommand.js';
import { addUnregisterCommand } from './enc/unregisterCommand.js';
import { addValidatorChangesCommand } from './enc/validatorChangesCommand.js';
import { addVerifyCommand } from './enc/verifyCommand.js';
import { print, runProgram } from './runProgram.js';

function encCommand(): Command {
  const program = new Command('kubectl enc').description('what the mainnet decided about this cluster, and the proof of it').version(VERSION);
  const group = (heading: string, ...add: ((to: Command, print: Print) => void)[]): void => {
    program.commandsGroup(heading);
    for (const one of add) one(program, print);
  };
  group('Look:', addStatusCommand, addExplainCommand, addAccountsCommand);
  group('Receipts:', addReceiptsCommand, addVerifyCommand, addHistoryCommand, addReplayCommand, addReportCommand, addValidatorChangesCommand, addLogKeysCommand, addErasureCommands);
  group('Policies and exceptions:', addTestCommand, addDiffPolicyCommand, addExceptionCommand, addBreakGlassCommand, addUnregisterCommand);
  group('Agreements, votes and disputes:', addAgreementCommand, addProposalCommands, addDisputeCommands);
  program.commandsGroup('Help:').helpCommand('help [command]', 'display help for command');
  return program;
}

await runProgram(encCommand(), encEnding);
