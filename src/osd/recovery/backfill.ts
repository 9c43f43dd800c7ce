// Backfill, for replicas that the log cannot bring up to date. Objects are copied one by one in listing order, and the target persists a
// cursor. The target applies writes to objects up to the cursor, and only logs writes to later objects. Objects written within the current
// window are added to the window. A backfill can stop between two objects and resume there, because the target is complete up to the last
// object sent.
// The cursor never falls between an object and its clones, so no write is partly applied on a target.
import type { MessageBody } from '../../../proto/mod.ts'
import { compareEversion, ZERO_VERSION } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { cloneKey, compareObjects, isBackfilled, keyOf, type ObjectKey, objectFromPb, versionFromPb } from '../core/mod.ts'
import { runWithRepair } from '../scrub/read-repair.ts'
import type { ObjectCopier } from './copier.ts'
import type { PendingReplies } from './exchange.ts'
import type { RecoveryHost } from './host.ts'
import { headOf, listOwn, SCAN_MAX, type ScanEntry } from './scan.ts'

/** The maximum number of objects in flight per PG. The OSD's recovery pace may lower it. */
const BACKFILL_PARALLEL = 4

interface Run {
  readonly target: number
  window: ObjectKey[]
  windowEnd: ObjectKey | 'max'
  stopped: boolean
}

export class Backfill {
  readonly #pg: RecoveryHost
  readonly #exchange: PendingReplies
  readonly #copier: ObjectCopier
  /** Called when a target is complete or a stopped run has finished. */
  readonly #ended: () => void
  #run: Run | undefined
  #slots = 0
  #giveUp: (() => void) | undefined

  constructor(pg: RecoveryHost, exchange: PendingReplies, copier: ObjectCopier, ended: () => void) {
    this.#pg = pg
    this.#exchange = exchange
    this.#copier = copier
    this.#ended = ended
  }

  /** Whether objects are being copied. */
  get running(): boolean {
    return this.#run !== undefined && !this.#run.stopped
  }

