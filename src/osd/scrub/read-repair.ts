// Read repair. When an operation finds a damaged object, all replicas are compared, the bad ones are recovered from a good one, and the
// operation is retried. The client sees only a delay, and the object is repaired before the reply is sent. An object without an
// intact replica is listed as unreadable before the operation fails.
import { OpCode } from '../../../proto/mod.ts'
import { compareEversion, type MaybePromise, ZERO_VERSION } from '../../base/mod.ts'
import { sleep } from '../../env/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import { atSnapshot, cloneKey, infoOf, NO_SNAPSHOTS, type ObjectKey, type ScrubCopy, shardName, soid } from '../core/mod.ts'
import { compareStoredObject } from './compare-object.ts'
import type { RepairHost } from './host.ts'
import { repairReplicas } from './repair.ts'

const RETRY_MS = 2000
/** The maximum number of attempts for an operation whose object is damaged again after each repair. */
const TRIES_MAX = 8

export const isDamage = (error: unknown): boolean => typeof error === 'object' && error !== null && 'code' in error && error.code === 'EIO'

/**
 * Repairs one object. The caller must hold its lock, and its earlier writes must be durable. Returns true if every member has an intact
 * replica, whether or not a repair was needed. Returns false if all members that should have it were queried and none has it intact, or if
 * the interval has ended. Waits while an OSD that may have the object is unavailable.
 */
async function repairObject(pg: RepairHost, oid: ObjectKey, interval: PgInterval): Promise<boolean> {
  const { core, host, cid } = pg
  // A read can fail merely because some shards have not been recovered yet.
  if (await pg.shards?.repaired(oid)) return interval === pg.interval
  for (let tries = 0; ; tries++) {
    if (interval !== pg.interval) return false
    const { copies, verdict, members } = await compareStoredObject(pg, oid, interval)
    if (interval !== pg.interval) return false
    if (!copies) return true
    if (!verdict) {
      pg.unreadable.remove(oid, interval)
      return true
    }
    const bad = verdict.shards.filter(({ errors }) => errors.length > 0).map(({ member }) => member)
    const remade = verdict.remade?.filter((member) => bad.includes(member))
    const good = members.filter((osd) => !bad.includes(osd))
    if (verdict.removed || (verdict.authoritative !== undefined && verdict.info && remade?.length !== 0)) {
      host.log.warn({ pg: cid, object: oid.name, bad, good }, 'repairing damaged replicas')
      const others = good.map((member) => shardName(core.pg, member)).join(',')
      if (bad.includes(core.whoami))
        host.scrubs.clog('error', `${cid} missing primary copy of ${soid(core.pg, oid)}, will try copies on ${others}`)
      // Differences between self-consistent replicas are left for a scrub to report.
      const { doubtful: _, ...decided } = verdict
      pg.unreadable.remove(oid, interval)
      await repairReplicas(pg, [{ ...decided, contested: false, ...(remade ? { remade } : {}) }], interval)
      return interval === pg.interval
    }
    if (tries === 0)
      host.scrubs.clog('error', `${cid} soid ${soid(core.pg, oid)} : ${pg.shards ? 'too few shards are' : 'no replica is'} intact`)
    await pg.unreadable.add(verdict, interval)
    if (interval !== pg.interval) return false
    if (!pg.shards && (await fromStrays(pg, oid, copies, interval))) return true
    if (interval !== pg.interval || allHoldersQueried(pg, oid)) return false
    await sleep(host.env.timers, RETRY_MS)
  }
}

/**
 * Whether no other OSD can have the object: the acting set is full, there are no strays or backfill targets, and no member is missing the
 * object.
 */
function allHoldersQueried({ core }: RepairHost, oid: ObjectKey): boolean {
  const lacking = core.missing.has(oid) || core.missingOn(oid).length > 0
  return core.now.acting.length >= core.poolSize && core.strays.size === 0 && core.backfillTargets.size === 0 && !lacking
}

/**
 * Tries to recover from strays when no member has an intact replica. Returns false if there are no strays or the required version is
 * unknown.
 */
