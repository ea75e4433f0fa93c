// Bounds work that cannot be called off, and shares the bound among clients' addresses: none gets more than it leaves free (Choudhury and Hahne, "Dynamic queue length thresholds", 1998).

export class SharedBudget {
  readonly #taken = new Map<string, number>();

  constructor(private free: number) {}

  /** What the work comes to; undefined where it is not begun. */
  during<T>(address: string, amount: number, work: () => Promise<T>): Promise<T> | undefined {
    const giveBack = this.take(address, amount);
    return giveBack && (async () => work())().finally(giveBack);
  }

  /** What gives it back, to be called once; undefined where it is too much. */
  take(address: string, amount: number): (() => void) | undefined {
    if ((this.#taken.get(address) ?? 0) + amount > this.free - amount) return undefined;
    this.#add(address, amount);
    return () => this.#add(address, -amount);
  }

  #add(address: string, amount: number): void {
    const taken = (this.#taken.get(address) ?? 0) + amount;
    if (taken === 0) this.#taken.delete(address);
    else this.#taken.set(address, taken);
    this.free -= amount;
  }
}
