// Reads the cluster and the epoch of a stopped OSD's newest map, without mounting its store.
import { pb } from '../../../proto/mod.ts'
import type { Env } from '../../env/mod.ts'
import { OSDMap } from '../../maps/mod.ts'
import { peekOmap } from '../../store/mod.ts'
import { MAPS, META, mapKey, SUPERBLOCK } from './map-store.ts'

/** Returns neither value if the OSD has no map yet. @throws MixedFiles, or SepiolaError as `openBlockStore` does. */
export async function peekOsd(env: Pick<Env, 'disk' | 'kv'>, dataDir: string): Promise<{ fsid?: string; epoch?: number }> {
  const bytes = await peekOmap(env, dataDir, META, MAPS, async (get) => {
    const superblock = await get(SUPERBLOCK)
    return superblock && get(mapKey(pb.OsdSuperblock.decode(superblock).newestMap))
  })
  if (!bytes) return {}
  const { fsid, epoch } = OSDMap.decode(bytes)
  return { fsid, epoch }
}
