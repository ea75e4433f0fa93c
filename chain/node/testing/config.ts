// The environment of validators and other programs that tests and benchmarks start.

/** The caller's, with what the chart sets (docs/faults.md#idle-cost). */
export const chartEnvironment = (): NodeJS.ProcessEnv => ({ MALLOC_MMAP_THRESHOLD_: '32768', ...process.env });
