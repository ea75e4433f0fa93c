// Whether a ballot or confidential evidence may be sent: the block of a transaction that the ledger refuses holds it all the same, for everybody to read. Pure.
import { ballotCommitment, evidenceCommitment } from '../../chain/courtBallot.js';
import type { Ballot, CaseRecord, Evidence } from '../../chain/courtTypes.js';
import { CliError } from '../bpci/cliError.js';

type Case = Pick<CaseRecord, 'id' | 'state' | 'tier' | 'panel' | 'evidence'>;

const notSent = (why: string) => new CliError(`${why}; nothing was sent, so it is still secret`, 1);

function mustBeIn(wanted: Case['state'], { id, state }: Case): void {
  if (state !== wanted) throw notSent(`case ${id} is in state ${state}, and this belongs to state ${wanted}`);
}

/** Throws CliError. */
export function mustBeRevealable(ballot: Ballot, found: Case, arbitrator: string): void {
  mustBeIn('Reveal', found);
  const { commitment } = found.panel.find(({ account }) => account === arbitrator) ?? {};
  if (commitment !== ballotCommitment(found.id, found.tier, arbitrator, ballot)) throw notSent(`--ballot: it is not the one that this key committed to in tier ${found.tier} of case ${found.id}`);
}

/** Of any evidence; only a disclosure can fail. Throws CliError. */
export function mustBeDisclosable(evidence: Evidence, found: Case): void {
  if (evidence.type !== 'disclosure') return;
  mustBeIn('Evidence', found);
  const hash = evidenceCommitment(evidence.salt, evidence.content);
  if (!found.evidence.some((known) => known.type === 'commitment' && known.hash === hash)) throw notSent(`evidence.salt and content open commitment ${hash}, which was not made in case ${found.id}`);
}
