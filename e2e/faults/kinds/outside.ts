// Faults from outside: a clock that jumps, an expired certificate, garbage on every open port.
import { randomBytes } from 'node:crypto';
import { existsSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../../../chain/node/config.js';
import { aptInstall } from '../../cluster/shell/aptInstall.js';
import { waitFor } from '../../stack/waitFor.js';
import { VALIDATORS, validatorName, WEBHOOKS, type Bed } from '../bed.js';
import type { Fault, FaultContext } from '../fault.js';

/** Debian's package libfaketime. */
const fakeTime = () => ['/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1', '/usr/lib/aarch64-linux-gnu/faketime/libfaketime.so.1', '/usr/lib/faketime/libfaketime.so.1'].find((file) => existsSync(file));
const withoutFakeTime = () => (fakeTime() ? undefined : 'libfaketime is not installed');
/** Of webhooks and traffic light, more than validators take, and little enough for the API server's new certificate to be valid. */
const JUMP_SECONDS = { validator: 3_600, deciders: 180 };
const JUMPED_MS = 4_000;
const CONNECTIONS = 10_000;
const AT_ONCE = 100;
const ANSWER_MS = 300;
const EXPIRED_MS = 12_000;

/** Where apt-get can; the report says what was not injected. */
export async function installFakeTime(log: (text: string) => void): Promise<void> {
  if (fakeTime() || process.getuid?.() !== 0 || !existsSync('/usr/bin/apt-get')) return;
  await aptInstall(['libfaketime'], log).catch((error: unknown) => log(`libfaketime: ${(error as Error).message}`));
}

/** Starts programs anew with a clock of their own, which is so many seconds ahead, then as many behind, then right; `meanwhile` is done with each. */
async function jump(bed: Bed, names: readonly string[], seconds: number, meanwhile: () => Promise<unknown>): Promise<void> {
  const clock = path.join(bed.stateDir, 'clock');
  writeFileSync(clock, '+0');
  const restart = async (environment?: Record<string, string>) => {
    for (const name of names) {
      await bed.keeper.hold(name);
      bed.keeper.release(name, environment);
      await bed.ready();
    }
  };
  try {
    // Only the wall clock jumps: a machine's monotonic clock does not.
    await restart({ LD_PRELOAD: fakeTime()!, FAKETIME_TIMESTAMP_FILE: clock, FAKETIME_DONT_FAKE_MONOTONIC: '1', DONT_FAKE_MONOTONIC: '1', FAKETIME_CACHE_DURATION: '1' });
    for (const offset of [`+${seconds}`, `-${seconds}`, '+0']) {
      writeFileSync(clock, offset);
      await sleep(JUMPED_MS);
      await meanwhile();
    }
  } finally {
    await restart();
  }
}

async function validatorsJump({ bed, random }: FaultContext): Promise<string> {
  const validator = random(VALIDATORS);
  await jump(bed, [validatorName(validator)], JUMP_SECONDS.validator, () => Promise.resolve());
  return `validator ${validator}, an hour ahead, an hour behind, and right again while it ran`;
}

async function decidersJump({ bed, load }: FaultContext): Promise<string> {
  const answered = async () => (await load.createPod()) && load.decideFlow();
  await jump(bed, [...WEBHOOKS, 'traffic-light'], JUMP_SECONDS.deciders, () => waitFor('answers about a pod and a flow while clocks have jumped', answered, { timeoutMs: 20_000 }));
  return 'three minutes ahead, three behind, and right again; pods and flows were answered each time';
}

/** One connection that says something no program understands, or nothing. */
function garbage(address: Address, content: Uint8Array): Promise<void> {
  return new Promise((resolve) => {
    const socket = connect(address);
    const timer = setTimeout(() => socket.destroy(), ANSWER_MS);
    socket.once('connect', () => socket.write(content));
    socket.on('data', () => socket.destroy());
    socket.on('error', () => undefined);
    socket.once('close', () => {
      clearTimeout(timer);
      resolve();
    });
  });
}

function nonsense(turn: number): Uint8Array {
  const kinds = [
    () => randomBytes(64),
    () => Buffer.from('GET / HTTP/1.1\r\nHost'),
    () => Buffer.concat([Buffer.from([0x16, 0x03, 0x01, 0xff, 0xff]), randomBytes(200)]),
    () => Buffer.from(`POST /v1/transactions HTTP/1.1\r\nContent-Length: 99999999\r\n\r\n{"transactions":`),
    () => Buffer.from([0]),
  ];
  return kinds[turn % kinds.length]!();
}

export const outsideFaults: Fault[] = [
  { kind: 'clock jumps', impossible: withoutFakeTime, inject: validatorsJump },
  { kind: 'clocks of webhooks and traffic light jump', impossible: withoutFakeTime, inject: decidersJump },
  {
    kind: 'webhook certificate expired',
    async inject({ bed, load }) {
      await bed.expiredCertificate();
      try {
        await sleep(EXPIRED_MS);
      } finally {
        await bed.certify(new Date());
      }
      const began = performance.now();
      await waitFor('an answer under the new certificate', () => load.createPod(), { timeoutMs: 60_000 });
      return `refused while it was; answers again ${Math.round(performance.now() - began)} ms after another was there`;
    },
  },
  {
    kind: `${CONNECTIONS} garbage connections`,
    async inject({ bed }) {
      const ports = bed.openPorts();
      const began = performance.now();
      let turn = 0;
      const worker = async () => {
        for (let mine = turn++; mine < CONNECTIONS; mine = turn++) await garbage(ports[mine % ports.length]!, nonsense(Math.floor(mine / ports.length)));
      };
      await Promise.all(Array.from({ length: AT_ONCE }, worker));
      return `to ${ports.length} ports, ${AT_ONCE} at a time, in ${((performance.now() - began) / 1_000).toFixed(1)} s`;
    },
  },
];
