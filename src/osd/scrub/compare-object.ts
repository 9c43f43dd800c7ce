// Judges the members' copies of one object, by the kind of pool that it is in.
import { compareCopies, type LoggedObject, type ObjectKey, type ObjectVerdict, type ScrubCopy } from '../core/mod.ts'
import { compareShards } from '../ec/compare.ts'
import type { RepairHost } from './host.ts'

/** `members`: who should have it, the primary first; `logged`: what their logs say last of it. undefined: all have it whole and alike. */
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
