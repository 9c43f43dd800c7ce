// The recovery pace. Recovery runs at full speed while clients are idle. Otherwise it is throttled so that client latency stays close to
// its baseline without recovery. The number of concurrent objects increases by one or is halved, depending on how the recent latency
// compares with the baseline.
import type { Options } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'

/**
 * The time without client operations after which clients count as idle. With a shorter time, they might all be waiting for another OSD,
 * which full-speed recovery here would slow down.
 */
const IDLE_MS = 1000
/** If no operation starts or completes for this long, the operations in flight are waiting for something other than this OSD's work. */
const STUCK_MS = 5000
/** The length of a sampling period, and the minimum and maximum number of samples in it. */
const SAMPLE_PERIOD_MS = 100
const SAMPLES_MIN = 4
const SAMPLES_MAX = 256
/** Multiples of the baseline latency. Recovery speeds up below the first and slows down above the second. */
const FINE = 1.25
const TOO_SLOW = 1.4
/** Differences below this are noise. */
const NOISE_MS = 0.5
const GAP_MS_MIN = 2
const GAP_MS_MAX = 20
/** The longest time for which a newly started OSD pauses recovery to measure the baseline latency. */
const LISTEN_MS = 500
/** The weight of one sampling period in the moving average of the baseline latency. */
const SMOOTHING = 0.2

export class RecoveryPace {
  readonly #env: Pick<Env, 'clock' | 'timers'>
  readonly #options: Pick<Options, 'get'>
  /** Called when more slots may be available. */
  readonly #changed: () => void
  #window = 1
  #gapMs = 0
  #lastOpMs = Number.NEGATIVE_INFINITY
  #inFlight = 0
  #samples: number[] = []
  #periodStartMs = 0
  #quietMs: number | undefined
  #listenUntilMs: number | undefined
  /** Whether recovery has run during the current sampling period. */
  #disturbed = false
  #used = 0
  #notBeforeMs = 0
  #timer: TimerHandle | undefined

  constructor(env: Pick<Env, 'clock' | 'timers'>, options: Pick<Options, 'get'>, changed: () => void) {
    this.#env = env
    this.#options = options
    this.#changed = changed
  }
  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  /** The baseline latency of client operations in milliseconds, or undefined if it is not known yet. */
  get quietMs(): number | undefined {
    return this.#quietMs
  }
  /** The number of objects that may be recovered concurrently now. */
  get slots(): number {
    const max = this.#options.get('osd_recovery_max_active')
    const now = this.#env.clock.monotonic()
    this.#evaluate(now)
    const sleepMs = this.#options.get('osd_recovery_sleep_ms')
    if (now < this.#notBeforeMs) {
      this.#wakeAt(this.#notBeforeMs - now)
      return 0
    }
    if (sleepMs > 0) return 1
    if (this.#isListening(now)) {
      this.#wakeAt((this.#listenUntilMs as number) - now)
      return 0
    }
    return this.#isIdle(now) ? max : Math.min(max, this.#window)
  }

  /** Starts timing a client operation. Call the returned function when the reply has been sent. */
  timed(done: () => void): () => void {
    const began = this.#env.clock.monotonic()
    this.#lastOpMs = began
    this.#inFlight++
    let open = true
    return () => {
      done()
      if (!open) return
      open = false
      this.#inFlight--
      const now = this.#env.clock.monotonic()
      this.#lastOpMs = now
      if (this.#samples.length < SAMPLES_MAX) this.#samples.push(now - began)
      if (this.#evaluate(now)) this.#changed()
    }
  }
  /** Records the number of slots in use. No pause follows a slot that is released unused, or its waiter would never start. */
  underWay(used: number, isUnused = false): void {
    const ended = used < this.#used && !isUnused
    this.#used = used
    this.#disturbed = true
    if (!ended) return
    const now = this.#env.clock.monotonic()
    const gap = this.#options.get('osd_recovery_sleep_ms') || (this.#isIdle(now) ? 0 : this.#gapMs)
    if (gap > 0) this.#notBeforeMs = now + gap
  }

  /** Clients with pending operations, for example during peering, are not idle. Their backlog will arrive in a burst. */
  #isIdle(now: number): boolean {
    return this.#inFlight === 0 && now - this.#lastOpMs > IDLE_MS
  }
  /**
   * Whether recovery is paused to measure the baseline. A baseline measured during recovery would let recovery grow at the clients'
   * expense.
   */
  #isListening(now: number): boolean {
    if (this.#quietMs !== undefined || this.#isIdle(now)) return false
    this.#listenUntilMs ??= now + LISTEN_MS
    return now < this.#listenUntilMs
  }
  /** Evaluates a finished sampling period. Returns true if more slots are available. */
  #evaluate(now: number): boolean {
    if (now - this.#periodStartMs < SAMPLE_PERIOD_MS) return false
    this.#periodStartMs = now
    const samples = this.#samples
    const disturbed = this.#disturbed
    this.#disturbed = this.#used > 0
    if (samples.length < SAMPLES_MIN) {
      if (now - this.#lastOpMs < STUCK_MS) return false
      this.#samples = []
      // The operations in flight are blocked by something else, such as an unfound object, possibly forever.
      return this.#speedUp()
    }
    this.#samples = []
    // Use the 75th percentile, because an operation that waits for a watcher or an unfound object does not indicate load.
    samples.sort((a, b) => a - b)
    const took = samples[Math.floor(samples.length * 0.75)] as number
    const quiet = this.#quietMs
    if (!disturbed || quiet === undefined) {
      if (disturbed && this.#isListening(now)) return false
      this.#quietMs = quiet === undefined ? took : quiet + (took - quiet) * SMOOTHING
      if (!disturbed) return quiet === undefined
    } else if (took < quiet) this.#quietMs = quiet + (took - quiet) * SMOOTHING
    return this.#move(took, this.#quietMs as number)
  }
  #move(took: number, quiet: number): boolean {
    if (took > quiet * TOO_SLOW + NOISE_MS) {
      if (this.#window > 1) this.#window = Math.max(1, Math.floor(this.#window / 2))
      else this.#gapMs = Math.min(GAP_MS_MAX, Math.max(GAP_MS_MIN, this.#gapMs * 2))
    } else if (took < quiet * FINE + NOISE_MS) {
      return this.#speedUp()
    }
    return false
  }
  #speedUp(): boolean {
    if (this.#gapMs > 0) {
      this.#gapMs = this.#gapMs > GAP_MS_MIN ? this.#gapMs / 2 : 0
      return false
    }
    const max = this.#options.get('osd_recovery_max_active')
    if (this.#window >= max) return false
    this.#window++
    return true
  }
  #wakeAt(inMs: number): void {
    this.#timer ??= this.#env.timers.after(inMs, () => {
      this.#timer = undefined
      this.#changed()
    })
  }
}
