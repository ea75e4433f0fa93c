// Collects measurements, prints them as a table and writes bench/results/<name>.json.
import { generateKeyPairSync, sign, verify } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';

export interface Row {
  metric: string;
  unit: string;
  ours: number;
  /** null where nothing comparable was measured in the same run. */
  peer: number | null;
  peerName: string;
  better: 'lower' | 'higher';
}

export function median(values: readonly number[]): number {
  return quantile(values, 0.5);
}

/** Nearest-rank quantile of a non-empty list. */
export function quantile(values: readonly number[], q: number): number {
  if (values.length === 0) throw new Error('quantile of no values: nothing was measured');
  const sorted = values.toSorted((a, b) => a - b);
  return sorted[Math.max(0, Math.ceil(q * sorted.length) - 1)]!;
}

const round = (value: number) => Number(value.toPrecision(4));

/** µs for one Ed25519 signature to be verified by OpenSSL: virtual machines that name the same processor differ by a factor of two and more. */
function verificationTime(): number {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const message = new Uint8Array(32);
  const signature = sign(null, message, privateKey);
  const once = (): number => {
    const began = performance.now();
    verify(null, message, publicKey, signature);
    return performance.now() - began;
  };
  return Math.round(1_000 * median(Array.from({ length: 1_000 }, once)));
}

/** Figures say little without it. */
export const machine = (): string => `${os.cpus()[0]?.model ?? 'unknown cpu'}, ${os.cpus().length} cores, ${Math.round(os.totalmem() / 2 ** 30)} GiB, Linux ${os.release()}, Node ${process.version}, Ed25519 verified in ${verificationTime()} µs`;

export function writeResults(name: string, runs: number, rows: Row[]): void {
  const withRatio = rows.map((row) => ({
    metric: row.metric,
    unit: row.unit,
    ours: round(row.ours),
    peer: row.peer === null ? null : round(row.peer),
    peerName: row.peerName,
    ratio: row.peer === null || row.peer === 0 ? null : round(row.ours / row.peer),
    better: row.better,
  }));
  const folder = path.join('bench', 'results');
  mkdirSync(folder, { recursive: true });
  const file = path.join(folder, `${name}.json`);
  const measuredOn = machine();
  writeFileSync(file, `${JSON.stringify({ machine: measuredOn, runs, rows: withRatio }, null, 2)}\n`);
  console.log(`\n${name}: median of ${runs} runs on ${measuredOn}\n`);
  console.log(table(withRatio.map((row) => [row.metric, `${row.ours} ${row.unit}`, row.peer === null ? '–' : `${row.peer} ${row.unit}`, row.peerName, row.ratio === null ? '–' : `${row.ratio}×`, row.better])));
  console.log(`\nwritten to ${file}`);
}

export function table(rows: string[][], header = ['metric', 'ours', 'peer', 'peer is', 'ratio', 'better']): string {
  const all = [header, ...rows];
  const widths = header.map((_, column) => Math.max(...all.map((row) => (row[column] ?? '').length)));
  return all.map((row) => row.map((cell, column) => cell.padEnd(widths[column]!)).join('  ').trimEnd()).join('\n');
}
