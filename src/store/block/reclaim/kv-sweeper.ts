// KvSweeper: returns the space of deleted metadata to the file system. LevelDB drops deleted records only in compactions, which new writes
// trigger, so a store that was emptied would keep its size. A sweep reads the live records, one range at a time, and compacts each range
// whose files are mostly garbage.
import type { Env } from '../../../env/mod.ts'
import { ALL_KEYS, COMPACTION_BYTES_MAX } from '../free-space.ts'
import type { StoreState } from '../state.ts'
import { Pacer, type PacerEnv } from './pacer.ts'

/** Sweeps and their compactions take about this fraction of the time, unless half of the objects have been removed. */
const TIME_SHARE = 1 / 500
const PAGE_RECORDS = 1024

type SweeperEnv = PacerEnv & Pick<Env, 'disk'>

export class KvSweeper {
  readonly #state: StoreState
  readonly #env: SweeperEnv
  readonly #directory: string
  readonly #pacer: Pacer
  /** `StoreState.checkpoints` when the last sweep began. */
  #sweptAt = -1
  /** The most objects that the store has held since then. */
  #mostObjects = 0
  #nextMs = 0

  constructor(state: StoreState, env: SweeperEnv, directory: string) {
    this.#state = state
    this.#env = env
    this.#directory = directory
    this.#pacer = new Pacer(env)
  }

  /** Schedules a sweep if the metadata has changed. It is called after the mount and after each checkpoint. */
  consider(): void {
    const { totals, checkpoints, tunables } = this.#state
    this.#mostObjects = Math.max(this.#mostObjects, totals.objects)
    if (!this.#pacer.isIdle || this.#sweptAt === checkpoints) return
    this.#pacer.start(
      tunables.shrinkDelayMs,
      () => this.#sweepIfDue(),
      () => this.consider(),
    )
  }

  stop(): Promise<void> {
    return this.#pacer.stop()
  }

  async #sweepIfDue(): Promise<void> {
    const state = this.#state
    const { clock } = this.#env
    if (clock.monotonic() < this.#nextMs && 2 * state.totals.objects >= this.#mostObjects) return
    this.#sweptAt = state.checkpoints
    this.#mostObjects = state.totals.objects
    try {
      await this.#sweep()
    } catch (error) {
      state.log.warn({ error: String(error) }, 'failed to compact the metadata')
    }
    this.#nextMs = clock.monotonic() + this.#pacer.workedMs / TIME_SHARE
  }

  async #sweep(): Promise<void> {
    const { view, tunables } = this.#state
    const { kv } = view
    const rangeBytes = Math.max(64 << 10, tunables.shrinkMinBytes / 4)
    if (!kv.compact || (await kv.approximateSize(ALL_KEYS)) <= 2 * rangeBytes) return
    for (let gte: Uint8Array = ALL_KEYS.gte; gte !== ALL_KEYS.lt; ) {
      const { lt, liveBytes } = await this.#rangeFrom(gte, rangeBytes)
      if (this.#pacer.isStopped) return
      if ((await kv.approximateSize({ gte, lt })) > 2 * liveBytes + rangeBytes) {
        // A compaction that runs out of space restarts the OSD. On a full file system, free-space.ts requests the compactions.
        if ((await this.#env.disk.space(this.#directory)).freeBytes < COMPACTION_BYTES_MAX) return
        await kv.compact({ gte, lt })
      }
      if (!(await this.#pacer.pause())) return
      gte = lt
    }
  }

  /** Returns the end of the range that holds about `bytes` of live records. */
  async #rangeFrom(gte: Uint8Array, bytes: number): Promise<{ lt: Uint8Array; liveBytes: number }> {
    let liveBytes = 0
    for (let from = gte, count = PAGE_RECORDS; count === PAGE_RECORDS; ) {
      count = 0
      for await (const [key, value] of this.#state.view.kv.iterate({ gte: from, lt: ALL_KEYS.lt, limit: PAGE_RECORDS })) {
        if (liveBytes >= bytes) return { lt: key, liveBytes }
        liveBytes += key.length + value.length
        from = key
        count++
      }
      if (!(await this.#pacer.pause())) break
    }
    return { lt: ALL_KEYS.lt, liveBytes }
  }
}
