// The command `mark_unfound_lost`, for unfound objects whose OSDs are permanently lost. Each object is reverted to the newest available
// version or is deleted. Both actions are logged, replicated writes, so a replica that returns later follows them. An unfound object's lock
// is not needed, because every operation on it is waiting for its recovery.
import { compareEversion, SepiolaError, ZERO_VERSION } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { planTrim, type WritePlan } from '../common/write-plan.ts'
import {
  cloneKey,
  encodeObjectInfo,
  isAbsentInfo,
  keyOf,
  type LogEntry,
  LogOp,
  type MissingItem,
  mightHaveUnfound,
  NO_SNAPSHOTS,
  OBJECT_INFO_ATTR,
  type ObjectInfo,
  type ObjectKey,
  sameVersion,
  unfoundItems,
} from '../core/mod.ts'
import type { PendingReplies } from './exchange.ts'
import type { RecoveryHost } from './host.ts'
import { isUnreadable, pullFrom } from './pull.ts'
import { headOf, listOwn, SCAN_MAX } from './scan.ts'

export type LostMode = 'revert' | 'delete'

/**
 * @returns the number of objects marked lost. @throws SepiolaError EINVAL if an unqueried OSD may have them, EAGAIN if the PG cannot accept
 * writes now.
 */
export async function markUnfoundLost(
  pg: RecoveryHost,
  exchange: PendingReplies,
  mode: LostMode,
  settled: (oid: ObjectKey) => void,
): Promise<number> {
  const { core } = pg
  const items = unfoundItems(core)
  if (items.length === 0) return 0
  if (mightHaveUnfound(core).some(({ status }) => status !== 'already probed'))
    throw new SepiolaError('EINVAL', `pg has ${items.length} unfound objects but we haven't probed all sources, not marking lost`)
  if (!core.mayOrder) throw new SepiolaError('EAGAIN', 'the PG cannot accept writes now; try again when it is active')
  const { interval } = pg
  const lost = new UnfoundResolver(pg, exchange, interval, settled)
  const clones = await clonesByHead(pg)
  lost.check()
  // The size of the lost objects is unknown, so the PG must be recounted.
  core.info.statsInvalid = true
  for (const item of items.filter(({ oid }) => oid.snap === 0)) await lost.head(item, mode, clones.get(keyOf(item.oid)) ?? [])
  for (const item of items.filter(({ oid }) => oid.snap !== 0)) await lost.clone(item, mode)
  await lost.durable()
  if (interval === pg.interval) interval.persist()
  return items.length
}

/** Returns all stored and missing clones, by the key of their head. */
async function clonesByHead(pg: RecoveryHost): Promise<Map<string, ObjectKey[]>> {
  const found = new Map<string, ObjectKey[]>()
  const add = (oid: ObjectKey): void => {
    if (oid.snap === 0) return
    const key = keyOf(headOf(oid))
    const known = found.get(key) ?? []
    if (!known.some(({ snap }) => snap === oid.snap)) found.set(key, [...known, oid])
  }
  for (const { oid } of pg.core.missing.values()) add(oid)
  for (let after: ObjectKey | undefined; ; ) {
    const page = await listOwn(pg, after, SCAN_MAX)
    for (const oid of page.objects) add(oid)
    if (page.end) return found
    after = page.objects.at(-1)
  }
}

class UnfoundResolver {
  readonly #pg: RecoveryHost
  readonly #exchange: PendingReplies
  readonly #interval: PgInterval
  readonly #settled: (oid: ObjectKey) => void
  readonly #writes: Promise<void>[] = []

