// Raises the capacity of a closed block store. Only the superblock changes, and after a crash the store has the old or the new capacity.
import { SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { openFiles } from './files.ts'
import { BLOCK_BYTES, MAX_STORE_BYTES } from './layout.ts'
import { writeCopies } from './superblock-copies.ts'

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
  const opened = await openFiles(env, path)
  const { superblock, blockFile, close } = opened
  try {
    const { sizeBytes: fromBytes, logBytes } = superblock
    if (wantedBytes !== undefined && (wantedBytes < fromBytes || wantedBytes > MAX_STORE_BYTES))
      throw new SepiolaError(
        'EINVAL',
        `invalid size ${wantedBytes}: expected from ${fromBytes} to ${MAX_STORE_BYTES} bytes, because a store cannot shrink`,
      )
    const bytes = wantedBytes ?? (await blockFile.size()) + (await env.disk.space(path)).freeBytes - logBytes
    const toBytes = Math.max(fromBytes, Math.floor(Math.min(bytes, MAX_STORE_BYTES) / BLOCK_BYTES) * BLOCK_BYTES)
    await writeCopies(opened, { ...superblock, sizeBytes: toBytes })
    return { fromBytes, toBytes }
  } finally {
    await close()
  }
}
