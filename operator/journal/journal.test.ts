// What the operator has done has one receipt, and what it has not done has none: wherever it dies, and whoever does not answer.
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ChainError, type ChainErrorCode } from '../../chain/client/chainError.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { KubeError } from '../../kube/kubeError.js';
import { journalWorld, never } from '../testing/journalWorld.js';
import type { Report } from './deed.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const world = () => journalWorld(generateEd25519);
const minutes = (count: number) => vi.advanceTimersByTimeAsync(count * 60_000);

describe('a leader that dies', () => {
  const counts = [0, 1, 2, 3, 4, 5, 6];

  it.each(counts.flatMap((first) => counts.map((second) => [first, second] as const)))('after %i requests, and the next after %i: each deed that was done is told once', async (first, second) => {
    const { state, leader, told } = world();
    const { journal, cutting } = leader({ requests: first });
    void journal.carryOut([cutting('a'), cutting('b')]);
    await minutes(1);
    void leader({ requests: second }).journal.resume();
    await minutes(1);
    await leader().journal.resume();
    await minutes(1);
    expect([...state.cut]).toEqual(['a', 'b'].slice(0, Math.max(0, first - 1)));
    expect(told()).toEqual([...state.cut].map((name) => `cut ${name}`));
    expect(state.data).toEqual({});
  });

  it('has its deed told as one that was found done, though the next leader undoes it at once', async () => {
    const { state, leader } = world();
    const { journal, cutting } = leader({ requests: 2 });
    void journal.carryOut([cutting('a')]);
    await minutes(1);
    await leader().journal.resume();
    state.cut.clear();
    await minutes(1);
    expect(state.receipts).toMatchObject([{ object: { name: 'a' }, reason: 'a policy (found done afterwards)', actions: ['cut a'] }]);
  });

  it('before its deed gets no receipt by the next one’s, though that one reads the journal late', async () => {
    const { outside, leader, told } = world();
    const first = leader({ requests: 1 });
    void first.journal.carryOut([first.cutting('a')]);
    await minutes(1);
    vi.spyOn(outside, 'look').mockImplementationOnce(() => {
      throw new KubeError('TooManyRequests', 429, 'busy');
    });
    const { journal, cutting } = leader();
    await journal.resume();
    await journal.carryOut([cutting('a')]);
    await minutes(1);
    await leader().journal.resume();
    await minutes(1);
    expect(told()).toEqual(['cut a']);
  });

  it('while no validator answers leaves the report, whatever became of the object since', async () => {
    const { state, outside, leader } = world();
    const away = vi.spyOn(outside, 'send').mockImplementation(() => {
      throw new ChainError('Unreachable', 'no');
    });
    const { journal, cutting } = leader();
    await expect((await journal.carryOut([cutting('a')])).receipt).rejects.toThrow('no');
    await journal.stop();
    state.cut.clear();
    away.mockRestore();
    await leader().journal.resume();
    await minutes(1);
    expect(state.receipts).toMatchObject([{ reason: 'a policy (reported afterwards)', actions: ['cut a'] }]);
  });
});

it.each<[ChainErrorCode, string, number]>([
  ['Unreachable', '', 3],
  ['Expired', '', 3],
  ['Refused', 'MempoolFull', 3],
  ['Refused', 'Busy', 3],
  ['Refused', 'Expired', 3],
  ['Refused', 'InsufficientFunds', 3],
  ['Refused', 'NotPermitted', 3],
  ['Timeout', '', 1],
  ['Refused', 'BadPayload', 1],
])('after %s %s twice, a report is sent %i times', async (code, refusal, times) => {
  const { state, outside, leader } = world();
  const fail = () => {
    throw new ChainError(code, 'no', { refusal: { code: refusal, message: '' } });
  };
  const send = vi.spyOn(outside, 'send').mockImplementationOnce(fail).mockImplementationOnce(fail);
  const { journal, cutting } = leader();
  await expect((await journal.carryOut([cutting('a')])).receipt).rejects.toThrow('no');
  await minutes(1);
  expect(send).toHaveBeenCalledTimes(times);
  expect(new Set(send.mock.calls.map(([, operationId]) => operationId)).size).toBe(1);
  expect(state.data).toEqual({});
});

