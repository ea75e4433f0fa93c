// One validator that hears nothing but what a test tells it, and the messages of the other three.
import type { Effect, Payload, PreparePayload, RoundChangePayload, Signed } from '../types.js';
import { digestOf, TestNetwork, type TestBlock } from './testNetwork.js';

export const block: TestBlock = { text: 'a block' };
export const digest = digestOf(block);

/** Node 0 of four at height 1, in round 0; validator 1 proposes round 0, 2 round 1. */
export function fixture() {
  const net = new TestNetwork(4);
  net.lost = () => true;
  net.start(1);
  const signed = <P extends Payload>(from: number, payload: P): Signed<P> => ({ from, payload, signature: net.config(from).crypto.sign(payload) });
  const prepare = (from: number, round = 0, of = digest) => signed<PreparePayload>(from, { type: 'prepare', height: 1, round, digest: of });
  const bareRoundChange = (from: number, round: number, prepared: [number, string] | null = null) =>
    signed<RoundChangePayload>(from, {
      type: 'roundChange',
      height: 1,
      round,
      preparedRound: prepared?.[0] ?? null,
      preparedDigest: prepared?.[1] ?? null,
    });
  const roundChange = (from: number, round: number) => ({ ...bareRoundChange(from, round), prepares: [], block: null });
  const proposal = (from: number, round: number, body: TestBlock, roundChanges: Signed[] = [], prepares: Signed[] = []) => ({
    ...signed(from, { type: 'proposal', height: 1, round, digest: digestOf(body) }),
    block: body,
    justification: { roundChanges, prepares },
  });
  const hear = (...messages: unknown[]): Effect<TestBlock>[] => {
    const before = net.nodes[0]!.effects.length;
    for (const message of messages) net.push(0, { type: 'Message', peer: 1, message });
    net.run();
    return net.nodes[0]!.effects.slice(before);
  };
  return { net, signed, prepare, bareRoundChange, roundChange, proposal, hear };
}
export type Fixture = ReturnType<typeof fixture>;
