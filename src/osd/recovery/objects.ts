// Log recovery: objects that the log names are brought to the primary first, then to the members that lack them. What somebody waits for
// begins at once, whatever else goes on; the rest in the order of the missing sets, as many at a time as the OSD's pace allows.
import { ZERO_VERSION } from '../../base/mod.ts'
import { keyOf, type ObjectKey } from '../core/mod.ts'
import { isDamage } from '../scrub/read-repair.ts'
import type { ObjectCopier } from './copier.ts'
import type { RecoveryHost } from './host.ts'
import { unreadable } from './pull.ts'

/** So often strays are searched again for what nobody has. */
const UNFOUND_RETRY_MS = 2000

export class ObjectRecovery {
  readonly #pg: RecoveryHost
  readonly #copier: ObjectCopier
  /** Something has been finished, or may be begun. */
  readonly #advanced: () => void
  /** Asks those who might have what nobody is known to have. */
  readonly #search: () => void
  /** Who waits for an object to be whole everywhere. */
  readonly #waiters = new Map<string, { readonly oid: ObjectKey; readonly resolve: (() => void)[] }>()
  readonly #urgent: ObjectKey[] = []
  readonly #inProgress = new Set<string>()
  /** Tried, and no source: not again before the next search. */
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

  /** Objects are under way, or could be. */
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

  /** Resolves once the object is on every member that should have it; it goes before others. Never, if the interval ends first. */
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
  /** What was missing is not wanted any more: whoever waited for it goes on. */
  settled(oid: ObjectKey): void {
    const key = keyOf(oid)
    this.#unfound.delete(key)
    const waiting = this.#waiters.get(key)
    if (!waiting || this.#inProgress.has(key)) return
    this.#waiters.delete(key)
    for (const resolve of waiting.resolve) resolve()
  }
  /** Objects that had no source may have one now. */
  searchAgain(): void {
    for (const [key, oid] of this.#unfound) if (this.#waiters.has(key)) this.#urgent.push(oid)
    this.#unfound.clear()
  }

  /** Begins what somebody waits for: that needs neither leave nor a slot, for it is bounded by what clients have in flight. */
  kickUrgent(): void {
    for (let oid = this.#urgent.shift(); oid; oid = this.#urgent.shift()) if (this.#isStartable(oid)) this.#begin(oid, false)
  }
  /** Begins as many of the others as there are slots. */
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
          // The slot was kept for us: give it back and take it in the ordinary way.
          host.recoverySlots.release(true)
          this.#advanced()
        })
        // A pause may have ended between the two questions.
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
        pg.run(pg.core.recoveryAdvanced())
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
    pg.host.log.warn({ pg: pg.cid, object: oid.name }, 'object unfound: no copy that is up has it')
    pg.publish()
    if (this.#retry) return
    this.#search()
    this.#retry = pg.host.env.timers.after(UNFOUND_RETRY_MS, () => {
      this.#retry = undefined
      this.searchAgain()
      this.#advanced()
    })
  }

  /** False: no source has it. */
  async #recoverObject(oid: ObjectKey, interval: object): Promise<boolean> {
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
      // Our own copy is damaged: it has to come from another first.
      core.missing.set(unreadable(oid, need))
      pg.objects.forget(oid)
      pg.persist()
      return core.sourcesOf(oid, need).length > 0 ? this.#recoverObject(oid, interval) : false
    }
    if (interval !== pg.interval) return false
    if (!given) return false
    for (const osd of members) core.objectRecovered(osd, oid)
    return true
  }
}