describe('a deed that fails', () => {
  const silence = () => Promise.reject(new KubeError('Unreachable', 0, 'no answer'));

  it('keeps no other from being done, and is not in their receipt', async () => {
    const { state, leader, told } = world();
    const { journal, cutting } = leader();
    const refused = { ...cutting('a'), do: () => Promise.reject(new KubeError('Forbidden', 403, 'quota')) };
    const { faults, receipt } = await journal.carryOut([refused, { ...cutting('gone'), do: () => Promise.resolve(false) }, cutting('b')]);
    expect([[...faults.keys()], await receipt]).toEqual([[refused], { transactionId: 'r1' }]);
    state.cut.add('a');
    await minutes(1);
    expect([told(), state.data]).toEqual([['cut b'], {}]);
  });

  it('keeps those after it from being done where they depend on it', async () => {
    const { state, leader } = world();
    const { journal, cutting } = leader();
    await journal.carryOut([cutting('a'), { ...cutting('b'), do: silence }, cutting('c')], 'until one fails');
    expect([...state.cut]).toEqual(['a']);
  });

  it.each([true, false])('without an answer is told if it was done (%s)', async (wasDone) => {
    const { state, leader, told } = world();
    const { journal, cutting } = leader();
    if (wasDone) state.cut.add('a');
    expect((await journal.carryOut([{ ...cutting('a'), do: silence }])).receipt).toBeUndefined();
    await minutes(1);
    expect([told(), state.data]).toEqual([wasDone ? ['cut a'] : [], {}]);
  });

  it('without an answer is told if it lands a second later, though a round for another came between', async () => {
    const { state, leader, told } = world();
    const { journal, cutting } = leader();
    await journal.carryOut([{ ...cutting('other'), do: silence }]);
    await vi.advanceTimersByTimeAsync(9_500);
    await journal.carryOut([{ ...cutting('a'), do: silence }]);
    await vi.advanceTimersByTimeAsync(1_000);
    state.cut.add('a');
    await minutes(1);
    expect([told(), state.data]).toEqual([['cut a'], {}]);
  });

  it('without an answer is told though the next deed comes while it is looked for, and validators are away', async () => {
    const { state, outside, leader, told } = world();
    const { journal, cutting } = leader();
    const look = outside.look;
    vi.spyOn(outside, 'look').mockImplementationOnce(() => { throw new KubeError('Unreachable', 0, 'no answer'); }).mockImplementationOnce((name) => new Promise((resolve) => setTimeout(resolve, 1_000, { items: [] })).then(() => look(name)) as never);
    const send = vi.spyOn(outside, 'send').mockImplementation(() => { throw new ChainError('Unreachable', 'no validator'); });
    state.cut.add('a');
    await journal.carryOut([{ ...cutting('a'), do: silence }]);
    await vi.advanceTimersByTimeAsync(10_500);
    const [seen] = look('a').items;
    await journal.carryOut([{ ...cutting('a'), seen: seen as never, action: 'uncut a', trace: { ...cutting('a').trace, has: { metadata: { labels: { cut: null } } } }, do: () => Promise.resolve(state.cut.delete('a')) }]);
    await minutes(1);
    send.mockRestore();
    await minutes(1);
    expect([told().sort(), state.data]).toEqual([['cut a', 'uncut a'], {}]);
  });

  it('without an answer, and is tried until it succeeds, is told once', async () => {
    const { state, leader, told } = world();
    const { journal, cutting } = leader();
    for (let attempt = 0; attempt < 3; attempt++) await journal.carryOut([{ ...cutting('a'), action: `try ${attempt}`, do: silence }]);
    await journal.carryOut([cutting('a')]);
    await minutes(1);
    expect([told(), state.data]).toEqual([['cut a'], {}]);
  });

  it('without an answer, and succeeds just before its leader ends, is not told again by the next', async () => {
    const { leader, told } = world();
    const { journal, cutting } = leader();
    for (let attempt = 0; attempt < 2; attempt++) await journal.carryOut([{ ...cutting('a'), do: silence }]);
    await (await journal.carryOut([cutting('a')])).receipt;
    await journal.stop();
    await leader().journal.resume();
    await minutes(1);
    expect(told()).toEqual(['cut a']);
  });
});

