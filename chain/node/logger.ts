// The validator's log: JSON lines to a file that rotates, people's lines to the console.
import winston from 'winston';
import { oneLine } from '../../api/oneLine.js';
import { stackOf } from '../../api/reasonOf.js';
import type { LogLevel } from './config.js';
import type { Waiting } from './mempool.js';

export type Logger = winston.Logger;

const MAX_FILE_BYTES = 20 * 1024 * 1024;
const KEPT_FILES = 5;

/** Of one text: a stack fits. What a faulty validator sends is quoted, and must not push all else out of the log. */
const MAX_CHARACTERS = 2_000;
const WARNINGS_A_MINUTE = 60;

const short = winston.format((entry) => {
  for (const [key, value] of Object.entries(entry)) if (typeof value === 'string' && value.length > MAX_CHARACTERS) entry[key] = `${value.slice(0, MAX_CHARACTERS)}…`;
  return entry;
});

/** Counts warnings of one message and peer. Not by `Seldom`: their reasons differ, and the first few are all worth reading. */
function rationed(): winston.Logform.Format {
  let minute = { number: 0, counts: new Map<string, number>() };
  return winston.format((entry) => {
    if (entry.level !== 'warn') return entry;
    const number = Math.floor(Date.now() / 60_000);
    if (number !== minute.number) minute = { number, counts: new Map() };
    const key = JSON.stringify([entry.message, entry.peer]);
    const count = (minute.counts.get(key) ?? 0) + 1;
    minute.counts.set(key, count);
    if (count === WARNINGS_A_MINUTE) entry.more = 'are left out for this minute';
    return count <= WARNINGS_A_MINUTE && entry;
  })();
}

const line = winston.format.printf(({ timestamp, level, message, validator, ...rest }) => {
  const facts = Object.entries(rest).map(([key, value]) => `${key}=${typeof value === 'string' ? value : JSON.stringify(value)}`);
  return oneLine([timestamp, level, validator, message, ...facts].filter((part) => part !== undefined).join(' '));
});

/** `file` undefined: console only. Every entry carries the validator's address. */
export function createLogger({ level, validator, file, console }: { level: LogLevel; validator: string; file?: string; console: boolean }): Logger {
  const transports: winston.transport[] = [];
  if (file !== undefined) {
    transports.push(new winston.transports.File({ filename: file, maxsize: MAX_FILE_BYTES, maxFiles: KEPT_FILES, tailable: true, format: winston.format.json() }));
  }
  if (console) transports.push(new winston.transports.Console({ stderrLevels: ['error', 'warn', 'info', 'debug'], format: line }));
  return winston.createLogger({
    level,
    silent: transports.length === 0,
    defaultMeta: { validator },
    format: winston.format.combine(rationed(), winston.format.timestamp(), winston.format.errors({ stack: true }), short()),
    transports,
  });
}

export function logOperationFaults(logger: Logger, faults: readonly { transactionId: string; error: unknown }[]): void {
  for (const { transactionId, error } of faults) {
    logger.error('an operation failed in a way no rule foresees', { code: 'OperationFault', transactionId, error: stackOf(error) });
  }
}

/** Of those that were dropped after the block of `height`, the ones that a client was promised here. What `self`, this validator's key, reports is short-lived. */
export function logExpired(logger: Logger, self: string, height: number, dropped: readonly Waiting[]): void {
  const own = dropped.filter((one) => one.own && one.sender !== self);
  if (own.length > 0) logger.warn('acknowledged transactions expired before this validator saw them in a block', { code: 'Expired', height, count: own.length, first: own[0]!.id });
}
