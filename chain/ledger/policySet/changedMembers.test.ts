// What a vote or the court does to a policy or an agreement is in that one's history, since protocol version 2.
import { expect, it } from 'vitest';
import { objectScope, scopesOf } from '../../../receipts/history.js';
import { predicateIn } from '../../../receipts/predicateIn.js';
import { agreementHash } from '../../client/agreementSignatures.js';
import { DAY, GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { agreementDeploy, agreementSpec, policyPut, rulePut } from '../testing/samplePayloads.js';
import { keyOf } from '../testing/testGenesis.js';

const chainOf = (protocol: number) => new GovernedChain(governedGenesis(protocol === 2 ? { protocol } : {}));
const historyOf = (chain: GovernedChain, kind: string, name: string) =>
  chain.blocks.flatMap(({ statements }) => statements.map(predicateIn)).filter((receipt) => scopesOf(receipt).includes(objectScope(kind, '', name))).map(({ operationType }) => operationType);

it.each([[1, []], [2, ['proposal.execute']]])('under version %i, a vote adds %j to the history of what it changes', (protocol, added) => {
  const chain = chainOf(protocol);
  for (const name of ['gone', 'same']) expect(chain.run('operator', 'policy.put', policyPut(name)).details).not.toHaveProperty('changedMembers');
  const { transactionId } = chain.propose({ kind: 'PolicyChange', changes: [{ do: 'removePolicy', name: 'gone' }, { do: 'putRule', name: 'new', spec: rulePut().spec }] });
  chain.vote(transactionId, [0, 1, 2]);
  for (let week = 0; week < 2; week++) chain.pass(7 * DAY);
  expect(chain.proposal(transactionId).state).toBe('Executed');
  expect([historyOf(chain, 'BisoPolicy', 'gone'), historyOf(chain, 'TrafficRule', 'new'), historyOf(chain, 'BisoPolicy', 'same')]).toEqual([['policy.put', ...added], added, ['policy.put']]);
});

it.each([[1, []], [2, ['case.deadline']]])('under version %i, the court adds %j to that of an agreement that it ends', (protocol, added) => {
  const chain = chainOf(protocol);
  chain.registerArbitrators();
  chain.run('operator', 'agreement.deploy', agreementDeploy('payments', { spec: agreementSpec() }));
  const claim = { category: 'Economic', remedy: 'TerminateAgreement', subject: `agreement/${agreementHash(agreementSpec())}`, amount: 0, claim: 'a test' } as const;
  const { transactionId } = chain.run('bank', 'case.open', { ...claim, respondent: keyOf('processor').publicKey, evidence: [] });
  chain.judge(transactionId, chain.draw(transactionId).map(() => 0));
  chain.pass(14 * DAY);
  expect(historyOf(chain, 'Agreement', 'payments')).toEqual(['agreement.deploy', ...added]);
});