it('tells every deed of a pass that has more than one receipt holds', async () => {
  const { state, leader, told } = world();
  const { journal, cutting } = leader();
  const deeds = Array.from({ length: 20 }, (_, index) => cutting(`p${index}`));
  expect(await (await journal.carryOut(deeds)).receipt).toEqual({ transactionId: 'r2' });
  expect([told(), state.receipts.map(({ actions }) => actions.length)]).toEqual([deeds.map(({ action }) => action), [16, 4]]);
});

describe('the ConfigMap', () => {
  it('is written again after a failure, though nothing else happens', async () => {
    const { state, outside, leader } = world();
    const { journal, cutting } = leader();
    await (await journal.carryOut([cutting('a')])).receipt;
    vi.spyOn(outside, 'write').mockRejectedValueOnce(new KubeError('Unreachable', 0, 'no answer'));
    await minutes(1);
    expect(state.data).toEqual({});
  });

  it('is written once for deeds that begin together, and once when they are over', async () => {
    const { state, leader, told } = world();
    const { journal, cutting } = leader();
    await Promise.all(Array.from({ length: 48 }, (_, index) => journal.carryOut([cutting(`p${index}`)])));
    await minutes(1);
    expect([told().length, state.writes]).toEqual([48, 2]);
  });

  it('keeps nothing from being done where it cannot be written', async () => {
    const { outside, leader, told } = world();
    vi.spyOn(outside, 'write').mockImplementation(() => {
      throw new KubeError('NotFound', 404, 'there is none');
    });
    const { journal, cutting, codes } = leader();
    for (const name of ['a', 'b']) await (await journal.carryOut([cutting(name)])).receipt;
    expect([told(), codes()]).toEqual([['cut a', 'cut b'], ['JournalNotWritten']]);
  });

  it('gets with the next write what it did not take', async () => {
    const { state, outside, leader } = world();
    const { journal, cutting } = leader();
    await (await journal.carryOut([cutting('a')])).receipt;
    vi.spyOn(outside, 'write').mockImplementationOnce(() => Promise.reject(new KubeError('Unreachable', 0, 'no answer')));
    await vi.advanceTimersByTimeAsync(2_000);
    expect(Object.keys(state.data)).toHaveLength(1);
    await journal.stop();
    expect(state.data).toEqual({});
  });

  it('has room again for what is struck out', async () => {
    const { leader } = world();
    const { journal, cutting, codes } = leader();
    for (let index = 0; index < 40; index++) await (await journal.carryOut(Array.from({ length: 16 }, () => ({ ...cutting(`p${index}`), reason: 'x'.repeat(1_000) })))).receipt;
    expect(codes()).toEqual([]);
  });

  it('is read without taking over what a pass is busy with, or has just told', async () => {
    const { state, outside, leader } = world();
    const { journal, cutting } = leader();
    const [send, look] = [vi.spyOn(outside, 'send'), vi.spyOn(outside, 'look')];
    const deed = cutting('a');
    await (await journal.carryOut([{ ...deed, do: () => deed.do().then(() => journal.resume()).then(() => vi.advanceTimersByTimeAsync(100)).then(() => true) }])).receipt;
    await journal.resume();
    await minutes(1);
    expect([send.mock.calls.length, look.mock.calls.length, state.data]).toEqual([1, 0, {}]);
  });

  it('keeps nothing waiting for long where it does not answer', async () => {
    const { outside, leader, told } = world();
    vi.spyOn(outside, 'write').mockImplementation(never);
    const { journal, cutting } = leader();
    void journal.carryOut([cutting('a')]);
    const resumed = vi.fn();
    void journal.resume().then(resumed);
    await vi.advanceTimersByTimeAsync(2_000);
    expect([told(), resumed.mock.calls.length]).toEqual([['cut a'], 1]);
  });

  it('stays below what Kubernetes takes, and what does not fit is told by who leads no more', async () => {
    const { state, outside, leader, told } = world();
    const away = vi.spyOn(outside, 'send').mockImplementation(() => {
      throw new ChainError('Unreachable', 'no');
    });
    const { journal, cutting, codes } = leader();
    for (let index = 0; index < 600; index++) await journal.carryOut([{ ...cutting(`p${index}`), reason: 'x'.repeat(1_000) }]);
    expect([JSON.stringify(state.data).length < 600 * 1024, codes()]).toEqual([true, ['JournalFull']]);
    await journal.stop();
    await minutes(1);
    away.mockRestore();
    await leader().journal.resume();
    await minutes(1);
    expect([told().length, state.data]).toEqual([600, {}]);
  });

  it('gets nobody a receipt who can only write it', async () => {
    const { state, leader, told } = world();
    const { journal, cutting } = leader({ requests: 2, role: 'webhook' });
    void journal.carryOut([cutting('a')]);
    await minutes(1);
    const operator = leader({ requests: 2 });
    void operator.journal.carryOut([operator.cutting('b')]);
    await minutes(1);
    state.data = { ...Object.fromEntries(Object.entries(state.data).map(([key, text]) => [key, text.replace('cut b', 'cut c')])), junk: '{' };
    const next = leader();
    await next.journal.resume();
    await minutes(1);
    expect([told(), state.data, next.codes()]).toEqual([[], {}, Array(3).fill('JournalEntryForeign')]);
  });
});

