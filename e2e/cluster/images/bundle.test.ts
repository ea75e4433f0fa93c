// What only a pod would show otherwise: that the bundled programs start, with nothing of dist/ beside them.
import { isAscii } from 'node:buffer';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { checkout } from '../../stack/layout.js';
import { bundlePrograms } from './bundle.js';

const app = mkdtempSync(path.join(os.tmpdir(), 'enc-bundle-'));
const node = (...arguments_: string[]) => spawnSync(process.execPath, arguments_, { cwd: app, encoding: 'utf8' });
const TELL_UNDICI = 'data:text/javascript,process.on("exit", () => process.moduleLoadList.some((name) => name.includes("undici")) && console.error("undici is loaded"))';

beforeAll(() => {
  for (const name of ['package.json', 'node_modules']) symlinkSync(path.join(checkout, name), path.join(app, name));
  expect(node(path.join(checkout, 'dist/scripts/bundle-programs.js'), 'dist')).toMatchObject({ status: 0, stderr: '' });
}, 60_000);
afterAll(() => rmSync(app, { recursive: true, force: true }));

it.each(['agent', 'offer', 'operator', 'resolver', 'traffic-light', 'webhooks'])('enc-cluster %s loads all that it needs, and not undici', (program) => {
  expect(node('--import', TELL_UNDICI, 'dist/cli/enc-cluster.js', program, '--help')).toMatchObject({ status: 0, stderr: '', stdout: expect.stringContaining('Usage') });
}, 30_000);

it('bpci makes a network', () => {
  expect(node('dist/cli/bpci.js', 'init', '--data-dir', 'network', '--chain-id', 'bundled', '--validator-set-size', '1')).toMatchObject({ status: 0, stderr: '' });
  expect(readdirSync(path.join(app, 'network'))).toContain('genesis.json');
}, 30_000);

it("takes Node's own modules without importing them", () => {
  const chunks = path.join(app, 'dist/cli/chunks');
  expect(readdirSync(chunks).flatMap((name) => readFileSync(path.join(chunks, name), 'utf8').match(/^import .*"node:.*/gm) ?? [])).toEqual([]);
});

it('is the same each time, in ASCII, and says nothing of where it was made', async () => {
  const again = await bundlePrograms(path.join(checkout, 'dist'));
  const faulty = again.filter(({ name, content }) => !content.equals(readFileSync(path.join(app, 'dist', name))) || content.includes(`${checkout}/`) || !isAscii(content));
  expect([again.length > 2, faulty.map(({ name }) => name)]).toEqual([true, []]);
}, 60_000);
