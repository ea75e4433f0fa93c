// One commitment for a person while it is kept, another one after it was erased.
import { describe, expect, it } from 'vitest';
import { personalCommitment, type PersonalOpening } from '../../receipts/personalCommitment.js';
import { PersonalNames } from './personalNames.js';

function makeNames(fails = false) {
  const kept: PersonalOpening[] = [];
  const keep = (opening: PersonalOpening) => (fails ? Promise.reject(new Error('no namespace')) : (kept.push(opening), Promise.resolve()));
  return { kept, names: new PersonalNames({ keep }) };
}

describe('PersonalNames', () => {
  it('keeps one opening for a person, and nothing of programs', async () => {
    const { kept, names } = makeNames();
    const [first, again, program] = await Promise.all([names.standIn('alice', false), names.standIn('alice', false), names.standIn('system:node:a', false)]);
    expect(kept).toHaveLength(1);
    expect([first, again]).toEqual([personalCommitment(kept[0]!), personalCommitment(kept[0]!)]);
    expect(program).toBe('system:node:a');
  });

  it('keeps only the beginning of a name that is too long to be true', async () => {
    const { kept, names } = makeNames();
    expect(await names.standIn('a'.repeat(1_000_000), false)).toBe(personalCommitment(kept[0]!));
    expect(Buffer.byteLength(kept[0]!.name)).toBeLessThanOrEqual(1_024);
  });

  it('keeps no further name when it has 10,000, until one is erased', async () => {
    const { kept, names } = makeNames();
    for (let i = 0; i < 10_000; i++) names.learn({ name: `person-${i}`, salt: '11'.repeat(32) });
    await expect(names.standIn('alice', false)).rejects.toThrow(/it has 10000 names; erase/);
    expect(await names.standIn('person-7', false)).toMatch(/^person:/);
    names.forget({ name: 'person-7' });
    expect(await names.standIn('alice', false)).toBe(personalCommitment(kept[0]!));
  });

  it('keeps nothing of a dry run', async () => {
    const { kept, names } = makeNames();
    expect(await names.standIn('alice', true)).toMatch(/^person:/);
    expect(kept).toEqual([]);
  });

  it('takes what another replica made, and gives a new one once it is erased', async () => {
    const { kept, names } = makeNames();
    const other = { name: 'alice', salt: '11'.repeat(32) };
    names.learn(other);
    expect(await names.standIn('alice', false)).toBe(personalCommitment(other));
    names.forget(other);
    expect(await names.standIn('alice', false)).toBe(personalCommitment(kept[0]!));
    expect(kept[0]!.salt).not.toBe(other.salt);
  });

  it('gives none where the opening cannot be kept, and tries again', async () => {
    const { names } = makeNames(true);
    await expect(names.standIn('alice', false)).rejects.toMatchObject({ name: 'NameNotKept', cause: { message: 'no namespace' } });
    await expect(names.standIn('alice', false)).rejects.toMatchObject({ name: 'NameNotKept', cause: { message: 'no namespace' } });
  });
});
