// A time limit that holds when the main thread does not: no timer of a test runner fires in an endless loop or a deadlock.
import { Worker } from 'node:worker_threads';

const WATCH = `
  const { parentPort, workerData: limitMs } = require('node:worker_threads');
  let doing = 'nothing', unanswered = 0;
  parentPort.on('message', (said) => { doing = said ?? doing; unanswered = 0; });
  setInterval(() => {
    if (unanswered++ < 10) return parentPort.postMessage('');
    require('node:fs').writeSync(2, 'blocked for ' + limitMs + ' ms, and killed, in ' + doing + '\\n');
    process.kill(process.pid, 'SIGKILL');
  }, limitMs / 10);`;

/** Kills this process once its event loop has stood still for `limitMs`. Returns the function that tells what is being done, for the last line on stderr. */
export function endWhenBlocked(limitMs: number): (doing: string) => void {
  const watcher = new Worker(WATCH, { eval: true, workerData: limitMs, execArgv: [] });
  watcher.on('message', () => watcher.postMessage(undefined)).unref();
  return (doing) => watcher.postMessage(doing);
}
