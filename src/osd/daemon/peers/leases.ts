// Read lease messages. One message covers all PGs that two OSDs share. The lease rules are in core/pg-state.ts.
import type { MessageBody, MessageName } from '../../../../proto/mod.ts'
import { everyByOption, type Options, pgIdString } from '../../../base/mod.ts'
import type { Env, TimerHandle } from '../../../env/mod.ts'
import type { Session } from '../../../msg/types.ts'
import { addressed, memberOf, pgFromPb, shardOf, shardPg } from '../../core/mod.ts'
import type { Pg } from '../../pg/pg.ts'

export interface LeaseHost {
  readonly env: Env
  readonly options: Options
  readonly whoami: number
  readonly epoch: number
  readonly isActive: boolean
  readonly pgs: ReadonlyMap<string, Pg>
  send<N extends MessageName>(osd: number, type: N, body: MessageBody<N> | object): void
}

/** Renews the leases three times in each lease period. */
export const keepLeases = (host: LeaseHost & { guard(run: () => void): void }): TimerHandle =>
  everyByOption(
    host.env.timers,
    host.options,
    () => host.options.get('osd_read_lease_ms') / 3,
    () => host.guard(() => renewLeases(host)),
  )

/** Asks the members of every PG for which this OSD is primary to confirm the current interval. */
function renewLeases(host: LeaseHost): void {
  if (!host.isActive || host.env.rare('osd.lease renewed later')) return
  const byPeer = new Map<number, object[]>()
  for (const pg of host.pgs.values()) {
    const { core } = pg
    if (core.phase !== 'active' || !core.isPrimary) continue
    for (const member of core.now.acting) {
      if (member === core.whoami) continue
      const { osd, body: item } = addressed(member, { pg: core.pg, epoch: core.map.epoch })
      if (osd === host.whoami) {
        confirmHere(host, pg, member)
        continue
      }
      const items = byPeer.get(osd)
      if (items) items.push(item)
      else byPeer.set(osd, [item])
    }
  }
  const stamp = host.env.clock.monotonic()
  const leaseMs = host.options.get('osd_read_lease_ms')
  for (const [osd, items] of byPeer) host.send(osd, 'PgLease', { stamp, leaseMs, items })
}

/** Confirms the lease for another shard that is on the same OSD as the primary. */
function confirmHere(host: LeaseHost, pg: Pg, member: number): void {
  const { core } = pg
  const other = host.pgs.get(pgIdString(shardPg(core.pg, shardOf(member))))
  const stamp = host.env.clock.monotonic()
  if (!other?.core.confirmLease(core.whoami, core.map.epoch, host.options.get('osd_read_lease_ms'))) return
  core.leaseConfirmed(member, stamp)
  pg.ops.wake()
}

/** On a member: confirms the leases whose interval is still current. */
export function confirmLeases(host: LeaseHost, session: Session, from: number, body: MessageBody<'PgLease'>): void {
  const items = body.items.filter((item) => {
    const pg = host.pgs.get(pgIdString(pgFromPb(item.pg)))
    const epoch = item.epoch ?? 0
    const primary = memberOf(from, item.pg?.fromShard ?? undefined)
    return pg !== undefined && epoch <= host.epoch && pg.core.confirmLease(primary, epoch, body.leaseMs)
  })
  if (items.length > 0) session.send('PgLeaseAck', { stamp: body.stamp, items })
}

/** On the primary: records a member's confirmations. */
export function leasesConfirmed(host: LeaseHost, from: number, body: MessageBody<'PgLeaseAck'>): void {
  for (const item of body.items) {
    const { shard, ...pgid } = pgFromPb(item.pg)
    const pg = host.pgs.get(pgIdString(shard === undefined ? pgid : shardPg(pgid, item.pg?.fromShard ?? 0)))
    if (!pg?.core.isPrimary || (item.epoch ?? 0) < pg.core.intervalSince || pg.core.phase !== 'active') continue
    pg.core.leaseConfirmed(memberOf(from, shard), body.stamp)
    pg.ops.wake()
  }
}
