import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { silentLogger } from '../testing/silentLogger.js';
import type { KubeApi } from '../../kube/kubeApi.js';
import { KubeError } from '../../kube/kubeError.js';
import type { HolderWatch } from './holderWatch.js';
import { decideLease, HOLDER_ADDRESS, LeaderElection, nextLease, type Lease, type LeaseOptions } from './leaderElection.js';

const options: LeaseOptions = {
  namespace: 'enc-system',
  name: 'enc-operator',
  identity: 'me',
  durationMs: 15_000,
  renewDeadlineMs: 10_000,
  retryMs: 1,
  renewMs: 1,
};
const lease = (holderIdentity: string, version = '1'): Lease => ({
  metadata: { name: 'enc-operator', resourceVersion: version },
  spec: { holderIdentity, leaseDurationSeconds: 15, leaseTransitions: 2, acquireTime: 'then' },
});

describe('decideLease', () => {
  it.each([
    ['there is none', undefined, 0, 'create'],
    ['it is ours', lease('me'), 999_999, 'renew'],
    ['it was given back', lease(''), 0, 'take'],
    ['another renewed it just now', lease('you'), 0, 'wait'],
    ['another renewed it almost a duration ago', lease('you'), 14_999, 'wait'],
    ['another has not renewed it for its duration', lease('you'), 15_000, 'take'],
  ])('%s', (_name, present, now, step) => expect(decideLease({ lease: present, changedAt: 0 }, 'me', now)).toBe(step));
});

describe('nextLease', () => {
  it('counts a change of holder and keeps the time of acquiring while it stays', () => {
    expect(nextLease(lease('you'), options, 'now').spec).toMatchObject({
      holderIdentity: 'me',
      leaseTransitions: 3,
      acquireTime: 'now',
      renewTime: 'now',
      leaseDurationSeconds: 15,
    });
    expect(nextLease(lease('me'), options, 'now').spec).toMatchObject({ leaseTransitions: 2, acquireTime: 'then', renewTime: 'now' });
    expect(nextLease(undefined, options, 'now')).toMatchObject({
      metadata: { name: 'enc-operator', namespace: 'enc-system' },
      spec: { leaseTransitions: 0 },
    });
  });
});

/** One lease, with the optimistic locking of the API server. */
class LeaseServer {
  lease: Lease | undefined;
  away = false;
  #version = 0;

