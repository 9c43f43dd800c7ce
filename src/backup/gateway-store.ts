// The gateway's store as a backup uses it: without the background repairs of a gateway.
import { Options, silentLogger } from '../base/mod.ts'
import type { Rados } from '../librados/mod.ts'
import { Store } from '../rgw/service/store.ts'
import { type Bucket, defaultLimits, listAllKeys, type Pools } from '../rgw/stored-format.ts'

/** The store never repairs a pending entry, because it only reads, or writes a bucket that no client can reach yet. */
export function storeOn({ env }: Rados, pools: Pools): Store {
  const limits = { ...defaultLimits, pendingStaleMs: Number.POSITIVE_INFINITY }
  return new Store({ env, pools, options: new Options(), log: silentLogger, limits })
}

/** Returns the entry with which a bucket's index lists a key. */
export async function listedEntry({ context, index }: Store, bucket: Bucket, key: string) {
  const [first] = (await listAllKeys(context, index, bucket, { prefix: key, delimiter: '', after: '', max: 1 })).entries
  return first?.key === key ? first.entry : undefined
}
