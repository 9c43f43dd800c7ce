// Mends an object that an operation has found damaged: all its copies are looked at, the bad ones are fetched anew from a good one, and the
// operation runs again. So a damaged copy costs the client nothing but time, and is mended before it is answered.
import { OpCode } from '../../../proto/mod.ts'
import { compareEversion, type MaybePromise, ZERO_VERSION } from '../../base/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import { atSnapshot, cloneKey, infoOf, keyOf, NO_SNAPSHOTS, type ObjectKey, type ScrubCopy, shardName, soid } from '../core/mod.ts'
import { compareObject } from './compare-object.ts'
import type { RepairHost } from './host.ts'
import { repairReplicas } from './repair.ts'

const RETRY_MS = 2000
/** Of an operation whose object is damaged anew as often as it is mended. */
const TRIES_MAX = 8

export const isDamage = (error: unknown): boolean => typeof error === 'object' && error !== null && 'code' in error && error.code === 'EIO'

/**
 * The object must be held, and its earlier writes durable. True: every member has it whole, or none ever lacked it; false: all who should have it were
 * asked and nobody has it whole, or the interval is over. While somebody is away who may have it, it waits.
 */
async function repairObject(pg: RepairHost, oid: ObjectKey): Promise<boolean> {
  const { core, host, cid, interval } = pg
  // Too few shards can be read while some are yet to come.
  if (await pg.shards?.repaired(oid)) return interval === pg.interval
  for (let tries = 0; ; tries++) {
    const found = await pg.scrubber.exchange.ask({ range: { after: undefined, until: undefined }, objects: [oid], deep: true })
    if (interval !== pg.interval) return false
    const copies = found?.copies.get(keyOf(oid))
    if (!copies) return true
    // Who has yet to get the newest version has nothing to say.
    const members = [core.whoami, ...core.now.acting.filter((osd) => osd !== core.whoami && !core.peerMissing.get(osd)?.has(oid))]
    const verdict = await compareObject(pg, oid, members, copies, found?.logged.get(keyOf(oid)))
    if (interval !== pg.interval) return false
    if (!verdict) return true
    const bad = verdict.shards.filter(({ errors }) => errors.length > 0).map(({ member }) => member)
    const remade = verdict.remade?.filter((member) => bad.includes(member))
    const good = members.filter((osd) => !bad.includes(osd))
    if (verdict.removed || (verdict.authoritative !== undefined && verdict.info && remade?.length !== 0)) {
      host.log.warn({ pg: cid, object: oid.name, bad, good }, 'damaged copies are fetched anew')
      const others = good.map((member) => shardName(core.pg, member)).join(',')
      if (bad.includes(core.whoami))
        host.scrubs.clog('error', `${cid} missing primary copy of ${soid(core.pg, oid)}, will try copies on ${others}`)
      // Where copies that are whole differ, that is for a scrub to tell.
      const { doubtful: _, ...decided } = verdict
      await repairReplicas(pg, [{ ...decided, contested: false, ...(remade ? { remade } : {}) }])
      return interval === pg.interval
    }
    if (tries === 0)
      host.scrubs.clog('error', `${cid} soid ${soid(core.pg, oid)} : ${pg.shards ? 'too few shards are' : 'no copy is'} whole`)
    if (!pg.shards && (await fromStrays(pg, oid, copies))) return true
    if (interval !== pg.interval || allHoldersQueried(pg, oid)) return false
    await new Promise<void>((resolve) => void host.env.timers.after(RETRY_MS, resolve))
    if (interval !== pg.interval) return false
  }
}

/** Nobody else is to have it: as many members as there should be, none of which has yet to get it. */
function allHoldersQueried({ core }: RepairHost, oid: ObjectKey): boolean {
  const lacking = core.missing.has(oid) || core.missingOn(oid).length > 0
  return core.now.acting.length >= core.poolSize && core.strays.size === 0 && core.backfillTargets.size === 0 && !lacking
}

/** No member has it whole: a stray may. False: there is none, or what version to look for is not known. */
async function fromStrays(pg: RepairHost, oid: ObjectKey, copies: ReadonlyMap<number, ScrubCopy>): Promise<boolean> {
  const { core, interval } = pg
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
  pg.persist()
  await pg.recovery.recovered(oid)
  return interval === pg.interval
}

/** What the operation touches: the head, and the clone that it reads or goes back to. False: it cannot be helped. */
async function repairForOp(pg: RepairHost, op: ClientOp): Promise<boolean> {
  const { interval } = pg
  const state = pg.objects.get(op.oid)
  await pg.writes.settled(state)
  if (interval !== pg.interval) return false
  const snaps = [op.snap, ...op.steps.filter(({ code }) => code === OpCode.rollback).map(({ snap }) => Number(snap ?? 0))]
  if (!(await repairObject(pg, op.oid))) return false
  const head = await pg.contextOf(state)
  if (interval !== pg.interval) return false
  for (const snap of snaps.filter((id) => id > 0)) {
    const clone = atSnapshot(head.info?.snapshots ?? NO_SNAPSHOTS, head.exists, snap)
    if (clone && clone !== 'head' && !(await repairObject(pg, cloneKey(op.oid, clone)))) return false
  }
  return interval === pg.interval
}

/** A client's operation has failed: it runs again as often as damage could be mended. It must not have had any effect when it throws. */
export async function repairAndRetry(pg: RepairHost, op: ClientOp, failure: unknown, run: () => MaybePromise<void>): Promise<void> {
  const { interval } = pg
  let error = failure
  for (let tries = 1; ; tries++) {
    if (interval !== pg.interval || !isDamage(error) || tries === TRIES_MAX) throw error
    // What has just been mended may be damaged again by now.
    const mended = await repairForOp(pg, op).catch((again) => {
      if (isDamage(again)) return true
      throw again
    })
    if (!mended) throw error
    try {
      await run()
      return
    } catch (again) {
      error = again
    }
  }
}

/** The head, which is held, and all its clones. */
export async function repairHeadAndClones(pg: RepairHost, head: ObjectKey): Promise<boolean> {
  const { interval } = pg
  const state = pg.objects.get(head)
  await pg.writes.settled(state)
  if (interval !== pg.interval || !(await repairObject(pg, head))) return false
  const { info } = await pg.contextOf(state)
  if (interval !== pg.interval) return false
  for (const clone of (info?.snapshots ?? NO_SNAPSHOTS).clones) if (!(await repairObject(pg, cloneKey(head, clone)))) return false
  return true
}

/** Carries out what reads an object that is held. Damage is mended; where nobody has it whole, it waits until somebody comes who does. */
export async function runWithRepair(pg: RepairHost, head: ObjectKey, run: () => Promise<void>): Promise<void> {
  const { interval, host } = pg
  for (;;) {
    try {
      await run()
      return
    } catch (error) {
      if (interval !== pg.interval || !isDamage(error)) throw error
      host.log.error({ pg: pg.cid, object: head.name, error: String(error) }, 'a copy that is to be given to others is damaged')
    }
    const mended = await repairHeadAndClones(pg, head).catch((error) => {
      if (!isDamage(error)) throw error
      return false
    })
    if (interval !== pg.interval) return
    if (!mended) await new Promise<void>((resolve) => void host.env.timers.after(RETRY_MS, resolve))
    if (interval !== pg.interval) return
  }
}
