// Ceph's identifiers for objects and their locations: a PG with its shard, an object locator, and a position in a pool's object order.
import { bool, type Codec, pg, s64, section, str, u8, u32, type Value } from '../../encoding/mod.ts'

/** spg_t. The shard is 255 in a replicated pool. */
export const shardedPg = section(1, 1, { pg, shard: u8 })

export interface Locator {
  readonly pool: number
  /** The key that is hashed instead of the object name, or '' to hash the name. */
  readonly key: string
  readonly namespace: string
  /** Used by listings, and otherwise -1. */
  readonly hash: number
}
export const locator: Codec<Locator> = {
  absent: { pool: -1, key: '', namespace: '', hash: -1 },
  read: (r) =>
    r.section(6, (version) => {
      const pool = r.s64()
      r.skip(4)
      return { pool, key: r.str(), namespace: version < 5 ? '' : r.str(), hash: version < 6 ? -1 : r.s64() }
    }),
  write: (w, { pool, key, namespace, hash }) => w.section(6, hash < 0 ? 3 : 6, () => w.u64(pool).u32(-1).str(key).str(namespace).u64(hash)),
}

/** hobject_t. */
export const objectPosition = section(4, 3, { key: str, name: str, snap: s64, hash: u32, isEnd: bool, namespace: str, pool: s64 })
export type ObjectPosition = Value<typeof objectPosition>
export const FIRST_POSITION: ObjectPosition = { ...objectPosition.absent, pool: -(2 ** 63) }
export const END_POSITION: ObjectPosition = { ...FIRST_POSITION, isEnd: true }
