// Keeps a PG's list of unreadable objects (core/unreadable.ts) true, on its primary. An entry is removed only after a comparison of the
// object's replicas under its lock: by a read repair, by a scrub, or by a check here. An entry is checked after a write to its object and
// in each new interval, so a crash between a write and its check leaves no stale entry.
// An object in LOSS_NAMESPACE stands for data that a client has found missing. It is listed for as long as it exists.
import { LOSS_NAMESPACE, SepiolaError } from '../../base/mod.ts'
import { withDeadline } from '../../env/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import type { WritePlan } from '../common/write-plan.ts'
import {
  cloneKey,
  countErrors,
  infoOf,
  keyOf,
  LogOp,
  type ObjectKey,
  type ObjectVerdict,
  type ScrubHistory,
  type UnreadableObject,
  withinLimits,
  withUnreadable,
} from '../core/mod.ts'
import { compareStoredObject } from './compare-object.ts'
import { damagedRange } from './damaged-range.ts'
import { SharedLocks } from './gate.ts'
import type { RepairHost } from './host.ts'

/** The least time between two checks of an object, so that a stream of writes to a damaged object does not cause a stream of reads. */
const CHECK_PERIOD_MS = 1000

const isSame = (a: UnreadableObject, b: UnreadableObject): boolean =>
  a.offset === b.offset && a.length === b.length && a.shallowErrors === b.shallowErrors && a.deepErrors === b.deepErrors

const isLoss = ({ namespace, snap }: ObjectKey): boolean => namespace === LOSS_NAMESPACE && snap === 0
const withoutErrors = (oid: ObjectKey): UnreadableObject => ({ oid, offset: 0, length: 0, shallowErrors: 0, deepErrors: 0 })

export class UnreadableObjects {
  readonly #pg: RepairHost
  /** The list by `keyOf`, and the entries that it was built from. */
  #index: { readonly of: readonly UnreadableObject[]; readonly byKey: ReadonlyMap<string, UnreadableObject> } | undefined
  /** The objects to check. Undefined until the PG can serve reads in this interval. */
  #due: Map<string, ObjectKey> | undefined
  /** When each object was last checked, for as long as that delays its next check. */
  readonly #checkedMs = new Map<string, number>()
  /** The objects that are checked once although they are not listed, with the promise for the end of that check. */
  readonly #suspects = new Map<string, { readonly oid: ObjectKey; readonly checked: PromiseWithResolvers<void> }>()
  /** The listed objects that a write of this interval has deleted, until their entries change. */
  readonly #deleted = new Set<string>()
  #isChecking = false
  /** The number of times that an object was left out of a full list. */
  overflows = 0

  constructor(pg: RepairHost) {
    this.#pg = pg
  }
  reset(): void {
    this.#due = undefined
    this.#checkedMs.clear()
    this.#deleted.clear()
    this.#isChecking = false
  }

