// Maps a RADOS object to its OSDs and queries each for its replica. It never waits for the PG, so an inactive PG can be displayed.
import { pgIdString, SepiolaError } from '../../../src/base/mod.ts'
import { ITEM_NONE } from '../../../src/crush/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import type { OSDMap, Pool } from '../../../src/maps/mod.ts'
import type { Copy, ObjectPosition, Placement } from '../../contract/follow.ts'
import { members } from '../live/map-picture.ts'
import { crushTrace } from './crush.ts'

const COPY_TIMEOUT_MS = 1500

/** @throws SepiolaError ENOENT. */
export function poolNamed(map: OSDMap, name: string): Pool {
  const pool = map.poolByName(name)
  if (!pool) throw new SepiolaError('ENOENT', `pool '${name}' does not exist`)
  return pool
}

/** Returns the shard that contains a byte of an object, and the byte's offset in that shard. */
function inShards({ dataChunks: k, stripeWidth }: Pool, offset: number): { erasure?: Placement['erasure']; byte: number } {
  if (!k) return { byte: offset }
  const unit = stripeWidth / k
  return { erasure: { k, unit, shard: Math.floor(offset / unit) % k }, byte: Math.floor(offset / stripeWidth) * unit + (offset % unit) }
}

export async function placementOf(rados: Rados, { pool: poolName, namespace, oid, snap, offset }: ObjectPosition): Promise<Placement> {
  const map = rados.osdMap
  const pool = poolNamed(map, poolName)
  const { erasure, byte } = inShards(pool, offset)
  const found = await rados.describeObject(poolName, oid, { namespace, snap, byte, timeoutMs: COPY_TIMEOUT_MS })
  const { pg, acting, actingPrimary: primary } = found
  const upmapped = map.pgToUpmapped(pg)

  const copyOn = (osd: number): Copy => {
    const shard = erasure && (acting.includes(osd) ? acting : upmapped).indexOf(osd)
    const told = found.copies.find((copy) => copy.osd === osd)
    if (!told) return { osd, shard, role: 'away', state: 'down' }
    const { role, state, version, need, size, clone, diskOffset } = told
    return {
      osd,
      shard,
      role: role === 'stray' ? 'incoming' : role,
      state,
      version,
      need,
      size,
      diskOffset,
      clone: snap === 0 ? undefined : clone,
    }
  }
  return {
    epoch: map.epoch,
    hash: found.hash,
    pgNum: pool.pgNum,
    pg: pgIdString(pg),
    seed: pg.seed,
    state: found.copies.find(({ osd }) => osd === primary)?.pgState,
    size: pool.size,
    minSize: pool.minSize,
    erasure,
    crush: crushTrace(map, pool, pg.seed),
    raw: members(map.pgToRaw(pg)),
    upmapped: members(upmapped),
    up: members(found.up),
    acting: members(acting),
    primary,
    copies: [...new Set([...upmapped, ...acting])].filter((osd) => osd !== ITEM_NONE).map(copyOn),
  }
}
