// A submission counts when f+1 validators have provably taken it; forged and repeated acknowledgements count for nothing.
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { sha256OfJson } from '../../crypto/canonicalJson.js';
import { ed25519FromSeed } from '../../crypto/ed25519.js';
import { testCertificate, testHeader } from '../../receipts/testing/testValidators.js';
import { validatorsHash } from '../../receipts/validatorSet.js';
import type { Payloads } from '../types.js';
import { Validators } from './askValidators.js';
import { silentLogger } from './clientLogger.js';
import { EndpointPool } from './endpointPool.js';
import { HeaderChain } from './headerChain.js';
import { PendingResults } from './pendingResults.js';
import { Submitter } from './submitter.js';
import { code } from './testing/errorCode.js';
import { FakeValidator } from './testing/fakeValidator.js';
import { FakeNetwork } from './testing/network.js';
import { reconcileReport as report } from './testing/reconcileReport.js';
import { DEFAULT_TIMING } from './timing.js';

let network: FakeNetwork;
beforeEach(async () => {
  network = await new FakeNetwork().start();
});
afterEach(() => network.stop());

describe('what another has signed', () => {
  const handOn = async (endpoints = network.endpoints) => (await network.startedClient({ key: undefined, endpoints })).handOn('case.open', network.chain.transaction('case.open'));
  const refuse = (validators: FakeValidator[], reason: string) => validators.forEach((one) => (one.refuse = () => ({ code: reason, message: 'no' })));

  it('is handed to all without a key, whatever one says', async () => {
    refuse(network.validators.slice(0, 1), 'CaseClosed');
    expect(await handOn()).toHaveLength(2);
    await expect.poll(() => network.validators.map(({ posts }) => posts.length)).toEqual([1, 1, 1, 1]);
  });

  it('is refused for the reason of most, though one takes it', async () => {
    refuse(network.validators.slice(1, 2), 'CaseClosed');
    refuse(network.validators.slice(2), 'Malformed');
    await expect(handOn()).rejects.toThrow(code('Refused', /Malformed/));
  });

  it('shares no request with what others have signed', async () => {
    const client = await network.startedClient();
    await Promise.all([1, 2, 3].map((n) => client.handOn('case.open', network.chain.transaction('case.open', { n }))));
    await expect.poll(() => network.validators[0]!.posts.map(({ length }) => length)).toEqual([1, 1, 1]);
  });

  it.each([
    ['MempoolFull', 'MempoolSenderFull'],
    ['RateLimited', 'Internal'],
  ])('is refused for %s or %s where no more give a final reason', async (one, other) => {
    refuse(network.validators.slice(0, 1), 'Malformed');
    refuse(network.validators.slice(1, 2), one);
    refuse(network.validators.slice(2, 3), other);
    network.validators[3]!.fault = (path) => (path === '/v1/transactions' ? 'error' : undefined);
    await expect(handOn()).rejects.toThrow(code('Refused', new RegExp(`${one}|${other}`)));
  });

  it('is judged by one validator where no other is configured', async () => {
    expect(await handOn(network.endpoints.slice(0, 1))).toHaveLength(1);
    refuse(network.validators, 'Malformed');
    await expect(handOn(network.endpoints.slice(0, 1))).rejects.toThrow(code('Refused'));
  });
});

