// What the chart's alerts and dashboard ask for is what the programs count: no alert waits for a metric or a label value that never comes.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { NodeMetrics } from '../chain/node/metrics.js';
import { createMetrics as operatorMetrics } from '../operator/runtime/metrics.js';
import { createMetrics as trafficLightMetrics } from '../services/trafficLight/metrics.js';
import { createMetrics as webhookMetrics } from '../webhooks/metrics.js';

const chart = (...file: string[]) => readFileSync(path.join('charts/mainnet', ...file), 'utf8');
const rules = chart('templates', 'monitoring.yaml');
const asked = rules + chart('files', 'dashboard.json');
const ofChart = { 'Validators and relays': new NodeMetrics(() => undefined as never, () => undefined as never), Operator: operatorMetrics(), Webhooks: webhookMetrics() };
const counted = new Set(Object.values(ofChart).flatMap(({ registry }) => registry.getMetricsAsArray().map(({ name }) => name)));

const METRICS_PAGE = `# Metrics

<!-- Made of the programs' own help texts: npx vitest run scripts/monitoring.test.ts --update -->

Each program below answers \`GET /metrics\` in Prometheus' text format, on its [port for metrics](../commands.md#ports). Node agents, resolver and court have none. [Alerts](README.md#alerts) and the dashboard are built on these.

All have \`process_cpu_seconds_total\`, \`process_resident_memory_bytes\` and \`process_start_time_seconds\`. A series with labels mostly begins with its first event.
`;

describe('monitoring', () => {
  it('has a page that lists every metric', async () => {
    const tables = Object.entries({ ...ofChart, 'Traffic light': trafficLightMetrics() }).map(([program, { registry }]) => {
      const own = registry.getMetricsAsArray().filter(({ name }) => /^(bpci|enc)_/.test(name)) as unknown as { name: string; type: string; help: string; labelNames: string[] }[];
      const rows = own.map(({ name, type, labelNames, help }) => `| \`${name}\` | ${type} | ${labelNames.join(', ')} | ${help.replace(/\.$/, '')} |\n`);
      return `\n## ${program}\n\n| name | type | labels | meaning |\n|---|---|---|---|\n${rows.toSorted().join('')}`;
    });
    await expect(METRICS_PAGE + tables.join('')).toMatchFileSnapshot('../docs/operations/metrics.md');
  });

  it('asks only for what is counted', () => {
    const names = [...asked.matchAll(/\b(?:bpci|enc)_[a-z_]+/g)].map(([name]) => name.replace(/_bucket$/, ''));
    expect(names.length).toBeGreaterThan(10);
    expect(names.filter((name) => !counted.has(name))).toEqual([]);
  });

  it('asks for decisions that the webhooks give', () => {
    const decisions = [...asked.matchAll(/decision="([a-z-]+)"/g)].map(([, decision]) => decision!);
    const given = readFileSync('webhooks/answer.ts', 'utf8').match(/decision: ('[a-z-]+'(?: \| '[a-z-]+')*);/)![1]!;
    expect(decisions.length).toBeGreaterThan(0);
    for (const decision of decisions) expect(given).toContain(`'${decision}'`);
  });

  it.each(['ChainHalted', 'WebhookErring', 'OperatorMissing'])('%s also fires when none of the programs is left to report', (alert) => {
    const [, expression] = new RegExp(`- alert: ${alert}\\n(?: *#.*\\n)?\\s+expr: (.*)`).exec(rules)!;
    expect(expression).toMatch(/ or absent_over_time\(\w+\[1m\]\)$/);
  });

  it('rings nobody for a single answer that failed', () => {
    const [, remembered, lasting] = /decision="failed"}\[(\d+)m\]\)\) > 0 .*\n\s+for: (\d+)m/.exec(rules)!;
    expect(Number(lasting)).toBeGreaterThan(Number(remembered));
  });

  it('has a page for each alert, and an alert for no other', () => {
    const pages = [...rules.matchAll(/runbooks \}\}\/([a-z-]+)\.md/g)].map(([, page]) => page!);
    expect(pages).toHaveLength([...rules.matchAll(/- alert: /g)].length);
    const written = readdirSync('docs/operations/runbooks').map((file) => file.replace(/\.md$/, ''));
    expect(pages.filter((page) => !written.includes(page))).toEqual([]);
  });
});
