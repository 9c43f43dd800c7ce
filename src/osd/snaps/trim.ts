// Snapshot trimming on a PG's primary (after Ceph's SnapTrimmer). Clones whose snapshots have all been removed are deleted, a few objects
// at a time. Each deletion is a logged, replicated write that queues with client writes. When the index has no more entries for the removed
// snapshots, the primary logs them as purged. The monitors are notified only after every member has committed that entry.
//
// A PG trims only while it is clean, because its index is then complete. An OSD that is down meanwhile receives the trims through log
// recovery or backfill.
// A purge stays valid even if its log entry is later lost, because the trims before it were durable on all members.
import { differenceOf, type Intervals, intersectionOf, intervalsHave, logFailure, sizeOfIntervals, unionOf } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { planPurged, planTrim } from '../common/write-plan.ts'
import { cloneKey, keyOf, NO_SNAPSHOTS, type ObjectInfo, type ObjectKey } from '../core/mod.ts'
import { clonesOf, unindexedKeys } from '../disk/snap-index.ts'
import { isDamage, repairHeadAndClones } from '../scrub/read-repair.ts'
import type { TrimHost } from './host.ts'

/** The number of index entries that one lookup allows for each skipped object. */
const STUCK_CLONES_MAX = 64

interface TrimTarget {
  readonly head: ObjectKey
  readonly keys: string[]
}

export class SnapTrimmer {
  readonly #pg: TrimHost
  #giveUp: (() => void) | undefined
  #running = false
  /** The objects that are skipped because no member has an intact object info. */
  readonly #stuck = new Set<string>()
  /** The snapshots that are logged as purged, but not yet durably on every member. */
  #purging: Intervals = []

  constructor(pg: TrimHost) {
    this.#pg = pg
  }

