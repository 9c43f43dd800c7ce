// The OSD maps in the monitor's store. Every epoch is stored as an incremental, and some also in full.
import { pb } from '../../../../proto/mod.ts'
import { utf8 } from '../../../base/mod.ts'
import { OSDMap } from '../../../maps/mod.ts'
import type { StoreReader, StoreWrite } from '../common/service.ts'
import { encodeIncremental } from './pending.ts'

/**
 * The interval between full maps, and the unit of trimming. Both take longer in a larger cluster, and clients wait for the new epoch
 * meanwhile. The oldest stored epoch is always a full map.
 */
export const FULL_EVERY = 32

export const put = (key: string, value: Uint8Array): StoreWrite => ({ op: 'put', prefix: 'osdmap', key, value })
export const erase = (key: string): StoreWrite => ({ op: 'erase', prefix: 'osdmap', key })

/** Rebuilds an epoch from the nearest earlier full map. */
export function storedMap(store: StoreReader, epoch: number): OSDMap | undefined {
  let at = epoch
  while (at > epoch - FULL_EVERY && !store.get('osdmap', `full_${at}`)) at--
  const full = store.get('osdmap', `full_${at}`)
  let map = full && OSDMap.decode(full)
  while (map && map.epoch < epoch) {
    const bytes = store.get('osdmap', String(map.epoch + 1))
    map = bytes && map.apply(pb.OsdMapIncremental.decode(bytes))
  }
  return map
}

/** Returns every map that `storedMap` can rebuild from a store that may have gaps, by epoch. */
export function readableMaps(store: StoreReader): Map<number, OSDMap> {
  const epochs = store.keys('osdmap').flatMap((key) => /^(?:full_)?(\d+)$/.exec(key)?.[1] ?? [])
  const maps = new Map<number, OSDMap>()
  for (const epoch of [...new Set(epochs.map(Number))].sort((a, b) => a - b)) {
    const [full, change] = [store.get('osdmap', `full_${epoch}`), store.get('osdmap', String(epoch))]
    const map = full ? OSDMap.decode(full) : change && maps.get(epoch - 1)?.apply(pb.OsdMapIncremental.decode(change))
    if (map) maps.set(epoch, map)
  }
  return maps
}

/** Returns the writes that store consecutive maps as the newest. @param first the oldest epoch in the store afterwards. */
export function writesOfMaps(maps: readonly OSDMap[], first: number): StoreWrite[] {
  const writes = [put('first', utf8(String(first))), put('last', utf8(String(maps.at(-1)?.epoch)))]
  for (const map of maps) {
    if (map.epoch === first || map.epoch % FULL_EVERY === 0) writes.push(put(`full_${map.epoch}`, map.encode()))
    writes.push(put(String(map.epoch), encodeIncremental({ fsid: map.fsid, epoch: map.epoch, full: map.toPb() })))
  }
  return writes
}
