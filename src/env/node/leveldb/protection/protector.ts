// Keeps an open store recoverable: at every moment, the recovery point and the copies of the logs hold everything that is durable. Damage
// that it finds is repaired when the store is opened again (repair.ts). A failure to protect, as on a full disk, never fails a write.
import { closeSync, mkdirSync, openSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { clearInterval, setInterval } from 'node:timers'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { logUnless, processLog, reportedElsewhere } from '../../../../base/mod.ts'
import { NeedsRepair } from '../../../kv/needs-repair.ts'
import type { KvOpenOptions } from '../../../types.ts'
import { PathCheck } from '../../disk/detached.ts'
import { nodeDisk } from '../../disk/disk.ts'
import { isPresent, syncFile, syncFolder } from '../../files.ts'
import { renameOverSync } from '../../removal.ts'
import { encodeManifest, type Version } from '../manifest.ts'
import { logName, manifestName } from '../names.ts'
import { replaceDurably } from '../sectors.ts'
import type { StoreFolder } from './folder.ts'
import { DamagedFile, KeptTables } from './kept-tables.ts'
import { LogCopies } from './log-copies.ts'
import { Patrol } from './patrol.ts'
import type { Inspection } from './repair.ts'

const TICK_MS = 1000
/**
 * The point moves when the store is idle. Under load it waits, because most new tables are soon compacted again. It waits at most for this
 * long, or until the copies and the replaced tables take this many bytes and this part of the live tables' size.
 */
const POINT_AGE_MS_MAX = 30_000
const HELD_BYTES = 8 << 20
const HELD_PART = 0.25
/** With less free space the point moves immediately, so that replaced tables are freed. */
const LOW_SPACE_BYTES = 1 << 30
/** With less free space the copies would take what LevelDB needs in order to delete anything. */
const SUSPEND_BELOW_BYTES = 4 << 20
const RESUME_ABOVE_BYTES = 12 << 20
/** Once in this many ticks an idle store patrols, and a suspended store tries to resume. */
const SLOW_TICKS = 10
/** A large store gets its first point over several ticks, so that it can be closed meanwhile. */
const FIRST_TABLES_IN_TURN = 64

export class Protector {
  readonly #folder: StoreFolder
  readonly #options: KvOpenOptions
  readonly #manifest: number
  readonly #manifestFd: number
  readonly #manifestCheck: PathCheck
  readonly #tables: KeptTables
  readonly #copies: LogCopies
  readonly #patrol: Patrol
  readonly #timer: NodeJS.Timeout
  #point: Version | undefined
  #moved = { atMs: performance.now(), copiedBytes: 0 }
  /** Set while protection is suspended. It resolves when the outdated point is gone. */
  #suspension: Promise<void> | undefined
  #hasWarned = false
  #isIdle = true
  #ticks = 0
  /** Copying logs and moving the point each run one at a time. Suspending waits for both. */
  #copying: Promise<void> = Promise.resolve()
  #moving: Promise<void> = Promise.resolve()
  #ticking: Promise<void> | undefined
  #damage: NeedsRepair | undefined

  /** @param flush writes an empty synced batch. */
  constructor(folder: StoreFolder, { point, withParity }: Inspection, options: KvOpenOptions, flush: () => Promise<void>) {
    this.#folder = folder
    this.#options = options
    this.#manifest = folder.liveNumbers(manifestName).at(-1) as number
    const path = folder.live(manifestName(this.#manifest))
    this.#manifestFd = openSync(path, 'r')
    this.#manifestCheck = new PathCheck(this.#manifestFd, path)
    this.#point = point
    this.#tables = new KeptTables(folder, this.#manifest, withParity)
    this.#copies = new LogCopies(folder)
    this.#patrol = new Patrol(this.#tables)
    const tick = (): void => {
      this.#ticking ??= this.#attempt(() => this.#tick(flush)).then(() => (this.#ticking = undefined))
    }
    this.#timer = setInterval(tick, TICK_MS).unref()
  }

  /** Called once LevelDB has opened the store, before any write. */
  async start(): Promise<void> {
    const folder = this.#folder
    await this.#attempt(async () => {
      mkdirSync(folder.recovery, { recursive: true, mode: 0o700 })
      const [before] = folder.keptNumbers(manifestName)
      if (before !== undefined) renameOverSync(folder.kept(manifestName(before)), folder.kept(manifestName(this.#manifest)))
      await this.#copies.update(folder.liveNumbers(logName))
      this.#tables.follow()
    })
    // The copies may lack unsynced batches that LevelDB has kept, so no batch may follow the point from before the start.
    const moved = this.#move()
    if (this.#point) await moved
  }

  /** Called before each read. @throws NeedsRepair. */
  beforeRead(): void {
    if (this.#patrol.isDue) this.#check(() => this.#patrol.run())
    this.throwIfDamaged()
  }
  /** Verifies all tables now. @throws NeedsRepair. */
  verify(): void {
    this.#check(() => this.#patrol.runAll())
    this.throwIfDamaged()
  }
  throwIfDamaged(): void {
    if (this.#damage) throw this.#damage
  }

  async isDetached(): Promise<boolean> {
    const destination = await this.#manifestCheck.destination()
    return destination === 'other' || (destination === 'nowhere' && this.#isGone)
  }
  /** Whether the manifest and the recovery point have both been removed, so that the store could not be opened again. */
  get #isGone(): boolean {
    const name = manifestName(this.#manifest)
    try {
      return !isPresent(this.#folder.live(name)) && !isPresent(this.#folder.kept(name))
    } catch (error) {
      // A folder that cannot be examined has not been removed. The store's own reads and writes report its error.
      logUnless(error, processLog, `cannot examine ${this.#folder.live(name)}`)
      return false
    }
  }

  /** Called after a batch has been synced, and before the next write. The batch is protected when this resolves. @throws NeedsRepair. */
  async afterSync(logs: readonly number[]): Promise<void> {
    this.#isIdle = false
    if (!this.#suspension) await this.#copy(logs)
    if (this.#hasSkippedLogs) await this.#move()
    if (this.#hasSkippedLogs) {
      this.throwIfDamaged()
      this.#suspend(new Error('it changes faster than its files can be copied'))
    }
    await this.#suspended()
  }
  #copy(logs: readonly number[]): Promise<void> {
    this.#copying = this.#attempt(async () => {
      await this.#copies.update(logs)
      this.#tables.follow()
    })
    return this.#copying
  }
  get #hasSkippedLogs(): boolean {
    return !this.#suspension && this.#point !== undefined && this.#point.log < this.#copies.completeFrom
  }

  /** Protects what the last writes have left. @param lastWrite runs when no tick can write any more. */
  async close(lastWrite: () => Promise<void>): Promise<void> {
    clearInterval(this.#timer)
    closeSync(this.#manifestFd)
    await this.#ticking
    await lastWrite()
    // A damaged store may have refused the last write, and the repair must find the unsynced batches too.
    if (this.#damage && !this.#suspension) await this.#copy(this.#folder.liveNumbers(logName))
    await this.#move()
    await this.#moving
    this.#copies.close()
  }

  async #tick(flush: () => Promise<void>): Promise<void> {
    const wasIdle = this.#isIdle
    const isSlowTick = ++this.#ticks % SLOW_TICKS === 0
    this.#isIdle = true
    if (isSlowTick) this.#check(() => this.#patrol.run())
    if (this.#damage || (wasIdle && !isSlowTick && (this.#suspension || !this.#isBehind()))) return
    this.#tables.follow()
    await this.#verifyReplaced()
    const { freeBytes } = await nodeDisk.space(this.#folder.path)
    if (freeBytes < SUSPEND_BELOW_BYTES) this.#suspend(new Error('its file system is full'))
    if (this.#suspension && isSlowTick && freeBytes >= RESUME_ABOVE_BYTES) {
      await this.#suspended()
      this.#suspension = undefined
      await flush()
    }
    if (wasIdle || freeBytes < LOW_SPACE_BYTES || this.#isOverdue()) await this.#move()
    else await this.#inTurn(() => this.#release())
  }

  /** No batch may count as durable while a point exists that lacks it, because a repair would return to that point. */
  #suspend(cause: Error): void {
    if (this.#suspension) return
    if (!this.#hasWarned) this.#options.onUnprotected?.(cause.message)
    this.#hasWarned = true
    this.#suspension = Promise.all([this.#copying, this.#moving]).then(() => this.#dropPoint())
    this.#moving = this.#suspension.catch(reportedElsewhere)
  }
  /** Waits until a suspended store has no point. A removal that has failed is tried again. */
  async #suspended(): Promise<void> {
    this.#suspension = this.#suspension?.catch((error) => {
      logUnless(error, processLog, 'cannot remove the recovery point of a store; retrying')
      return this.#dropPoint()
    })
    await this.#suspension
  }
  async #dropPoint(): Promise<void> {
    this.#point = undefined
    this.#copies.close()
    await this.#folder.dropPoint()
    await this.#release()
  }

  #isOverdue(): boolean {
    if (!this.#point || performance.now() - this.#moved.atMs > POINT_AGE_MS_MAX) return true
    const { tables } = this.#tables.version
    let [liveBytes, heldBytes] = [0, this.#copies.bytes - this.#moved.copiedBytes]
    for (const { size } of tables.values()) liveBytes += size
    for (const { number, size } of this.#point.tables.values()) if (!tables.has(number)) heldBytes += size
    return heldBytes > Math.max(HELD_BYTES, HELD_PART * liveBytes)
  }
  #isBehind(): boolean {
    const { log, tables } = this.#tables.version
    const point = this.#point
    if (point?.log !== log || point.tables.size !== tables.size) return true
    return [...tables.keys()].some((table) => !point.tables.has(table) || !this.#tables.isProtected(table))
  }

  async #verifyReplaced(): Promise<void> {
    while (this.#tables.verifyReplaced()) await nextTurn()
  }
  #release(): Promise<void> {
    return this.#tables.release((table) => this.#point?.tables.has(table) ?? false)
  }

  /** Makes the current version the recovery point. */
  #move(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#damage) return
      this.#tables.follow()
      const next = this.#tables.version
      const hasLogs = (): boolean => next.log >= this.#copies.completeFrom
      if (!this.#suspension && this.#isBehind() && hasLogs() && (await this.#prepare(next)) && hasLogs()) {
        // A batch that is synced meanwhile must already honour the first point.
        this.#point ??= next
        await replaceDurably(this.#folder.kept(manifestName(this.#manifest)), encodeManifest(next))
        this.#point = next
        this.#hasWarned = false
        this.#moved = { atMs: performance.now(), copiedBytes: this.#copies.bytes }
        this.#folder.removeKept(logName, (log) => log >= next.log)
      }
      await this.#release()
    })
  }
  /** Makes everything durable that a version needs as a recovery point. @returns false if a table is already gone, or is left for later. */
  async #prepare(next: Version): Promise<boolean> {
    await this.#verifyReplaced()
    const unprotected = [...next.tables.keys()].filter((table) => !this.#tables.isProtected(table))
    const inTurn = this.#point ? unprotected : unprotected.slice(0, FIRST_TABLES_IN_TURN)
    let isWhole = inTurn.length === unprotected.length
    for (const table of inTurn) {
      const written = this.#tables.protect(table)
      isWhole &&= written !== undefined
      await Promise.all((written ?? []).map((path) => syncFile(path)))
    }
    // LevelDB may not have synced the manifest's last edit yet.
    await Promise.all([syncFile(this.#folder.live(manifestName(this.#manifest))), syncFolder(this.#folder.recovery)])
    return isWhole
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#moving = this.#moving.then(() => this.#attempt(work))
    return this.#moving
  }
  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (error) {
      this.#failed(error as Error)
    }
  }
  #check(work: () => void): void {
    try {
      if (!this.#damage) work()
    } catch (error) {
      // Another error, such as a lack of file descriptors, says nothing about the store. The next round tries again.
      if (error instanceof DamagedFile) this.#failed(error)
    }
  }
  #failed(error: Error): void {
    // A repair would close the files, which hold the only remaining copy of the records.
    if (this.#options.outlivesFiles && this.#isGone) return
    if (!(error instanceof DamagedFile)) this.#suspend(error)
    else if (!this.#damage) {
      this.#damage = new NeedsRepair(this.#folder.live(error.message))
      this.#options.onNeedsRepair?.(this.#damage)
    }
  }
}
