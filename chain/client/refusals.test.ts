import { expect, it } from 'vitest';
import { reasonOfMost } from './refusals.js';

it.each([
  [['Malformed', 'Malformed', 'MempoolFull'], 'MempoolFull'],
  [['MempoolFull', 'Malformed', 'Malformed', 'Malformed'], 'Malformed'],
  [['Expired', 'Malformed', 'Malformed'], 'Malformed'],
])('where two may lie, %j count as %s', (codes, code) => expect(reasonOfMost(codes.map((one) => ({ code: one, message: '' })), 2)?.code).toBe(code));
