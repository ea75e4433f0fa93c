import { expect, it } from 'vitest';
import { admissionFacts } from '../../chain/ledger/admission/admissionShapes.js';
import { guard } from '../../policy/violation.js';
import { faultOf } from '../../receipts/shape.js';
import { testContext, testRequest } from '../testing/samples.js';
import { factsOf } from './check.js';

const object = { kind: 'Node', namespace: '', name: 'eu-1', uid: '', specHash: '' };

it.each([
  ['the name of a proxy, with its port', { object: { ...object, name: `${'n'.repeat(253)}:10250` } }],
  ['the longest regulation of a clause', { object, guards: [{ ...guard('Relabelled', 'no', 'leave it'), regulation: `${'R'.repeat(32)} ${'😀'.repeat(64)}` }] }],
])('a verdict can be recorded with %s', (_, given) => expect(faultOf(admissionFacts, factsOf(testRequest(), testContext(), given))).toBeUndefined());
