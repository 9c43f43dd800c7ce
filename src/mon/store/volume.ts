// The volume that holds a monitor's store. Keeps a reserve file on it, and reopens LevelDB after a write has failed on a full file system,
// or for the repair of its files.
import { type Logger, logFailure } from '../../base/mod.ts'
import { type Env, everyUnlessResting, type Kv, type KvOpenOptions, sleep, type TimerHandle } from '../../env/mod.ts'
import { isOutOfSpace, MON_RESERVE_BYTES, openWithReserve, releaseReserve, SpaceReserve } from '../../store/mod.ts'

const RELEASE_BYTES = 256 << 10
const ADJUST_INTERVAL_MS = 2000
const RETRY_MS = 250

export class MonVolume {
  readonly #env: Env
  readonly #directory: string
  readonly #storePath: string
  readonly #log: Logger
  readonly #hooks: KvOpenOptions
  readonly #reserve: SpaceReserve
  readonly #timer: TimerHandle
  readonly #closing = new AbortController()
  #freeBytes = Number.POSITIVE_INFINITY

  constructor(env: Env, directory: string, storePath: string, log: Logger, hooks: KvOpenOptions) {
    this.#hooks = hooks
    this.#env = env
    this.#directory = directory
    this.#storePath = storePath
    this.#log = log
    this.#reserve = new SpaceReserve(env, directory)
    // A disk failure is reported by the store's next write.
    const adjust = (): void =>
      void this.#reserve
        .adjust(MON_RESERVE_BYTES)
        .then(({ freeBytes }) => (this.#freeBytes = freeBytes), logFailure(log, 'cannot adjust the reserve file', 'ENOSPC', 'ESHUTDOWN'))
    this.#timer = everyUnlessResting(env, ADJUST_INTERVAL_MS, adjust)
    adjust()
  }

  /** As last measured. */
  get freeBytes(): number {
    return this.#freeBytes
  }
  get isClosed(): boolean {
    return this.#closing.signal.aborted
  }

  /** Opens LevelDB as soon as there is space. @throws `cause` if the volume is closed first. */
  async reopen(cause: unknown): Promise<Kv> {
    const { disk, kv, timers } = this.#env
    const isFull = isOutOfSpace(cause)
    if (isFull) this.#log.warn({ path: this.#storePath }, 'the file system of the monitor store is full: changes wait until there is space')
    for (let mustPause = isFull && (await releaseReserve(disk, this.#directory, RELEASE_BYTES)) === 0; ; mustPause = true) {
      if (mustPause && !this.isClosed) await sleep(timers, RETRY_MS, this.#closing.signal)
      if (this.isClosed) throw cause
      try {
        return await openWithReserve(disk, this.#directory, () => kv.open(this.#storePath, this.#hooks))
      } catch (error) {
        if (!isOutOfSpace(error)) throw error
      }
    }
  }

  async close(): Promise<void> {
    this.#closing.abort()
    this.#timer.cancel()
    await this.#reserve.close()
  }
}
