// The invariants that must hold under any fault. They are checked during the run and after the cluster has converged.

import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { compareBytes } from '../../../src/base/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import { CopyDoubt } from '../../../src/osd/core/mod.ts'
import { decodeObjectInfo, OBJECT_INFO_ATTR, type ObjectInfo } from '../../../src/osd/core/object-info.ts'
import { clonedBytes } from '../../../src/osd/core/snapset.ts'
import type { CollectionId, ObjectKey, ObjectStore } from '../../../src/store/mod.ts'
import { logFault } from './end-checks.ts'

/** Records the leaders, primaries and maps seen so far, and reports any later state that contradicts them. */
export class Watch {
  readonly #cluster: SimCluster
  readonly #leaders = new Map<number, string>()
  readonly #primaries = new Map<string, number>()
  readonly #maps = new Map<number, { hash: string; who: string }>()
  readonly #seen = new Map<string, number>()
  /** The head of each log at its last check. */
  readonly #heads = new Map<string, object>()
  /** The newest OSDMap epoch seen, which shows that the run made progress. */
  newestEpoch = 0

  constructor(cluster: SimCluster) {
    this.#cluster = cluster
  }

  look(): void {
    const { monitors, osds } = this.#cluster
    for (const [name, { isLeader, electionEpoch }] of monitors) if (isLeader) this.#leads(name, electionEpoch)
    for (const [id, osd] of osds) {
      for (const pg of osd.daemon.pgs.values()) {
        if (pg.core.isPrimary && pg.core.phase === 'active') this.#isPrimary(id, pg.cid, pg.core.info.history.sameIntervalSince)
        // A block file that was cut short has lost data but no records, so its replicas are only unchecked.
        const expected = `osd.${id}` === this.#cluster.rotten ? CopyDoubt.unchecked : CopyDoubt.none
        if (pg.core.info.doubt > expected && !this.#cluster.mayLoseRecords)
          this.#cluster.violation(`osd.${id} unexpectedly reports lost records of ${pg.cid}: ${osd.daemon.lostRecords.why}`)
      }
      for (const pg of osd.daemon.pgs.values()) {
        const head = pg.core.log.head
        const key = `osd.${id} ${pg.cid}`
        if (pg.removed || this.#heads.get(key) === head) continue
        this.#heads.set(key, head)
        const fault = logFault(pg)
        if (fault) this.#cluster.violation(`the log of ${key} is inconsistent: ${fault}`)
      }
      if (osd.daemon.epoch > 0 && this.#seen.get(`osd.${id}`) !== osd.daemon.epoch) {
        this.#seen.set(`osd.${id}`, osd.daemon.epoch)
        this.hasMap(`osd.${id}`, osd.daemon.map)
      }
    }
  }
  #leads(name: string, epoch: number): void {
    const known = this.#leaders.get(epoch)
    if (known !== undefined && known !== name) this.#cluster.violation(`mon.${known} and mon.${name} both lead election epoch ${epoch}`)
    this.#leaders.set(epoch, name)
  }
  #isPrimary(osd: number, pg: string, interval: number): void {
    const key = `${pg} since ${interval}`
    const known = this.#primaries.get(key)
    if (known !== undefined && known !== osd) this.#cluster.violation(`osd.${known} and osd.${osd} are both active primaries of ${key}`)
    this.#primaries.set(key, osd)
  }
  hasMap(who: string, map: OSDMap): void {
    const hash = Buffer.from(map.encode()).toString('base64')
    const known = this.#maps.get(map.epoch)
    if (known && known.hash !== hash) this.#cluster.violation(`${known.who} and ${who} have different OSDMaps of epoch ${map.epoch}`)
    if (!known) this.#maps.set(map.epoch, { hash, who })
    this.newestEpoch = Math.max(this.newestEpoch, map.epoch)
  }
}

const LINE_CHARS_MAX = 600

interface Copy {
  readonly text: string
  /** Counted as in Ceph: existing heads and clones, and their bytes, with the bytes that clones share counted once. */
  readonly stats: { readonly objects: number; readonly bytes: number }
  /** The inconsistencies within this replica. */
  readonly faults: readonly string[]
}

/** Checks that each head lists exactly the clones that exist, and that no clone belongs to a removed snapshot. */
export class SnapshotCheck {
  readonly faults: string[] = []
  readonly stats = { objects: 0, bytes: 0 }
  readonly #removed: ReadonlySet<number>
  #clones: { oid: ObjectKey; info: ObjectInfo; size: number; data: Uint8Array }[] = []

