// What kubectl enc test prints: a table for people, JSON and JUnit XML for a CI.
import { describeViolation } from '../../../policy/message.js';
import type { Violation } from '../../../policy/types.js';
import { oneLine } from '../../../api/oneLine.js';
import { table } from '../../bpci/table.js';
import { showObject } from '../objectKinds.js';
import type { Judged } from './judge.js';

export const FORMATS = ['table', 'json', 'junit'] as const;
export type Format = (typeof FORMATS)[number];

const refusals = ({ verdict }: Judged): Violation[] => verdict.violations.filter(({ action }) => action !== 'audit');
const named = ({ kind, name, rule }: Violation) => (kind === 'Guard' ? name : [name, rule].filter(Boolean).join('/'));

const first = ([one, ...others]: readonly string[]) => (one === undefined ? '-' : `${one}${others.length > 0 ? ` and ${others.length} more` : ''}`);

/** Each part on a line of its own, for a refusal says four things and a terminal is 80 characters wide. */
function because({ kind, name, rule, clause, regulation, message, cure }: Violation): string[] {
  const source = [regulation, clause && `"${clause}"`].filter(Boolean).join(': ');
  return [`  ${kind === 'Guard' ? name : `${kind} ${[name, rule].filter(Boolean).join('/')}`}`, `    ${message}`, ...(source ? [`    ${source}`] : []), ...(cure ? [`    to cure it, ${cure}`] : [])];
}

function asTable(judged: readonly Judged[]): string {
  const rows = judged.map((one) => [...(one.skipped ? ['skip', '-'] : [one.verdict.decision === 'allow' ? 'pass' : 'FAIL', one.verdict.light]), showObject(one.object), first(refusals(one).map(named))]);
  const why = judged.flatMap((one) => {
    const lines = [...(one.skipped ? [`  no policy was asked: ${one.skipped}`] : []), ...refusals(one).flatMap(because), ...one.verdict.warnings.map((warning) => `  warning: ${warning}`)];
    return lines.length === 0 ? [] : ['', ...[`${showObject(one.object)} (${one.file})`, ...lines].map(oneLine)];
  });
  return [table([['RESULT', 'LIGHT', 'OBJECT', 'REFUSED BY'], ...rows]), ...why].join('\n');
}

function asJson(judged: readonly Judged[]): string {
  return JSON.stringify(judged.map(({ verdict, ...about }) => ({ ...about, ...verdict })), null, 2);
}

/** XML 1.0 has no way to write control characters, so they become blanks. */
const escaped = (text: string) =>
  text.replaceAll(/[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu, ' ').replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;').replaceAll('"', '&quot;');

const testCase = (group: string, name: string, inner: readonly string[]) =>
  `    <testcase classname="${escaped(group)}" name="${escaped(name)}"${inner.length === 0 ? '/>' : `>\n${inner.map((line) => `      ${line}\n`).join('')}    </testcase>`}`;

function outcomeOf(one: Judged): string[] {
  if (one.skipped) return [`<skipped message="${escaped(one.skipped)}"/>`];
  if (one.verdict.decision === 'allow') return [];
  const found = refusals(one);
  return [`<failure type="${escaped(found.map(named).join(', '))}" message="${escaped(one.verdict.message)}">${escaped(found.map(describeViolation).join('\n'))}</failure>`];
}

function asJunit(judged: readonly Judged[], refusedChanges: readonly string[]): string {
  const warned = ({ verdict: { warnings } }: Judged) => (warnings.length === 0 ? [] : [`<system-out>${escaped(warnings.join('\n'))}</system-out>`]);
  const cases = [
    ...judged.map((one) => testCase(one.file, showObject(one.object), [...outcomeOf(one), ...warned(one)])),
    ...refusedChanges.map((why, index) => testCase('changes', `refused change ${index + 1}`, [`<failure type="RefusedChange" message="${escaped(why)}"/>`])),
  ];
  const counts = `tests="${cases.length}" failures="${judged.filter(({ verdict }) => verdict.decision === 'refuse').length + refusedChanges.length}"`;
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites ${counts}>\n  <testsuite name="kubectl enc test" ${counts}>\n${cases.join('\n')}\n  </testsuite>\n</testsuites>`;
}

/** `refusedChanges`: of policies and namespaces among the files. People read them on standard error; a CI that shows JUnit must not call the run a success. */
export const report = (judged: readonly Judged[], format: Format, refusedChanges: readonly string[] = []): string =>
  ({ table: asTable, json: asJson, junit: asJunit })[format](judged, refusedChanges);
