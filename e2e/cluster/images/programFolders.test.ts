// A folder that programs import and the image lacks would end them at their start, and only in a cluster.
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { checkout } from '../../stack/layout.js';
import { PROGRAM_FOLDERS } from './appFiles.js';

const isInside = (file: string) => PROGRAM_FOLDERS.some((folder) => file.startsWith(`${folder}/`));
const isLeftOut = (file: string) => /\.test\.ts$|(?:^|\/)testing\//.test(file);

/** Types are not there when programs run. */
function importsOf(file: string): string[] {
  const imports = readFileSync(path.join(checkout, file), 'utf8').matchAll(/^(?:import|export) (?!type )[^;]*? from '(\.[^']+)'|import\('(\.[^']+)'\)/gm);
  return [...imports].map(([, from, lazily]) => path.join(path.dirname(file), (from ?? lazily)!));
}

it('the image has every folder that its programs import', () => {
  // Of the stack, helm test uses single files.
  const files = PROGRAM_FOLDERS.filter((folder) => folder !== 'e2e/stack').flatMap((folder) => readdirSync(path.join(checkout, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`)).filter((file) => file.endsWith('.ts') && !isLeftOut(file));
  expect(files.length).toBeGreaterThan(500);
  const missing = files.flatMap((file) => importsOf(file).filter((target) => !isInside(target) && !isLeftOut(target)).map((target) => `${file} → ${target}`));
  expect(missing).toEqual([]);
});
