// What the ledger knows of every pod, kept also while another operator leads: a new leader that asked about each pod would place none meanwhile.
import type { ChainClient } from '../../chain/client/types.js';
import { AdmissionBook } from '../enforcement/admissionBook.js';
import type { Logger } from '../runtime/logger.js';
import { DecisionBook } from './decisionBook.js';

export class PodBooks {
  readonly admissions: AdmissionBook;
  readonly decisions: DecisionBook;
  #following = false;
  #synced = false;

  constructor(
    private readonly client: ChainClient,
    logger: Logger,
  ) {
    this.admissions = new AdmissionBook(client);
    this.decisions = new DecisionBook(client, logger);
  }

  /** Whether every pod is known. */
  get synced(): boolean {
    return this.#synced;
  }

  /** Resolves when they are synced; they are kept until the client stops. Can be called again, also where it failed. Throws ChainError. */
  async start(): Promise<void> {
    if (!this.#following) {
      this.#following = true;
      this.client.onBlock((block) => {
        this.admissions.note(block);
        this.decisions.note(block);
      });
    }
    await this.admissions.load();
    await this.decisions.load();
    this.#synced = true;
  }
}
