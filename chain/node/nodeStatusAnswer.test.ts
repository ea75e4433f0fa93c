import { expect, it } from 'vitest';
import { faultOf } from '../../receipts/shape.js';
import { nodeStatusAnswer } from './nodeStatusAnswer.js';

const ofOldVersion = { height: 7, address: 'validator-0', index: null, syncing: false, validators: [], halted: { since: 1, missing: [] } };

it.each(['quorum', 'index', 'address', 'syncing'])('a status whose %s cannot be compared is none', (member) => {
  expect(faultOf(nodeStatusAnswer, ofOldVersion)).toBeUndefined();
  expect(faultOf(nodeStatusAnswer, { ...ofOldVersion, [member]: { valueOf: 0, toString: 0 } })).toContain(member);
});
