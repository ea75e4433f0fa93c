// make test-image: both ways to the image are gone twice, and a validator makes a block in what they made. BASE names a base image for the Dockerfile.
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePorts } from '../../chain/node/testing/freePorts.js';
import { mainnetImage } from '../cluster/images/mainnetImage.js';
import { checkout } from '../stack/layout.js';
import { Buildah } from './buildah.js';
import type { Found } from './inImage.js';

let buildah: Buildah;
beforeAll(async () => {
  buildah = await Buildah.open();
});
afterAll(() => buildah?.close());

/** Returns the line in which the validator says what it runs with. */
async function mustRunValidator(image: string): Promise<string | undefined> {
  const source = readFileSync(path.join(checkout, 'dist/e2e/image/inImage.js'), 'utf8');
  const { uid, height, log, files, components } = JSON.parse(await buildah.runModule(image, source, ...(await freePorts(3)).map(String))) as Found;
  expect(height, log).toBeGreaterThan(0);
  expect(uid).toBe(65_532);
  expect(files).toEqual(expect.arrayContaining(['dist/cli/enc-cluster.js', 'dist/e2e/story/inCluster/main.js', 'examples']));
  expect(files.filter((file) => /\.test\.js$|\.map$|^dist\/bench|^node_modules\/typescript/.test(file))).toEqual([]);
  expect(components).toEqual(expect.arrayContaining(['node', 'lmdb', 'libc6']));
  return log.split('\n').find((line) => line.includes(' libsodium='));
}

it('the Dockerfile gives the same image twice, with the native back ends', async () => {
  const base = process.env['BASE'] ?? (await buildah.base());
  const image = await buildah.build(base);
  expect(image).toMatch(/^[0-9a-f]{64}$/);
  expect(await buildah.build(base)).toBe(image);
  expect(await mustRunValidator(image)).toMatch(/ bls=blst libsodium=true /);
});

it('so does make image', async () => {
  const archive = await mainnetImage();
  expect(archive.equals(await mainnetImage())).toBe(true);
  expect(await mustRunValidator(await buildah.load(archive))).toMatch(/ bls=blst libsodium=true /);
});

it('without the native back ends, a validator runs on those in JavaScript', async () => {
  expect(await mustRunValidator(await buildah.load(await mainnetImage({ native: false })))).toMatch(/ bls=noble .* libsodium=false /);
});