  get #history(): ScrubHistory {
    return this.#pg.core.info.history.scrub
  }
  get #listed(): ReadonlyMap<string, UnreadableObject> {
    const { unreadable } = this.#history
    if (this.#index?.of !== unreadable) this.#index = { of: unreadable, byKey: new Map(unreadable.map((one) => [keyOf(one.oid), one])) }
    return this.#index.byKey
  }
  has(oid: ObjectKey): boolean {
    return this.#listed.has(keyOf(oid))
  }

  /** The entries that clients see. A deleted object is left out immediately, because its check can be seconds away. */
  get visible(): UnreadableObject[] {
    return this.#history.unreadable.filter(({ oid }) => !this.#deleted.has(keyOf(oid)))
  }

  /** Records that a read found no intact replica. Resolves when the entry is durable on this OSD. */
  async add(verdict: ObjectVerdict, interval: PgInterval): Promise<void> {
    if (!this.has(verdict.oid)) await this.#record([verdict], [], false, interval)
    await new Promise<void>((resolve) => this.#pg.whenDurable(resolve))
  }
  /** Records that damage keeps a shard from being rebuilt. The object is checked once recovery has succeeded. */
  addUnrecoverable(oid: ObjectKey, interval: PgInterval): void {
    if (this.has(oid)) return
    this.#change([withoutErrors(oid)], [], interval)
    this.#due?.set(keyOf(oid), oid)
  }
  /** Lists an object if it turns out to be unreadable. Resolves when it has been checked, in this or a later interval. */
  suspect(oid: ObjectKey): Promise<void> {
    const suspect = this.#suspects.get(keyOf(oid)) ?? { oid, checked: Promise.withResolvers<void>() }
    this.#suspects.set(keyOf(oid), suspect)
    this.#due?.set(keyOf(oid), oid)
    return suspect.checked.promise
  }
  /** Called when the PG becomes active. The health would be OK until the next tick, although the suspects may be unreadable. */
  checkSuspectsSoon(): void {
    if (this.#suspects.size > 0) this.#pg.host.env.timers.soon(() => this.tick())
  }
  /** Records that an object has an intact replica, or no longer exists. */
  remove(oid: ObjectKey, interval: PgInterval): void {
    if (this.has(oid)) this.#change([], [oid], interval)
  }
  /**
   * Records the result of a scrub of one chunk. @param isScrubbed whether the scrub has read all of an object.
   * @returns the verdicts whose errors the list does not count.
   */
  async noteScrub(
    verdicts: readonly ObjectVerdict[],
    isScrubbed: (oid: ObjectKey) => boolean,
    objects: readonly { readonly oid: ObjectKey }[],
    interval: PgInterval,
  ): Promise<ObjectVerdict[]> {
    for (const { oid } of objects) if (isLoss(oid) && !this.has(oid)) this.#dueNow().set(keyOf(oid), oid)
    // An ambiguous object may be the remains of a deletion, which the end of a repair decides.
    const unreadable = new Set(verdicts.filter((verdict) => this.#isUnreadable(verdict) && !(verdict.doubtful && verdict.info)))
    await this.#record(
      [...unreadable],
      this.#history.unreadable.map(({ oid }) => oid).filter((oid) => isScrubbed(oid) && !isLoss(oid)),
      true,
      interval,
    )
    return verdicts.filter((verdict) => !unreadable.has(verdict) || !this.has(verdict.oid))
  }

  #isUnreadable({ removed, shards }: ObjectVerdict): boolean {
    return !removed && shards.filter(({ errors }) => errors.length === 0).length < (this.#pg.core.dataChunks ?? 1)
  }
  /** @param intact the objects to drop, unless they have a verdict. @param isScrub whether the errors count as scrub errors. */
  async #record(verdicts: readonly ObjectVerdict[], intact: readonly ObjectKey[], isScrub: boolean, interval: PgInterval): Promise<void> {
    const entries: UnreadableObject[] = []
    for (const verdict of verdicts) {
      const { oid } = verdict
      const known = this.#listed.get(keyOf(oid))
      const counted = { shallow: known?.shallowErrors ?? 0, deep: known?.deepErrors ?? 0 }
      const { shallow, deep } = isScrub ? countErrors(verdict) : counted
      const range = (await this.#rangeOf(verdict)) ?? { offset: 0, length: 0 }
      if (interval !== this.#pg.interval) return
      entries.push({ oid, ...range, shallowErrors: shallow, deepErrors: deep })
    }
    this.#change(entries, intact, interval)
  }
  /** Returns the range if only data is damaged. The ranges of shards do not correspond to ranges of the object. */
  async #rangeOf({ oid, shards }: ObjectVerdict): Promise<{ offset: number; length: number } | undefined> {
    const { core, host, cid } = this.#pg
    const { copy, errors = [] } = shards.find(({ member }) => member === core.whoami) ?? {}
    if (this.#pg.shards || errors.join() !== 'read_error' || copy?.omapDigest === undefined) return undefined
    return damagedRange((offset, length) => host.store.read(cid, oid, offset, length), copy.size)
  }
  #change(entries: readonly UnreadableObject[], intact: readonly ObjectKey[], interval: PgInterval): void {
    if (entries.length + intact.length === 0) return
    const history = this.#history
    for (const oid of [...entries.map((entry) => entry.oid), ...intact]) this.#deleted.delete(keyOf(oid))
    const dropped = new Set(intact.map(keyOf))
    const byKey = new Map(this.#listed)
    for (const entry of entries) {
      dropped.delete(keyOf(entry.oid))
      byKey.set(keyOf(entry.oid), entry)
    }
    for (const key of dropped) byKey.delete(key)
    const kept = withinLimits([...byKey.values()])
    const isOver = kept.length < byKey.size
    if (isOver) this.overflows++
    const isKnown = (entry: UnreadableObject, i: number): boolean => {
      const was = history.unreadable[i]
      return was !== undefined && keyOf(was.oid) === keyOf(entry.oid) && isSame(was, entry)
    }
    if (kept.length === history.unreadable.length && kept.every(isKnown) && (history.unreadableOverflow || !isOver)) return
    interval.run(this.#pg.core.noteScrub({ ...withUnreadable(history, kept), unreadableOverflow: history.unreadableOverflow || isOver }))
  }

  /** Schedules a check of the listed objects that a submitted write changes. */
  noteWrite({ oid, before, entry }: WritePlan): void {
    if (this.#history.unreadable.length === 0 && !isLoss(oid)) return
    const listed = [{ oid, op: entry.op }, ...before].filter((one) => this.has(one.oid) || isLoss(one.oid))
    for (const one of listed) {
      const key = keyOf(one.oid)
      this.#dueNow().set(key, one.oid)
      if (one.op === LogOp.delete) this.#deleted.add(key)
      else this.#deleted.delete(key)
    }
    if (listed.length > 0) this.#pg.host.env.timers.soon(() => this.tick())
  }

  #dueNow(): Map<string, ObjectKey> {
    this.#due ??= new Map([...this.#history.unreadable, ...this.#suspects.values()].map(({ oid }) => [keyOf(oid), oid]))
    return this.#due
  }

  /** Starts the checks that are due. Called once per second. */
  tick(): void {
    const pg = this.#pg
    const { core, interval } = pg
    if (this.#isChecking || pg.removed || !core.isPrimary || !core.isReadable()) return
    const due = this.#dueNow()
    if (due.size === 0) return
    this.#isChecking = true
    this.#checkAll(due, interval).then(
      () => {
        if (interval === pg.interval) this.#isChecking = false
      },
      (error: unknown) => {
        if (interval !== pg.interval) return
        this.#isChecking = false
        if (error instanceof SepiolaError) pg.host.log.warn({ pg: pg.cid, error: String(error) }, 'cannot check an unreadable object')
        else pg.host.fatal(error)
      },
    )
  }
  async #checkAll(due: Map<string, ObjectKey>, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const { core } = pg
    const { clock, timers } = pg.host.env
    for (const [key, atMs] of this.#checkedMs) if (clock.monotonic() - atMs >= CHECK_PERIOD_MS) this.#checkedMs.delete(key)
    for (const [key, oid] of due) {
      if (this.#checkedMs.has(key) || !core.isEverywhere(oid)) continue
      this.#checkedMs.set(key, clock.monotonic())
      const head = pg.objects.get({ ...oid, snap: 0 })
      const lock = new SharedLocks([head])
      try {
        // A backfill keeps the lock of a damaged object, which must not hold up the other checks.
        const held = lock.held.then(() => true)
        const isHeld = await withDeadline(timers, { ms: CHECK_PERIOD_MS }, held)
        if (isHeld && interval === pg.interval && due.delete(key)) await this.#check(oid, interval)
      } finally {
        if (interval === pg.interval) lock.release()
      }
      if (interval !== pg.interval) return
    }
  }
  /** Checks a listed object whose lock is held. If a head has become readable, a clone may have inherited its damaged blocks. */
  async #check(oid: ObjectKey, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const bad: ObjectVerdict[] = []
    const compare = async (one: ObjectKey) => {
      const { verdict, copies } = await compareStoredObject(pg, one, interval)
      if (verdict && this.#isUnreadable(verdict)) bad.push(verdict)
      return verdict ? verdict.info : infoOf(copies?.get(pg.core.whoami))
    }
    const info = await compare(oid)
    for (const clone of bad.length === 0 ? (info?.snapshots?.clones ?? []) : []) {
      const key = cloneKey(oid, clone)
      if (interval === pg.interval && !pg.core.missing.has(key)) await compare(key)
    }
    if (interval !== pg.interval) return
    if (bad.length === 0 && isLoss(oid) && info && !info.whiteout) this.#change([withoutErrors(oid)], [], interval)
    else await this.#record(bad, [oid], false, interval)
    const suspect = interval === pg.interval && this.#suspects.get(keyOf(oid))
    if (suspect && this.#suspects.delete(keyOf(oid))) pg.whenDurable(suspect.checked.resolve)
  }
}