  /** Ceph's state name for trimming, or undefined if the trimmer is idle. */
  get state(): 'snaptrim' | 'snaptrim_wait' | 'snaptrim_error' | undefined {
    return this.#running ? 'snaptrim' : this.#giveUp ? 'snaptrim_wait' : this.#stuck.size > 0 ? 'snaptrim_error' : undefined
  }
  /** The pool's removed snapshots that this PG has not purged yet. */
  get #todo(): Intervals {
    return differenceOf(this.#removed, this.#pg.core.info.purgedSnaps)
  }
  get #removed(): Intervals {
    return this.#pg.host.map.pools.get(this.#pg.core.pg.pool)?.removedSnaps ?? []
  }
  get queueLength(): number {
    return sizeOfIntervals(this.#todo)
  }
  /** The pool's removed snapshots that every member of this PG has recorded as purged. */
  get purged(): Intervals {
    const { core } = this.#pg
    if (core.phase !== 'active') return []
    return intersectionOf(this.#removed, differenceOf(core.info.purgedSnaps, this.#purging))
  }

  reset(): void {
    this.#giveUp?.()
    this.#giveUp = undefined
    this.#purging = []
    this.#stuck.clear()
    this.#release()
  }
  /** Retries the skipped objects after a repair. */
  retry(): void {
    this.#stuck.clear()
    this.kick()
  }
  #release(): void {
    if (!this.#running) return
    this.#running = false
    this.#pg.host.snapTrims.release()
  }

  get #mayRun(): boolean {
    const { core, host, removed } = this.#pg
    if (removed || !core.isPrimary || this.#removed.length === 0) return false
    if (core.snapIndexStale || !core.mayOrder || !core.clean || core.missing.size > 0) return false
    return !host.map.hasFlag('nosnaptrim') && this.#todo.length > 0
  }

  /** Starts trimming if there is work and trimming is allowed. */
  kick(): void {
    if (this.#running || this.#giveUp || !this.#mayRun) return
    const pg = this.#pg
    const { interval } = pg
    let granted = false
    const giveUp = pg.host.snapTrims.take(() => {
      granted = true
      this.#giveUp = undefined
      this.#running = true
      pg.publish()
      this.#run(interval).then(
        () => {
          if (interval !== pg.interval) return
          this.#release()
          pg.publish()
          // More snapshots may have been removed during the last lookup.
          if (this.#stuck.size === 0) this.kick()
        },
        (error) => {
          if (interval !== pg.interval) return
          if (typeof error === 'object' && error !== null && 'code' in error) {
            // An object info is damaged. The next read of that object repairs it, and the next tick retries.
            pg.host.log.error({ pg: pg.cid, error: String(error) }, 'snapshot trimming failed')
            this.#release()
          } else pg.host.fatal(error)
        },
      )
    })
    if (granted) return
    this.#giveUp = giveUp
    pg.publish()
  }

  async #run(interval: PgInterval): Promise<void> {
    const pg = this.#pg
    while (interval === pg.interval && this.#mayRun) {
      const todo = this.#todo
      const found = await this.#find(todo)
      if (interval !== pg.interval || !this.#mayRun) return
      if (found.length === 0) {
        // The remaining clones belong to objects that cannot be trimmed now.
        if (this.#stuck.size > 0) return
        await this.#purge(todo, interval)
      } else await Promise.all(found.map((one) => this.#trim(one, interval)))
    }
  }

  /** Returns the next batch of objects to trim from the index. */
  async #find(todo: Intervals): Promise<TrimTarget[]> {
    const { host, cid } = this.#pg
    const max = host.env.rare('osd.one snapshot trimmed') ? 1 : host.options.get('osd_pg_max_concurrent_snap_trims')
    const found = new Map<string, TrimTarget>()
    for (let i = 0; i < todo.length && found.size < max; i += 2) {
      for (const { key, clone } of await clonesOf(host.store, cid, todo[i] as number, todo[i + 1] as number, max + this.#stuckKeys)) {
        const head = { ...clone, snap: 0 }
        if (this.#stuck.has(keyOf(head))) continue
        const known = found.get(keyOf(head))
        if (known) known.keys.push(key)
        else found.set(keyOf(head), { head, keys: [key] })
      }
    }
    return [...found.values()]
  }

  /** The number of index entries to allow for skipped objects. */
  get #stuckKeys(): number {
    return this.#stuck.size * STUCK_CLONES_MAX
  }

  async #trim(found: TrimTarget, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const { head } = found
    try {
      await this.#trimObject(found, interval)
    } catch (error) {
      if (interval !== pg.interval || !isDamage(error)) throw error
      const state = pg.objects.get(head)
      await new Promise<void>((resolve) => state.acquire(true, resolve))
      const repaired = await repairHeadAndClones(pg, head, interval).catch(
        logFailure(pg.host.log, 'cannot repair an object', isDamage, () => interval !== pg.interval),
      )
      if (interval !== pg.interval) return
      state.release(true)
      if (repaired) return
      pg.host.log.error(
        { pg: pg.cid, object: head.name, error: String(error) },
        'cannot trim the snapshots of an object: no OSD has an intact replica',
      )
      this.#stuck.add(keyOf(head))
    }
  }

  async #trimObject({ head, keys }: TrimTarget, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const state = pg.objects.get(head)
    await new Promise<void>((resolve) => state.acquire(true, resolve))
    if (interval !== pg.interval) return
    let durable: Promise<void> | undefined
    try {
      const context = await pg.contextOf(state)
      // Capture the set now. Snapshots that a newer map removes must wait for the next pass, because the object infos of their clones have
      // not been read.
      const removed = unionOf(this.#removed, pg.core.info.purgedSnaps)
      const isRemoved = (snap: number): boolean => intervalsHave(removed, snap)
      const infos = new Map<number, ObjectInfo | undefined>()
      for (const clone of (context.info?.snapshots ?? NO_SNAPSHOTS).clones) {
        if (clone.snaps.some(isRemoved)) infos.set(clone.id, await pg.readObjectInfo(cloneKey(head, clone)))
      }
      if (interval !== pg.interval || !this.#mayRun) return
      const plan = planTrim({ oid: head, context, version: pg.core.nextVersion() }, isRemoved, ({ id }) => infos.get(id))
      if (plan) {
        durable = new Promise<void>((resolve) => pg.writes.submit(interval, state, plan, resolve))
      } else interval.queue([unindexedKeys(pg.cid, keys)])
    } finally {
      if (interval === pg.interval) state.release(true)
    }
    await durable
  }

  async #purge(snaps: Intervals, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    this.#purging = snaps
    const plan = planPurged(pg.core, snaps, pg.host.env.clock.now())
    await new Promise<void>((resolve) => pg.writes.submit(interval, pg.objects.get(plan.oid), plan, resolve))
    this.#purging = []
    pg.publish()
  }
}
