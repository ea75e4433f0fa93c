import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { quorum } from '../../../receipts/quorum.js';
import { beforeEnding, beforeReplacing, standingsIn, votersAmong, type Standing } from './quorumGuard.js';
import type { ClusterSettings } from './settings.js';

const standing = (connected: number, members: number, more: Partial<Standing> = {}): Standing => ({
  height: 9,
  index: 0,
  quorum: quorum(members, 67),
  halted: null,
  validators: Array.from({ length: members }, (_, index) => ({ index, address: `v-${index}`, connected: index < connected, lastHeight: 9 })),
  ...more,
});
const halted = { halted: { since: 0, missing: [] } };

it.each<[string, Standing]>([
  ['all are there', standing(4, 4)],
  ['another is missing whom the chain can do without as well', standing(6, 7)],
  ['it is alone', standing(1, 1)],
  ['the set tolerates no fault anyway', standing(3, 3)],
  ['it is no member', standing(3, 4, { index: null })],
  ['the chain is halted for want of a quorum', standing(3, 5, halted)],
  ['the chain is halted although a quorum is connected', standing(4, 5, halted)],
])('a ready pod is replaced where %s', (_, its) => expect(beforeReplacing('v-0', its)).toBeUndefined());

it.each<[string, Standing | undefined, RegExp]>([
  ['the quorum needs it', standing(4, 5), /4 of 5 validators are needed, missing: v-4\. .*raise it again.*delete the pod yourself/],
  ['it has lost others a moment ago', standing(3, 5), /missing: v-3, v-4/],
  ['a partner is still catching up', standing(4, 4, { height: 900, validators: standing(4, 4).validators.map((one) => (one.index < 3 ? { ...one, lastHeight: 900 } : one)) }), /missing: v-3\./],
  ['it does not answer', undefined, /v-0 to tell the Job its status/],
])('a ready pod stays where %s', (_, its, why) => expect(beforeReplacing('v-0', its)).toMatch(why));

it.each<[string, (Standing | undefined)[]]>([
  ['a bare quorum decides', [standing(3, 4), undefined]],
  ['only one that is behind is cut off', [standing(3, 4), standing(1, 4, { height: 2, ...halted })]],
  ['one of four claims a halt at a height that no other has', [standing(0, 4, { height: 1e9, ...halted }), standing(4, 4), standing(4, 4), standing(4, 4)]],
  ['the chain has yet to begin', [standing(2, 4, { height: 0, ...halted })]],
])('a rollout ends where %s', (_, all) => expect(beforeEnding(all)).toBeUndefined());

it.each<[string, (Standing | undefined)[], RegExp]>([
  ['a quorum is missing, though nobody calls it a halt yet', [standing(3, 5)], /missing: v-3, v-4/],
  ['no block comes, though the one that started last cannot tell yet', [standing(4, 4), standing(4, 4, halted)], /chain-halted\.md/],
  ['one of four denies the halt at a height that no other has', [standing(4, 4, { height: 1e9 }), ...Array<Standing>(3).fill(standing(4, 4, halted))], /chain-halted\.md/],
  ['nobody answers', [undefined], /a validator to tell/],
])('a rollout does not end where %s', (_, all, why) => expect(beforeEnding(all)).toMatch(why));

it.each<[string, (Standing | undefined)[], string[]]>([
  ['are members', [undefined, standing(7, 7)], ['v-4', 'v-5', 'v-6']],
  ['are only away for now', [standing(5, 7)], ['v-4', 'v-5', 'v-6']],
  ['have a new key', [standing(5, 5, { validators: [{ ...standing(5, 5).validators[4]!, address: 'v-4-1a2b3c4d' }] })], ['v-4']],
  ['were not removed, whatever one that is behind believes', [standing(7, 7, { height: 2 }), standing(5, 5)], ['v-4']],
  ['one of four denies at a height that no other has', [standing(0, 0, { height: 1e9 }), standing(5, 5), standing(5, 5), standing(5, 5)], ['v-4']],
  ['somebody tells of', [undefined], []],
])('of pods that are to end, those vote that %s', (_, all, voters) => expect(votersAmong(['v-4', 'v-5', 'v-6'], all)).toEqual(voters));

it('works out the quorum for a validator of 0.1.0, and has no standing of one that does not answer', async () => {
  const server = createServer((_request, response) => response.end(JSON.stringify({ address: 'v-0', syncing: false, ...standing(7, 7), quorum: undefined })));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const standingOf = standingsIn({ finalityThreshold: 80, ports: { api: (server.address() as AddressInfo).port }, validators: [{ name: 'v-0', host: '127.0.0.1' }] } as ClusterSettings);
  expect(await standingOf('v-0')).toMatchObject({ quorum: 6 });
  server.closeAllConnections();
  server.close();
  expect(await standingOf('v-0')).toBeUndefined();
});
