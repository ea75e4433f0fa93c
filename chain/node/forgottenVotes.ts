// Votes that this validator has signed and its vote log lacks, because an older copy of its data was put back: others show them whenever a link comes up.
import { verifyEd25519 } from '../../crypto/ed25519.js';
import { fromHex } from '../../crypto/encoding.js';
import { signingInput } from '../consensus/signing.js';
import type { Signed, VoteRecord } from '../consensus/types.js';
import type { Logger } from './logger.js';
import type { VoteLog } from './storage/voteLog.js';

const slotOf = ({ payload: { type, round } }: Signed): string => `${type}/${round}`;

/** Whether a round change after this vote could show what the vote says to be prepared. Only the record of a commit holds that. */
function isShowable({ payload }: Signed, logged: readonly VoteRecord<unknown>[]): boolean {
  if (payload.type !== 'roundChange') return payload.type !== 'commit';
  return payload.preparedRound === null || logged.some(({ prepared }) => prepared?.round === payload.preparedRound);
}

export class ForgottenVotes<B> {
  /** The highest at which a vote was shown that the log lacked. All below are final, or it would not have been cast. */
  #height = 0;
  readonly #votes = new Map<string, Signed>();
  #isSettled = false;

  /** `restart`: the log has votes that the core does not know; it is to begin again with them. */
  constructor(
    private readonly own: { chainId: string; publicKey: string },
    private readonly log: Pick<VoteLog<VoteRecord<B>>, 'from' | 'append'>,
    private readonly hooks: { logger: Pick<Logger, 'warn'>; restart: () => void },
  ) {}

  /** What a peer says that this validator has signed; it cannot make any up. `next` = the first height that is not final here. */
  shown(votes: readonly Signed[], next: number): void {
    for (const vote of votes) {
      const { height } = vote.payload;
      if (height < Math.max(next, this.#height) || this.#logged(height).some((record) => slotOf(record.vote) === slotOf(vote))) continue;
      if (!verifyEd25519(this.own.publicKey, signingInput(this.own.chainId, vote.payload), fromHex(vote.signature))) continue;
      if (height > this.#height) {
        this.#height = height;
        this.#votes.clear();
        this.#isSettled = false;
      }
      this.#votes.set(slotOf(vote), vote);
    }
  }

  /**
   * False up to the height of the forgotten votes. There they are written to the log, as those of the member `self`, and taken up after a restart; but who has forgotten
   * what it prepared only follows. Rejects with NodeError when the log cannot be written.
   */
  async mayVote(height: number, self: number): Promise<boolean> {
    if (height !== this.#height || this.#isSettled) return height > this.#height;
    this.#isSettled = true;
    const votes = [...this.#votes.values()];
    const details = { code: 'VotesForgotten', height, votes: [...this.#votes.keys()] };
    if (votes.every((vote) => isShowable(vote, this.#logged(height)))) {
      this.hooks.logger.warn('others hold votes of this validator that its log lacks; it takes them up again', details);
      await Promise.all(votes.map((vote) => this.log.append({ height, vote: { ...vote, from: self }, prepared: null })));
      this.hooks.restart();
    } else this.hooks.logger.warn('others hold votes of this validator that its log lacks; it only follows until their block is final', details);
    return false;
  }

  #logged(height: number): VoteRecord<B>[] {
    return this.log.from(height).filter((record) => record.height === height);
  }
}
