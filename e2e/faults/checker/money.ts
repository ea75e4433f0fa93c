// Conserved totals: all money in a state, what was burned included, is what the genesis began with. The ledger mints nothing: rewards are paid from pools.

interface Account {
  balance: number;
  stake: number;
}
interface Supply {
  total: number;
  escrow: number;
  pools: Record<string, number>;
  burned: number;
}
export interface GenesisMoney {
  accounts: Account[];
  economy?: { rewardPool: number; insuranceFund: number };
}

/** Exact; throws at what is no whole number from 0 on, since a debt could hide money that was made. */
function sum(where: string, amounts: readonly number[]): bigint {
  for (const amount of amounts) if (!Number.isSafeInteger(amount) || amount < 0) throw new Error(`${where} holds ${amount}, which is no whole number of µBPI from 0 on`);
  return amounts.reduce((total, amount) => total + BigInt(amount), 0n);
}

/** Says what was counted; throws when it is not the genesis' total less what was burned. */
export function conserved({ accounts, economy }: GenesisMoney, records: readonly (readonly [key: string, value: string])[]): string {
  const began = sum('the genesis', [...accounts.flatMap(({ balance, stake }) => [balance, stake]), economy?.rewardPool ?? 0, economy?.insuranceFund ?? 0]);
  const text = records.find(([key]) => key === 'supply')?.[1];
  if (text === undefined) throw new Error('the state has no record "supply"');
  const supply = JSON.parse(text) as Supply;
  const burned = sum('supply', [supply.burned]);
  let held = sum('supply', [supply.escrow, ...Object.values(supply.pools)]);
  for (const [key, value] of records) {
    if (!key.startsWith('account/')) continue;
    const { balance, stake } = JSON.parse(value) as Account;
    held += sum(key, [balance, stake]);
  }
  const counted = `${held} µBPI held and ${burned} burned, of ${began} in the genesis`;
  if (held !== began - burned) throw new Error(counted);
  if (sum('supply', [supply.total]) !== began) throw new Error(`the state names a total of ${supply.total} µBPI, the genesis has ${began}`);
  return counted;
}