  reset(): void {
    this.#run = undefined
    this.#giveUp?.()
    this.#giveUp = undefined
    for (; this.#slots > 0; this.#slots--) this.#pg.host.recoverySlots.release()
  }

  /**
   * Resumes from the target's cursor. Does nothing while an earlier run is stopping, because the end of that run triggers another attempt.
   */
  start(target: number): void {
    if (this.#run) return
    const pg = this.#pg
    const { interval } = pg
    const run: Run = { target, window: [], windowEnd: 'max', stopped: false }
    this.#run = run
    pg.publish()
    this.#work(run, interval).then(
      () => {
        if (interval !== pg.interval) return
        this.#run = undefined
        interval.run(pg.core.recoveryAdvanced())
        pg.publish()
        this.#ended()
      },
      (error) => {
        if (interval === pg.interval) pg.host.fatal(error)
      },
    )
  }
  /** Lets the objects in flight finish and starts no more. */
  stop(): void {
    if (!this.#run || this.#run.stopped) return
    this.#run.stopped = true
    this.#pg.publish()
  }

  /** Accounts for a submitted write. An object between the cursor and the end of the window is added to the window. */
  noteWrite(oid: ObjectKey): void {
    const run = this.#run
    if (!run || this.#pg.core.appliesTo(run.target, oid)) return
    if (run.windowEnd !== 'max' && compareObjects(oid, run.windowEnd) > 0) return
    let at = 0
    const { window } = run
    while (at < window.length && compareObjects(window[at] as ObjectKey, oid) < 0) at++
    const there = window[at]
    if (!there || compareObjects(there, oid) !== 0) window.splice(at, 0, oid)
  }

  /** Processes windows until the target is complete or the run is stopped. */
  async #work(run: Run, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const { core } = pg
    const { target } = run
    while (!run.stopped) {
      const cursor = core.peerInfo.get(target)?.lastBackfill ?? 'min'
      if (cursor === 'max') return
      const after = cursor === 'min' ? undefined : cursor
      // From here on, writes add their objects to the window, which covers anything that the listing misses.
      run.window = []
      run.windowEnd = 'max'
      const mine = await listOwn(pg, after, pg.host.env.rare('backfill.small window') ? 1 : SCAN_MAX)
      if (interval !== pg.interval) return
      const bound = mine.end ? undefined : headOf(mine.objects.at(-1) as ObjectKey)
      const { theirs, last } = await this.#scan(target, after, bound, interval)
      if (interval !== pg.interval) return
      const end = last ?? bound ?? 'max'
      run.windowEnd = end
      const all = new Map<string, ObjectKey>()
      const theirHeads = [...theirs.values()].map(([first]) => headOf((first as ScanEntry).oid))
      for (const oid of [...mine.objects.map(headOf), ...run.window, ...theirHeads]) {
        if (end === 'max' || compareObjects(oid, end) <= 0) all.set(keyOf(oid), oid)
      }
      run.window = [...all.values()].sort(compareObjects)
      await this.#processWindow(run, theirs, interval)
      if (interval !== pg.interval) return
      if (run.window.length > 0) this.#advance(target, core.backfillStarted.get(target), interval)
      else if (end !== 'max') this.#advance(target, end, interval)
      else return this.#complete(target, interval)
    }
  }

  /** Lists the target's objects from the cursor to the end of the window. `last` is set if the reply ends earlier. */
  async #scan(
    target: number,
    after: ObjectKey | undefined,
    bound: ObjectKey | undefined,
    interval: PgInterval,
  ): Promise<{ theirs: Map<string, ScanEntry[]>; last: ObjectKey | undefined }> {
    const { core } = this.#pg
    const scanned = this.#exchange.expect<MessageBody<'PgScanReply'>>(`scan ${target}`, interval)
    const range = { after: after ?? null, fromStart: !after, until: bound ?? null, toEnd: !bound, max: SCAN_MAX * 2 }
    interval.send(target, 'PgScan', { epoch: core.map.epoch, pg: core.pg, ...range })
    const reply = await scanned
    const theirs = new Map<string, ScanEntry[]>()
    let last: ObjectKey | undefined
    for (const item of reply.items) {
      const entry = { oid: objectFromPb(item.oid), version: versionFromPb(item.version) }
      const head = headOf(entry.oid)
      if (!reply.end) last = head
      const known = theirs.get(keyOf(head))
      if (known) known.push(entry)
      else theirs.set(keyOf(head), [entry])
    }
    return { theirs, last }
  }

  #advance(target: number, cursor: ObjectKey | 'min' | 'max' | undefined, interval: PgInterval): void {
    const { core } = this.#pg
    const info = core.peerInfo.get(target)
    if (!info || cursor === undefined || typeof cursor === 'string' || isBackfilled(cursor, info.lastBackfill)) return
    core.backfillAdvanced(target, cursor)
    const { objects, bytes } = core.info
    const { backfilledObjects } = info
    interval.send(target, 'PgBackfillProgress', {
      epoch: core.map.epoch,
      pg: core.pg,
      lastBackfill: cursor,
      objects,
      bytes,
      backfilledObjects,
    })
  }
  /** From now on the target applies every write. The backfill is complete when the target acknowledges this. */
  async #complete(target: number, interval: PgInterval): Promise<void> {
    const { core } = this.#pg
    core.backfillStarted.set(target, 'max')
    const acknowledged = this.#exchange.expect(`progress ${target}`, interval)
    const { objects, bytes } = core.info
    interval.send(target, 'PgBackfillProgress', { epoch: core.map.epoch, pg: core.pg, complete: true, objects, bytes })
    await acknowledged
    if (interval === this.#pg.interval) core.backfillAdvanced(target, 'max')
  }

