import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, test } from 'vitest';
import { DIST } from '../chain/node/testing/processSet.js';
import { VERSION } from '../api/version.js';

const PROGRAMS = ['cli/bpci', 'cli/kubectl-enc', 'cli/enc-cluster', 'cli/agreement-court', 'services/trafficLight/main', 'operator/main', 'operator/agent/main', 'operator/resolver/main', 'webhooks/main'];

test.each(PROGRAMS)('%s --version says the version and ends well', (program) => {
  const { status, stdout, stderr } = spawnSync(process.execPath, [path.join(DIST, `${program}.js`), '--version'], { encoding: 'utf8' });
  expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: `${VERSION}\n`, stderr: '' });
});
