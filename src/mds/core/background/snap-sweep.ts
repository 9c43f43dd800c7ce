// Frees the data of removed snapshots in the added data pools. Whenever the snapshots or the pools have changed, and after a failover, the
// sweep states which snapshots remain. It keeps no record of its own, so it also frees what earlier releases have left.
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { PoolsHost } from '../runtime/pools.ts'
import type { Snaps } from './snaps.ts'

const RETRY_MS = 10_000

export interface SnapSweepHost extends PartHost, PoolsHost {
  readonly jobs: Pick<Jobs, 'start'>
  readonly snaps: Pick<Snaps, 'changedAt' | 'count' | 'ids' | 'last'>
}

export class SnapSweep {
  readonly #core: SnapSweepHost
  /** The state of the snapshots and pools at the last successful sweep. */
  #swept = ''
  #notBeforeMs = 0

  constructor(core: SnapSweepHost) {
    this.#core = core
  }
  tick(): void {
    const core = this.#core
    const { changedAt, count, last } = core.snaps
    if (last === 0 || core.format < 4 || core.monoMs < this.#notBeforeMs) return
    const state = String([last, count, ...core.options.dataPools.map(({ id }) => id)])
    if (state === this.#swept) return
    this.#notBeforeMs = Number.POSITIVE_INFINITY
    // A removal must be durable first. An id below `last` that has no snapshot can never get one.
    core.jobs.start({ kind: 'sweepSnaps', last, kept: core.snaps.ids }, changedAt, (_value, error) => {
      this.#notBeforeMs = error === undefined ? 0 : core.monoMs + RETRY_MS
      if (error === undefined) this.#swept = state
      else core.log('warn', `cannot free the data of removed snapshots, will retry: ${error}`)
    })
  }
}
