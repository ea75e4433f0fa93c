// The receipt of a placement tells what the pod was let past on its node, and a compliance report follows it.
import { expect, it } from 'vitest';
import { complianceFindings } from '../../../receipts/report/findings.js';
import { predicateIn } from '../../../receipts/predicateIn.js';
import { ReadyChain } from '../testing/readyChain.js';
import { CLUSTER, exceptionApproval, exceptionPut, nodeReport, podFacts, policyPut } from '../testing/samplePayloads.js';
import { START, testGenesis } from '../testing/testGenesis.js';

const SOVEREIGNTY = policyPut().name;
const GLASS = exceptionPut('fire', { targets: [], breakGlass: { cluster: CLUSTER }, scope: { namespaces: ['payments'] }, expiresAt: new Date(START + 3_600_000).toISOString() });
const begin = (protocol = 2) => new ReadyChain({ breakGlass: { ...exceptionApproval, maxMinutes: 120 } }, testGenesis({ protocol }));
function findingsOf(chain: ReadyChain) {
  const predicates = chain.blocks.flatMap(({ statements }) => statements.map(predicateIn));
  const terms = { name: 'payments', hash: '', state: 'InForce', requiredPolicies: [SOVEREIGNTY], regulations: [] };
  return Object.fromEntries(complianceFindings(predicates, terms).map((finding) => [finding.id, finding]));
}
function audit(chain: ReadyChain, name: string): void {
  const { spec } = policyPut();
  chain.run('operator', 'policy.put', policyPut(name, { spec: { ...spec, violationAction: 'audit', rules: [{ ...spec.rules[0]!, match: {}, requirement: { expression: 'node.region == "US"' } }] } }));
}

it.each([[1, undefined], [2, `1 placement rested on fire (past default), fire (past ${SOVEREIGNTY})`]])('by version %i, of a pod that waited until the glass was broken, a report says: %s', (protocol, reason) => {
  const chain = begin(protocol);
  chain.run('operator', 'node.report', nodeReport('eu-1', { ready: false }));
  chain.admit('pod');
  chain.run('operator', 'exception.put', GLASS);
  expect(chain.place('pod').details).toMatchObject({ node: 'us-1' });
  const findings = findingsOf(chain);
  expect([findings['exceptions']?.reason, findings[`policy-${SOVEREIGNTY}`]!.title.endsWith('but for exceptions')]).toEqual([reason, reason !== undefined]);
});

it('a policy that only audits, and that the node of a group is against, was not kept', () => {
  const chain = begin();
  audit(chain, 'abroad');
  const pods = ['a', 'b'];
  for (const name of pods) chain.admit(name, { pod: { ...podFacts().pod!, constraints: { group: { name: 'ring', size: 2 } } } });
  expect(pods.map((name) => chain.place(name).code)).toEqual(['Waiting', 'Placed']);
  expect(findingsOf(chain)['policy-abroad']).toMatchObject({ state: 'not-satisfied', reason: expect.stringMatching(/^1 request against it let through/) as string });
});

it('of more than a receipt lists, no policy is said to be kept', () => {
  const chain = begin();
  for (let at = 0; at < 9; at++) audit(chain, `abroad-${at}`);
  chain.admit('pod');
  expect(chain.place('pod').details).toMatchObject({ violationsLeftOut: 1 });
  expect(findingsOf(chain)[`policy-${SOVEREIGNTY}`]!.state).toBe('not-satisfied');
});

it('of more exceptions than a receipt lists, no policy is said to be plainly kept', () => {
  const chain = begin();
  for (let at = 0; at < 9; at++) audit(chain, `abroad-${at}`);
  chain.admit('pod');
  chain.run('operator', 'exception.put', GLASS);
  expect(chain.place('pod').details).toMatchObject({ exceptionsLeftOut: 2 });
  expect(findingsOf(chain)[`policy-${SOVEREIGNTY}`]!.title).toMatch(/but for exceptions$/);
});
