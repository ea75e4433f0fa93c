// New pods wait for what is decided about already and for what is not bound yet, in their order; nothing else waits, and nobody is forgotten.
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { bringsPod, Turns } from './turns.js';

const asked = (operation: 'CREATE' | 'UPDATE', name: string, subResource = '', group = '', uid = '') => ({
  operation,
  resource: { group, version: 'v1', resource: name },
  subResource,
  namespace: 'payments',
  object: { metadata: { uid } },
  dryRun: false,
});
const turnsOf = ({ atOnce, unbound }: { atOnce: number; unbound: number }) => new Turns((namespace) => namespace === 'kube-system', { atOnce, unbound, patienceMs: 3_000 });
const pod = asked('CREATE', 'pods');
const binding = asked('CREATE', 'pods', 'binding');
const refused = { decision: 'refused' } as const;
const allowed = { decision: 'allowed' } as const;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe('Turns', () => {
  it.each([
    [pod, true],
    [binding, false],
    [asked('UPDATE', 'pods'), false],
    [asked('CREATE', 'namespaces'), false],
    [asked('CREATE', 'pods', '', 'metrics.k8s.io'), false],
  ])('%o brings a pod: %s', (request, brings) => {
    expect(bringsPod(request)).toBe(brings);
  });

  it('keep new pods in order and within the room, let all else through at once, and end', async () => {
    vi.useRealTimers();
    await fc.assert(
      fc.property(fc.scheduler(), fc.integer({ min: 1, max: 3 }), fc.array(fc.record({ isPod: fc.boolean(), fails: fc.boolean() }), { maxLength: 14 }), async (scheduler, atOnce, requests) => {
        const turns = turnsOf({ atOnce, unbound: 1 });
        const begun: number[] = [];
        let inside = 0;
        const work = requests.map(({ isPod, fails }, index) =>
          turns.through(isPod ? pod : binding, async () => {
            if (isPod) expect(inside).toBeLessThan(atOnce);
            inside += 1;
            begun.push(index);
            await scheduler.schedule(Promise.resolve());
            inside -= 1;
            if (fails) throw new Error(`request ${index}`);
            return refused;
          }),
        );
        const others = requests.flatMap(({ isPod }, index) => (isPod ? [] : [index]));
        await Promise.resolve();
        expect(begun.filter((index) => others.includes(index))).toEqual(others);
        const settled = Promise.allSettled(work);
        await scheduler.waitFor(settled);
        const pods = requests.flatMap(({ isPod }, index) => (isPod ? [index] : []));
        expect(begun.filter((index) => pods.includes(index))).toEqual(pods);
        expect((await settled).map(({ status }) => status === 'rejected')).toEqual(requests.map(({ fails }) => fails));
      }),
    );
  });

  it('let a pod in after a while whatever goes on, and go on in order afterwards', async () => {
    const turns = turnsOf({ atOnce: 1, unbound: 1 });
    const begun: string[] = [];
    const ends = new Map<string, () => void>();
    const begin = (name: string) => turns.through(pod, () => (begun.push(name), new Promise<typeof refused>((resolve) => ends.set(name, () => resolve(refused)))));
    const all = ['a', 'b', 'c', 'd'].map(begin);
    await vi.advanceTimersByTimeAsync(2_999);
    expect(begun).toEqual(['a']);
    await vi.advanceTimersByTimeAsync(1);
    expect(begun).toEqual(['a', 'b', 'c', 'd']);
    all.push(begin('e'), begin('f'));
    for (const name of ['a', 'b', 'c']) ends.get(name)!();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toHaveLength(4);
    ends.get('d')!();
    await vi.advanceTimersByTimeAsync(0);
    expect(begun.at(-1)).toBe('e');
    ends.get('e')!();
    await vi.advanceTimersByTimeAsync(0);
    ends.get('f')!();
    await Promise.all(all);
  });

  const statement = (operationType: string, code: string, object: { kind: string; uid: string }) => JSON.stringify({ predicate: { code, object, operationType } });

  it.each<[string, (turns: Turns) => unknown]>([
    ['its binding is decided about here', (turns) => turns.through(asked('CREATE', 'pods', 'binding', '', 'first'), () => Promise.resolve(allowed))],
    ['a block has the verdict on its binding', (turns) => turns.note({ statements: [statement('admission.verdict', 'Allowed', { kind: 'Binding', uid: 'first' })] })],
    ['a block says that no node takes it', (turns) => turns.note({ statements: [statement('placement.request', 'Waiting', { kind: 'Pod', uid: 'first' })] })],
    ['nothing was heard of it for long', () => vi.advanceTimersByTimeAsync(3_000)],
  ])('let the next pod in when %s', async (_, happens) => {
    const turns = turnsOf({ atOnce: 9, unbound: 1 });
    await turns.through(asked('CREATE', 'pods', '', '', 'first'), () => Promise.resolve(allowed));
    const begun = vi.fn(() => Promise.resolve(allowed));
    const second = turns.through(asked('CREATE', 'pods', '', '', 'second'), begun);
    turns.note({ statements: [statement('placement.request', 'Placed', { kind: 'Pod', uid: 'first' }), statement('admission.verdict', 'Allowed', { kind: 'Binding', uid: 'other' })] });
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).not.toHaveBeenCalled();
    await happens(turns);
    await second;
    expect(begun).toHaveBeenCalledOnce();
  });

  it('let in no more than are bound, however slow that is', async () => {
    const turns = turnsOf({ atOnce: 9, unbound: 8 });
    const unbound: string[] = [];
    const client = async () => {
      for (let i = 0; i < 100; i++) await turns.through(asked('CREATE', 'pods', '', '', `pod-${i}`), () => (unbound.push(`pod-${i}`), Promise.resolve(allowed)));
    };
    void client();
    for (let second = 0; second < 60; second++) {
      await vi.advanceTimersByTimeAsync(1_000);
      expect(unbound).toHaveLength(8);
      await turns.through(asked('CREATE', 'pods', 'binding', '', unbound.shift()), () => Promise.resolve(allowed));
    }
  });

  it('wait no longer for a pod that is late when one that came after it is bound', async () => {
    const turns = turnsOf({ atOnce: 9, unbound: 2 });
    const begun = vi.fn(() => Promise.resolve(allowed));
    const bring = (uid: string) => turns.through(asked('CREATE', 'pods', '', '', uid), begun);
    await bring('waits-for-a-volume');
    await vi.advanceTimersByTimeAsync(3_000);
    await bring('second');
    await turns.through(asked('CREATE', 'pods', 'binding', '', 'second'), () => Promise.resolve(allowed));
    await Promise.all([bring('third').then(() => bring('fourth')), vi.advanceTimersByTimeAsync(0)]);
    expect(begun).toHaveBeenCalledTimes(4);
  });

  it('wait for no binding while nobody binds, and again once somebody does', async () => {
    const turns = turnsOf({ atOnce: 9, unbound: 1 });
    const begun = vi.fn(() => Promise.resolve(allowed));
    const bring = (uid: string) => turns.through(asked('CREATE', 'pods', '', '', uid), begun);
    await bring('first');
    await vi.advanceTimersByTimeAsync(3_000);
    await Promise.all([bring('second'), bring('third'), bring('fourth')]);
    expect(begun).toHaveBeenCalledTimes(4);
    turns.note({ statements: [statement('admission.verdict', 'Allowed', { kind: 'Binding', uid: 'second' })] });
    const waits = bring('fifth');
    await vi.advanceTimersByTimeAsync(0);
    expect(begun).toHaveBeenCalledTimes(4);
    await vi.advanceTimersByTimeAsync(3_000);
    await waits;
  });

  it('let a pod in at once where nobody is held up, and wait for none that is bound by others there', async () => {
    const turns = turnsOf({ atOnce: 1, unbound: 1 });
    const begun = vi.fn(() => Promise.resolve(allowed));
    await turns.through({ ...pod, namespace: 'kube-system' }, begun);
    let end = (): void => undefined;
    const first = turns.through(pod, () => new Promise<typeof allowed>((resolve) => (end = () => resolve(allowed))));
    await turns.through({ ...pod, namespace: 'kube-system' }, begun);
    expect(begun).toHaveBeenCalledTimes(2);
    end();
    await first;
  });

  it.each([
    ['is refused', refused, pod],
    ['nobody enforces', { decision: 'not-concerned' } as const, pod],
    ['was only tried', allowed, { ...pod, dryRun: true }],
    ['nobody binds before its gates are lifted', allowed, { ...pod, object: { metadata: { uid: 'gated' }, spec: { schedulingGates: [{ name: 'x' }] } } }],
  ])('wait for no pod that %s', async (_, answer, request) => {
    const turns = turnsOf({ atOnce: 9, unbound: 1 });
    const begun = vi.fn(() => Promise.resolve(answer));
    await turns.through(request, begun);
    await turns.through(request, begun);
    expect(begun).toHaveBeenCalledTimes(2);
  });
});
