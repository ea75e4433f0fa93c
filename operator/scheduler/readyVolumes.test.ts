import { expect, it } from 'vitest';
import { withinBounds } from './readyVolumes.js';

const on = (...values: string[]) => ({ matchExpressions: [{ key: 'host', operator: 'In', values }] });
const hosts = (count: number) => Array.from({ length: count }, (_, index) => `n${String(index).padStart(3, '0')}`);

it('tells the nodes of a volume in terms that the ledger takes', () => {
  expect(withinBounds([on('b'), on('a')])).toEqual([on('b'), on('a')]);
  expect(withinBounds(hosts(17).map((host) => on(host)))).toEqual([on(...hosts(17))]);
  expect(withinBounds([on(...hosts(129))])).toEqual([on(...hosts(128)), on('n128')]);
});
