// A receipt that has no room for its details says only that (chain/ledger/receiptOf.ts).

export const isLeftOut = (details: unknown): boolean => (details as { leftOut?: string } | null | undefined)?.leftOut !== undefined;