async function fromStrays(pg: RepairHost, oid: ObjectKey, copies: ReadonlyMap<number, ScrubCopy>, interval: PgInterval): Promise<boolean> {
  const { core } = pg
  const versions = [...copies.values()].flatMap((copy) => infoOf(copy)?.version ?? [])
  const need = core.log.latest(oid)?.version ?? versions.sort(compareEversion).at(-1)
  if (core.strays.size === 0 || !need) return false
  for (const osd of core.now.acting) {
    const missing = osd === pg.host.whoami ? core.missing : core.peerMissing.get(osd)
    const copy = copies.get(osd)
    missing?.set({ oid, need, have: copy?.statError || copy?.readError ? need : ZERO_VERSION })
  }
  pg.objects.forget(oid)
  core.clean = false
  interval.persist()
  await pg.recovery.recovered(oid)
  if (interval === pg.interval) pg.unreadable.remove(oid, interval)
  return interval === pg.interval
}

/**
 * Repairs the objects that an operation uses: the head, and any clone that it reads or rolls back to. Returns false if repair is
 * impossible.
 */
async function repairForOp(pg: RepairHost, op: ClientOp, interval: PgInterval): Promise<boolean> {
  const state = pg.objects.get(op.oid)
  await pg.writes.settled(state)
  if (interval !== pg.interval) return false
  const snaps = [op.snap, ...op.steps.filter(({ code }) => code === OpCode.rollback).map(({ snap }) => Number(snap ?? 0))]
  if (!(await repairObject(pg, op.oid, interval))) return false
  const head = await pg.contextOf(state)
  if (interval !== pg.interval) return false
  for (const snap of snaps.filter((id) => id > 0)) {
    const clone = atSnapshot(head.info?.snapshots ?? NO_SNAPSHOTS, head.exists, snap)
    if (clone && clone !== 'head' && !(await repairObject(pg, cloneKey(op.oid, clone), interval))) return false
  }
  return interval === pg.interval
}

/**
 * Repairs the damage that failed a client operation and retries the operation, repeatedly if necessary. `run` must have had no effect if it
 * throws.
 */
export async function repairAndRetry(
  pg: RepairHost,
  op: ClientOp,
  interval: PgInterval,
  failure: unknown,
  run: () => MaybePromise<void>,
): Promise<void> {
  let error = failure
  for (let tries = 1; ; tries++) {
    if (interval !== pg.interval || !isDamage(error) || tries === TRIES_MAX) throw error
    // The repaired object may already be damaged again.
    const repaired = await repairForOp(pg, op, interval).catch((again) => {
      if (isDamage(again)) return true
      throw again
    })
    if (!repaired || interval !== pg.interval) throw error
    try {
      await run()
      return
    } catch (again) {
      error = again
    }
  }
}

/** Repairs a locked head and all its clones. */
export async function repairHeadAndClones(pg: RepairHost, head: ObjectKey, interval: PgInterval): Promise<boolean> {
  const state = pg.objects.get(head)
  await pg.writes.settled(state)
  if (interval !== pg.interval || !(await repairObject(pg, head, interval))) return false
  const { info } = await pg.contextOf(state)
  if (interval !== pg.interval) return false
  for (const clone of (info?.snapshots ?? NO_SNAPSHOTS).clones) if (!(await repairObject(pg, cloneKey(head, clone), interval))) return false
  return true
}

/** Runs a function that reads a locked object, and repairs any damage. If no intact replica is available, waits until one is. */
export async function runWithRepair(pg: RepairHost, head: ObjectKey, interval: PgInterval, run: () => Promise<void>): Promise<void> {
  const { host } = pg
  for (;;) {
    try {
      await run()
      return
    } catch (error) {
      if (interval !== pg.interval || !isDamage(error)) throw error
      host.log.error({ pg: pg.cid, object: head.name, error: String(error) }, 'cannot backfill an object: the local replica is damaged')
    }
    const repaired = await repairHeadAndClones(pg, head, interval).catch((error) => {
      if (!isDamage(error)) throw error
      return false
    })
    if (interval !== pg.interval) return
    if (!repaired) await sleep(host.env.timers, RETRY_MS)
    if (interval !== pg.interval) return
  }
}
