import { expect, it } from 'vitest';
import { keepingUp } from './keepingUp.js';

it.each([
  ['has what the others had', [90, 100], [100, 110], 'in step'],
  ['stands with a halted chain', [100, 100], [100, 100], 'in step'],
  ['was told too great a height once', [100, 9_000], [105, 105], 'in step'],
  ['gains on them', [0, 9_000], [900, 9_010], 'catching up'],
  ['falls behind', [90, 100], [92, 110], 'slow'],
  ['is kept at a distance', [0, 9_000], [11, 9_010], 'slow'],
] as const)('a relay that %s', (_, [own, others], [ownNow, othersNow], pace) => expect(keepingUp({ own, others }, { own: ownNow, others: othersNow })).toBe(pace));

it('needs two looks', () => expect([keepingUp(undefined, { own: 0, others: 9 }), keepingUp({ own: 0, others: 9 }, undefined)]).toEqual(['in step', 'in step']));
