// A copy of an object with some of its members.

export const having = <T extends object>(all: T, isKept: (key: string, value: unknown) => boolean): T => Object.fromEntries(Object.entries(all).filter(([key, value]) => isKept(key, value))) as T;
export const only = <T extends object>(all: T, keys: readonly string[]): T => having(all, (key) => keys.includes(key));
