// Packets of validators dropped and delayed, and validators paused. At most f = 1 of the four is touched at a time.
import { setTimeout as sleep } from 'node:timers/promises';
import { VALIDATORS, validatorName } from '../bed.js';
import type { Fault } from '../fault.js';
import { DELAY, type Network } from '../network.js';

const PAUSE_MS = 4_000;
/** Long enough for TCP to wait seconds between its retransmissions, too short for a link to be given up. */
const HOLD_MS = 7_000;
const LOSS_PERCENT = 20;

function ofNetwork(kind: string, begin: (network: Network, validator: number) => Promise<void>): Fault {
  return {
    kind,
    impossible: ({ bed }) => (bed.network ? undefined : 'network namespaces need root'),
    async inject({ bed, random }) {
      const validator = random(VALIDATORS);
      try {
        await begin(bed.network!, validator);
        await sleep(HOLD_MS);
      } finally {
        await bed.network!.heal();
      }
      return `validator ${validator} for ${HOLD_MS / 1_000} s`;
    },
  };
}

export const linkFaults: Fault[] = [
  ofNetwork('links of one validator cut', (network, one) => network.cut([one], network.except(one))),
  ofNetwork('link to the next validator cut', (network, one) => network.cut([one], [(one + 1) % VALIDATORS])),
  ofNetwork('one validator cut off from clients too', (network, one) => network.cut([one], [...network.except(one), 'clients'])),
  ofNetwork('links half-open', (network, one) => network.drop([one], network.except(one))),
  ofNetwork(`links lose ${LOSS_PERCENT} % of packets`, (network, one) => network.cut([one], [...network.except(one), 'clients'], LOSS_PERCENT)),
  ofNetwork(`links slowed by ${DELAY.ms} ms`, (network, one) => network.slow(one)),
  {
    kind: 'f validators paused',
    async inject({ bed, random }) {
      const validator = random(VALIDATORS);
      bed.keeper.signal(validatorName(validator), 'SIGSTOP');
      try {
        await sleep(PAUSE_MS);
      } finally {
        bed.keeper.signal(validatorName(validator), 'SIGCONT');
      }
      return `validator ${validator} for ${PAUSE_MS / 1_000} s`;
    },
  },
];