describe('submission', () => {
  it.each([
    ['text', 'x'.repeat(100_000), /larger than/],
    ['values', Array(1_000).fill(0), /values/],
  ])('reads no answer that is padded with %s', async (_, more, why) => {
    const client = await network.startedClient();
    for (const liar of network.validators) liar.tamper = (answer, asked) => (asked === '/v1/transactions' ? { ...(answer as object), more } : answer);
    await expect(client.submit('reconcile.report', report)).rejects.toThrow(code('Unreachable', why));
  });

  it('needs f+1 acknowledgements of distinct validators', async () => {
    const client = await network.startedClient();
    const submission = await client.submit('reconcile.report', report, { operationId: '00000000-0000-4000-8000-00000000abcd' });
    expect(new Set(submission.acknowledgements.map(({ validator }) => validator)).size).toBeGreaterThanOrEqual(2);
    expect(submission.operationId).toBe('00000000-0000-4000-8000-00000000abcd');
    const [raw] = network.chain.waiting.values();
    expect(sha256OfJson((JSON.parse(raw!) as { body: unknown }).body)).toBe(submission.receiptId);
    network.chain.commit();
    expect(await submission.finalised()).toMatchObject({ transactionId: submission.receiptId, code: 'Applied' });
    expect(await submission.finalised(1)).toMatchObject({ height: 2 });
  });

  const acknowledgement = (change: (answer: Record<string, unknown>) => object) => (answer: unknown) => {
    const { acknowledgements } = answer as { acknowledgements: Record<string, unknown>[] };
    return { acknowledgements: acknowledgements.map((each) => ({ ...each, ...change(each) })), refusals: [] };
  };
  it.each([
    ['another validator’s name', acknowledgement((each) => ({ validator: (Number(each.validator) + 1) % 4 }))],
    ['the name of no validator', acknowledgement(() => ({ validator: 77 }))],
    ['a signature of its own', acknowledgement(() => ({ signature: 'ab'.repeat(64) }))],
    ['another transaction', acknowledgement(() => ({ transactionId: 'ab'.repeat(32) }))],
    ['no signature', acknowledgement(() => ({ signature: undefined }))],
    ['nothing', () => ({ acknowledgements: [], refusals: [] })],
    ['an empty object', () => ({})],
  ])('does not count an acknowledgement with %s', async (_name, lie) => {
    const client = await network.startedClient();
    const lying = (count: number) =>
      network.validators.forEach(
        (validator, i) => (validator.tamper = (answer, where) => (where === '/v1/transactions' && i < count ? lie(answer) : answer)),
      );
    lying(2);
    const { acknowledgements } = await client.submit('reconcile.report', report);
    expect(acknowledgements.map(({ validator }) => validator).sort()).toEqual([2, 3]);
    lying(3);
    await expect(client.submit('reconcile.report', report, { timeoutMs: 500 })).rejects.toThrow(
      code('Unreachable', /acknowledged by 1 validators, 2 are needed/),
    );
  });

  it('names what nobody acknowledged: who answered otherwise may have stored it', async () => {
    const client = await network.startedClient({ endpoints: [network.validators[0]!.url] });
    network.validators[0]!.tamper = (answer, where) => (where === '/v1/transactions' ? { acknowledgements: [], refusals: [] } : answer);
    await expect(client.submit('reconcile.report', report, { untilFinal: true })).rejects.toMatchObject({ code: 'Unreachable', details: { stored: expect.stringMatching(/^[0-9a-f]{64}$/) as string } });
  });

  it('needs no more than are configured for whoever waits for the certified result, as a party that reaches its own validator alone', async () => {
    const client = await network.startedClient({ endpoints: [network.validators[0]!.url] });
    await expect(client.submit('reconcile.report', report)).rejects.toThrow(code('Unreachable', /acknowledged by 1 validators, 2 are needed/));
    await expect(client.submit('reconcile.report', report)).rejects.toMatchObject({ details: { stored: expect.stringMatching(/^[0-9a-f]{64}$/) as string } });
    const submission = await client.submit('reconcile.report', report, { untilFinal: true });
    network.chain.commit();
    expect(await submission.finalised()).toMatchObject({ code: 'Applied' });
  });

  it('counts one validator once, though several endpoints lead to it', async () => {
    const twins = await Promise.all([0, 0, 0].map((index) => new FakeValidator(network.chain, index).start()));
    const client = await network.startedClient({ endpoints: twins.map(({ url }) => url) });
    await expect(client.submit('reconcile.report', report)).rejects.toThrow(code('Unreachable', /acknowledged by 1/));
    await client.stop();
    await Promise.all(twins.map((twin) => twin.stop()));
  });

  it('counts validators by their keys while the set changes, and their places in it with it', async () => {
    const { chain } = network;
    const { set } = chain.validators;
    const turned = { ...set, validators: [...set.validators.slice(1), set.validators[0]!] };
    const change = testHeader(set, { height: 1, nextValidatorsHash: validatorsHash(turned) });
    const headers = new HeaderChain(chain.genesis);
    headers.startAt(chain.blocks[0]!);
    headers.sets.learn([{ header: change, certificate: testCertificate(chain.validators, change, [0, 1, 2]), set: turned }]);
    const submitted = async (endpoints: FakeValidator[]) => {
      const pool = new EndpointPool(endpoints.map(({ url }) => url), DEFAULT_TIMING);
      const validators = new Validators(pool, headers.sets, DEFAULT_TIMING, silentLogger, new AbortController().signal);
      const submitter = new Submitter(headers, validators, new PendingResults(), DEFAULT_TIMING, chain.account);
      return submitter.submit('reconcile.report', report, { timeoutMs: 3_000 }).finally(() => pool.close());
    };
    const placed = (validator: FakeValidator, place: number) => {
      validator.tamper = (answer, where) => (where === '/v1/transactions' ? acknowledgement(() => ({ validator: place }))(answer) : answer);
      return validator;
    };
    const twin = await new FakeValidator(chain, 0).start();
    await expect(submitted([network.validators[0]!, placed(twin, 3)])).rejects.toThrow(code('Unreachable', /acknowledged by 1/));
    await twin.stop();
    // Validator 1 goes by the new set already, where it has the place that validator 0 had.
    expect((await submitted([network.validators[0]!, placed(network.validators[1]!, 0)])).acknowledgements).toHaveLength(2);
  });

  it('learns of a set that no block has told of yet, by one question to each validator that acknowledges by it', async () => {
    const { chain } = network;
    const { set } = chain.validators;
    const others = { ...set, validators: [...set.validators.slice(1), set.validators[0]!] };
    const change = testHeader(set, { height: 1, nextValidatorsHash: validatorsHash(others) });
    const headers = new HeaderChain(chain.genesis);
    headers.startAt(chain.blocks[0]!);
    const staying = network.validators.slice(1);
    const asked: number[] = [];
    for (const [place, validator] of staying.entries()) {
      validator.steps = [{ header: change, certificate: testCertificate(chain.validators, change, [0, 1, 2]), set: others }];
      validator.tamper = (answer, where) => (where === '/v1/transactions' ? acknowledgement(() => ({ validator: place }))(answer) : (asked.push(place), answer));
    }
    const pool = new EndpointPool(staying.map(({ url }) => url), DEFAULT_TIMING);
    const submitter = new Submitter(headers, new Validators(pool, headers.sets, DEFAULT_TIMING, silentLogger, new AbortController().signal), new PendingResults(), DEFAULT_TIMING, chain.account);
    const submissions = await Promise.all(Array.from({ length: 20 }, () => submitter.submit('reconcile.report', report))).finally(() => pool.close());
    expect(submissions.map(({ acknowledgements }) => acknowledgements.length)).toEqual(Array(20).fill(2));
    expect(asked).toEqual([...new Set(asked)]);
    expect(pool.endpoints.map(({ avoidedUntil }) => avoidedUntil)).toEqual([0, 0, 0]);
  });

  it.each([2, 3])('needs f+1 of a larger set that it learns of meanwhile, where %i newcomers answer', async (answering) => {
    const seven = await new FakeNetwork(7).start();
    onTestFinished(() => seven.stop());
    const { chain } = seven;
    const { set } = chain.validators;
    const four = { ...set, validators: set.validators.slice(0, 4) };
    const header = testHeader(four, { height: 1, nextValidatorsHash: validatorsHash(set) });
    const step = { header, certificate: testCertificate({ ...chain.validators, set: four }, header, [0, 1, 2]), set };
    const headers = new HeaderChain({ ...chain.genesis, validatorSet: four });
    headers.startAt({ ...chain.blocks[0]!, ...step });
    for (const validator of seven.validators) validator.steps = [step];
    const pool = new EndpointPool(seven.endpoints.slice(-answering), DEFAULT_TIMING);
    onTestFinished(() => pool.close());
    const submitter = new Submitter(headers, new Validators(pool, headers.sets, DEFAULT_TIMING, silentLogger, new AbortController().signal), new PendingResults(), DEFAULT_TIMING, chain.account);
    const submitting = submitter.submit('reconcile.report', report);
    if (answering === 3) expect((await submitting).acknowledgements).toHaveLength(3);
    else await expect(submitting).rejects.toThrow(code('Unreachable', /3 are needed/));
  });

  it('does not count who has left the validator set', async () => {
    const { chain } = network;
    const { set } = chain.validators;
    const others = { ...set, validators: set.validators.slice(1) };
    const change = testHeader(set, { height: 1, nextValidatorsHash: validatorsHash(others) });
    const headers = new HeaderChain(chain.genesis);
    headers.startAt(chain.blocks[0]!);
    headers.sets.learn([{ header: change, certificate: testCertificate(chain.validators, change, [0, 1, 2]), set: others }]);
    const pool = new EndpointPool([network.validators[0]!.url], DEFAULT_TIMING);
    const validators = new Validators(pool, headers.sets, DEFAULT_TIMING, silentLogger, new AbortController().signal);
    const submitter = new Submitter(headers, validators, new PendingResults(), DEFAULT_TIMING, chain.account);
    await expect(submitter.submit('reconcile.report', report, { timeoutMs: 3_000 })).rejects.toThrow(code('Unreachable', /acknowledged by 0 .*no validator any more/));
    pool.close();
  });

  it('does not count who has left the validator set since it acknowledged', async () => {
    const five = await new FakeNetwork(5).start();
    onTestFinished(() => five.stop());
    const { chain } = five;
    const [leaving, staying] = five.validators as [FakeValidator, FakeValidator];
    const others = { ...chain.validators.set, validators: chain.validators.set.validators.slice(1) };
    const header = testHeader(chain.validators.set, { height: 1, nextValidatorsHash: validatorsHash(others) });
    const headers = new HeaderChain(chain.genesis);
    headers.startAt(chain.blocks[0]!);
    // Its second answer comes after that of the other, and after the change.
    staying.fault = () => (staying.requests.length === 1 ? 'error' : void headers.sets.learn([{ header, certificate: testCertificate(chain.validators, header, [0, 1, 2, 3]), set: others }]));
    const pool = new EndpointPool([leaving.url, staying.url], DEFAULT_TIMING);
    onTestFinished(() => pool.close());
    const submitter = new Submitter(headers, new Validators(pool, headers.sets, DEFAULT_TIMING, silentLogger, new AbortController().signal), new PendingResults(), DEFAULT_TIMING, chain.account);
    await expect(submitter.submit('reconcile.report', report)).rejects.toThrow(code('Unreachable', /acknowledged by [01] validators, 2 are needed/));
  });

  it('is refused when more than f refuse, with their code, and not when fewer do', async () => {
    const client = await network.startedClient();
    const refuse = () => ({ code: 'VerdictMismatch', message: 'verdict.light is "Green"' });
    network.validators[0]!.refuse = () => ({ code: 'MadeUp', message: 'because' });
    await client.submit('reconcile.report', report);
    for (const validator of network.validators.slice(1)) validator.refuse = refuse;
    const refused = client.submit('reconcile.report', report);
    await expect(refused).rejects.toThrow(code('Refused', /VerdictMismatch: verdict.light/));
    await expect(refused).rejects.toMatchObject({ details: { refusal: { code: 'VerdictMismatch' } } });
  });

  it('is not refused on the word of f while the others are out of reach: they may have stored it', async () => {
    const client = await network.startedClient();
    network.validators[0]!.refuse = () => ({ code: 'MadeUp', message: 'because' });
    for (const validator of network.validators.slice(1)) validator.fault = (where) => (where === '/v1/transactions' ? 'error' : undefined);
    await expect(client.submit('reconcile.report', report)).rejects.toThrow(code('Unreachable', /refused by 1: MadeUp/));
    await expect(client.handOn('case.open', network.chain.transaction('case.open'))).rejects.toThrow(code('Unreachable', /refused by 1: MadeUp/));
  });

  it('says that what most refuse for its rate may be executed all the same', async () => {
    const client = await network.startedClient();
    for (const validator of network.validators.slice(1)) validator.refuse = () => ({ code: 'RateLimited', message: 'too much' });
    await expect(client.submit('reconcile.report', report)).rejects.toMatchObject({ code: 'Refused', details: { stored: expect.stringMatching(/^[0-9a-f]{64}$/) as string } });
  });

  it('tries again what a validator refuses only because it has yet to see a block', async () => {
    const client = await network.startedClient();
    for (const validator of network.validators) {
      let asked = 0;
      validator.refuse = () => ((asked += 1) === 1 ? { code: 'UnknownPolicyHeight', message: 'not yet' } : undefined);
    }
    expect((await client.submit('reconcile.report', report)).acknowledgements.length).toBeGreaterThanOrEqual(2);
  });

  it('says who did not answer', async () => {
    const client = await network.startedClient();
    await Promise.all(network.validators.slice(1).map((validator) => validator.stop()));
    network.validators[0]!.fault = (where) => (where === '/v1/transactions' ? 'hang' : undefined);
    const failing = client.submit('reconcile.report', report, { timeoutMs: 700 });
    await expect(failing).rejects.toThrow(code('Unreachable', new RegExp(network.validators[1]!.url)));
    await expect(failing).rejects.toMatchObject({
      details: { faults: network.endpoints.map((endpoint) => ({ endpoint, fault: expect.any(String) as string })) },
    });
  });

  it('needs a key', async () => {
    const client = await network.startedClient({ key: undefined });
    await expect(client.submit('reconcile.report', report)).rejects.toThrow(code('NoKey'));
  });

  it('shares requests between transactions that come together', async () => {
    const client = await network.startedClient();
    const submissions = await Promise.all(
      Array.from({ length: 200 }, (_, generation) => client.submit('reconcile.report', { ...report, generation })),
    );
    expect(new Set(submissions.map(({ receiptId }) => receiptId)).size).toBe(200);
    const { posts } = network.validators[0]!;
    await expect.poll(() => posts.flat().length).toBe(200);
    expect(posts.length).toBeLessThan(100);
    network.chain.commit();
    expect((await Promise.all(submissions.map((submission) => submission.finalised()))).map(({ index }) => index).toSorted((a, b) => a - b)).toEqual(
      submissions.map((_, i) => i),
    );
  });

  it('ends with Timeout while it may yet be executed', async () => {
    const client = await network.startedClient();
    const submission = await client.submit('reconcile.report', report);
    await expect(submission.finalised(50)).rejects.toThrow(code('Timeout', /may still be executed/));
    network.chain.commit();
    expect(await submission.finalised()).toMatchObject({ outcome: 'applied' });
  });
});

