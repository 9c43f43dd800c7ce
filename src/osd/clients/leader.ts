// Linked writes. A write may follow an earlier write of its client, its leader, and then takes effect only after the leader has. A client
// gets the same order by waiting for the leader's reply, but that costs a round trip and a sync for each write.
//
// The follower is submitted only if the leader is in its PG's log, and if this OSD is the only member of both PGs. Both transactions then
// go to one store, which applies them in order even after a power cut, and usually syncs them together. No state can therefore have the
// follower without its leader. In every other case the follower is sent back, and its client waits for the leader's reply.
import type { pb } from '../../../proto/mod.ts'
import { pgIdString } from '../../base/mod.ts'
import { withDeadline } from '../../env/mod.ts'
import type { Leader } from '../common/client-op.ts'
import { pgFromPb, type ReqId } from '../core/mod.ts'
import type { PgHost } from '../pg/host.ts'
import type { Pg } from '../pg/pg.ts'

/** A follower holds its object's lock while it waits, and the leader may be waiting for that lock or for its PG. */
const WAIT_MS = 100

export function leaderOf(
  host: Pick<PgHost, 'env'> & { readonly pgs: ReadonlyMap<string, Pg> },
  follower: ReqId,
  { pg: pgid, tid }: pb.OsdOpLeader.$Properties,
): Leader {
  const reqid = { ...follower, tid: tid ?? 0 }
  const findPg = (): Pg | undefined => (pgid ? host.pgs.get(pgIdString(pgFromPb(pgid))) : undefined)
  const isOrdered = (): boolean => {
    const core = findPg()?.core
    return core?.isWriteable === true && core.actingBackfill.length === 1 && core.log.findRequest(reqid)?.returnCode === 0
  }
  let hasWaited = false
  const wait = (): Promise<void> | undefined => {
    const decided = hasWaited ? undefined : findPg()?.ops.whenDecided(reqid)
    hasWaited = true
    return decided && withDeadline(host.env.timers, { ms: WAIT_MS }, decided)
  }
  return { isOrdered, wait }
}
