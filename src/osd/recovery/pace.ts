// Sets the pace of recovery: as fast as it can while clients are idle; while they are active, so that their operations take not much longer
// than they do without it. The number of objects under way is moved up by one and down by half, by what clients' operations took in the last
// moments against what they took in quiet ones.
import type { Options } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'

/** No operation of a client for so long: they are idle. Shorter, and they may all be waiting for another OSD, which full speed here would hold up. */
const IDLE_MS = 1000
/** None has begun or ended for so long, though some are under way: they wait for something other than this OSD's work. */
const STUCK_MS = 5000
/** So long a look is, and so many operations it must have seen. */
const SAMPLE_PERIOD_MS = 100
const SAMPLES_MIN = 4
const SAMPLES_MAX = 256
/** Times the quiet latency: below the first recovery speeds up, above the second it slows down. */
const FINE = 1.25
const TOO_SLOW = 1.4
/** Differences below this are noise. */
const NOISE_MS = 0.5
const GAP_MS_MIN = 2
const GAP_MS_MAX = 20
/** So long at most an OSD that has just started holds recovery back to learn what operations take without it. */
const LISTEN_MS = 500
/** How much of the quiet latency one look changes. */
const SMOOTHING = 0.2

export class RecoveryPace {
  readonly #env: Pick<Env, 'clock' | 'timers'>
  readonly #options: Pick<Options, 'get'>
  /** There may be room for more. */
  readonly #changed: () => void
  #window = 1
  #gapMs = 0
  #lastOpMs = Number.NEGATIVE_INFINITY
  #inFlight = 0
  #samples: number[] = []
  #periodStartMs = 0
  #quietMs: number | undefined
  #listenUntilMs: number | undefined
  /** Recovery has been under way since the last look began. */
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

  /** What clients' operations take when nothing disturbs them, milliseconds; undefined: not known yet. */
  get quietMs(): number | undefined {
    return this.#quietMs
  }
  /** Objects that may be under way at a time now. */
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

  /** An operation of a client begins; the result is to be called when it has been answered. */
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
  /** So many objects are under way from now on. No pause follows a slot that comes back unused: whoever waited for it would never begin. */
  underWay(used: number, isUnused = false): void {
    const ended = used < this.#used && !isUnused
    this.#used = used
    this.#disturbed = true
    if (!ended) return
    const now = this.#env.clock.monotonic()
    const gap = this.#options.get('osd_recovery_sleep_ms') || (this.#isIdle(now) ? 0 : this.#gapMs)
    if (gap > 0) this.#notBeforeMs = now + gap
  }

  /** Clients that wait, for a PG to peer maybe, are not idle: all they have held back comes at once. */
  #isIdle(now: number): boolean {
    return this.#inFlight === 0 && now - this.#lastOpMs > IDLE_MS
  }
  /** Clients are there, and nothing is known of their operations but under recovery: to take that for quiet would let it grow at their cost. */
  #isListening(now: number): boolean {
    if (this.#quietMs !== undefined || this.#isIdle(now)) return false
    this.#listenUntilMs ??= now + LISTEN_MS
    return now < this.#listenUntilMs
  }
  /** True: there is room for more. */
  #evaluate(now: number): boolean {
    if (now - this.#periodStartMs < SAMPLE_PERIOD_MS) return false
    this.#periodStartMs = now
    const samples = this.#samples
    const disturbed = this.#disturbed
    this.#disturbed = this.#used > 0
    if (samples.length < SAMPLES_MIN) {
      if (now - this.#lastOpMs < STUCK_MS) return false
      this.#samples = []
      // What is in flight waits for something else, a lost object maybe: that may take for ever.
      return this.#speedUp()
    }
    this.#samples = []
    // Most of them, not the slowest: one that waits for a watcher or a lost object says nothing of load.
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
