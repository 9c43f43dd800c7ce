// Backoffs, which make a Ceph client resend dropped operations in their original order. A newer map is not enough, because a client resends
// only the operations whose primary changed. The OSD therefore blocks the PG for this session and also drops all operations for the PG that
// are still in flight.
//
// 1. The OSD sends any newer maps, then `block`.
// 2. The client replies `blocked`, after everything that it has already sent.
// 3. The OSD sends `unblock` when the PG can serve requests or has another primary.
// 4. The client resends its pending operations for the PG that still map to this OSD, oldest first.
//
// A PG that is down, incomplete or below min_size is blocked too, so that its operations do not use the throttle capacity of other PGs.
import { SepiolaError } from '../../base/mod.ts'
import { encode } from '../../ceph/encoding/mod.ts'
import { BackoffKind, type CephSession, END_POSITION, FIRST_POSITION, OSD_BACKOFF, type OsdOp, osdBackoff } from '../../ceph/mod.ts'
import type { TimerHandle } from '../../env/mod.ts'
import { servedPg } from '../core/mod.ts'
import { awaitsFullFlag } from './full-pools.ts'
import type { CephHost } from './host.ts'

const BLOCKS_MAX = 4096
const POLL_MS_MIN = 10
const POLL_MS_MAX = 250

type Target = Pick<OsdOp, 'pg' | 'shard'>
interface Block {
  readonly id: number
  readonly target: Target
  /** The earliest monotonic time at which the block is lifted. */
  readonly untilMs: number
  /** Whether the client has acknowledged the block and stopped sending to the PG. */
  isAcknowledged: boolean
}
const keyOf = ({ pg, shard }: Target): string => `${pg.pool}.${pg.seed}s${shard}`

export class Backoffs {
  readonly #host: CephHost
  readonly #wire: CephSession
  readonly #shareMaps: () => void
  readonly #blocks = new Map<string, Block>()
  /** Operations that are waiting for the throttle or for a map. */
  readonly #waiting = new Set<OsdOp>()
  #lastId = 0
  #timer: TimerHandle | undefined

  constructor(host: CephHost, wire: CephSession, shareMaps: () => void) {
    this.#host = host
    this.#wire = wire
    this.#shareMaps = shareMaps
  }

  /** Registers a newly received operation. @returns false if it is dropped. @throws SepiolaError E2BIG. */
  enter(op: OsdOp): boolean {
    if (this.#blocks.size > BLOCKS_MAX) throw new SepiolaError('E2BIG', 'the client does not acknowledge backoffs')
    if (this.#blocks.size > 0 && this.#blocks.has(keyOf(op))) return false
    this.#waiting.add(op)
    return true
  }
  /** Unregisters an operation that is about to run. @returns false if it was dropped while it waited. */
  leave(op: OsdOp): boolean {
    return this.#waiting.delete(op)
  }

  /** Blocks the PG of a dropped operation. */
  block({ pg, shard }: OsdOp, untilMs = 0): void {
    const target = { pg, shard }
    const key = keyOf(target)
    if (this.#blocks.has(key) || this.#wire.closed) return
    for (const op of this.#waiting) if (keyOf(op) === key) this.#waiting.delete(op)
    const block = { id: ++this.#lastId, target, untilMs, isAcknowledged: false }
    this.#blocks.set(key, block)
    this.#send(BackoffKind.block, block)
  }
  acknowledged(target: Target, id: number): void {
    const block = this.#blocks.get(keyOf(target))
    if (block?.id !== id) return
    block.isAcknowledged = true
    this.stop()
    this.#lift(POLL_MS_MIN)
  }
  stop(): void {
    this.#timer?.cancel()
  }

  #lift(againInMs: number): void {
    if (!this.#host.isRunning) return
    for (const [key, block] of this.#blocks) {
      if (!block.isAcknowledged || this.#host.env.clock.monotonic() < block.untilMs || !this.#isWorthTrying(block.target)) continue
      this.#blocks.delete(key)
      this.#send(BackoffKind.unblock, block)
    }
    if (this.#blocks.size === 0 || this.#wire.closed) return
    this.#timer = this.#host.env.timers.after(againInMs, () => this.#lift(Math.min(2 * againInMs, POLL_MS_MAX)))
  }
  #isWorthTrying({ pg: pgid }: Target): boolean {
    const host = this.#host
    const pool = host.map.pools.get(pgid.pool)
    if (!pool || pgid.seed >= pool.pgNum) return true
    const pg = servedPg(host, host.map, pgid)
    return pg === undefined || (pg !== 'wait' && pg.core.isReadable() && !awaitsFullFlag(host, pool))
  }
  #send(kind: number, { id, target }: Block): void {
    this.#shareMaps()
    const { epoch } = this.#host.map
    this.#wire.send(OSD_BACKOFF, 0, encode(osdBackoff, { target, epoch, kind, id, begin: FIRST_POSITION, end: END_POSITION }))
  }
}
