// Matches a thrown error by its code and message.
import { expect } from 'vitest';

export const code = (expected: string, message = /./) => expect.objectContaining({ code: expected, message: expect.stringMatching(message) as string }) as Error;
