import { expect, it } from 'vitest';
import type { NodeStatus } from './api/context.js';
import { isReady } from './nodeStatus.js';

const halted = { since: 0, missing: [] };
const of = (given: object) => ({ height: 7, halted: null, syncing: false, peersConnected: 2, validators: [{ lastHeight: 7 }, { lastHeight: null }], ...given }) as unknown as NodeStatus;

it.each<[string, object, boolean]>([
  ['in sync', {}, true],
  ['without a block', { height: 0 }, false],
  ['catching up', { syncing: true }, false],
  ['in sync with those that are there, though they are no quorum', { halted }, true],
  ['without a block for long, while another is ahead', { halted, validators: [{ lastHeight: 9 }] }, false],
  ['cut off from all', { halted, peersConnected: 0 }, false],
])('a validator %s', (_what, status, ready) => expect(isReady(of(status))).toBe(ready));

it.each([true, false])('a relay without a block for long is ready as it is up to date: %s', (upToDate) => expect(isReady(of({ halted, peersConnected: 0, upToDate }))).toBe(upToDate));
