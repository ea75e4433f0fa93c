import { expect, it } from 'vitest';
import { installedInUsr } from './hostFiles.js';

const LIBC = 'lib/x86_64-linux-gnu/libc.so.6';

it.each([
  ["Debian's", ['usr/bin/node', 'usr/lib/x86_64-linux-gnu/libuv.so.1'], ['usr/bin/node', 'usr/lib/x86_64-linux-gnu/libuv.so.1']],
  ["conda's, whose libraries the loader names in several ways", ['opt/env/bin/node', 'opt/env/bin/../lib/libuv.so.1', 'opt/env/bin/../lib/./libuv.so.1'], ['usr/bin/node', 'usr/lib/libuv.so.1']],
  ['one with the libraries of another compiler', ['opt/node/bin/node', 'opt/gcc/lib/libatomic.so.1', 'usr/local/lib/libz.so.1', 'lib64/ld-linux-x86-64.so.2'], ['usr/bin/node', 'usr/lib/libatomic.so.1', 'usr/lib/libz.so.1', 'lib64/ld-linux-x86-64.so.2']],
  ['one in /bin', ['bin/node'], ['usr/bin/node']],
])('a program is moved with the libraries that the loader would not find, and without the others: %s', (_, files, expected) => {
  const layer = [...files, LIBC].map((name) => ({ name, content: Buffer.alloc(0) }));
  expect(installedInUsr(layer, `/${files[0]}`, 'node').map(({ name }) => name)).toEqual([...expected, LIBC]);
});
