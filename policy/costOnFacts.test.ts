// The ledger evaluates proposed policies for all running pods at once, and refuses what that would cost too much.
import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import type { BisoPolicySpec, TrafficRuleSpec } from '../api/index.js';
import { boundsOf, costOfVerdicts } from './costOnFacts.js';
import { aNode, aPolicy, aRule, aTrafficRule, someFacts } from './testing/builders.js';

const image = 'registry.bank.example/payments/app:1.4.2';
const container = { name: 'app', image, capabilitiesDropped: ['ALL'], runAsNonRoot: true, seccompProfile: 'RuntimeDefault' };
const pod = { images: [image, image], containers: [container, { ...container, name: 'proxy' }], labels: { app: 'payments' } };
const facts = someFacts({ pod, data: { agreements: ['pay'] } });
const costOf = (spec: BisoPolicySpec | TrafficRuleSpec, requests: (typeof facts)[]) => costOfVerdicts([spec], requests, boundsOf([], requests, [aNode('eu-1')]));
const asking = (expression: string) => aPolicy('p', { rules: [aRule({ requirement: { expression } })] }).spec;
const cost = (expression: string, requests = [facts]) => costOf(asking(expression), requests);

describe('costOfVerdicts', () => {
  it.each(readdirSync('policies').filter((name) => !name.includes('.')))('%s costs little for a usual pod', (name) => {
    const { spec } = parse(readFileSync(`policies/${name}/policy.yaml`, 'utf8').split('\n---')[0]!) as { spec: BisoPolicySpec };
    expect(costOf(spec, [facts])).toBeLessThan(500);
  });

  it('grows with the lists and texts of the largest request, and with their number', () => {
    const each = 'pod.images.all(i, i.contains("bank"))';
    const larger = someFacts({ pod: { images: Array<string>(100).fill(image) } });
    const longer = someFacts({ pod: { images: [image.repeat(50)] } });
    expect(cost(each, [larger])).toBeGreaterThan(30 * cost(each));
    expect(cost(each, [longer])).toBeGreaterThan(2 * cost(each));
    expect(cost(each, [facts, larger])).toBe(2 * cost(each, [larger]));
    expect(cost('pod.containers.all(c, c.capabilitiesDropped.exists(d, d == "ALL"))')).toBeLessThan(100);
  });

  it.each(['size(pod.labels) > 0', 'pod.labels != {}'])('counts every label for %s', (expression) => {
    const labels = Object.fromEntries(Array.from({ length: 200 }, (_, index) => [`key-${index}`, 'a']));
    expect(cost(expression, [someFacts({ pod: { labels } })])).toBeGreaterThan(200);
  });

  it('counts selectors, the flows of traffic rules, and the labels of nodes', () => {
    const values = Array.from({ length: 32 }, (_, index) => `value-${index}`);
    const selecting = aPolicy('p', { rules: [aRule({ match: { podSelector: { matchExpressions: [{ key: 'a', operator: 'In', values }] } } })] }).spec;
    expect(costOf(selecting, [facts])).toBeGreaterThan(5);
    const rule = aTrafficRule('r', { conditions: { expression: 'pod.images.all(i, i.contains("bank"))' } }).spec;
    const flowing = (destinationRegions: ('EU' | 'US' | 'Global')[]) => costOf(rule, [someFacts({ data: { destinationRegions } })]);
    expect(flowing([])).toBe(0);
    expect(flowing(['EU', 'Global'])).toBe(5 * flowing(['US']));
    const onNodeWith = (length: number) => {
      const labels = Object.fromEntries(Array.from({ length }, (_, index) => [`key-${index}`, 'a']));
      return costOfVerdicts([asking('pod.images.all(i, node.labels.all(l, l != i))')], [facts], boundsOf([], [facts], [aNode('eu-1', { labels })]));
    };
    expect(onNodeWith(200)).toBeGreaterThan(30 * onNodeWith(2));
  });

  it('counts a traffic rule whatever its loops call their items', () => {
    const costWith = (item: string) => costOf(aTrafficRule('r', { conditions: { expression: `pod.images.all(${item}, ${item}.contains("bank"))` } }).spec, [someFacts({ pod, data: { destinationRegions: ['US'] } })]);
    expect(costWith('node')).toBe(costWith('item'));
  });
});