  constructor(removed: ReadonlySet<number>) {
    this.#removed = removed
  }
  /** Must be called in listing order, in which a head follows its clones. */
  take(oid: ObjectKey, info: ObjectInfo, data: Uint8Array, size: number): void {
    if (size !== info.size) this.faults.push(`${oid.name}@${oid.snap} has ${size} bytes, but its object info records ${info.size}`)
    if (oid.snap !== 0) {
      this.#clones.push({ oid, info, size, data })
      return
    }
    const set = info.snapshots ?? { seq: 0, clones: [] }
    const there = this.#clones.map((c) => `${c.oid.name}@${c.oid.snap} of ${c.info.snaps} ${c.size}`).join(', ')
    const named = set.clones.map((c) => `${oid.name}@${c.id} of ${c.snaps} ${c.size}`).join(', ')
    if (there !== named) this.faults.push(`${oid.name} lists the clones (${named}), but the store has (${there})`)
    if (info.whiteout && set.clones.length === 0) this.faults.push(`${oid.name} is a whiteout without clones`)
    for (const snap of set.clones.flatMap((clone) => clone.snaps)) {
      if (this.#removed.has(snap)) this.faults.push(`${oid.name} has a clone of snapshot ${snap}, which was removed`)
    }
    for (const [i, { id, overlap }] of set.clones.entries()) {
      const [mine, newer] = [this.#clones[i]?.data, this.#clones[i + 1]?.data ?? data]
      for (let k = 0; k < overlap.length; k += 2) {
        const [from, to] = [overlap[k] as number, (overlap[k] as number) + (overlap[k + 1] as number)]
        if (!mine || compareBytes(mine.subarray(from, to), newer.subarray(from, to)) !== 0)
          this.faults.push(`${oid.name}@${id} differs from the next newer version in its overlap ${from}..${to}`)
      }
    }
    this.stats.objects += set.clones.length + (info.whiteout ? 0 : 1)
    this.stats.bytes += clonedBytes(set) + (info.whiteout ? 0 : size)
    this.#clones = []
  }
  end(): void {
    for (const { oid } of this.#clones) this.faults.push(`${oid.name}@${oid.snap} has no head`)
  }
}

async function copyOf(store: ObjectStore, cid: CollectionId, removed: ReadonlySet<number>): Promise<Copy> {
  const lines: string[] = []
  const check = new SnapshotCheck(removed)
  let after: ObjectKey | undefined
  for (;;) {
    const { objects, end } = await store.listObjects(cid, { after, max: 100 })
    for (const oid of objects) {
      after = oid
      if (oid.name === '') continue // the PG's own record
      if (oid.snap >= 2 ** 52) {
        lines.push(`${oid.name} snap ${oid.snap}: left over`)
        continue
      }
      const size = (await store.stat(cid, oid))?.size ?? -1
      const bytes = await store.read(cid, oid, 0, size)
      const data = Buffer.from(bytes).toString('base64')
      const stored = await store.getAttrs(cid, oid)
      check.take(oid, decodeObjectInfo(stored.get(OBJECT_INFO_ATTR) ?? new Uint8Array(0)), bytes, size)
      const attrs = [...stored].map(([k, v]) => `${k}=${Buffer.from(v).toString('base64')}`).sort()
      const { pairs } = await store.omapRange(cid, oid, { max: 10_000 })
      const omap = pairs.map(([k, v]) => `${k}=${Buffer.from(v).toString('base64')}`)
      const header = await store.omapHeader(cid, oid)
      lines.push(
        `${oid.namespace}/${oid.name}@${oid.snap} ${size} ${data} [${attrs}] {${omap}} ${header ? Buffer.from(header).toString('base64') : ''}`,
      )
    }
    if (!end) continue
    check.end()
    return { text: lines.join('\n'), stats: check.stats, faults: check.faults }
  }
}

/**
 * Runs a comparison of the OSDs' contents under one map. If it fails and a newer map has arrived, data may have moved, so it runs again.
 */
export async function atOneMap(cluster: SimCluster, compare: (map: OSDMap, fault: (what: string) => void) => Promise<void>): Promise<void> {
  const newest = (): OSDMap => [...cluster.osds.values()].map(({ daemon }) => daemon.map).reduce((a, b) => (b.epoch > a.epoch ? b : a))
  for (;;) {
    while (cluster.unconverged !== undefined) await cluster.world.sleep(100)
    const map = newest()
    const faults: string[] = []
    try {
      await compare(map, (what) => faults.push(what))
    } catch (error) {
      faults.push((error as Error).stack ?? String(error))
    }
    if (faults.length > 0 && newest().epoch !== map.epoch) continue
    for (const fault of faults) cluster.violation(fault)
    return
  }
}

/**
 * Compares all replicas of every PG byte for byte (data, xattrs, omap, clones), reading the stores directly. `removed` holds the removed
 * snapshots.
 */
export const compareReplicas = (cluster: SimCluster, removed: ReadonlySet<number>): Promise<void> =>
  atOneMap(cluster, async (map, fault) => {
    for (const pool of map.pools.values()) {
      if (pool.dataChunks) continue // compareShards
      for (const pg of map.pgsOfPool(pool.id)) {
        const cid = `${pg.pool}.${pg.seed.toString(16)}`
        let first: { osd: number; copy: Copy } | undefined
        for (const osd of map.pgToUpActing(pg).acting) {
          const { store, daemon } = cluster.osds.get(osd)!
          const copy = await copyOf(store, cid, removed)
          for (const found of copy.faults) fault(`osd.${osd}'s replica of ${cid}: ${found}`)
          const { objects: counted, bytes } = daemon.pgs.get(cid)!.core.info
          if (counted !== copy.stats.objects || bytes !== copy.stats.bytes) {
            fault(
              `osd.${osd} counts ${counted} objects and ${bytes} bytes in ${cid}, but stores ${copy.stats.objects} and ${copy.stats.bytes}`,
            )
          }
          if (first && first.copy.text !== copy.text) {
            const [one, other] = [first.copy, copy].map(({ text }) => text.split('\n')) as [string[], string[]]
            const alone = (lines: string[], others: string[]): string =>
              lines
                .filter((line) => !others.includes(line))
                .map((line) => line.slice(0, LINE_CHARS_MAX))
                .join('\n')
            fault(`replicas of ${cid} differ:\nosd.${first.osd}:\n${alone(one, other)}\nosd.${osd}:\n${alone(other, one)}`)
          }
          first ??= { osd, copy }
        }
      }
    }
  })
