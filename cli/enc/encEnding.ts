// Exit code and line for anything that ends kubectl enc: 1 when the answer is no, 2 when there is none, for the input is bad or nobody answers.
import { ChainError } from '../../chain/client/chainError.js';
import { mostCommon } from '../../chain/client/mostCommon.js';
import { CliError, endingOf } from '../bpci/cliError.js';
import { oneLine } from '../../api/oneLine.js';

const ANSWERS: readonly ChainError['code'][] = ['Refused', 'Expired', 'NotFound'];

const CURES: Partial<Record<ChainError['code'], string>> = {
  Unreachable: '; are the validators running, and does --endpoints name enough of them?',
  Unverified: '; are --genesis, and --validator-changes if you give them, those of this chain?',
};

const NO_ACCOUNT = ', or have somebody open an account for this one: bpci stake bond --key THEIRS --account PUBLIC-KEY --name NAME --amount 1';

function cureOf({ code, details: { stored, refusal, faults = [] } }: ChainError): string {
  const cure = refusal?.code === 'UnknownSender' ? NO_ACCOUNT : (CURES[code] ?? '');
  if (stored === undefined) return cure;
  const mayBe = `it may be executed all the same: look with kubectl enc verify ${stored} before you send it again`;
  if (refusal) return `${cure === NO_ACCOUNT ? cure : ''}; if others took it, or that is a lie, ${mayBe}`;
  return `; ${mayBe}${faults.length > 0 ? cure : ''}`;
}

export function encEnding(error: unknown): { exitCode: number; line: string } {
  if (!(error instanceof ChainError)) {
    const { exitCode, line } = endingOf(error);
    return { exitCode: error instanceof CliError ? exitCode : 2, line: oneLine(line) };
  }
  // Honest validators say the same of what is not there: one of them is enough.
  const fault = mostCommon(error.details.faults ?? [], (one) => one.fault);
  const line = error.code === 'NotFound' && fault ? fault.fault : error.message;
  return { exitCode: ANSWERS.includes(error.code) ? 1 : 2, line: oneLine(`${line}${cureOf(error)}`) };
}
