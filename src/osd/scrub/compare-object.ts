// The comparison of one object across the members, with the algorithm for the pool's type.
import { compareCopies, type LoggedObject, type ObjectKey, type ObjectVerdict, type ScrubCopy } from '../core/mod.ts'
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
): Promise<ObjectVerdict | undefined> {
  const copies = new Map(members.map((member) => [member, found.get(member)]))
  if (pg.shards) return compareShards(pg.core, pg.shards, oid, copies, logged)
  return compareCopies(oid, copies, { upTo: pg.core.info.lastUpdate, logged, doubtful: pg.core.doubtful })
}
