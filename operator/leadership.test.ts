import { describe, expect, it, vi } from 'vitest';
import { Leadership, type LeadershipOptions } from './leadership.js';
import type { Operator } from './operator.js';
import type { KubeApi } from '../kube/kubeApi.js';
import type { LeaderElection } from './runtime/leaderElection.js';
import { createMetrics } from './runtime/metrics.js';
import { silentLogger } from './testing/silentLogger.js';

/** A cluster without objects, whose watches tell nothing. */
const api = {
  get: () => Promise.resolve({ items: [], metadata: { resourceVersion: '1' } }),
  watch: (_path: string, _query: object, _line: unknown, signal: AbortSignal) => new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve())),
} as unknown as KubeApi;

class Turns {
  readonly told: string[] = [];
  lose: (why: string) => void = () => undefined;
  /** By turn, what start() and stop() do; at once when absent. */
  start: (() => Promise<void>)[] = [];
  stop: (() => Promise<void>)[] = [];
  anotherLeads = false;
  readonly metrics = createMetrics();
  mayWrite = () => false;
  readonly connect = (mayWrite: () => boolean) => ((this.mayWrite = mayWrite), { close: () => void this.told.push('closed') } as unknown as KubeApi);
  #turn = 0;

  /** Whatever the API server says of nodes, it says after this. */
  nodes: Promise<void> = Promise.resolve();
  readonly #cluster = { ...api, get: (path: string) => (path.includes('/nodes') ? this.nodes.then(() => api.get(path)) : api.get(path)) } as KubeApi;
  readonly listState = vi.fn(() => Promise.resolve([]));
  readonly #client = { chainId: 'c', head: () => ({ height: 1 }), onBlock: () => undefined, listState: this.listState };

  readonly election = {
    isHeld: true,
    acquire: (onLost: (why: string) => void) => {
      this.lose = onLost;
      this.told.push('lease');
      return this.anotherLeads ? new Promise(() => undefined) : Promise.resolve();
    },
    release: () => Promise.resolve(void this.told.push('released')),
    seenWithinMs: 1_000,
  };

  readonly leadership = new Leadership(
    this.election as unknown as LeaderElection,
    { api: this.#cluster, connect: this.connect, client: this.#client, logger: silentLogger(), metrics: this.metrics, identity: 'me' } as unknown as LeadershipOptions,
    () => {
      const turn = this.#turn++;
      const note = (what: string) => this.told.push(`${what} ${turn}`);
      return {
        start: () => Promise.resolve(void note('start')).then(this.start[turn]),
        stop: () => Promise.resolve(void note('stop')).then(this.stop[turn]),
      } as unknown as Operator;
    },
    100,
  );

  async leads(): Promise<boolean> {
    return (await this.metrics.leader.get()).values[0]?.value === 1;
  }
}

describe('Leadership', () => {
  it('leads with a new operator after the lease was lost, and ends the old one first', async () => {
    const on = new Turns();
    const running = on.leadership.run();
    await vi.waitFor(() => expect(on.told).toEqual(['lease', 'start 0']));
    on.lose('a thief');
    await vi.waitFor(() => expect(on.told).toContain('start 1'));
    expect(on.told.slice(0, 5)).toEqual(['lease', 'start 0', 'stop 0', 'closed', 'released']);
    expect(await on.leads()).toBe(true);
    await on.leadership.stop();
    await running;
    expect(on.told.slice(-4)).toEqual(expect.arrayContaining(['stop 1', 'released']));
    expect(await on.leads()).toBe(false);
  });

  it.each([
    ['', (resolve: () => void) => resolve()],
    [', also where it then fails', (_resolve: () => void, reject: (error: Error) => void) => reject(new Error('no validator answers'))],
  ])('ends once more what was still starting when the lease was lost%s', async (_what, goOn) => {
    const on = new Turns();
    let started = () => {};
    on.start = [() => new Promise((resolve, reject) => (started = () => goOn(resolve, reject)))];
    void on.leadership.run();
    await vi.waitFor(() => expect(on.told).toContain('start 0'));
    expect(await on.leads()).toBe(false);
    on.lose('no answer');
    await vi.waitFor(() => expect(on.told).toContain('start 1'));
    started();
    await vi.waitFor(() => expect(on.told.filter((what) => what === 'stop 0')).toHaveLength(2));
    expect(on.told.indexOf('released')).toBeGreaterThan(on.told.indexOf('stop 0'));
    await on.leadership.stop();
  });

  it('lets another lead when it cannot, says why it is not ready, and tries again', async () => {
    const on = new Turns();
    on.start = [() => Promise.reject(new Error('no validator answers'))];
    void on.leadership.run();
    await vi.waitFor(() => expect(on.told).toContain('released'), 5_000);
    expect(on.leadership.notReady()).toBe('could not lead: Error: no validator answers');
    await vi.waitFor(() => expect(on.leadership.notReady()).toBeUndefined(), 5_000);
    expect(on.told).toContain('start 1');
    await on.leadership.stop();
  });

  it('is not ready to take over before its copies of the cluster are complete', async () => {
    const on = new Turns();
    let answer = () => {};
    on.nodes = new Promise((resolve) => (answer = resolve));
    on.anotherLeads = true;
    void on.leadership.run();
    await vi.waitFor(() => expect(on.leadership.notReady()).toBe('not synced: Node'));
    answer();
    await vi.waitFor(() => expect(on.leadership.notReady()).toBeUndefined());
  });

  it('reads what the ledger knows of pods while another leads, until it is answered, and is not ready before', async () => {
    const on = new Turns();
    on.listState.mockRejectedValueOnce(new Error('no validator answers'));
    on.anotherLeads = true;
    void on.leadership.run();
    await vi.waitFor(() => expect(on.leadership.notReady()).toBe('not synced: the pods of the ledger'));
    await vi.waitFor(() => expect(on.leadership.notReady()).toBeUndefined(), 5_000);
  });

  it('is ready again when another leads in its place', async () => {
    const on = new Turns();
    on.start = [() => Promise.reject(new Error('no validator answers'))];
    void on.leadership.run();
    await vi.waitFor(() => expect(on.told).toContain('released'));
    on.anotherLeads = true;
    await vi.waitFor(() => expect(on.leadership.notReady()).toBeUndefined(), 5_000);
    expect(on.told).not.toContain('start 1');
  });

  it('writes nothing once the lease is over, nor when the next turn has it again', async () => {
    const on = new Turns();
    void on.leadership.run();
    await vi.waitFor(() => expect(on.told).toContain('start 0'));
    const first = on.mayWrite;
    expect(first()).toBe(true);
    on.election.isHeld = false;
    expect(first()).toBe(false);
    on.lose('paused');
    on.election.isHeld = true;
    await vi.waitFor(() => expect(on.told).toContain('start 1'));
    expect([first(), on.mayWrite()]).toEqual([false, true]);
    await on.leadership.stop();
  });

  it('closes the API to a former leader whose work does not end, and leads again', async () => {
    const on = new Turns();
    on.stop = [() => new Promise(() => undefined)];
    void on.leadership.run();
    await vi.waitFor(() => expect(on.told).toContain('start 0'));
    on.lose('a thief');
    await vi.waitFor(() => expect(on.told).toContain('start 1'));
    expect(on.told.slice(0, 5)).toEqual(['lease', 'start 0', 'stop 0', 'closed', 'released']);
    await on.leadership.stop();
  });
});
