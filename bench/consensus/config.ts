// What `make bench-consensus` measures and for how long, from the environment.

export interface BenchConfig {
  runs: number;
  /** Numbers of validators. */
  sizes: number[];
  /** Operations offered each second; by size where the environment names none: up to about the peer's peak. */
  rates(size: number): number[];
  /** How long operations are offered before anything is measured: JavaScript is compiled while it runs, and a validator runs for months. */
  warmSeconds: number;
  /** How long each rate is offered, and how long the peak is looked at, each after a warm-up of a third of it. */
  seconds: number;
  /** Operations that are under way at once when the peak is looked for. */
  inFlight: number;
  /** Operations after which a validator's memory is looked at; 0 = after those of the other measurements. */
  operations: number;
  /** 'both', 'ours' or 'peer'. */
  which: string;
}

const BY_SIZE: Readonly<Record<number, number[]>> = { 4: [100, 500, 1_000, 1_500, 2_200], 7: [100, 250, 500, 900, 1_300] };

/** Throws Error naming the variable. */
export function readConfig(environment: NodeJS.ProcessEnv): BenchConfig {
  const whole = (name: string, value: string): number => {
    if (!/^\d{1,8}$/.test(value))
      throw new Error(`${name}="${value}" is no whole number; write it as ${name}=4 or, where several are taken, ${name}=4,7`);
    return Number(value);
  };
  const number = (name: string, fallback: number): number => whole(name, environment[name] ?? String(fallback));
  const list = (name: string): number[] | undefined => environment[name]?.split(',').map((value) => whole(name, value));
  const rates = list('RATES');
  return {
    runs: number('RUNS', 3),
    sizes: list('SIZES') ?? [4, 7],
    rates: (size) => rates ?? BY_SIZE[size] ?? BY_SIZE[7]!,
    warmSeconds: number('WARM_SECONDS', 40),
    seconds: number('SECONDS_EACH', 6),
    inFlight: number('IN_FLIGHT', 2_000),
    operations: number('OPERATIONS', 0),
    which: environment['WHICH'] ?? 'both',
  };
}
