import { expect, it } from 'vitest';
import { failureOf, faultOf, type Fault } from './faults.js';
import { mostCommon } from './mostCommon.js';

it.each<[Fault['kind'][], string]>([
  [['unverified', 'missing', 'missing', 'missing'], 'NotFound'],
  [['gone', 'missing', 'missing', 'unreachable'], 'NotFound'],
  [['unverified', 'gone', 'gone', 'gone'], 'Pruned'],
  [['gone', 'gone', 'missing', 'missing'], 'Pruned'],
  [['gone', 'missing', 'unreachable', 'unreachable'], 'Pruned'],
  [['missing', 'unreachable', 'unreachable', 'unreachable'], 'Unreachable'],
  [['gone', 'unreachable', 'unreachable', 'unreachable'], 'Unreachable'],
  [['unverified', 'unverified', 'missing', 'missing'], 'Unverified'],
  [['unverified', 'missing', 'unreachable', 'unreachable'], 'Unverified'],
])('of four validators, %j make %s', (kinds, code) => {
  expect(failureOf({ path: '/', timeoutMs: 1 }, kinds.map((kind) => ({ endpoint: 'e', kind, fault: kind })), { enough: 1, faulty: 1, believed: 2 }).code).toBe(code);
});

it.each<[Fault['kind'][], string, boolean | undefined]>([
  [['gone', 'gone', 'missing', 'missing'], 'NotFound', undefined],
  [['gone', 'gone', 'gone', 'missing'], 'Pruned', false],
  [['gone', 'gone', 'gone', 'unreachable'], 'Pruned', false],
  [['gone', 'gone', 'gone', 'gone'], 'Pruned', true],
])('where only who would know denies, %j make %s', (kinds, code, isUnanimous) => {
  const error = failureOf({ path: '/', timeoutMs: 1, isDenialSure: true }, kinds.map((kind) => ({ endpoint: 'e', kind, fault: kind })), { enough: 1, faulty: 1, believed: 2 });
  expect([error.code, error.details.isUnanimous]).toEqual([code, isUnanimous]);
});

it('keeps little of what a validator makes an error say', () => expect(faultOf({ url: 'e' }, new Error('x'.repeat(1_000_000))).fault).toHaveLength(1_000));

it('takes the words of most of those that give the code of most', () => {
  expect(mostCommon(['A lie', 'B rare', 'A true', 'A true'], (said) => said[0]!, (said) => said)).toBe('A true');
});

it('tells once what several say', () => {
  const faults = ['a', 'b', 'c'].map((endpoint): Fault => ({ endpoint, kind: 'gone', fault: endpoint === 'b' ? 'from block 9 on' : 'from block 7 on' }));
  expect(failureOf({ path: '/', timeoutMs: 1 }, faults, { enough: 1, faulty: 1, believed: 2 }).message).toBe('a, c: from block 7 on; b: from block 9 on');
});
