import { expect, it } from 'vitest';
import type { Dispute, Proposal } from '../../api/index.js';
import { sovereigntySpec } from '../testing/samples.js';
import { proposedErrors, sizeErrors } from './ledgerErrors.js';

const putting = (spec: object) => ({ kind: 'Proposal', spec: { title: 't', content: { policyChange: { changes: [{ do: 'putPolicy', name: 'p', spec }] } } } }) as unknown as Proposal;

it('judges a proposed policy as one that is applied, until it is only voted on', () => {
  const broken = putting({ ...sovereigntySpec, rules: [{ ...sovereigntySpec.rules[0], requirement: { expression: '1 +' } }] });
  expect(proposedErrors(broken, undefined)).toMatchObject([{ path: 'spec.content.policyChange.changes[0].spec.rules[0].requirement.expression' }]);
  expect([proposedErrors(broken, broken), proposedErrors(putting(sovereigntySpec), undefined)]).toEqual([[], []]);
});

it('counts what goes into one transaction', () => {
  const long = 'x'.repeat(256 * 1024);
  const dispute = (spec: object) => ({ kind: 'Dispute', spec }) as Dispute;
  const all = [putting({ description: long }), dispute({ evidence: [long] }), dispute({ filings: [long] })];
  expect(all.map((one) => sizeErrors(one).length)).toEqual([1, 1, 0]);
});
