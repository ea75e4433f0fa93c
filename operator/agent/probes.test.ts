// Whatever one namespace's endpoints do, a round ends and tells of the others.
import { expect, it } from 'vitest';
import { MOST_HANDSHAKES, Probes } from './probes.js';

const of = (serviceId: string, scheme: string, count: number) => Array.from({ length: count }, (_, port) => ({ serviceId, endpointUrl: `${scheme}://${serviceId.split('/')[0]}:${port + 1}` }));
const never = () => new Promise<never>(() => undefined);
const [VICTIM] = of('victim/api', 'https', 1) as [ReturnType<typeof of>[number]];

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
    expect(await probes.round([...of('crowd/api', 'https', 500), VICTIM])).toEqual({ measured: [{ ...VICTIM, healthy: true, latencyMicros: 7 }], unmeasured: new Set(['crowd/api']) });
  }
  expect(asked.length).toBeLessThanOrEqual(MOST_HANDSHAKES);
  expect(new Set(asked).size).toBe(asked.length);
});

it('asks in the next round those for which there was no time, and the few of others in each', async () => {
  const { asked, probes } = costly();
  const all = [...of('crowd/api', 'tcp', 40), VICTIM];
  expect((await probes.round(all)).unmeasured).toEqual(new Set(['crowd/api']));
  await probes.round(all);
  expect((await probes.round(all)).measured).toHaveLength(41);
  expect(asked.filter((url) => url === VICTIM.endpointUrl)).toHaveLength(3);
});

it('gives each namespace as many turns, also where there is no time for all', async () => {
  const { asked, probes } = costly();
  const all = [VICTIM, ...Array.from({ length: 20 }, (_, index) => of(`crowd${index}/api`, 'tcp', 8)).flat()];
  for (let round = 0; round < 3; round++) await probes.round(all);
  expect(asked.filter((url) => url === VICTIM.endpointUrl).length).toBeGreaterThan(1);
});

it('goes by the last answer while the next is not there, but not for one that was gone in between', async () => {
  const answers = [Promise.resolve(undefined), never(), never()];
  const probes = new Probes(() => answers.shift()!);
  const silent = { measured: [{ ...VICTIM, healthy: false, latencyMicros: 0 }], unmeasured: new Set() };
  expect([await probes.round([VICTIM]), await probes.round([VICTIM])]).toEqual([silent, silent]);
  await probes.round([]);
  expect(await probes.round([VICTIM])).toEqual({ measured: [], unmeasured: new Set(['victim/api']) });
});
