// `radosgw-admin gc`: lists and removes what deleted objects have left.
import { extentsOf } from '../bucket/stripes.ts'
import type { Store } from '../store.ts'

/** @param all also what has yet to wait, for the sake of its readers. */
export async function garbageList(store: Store, all: boolean): Promise<object[]> {
  const data = store.context.pools.data.poolName
  const found: object[] = []
  for await (const { name, dueMs, entry } of store.gc.entries()) {
    const isDue = dueMs <= store.context.env.clock.now()
    // A claim on stripes that are being written is no garbage, unless nobody has renewed it.
    if (!isDue && !(all && entry.garbage)) continue
    const pieces = entry.pieces ?? []
    const size = pieces.reduce((sum, piece) => sum + (piece.size ?? 0), 0)
    const objs = Array.from(extentsOf(entry.bucketId, pieces, 0, 0, size), ({ pool, oid }) => ({
      pool: pool || data,
      oid,
      key: '',
      instance: '',
    }))
    found.push({ tag: entry.headTag || name.slice(name.indexOf('_') + 1), time: new Date(dueMs).toISOString(), objs })
  }
  return found
}
