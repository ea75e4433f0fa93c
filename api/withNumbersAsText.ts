// Plain JSON that canonical JSON has a form for: Kubernetes takes `cpu: 0.5`, and the ledger only safe integers.

export const withNumbersAsText = (value: object): unknown =>
  JSON.parse(JSON.stringify(value), (_key, member: unknown) => (typeof member === 'number' && !Number.isSafeInteger(member) ? String(member) : member));
