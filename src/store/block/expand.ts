// Raises the capacity of a closed block store. Only the superblock changes, and after a crash the store has the old or the new capacity.
import { SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { openFiles } from './files.ts'
import { blockBytes, maxStoreBytes } from './layout.ts'
import { encodeSuperblock, type Superblock, superblockCopies } from './superblock.ts'

/**
 * @param wantedBytes the new capacity. Default: the size of the block file plus the free space of its file system, if that is more.
 * @returns the capacity before and after.
 * @throws SepiolaError EINVAL (smaller than the store, or too large), EBUSY (in use), ENOENT, EIO.
 */
export async function expandBlockStore(
  env: Pick<Env, 'disk' | 'kv'>,
  path: string,
  wantedBytes?: number,
): Promise<{ fromBytes: number; toBytes: number }> {
  const { superblock, blockFile, damagedCopies, close } = await openFiles(env, path)
  try {
    const { sizeBytes: fromBytes, logBytes } = superblock
    if (wantedBytes !== undefined && (wantedBytes < fromBytes || wantedBytes > maxStoreBytes))
      throw new SepiolaError(
        'EINVAL',
        `invalid size ${wantedBytes}: expected from ${fromBytes} to ${maxStoreBytes} bytes, because a store cannot shrink`,
      )
    const bytes = wantedBytes ?? (await blockFile.size()) + (await env.disk.space(path)).freeBytes - logBytes
    const toBytes = Math.max(fromBytes, Math.floor(Math.min(bytes, maxStoreBytes) / blockBytes) * blockBytes)
    const write = async (copy: number, contents: Superblock): Promise<void> => {
      await blockFile.write(copy * blockBytes, [encodeSuperblock(contents)])
      await blockFile.sync()
    }
    for (const { copy } of damagedCopies) await write(copy, superblock)
    // The first valid copy counts, so it is written last: a fallback to a later copy never makes the store smaller than its data.
    for (let copy = superblockCopies - 1; copy >= 0; copy--) await write(copy, { ...superblock, sizeBytes: toBytes })
    return { fromBytes, toBytes }
  } finally {
    await close()
  }
}
