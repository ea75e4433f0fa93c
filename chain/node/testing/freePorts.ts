// Ports on the loopback that nobody uses at the moment, below those that Linux gives to outgoing connections: one of these could take a port before its program listens.
import { createServer } from 'node:net';
import { workerNumber } from './config.js';

const RANGES = 4;
const COUNT = 1_000;
/** Each worker has a range of its own: two would find the same port free before either's program listens. */
const FIRST = 22_000 + (workerNumber() % RANGES) * COUNT;
let next = Math.floor(Math.random() * COUNT);

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  const listens = await new Promise<boolean>((resolve) => server.once('error', () => resolve(false)).listen(port, '127.0.0.1', () => resolve(true)));
  if (listens) await new Promise((resolve) => server.close(resolve));
  return listens;
}

export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    next = (next + 1) % COUNT;
    if (await isFree(FIRST + next)) ports.push(FIRST + next);
  }
  return ports;
}
