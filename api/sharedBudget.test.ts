import { expect, it } from 'vitest';
import { SharedBudget } from './sharedBudget.js';

const endless = () => new Promise<void>(() => undefined);

it('gives each address half of what the others have left', () => {
  const budget = new SharedBudget(64);
  const taken = (address: string) => Array.from({ length: 100 }, () => budget.during(address, 1, endless)).filter(Boolean).length;
  expect([...'abca'].map(taken)).toEqual([32, 16, 8, 0]);
});

it('has it back however the work ends', async () => {
  const budget = new SharedBudget(2);
  const thrower = (): Promise<void> => {
    throw new Error('at once');
  };
  await expect(budget.during('a', 1, thrower)).rejects.toThrow('at once');
  await expect(budget.during('a', 1, () => Promise.reject(new Error('later')))).rejects.toThrow('later');
  expect([await budget.during('a', 1, () => Promise.resolve(1)), await budget.during('a', 1, () => Promise.resolve(2))]).toEqual([1, 2]);
});
