// The gate for writes that name snapshots unknown to this OSD's map. Such a write waits for the newest map. Later operations of the same
// session wait too, so that none overtakes another. Only snapshot ids that the monitors allocated are valid. A pool with pool snapshots
// ignores the client's snapshot context (snaps/context.ts).
import { OpCode, type pb } from '../../../proto/mod.ts'
import type { Pool } from '../../maps/mod.ts'
import type { SnapContext } from '../core/mod.ts'
import { hasPoolSnaps } from '../snaps/context.ts'

/**
 * Whether a write names a snapshot id that the pool has not allocated according to the map. CephFS pools are exempt, because a data pool
 * reserves the ids of its file system only with the next snapshot after it was added, and only from format 4 on.
 */
export function namesUnknownSnaps(pool: Pool | undefined, steps: readonly pb.Op.$Properties[], client: SnapContext): boolean {
  const rollsBack = steps.some(({ code }) => code === OpCode.rollback)
  if (!pool || (client.seq === 0 && !rollsBack) || Object.hasOwn(pool.application, 'cephfs')) return false
  const named = steps.map(({ code, snap }) => (code === OpCode.rollback ? Number(snap ?? 0) : 0))
  return Math.max(hasPoolSnaps(pool) ? 0 : client.seq, ...named) > pool.snapSeq
}

/** The operations of each session that are waiting for the newest map. The session's in-flight limit bounds the queue. */
export class SnapGate {
  readonly #waiting = new Map<object, (() => void)[]>()
  /** Calls back once the local map is at least as new as the monitors' map was at the time of the call. */
  readonly #whenNewest: (run: () => void) => void

  constructor(whenNewest: (run: () => void) => void) {
    this.#whenNewest = whenNewest
  }

  /** Runs `run` immediately, unless it or an earlier operation of the session needs the newest map. Queued operations run in order. */
  pass(session: object, needsNewest: boolean, run: () => void): void {
    const waiting = this.#waiting.get(session)
    if (waiting) waiting.push(run)
    else if (!needsNewest) run()
    else {
      const queue = [run]
      this.#waiting.set(session, queue)
      this.#whenNewest(() => {
        this.#waiting.delete(session)
        for (const one of queue) one()
      })
    }
  }
}
