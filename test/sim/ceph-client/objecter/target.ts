// The target of a request, and the reasons for which Ceph's Objecter resends it under a new map. There are no other reasons: if an OSD
// drops a request without one of these, the client waits forever.
import { OpFlag, type Request } from '../wire/osd-messages.ts'
import { MapFlag, type OsdMap, type Pool, PoolFlag } from '../wire/osdmap.ts'
import { fold, isReshaped, membersOf, NO_OSD } from './placement.ts'

export type Reason = 'Primary' | 'Interval' | 'Split' | 'Merge' | 'Forced' | 'Unpaused' | 'Full' | 'Gap' | 'Reset' | 'Backoff'

export const isFull = (map: OsdMap, pool: Pool): boolean => (map.flags & MapFlag.full) !== 0 || (pool.flags & PoolFlag.full) !== 0
export const respectsFull = ({ flags }: Request): boolean => (flags & (OpFlag.write | OpFlag.fullTry)) === OpFlag.write

function mustWait(map: OsdMap, pool: Pool, request: Request): boolean {
  if (request.flags & OpFlag.read && map.flags & MapFlag.pauseReads) return true
  if (request.flags & OpFlag.write && map.flags & MapFlag.pauseWrites) return true
  return respectsFull(request) && isFull(map, pool)
}

export class Target {
  osd = NO_OSD
  seed = 0
  shard = -1
  paused = false
  #rank = -1
  #pgNum = 0
  #interval = ''
  #forcedAt = 0

  /** Recomputes the target for this map. Watches and notifies (`lingers`) are resent in every new interval. Other requests are not. */
  follow(map: OsdMap, pool: Pool, request: Request, lingers = false): Reason | undefined {
    const seed = fold(request.hash, pool.pgNum)
    const members = membersOf(map, pool, seed)
    const rank = members.acting.indexOf(members.primary)
    const interval = lingers ? JSON.stringify([members, pool.size, pool.minSize, isReshaped(seed, pool.pgNum, pool.pgNumPending)]) : ''
    const wasPaused = this.paused
    this.paused = mustWait(map, pool, request)
    let reason: Reason | undefined
    if (this.#pgNum === 0 || members.primary !== this.osd || rank !== this.#rank) reason = 'Primary'
    else if (isReshaped(this.seed, this.#pgNum, pool.pgNum)) reason = pool.pgNum > this.#pgNum ? 'Split' : 'Merge'
    else if (interval !== this.#interval) reason = 'Interval'
    if (pool.resendEpoch === map.epoch && this.#forcedAt < map.epoch) {
      this.#forcedAt = map.epoch
      reason ??= 'Forced'
    }
    if (!reason) return wasPaused && !this.paused ? 'Unpaused' : undefined
    this.osd = members.primary
    this.seed = seed
    this.shard = pool.erasure ? rank : -1
    this.#rank = rank
    // As in Ceph, this is pg_num at the last resend, not in the last map.
    this.#pgNum = pool.pgNum
    this.#interval = interval
    return reason
  }
}
