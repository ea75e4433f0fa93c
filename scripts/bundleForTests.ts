// Runs before the integration tests, which start bpci and kubectl enc hundreds of times: bundled, these start in less than half the time.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import path from 'node:path';
import { bundles } from '../chain/node/testing/config.js';
import { writeBundledPrograms } from '../e2e/cluster/images/bundle.js';
import { checkout } from '../e2e/stack/layout.js';

/** Of what is in dist/ now; in the checkout, where they find its packages. Returns what removes them. */
export async function setup(): Promise<() => void> {
  mkdirSync(path.join(checkout, '.enc'), { recursive: true });
  const folder = mkdtempSync(path.join(checkout, '.enc', 'bundles-'));
  await writeBundledPrograms(path.join(checkout, 'dist'), folder, ['cli/bpci', 'cli/kubectl-enc']);
  bundles.set(folder);
  return () => rmSync(folder, { recursive: true });
}
