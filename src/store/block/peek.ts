// Reads a stopped block store as a mount would see it, without writing to its block file.
import { silentLogger } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { CollectionId, ObjectKey } from '../types.ts'
import { openFiles, readCheckpoint } from './files.ts'
import { DEFAULT_TUNABLES } from './layout.ts'
import { loadState } from './load.ts'
import { findMixture } from './mixture.ts'
import { omapValues } from './omap-reads.ts'
import { keyIn } from './parts.ts'
import { readLog, replay } from './replay.ts'

/**
 * Lets `read` look up keys in an object's omap. Returns undefined if the store still has format 1.
 * @throws MixedFiles, or SepiolaError as `openBlockStore` does.
 */
export async function peekOmap<T>(
  env: Pick<Env, 'disk' | 'kv'>,
  path: string,
  cid: CollectionId,
  oid: ObjectKey,
  read: (get: (key: string) => Promise<Uint8Array | undefined>) => Promise<T>,
): Promise<T | undefined> {
  const opened = await openFiles(env, path)
  try {
    if (opened.superblock.logStart === 0) return undefined
    const checkpoint = await readCheckpoint(opened.kv)
    const { state } = await loadState(env.disk, opened, DEFAULT_TUNABLES, silentLogger)
    const log = await readLog(state, checkpoint)
    const mixture = await findMixture(state, path, checkpoint, log)
    if (mixture) throw mixture
    await replay(state, log.frames)
    const collection = state.collections.get(cid)
    const onode = collection && state.cache.slot(keyIn(collection, oid)).onode
    return await read(async (key) => (await omapValues(state.view, onode ?? undefined, [key])).get(key))
  } finally {
    await opened.close()
  }
}
