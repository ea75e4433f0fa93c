// A Proposal and a Dispute that the bank has signed.
import type { Proposal } from '../../../api/index.js';
import { sample } from '../../../api/testing/samples.js';
import { caseIdOf, caseOf } from '../../client/disputeObject.js';
import { signInstruction } from '../../client/instructions.js';
import { contentOf, proposalIdOf } from '../../client/proposalObject.js';
import { VALIDATOR_KEYS } from './governedChain.js';
import { keyOf } from './testGenesis.js';

export type Vote = [index: number, approve: boolean, serial: number];

export function signedProposal(chainId: string, votes: Vote[] = []): Proposal {
  const object = sample('Proposal');
  const { title, reason } = object.spec;
  const { signer: proposer, serial, signature } = signInstruction(chainId, { type: 'proposal.submit', payload: { title, reason, content: contentOf(object.spec) }, serial: 1 }, keyOf('bank'));
  Object.assign(object.spec, { proposer, serial, signature, votes: [] });
  const id = proposalIdOf(chainId, object.spec)!;
  object.spec.votes = votes.map(([index, approve, of]) => {
    const signed = signInstruction(chainId, { type: 'proposal.vote', payload: { proposal: id, approve }, serial: of }, VALIDATOR_KEYS[index]!);
    return { validator: signed.signer, approve, serial: of, signature: signed.signature };
  });
  return object;
}

export function signedDispute(chainId: string) {
  const object = sample('Dispute');
  Object.assign(object.spec, { respondent: keyOf('processor').publicKey, filings: [], appeals: [] });
  const { signer: claimant, serial, signature } = signInstruction(chainId, { type: 'case.open', payload: caseOf(object.spec), serial: 1 }, keyOf('bank'));
  Object.assign(object.spec, { claimant, serial, signature });
  return { chainId, object, caseId: caseIdOf(chainId, object.spec)! };
}
