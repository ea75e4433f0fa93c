// What anything thrown says.

export const reasonOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** With the place, for what nobody foresaw. */
export const stackOf = (error: unknown): string => (error instanceof Error ? (error.stack ?? error.message) : String(error));
