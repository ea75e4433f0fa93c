// What a new network's genesis agrees on.
import { expect, it } from 'vitest';
import { DAY_MS } from '../../api/durations.js';
import { validateGenesis } from '../../chain/ledger/genesis.js';
import { genesisParameters } from '../../chain/ledger/parameters/parameters.js';
import { shortened } from '../../chain/ledger/parameters/trial.js';
import { economyGenesis } from '../../chain/ledger/testing/economyWorld.js';
import { generateEd25519 } from '../../crypto/ed25519.js';
import { newGenesis } from './newGenesis.js';

const network = { agreementHash: '', blockTimeMs: 2_000, finalityThreshold: 67, validators: [...economyGenesis().validatorSet.validators], accounts: [] };

it.each([
  ['outlast slow blocks on a trial network', { chainId: 'trial-local', trialDayMs: 1_000 }, { commitMs: 30_000, revealMs: 30_000, votingMs: 21_000 }],
  ['are the usual days on any other', { chainId: 'bpci-local' }, { commitMs: 3 * DAY_MS, revealMs: 2 * DAY_MS, votingMs: 7 * DAY_MS }],
])('the periods for ballots and votes %s', (_name, given, periods) => {
  const genesis = newGenesis({ ...network, ...given }, generateEd25519());
  expect(validateGenesis(genesis)).toEqual([]);
  expect(shortened(genesisParameters(genesis), genesis)).toMatchObject(periods);
});
