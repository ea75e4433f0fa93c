// Where the chain is when a client starts: the highest certified header among those of f+1 validators, linked to what the client believed before.
import { setTimeout as sleep } from 'node:timers/promises';
import { stateKeys } from '../types.js';
import { vouchedSteps } from './agreedSteps.js';
import { certifiedHeaders, SMALL, stateAnswer, stepsAnswer, STEPS_PATH, type CertifiedHeader } from './answers.js';
import type { Validators } from './askValidators.js';
import { ChainError, isPruned } from './chainError.js';
import { BehindError } from './faults.js';
import { unverified, type HeaderChain } from './headerChain.js';
import type { Timing } from './timing.js';

const GRACE_MS = 150;
const BATCH = 500;
/** A program that was away for months would read millions of headers before it is of any use. */
const MOST_FOLLOWED = 5_000;
const MAX_PAUSE_MS = 1_000;

/** Starts the chain at the latest block. With an earlier head, every header since is checked to follow it, where they are few and validators have them. Throws ChainError. */
export async function startAtLatest(chain: HeaderChain, validators: Validators, timing: Timing, earlier?: CertifiedHeader): Promise<void> {
  const deadline = performance.now() + timing.startMs;
  // Before one validator's word counts: who does not know that a set has left would take its certificates for later blocks, and for steps to anybody.
  chain.sets.learn(await patiently(validators, timing, deadline, () => vouchedSteps(validators, chain.sets, { timeoutMs: timing.requestMs, graceMs: GRACE_MS })));
  if (earlier) await startAtEarlier(chain, validators, timing, earlier);
  const latest = await patiently(validators, timing, deadline, () => latestHeader(chain, validators, timing, Math.max(earlier?.header.height ?? 1, chain.sets.trustedHeight)));
  if (!earlier || latest.header.height - earlier.header.height > MOST_FOLLOWED) chain.startAt(latest);
  while (chain.head.height < latest.header.height) {
    try {
      chain.extendBy(await headersAfter(chain, validators, timing));
    } catch (error) {
      if (!isPruned(error)) throw error;
      // Validators that began with a snapshot have no headers of before it. Its certificate proves the latest as well.
      chain.startAt(latest);
    }
  }
}

/** A head under a set that came after the genesis is believed when validators show the steps that lead there. Waits for some that can. */
async function startAtEarlier(chain: HeaderChain, validators: Validators, timing: Timing, earlier: CertifiedHeader): Promise<void> {
  const isSetKnown = (): boolean => {
    try {
      return chain.sets.of(earlier.header) !== undefined;
    } catch {
      return false;
    }
  };
  const read = (body: unknown): void => {
    chain.sets.learn(stepsAnswer(body, 'steps').steps);
    if (!isSetKnown()) throw new BehindError(`it does not know the validators of the saved head, block ${earlier.header.height}; remove the file if the chain was made anew`);
  };
  if (!isSetKnown()) await validators.ask({ path: STEPS_PATH, timeoutMs: timing.startMs, read });
  try {
    chain.startAt(earlier);
  } catch (cause) {
    throw new ChainError(
      'BadConfiguration',
      `the saved head of block ${earlier.header.height} is not of the chain of this genesis: ${(cause as Error).message}; remove the file if the chain was made anew`,
      {},
      { cause },
    );
  }
}

/** Of f+1 answers, one is of an honest validator. */
export async function latestHeader(chain: HeaderChain, validators: Validators, timing: Timing, minHeight: number): Promise<CertifiedHeader> {
  const question = {
    path: `/v1/state?key=${encodeURIComponent(stateKeys.currentPolicySet)}`,
    timeoutMs: timing.requestMs,
    most: SMALL,
    read: (body: unknown): CertifiedHeader => {
      const { header, certificate } = stateAnswer(body, 'answer');
      chain.certify({ header, certificate });
      return { header, certificate };
    },
  };
  const { answers, faults } = await validators.askAll(question, ({ length }) => length >= validators.enough, GRACE_MS);
  const highest = answers.toSorted((a, b) => b.header.height - a.header.height)[0];
  if (answers.length >= validators.enough && highest && highest.header.height >= minHeight) return highest;
  if (faults.length > 0) throw validators.failure(question, faults, validators.enough);
  throw new ChainError('Timeout', `the validators are at block ${highest?.header.height ?? 0}, before block ${minHeight} that was final already; if all of them were put back from a copy, remove the saved head, head-*.json`);
}

/** Asks again until the deadline, for validators that are not up yet. */
async function patiently<T>(validators: Validators, { retryMs }: Timing, deadline: number, ask: () => Promise<T>): Promise<T> {
  for (let pause = retryMs; ; pause = Math.min(MAX_PAUSE_MS, 2 * pause)) {
    try {
      return await ask();
    } catch (error) {
      if (validators.stopped.aborted) throw new ChainError('Stopped', 'the client was stopped');
      if (!(error instanceof ChainError) || performance.now() + pause >= deadline) throw error;
    }
    await sleep(pause);
  }
}

async function headersAfter(chain: HeaderChain, validators: Validators, timing: Timing): Promise<CertifiedHeader[]> {
  const from = chain.head.height + 1;
  return validators.ask({
    path: `/v1/headers?from=${from}&limit=${BATCH}`,
    timeoutMs: timing.callMs,
    read: (body) => {
      const headers = certifiedHeaders(body, 'headers');
      if (headers.length === 0) throw unverified(`no header from ${from} on, though there are some`);
      chain.mustExtendBy(headers);
      return headers;
    },
  });
}
