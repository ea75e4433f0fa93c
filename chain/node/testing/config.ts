// The environment of validators and other programs that tests and benchmarks start.

/** The caller's, with what the chart sets (docs/faults.md#idle-cost). */
export const chartEnvironment = (): NodeJS.ProcessEnv => ({ MALLOC_MMAP_THRESHOLD_: '32768', MALLOC_ARENA_MAX: '1', ...process.env });

/** Of those of vitest's workers that run at the same time, from 1; 0 outside of vitest. */
export const workerNumber = (): number => Number(process.env['VITEST_POOL_ID'] ?? 0);

/** The folder with bundled programs for this run of tests, if it has one; set before vitest starts its workers. */
export const bundles = {
  get: (): string | undefined => process.env['ENC_TEST_BUNDLES'],
  set: (folder: string): void => void (process.env['ENC_TEST_BUNDLES'] = folder),
};