  api(): KubeApi {
    const answer = <T>(make: () => T): Promise<T> =>
      this.away ? Promise.reject(new KubeError('Unreachable', 0, 'away')) : Promise.resolve().then(make);
    const store = (next: Lease) => (this.lease = { ...next, metadata: { ...next.metadata, resourceVersion: String((this.#version += 1)) } });
    return {
      get: () => answer(() => this.lease ?? raise(new KubeError('NotFound', 404, 'none'))),
      create: (_path: string, next: Lease) => answer(() => (this.lease ? raise(new KubeError('AlreadyExists', 409, 'there')) : store(next))),
      replace: (_path: string, next: Lease) =>
        answer(() =>
          this.lease?.metadata.resourceVersion === next.metadata.resourceVersion ? store(next) : raise(new KubeError('Conflict', 409, 'changed')),
        ),
      watch: () => Promise.reject(new KubeError('Forbidden', 403, 'no right to')),
    } as unknown as KubeApi;
  }
}
const raise = (error: Error): never => {
  throw error;
};
const elect = (server: LeaseServer, identity: string, now?: () => number, holder?: Pick<HolderWatch, 'look'>) =>
  new LeaderElection(server.api(), { ...options, identity, address: `${identity}:1` }, silentLogger(), now, holder);

describe('LeaderElection', () => {
  it('lets one lead at a time, and the next at once when the first gives back', async () => {
    const server = new LeaseServer();
    const [first, second] = [elect(server, 'first'), elect(server, 'second')];
    await first.acquire(() => undefined);
    let leads = false;
    const waiting = second.acquire(() => undefined).then(() => (leads = true));
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(leads).toBe(false);
    await first.release();
    await waiting;
    expect(server.lease?.spec.holderIdentity).toBe('second');
    await second.release();
    expect(server.lease?.spec.holderIdentity).toBe('');
  });

  describe('asked to stop', () => {
    /** Resolves when the next write is made, whose answer comes by `answer()`. */
    function withheldAnswer(api: KubeApi): Promise<{ answer: () => void }> {
      const write = api.replace.bind(api);
      return new Promise((made) => {
        api.replace = async <T>(path: string, body: unknown) => {
          api.replace = write;
          const written = await write<T>(path, body);
          await new Promise<void>((answer) => made({ answer }));
          return written;
        };
      });
    }
    function candidate() {
      const server = new LeaseServer();
      server.lease = lease('', '0');
      const api = server.api();
      return { server, api, one: new LeaderElection(api, { ...options, durationMs: 100 }, silentLogger()) };
    }

    it('gives back a lease whose renewal was written, and not answered', async () => {
      const { server, api, one } = candidate();
      await one.acquire(() => undefined);
      await withheldAnswer(api);
      await one.release();
      expect(server.lease?.spec.holderIdentity).toBe('');
    });

    it('gives back a lease that it was just taking', async () => {
      const { server, api, one } = candidate();
      const taken = withheldAnswer(api);
      void one.acquire(() => undefined);
      setTimeout((await taken).answer, 5);
      await one.release();
      expect(server.lease?.spec).toMatchObject({ holderIdentity: '', leaseTransitions: 3 });
    });

    it('takes none that it was just looking at', async () => {
      const { server, one } = candidate();
      await Promise.all([one.acquire(() => undefined), one.release()]);
      await new Promise((resolve) => setTimeout(resolve, 5));
      expect(server.lease).toEqual(lease('', '0'));
    });

    it('leaves it to another that has taken it', async () => {
      const { server, one } = candidate();
      await one.acquire(() => undefined);
      server.lease = lease('next', '99');
      await one.release();
      expect(server.lease).toEqual(lease('next', '99'));
    });

    it('does not give back that of its next turn, when the refusal comes late', async () => {
      const { server, api, one } = candidate();
      await one.acquire(() => undefined);
      const write = api.replace.bind(api);
      let refuse: (error: Error) => void = () => undefined;
      api.replace = () => new Promise((_resolve, reject) => (refuse = reject));
      await one.release();
      const holders = new Set<string | undefined>();
      api.replace = <T>(path: string, body: unknown) => (holders.add((body as Lease).spec.holderIdentity), write<T>(path, body));
      await one.acquire(() => undefined);
      refuse(new KubeError('Conflict', 409, 'changed'));
      await new Promise((resolve) => setTimeout(resolve, 20));
      expect([...holders, server.lease?.spec.holderIdentity]).toEqual(['me', 'me']);
      await one.release();
    });
  });

  it('takes the lease of one that is gone after its duration on the own clock', async () => {
    const server = new LeaseServer();
    server.lease = lease('dead');
    let now = 0;
    const second = elect(server, 'second', () => now);
    const leading = second.acquire(() => undefined);
    await new Promise((resolve) => setTimeout(resolve, 10));
    expect(server.lease.spec.holderIdentity).toBe('dead');
    now = 15_001;
    await leading;
    expect(server.lease).toMatchObject({ spec: { holderIdentity: 'second', leaseTransitions: 3 } });
    await second.release();
  });

  it('takes the lease at once when its holder is gone, by the address that the lease names, and not from the next holder', async () => {
    const server = new LeaseServer();
    await elect(server, 'first').acquire(() => undefined);
    const look = vi.fn<HolderWatch['look']>().mockResolvedValue('there');
    const leading = elect(server, 'second', () => 0, { look }).acquire(() => undefined);
    await vi.waitFor(() => expect(look).toHaveBeenCalledWith('first', 'first:1', expect.any(Function)));
    look.mockImplementation((identity) => {
      // Another that stood by was quicker.
      if (identity === 'first') server.lease = { ...lease('quicker', '99'), metadata: { name: 'enc-operator', resourceVersion: '99', annotations: { [HOLDER_ADDRESS]: 'quicker:1' } } };
      return Promise.resolve(identity === 'first' ? 'gone' : 'there');
    });
    await vi.waitFor(() => expect(look).toHaveBeenCalledWith('quicker', 'quicker:1', expect.any(Function)));
    expect(server.lease?.spec.holderIdentity).toBe('quicker');
    look.mockResolvedValue('gone');
    await leading;
    expect(server.lease).toMatchObject({ metadata: { annotations: { [HOLDER_ADDRESS]: 'second:1' } }, spec: { holderIdentity: 'second' } });
  });

  describe('while the connection to the holder is open', () => {
    beforeEach(() => void vi.useFakeTimers());
    afterEach(() => void vi.useRealTimers());

    function standingBy(renewMs: number, mayWatch = true) {
      const server = new LeaseServer();
      server.lease = { ...lease('first'), metadata: { ...lease('first').metadata, annotations: { [HOLDER_ADDRESS]: 'first:1' } } };
      const api = server.api();
      const get = vi.spyOn(api, 'get');
      let tell: (line: unknown) => void = () => undefined;
      const watch = vi.fn<KubeApi['watch']>((_path, _query, onLine, signal) =>
        new Promise((_resolve, reject) => {
          signal.addEventListener('abort', () => reject(new KubeError('WatchBroken', 0, 'left')));
          tell = onLine;
        }));
      if (mayWatch) api.watch = watch;
      /** As its holder does; `told`: the watch hears of it. */
      const write = (holderIdentity: string, told = true) => {
        server.lease = { spec: { ...server.lease!.spec, holderIdentity }, metadata: { ...server.lease!.metadata, resourceVersion: `at ${Date.now()}` } };
        if (told) tell({ type: 'MODIFIED', object: server.lease });
      };
      const look = vi.fn<HolderWatch['look']>().mockResolvedValue('there');
      const election = new LeaderElection(api, { ...options, renewMs }, silentLogger(), () => Date.now(), { look });
      return { election, get, watch, write, look, acquired: election.acquire(() => undefined), holder: () => server.lease?.spec.holderIdentity };
    }

    it('watches its renewals, takes the lease a duration after the last one, and asks nothing meanwhile', async () => {
      const { election, get, watch, write, holder } = standingBy(1_000);
      for (let i = 0; i < 5; i++) {
        await vi.advanceTimersByTimeAsync(10_000);
        write('first');
      }
      await vi.advanceTimersByTimeAsync(14_999);
      expect([holder(), get.mock.calls.length, watch.mock.calls.map(([, query]) => query)]).toEqual(['first', 1, [{ fieldSelector: 'metadata.name=enc-operator', resourceVersion: '1' }]]);
      await vi.advanceTimersByTimeAsync(1);
      expect(holder()).toBe('me');
      await election.release();
    });

    it('takes a lease at once that is given back', async () => {
      const { election, write, holder } = standingBy(60_000);
      await vi.advanceTimersByTimeAsync(1_000);
      write('');
      await vi.advanceTimersByTimeAsync(0);
      expect(holder()).toBe('me');
      await election.release();
    });

    it('does not take a lease of whose renewals the watch tells nothing, and ends at once when it is to', async () => {
      const { election, write, holder, acquired } = standingBy(1_000);
      for (let i = 0; i < 5; i++) {
        await vi.advanceTimersByTimeAsync(10_000);
        expect(holder()).toBe('first');
        write('first', false);
      }
      await election.release();
      await acquired;
      expect(holder()).toBe('first');
    });

    it('without the right to watch, looks no oftener than the holder renews', async () => {
      const { election, get, acquired } = standingBy(1_000, false);
      await vi.advanceTimersByTimeAsync(2_500);
      expect(get).toHaveBeenCalledTimes(3);
      await election.release();
      await acquired;
    });

    it('takes the lease as soon as it is over: the connection to a machine without power is open, too', async () => {
      const { election, holder } = standingBy(60_000);
      await vi.advanceTimersByTimeAsync(14_999);
      expect(holder()).toBe('first');
      await vi.advanceTimersByTimeAsync(1);
      expect(holder()).toBe('me');
      await election.release();
    });

    it('looks again when the connection ends', async () => {
      const { election, look, holder } = standingBy(60_000);
      await vi.advanceTimersByTimeAsync(1_000);
      look.mockResolvedValue('gone');
      look.mock.calls[0]![2]!();
      await vi.advanceTimersByTimeAsync(options.retryMs);
      expect(holder()).toBe('me');
      await election.release();
    });
  });

  it('loses it when it cannot renew for longer than the deadline, not before', async () => {
    const server = new LeaseServer();
    let now = 0;
    const lost = vi.fn();
    const one = elect(server, 'one', () => now);
    await one.acquire(lost);
    server.away = true;
    now = 9_999;
    await new Promise((resolve) => setTimeout(resolve, 20));
    expect(lost).not.toHaveBeenCalled();
    expect(one.isHeld).toBe(true);
    now = 20_001;
    expect(one.isHeld, 'before any timer has rung').toBe(false);
    await vi.waitFor(() => expect(lost).toHaveBeenCalledWith('the lease could not be renewed for 10000 ms'));
  });

  it('loses it in time when the API server takes the question and never answers', async () => {
    const server = new LeaseServer();
    const lost = vi.fn();
    const api = server.api();
    const one = new LeaderElection(api, { ...options, renewDeadlineMs: 50 }, silentLogger());
    await one.acquire(lost);
    api.replace = () => new Promise(() => undefined);
    await vi.waitFor(() => expect(lost).toHaveBeenCalledWith('the lease could not be renewed for 50 ms'));
  });

  describe('whose renewal was slow', () => {
    beforeEach(() => void vi.useFakeTimers());
    afterEach(() => void vi.useRealTimers());

    async function strained() {
      const server = new LeaseServer();
      const [api, lost] = [server.api(), vi.fn()];
      const write = api.replace.bind(api);
      const delay = { answerMs: 1_000 };
      api.replace = <T>(path: string, body: unknown) => write<T>(path, body).then((written) => new Promise<T>((resolve) => setTimeout(resolve, delay.answerMs, written)));
      await new LeaderElection(api, { ...options, durationMs: 5_000, renewDeadlineMs: 4_500, renewMs: 1_500, retryMs: 250 }, silentLogger(), () => Date.now()).acquire(lost);
      await vi.advanceTimersByTimeAsync(3_000);
      delay.answerMs = 0;
      await vi.advanceTimersByTimeAsync(2_000);
      return { server, lost, delay, seconds: () => server.lease?.spec.leaseDurationSeconds };
    }

    it('asks for a longer lease for a minute, and holds it as long', async () => {
      const { server, lost, seconds } = await strained();
      expect(seconds()).toBe(15);
      server.away = true;
      await vi.advanceTimersByTimeAsync(10_000);
      server.away = false;
      await vi.advanceTimersByTimeAsync(65_000);
      expect([seconds(), lost.mock.calls]).toEqual([5, []]);
    });

    it('gives up before the shorter lease is over that it wrote again, also where it heard no answer', async () => {
      const { lost, delay, seconds } = await strained();
      await vi.advanceTimersByTimeAsync(56_600);
      delay.answerMs = 100_000;
      while (seconds() === 15) await vi.advanceTimersByTimeAsync(100);
      expect(lost).not.toHaveBeenCalled();
      await vi.advanceTimersByTimeAsync(4_800);
      expect(lost).toHaveBeenCalled();
    });
  });

  it('keeps it when somebody deleted it, or an answer to its own renewal was lost', async () => {
    const server = new LeaseServer();
    const lost = vi.fn();
    const one = elect(server, 'one');
    await one.acquire(lost);
    server.lease = undefined;
    await vi.waitFor(() => expect(server.lease?.spec.holderIdentity).toBe('one'));
    server.lease = { ...server.lease!, metadata: { ...server.lease!.metadata, resourceVersion: '99' } };
    await vi.waitFor(() => expect(server.lease?.metadata.resourceVersion).not.toBe('99'));
    await one.release();
    expect(lost).not.toHaveBeenCalled();
  });

  it('loses it when another took it', async () => {
    const server = new LeaseServer();
    const lost = vi.fn();
    await elect(server, 'one').acquire(lost);
    server.lease = lease('thief', '99');
    await vi.waitFor(() => expect(lost).toHaveBeenCalledWith('thief holds the lease'));
  });
});