describe('a pass that tells of its deed among other things', () => {
  const [away, late] = [new ChainError('Unreachable', 'no'), new ChainError('Timeout', 'no')];
  const declined = new KubeError('Invalid', 422, 'no');
  const report = { object: { kind: 'Pod', namespace: 'payments', name: 'a', uid: 'a' }, generation: 1, outcome: 'applied', reason: 'its own', actions: ['cut a'] } satisfies Report;
  const FOUND = 'a policy (found done afterwards)';

  it.each<[string, ('write' | 'trace' | 'tell' | Error)[][], string[]]>([
    ['that ends well', [['write', 'trace', 'tell']], ['its own']],
    ['that finds nothing to do after all', [['write']], []],
    ['that fails before it comes to its deed, while somebody else leaves the trace', [['trace', away]], []],
    ['that fails before its deed is done', [['write', away]], []],
    ['that fails before it tells', [['write', 'trace', away]], [FOUND]],
    ['that fails after it has told', [['write', 'trace', 'tell', away]], ['its own']],
    ['that is done by the next try', [['write', away], ['write', 'trace', 'tell']], ['its own']],
    ['whose next try is declined', [['write', 'trace', away], ['write', declined]], [FOUND]],
    ['that is declined, while somebody else leaves the trace', [['write', 'trace', declined]], []],
  ])('%s', async (_, passes, reasons) => {
    const { state, outside, leader } = world();
    const { journal, cutting } = leader();
    for (const steps of passes) {
      const passing = journal.during(async (page) => {
        for (const step of steps) {
          if (step instanceof Error) throw step;
          await { write: () => page.write(cutting('a')), trace: () => outside.cut('a'), tell: () => page.tell(report) }[step]();
        }
      });
      expect(await passing.catch((error: unknown) => error)).toBe(steps.find((step) => step instanceof Error));
    }
    await minutes(1);
    expect(state.receipts.map(({ reason }) => reason)).toEqual(reasons);
    expect(state.data).toEqual({});
  });

  it('leaves a removal whose answer was lost its receipt, though the next try finds nothing to remove', async () => {
    const { outside, leader, told } = world();
    const { journal, cutting } = leader();
    const removal = { ...cutting('a'), action: 'deleted a', trace: { ...cutting('a').trace, has: 'gone' as const } };
    outside.look = () => ({ items: [] });
    await expect(journal.during((page) => page.write(removal).then(() => Promise.reject(away)))).rejects.toBe(away);
    await journal.during((page) => page.write(removal).then(() => page.tell({ ...report, actions: [] })));
    await minutes(1);
    expect(told()).toEqual(['deleted a']);
  });

  it('does not go on to its deed before that is written down, unless that takes long', async () => {
    const { outside, leader } = world();
    vi.spyOn(outside, 'write').mockImplementation(never);
    const { journal, cutting } = leader();
    const deed = vi.fn();
    void journal.during((page) => page.write(cutting('a')).then(deed));
    await vi.advanceTimersByTimeAsync(1_999);
    expect(deed).not.toHaveBeenCalled();
    await vi.advanceTimersByTimeAsync(1);
    expect(deed).toHaveBeenCalled();
  });

  it.each([
    [away, 2],
    [late, 1],
  ])('whose report ends in %s sends it %i times, though the trace is gone', async (error, times) => {
    const { state, outside, leader } = world();
    const send = vi.spyOn(outside, 'send').mockImplementationOnce(() => {
      throw error;
    });
    const { journal, cutting } = leader();
    await expect(journal.during((page) => page.write(cutting('a')).then(() => page.tell(report)))).rejects.toBe(error);
    await minutes(1);
    expect(send.mock.calls.map(([sent]) => sent)).toEqual([report, { ...report, reason: 'its own (reported afterwards)' }].slice(0, times));
    expect(state.data).toEqual({});
  });
});

