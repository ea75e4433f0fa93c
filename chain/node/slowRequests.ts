// Requests that are slow to read go on one at a time, each in a turn of the event loop. They keep their texts meanwhile, also when the client has gone, so only so much may wait.
import { setImmediate as othersDone } from 'node:timers/promises';
import { ApiError } from './api/apiError.js';

interface Waiter {
  characters: number;
  refuse(error: ApiError): void;
}

export class SlowRequests {
  readonly #waiting = new Set<Waiter>();
  #last = Promise.resolve();

  constructor(private readonly mostCharacters: number) {}

  /** When too much waits, the largest is rejected with ApiError 'Busy': whoever fills it keeps no smaller one out. */
  nextTurn(characters: number): Promise<void> {
    return new Promise((resolve, refuse) => {
      const waiter = { characters, refuse };
      this.#waiting.add(waiter);
      this.#makeRoom();
      this.#last = this.#last.then(async () => {
        if (this.#waiting.has(waiter)) await othersDone();
        this.#waiting.delete(waiter);
        resolve();
      });
    });
  }

  #makeRoom(): void {
    let total = [...this.#waiting].reduce((sum, { characters }) => sum + characters, 0);
    while (total > this.mostCharacters) {
      const largest = [...this.#waiting].reduce((most, one) => (one.characters >= most.characters ? one : most));
      this.#waiting.delete(largest);
      total -= largest.characters;
      largest.refuse(new ApiError('Busy', 'too many large requests wait to be read; try again in a moment, or send fewer transactions at once'));
    }
  }
}
