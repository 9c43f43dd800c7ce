// Log-based recovery. Each missing object is recovered on the primary first, and then on the other members that lack it. An object that an
// operation is waiting for starts immediately. The rest follow in the order of the missing sets, as concurrently as the OSD's recovery pace
// allows.
// A write cannot bypass the recovery of its object: the push would then need the object's lock, which the writer holds.
import { ZERO_VERSION } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { keyOf, type ObjectKey } from '../core/mod.ts'
import { isDamage } from '../scrub/read-repair.ts'
import type { ObjectCopier } from './copier.ts'
import type { RecoveryHost } from './host.ts'
import { unreadable } from './pull.ts'

/** The interval between searches for unfound objects. */
const UNFOUND_RETRY_MS = 2000

export class ObjectRecovery {
  readonly #pg: RecoveryHost
  readonly #copier: ObjectCopier
  /** Called when an object has finished or another can start. */
  readonly #advanced: () => void
  /** Queries the OSDs that may have unfound objects. */
  readonly #search: () => void
  /** The callers that are waiting for an object to be recovered on all members. */
  readonly #waiters = new Map<string, { readonly oid: ObjectKey; readonly resolve: (() => void)[] }>()
  readonly #urgent: ObjectKey[] = []
  readonly #inProgress = new Set<string>()
  /** Objects for which no source was found. They are not retried before the next search. */
  readonly #unfound = new Map<string, ObjectKey>()
  #slots = 0
  #asking: (() => void) | undefined
  #retry: { cancel(): void } | undefined

  constructor(pg: RecoveryHost, copier: ObjectCopier, advanced: () => void, search: () => void) {
    this.#pg = pg
    this.#copier = copier
    this.#advanced = advanced
    this.#search = search
  }

  /** Whether any object is being recovered or could be started. */
  get hasWork(): boolean {
    return this.#inProgress.size > 0 || this.#next() !== undefined
  }

  reset(): void {
    const { host } = this.#pg
    this.#waiters.clear()
    this.#urgent.length = 0
    this.#inProgress.clear()
    this.#unfound.clear()
    this.#asking?.()
    this.#asking = undefined
    for (; this.#slots > 0; this.#slots--) host.recoverySlots.release()
    this.#retry?.cancel()
    this.#retry = undefined
  }

  /** Recovers an object with priority. Resolves when every member that should have it does. Never resolves if the interval ends first. */
  recovered(oid: ObjectKey): Promise<void> {
    const key = keyOf(oid)
    return new Promise((resolve) => {
      const waiting = this.#waiters.get(key)
      if (waiting) waiting.resolve.push(resolve)
      else {
        this.#waiters.set(key, { oid, resolve: [resolve] })
        this.#urgent.push(oid)
      }
      this.#advanced()
    })
  }
  /** Wakes the waiters of an object that no longer needs recovery. */
  settled(oid: ObjectKey): void {
    const key = keyOf(oid)
    this.#unfound.delete(key)
    const waiting = this.#waiters.get(key)
    if (!waiting || this.#inProgress.has(key)) return
    this.#waiters.delete(key)
    for (const resolve of waiting.resolve) resolve()
  }
  /** Makes unfound objects eligible again, because they may have a source now. */
  searchAgain(): void {
    for (const [key, oid] of this.#unfound) if (this.#waiters.has(key)) this.#urgent.push(oid)
    this.#unfound.clear()
  }

  /**
   * Starts the objects that operations are waiting for. They need neither a reservation nor a slot, because the client throttle bounds
   * their number.
   */
  kickUrgent(): void {
    for (let oid = this.#urgent.shift(); oid; oid = this.#urgent.shift()) if (this.#isStartable(oid)) this.#begin(oid, false)
  }
  /** Starts as many other objects as there are free slots. */
  kick(): void {
    const { host } = this.#pg
    while (!this.#asking) {
      const next = this.#next()
      if (!next) return
      if (!host.recoverySlots.tryTake()) {
        let isGranted = false
        const giveUp = host.recoverySlots.take(() => {
          isGranted = true
          this.#asking = undefined
          // Release the granted slot, so that the loop above can take it in the usual way.
          host.recoverySlots.release(true)
          this.#advanced()
        })
        // The slot may have been granted synchronously, if a pause ended after `tryTake`.
        if (!isGranted) this.#asking = giveUp
        return
      }
      this.#slots++
      this.#begin(next, true)
    }
  }

  #isStartable(oid: ObjectKey): boolean {
    const key = keyOf(oid)
    return !this.#inProgress.has(key) && !this.#unfound.has(key)
  }
  #next(): ObjectKey | undefined {
    const { core } = this.#pg
    for (const item of core.missing.values()) if (this.#isStartable(item.oid)) return item.oid
    for (const osd of core.actingBackfill) {
      const missing = core.peerMissing.get(osd)
      if (missing) for (const item of missing.values()) if (this.#isStartable(item.oid)) return item.oid
    }
    return undefined
  }

  #begin(oid: ObjectKey, slot: boolean): void {
    const pg = this.#pg
    const key = keyOf(oid)
    const { interval } = pg
    this.#inProgress.add(key)
    this.#recoverObject(oid, interval).then(
      (found) => {
        if (interval !== pg.interval) return
        this.#inProgress.delete(key)
        if (slot) {
          this.#slots--
          pg.host.recoverySlots.release()
        }
        if (found) {
          const waiting = this.#waiters.get(key)
          this.#waiters.delete(key)
          for (const resolve of waiting?.resolve ?? []) resolve()
          pg.countRecovered({ objects: 1 })
        } else this.#notFound(oid)
        if (!pg.core.needsRecovery) pg.publish()
        interval.run(pg.core.recoveryAdvanced())
        this.#advanced()
      },
      (error) => {
        if (interval === pg.interval) pg.host.fatal(error)
      },
    )
  }

  #notFound(oid: ObjectKey): void {
    const pg = this.#pg
    this.#unfound.set(keyOf(oid), oid)
    pg.host.log.warn({ pg: pg.cid, object: oid.name }, 'object unfound: no OSD that is up has the required version')
    pg.publish()
    if (this.#retry) return
    this.#search()
    this.#retry = pg.host.env.timers.after(UNFOUND_RETRY_MS, () => {
      this.#retry = undefined
      this.searchAgain()
      this.#advanced()
    })
  }

  /** Returns false if no source has the object. */
  async #recoverObject(oid: ObjectKey, interval: PgInterval): Promise<boolean> {
    const pg = this.#pg
    const { core } = pg
    const item = core.missing.get(oid)
    if (item) {
      const found = await this.#copier.obtain(oid, item.need, interval)
      if (interval !== pg.interval) return false
      if (!found) return !core.missing.has(oid)
      core.objectRecovered(core.whoami, oid)
      pg.objects.forget(oid)
    }
    const members = core.missingOn(oid)
    if (members.length === 0) return true
    const need = core.peerMissing.get(members[0] as number)?.get(oid)?.need ?? ZERO_VERSION
    let given: boolean
    try {
      given = await this.#copier.give(members, oid, need, interval, false)
    } catch (error) {
      if (interval !== pg.interval || !isDamage(error)) throw error
      // The local replica is damaged and must be recovered from another OSD first.
      core.missing.set(unreadable(oid, need))
      pg.objects.forget(oid)
      interval.persist()
      return core.sourcesOf(oid, need).length > 0 ? this.#recoverObject(oid, interval) : false
    }
    if (interval !== pg.interval) return false
    if (!given) return false
    for (const osd of members) core.objectRecovered(osd, oid)
    return true
  }
}
