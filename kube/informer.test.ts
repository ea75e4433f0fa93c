import { afterEach, describe, expect, it, vi } from 'vitest';
import { Informer, type Change } from './informer.js';
import type { KubeApi } from './kubeApi.js';
import { KubeError } from './kubeError.js';
import { RESOURCES, type KubeObject } from './kubeObject.js';

const node = (name: string, version: string, uid = `uid-${name}`, labels: Record<string, string> = {}): KubeObject => ({
  metadata: { name, uid, resourceVersion: version, labels },
});

type List = { items: KubeObject[]; version: string; next?: string } | { fault: Error };
/** One watch of the script: lines, then how it ends; without an end it stays open. */
type Watch = { refused?: Error; accepted?: Promise<void>; lines?: [string, KubeObject | object][]; end?: 'ends' | Error };

function makeInformer(lists: List[], watches: Watch[], indexBy?: (object: KubeObject) => string | undefined, present = '99') {
  const asked: Record<string, unknown>[] = [];
  const warn = vi.fn();
  let tell: (line: unknown) => void;
  const api = {
    get: (_path: string, query: Record<string, unknown>) => {
      if (query.limit === 1) return Promise.resolve({ items: [], metadata: { resourceVersion: present } });
      asked.push({ list: true, ...query });
      const list = lists.shift()!;
      if ('fault' in list) return Promise.reject(list.fault);
      const { items, version, next } = list;
      return Promise.resolve({ items, metadata: { resourceVersion: version, continue: next } });
    },
    watch: async (_path: string, query: Record<string, unknown>, onLine: (line: unknown) => void, signal: AbortSignal, begun: () => void) => {
      asked.push(query);
      tell = onLine;
      const { refused, accepted, lines = [], end } = watches.shift() ?? {};
      if (refused) throw refused;
      await accepted;
      begun();
      for (const [type, object] of lines) onLine({ type, object });
      if (end === 'ends') return;
      if (end) throw end;
      await new Promise((_resolve, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
    },
  } as unknown as KubeApi;
  const informer = new Informer<KubeObject>(api, RESOURCES.Node, { warn }, { restarts: { inc: () => undefined } }, {
    random: () => 0,
    ...(indexBy ? { indexBy } : {}),
  });
  const changes: string[] = [];
  informer.onChange((change: Change<KubeObject>) =>
    changes.push(`${change.type} ${change.object.metadata.name} ${change.object.metadata.resourceVersion}`),
  );
  running.push(informer);
  return { informer, changes, asked, warn, say: (line: unknown) => tell(line) };
}
const running: Informer<KubeObject>[] = [];
afterEach(async () => {
  for (const informer of running.splice(0)) await informer.stop();
});
const gone = new KubeError('Expired', 410, 'too old');

describe('Informer', () => {
  it('lists in pages, then watches from the list on and tells each change once', async () => {
    const { informer, changes, asked } = makeInformer(
      [
        { items: [node('a', '1')], version: '', next: 'page2' },
        { items: [node('b', '2')], version: '10' },
      ],
      [
        {
          lines: [
            ['ADDED', node('c', '11')],
            ['MODIFIED', node('a', '12')],
            ['DELETED', node('b', '13')],
          ],
        },
      ],
    );
    await informer.start();
    await vi.waitFor(() => expect(changes).toEqual(['added a 1', 'added b 2', 'added c 11', 'updated a 12', 'deleted b 13']));
    expect(asked.map(({ continue: next, resourceVersion }) => next ?? resourceVersion)).toEqual([undefined, 'page2', '10']);
    expect(informer.list().map(({ metadata }) => metadata.name)).toEqual(['a', 'c']);
    expect(informer.get('a')?.kind).toBeUndefined();
  });

  it('lists again although one object is too deep to be compared', async () => {
    const deep = () => ({ ...node('a', '1'), spec: JSON.parse('['.repeat(9_000) + ']'.repeat(9_000)) as unknown });
    const { informer, changes } = makeInformer([{ items: [deep()], version: '10' }, { items: [deep(), node('b', '11')], version: '11' }], [{ end: gone }]);
    await informer.start();
    await vi.waitFor(() => expect(changes).toContain('added b 11'));
  });

  it('goes on from the last version it saw when a watch ends or breaks, bookmarks included', async () => {
    const { informer, changes, asked } = makeInformer(
      [{ items: [], version: '10' }],
      [
        { lines: [['ADDED', node('a', '11')]], end: 'ends' },
        { lines: [['BOOKMARK', { metadata: { resourceVersion: '20' } }]], end: new KubeError('WatchBroken', 0, 'cut') },
        { lines: [['ADDED', node('b', '21')]] },
      ],
    );
    await informer.start();
    await vi.waitFor(() => expect(changes).toEqual(['added a 11', 'added b 21']));
    expect(asked.slice(1).map(({ resourceVersion }) => resourceVersion)).toEqual(['10', '11', '20']);
  });

  it.each([
    ['the watch is refused with 410', { end: gone }],
    ['the watch ends at once without a word', { end: 'ends' as const }],
    ['the watch reports 410', { lines: [['ERROR', { code: 410, message: 'too old' }]] as [string, object][] }],
  ])('lists again when %s, and tells what changed meanwhile', async (_name, watch) => {
    const { informer, changes } = makeInformer(
      [
        { items: [node('a', '1'), node('b', '2')], version: '10' },
        { items: [node('b', '12'), node('c', '13')], version: '20' },
      ],
      [watch],
    );
    await informer.start();
    await vi.waitFor(() => expect(changes).toEqual(['added a 1', 'added b 2', 'deleted a 1', 'updated b 12', 'added c 13']));
  });

  it('lists again when the API server is at an earlier version than the last that was seen, as after a restored backup', async () => {
    const { informer, changes } = makeInformer(
      [
        { items: [node('a', '90'), node('b', '95')], version: '100' },
        { items: [node('b', '40'), node('c', '50')], version: '60' },
      ],
      [{ end: new KubeError('WatchBroken', 0, 'cut') }],
      undefined,
      '60',
    );
    await informer.start();
    await vi.waitFor(() => expect(changes).toEqual(['added a 90', 'added b 95', 'deleted a 90', 'updated b 40', 'added c 50']));
  });

  it.each<[string, Watch]>([
    ['ends', { end: 'ends' }],
    ['is too old', { end: gone }],
    ['is refused', { end: new KubeError('TooManyRequests', 429, 'later') }],
  ])('does not ask over and over while each watch %s at once', async (_how, watch) => {
    const lists = Array.from({ length: 1_000 }, () => ({ items: [], version: '10' }));
    const { informer, asked } = makeInformer(lists, Array.from({ length: 1_000 }, () => watch));
    await informer.start();
    await new Promise((resolve) => setTimeout(resolve, 400));
    expect(asked.length).toBeLessThan(10);
  });

  it('begins again when a watch is silent for long, as where an API server has stopped and its connections are still there', async () => {
    vi.useFakeTimers();
    try {
      const { informer, changes } = makeInformer([{ items: [], version: '10' }], [{}, { lines: [['ADDED', node('a', '11')]] }]);
      await informer.start();
      await vi.advanceTimersByTimeAsync(80_000);
      expect(changes).toEqual(['added a 11']);
    } finally {
      vi.useRealTimers();
    }
  });

  it('begins no watch when it is stopped while it lists', async () => {
    const { informer, asked } = makeInformer([{ items: [], version: '10' }], []);
    void informer.start();
    await informer.stop();
    expect(asked.filter(({ list }) => !list)).toEqual([]);
  });

  it('stays with a watch that sends bookmarks, and takes its silence for no fault', async () => {
    vi.useFakeTimers();
    try {
      const { informer, asked, warn, say } = makeInformer([{ items: [], version: '10' }], []);
      await informer.start();
      for (let minutes = 0; minutes < 3; minutes++) {
        await vi.advanceTimersByTimeAsync(60_000);
        say({ type: 'BOOKMARK', object: node('', '12') });
      }
      expect(asked).toHaveLength(2);
      await vi.advanceTimersByTimeAsync(80_000);
      expect([asked.slice(2), warn.mock.calls]).toMatchObject([[{ resourceVersion: '12' }], []]);
    } finally {
      vi.useRealTimers();
    }
  });

  it('says whether its copy is kept up to date: not while watches break off or are not accepted yet', async () => {
    let accept = (): void => undefined;
    const { informer, asked } = makeInformer([{ items: [node('a', '1')], version: '1' }], [{ accepted: new Promise((resolve) => (accept = resolve)) }]);
    expect(informer.following).toBe(false);
    await informer.start();
    // As by an API server that has just started and reads everything first: what changed meanwhile is told after that.
    await vi.waitFor(() => expect(asked).toHaveLength(2));
    expect(informer.following).toBe(false);
    accept();
    await vi.waitFor(() => expect(informer.following).toBe(true));
    const broken = makeInformer([{ items: [node('a', '1')], version: '1' }, { fault: new KubeError('Unreachable', 0, 'gone') }], [{ end: gone }]);
    await broken.informer.start();
    await vi.waitFor(() => expect(broken.asked).toHaveLength(3));
    expect([broken.informer.synced, broken.informer.following]).toEqual([true, false]);
  });

  it.each<[string, KubeError, boolean]>([
    ['where it is forbidden', new KubeError('Forbidden', 403, 'no'), true],
    ['where one object cannot be read', new KubeError('InternalError', 500, 'no'), true],
    ['only later where nobody answers', new KubeError('Unreachable', 0, 'gone'), false],
    ['only later where the API server is just starting', new KubeError('ServiceUnavailable', 503, 'later'), false],
  ])('who can do without the first list goes on %s', async (_, fault, goesOn) => {
    const { informer, asked } = makeInformer([{ fault }, { fault }, { items: [node('a', '1')], version: '1' }], []);
    let [synced, went] = [false, false];
    void informer.start().then(() => (synced = true));
    void informer.startOrDoWithout().then(() => (went = true));
    await vi.waitFor(() => expect(asked).toHaveLength(2));
    expect([synced, went]).toEqual([false, goesOn]);
    await informer.startOrDoWithout();
    await informer.start();
    expect(informer.list()).toHaveLength(1);
  });

  it('takes a kind that is not defined as one of which there is nothing, until it is', async () => {
    const { informer, changes } = makeInformer([{ fault: new KubeError('NotFound', 404, 'the server could not find the requested resource') }, { items: [node('a', '1')], version: '10' }], []);
    await informer.start();
    expect([informer.synced, informer.list()]).toEqual([true, []]);
    await vi.waitFor(() => expect(changes).toEqual(['added a 1']));
  });

  it('does not believe a page that says of one of Kubernetes’ own kinds that there is none', async () => {
    const { informer } = makeInformer([{ fault: KubeError.fromAnswer('GET', 404, '404 page not found') }, { items: [node('a', '1')], version: '10' }], []);
    await informer.start();
    expect(informer.list()).toHaveLength(1);
  });

  it('keeps one copy of what has not changed when it lists again, and nothing of who wrote what', async () => {
    const managed = (name: string, version: string) => ({ metadata: { ...node(name, version).metadata, managedFields: [{ manager: 'kubelet' }] } });
    const { informer, changes } = makeInformer(
      [
        { items: [managed('a', '1'), managed('b', '2')], version: '10' },
        { items: [managed('a', '1'), managed('b', '12')], version: '20' },
      ],
      [{ end: gone }, { lines: [['ADDED', managed('c', '21')]] }],
    );
    await informer.start();
    const before = informer.get('a');
    await vi.waitFor(() => expect(changes).toEqual(['added a 1', 'added b 2', 'updated b 12', 'added c 21']));
    expect(informer.get('a')).toBe(before);
    expect(informer.list().filter(({ metadata }) => 'managedFields' in metadata)).toEqual([]);
  });

  it('tells a deletion and an addition when an object was made anew under its name', async () => {
    const { informer, changes } = makeInformer(
      [{ items: [node('a', '1', 'old')], version: '10' }],
      [{ lines: [['MODIFIED', node('a', '11', 'new')]] }],
    );
    await informer.start();
    await vi.waitFor(() => expect(changes).toEqual(['added a 1', 'deleted a 1', 'added a 11']));
  });

  it('tells a listener that comes later of what is there already, then of changes like the others', async () => {
    const { informer, changes } = makeInformer([{ items: [node('a', '1'), node('b', '2')], version: '10' }], [{ end: new KubeError('WatchBroken', 0, 'cut') }, { lines: [['DELETED', node('a', '11')]] }]);
    await informer.start();
    const late: string[] = [];
    informer.onChange(({ type, object }) => late.push(`${type} ${object.metadata.name}`));
    expect(late).toEqual(['added a', 'added b']);
    await vi.waitFor(() => expect(changes.at(-1)).toBe('deleted a 11'));
    expect(late).toEqual(['added a', 'added b', 'deleted a']);
  });

  it('keeps its index with every change', async () => {
    const { informer } = makeInformer(
      [{ items: [node('a', '1', 'a', { w: 'x' }), node('b', '2', 'b', { w: 'x' })], version: '10' }],
      [
        {
          lines: [
            ['MODIFIED', node('a', '11', 'a', { w: 'y' })],
            ['DELETED', node('b', '12', 'b', { w: 'x' })],
          ],
        },
      ],
      ({ metadata }) => metadata.labels?.w,
    );
    await informer.start();
    await vi.waitFor(() => expect(informer.byIndex('y').map(({ metadata }) => metadata.name)).toEqual(['a']));
    expect(informer.byIndex('x')).toEqual([]);
  });
});

describe('catching up', () => {
  const busy = new KubeError('TooManyRequests', 429, 'later');

  it('brings what a watch that hangs has kept back', async () => {
    const { informer } = makeInformer([{ items: [], version: '10' }], [{}, { lines: [['ADDED', node('missed', '11')]] }]);
    await informer.start();
    await expect.poll(() => informer.following).toBe(true);
    expect(await informer.catchUp(5_000)).toBe(true);
    expect(informer.get('missed')).toBeDefined();
  });

  it('is over with a change that is newer than the new watch, though more keep coming', async () => {
    const caughtUp = async (version: string) => {
      const { informer, say } = makeInformer([{ items: [], version: '10' }], [], undefined, '14');
      await informer.start();
      await expect.poll(() => informer.following).toBe(true);
      const changing = setInterval(() => say({ type: 'MODIFIED', object: node('busy', version) }), 5);
      await informer.catchUp(5_000).finally(() => clearInterval(changing));
      return version;
    };
    const both = [caughtUp('13'), caughtUp('15')];
    expect(await Promise.race(both)).toBe('15');
    await Promise.all(both);
  });

  it('waits for a list where the new watch is told that it is too old', async () => {
    const { informer } = makeInformer([{ items: [node('a', '1')], version: '10' }, { items: [], version: '20' }], [{}, { end: gone }]);
    await informer.start();
    await expect.poll(() => informer.following).toBe(true);
    expect(await informer.catchUp(5_000)).toBe(true);
    expect(informer.list()).toEqual([]);
  });

  it('is done by a list where no watch lasts', async () => {
    const lists = Array.from({ length: 1_000 }, (_, index) => ({ items: [node('a', String(index))], version: String(index) }));
    const { informer } = makeInformer(lists, Array.from({ length: 1_000 }, () => ({ end: 'ends' })));
    await informer.start();
    const left = lists.length;
    expect(await informer.catchUp(5_000)).toBe(true);
    expect(lists.length).toBeLessThan(left);
  });

  it('fails while the API server refuses, and the informer says for how long it has', async () => {
    const watches: Watch[] = Array.from({ length: 1_000 }, () => ({ refused: busy }));
    const { informer } = makeInformer([{ items: [], version: '10' }], watches);
    await informer.start();
    expect(await informer.catchUp(300)).toBe(false);
    expect(informer.failingMs).toBeGreaterThan(0);
    watches.length = 0;
    expect(await informer.catchUp(5_000)).toBe(true);
    expect(informer.failingMs).toBe(0);
  });

  it('counts watches that begin and then fail as one failure', async () => {
    const { informer } = makeInformer([{ items: [], version: '10' }], Array.from({ length: 1_000 }, () => ({ end: busy })));
    await informer.start();
    await expect.poll(() => informer.failingMs).toBeGreaterThan(0);
    expect(await informer.catchUp(500)).toBe(false);
    expect(informer.failingMs).toBeGreaterThanOrEqual(500);
  });

  it('does not wait for a kind that is not defined', async () => {
    const { informer } = makeInformer(Array.from({ length: 1_000 }, () => ({ fault: new KubeError('NotFound', 404, 'no such resource') })), []);
    await informer.start();
    expect([await informer.catchUp(5_000), informer.failingMs]).toEqual([true, 0]);
  });
});
