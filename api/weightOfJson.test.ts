import { expect, it } from 'vitest';
import { weightOfJson } from './weightOfJson.js';

it.each([
  ['its length, for texts', { name: 'x'.repeat(100), sha256: '0123' }, 127],
  ['more for many objects', [{}, {}, []], 4 * 32],
  ['and for members that are named by numbers', { 0: 0, 1: 0, 142: 0 }, 4 * 32],
])('is %s', (_what, value, weight) => expect(weightOfJson(JSON.stringify(value))).toBe(weight));
