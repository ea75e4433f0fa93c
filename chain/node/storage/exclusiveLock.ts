// Lets a data directory and a validator's key be used by one process at a time, by what the kernel frees when its holder dies: abstract Unix sockets, which
// hold within a network namespace, and a lock on a file in the directory, which also holds between containers.
import { statSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { createServer, type Server } from 'node:net';
import path from 'node:path';
import { reasonOf } from '../../../api/reasonOf.js';
import { sha256Hex } from '../../../crypto/hash.js';
import { NodeError } from '../nodeError.js';

/** Empty, and never removed: that it is there says nothing. */
const LOCK_FILE = 'lock';

export interface ExclusiveLock {
  /** 'held', or why the file could not be locked. */
  readonly fileLock: string;
  release(): Promise<void>;
}

function hold(name: string): Promise<Server | undefined> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', (error: NodeJS.ErrnoException) => (error.code === 'EADDRINUSE' ? resolve(undefined) : reject(error)));
    server.listen(`\0enc-${name}`, () => {
      server.unref();
      resolve(server);
    });
  });
}

/** False when another has it. The lock is of this open file (F_OFD_SETLK), so it goes by no process id. Throws where the native part does not load. */
function tryLock({ fd }: FileHandle): boolean {
  return (createRequire(import.meta.url)('fs-native-extensions') as { tryLock(fd: number): boolean }).tryLock(fd);
}

/** Throws NodeError 'AlreadyRunning' when another process on this machine holds the directory (whatever its path), or one in this network namespace the key. */
export async function acquireExclusiveLock(directory: string, publicKey: string): Promise<ExclusiveLock> {
  const { dev, ino } = statSync(directory);
  const directoryInUse = `the data directory ${directory} is in use by another process`;
  const wanted = [
    { name: `dir-${sha256Hex(`${dev}:${ino}`)}`, what: directoryInUse },
    { name: `key-${sha256Hex(publicKey)}`, what: `the validator key ${publicKey} is in use by another process (data directory ${directory})` },
  ];
  const held: Server[] = [];
  let file: FileHandle | undefined;
  const release = async () => {
    await file?.close();
    for (const server of held) await new Promise((resolve) => server.close(resolve));
  };
  const refuse = async (what: string): Promise<never> => {
    await release();
    throw new NodeError('AlreadyRunning', `${what}; two would sign conflicting votes and be slashed. Stop the other one first`);
  };
  for (const { name, what } of wanted) held.push((await hold(name)) ?? (await refuse(what)));
  try {
    file = await open(path.join(directory, LOCK_FILE), 'a');
    if (tryLock(file)) return { fileLock: 'held', release };
  } catch (error) {
    // Only a holder keeps a validator from starting: no full disk, and no file system without locks.
    return { fileLock: `none: ${reasonOf(error)}`, release };
  }
  return refuse(directoryInUse);
}
