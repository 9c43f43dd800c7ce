// Bit rot on one OSD under load: bits flip at rest, in its block file or its memory store. Every object has a good replica elsewhere, so no
// client may notice and nothing may be lost. At the end, a deep scrub must report exactly the unreadable replicas, and a repair must fix
// all of them.

import { DATA, type SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { pgIdString } from '../../../src/base/mod.ts'
import type { SimRandom } from '../../../src/env/sim/mod.ts'
import { osdOf, shardOf } from '../../../src/osd/core/mod.ts'
import { isMember } from '../../../src/osd/disk/pg-store.ts'
import type { Pg } from '../../../src/osd/pg/pg.ts'
import { DEFAULT_TUNABLES } from '../../../src/store/block/layout.ts'
import type { ObjectKey } from '../../../src/store/mod.ts'
import type { Plan } from '../plan.ts'
import { step } from '../scenario.ts'

/** The offset after the superblock of a block store. */
const DATA_FROM = 16 * 4096
const SCRUB_MS_MAX = 120_000
const PARTS = ['data', 'record', 'omap'] as const

const WITH_ROT: ReadonlySet<string> = new Set(['slowNetwork', 'slowDisk', 'slowLinks', 'clientCrash', 'clocks', 'monitorAway'])
/**
 * Removes the faults that end intervals from the plan, because a good replica of every object must remain. A write that is interrupted by
 * the end of an interval may exist only on the corrupted disk.
 */
export function withRot(plan: Plan): Plan {
  const faults = plan.faults.filter((name) => WITH_ROT.has(name))
  return { ...plan, changePgNum: false, faults: faults.length > 0 ? faults : ['slowNetwork'] }
}

export class BitRot {
  readonly #cluster: SimCluster
  readonly #random: SimRandom
  readonly #store: 'block' | 'memory'
  readonly #victim: number
  /** The number of corruptions injected, and of replicas that the final scrub reported. */
  readonly done = { rotted: 0, named: 0 }

  constructor(cluster: SimCluster, random: SimRandom, store: 'block' | 'memory') {
    this.#cluster = cluster
    this.#random = random
    this.#store = store
    this.#victim = random.pick(cluster.osdIds)
  }

  /** Injects one corruption. */
  rot(): void {
    this.#cluster.onFault?.('rot')
    const random = this.#random
    if (this.#store === 'block') {
      const inode = this.#cluster.world.machine(`osd.${this.#victim}`).storage.files.get(`${DATA}/block`)
      if (inode?.rot(DATA_FROM, random, this.#cluster.logPlace)) this.done.rotted++
      return
    }
    const disk = this.#cluster.memoryDisk(this.#victim)
    const all: [string, ObjectKey][] = []
    for (const [cid, collection] of disk.collections.from()) {
      if (cid !== 'meta') for (const [oid] of collection.from()) if (oid.name !== '' && isMember(oid)) all.push([cid, oid])
    }
    if (all.length === 0) return
    const [cid, oid] = random.pick(all)
    if (disk.rot(cid, oid, random.pick(PARTS))) this.done.rotted++
  }

  /** Runs once all PGs are clean. Injects more corruption, scrubs, compares the report with the actual damage, and repairs. */
  async check(): Promise<void> {
    const { world } = this.#cluster
    for (let i = 0; i < 3; i++) this.rot()
    const rotten = new Set(await world.run(this.#unreadable(), 60_000))
    await this.#scrub('deep-scrub')
    const named = new Set<string>()
    for (const pg of this.#primaries()) {
      const { shard, ...id } = pg.core.pg
      for (const { oid, shards } of pg.scrubber.report?.objects ?? []) {
        for (const { member, errors } of shards) {
          const cid = pgIdString(shard === undefined ? id : { ...id, shard: shardOf(member) })
          if (errors.length > 0) named.add(`osd.${osdOf(member)} ${cid} ${oid.name}@${oid.snap}`)
        }
      }
    }
    this.done.named = named.size
    for (const one of rotten) if (!named.has(one)) this.#cluster.violation(`scrub did not report the damaged ${one}`)
    for (const one of named) if (!rotten.has(one)) this.#cluster.violation(`scrub reported ${one}, which is intact`)
    await this.#scrub('repair')
    const left = await world.run(this.#unreadable(), 60_000)
    if (left.length > 0) this.#cluster.violation(`still unreadable after repair: ${left.join(', ')}`)
    await step(this.#cluster, 'clean cluster after the repair', () => this.#cluster.unconverged === undefined, SCRUB_MS_MAX)
    // A block that a store has restored by itself reaches the disk with the next checkpoint. After an earlier power cut, it is restored again.
    await world.run(world.sleep(DEFAULT_TUNABLES.checkpointIdleMs), 60_000)
  }

  *#primaries(): Generator<Pg> {
    for (const { daemon } of this.#cluster.osds.values()) for (const pg of daemon.pgs.values()) if (pg.core.isPrimary) yield pg
  }
  async #scrub(kind: 'deep-scrub' | 'repair'): Promise<void> {
    for (const pg of this.#primaries()) pg.scrubber.request(kind)
    await step(
      this.#cluster,
      kind,
      () => [...this.#primaries()].every((pg) => pg.scrubber.idle && pg.scrubber.report !== undefined),
      SCRUB_MS_MAX,
    )
  }
  /** Lists the replicas that cannot be read completely, by reading the stores directly. */
  async #unreadable(): Promise<string[]> {
    const found: string[] = []
    for (const [id, { daemon, store }] of this.#cluster.osds) {
      for (const pg of daemon.pgs.values()) {
        if (!pg.core.isActing) continue
        const { objects } = await store.listObjects(pg.cid, { max: 10_000 })
        for (const oid of objects.filter(isMember)) {
          const readAll = async (): Promise<void> => {
            const size = (await store.stat(pg.cid, oid))?.size ?? 0
            await store.getAttrs(pg.cid, oid)
            await store.read(pg.cid, oid, 0, size)
            await store.omapHeader(pg.cid, oid)
            await store.omapRange(pg.cid, oid, { max: 10_000 })
          }
          await readAll().catch(() => found.push(`osd.${id} ${pg.cid} ${oid.name}@${oid.snap}`))
        }
      }
    }
    return found
  }
}
