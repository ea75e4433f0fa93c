// A run's replay holds only when bpci replay ends well, at the root that the checker has proved.
import { describe, expect, it } from 'vitest';
import type { ProcessEnd } from '../../chain/node/testing/processSet.js';
import { facts } from '../../cli/bpci/table.js';
import { replay } from './replay.js';

const [ROOT, OTHER] = ['a'.repeat(64), 'b'.repeat(64)];
const homes = ['zero', 'one', 'two'];
const reaching = (root: string): ProcessEnd => ({ code: 0, stderr: '', stdout: facts([['blocks', '12, every certificate valid'], ['state root', `${root}, the same`]]) });

describe("a run's replay", () => {
  it('takes the first validator that has a proved state', () => {
    const replayed = replay(homes, [null, null, ROOT], (home) => reaching(home === 'two' ? ROOT : OTHER));
    expect(replayed).toMatchObject({ holds: true, blocks: 12, detail: `validator 2, 12 blocks, ${ROOT}` });
  });

  it.each<[string, ProcessEnd, string]>([
    ['another root', reaching(OTHER), `it reaches ${OTHER}`],
    ['no root', { code: 0, stdout: '', stderr: '' }, 'it reaches no root'],
    ['a block that diverges', { ...reaching(ROOT), code: 1, stderr: 'block 7: stateRoot differs\n' }, 'block 7: stateRoot differs'],
  ])('fails at %s', (_, end, words) => {
    const { holds, detail } = replay(homes, [ROOT, ROOT, ROOT], () => end);
    expect(holds).toBe(false);
    expect(detail).toContain(words);
  });

  it('fails when there is no validator to take', () => expect(replay(homes, [null, null, null], () => reaching(ROOT)).holds).toBe(false));
});
