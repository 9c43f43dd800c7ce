// The repair of bad replicas. The object is added to the missing set of each affected member, and ordinary recovery then copies the
// authoritative replica. Leftovers of a deleted object are removed on the primary first, and recovery propagates the deletion.
import { ZERO_VERSION } from '../../base/mod.ts'
import type { PgInterval } from '../common/interval.ts'
import { badMembers, infoOf, type ObjectKey, type ObjectVerdict } from '../core/mod.ts'
import type { RepairHost } from './host.ts'

/** Resolves when all members are repaired. Never resolves if the interval ends first. */
export async function repairReplicas(pg: RepairHost, verdicts: readonly ObjectVerdict[], interval: PgInterval): Promise<void> {
  const { core, host } = pg
  const wanted = verdicts.filter((verdict) => (verdict.info || verdict.removed) && badMembers(verdict).length > 0)
  if (wanted.length === 0) return
  const leftOver: ObjectKey[] = []
  for (const verdict of wanted) {
    const { oid, info, removed } = verdict
    const item = { oid, need: removed ?? info?.version ?? ZERO_VERSION, have: ZERO_VERSION }
    for (const osd of badMembers(verdict)) {
      if (osd !== core.whoami) core.peerMissing.get(osd)?.set(item)
      else {
        if (removed) leftOver.push(oid)
        else core.missing.set(item)
        host.scrubs.repaired++
      }
    }
    pg.objects.forget(oid)
  }
  core.clean = false
  interval.persist(leftOver)
  pg.publish()
  await Promise.all(wanted.map(({ oid }) => pg.recovery.recovered(oid)))
  if (interval !== pg.interval) return
  const { scrub } = core.info.history
  interval.run(core.noteScrub({ ...scrub, repaired: scrub.repaired + wanted.length }))
  pg.trimmer.retry()
}

/**
 * Marks objects as unfound if no member has their logged version. They stay unfound until an OSD that has them returns or an operator marks
 * them lost.
 */
export function noteLost(pg: RepairHost, verdicts: readonly ObjectVerdict[], interval: PgInterval): void {
  const { core } = pg
  const lost = verdicts.flatMap(({ oid, shards, lost: need }) => (need ? [{ oid, shards, need }] : []))
  if (lost.length === 0) return
  for (const { oid, shards, need } of lost) {
    for (const { member, copy } of shards) {
      const lacking = member === core.whoami ? core.missing : core.peerMissing.get(member)
      lacking?.set({ oid, need, have: infoOf(copy)?.version ?? ZERO_VERSION })
    }
    pg.objects.forget(oid)
  }
  core.clean = false
  interval.persist()
  pg.publish()
  pg.recovery.kick()
}
