// What a validator tells of its condition: to its parent each change of state, and to both parent and log when the chain halts, for whom, and when it goes on.
import type { Halt } from './api/context.js';
import { describeHalt } from './haltWatch.js';
import type { Logger } from './logger.js';
import type { StateReport } from './stateReport.js';

export class ToldCondition {
  #halt: { line: string; height: number } | undefined;
  #reported: StateReport['state'] | undefined;

  constructor(
    private readonly logger: Logger,
    private readonly tell: (report: StateReport) => void,
  ) {}

  /** Changes of state, and every new line about a halt. */
  report(report: StateReport): void {
    if (report.state === this.#reported && report.state !== 'halted') return;
    this.#reported = report.state;
    this.tell(report);
  }

  /** Also when catching up has ended, which may have brought no block. */
  runs(height: number): void {
    if (this.#halt?.height === height) return this.report({ state: 'halted', text: `halted: ${this.#halt.line}` });
    if (this.#halt) this.logger.info('the chain goes on', { height });
    this.#halt = undefined;
    this.report({ state: 'running', height, text: `running, block ${height} is final` });
  }

  halted(halt: Halt, height: number): void {
    const line = describeHalt(halt);
    const isKnown = line === this.#halt?.line;
    this.#halt = { line, height };
    if (isKnown) return;
    this.logger.warn('the chain is halted, or goes on without this validator', { code: 'Halted', since: halt.since, missing: halt.missing.map(({ address }) => address), text: line });
    this.report({ state: 'halted', text: `halted: ${line}` });
  }
}
