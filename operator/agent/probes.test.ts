// Whatever one namespace's endpoints do, a round ends and tells of the others.
import { expect, it } from 'vitest';
import { idOf, type EndpointName } from './endpointPlan.js';
import { MOST_HANDSHAKES, Probes } from './probes.js';

const of = (serviceId: string, scheme: string, count: number) => Array.from({ length: count }, (_, port) => ({ serviceId, endpointUrl: `${scheme}://${serviceId.split('/')[0]}:${port + 1}` }));
const never = () => new Promise<never>(() => undefined);
const [VICTIM] = of('victim/api', 'https', 1) as [EndpointName];

/** There is time for 16 to 17 in a round. */
function costly() {
  const asked: string[] = [];
  const probes = new Probes((url) => {
    asked.push(url);
    for (const until = performance.now() + 30; performance.now() < until; );
    return Promise.resolve(1);
  });
  return { asked, probes };
}

it('tells of a namespace, though the handshakes of another never end, and begins no more of these', async () => {
  const asked: string[] = [];
  const probes = new Probes((url) => (url === VICTIM.endpointUrl ? Promise.resolve(7) : (asked.push(url), never())));
  for (let round = 0; round < 2; round++) {
    expect(await probes.round([...of('crowd/api', 'https', 500), VICTIM])).toEqual(new Map([[idOf(VICTIM), 7]]));
  }
  expect(asked.length).toBeLessThanOrEqual(MOST_HANDSHAKES);
  expect(new Set(asked).size).toBe(asked.length);
});

it('asks in the next round those for which there was no time, and the few of others in each', async () => {
  const { asked, probes } = costly();
  const all = [...of('crowd/api', 'tcp', 40), VICTIM];
  expect((await probes.round(all)).size).toBeLessThan(41);
  await probes.round(all);
  await probes.round(all);
  expect(new Set(asked).size).toBe(41);
  expect(asked.filter((url) => url === VICTIM.endpointUrl)).toHaveLength(3);
});

it('gives each namespace as many turns, also where there is no time for all', async () => {
  const { asked, probes } = costly();
  const all = [VICTIM, ...Array.from({ length: 20 }, (_, index) => of(`crowd${index}/api`, 'tcp', 8)).flat()];
  for (let round = 0; round < 3; round++) await probes.round(all);
  expect(asked.filter((url) => url === VICTIM.endpointUrl).length).toBeGreaterThan(1);
});

it('asks a namespace\'s other ports while its handshakes wait for room', async () => {
  const probes = new Probes((url) => (url.startsWith('https:') ? never() : Promise.resolve(undefined)));
  const plain = of('crowd/web', 'http', 1);
  expect(await probes.round([...of('crowd/api', 'https', 500), ...plain])).toEqual(new Map([[idOf(plain[0]!), undefined]]));
});

it('asks many plain ports of one namespace for each handshake of another', async () => {
  const { asked, probes } = costly();
  await probes.round([...of('crowd/api', 'https', 100), ...of('victim/api', 'tcp', 100)]);
  expect(asked.slice(0, 16).filter((url) => url.startsWith('tcp:'))).toHaveLength(15);
});

it('lets none wait for ever behind new ones', async () => {
  const { asked, probes } = costly();
  const [old] = of('crowd/web', 'tcp', 1) as [EndpointName];
  for (let round = 0; round < 3; round++) await probes.round([old, ...of(`crowd/new${round}`, 'http', 20)]);
  expect(asked.filter((url) => url === old.endpointUrl)).toHaveLength(3);
});

it('tells in the next round what came too late for one', async () => {
  let answer!: (micros: number) => void;
  const answers = [new Promise<number>((resolve) => (answer = resolve)), never()];
  const probes = new Probes(() => answers.shift()!);
  expect(await probes.round([VICTIM])).toEqual(new Map());
  answer(5);
  expect(await probes.round([VICTIM])).toEqual(new Map([[idOf(VICTIM), 5]]));
});