describe('a verdict, which nobody waits to see in a block', () => {
  /** These validators do not look into it. */
  const verdict = {} as Payloads['admission.verdict'];
  const asked = () => network.validators.map(({ posts }) => posts.flat().length);

  it('is asked of f+1 validators, and handed to the others afterwards, several in one request', async () => {
    const client = await network.startedClient({ timing: { firstMs: 60_000 } });
    const submissions = await Promise.all([1, 2, 3].map(() => client.submit('admission.verdict', verdict)));
    for (const { acknowledgements } of submissions) expect(new Set(acknowledgements.map(({ validator }) => validator)).size).toBe(2);
    expect(asked().filter((count) => count > 0)).toEqual([3, 3]);
    await expect.poll(asked).toEqual([3, 3, 3, 3]);
    expect(network.validators.map(({ posts }) => posts.length)).toEqual([1, 1, 1, 1]);
  });

  it('waits for no company while those before it are only not in a block yet', async () => {
    const client = await network.startedClient({ timing: { gatherMs: 60_000, firstMs: 60_000, laterMs: 60_000 } });
    // If each waited for those before it, this would take half a minute.
    for (let i = 0; i < 150; i++) await client.submit('admission.verdict', verdict);
    expect(asked().reduce((sum, count) => sum + count)).toBe(300);
  });

  it('is handed to the others at once when a placement follows it', async () => {
    const client = await network.startedClient({ timing: { firstMs: 60_000, laterMs: 60_000, soonMs: 1 } });
    const allowed = { facts: { operation: 'CREATE' }, verdict: { decision: 'allow' } } as Payloads['admission.verdict'];
    // Together, so that both are asked of the same two: which are quickest is decided anew for each.
    await Promise.all([client.submit('admission.verdict', verdict), client.submit('admission.verdict', allowed)]);
    await expect.poll(asked).toEqual([2, 2, 2, 2]);
  });

  it.each([
    ['refuses', () => network.validators.forEach((validator, i) => (validator.refuse = () => (i === 0 ? { code: 'MadeUp', message: 'because' } : undefined)))],
    ['is silent', () => (network.validators[0]!.fault = (where) => (where === '/v1/transactions' ? 'hang' : undefined))],
  ])('is asked of the others when one of those %s', async (_what, fault) => {
    const client = await network.startedClient();
    fault();
    for (let i = 0; i < 4; i++) {
      const { acknowledgements } = await client.submit('admission.verdict', verdict);
      expect(acknowledgements.map(({ validator }) => validator)).not.toContain(0);
      expect(acknowledgements).toHaveLength(2);
    }
  });

  it('is refused when more than f refuse', async () => {
    const client = await network.startedClient();
    for (const validator of network.validators) validator.refuse = () => ({ code: 'VerdictMismatch', message: 'verdict.light is "Green"' });
    await expect(client.submit('admission.verdict', verdict)).rejects.toThrow(code('Refused', /VerdictMismatch/));
  });
});

describe('a network of one', () => {
  it('works with one acknowledgement', async () => {
    const alone = await new FakeNetwork(1).start();
    const client = await alone.startedClient({ key: ed25519FromSeed('07'.repeat(32)) });
    const submission = await client.submit('reconcile.report', report);
    expect(submission.acknowledgements).toHaveLength(1);
    alone.chain.commit();
    expect(await submission.finalised()).toMatchObject({ height: 2 });
    await alone.stop();
  });
});
