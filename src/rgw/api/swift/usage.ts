// Container usage: the object and byte counts that Swift sends with every listing. The index keeps no totals, so the counts of a large
// container are cached for a minute.

import type { Store } from '../../service/store.ts'
import { TtlCache } from '../../storage/buckets/cache.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { bucketUsage, listObjects } from '../../storage/buckets/list.ts'

export interface Usage {
  readonly objects: number
  readonly bytes: number
}

const EXACT_MAX = 1000
const REMEMBERED_MS = 60_000
const caches = new WeakMap<Store, TtlCache<Usage>>()

export async function usageOf(store: Store, bucket: Bucket): Promise<Usage> {
  const { context, index } = store
  const { entries, truncated } = await listObjects(context, index, bucket, { prefix: '', delimiter: '', after: '', max: EXACT_MAX })
  if (!truncated) return { objects: entries.length, bytes: entries.reduce((sum, { entry }) => sum + entry.size, 0) }
  const cache = caches.get(store) ?? new TtlCache<Usage>(context.env.clock, REMEMBERED_MS)
  caches.set(store, cache)
  return cache.get(bucket.id, () => bucketUsage(context, index, bucket))
}
