// The Digests interface on worker threads. Threads start under heavy hashing load, exit when idle, and do not keep the program alive.
import { availableParallelism } from 'node:os'
import { performance } from 'node:perf_hooks'
import { clearTimeout, setTimeout } from 'node:timers'
import { logUnless, processLog } from '../../../base/mod.ts'
import type { Digests, RunningDigests } from '../../types.ts'
import { Hasher } from './hasher.ts'

export interface ThreadLimits {
  /** The minimum message length. A shorter message is faster to hash than to hand over. */
  readonly lengthMin: number
  /** The first thread starts after this many bytes without an idle period. Starting it costs about as much as hashing them. */
  readonly startBytes: number
  readonly restMs: number
  /** Another thread starts when each thread has this many open messages. */
  readonly messagesEach: number
  /** Default: the number of cores minus one, up to `threadsAllowed`. */
  readonly threadsMax?: number
}
const defaultLimits: ThreadLimits = { lengthMin: 256 << 10, startBytes: 16 << 20, restMs: 10_000, messagesEach: 8 }

export class DigestThreads implements Digests {
  readonly #limits: ThreadLimits
  /** The threads, each with its idle timer. */
  readonly #hashers = new Map<Hasher, NodeJS.Timeout | undefined>()
  /** The bytes that callers have hashed themselves since the last idle period, and the time of the last message. */
  #recent = { bytes: 0, atMs: 0 }
  #isRefused = false
  /** The number of threads for which there is memory. */
  threadsAllowed = 4

  constructor(limits: Partial<ThreadLimits> = {}) {
    this.#limits = { ...defaultLimits, ...limits }
  }

  get threads(): number {
    return this.#hashers.size
  }

  begin(length: number, withSha256: boolean): Promise<RunningDigests | undefined> | undefined {
    const hasher = length < this.#limits.lengthMin ? undefined : this.#hasherFor(length)
    if (!hasher) return undefined
    clearTimeout(this.#hashers.get(hasher))
    const running = hasher.begin(withSha256)
    return hasher.ready.then((isReady) => (isReady ? running : undefined))
  }

  #hasherFor(length: number): Hasher | undefined {
    let least: Hasher | undefined
    for (const hasher of this.#hashers.keys()) {
      if (hasher.failure) this.#hashers.delete(hasher)
      else if (!least || hasher.open < least.open) least = hasher
    }
    if (this.#isRefused) return least
    if (!least) return this.#isWorthAThread(length) ? this.#start() : undefined
    if (least.open < this.#limits.messagesEach) return least
    const { threadsMax = Math.min(this.threadsAllowed, availableParallelism() - 1) } = this.#limits
    return (this.#hashers.size < threadsMax && this.#start()) || least
  }

  #isWorthAThread(length: number): boolean {
    const atMs = performance.now()
    const before = atMs - this.#recent.atMs < this.#limits.restMs ? this.#recent.bytes : 0
    this.#recent = { bytes: before + length, atMs }
    return this.#recent.bytes >= this.#limits.startBytes
  }

  #start(): Hasher | undefined {
    try {
      const hasher: Hasher = new Hasher(() => this.#rest(hasher))
      this.#hashers.set(hasher, undefined)
      void hasher.ready.then((isReady) => {
        if (!isReady) this.#isRefused = true
      })
      return hasher
    } catch (error) {
      // Threads are unavailable, for example under Node's permission model.
      logUnless(error, processLog, 'cannot start a thread for digests', 'ERR_ACCESS_DENIED')
      this.#isRefused = true
      return undefined
    }
  }

  #rest(hasher: Hasher): void {
    const end = (): void => {
      this.#hashers.delete(hasher)
      hasher.stop()
    }
    if (this.#hashers.has(hasher)) this.#hashers.set(hasher, setTimeout(end, this.#limits.restMs).unref())
  }
}
