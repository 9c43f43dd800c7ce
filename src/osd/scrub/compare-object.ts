// The comparison of one object across the members, with the algorithm for the pool's type.

import type { PgInterval } from '../common/interval.ts'
import { compareCopies, keyOf, type LoggedObject, type ObjectKey, type ObjectVerdict, type ScrubCopy } from '../core/mod.ts'
import { compareShards } from '../ec/compare.ts'
import type { RepairHost } from './host.ts'

/**
 * `members` lists the members that should have the object, the primary first. `logged` is its newest log entry. Returns undefined if there
 * is no error.
 */
export async function compareObject(
  pg: RepairHost,
  oid: ObjectKey,
  members: readonly number[],
  found: ReadonlyMap<number, ScrubCopy>,
  logged: LoggedObject | undefined,
  interval: PgInterval,
): Promise<ObjectVerdict | undefined> {
  const copies = new Map(members.map((member) => [member, found.get(member)]))
  if (pg.shards) return compareShards(pg.core, pg.shards, oid, copies, logged, interval)
  return compareCopies(oid, copies, { upTo: pg.core.info.lastUpdate, logged, doubtful: pg.core.doubtful })
}

/**
 * Reads all replicas of a locked object, and compares them. `copies` is undefined if no member has the object. The result is meaningless if
 * the interval has ended.
 */
export async function compareStoredObject(
  pg: RepairHost,
  oid: ObjectKey,
  interval: PgInterval,
): Promise<{ copies: ReadonlyMap<number, ScrubCopy> | undefined; verdict: ObjectVerdict | undefined; members: readonly number[] }> {
  const { core } = pg
  const found = await pg.scrubber.exchange.ask({ range: { after: undefined, until: undefined }, objects: [oid], deep: true }, interval)
  const copies = found?.copies.get(keyOf(oid))
  const logged = found?.logged.get(keyOf(oid))
  // Ignore members that have not received the newest version yet.
  const members = [core.whoami, ...core.now.acting.filter((osd) => osd !== core.whoami && !core.peerMissing.get(osd)?.has(oid))]
  const isExpected = interval === pg.interval && (copies !== undefined || logged?.removed === false)
  return { copies, members, verdict: isExpected ? await compareObject(pg, oid, members, copies ?? new Map(), logged, interval) : undefined }
}
