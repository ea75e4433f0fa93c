// An operator leads only by copies of the cluster that are kept up to date.
import { expect, it } from 'vitest';
import { behind, catchUpInformers, informersLost, type Informers } from './informers.js';

const copy = (kind: string, failingMs: number) => ({ resource: { kind }, failingMs, start: () => Promise.resolve(), catchUp: () => Promise.resolve(failingMs === 0) });
const informersOf = (...all: object[]) => ({ all }) as Pick<Informers, 'all'>;

it('does not begin with one that cannot catch up', async () => {
  await expect(catchUpInformers(informersOf(copy('Node', 0)))).resolves.toBeUndefined();
  await expect(catchUpInformers(informersOf(copy('Node', 0), copy('Pod', 1)))).rejects.toThrow(/changes to: Pod$/);
});

it('bears with a fault of 20 s, and no longer', async () => {
  const pods = copy('Pod', 20_000);
  const informers = informersOf(copy('Node', 0), pods);
  expect(behind(informers)).toBeUndefined();
  const lost = informersLost(informers, new AbortController().signal, 1);
  pods.failingMs += 1;
  await expect(lost).rejects.toThrow('the API server does not tell of changes to: Pod');
});
