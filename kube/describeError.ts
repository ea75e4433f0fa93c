// Any thrown value as a code, a message and, for faults of this program, a stack.
import { KubeError, withoutValues } from './kubeError.js';

export interface DescribedError {
  code: string;
  message: string;
  /** In place of a message that may quote an object, where others read it than those who may read the object. */
  discreet?: string;
  /** Only for errors without a code of their own, which nothing foresaw. */
  stack?: string;
}

export function describeError(error: unknown): DescribedError {
  if (!(error instanceof Error)) return { code: 'Unknown', message: String(error) };
  const code = (error as { code?: unknown }).code;
  if (error instanceof KubeError && error.status > 0) return { code: error.code, message: error.message, discreet: withoutValues(error.message) };
  if (typeof code === 'string') return { code, message: error.message };
  return { code: 'InternalError', message: `${error.name}: ${error.message}`, ...(error.stack === undefined ? {} : { stack: error.stack }) };
}
