// A warning on standard error, in one line whatever a file or the chain has put into it.
import { oneLine } from '../../api/oneLine.js';
import { remark } from '../runProgram.js';

export const warn = (text: string): void => remark(`warning: ${oneLine(text)}`);