  constructor(pg: RecoveryHost, exchange: PendingReplies, interval: PgInterval, settled: (oid: ObjectKey) => void) {
    this.#pg = pg
    this.#exchange = exchange
    this.#interval = interval
    this.#settled = settled
  }
  check(): void {
    const { core, interval } = this.#pg
    if (interval !== this.#interval || !core.mayOrder)
      throw new SepiolaError('EAGAIN', 'the PG changed state while the command was running; try again')
  }
  async durable(): Promise<void> {
    await Promise.all(this.#writes)
  }

  async head(item: MissingItem, mode: LostMode, clones: readonly ObjectKey[]): Promise<void> {
    const old = mode === 'revert' ? await this.#oldCopy(item) : undefined
    this.check()
    if (!this.#isStillLost(item)) return
    const kept = new Set((old?.snapshots ?? NO_SNAPSHOTS).clones.map((clone) => cloneKey(item.oid, clone).snap))
    for (const clone of clones) if (!kept.has(clone.snap)) this.#delete(clone, ZERO_VERSION)
    if (old) this.#revert(item, old)
    else this.#delete(item.oid, item.need)
  }
  /** Resolves an unfound clone. If no older version is available, the clone is removed from its head's snapset. */
  async clone(item: MissingItem, mode: LostMode): Promise<void> {
    const pg = this.#pg
    if (!this.#isStillLost(item)) return
    const old = mode === 'revert' ? await this.#oldCopy(item) : undefined
    this.check()
    if (!this.#isStillLost(item)) return
    if (old) {
      this.#revert(item, old)
      return
    }
    const { oid } = item
    const head = headOf(oid)
    // A reader of the clone holds the head's lock. Let it continue and find that the clone does not exist.
    this.#forgetMissing(oid)
    this.#settled(oid)
    if (pg.core.missing.has(head) || pg.core.missingOn(head).length > 0) await pg.recovery.recovered(head)
    const state = pg.objects.get(head)
    await new Promise<void>((resolve) => state.acquire(true, resolve))
    try {
      this.check()
      const context = await pg.contextOf(state)
      this.check()
      const snaps = context.info?.snapshots?.clones.find(({ id }) => id === oid.snap)?.snaps ?? []
      const plan = planTrim(
        { oid: head, context, version: pg.core.nextVersion() },
        (snap) => snaps.includes(snap),
        () => undefined,
      )
      if (plan) this.#submit(plan)
      else this.#delete(oid, item.need)
    } finally {
      if (pg.interval === this.#interval) state.release(true)
    }
  }

  #isStillLost({ oid, need }: MissingItem): boolean {
    const { core } = this.#pg
    const lacking = [core.missing, ...(core.dataChunks === undefined ? [] : core.peerMissing.values())]
    return lacking.some((missing) => sameVersion(missing.get(oid)?.need ?? ZERO_VERSION, need))
  }
  #entry(op: number, oid: ObjectKey, priorVersion: LogEntry['version'], info?: ObjectInfo): LogEntry {
    const { core, host } = this.#pg
    const userVersion = info?.userVersion ?? core.info.lastUserVersion
    const mtimeMs = info?.mtimeMs ?? host.env.clock.now()
    return { op, oid, version: core.nextVersion(), priorVersion, reqid: undefined, userVersion, mtimeMs, returnCode: 0 }
  }
  #submit(plan: WritePlan): void {
    this.#writes.push(new Promise((resolve) => this.#pg.writes.submit(this.#interval, this.#pg.objects.get(plan.oid), plan, resolve)))
  }
  #forgetMissing(oid: ObjectKey): void {
    const { core } = this.#pg
    for (const member of core.actingBackfill) core.objectRecovered(member, oid)
  }
  #delete(oid: ObjectKey, prior: LogEntry['version']): void {
    const { log } = this.#pg.core
    const counted = log.latest(oid)?.op === LogOp.whiteout ? 0 : -1
    this.#forgetMissing(oid)
    const context = { exists: false, info: undefined }
    this.#submit({
      oid,
      before: [],
      entry: this.#entry(LogOp.delete, oid, prior),
      changes: [{ op: 'remove' }],
      unkept: true,
      context,
      objects: counted,
      bytes: 0,
    })
    this.#settled(oid)
  }
  /** Gives the old content a new version. The other members receive it through recovery. */
  #revert({ oid, need }: MissingItem, old: ObjectInfo): void {
    const { core } = this.#pg
    const version = core.nextVersion()
    const info: ObjectInfo = { ...old, version, priorVersion: old.version }
    const wasThere = core.log.latest(oid)?.op !== LogOp.whiteout
    core.objectRecovered(core.whoami, oid)
    for (const osd of core.actingBackfill) {
      const peer = core.peerInfo.get(osd)
      if (osd === core.whoami || !peer || isAbsentInfo(peer) || !core.appliesTo(osd, oid)) continue
      core.peerMissing.get(osd)?.set({ oid, need, have: core.peerMissing.get(osd)?.get(oid)?.have ?? ZERO_VERSION })
    }
    this.#submit({
      oid,
      before: [],
      entry: this.#entry(old.whiteout ? LogOp.whiteout : LogOp.modify, oid, old.version, info),
      changes: [{ op: 'setAttrs', attrs: new Map([[OBJECT_INFO_ATTR, encodeObjectInfo(info)]]) }],
      context: { exists: !old.whiteout, info },
      objects: oid.snap !== 0 ? 0 : (old.whiteout ? 0 : 1) - (wasThere ? 1 : 0),
      bytes: 0,
    })
    this.#settled(oid)
  }

  /** Finds the newest older version on any member and fetches it to the primary. */
  async #oldCopy(item: MissingItem): Promise<ObjectInfo | undefined> {
    const { oid, have } = item
    const pg = this.#pg
    const { core } = pg
    const mine = have.version > 0 && !isUnreadable(item) ? await pg.readObjectInfo(oid) : undefined
    const here = mine && sameVersion(mine.version, have) ? mine : undefined
    const others = [...core.peerMissing]
      .map(([osd, missing]) => ({ osd, version: missing.get(oid)?.have ?? ZERO_VERSION }))
      .filter(({ osd, version }) => core.map.isUp(osd) && compareEversion(version, here?.version ?? ZERO_VERSION) > 0)
      .sort((a, b) => compareEversion(b.version, a.version) || a.osd - b.osd)
    for (const { osd, version } of others) {
      this.check()
      if (await pullFrom(pg, this.#exchange, osd, oid, version, this.#interval, true)) return pg.readObjectInfo(oid)
    }
    return here
  }
}
