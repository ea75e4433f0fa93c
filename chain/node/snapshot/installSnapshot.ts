// Turns a complete snapshot into a block store beside the present one, and puts it in its place at the next start: at every moment one of the two is whole.
import { existsSync } from 'node:fs';
import { readFile, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { reasonOf } from '../../../api/reasonOf.js';
import { utf8 } from '../../../crypto/encoding.js';
import { genesisHash } from '../../ledger/genesis.js';
import type { Genesis } from '../../types.js';
import { homeFiles } from '../config.js';
import type { Logger } from '../logger.js';
import { NodeError } from '../nodeError.js';
import { BlockStore } from '../storage/blockStore.js';
import { disk, makeDirectory, replaceFile, syncDirectory } from '../storage/durableFile.js';
import { discardIncoming, type IncomingSnapshot } from './incomingSnapshot.js';
import { inKeyOrder } from './inKeyOrder.js';

/** No dots: LMDB takes a path with one for a file. And none that a person would move a store to, for these are deleted. */
const beside = (blocks: string) => ({ making: `${blocks}-being-made-from-snapshot`, next: `${blocks}-made-from-snapshot`, old: `${blocks}-replaced-by-snapshot` });

/** A file in the new store: the name of the folder beside it that is to keep the present one. */
const KEEP_IN = 'former-store-kept-in';

interface InstallOptions {
  /** The present store is set aside, not deleted. */
  keep?: boolean;
  /** Asked when the new store is made, which takes a while. */
  isWanted?(): boolean;
}

/**
 * Undefined when it is not wanted any more. `votes`: what this validator has cast at least. `keptIn`: where the present store will be, as in a home directory.
 * Throws NodeError 'BadSnapshot' when the files were damaged meanwhile, 'StorageFailed'.
 */
export async function installSnapshot(blocks: string, genesis: Genesis, incoming: IncomingSnapshot, votes: number, { keep, isWanted = () => true }: InstallOptions = {}): Promise<{ keptIn?: string } | undefined> {
  const { making, next } = beside(blocks);
  await rm(making, { recursive: true, force: true });
  await makeDirectory(disk, making);
  const parts = inKeyOrder(incoming.parts(), path.join(making, 'sorting'));
  await BlockStore.fromSnapshot(making, { chainId: genesis.chainId, genesisHash: genesisHash(genesis) }, { manifest: incoming.manifest, parts, votes });
  // With the time, for a store that was restored from a backup can give way to the same snapshot again.
  const folder = `history-before-${incoming.height}-${Date.now()}`;
  if (keep) await replaceFile(disk, path.join(making, KEEP_IN), utf8(folder), 0o644);
  if (!isWanted()) return void (await rm(making, { recursive: true, force: true }));
  await rm(next, { recursive: true, force: true });
  await rename(making, next);
  await syncDirectory(disk, path.dirname(blocks));
  return keep ? { keptIn: path.join(path.dirname(blocks), folder) } : {};
}

/** What becomes of the blocks of the present store. */
export function warnOfFormer(logger: Logger, { bodiesFrom, height }: Pick<BlockStore, 'bodiesFrom' | 'height'>, keptIn: string | undefined): void {
  if (keptIn) logger.warn('its own blocks and receipts are set aside for the snapshot, and not served any more', { code: 'HistorySetAside', keptIn });
  else if (height >= bodiesFrom) logger.warn('its own blocks and receipts are dropped for the snapshot', { code: 'HistoryDropped', from: bodiesFrom, to: height });
}

/** What fetching or installing has thrown, with the cure if it is of this machine's disk. */
export function notStored(cause: unknown): unknown {
  const isOfDisk = cause instanceof NodeError ? cause.code === 'StorageFailed' : cause instanceof Error && 'syscall' in cause;
  const cure = 'if the disk is full, enlarge it, or execute the blocks instead by --snapshot-sync-above 0 (in the chart: snapshotSyncAbove)';
  return isOfDisk ? new NodeError('StorageFailed', `a snapshot could not be stored: ${reasonOf(cause)}; ${cure}`, { cause }) : cause;
}

async function setAside(blocks: string, folder: string): Promise<void> {
  const kept = homeFiles(path.join(path.dirname(blocks), folder));
  await makeDirectory(disk, kept.data);
  await rename(blocks, kept.blocks);
  await syncDirectory(disk, kept.data);
}

/** Before the store is opened. A kill between any two steps leaves what the next start finishes. */
export async function adoptInstalled(blocks: string, incoming: string): Promise<boolean> {
  const { making, next, old } = beside(blocks);
  await rm(making, { recursive: true, force: true });
  const isNew = existsSync(next);
  if (isNew) {
    await discardIncoming(incoming);
    await rm(old, { recursive: true, force: true });
    if (existsSync(blocks)) await (existsSync(path.join(next, KEEP_IN)) ? setAside(blocks, await readFile(path.join(next, KEEP_IN), 'utf8')) : rename(blocks, old));
    await rename(next, blocks);
    await syncDirectory(disk, path.dirname(blocks));
  }
  await rm(old, { recursive: true, force: true });
  return isNew;
}