describe('a deed whose answer is lost', () => {
  function lost() {
    const { state, outside, leader, told } = world();
    const { journal, cutting } = leader();
    const deed = cutting('a');
    const done = journal.carryOut([{ ...deed, do: () => deed.do().then(() => Promise.reject(new KubeError('Unreachable', 0, 'no answer'))) }]);
    return { state, outside, told, done, journal, deed };
  }

  it('is told though it is undone a moment later', async () => {
    const { state, told, done } = lost();
    await done;
    await vi.advanceTimersByTimeAsync(100);
    state.cut.clear();
    await minutes(1);
    expect(told()).toEqual(['cut a']);
  });

  it('is told before the next that is done to its object, and beside a later one like it', async () => {
    const { state, told, done, journal, deed } = lost();
    await done;
    await vi.advanceTimersByTimeAsync(100);
    await journal.carryOut([{ ...deed, action: 'restored a', trace: { ...deed.trace, has: { metadata: { labels: { cut: null } } } }, do: async () => state.cut.delete('a') }]);
    await journal.carryOut([deed]);
    await minutes(1);
    expect([told(), state.data]).toEqual([['cut a', 'restored a', 'cut a'], {}]);
  });

  it.each([[{ cut: 'true' }, ['cut a', 'restored a']], [{}, ['restored a']]])('and that cannot be looked for is told if the next was decided on its trace: %j', async (labels, all) => {
    const { state, outside, told, done, journal, deed } = lost();
    vi.spyOn(outside, 'look').mockImplementationOnce(() => never() as never);
    await done;
    await journal.carryOut([{ ...deed, seen: { metadata: { name: 'a', uid: 'a', labels } }, action: 'restored a', trace: { ...deed.trace, has: { metadata: { labels: { cut: null } } } }, do: async () => state.cut.delete('a') }]);
    await minutes(1);
    expect(told()).toEqual(all);
  });

  it('is told beside the same deed to the next object of its name', async () => {
    const { told, done, journal, deed } = lost();
    await done;
    await vi.advanceTimersByTimeAsync(100);
    await journal.carryOut([{ ...deed, action: 'cut the next a', trace: { ...deed.trace, uid: 'next' } }]);
    await minutes(1);
    expect(told()).toEqual(['cut a', 'cut the next a']);
  });

  it('is looked for again where the operator’s token was refused just then', async () => {
    const { outside, told, done } = lost();
    const { look } = outside;
    outside.look = () => {
      throw new KubeError('Unauthorized', 401, 'Unauthorized');
    };
    await done;
    await vi.advanceTimersByTimeAsync(12_000);
    outside.look = look;
    await minutes(1);
    expect(told()).toEqual(['cut a']);
  });
});
