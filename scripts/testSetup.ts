// Runs before each file of tests: one that blocks its process fails by name, instead of keeping the whole run waiting.
import { beforeEach, expect, inject } from 'vitest';
import { endWhenBlocked } from './endWhenBlocked.js';

/** A test of `make fuzz` keeps its process for as long as it is told to. */
const LIMIT_MS = 10 * 60_000 + 1_000 * (inject('fuzzSeconds') ?? 0);

// Unit tests share a process, and this file is run anew for each of their files.
const shared = globalThis as { tellWatcher?: (doing: string) => void };
const tell = (shared.tellWatcher ??= endWhenBlocked(LIMIT_MS));

tell(expect.getState().testPath ?? 'a file of tests');
beforeEach(({ task }) => tell(task.fullName));
