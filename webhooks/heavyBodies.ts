// Lets only so many short bodies be parsed and in work at once as the memory holds: one of nested lists takes thirty times its length, and goes on doing so when its client has gone.
import { Gate } from '../api/gate.js';
import { weightOfJson } from '../api/weightOfJson.js';

/** A pod as most are weighs less, and never waits. */
const LIGHT = 16 * 1024;
/** `heavy`: those that weigh more than a short body can be long, which no honest one does by much. They keep no others waiting. */
const AT_ONCE = { ordinary: 128, heavy: 8 };

/** Bodies of more than `short` bytes have had their turn (largeBodies.ts). */
export function heavyBodies(short: number): (body: Buffer, work: () => Promise<void>) => Promise<void> {
  const [ordinary, heavy] = [new Gate(AT_ONCE.ordinary), new Gate(AT_ONCE.heavy)];
  return (body, work) => {
    const weight = body.length > short ? 0 : weightOfJson(body.toString('latin1'));
    return weight <= LIGHT ? work() : (weight > short ? heavy : ordinary).through(work);
  };
}
