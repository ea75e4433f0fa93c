// Polls until something is there, and says what was last seen when it never comes.
import { reasonOf } from '../../api/reasonOf.js';

const PAUSE_MS = { least: 150, most: 3_000 };

/** Four times what the look took. A kubectl after the other takes a quarter of a core, and on a busy machine holds up what is waited for. */
const pauseAfter = (lookMs: number): number => Math.min(PAUSE_MS.most, Math.max(PAUSE_MS.least, 4 * lookMs));

/** `everyMs`: the pause between two looks, for who measures how long it takes; otherwise the dearer a look, the rarer. */
export async function waitFor<T>(
  what: string,
  probe: () => Promise<T | undefined | false>,
  { timeoutMs = 180_000, everyMs, seen = () => '' }: { timeoutMs?: number; everyMs?: number; seen?: () => string } = {},
): Promise<T> {
  const deadline = Date.now() + timeoutMs;
  let last = '';
  for (;;) {
    const began = Date.now();
    try {
      const value = await probe();
      if (value !== undefined && value !== false) return value;
    } catch (error) {
      last = reasonOf(error);
    }
    if (Date.now() > deadline) throw new Error(`${what}: not within ${timeoutMs / 1000} s${[seen(), last].filter(Boolean).map((s) => `; ${s}`).join('')}`);
    await new Promise((resolve) => setTimeout(resolve, everyMs ?? pauseAfter(Date.now() - began)));
  }
}
