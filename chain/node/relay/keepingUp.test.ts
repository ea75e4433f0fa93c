import { expect, it } from 'vitest';
import { isUpToDate, keepingUp, type Look } from './keepingUp.js';

const look = (own: number, sure: number, highest = sure): Look => ({ own, sure, highest });

it.each([
  ['has what the others had', look(90, 100), look(100, 110), false, false],
  ['stands with a halted chain', look(100, 100), look(100, 100), false, false],
  ['was told too great a height once', look(100, 9_000), look(105, 105), false, false],
  ['has looked once', undefined, look(0, 9), false, false],
  ['has a recent block', look(0, 9), undefined, false, false],
  ['gains on them', look(0, 9_000), look(900, 9_010), true, false],
  ['falls behind', look(90, 100), look(92, 110), true, true],
  ['is kept at a distance', look(0, 9_000), look(11, 9_010), true, true],
  ['falls behind with one that claims to be low', look(90, 1, 100), look(92, 1, 110), false, true],
  ['falls behind with one that claims to be high', look(90, 100, 1e9), look(92, 110, 1e9), true, true],
])('a relay that %s', (_, before, now, isBehind, isSlow) => expect(keepingUp(before, now)).toEqual({ isBehind, isSlow }));

it.each([
  ['two of four have its height', [{ height: 7 }, { height: 7 }], true],
  ['a third claims more', [{ height: 7 }, { height: 7 }, { height: 1e9 }], true],
  ['one answers, who may be cut off too', [{ height: 7 }], false],
  ['they are ahead', [{ height: 7 }, { height: 8 }, { height: 8 }], false],
  ['they began anew', [{ height: 2 }, { height: 2 }], false],
  ['one of two is a relay that is cut off', [{ height: 7 }, { height: 7, upToDate: false }], false],
])('a relay without blocks, where %s', (_, sources, expected) => expect(isUpToDate(7, sources, 2)).toBe(expected));
