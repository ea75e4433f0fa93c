// The process of one validator or relay: starts it, stops it on signals or when its parent is gone, and turns every end into an exit code.
import { reasonOf, stackOf } from '../../api/reasonOf.js';
import { safeExit } from '../../api/safeExit.js';
import { CatchUp, mustCatchUp } from './catchUp.js';
import type { NodeConfig } from './config.js';
import { homeFiles } from './config.js';
import { createLogger, type Logger } from './logger.js';
import { NodeError } from './nodeError.js';
import { Relay, type RelayConfig } from './relay/relay.js';
import { reportState } from './stateReport.js';
import { Validator } from './validator.js';

const STOP_WITHIN_MS = 6_000;

interface Node {
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** Resolves when it was asked to stop. Throws NodeError. */
export function runValidator(config: NodeConfig): Promise<void> {
  const logger = createLogger({ level: config.logLevel, validator: config.name, file: homeFiles(config.home).log, console: !process.connected });
  return run(logger, (fatal, restart) => (mustCatchUp(config) ? new CatchUp(config, { logger, fatal, restart }) : new Validator(config, { logger, report: reportState, fatal, restart })));
}

/** The same for a relay; `print` is told where it listens. */
export function runRelay(config: RelayConfig, print: (line: string) => void): Promise<void> {
  const logger = createLogger({ level: 'info', validator: config.name, file: homeFiles(config.dataDir).log, console: true });
  return run(logger, (fatal, restart) => new Relay(config, { logger, listening: print, fatal, restart }));
}

async function run(logger: Logger, make: (fatal: (error: NodeError) => void, restart: () => void) => Node): Promise<void> {
  const { promise: ended, resolve: end } = Promise.withResolvers<NodeError | undefined>();
  for (const event of ['SIGTERM', 'SIGINT', 'disconnect'] as const) process.on(event, () => end(undefined));
  for (const event of ['uncaughtException', 'unhandledRejection'] as const) process.on(event, (error: unknown) => end(unexpected(error)));
  let failure: NodeError | undefined;
  /** Set from the moment on at which it is to end. */
  let force: NodeJS.Timeout | undefined;
  const hurry = () => (force ??= setTimeout(() => void safeExit(failure?.exitCode ?? 1), STOP_WITHIN_MS));
  const fail = (error: unknown) => {
    failure = error instanceof NodeError ? error : unexpected(error);
    hurry();
  };
  void ended.then((reason) => {
    failure ??= reason;
    hurry();
  });
  while (!force) {
    let node: Node | undefined;
    try {
      const { promise: again, resolve: restart } = Promise.withResolvers<void>();
      node = make(end, restart);
      await node.start();
      await Promise.race([ended, again]);
    } catch (error) {
      fail(error);
    }
    await node?.stop().catch((error: unknown) => (force ? logger.error('stopping failed', { reason: reasonOf(error) }) : fail(error)));
  }
  clearTimeout(force);
  if (failure) reportState({ state: 'fatal', code: failure.code, text: failure.message, exitCode: failure.exitCode });
  // The channel to the parent would keep this process alive.
  if (process.connected) process.disconnect?.();
  if (failure) throw failure;
}

function unexpected(error: unknown): NodeError {
  const where = stackOf(error).split('\n').slice(0, 3).join(' ');
  return new NodeError('Unexpected', `unexpected: ${where}`, { cause: error });
}
