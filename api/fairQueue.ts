// A queue in which flows take turns, so that nobody's many keep others' few waiting (round-robin fair queueing, RFC 970); within a flow the oldest is first.

/** From the widest to the narrowest, such as [namespace, priority]: to have many narrow flows gives a wide one no more turns. */
export type Flow = readonly string[];

export class FairQueue<T> {
  /** In the order of their turns, none empty; under undefined what names no narrower flow. */
  readonly #flows = new Map<string | undefined, FairQueue<T> | T[]>();
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(item: T, [name, ...narrower]: Flow = []): void {
    const flow = this.#flows.get(name) ?? (name === undefined ? [] : new FairQueue<T>());
    if (Array.isArray(flow)) flow.push(item);
    else flow.push(item, narrower);
    this.#flows.set(name, flow);
    this.#length += 1;
  }

  /** Undefined when it is empty. */
  shift(): T | undefined {
    const [next] = this.#flows;
    if (!next) return undefined;
    const [name, flow] = next;
    const item = flow.shift();
    this.#flows.delete(name);
    if (flow.length > 0) this.#flows.set(name, flow);
    this.#length -= 1;
    return item;
  }
}
