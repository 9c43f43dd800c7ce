// Keeps account of records that the OSD's store has lost, or has as they were before: puts the copies that they concern in doubt, and tells
// the monitors. The reason stays in the store until somebody has taken note; which copies are yet to be checked, each PG's record says
// (CopyDoubt).
import { compareEversion, type Logger, type PgId, ZERO_VERSION } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import { isLostCollection } from '../../../store/mod.ts'
import type { ObjectStore } from '../../../store/types.ts'
import { blankInfo, CopyDoubt, emptyInfo, lastCompleteOf, loggedObjects, type ObjectKey, type PgInfo } from '../../core/mod.ts'
import type { Pg } from '../../pg/pg.ts'
import { isDamage } from '../../scrub/read-repair.ts'

const KEY = 'lost_records'
interface LossRecord {
  readonly why: string
  /** Of the newest map that was here when it was noticed. */
  readonly epoch?: number
  /** Collections of lost ones' objects that are known of. */
  readonly found?: readonly string[]
  /** The copies that are in doubt for it say so themselves. */
  readonly marked: boolean
}
interface Host {
  readonly store: ObjectStore
  readonly log: Logger
  readonly pgs: ReadonlyMap<string, Pg>
  readonly map: OSDMap
  readonly epoch: number
  fatal(error: unknown): void
}

export class LostRecords {
  readonly #host: Host
  /** Empty: nothing was lost, or it has been taken note of. */
  why = ''
  #epoch = 0
  #found: readonly string[] = []
  /** In this life, in which this OSD has yet to be up. */
  #isNew = false

  constructor(host: Host) {
    this.#host = host
  }
  /** Copies that no deep scrub has looked at since. */
  get doubtfulPgs(): number {
    let count = 0
    for (const { core } of this.#host.pgs.values()) if (core.info.doubt !== CopyDoubt.none) count++
    return count
  }

  /** After PGs have been loaded, before they serve anybody. `ofPgs`: what was wrong with their own records. */
  async check(ofPgs: readonly string[]): Promise<void> {
    const { store, log, pgs } = this.#host
    const before = await store.getMeta(KEY)
    const noted: LossRecord = before ? JSON.parse(before) : { why: '', marked: true }
    const found = (await store.listCollections()).filter(isLostCollection)
    const strange = found.filter((cid) => !noted.found?.includes(cid))
    this.#found = found
    const flaws = [
      ...(store.flaws ?? []),
      ...strange.map((cid) => `the record of a collection is gone, its objects are in ${cid}`),
      ...ofPgs,
    ]
    this.why = flaws.length > 0 ? flaws.join('; ') : noted.why
    this.#epoch = flaws.length > 0 ? this.#host.epoch : (noted.epoch ?? 0)
    this.#isNew = flaws.length > 0
    if (flaws.length === 0 && noted.marked) return
    log.error({ why: this.why }, 'this OSD has lost records: its copies are compared with others')
    // The store finds its flaws once: it is not to be forgotten in a crash before all copies are marked.
    await this.#note(false)
    for (const pg of pgs.values()) {
      const left = await compareWithLog(pg)
      const { info, log } = pg.core
      // Nobody is to be brought up to date by a log that has holes.
      if (info.logKeys > 0 && info.logKeys !== log.size + 1) pg.core.trimLog(log.head)
      pg.core.info.doubt = CopyDoubt.lacking
      pg.persist(left)
    }
    this.#note(true).catch((error) => this.#host.fatal(error))
  }
  /** Up for the first time since: before that map it may have taken part in what it has lost, its maps included. */
  bootedIn(epoch: number): void {
    if (!this.#isNew) return
    this.#isNew = false
    for (const { core } of this.#host.pgs.values())
      if (core.info.blankSince === this.#epoch) core.info.blankSince = Math.max(this.#epoch, epoch - 1)
    this.#epoch = Math.max(this.#epoch, epoch - 1)
    this.#note(true).catch((error) => this.#host.fatal(error))
  }
  /** What a PG begins with of which there is no trace here: it may be among what was lost, unless it is of a later pool. */
  infoOfAbsent(pg: PgId): PgInfo {
    const { map } = this.#host
    const created = map.pools.get(pg.pool)?.createdEpoch ?? Number.POSITIVE_INFINITY
    return created <= this.#epoch ? blankInfo(pg, this.#epoch) : emptyInfo(pg)
  }
  /** Somebody has: the warning ends with the last copy that is checked. */
  takenNoteOf(): void {
    if (this.why === '') return
    this.why = ''
    this.#note(true).catch((error) => this.#host.fatal(error))
  }
  #note(marked: boolean): Promise<void> {
    return this.#host.store.setMeta(
      KEY,
      JSON.stringify({ why: this.why, epoch: this.#epoch, found: this.#found, marked } satisfies LossRecord),
    )
  }
}

/** What the log has and the store has not is missing from now on. @returns objects that the log has removed and that are still there. */
async function compareWithLog(pg: Pg): Promise<ObjectKey[]> {
  const { core } = pg
  const left: ObjectKey[] = []
  for (const { oid, version, removed } of loggedObjects(core.log, () => true)) {
    if (core.missing.has(oid)) continue
    let have = ZERO_VERSION
    try {
      have = (await pg.readObjectInfo(oid))?.version ?? ZERO_VERSION
    } catch (error) {
      // Reads and scrubs see to damage.
      if (!isDamage(error)) throw error
      continue
    }
    const isOlder = compareEversion(have, version) < 0
    if (removed && isOlder && have.version > 0) left.push(oid)
    else if (!removed && isOlder) core.missing.set({ oid, need: version, have })
  }
  core.info.lastComplete = lastCompleteOf(core.info, core.missing)
  return left
}