  /** Processes the window in order, a few objects at a time. Each object is locked against writes while it is compared and sent. */
  async #processWindow(run: Run, theirs: ReadonlyMap<string, readonly ScanEntry[]>, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const { target } = run
    const running = new Set<Promise<void>>()
    for (;;) {
      if (interval !== pg.interval) return
      if (pg.host.env.rare('backfill.stop')) run.stopped = true
      const oid = run.stopped ? undefined : run.window[0]
      if (!oid) {
        if (running.size === 0) return
        await Promise.race(running)
        continue
      }
      await this.#slot()
      if (interval !== pg.interval) return
      if (run.stopped) {
        this.#freeSlot()
        continue
      }
      // A write during the wait may have added an earlier object.
      const first = run.window.shift() as ObjectKey
      const state = pg.objects.get(first)
      await new Promise<void>((resolve) => state.acquire(true, resolve))
      if (interval !== pg.interval) return
      const next = run.window[0]
      if (next && compareObjects(next, first) < 0) {
        // An earlier object was written during the wait for the lock, and the cursor must not skip it.
        run.window.splice(1, 0, first)
        state.release(true)
        this.#freeSlot()
        continue
      }
      const started = pg.core.backfillStarted.get(target) ?? 'min'
      if (!isBackfilled(first, started)) pg.core.backfillStarted.set(target, first)
      const one = runWithRepair(pg, first, interval, () => this.#backfillObject(target, first, theirs.get(keyOf(first)) ?? [], interval))
        .then(() => {
          if (interval !== pg.interval) return
          state.release(true)
          this.#freeSlot()
        })
        .finally(() => running.delete(one))
      running.add(one)
      if (running.size >= BACKFILL_PARALLEL || pg.host.env.rare('backfill.one at a time')) await Promise.race(running)
    }
  }
  #slot(): Promise<void> {
    return new Promise((resolve) => {
      this.#giveUp = this.#pg.host.recoverySlots.take(() => {
        this.#giveUp = undefined
        this.#slots++
        resolve()
      })
    })
  }
  #freeSlot(): void {
    this.#slots--
    this.#pg.host.recoverySlots.release()
  }

  /**
   * Backfills a locked head and its clones. Sends every object that differs on the target, and removes those on the target that should not
   * exist.
   */
  async #backfillObject(target: number, head: ObjectKey, theirs: readonly ScanEntry[], interval: PgInterval): Promise<void> {
    const pg = this.#pg
    // An object in the primary's missing set must be recovered first, or it would be treated as deleted.
    const whole = (oid: ObjectKey): Promise<void> | undefined => (pg.core.missing.has(oid) ? pg.recovery.recovered(oid) : undefined)
    await whole(head)
    if (interval !== pg.interval) return
    const info = await pg.readObjectInfo(head)
    if (interval !== pg.interval) return
    const have = new Map(theirs.map(({ oid, version }) => [keyOf(oid), version]))
    const members = info ? [...(info.snapshots?.clones ?? []).map((clone) => cloneKey(head, clone)), head] : []
    const ours = new Set(members.map(keyOf))
    for (const oid of [...theirs.map((entry) => entry.oid).filter((oid) => !ours.has(keyOf(oid))), ...members]) {
      await whole(oid)
      if (interval !== pg.interval) return
      const version = (ours.has(keyOf(oid)) ? (oid.snap === 0 ? info : await pg.readObjectInfo(oid))?.version : undefined) ?? ZERO_VERSION
      if (interval !== pg.interval) return
      const theirVersion = have.get(keyOf(oid))
      if (theirVersion && compareEversion(version, theirVersion) === 0) continue
      await this.#copier.give([target], oid, version, interval, true)
      if (interval !== pg.interval) return
      pg.countRecovered({ objects: 1 })
    }
    const peer = pg.core.peerInfo.get(target)
    if (peer) peer.backfilledObjects += members.length
  }

  // --- as the target ---
  onProgress(from: number, body: MessageBody<'PgBackfillProgress'>): void {
    const pg = this.#pg
    const { core } = pg
    if (core.isPrimary) {
      if (body.reply) this.#exchange.deliver(`progress ${from}`, body)
      return
    }
    if (from !== core.now.actingPrimary || core.phase !== 'replica') return
    const cursor = body.complete ? 'max' : objectFromPb(body.lastBackfill)
    if (cursor !== 'max' && isBackfilled(cursor, core.info.lastBackfill)) return
    core.info.lastBackfill = cursor
    core.info.objects = body.objects
    core.info.bytes = body.bytes
    core.info.backfilledObjects = body.backfilledObjects
    if (cursor === 'max' && core.missing.size === 0) core.info.lastComplete = core.info.lastUpdate
    const { interval } = pg
    interval.persist()
    if (!body.complete) return
    pg.whenDurable(() => {
      if (interval === pg.interval)
        interval.send(from, 'PgBackfillProgress', { epoch: core.map.epoch, pg: core.pg, reply: true, complete: true })
    })
  }
}
