// Backfill: copies that the log cannot reach are brought up to date object by object, in listing order, behind a cursor that the target
// keeps on disk. Writes up to the cursor are applied on the target, later ones only logged; those in the window being worked on are noted.
// It may be stopped between two objects, and goes on from there: all up to the last object handed over is whole on the target.
import type { MessageBody } from '../../../proto/mod.ts'
import { compareEversion, ZERO_VERSION } from '../../base/mod.ts'
import { cloneKey, compareObjects, isBackfilled, keyOf, type ObjectKey, objectFromPb, versionFromPb } from '../core/mod.ts'
import { runWithRepair } from '../scrub/read-repair.ts'
import type { ObjectCopier } from './copier.ts'
import type { PendingReplies } from './exchange.ts'
import type { RecoveryHost } from './host.ts'
import { headOf, listOwn, SCAN_MAX, type ScanEntry } from './scan.ts'

/** Objects of one PG under way at a time; the OSD's pace bounds them further. */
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
  /** A target is complete, or the run has come to its stop. */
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

  /** Objects are being brought now. */
  get running(): boolean {
    return this.#run !== undefined && !this.#run.stopped
  }

  reset(): void {
    this.#run = undefined
    this.#giveUp?.()
    this.#giveUp = undefined
    for (; this.#slots > 0; this.#slots--) this.#pg.host.recoverySlots.release()
  }

  /** Goes on where the target's cursor is. While an earlier run comes to its stop nothing happens: its end will be told. */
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
        pg.run(pg.core.recoveryAdvanced())
        pg.publish()
        this.#ended()
      },
      (error) => {
        if (interval === pg.interval) pg.host.fatal(error)
      },
    )
  }
  /** What is under way is finished, nothing more is begun. */
  stop(): void {
    if (!this.#run || this.#run.stopped) return
    this.#run.stopped = true
    this.#pg.publish()
  }

  /** A write has been ordered: one between the cursor and the end of the window must be looked at again when its turn comes. */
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

  /** Window by window until the target is complete or the run is stopped. */
  async #work(run: Run, interval: object): Promise<void> {
    const pg = this.#pg
    const { core } = pg
    const { target } = run
    while (!run.stopped) {
      const cursor = core.peerInfo.get(target)?.lastBackfill ?? 'min'
      if (cursor === 'max') return
      const after = cursor === 'min' ? undefined : cursor
      // From here on writes in the window are noted; what the listing misses, they add.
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
      if (run.window.length > 0) this.#advance(target, core.backfillStarted.get(target))
      else if (end !== 'max') this.#advance(target, end)
      else return this.#complete(target, interval)
    }
  }

  /** What the target has from the cursor to the end of the window; `last` where its answer ends before that. */
  async #scan(
    target: number,
    after: ObjectKey | undefined,
    bound: ObjectKey | undefined,
    interval: object,
  ): Promise<{ theirs: Map<string, ScanEntry[]>; last: ObjectKey | undefined }> {
    const { core, host } = this.#pg
    const scanned = this.#exchange.expect<MessageBody<'PgScanReply'>>(`scan ${target}`, interval)
    const range = { after: after ?? null, fromStart: !after, until: bound ?? null, toEnd: !bound, max: SCAN_MAX * 2 }
    host.send(target, 'PgScan', { epoch: core.map.epoch, pg: core.pg, ...range })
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

  #advance(target: number, cursor: ObjectKey | 'min' | 'max' | undefined): void {
    const { core, host } = this.#pg
    const info = core.peerInfo.get(target)
    if (!info || cursor === undefined || typeof cursor === 'string' || isBackfilled(cursor, info.lastBackfill)) return
    core.backfillAdvanced(target, cursor)
    const { objects, bytes } = core.info
    const { backfilledObjects } = info
    host.send(target, 'PgBackfillProgress', {
      epoch: core.map.epoch,
      pg: core.pg,
      lastBackfill: cursor,
      objects,
      bytes,
      backfilledObjects,
    })
  }
  /** From this moment the target takes every write; it is complete once it says so. */
  async #complete(target: number, interval: object): Promise<void> {
    const { core, host } = this.#pg
    core.backfillStarted.set(target, 'max')
    const acknowledged = this.#exchange.expect(`progress ${target}`, interval)
    const { objects, bytes } = core.info
    host.send(target, 'PgBackfillProgress', { epoch: core.map.epoch, pg: core.pg, complete: true, objects, bytes })
    await acknowledged
    if (interval === this.#pg.interval) core.backfillAdvanced(target, 'max')
  }

  /** Works through the window in order, a few objects at a time, each locked against writes while it is compared and sent. */
  async #processWindow(run: Run, theirs: ReadonlyMap<string, readonly ScanEntry[]>, interval: object): Promise<void> {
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
      // What was written meanwhile may lie before it.
      const first = run.window.shift() as ObjectKey
      const state = pg.objects.get(first)
      await new Promise<void>((resolve) => state.acquire(true, resolve))
      if (interval !== pg.interval) return
      const next = run.window[0]
      if (next && compareObjects(next, first) < 0) {
        // Something before it was written while we waited: the cursor may not pass that.
        run.window.splice(1, 0, first)
        state.release(true)
        this.#freeSlot()
        continue
      }
      const started = pg.core.backfillStarted.get(target) ?? 'min'
      if (!isBackfilled(first, started)) pg.core.backfillStarted.set(target, first)
      const one = runWithRepair(pg, first, () => this.#backfillObject(target, first, theirs.get(keyOf(first)) ?? [], interval))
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

  /** A head with its clones, locked against writes: what the target has otherwise, or has and should not, is sent. */
  async #backfillObject(target: number, head: ObjectKey, theirs: readonly ScanEntry[], interval: object): Promise<void> {
    const pg = this.#pg
    // What is missing here since is not gone.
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
    const { core, host } = pg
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
    pg.persist()
    const { interval } = pg
    if (!body.complete) return
    pg.whenDurable(() => {
      if (interval === pg.interval)
        host.send(from, 'PgBackfillProgress', { epoch: core.map.epoch, pg: core.pg, reply: true, complete: true })
    })
  }
}
