// Root may open every file, so what the system answers is given here.
import { constants, writeFileSync, type accessSync } from 'node:fs';
import { expect, it } from 'vitest';
import { temporaryDirectory } from '../testing/temporaryDirectory.js';
import { mustHaveAccess, mustHaveRoom } from './storeProbe.js';

const refusing = (code: string, ending: string): typeof accessSync => (file, mode = 0) => {
  if (String(file).endsWith(ending) && (mode & constants.W_OK) !== 0) throw Object.assign(new Error(code), { code });
};

it.each([
  ['EACCES', 'lock.mdb', false, /^\/blocks\/lock.mdb cannot be opened \(EACCES\); give \/blocks and its files to the user/],
  ['EACCES', 'data.mdb', false, /data.mdb cannot be opened/],
  ['EROFS', '', false, /^\/blocks cannot be opened \(EROFS\); mount/],
])('%s for writing "%s", read only: %s, is no damage and has a cure', (code, ending, readOnly, message) => {
  expect(() => mustHaveAccess('/blocks', readOnly, refusing(code, ending))).toThrow(expect.objectContaining({ code: 'BadConfig', message: expect.stringMatching(message) as string }));
});

it.each([['EROFS', '', true], ['EACCES', '.mdb', true], ['ENOENT', '.mdb', false]])('%s for writing "%s", read only: %s, hinders nothing', (code, ending, readOnly) => {
  expect(() => mustHaveAccess('/blocks', readOnly, refusing(code, ending))).not.toThrow();
});

it('makes no store on a full disk, and opens one that is there', () => {
  const directory = temporaryDirectory();
  const withFree = (bavail: number, blocks = 1_000) => () => mustHaveRoom(directory, () => ({ bavail, blocks, bsize: 4_096 }));
  expect(withFree(6)).toThrow(expect.objectContaining({ code: 'StorageFailed', message: expect.stringMatching(/its disk is full; make room/) as string }));
  expect(withFree(64)).not.toThrow();
  expect(withFree(0, 0)).not.toThrow();
  writeFileSync(`${directory}/data.mdb`, '');
  expect(withFree(0)).not.toThrow();
});
