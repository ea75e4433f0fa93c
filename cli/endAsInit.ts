// The first process of a container hears no signal for which it has no handler, and a program installs its own only when it is loaded, seconds later.
import { safeExit } from '../api/safeExit.js';

/** As a shell tells of a process that SIGTERM has ended. */
const TERMINATED = 143;

/** To be called before the program is imported. */
export function endAsInit(self: Pick<NodeJS.Process, 'pid' | 'on' | 'listenerCount'> = process, exit: (code: number) => unknown = safeExit): void {
  if (self.pid === 1) self.on('SIGTERM', () => self.listenerCount('SIGTERM') === 1 && exit(TERMINATED));
}
