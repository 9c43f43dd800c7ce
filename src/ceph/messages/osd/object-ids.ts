// Ceph's names for where things lie: a PG with its shard, the locator of an object, and a place in the order of a pool's objects.
import { bool, type Codec, pg, s64, section, str, u8, u32, type Value } from '../../encoding/mod.ts'

/** spg_t; the shard of a replicated pool's PG is 255. */
export const shardedPg = section(1, 1, { pg, shard: u8 })

export interface Locator {
  readonly pool: number
  /** What is hashed in place of the name; '' the name. */
  readonly key: string
  readonly namespace: string
  /** Of listings; else -1. */
  readonly hash: number
}
export const locator: Codec<Locator> = {
  absent: { pool: -1, key: '', namespace: '', hash: -1 },
  read: (r) =>
    r.section(6, () => {
      const pool = r.s64()
      r.skip(4)
      return { pool, key: r.str(), namespace: r.str(), hash: r.s64() }
    }),
  write: (w, { pool, key, namespace, hash }) => w.section(6, hash < 0 ? 3 : 6, () => w.u64(pool).u32(-1).str(key).str(namespace).u64(hash)),
}

/** hobject_t. */
export const objectPosition = section(4, 3, { key: str, name: str, snap: s64, hash: u32, isEnd: bool, namespace: str, pool: s64 })
export type ObjectPosition = Value<typeof objectPosition>
export const FIRST_POSITION: ObjectPosition = { ...objectPosition.absent, pool: -(2 ** 63) }
export const END_POSITION: ObjectPosition = { ...FIRST_POSITION, isEnd: true }
