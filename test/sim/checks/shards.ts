// Erasure-coded pools in simulated runs: the pool drawn from a seed, and the check that its shards are consistent once the cluster is
// clean.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import { decodeObjectInfo, OBJECT_INFO_ATTR } from '../../../src/osd/core/object-info.ts'
import { ErasureCode } from '../../../src/osd/ec/codec/reed-solomon.ts'
import { Layout } from '../../../src/osd/ec/stripes.ts'
import type { CollectionId, ObjectKey, ObjectStore } from '../../../src/store/mod.ts'
import { cephClientsOf } from '../clients/ceph-clients.ts'
import { atOneMap, SnapshotCheck } from './invariants.ts'

const SETTLE_MS = 5000

export interface ErasurePlan {
  readonly k: number
  readonly m: number
  readonly osds: number
  /** A small stripe unit yields many stripes from little data. */
  readonly stripeUnit: number
}
export function erasurePlanOf(seed: number): ErasurePlan {
  const random = new SimRandom(seed, 'erasure')
  const [k, m] = random.pick([
    [2, 1],
    [2, 2],
    [2, 2],
    [3, 2],
  ] as const)
  return { k, m, osds: k + m + random.below(2), stripeUnit: random.pick([64, 256, 4096]) }
}

export async function createErasurePool(
  cluster: SimCluster,
  rados: Rados,
  name: string,
  pgNum: number,
  { k, m, stripeUnit }: ErasurePlan,
): Promise<void> {
  const command = async (args: Record<string, unknown>): Promise<void> => {
    const { rc, outs } = await rados.monCommand(args)
    if (rc !== 0) throw new Error(`${JSON.stringify(args)}: ${rc} ${outs}`)
  }
  const profile = [`k=${k}`, `m=${m}`, `stripe_unit=${stripeUnit}`, 'crush-failure-domain=osd']
  await command({ prefix: 'osd erasure-code-profile set', name: 'shards', profile })
  await command({ prefix: 'osd pool create', pool: name, pg_num: pgNum, pool_type: 'erasure', erasure_code_profile: 'shards' })
  // Without it, Ceph's clients may only append whole stripes.
  if (cephClientsOf(cluster)) await command({ prefix: 'osd pool set', pool: name, var: 'allow_ec_overwrites', val: 'true' })
  cluster.pool = { id: (await rados.openPool(name)).poolId, name, pgNum, size: k + m, erasure: true }
}

interface Shard {
  readonly attrs: string
  readonly record: Uint8Array
  readonly data: Uint8Array
}
/** Returns every object of a shard by name, and lists the leftovers: rollback data and partially received objects. */
async function shardOf(
  store: ObjectStore,
  cid: CollectionId,
): Promise<{ objects: Map<string, { oid: ObjectKey; shard: Shard }>; left: string[] }> {
  const objects = new Map<string, { oid: ObjectKey; shard: Shard }>()
  const left: string[] = []
  let after: ObjectKey | undefined
  for (;;) {
    const page = await store.listObjects(cid, { after, max: 100 })
    for (const oid of page.objects) {
      after = oid
      if (oid.name === '') {
        if (oid.namespace !== '') left.push(`rollback data ${oid.namespace}`)
        continue
      }
      const name = `${oid.namespace}/${oid.name}@${oid.snap}`
      if (oid.snap >= 2 ** 52) {
        left.push(`the partially received ${name}`)
        continue
      }
      const size = (await store.stat(cid, oid))?.size ?? 0
      const stored = await store.getAttrs(cid, oid)
      const attrs = [...stored].map(([key, value]) => `${key}=${Buffer.from(value).toString('base64')}`).sort()
      const record = stored.get(OBJECT_INFO_ATTR) ?? new Uint8Array(0)
      objects.set(name, { oid, shard: { attrs: attrs.join(), record, data: await store.read(cid, oid, 0, size) } })
    }
    if (page.end) return { objects, left }
  }
}

/** Checks the shards of every erasure-coded PG: the same objects and attributes, coding chunks that match the data, and no leftovers. */
export async function compareShards(cluster: SimCluster, removed: ReadonlySet<number>): Promise<void> {
  const { map: now } = [...cluster.osds.values()][0]!.daemon
  if (![...now.pools.values()].some(({ dataChunks }) => dataChunks)) return
  // The last writes have only just been acknowledged, and their rollback data is kept a little longer.
  await cluster.world.sleep(SETTLE_MS)
  await atOneMap(cluster, (map, fault) => compareAt(cluster, map, removed, fault))
}
async function compareAt(cluster: SimCluster, map: OSDMap, removed: ReadonlySet<number>, fault: (what: string) => void): Promise<void> {
  for (const pool of map.pools.values()) {
    if (!pool.dataChunks || !pool.codingChunks) continue
    const code = new ErasureCode(pool.dataChunks, pool.codingChunks)
    const layout = new Layout(pool.dataChunks, pool.stripeWidth)
    for (const pg of map.pgsOfPool(pool.id)) {
      const name = `${pg.pool}.${pg.seed.toString(16)}`
      const shards = await Promise.all(
        map.pgToUpActing(pg).acting.map(async (osd, i) => {
          const cid = `${name}s${i}`
          return { osd, cid, ...(await shardOf(cluster.osds.get(osd)!.store, cid)) }
        }),
      )
      const wrong = (what: string): void => fault(`${name}: ${what}`)
      for (const { osd, cid, left } of shards) for (const what of left) wrong(`osd.${osd} has ${what} left over in ${cid}`)
      const names = [...(shards[0]?.objects.keys() ?? [])]
      for (const { osd, objects } of shards) {
        if ([...objects.keys()].join() !== names.join()) wrong(`osd.${osd} has ${[...objects.keys()]}, not ${names}`)
      }
      const check = new SnapshotCheck(removed)
      for (const object of names) {
        const there = shards.flatMap(({ objects }) => objects.get(object) ?? [])
        if (there.length < shards.length) continue
        const { oid, shard } = there[0]!
        const info = decodeObjectInfo(shard.record)
        const size = layout.shardSize(info.size)
        for (const [i, other] of there.entries()) {
          if (other.shard.attrs !== shard.attrs) wrong(`${object} has different attributes on shard ${i}`)
          if (other.shard.data.length !== size)
            wrong(`${object} of ${info.size} bytes has ${other.shard.data.length} on shard ${i}, not ${size}`)
        }
        if (there.some((other) => other.shard.data.length !== size)) continue
        const chunks = there.map((other) => other.shard.data)
        const coding = code.encode(chunks.slice(0, code.k))
        for (const [i, chunk] of coding.entries()) {
          if (Buffer.compare(chunk, chunks[code.k + i]!) !== 0) wrong(`${object}: coding chunk ${i} does not match the data`)
        }
        const whole = new Uint8Array(Math.ceil(info.size / layout.width) * layout.width)
        layout.join(new Map(chunks.slice(0, code.k).map((chunk, i) => [i, chunk])), 0, whole, 0)
        if (whole.subarray(info.size).some((byte) => byte !== 0)) wrong(`${object} is not padded with zeros`)
        check.take(oid, info, whole.subarray(0, info.size), info.size)
      }
      check.end()
      for (const found of check.faults) wrong(found)
      for (const { osd, cid } of shards) {
        const { objects, bytes } = cluster.osds.get(osd)!.daemon.pgs.get(cid)!.core.info
        if (objects !== check.stats.objects || bytes !== check.stats.bytes)
          wrong(
            `osd.${osd} counts ${objects} objects and ${bytes} bytes in ${cid}, but the shards hold ${check.stats.objects} and ${check.stats.bytes}`,
          )
      }
    }
  }
}
