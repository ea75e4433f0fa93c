// Structured logs: one JSON object a line on standard error, with time, level, program and the object's identity.
import winston from 'winston';

export type Logger = Pick<winston.Logger, 'debug' | 'info' | 'warn' | 'error'>;

export const LOG_LEVELS = ['debug', 'info', 'warn', 'error'] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export function createLogger(program: string, level: LogLevel): winston.Logger {
  const logger = winston.createLogger({
    level,
    defaultMeta: { program },
    format: winston.format.combine(winston.format.timestamp(), winston.format.json()),
    transports: [new winston.transports.Console({ stderrLevels: [...LOG_LEVELS] })],
  });
  // winston formats an entry before it drops it, and every quiet pass makes one.
  if (!logger.isDebugEnabled()) logger.debug = () => logger;
  return logger;
}
