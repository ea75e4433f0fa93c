// What a listener asks for, and which blocks may be held back from it.
import { expect, it } from 'vitest';
import { holdIn, mayBeHeld, preferHold } from './holding.js';

const receipt = (operationType: string, details = {}) => JSON.stringify({ predicate: { details, operationType } });

it.each([{ ms: 5_000, beats: false }, { ms: 250, beats: true }, { ms: 0, beats: false }])('%j is read as it was asked for', (hold) => expect(holdIn(preferHold(hold).prefer)).toEqual(hold));

it.each([
  ['wait=3, hold=2;beats, x', { ms: 2_000, beats: true }],
  ['hold=3600', { ms: 10_000, beats: false }],
  ['hold=-1', { ms: 0, beats: false }],
  ['hold=5x', { ms: 0, beats: false }],
  ['withhold=5', { ms: 0, beats: false }],
])('"Prefer: %s" is %j', (prefer, hold) => expect(holdIn(prefer)).toEqual(hold));

it.each([
  ['that is empty', [], false, true],
  ['of what validators report of themselves', [receipt('node.heartbeat'), receipt('participation.report')], false, true],
  ['with anything else', [receipt('node.heartbeat'), receipt('policy.put')], true, false],
  ['with a beat of nodes', [receipt('node.beat')], false, false],
  ['with a beat of nodes, for who asked for that', [receipt('node.beat')], true, true],
  ['with a verdict on a pod whose label looks like a heartbeat', [receipt('admission.verdict', { labels: { operationType: 'node.heartbeat' } })], false, false],
])('a block %s', (_, statements, beats, may) => expect(mayBeHeld({ statements }, { beats })).toBe(may));
