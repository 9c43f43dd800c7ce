// Runs a world while a program waits for it, and not otherwise. So ordinary awaits drive it, what the program does between two calls takes no
// virtual time, and a simulation that is forgotten keeps nothing alive. It uses no timer and no clock that a test runner can fake.
import { MessageChannel } from 'node:worker_threads'
import { SepiolaError } from '../../src/base/mod.ts'
import type { SimWorld } from '../../src/env/sim/mod.ts'

/** The world waits so long for files: one that never answers, a terminal say, must not stop it. */
const FILES_WAIT_S = 1
/** Calls after the end are refused so often, then left waiting: a loop that tries again at once would never let anything else run. */
const REFUSALS_MAX = 100
const CONDITION_POLL_MS = 10

export interface DriverHost {
  /** Whether the world must not go on. */
  isBroken(): boolean
  /** It does not go on, though somebody waits: it is broken, it has thrown, or the time is up. */
  onHalt(error?: unknown): void
}

const readsFiles = (): boolean =>
  process.getActiveResourcesInfo?.().some((name) => name.startsWith('FSReq') || name === 'CloseReq') ?? false

export class Driver {
  /** Virtual time does not pass this. */
  deadlineMs = Number.POSITIVE_INFINITY
  /** Why calls are refused. */
  ended: Error | undefined
  readonly #world: SimWorld
  readonly #host: DriverHost
  readonly #channel = new MessageChannel()
  readonly #turns: (() => void)[] = []
  readonly #waits = new Set<{ readonly what: string; readonly reject: (error: Error) => void }>()
  #holds = 0
  #isRunning = false
  #running: Promise<void> | undefined
  #ignoresFiles = false
  #refusals = 0
  #stall: { readonly ms: number; readonly tell: () => void; readonly bell: Int32Array } | undefined

  constructor(world: SimWorld, host: DriverHost) {
    this.#world = world
    this.#host = host
    this.#channel.port1.on('message', () => {
      this.#turns.shift()?.()
      this.#keepAlive()
    })
    this.#keepAlive()
    world.scheduler.nextTurn = (step) => this.#nextTurn(step)
  }

  /** What is waited for, but for calls of librados. */
  get waits(): string[] {
    return [...this.#waits].map(({ what }) => what)
  }

  hold(): void {
    this.#holds++
    if (!this.#isRunning && !this.ended) this.#running = this.#run()
  }
  release(): void {
    this.#holds--
  }

  /** The world runs until the work is done. */
  wait<T>(what: string, work: () => PromiseLike<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.ended) return this.#refusals++ < REFUSALS_MAX ? reject(this.ended) : undefined
      const working = work()
      const wait = { what, reject }
      const over = (): void => {
        if (this.#waits.delete(wait)) this.release()
      }
      this.#waits.add(wait)
      this.hold()
      working.then(over, over)
      working.then(resolve, reject)
    })
  }
  sleep(ms: number, what = `a sleep of ${ms} ms`): Promise<void> {
    return this.wait(what, () => this.#world.sleep(lengthOf(ms)))
  }
  until(what: string, holds: () => boolean): Promise<void> {
    return this.wait(what, async () => {
      while (!holds()) await this.#world.sleep(CONDITION_POLL_MS)
    })
  }

  /** From now on the program is kept alive, and `tell` is called once nobody has waited for the world for so much real time. */
  watchForStall(ms: number, tell: () => void): void {
    this.#stall = { ms, tell, bell: new Int32Array(new SharedArrayBuffer(4)) }
    this.#keepAlive()
    if (!this.#isRunning) void this.#awaitStall()
  }

  /** The world stands still for ever, and those who wait wait on. */
  end(why: Error): void {
    this.ended ??= why
    if (this.#stall) Atomics.notify(this.#stall.bell, 0)
    this.#channel.port1.close()
  }
  /** Those who wait are told, and the world has its last milliseconds, in which clients that are closing tell theirs. */
  async fail(why: Error, lastMs: number): Promise<void> {
    this.ended = why
    for (const { reject } of this.#waits) reject(why)
    await this.#running
    await this.#world.run(lastMs).catch(() => {}) // it is broken, and `why` says so
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    if (this.#stall) Atomics.notify(this.#stall.bell, 0)
    const mustStop = (): boolean => this.#holds === 0 || this.ended !== undefined || this.#host.isBroken()
    try {
      while (this.#holds > 0 && !this.ended) {
        const { deadlineMs } = this
        const mustPause = (): boolean => mustStop() || deadlineMs !== this.deadlineMs || this.#mustWaitForFiles()
        const isInTime = await this.#world.scheduler.drive(mustPause, deadlineMs)
        if (!isInTime || this.#host.isBroken()) return this.#host.onHalt()
        if (!mustStop()) await this.#letFilesAnswer()
      }
    } catch (error) {
      this.#host.onHalt(error)
    } finally {
      this.#isRunning = false
    }
    void this.#awaitStall()
  }

  /** Files take no virtual time: AWS's SDK reads some before its first request, while another request may be under way. */
  #mustWaitForFiles(): boolean {
    const reads = readsFiles()
    this.#ignoresFiles &&= reads
    return reads && !this.#ignoresFiles
  }
  async #letFilesAnswer(): Promise<void> {
    const untilS = process.uptime() + FILES_WAIT_S
    while (this.#mustWaitForFiles()) {
      await new Promise<void>((resolve) => this.#nextTurn(resolve))
      this.#ignoresFiles = process.uptime() > untilS
    }
  }

  async #awaitStall(): Promise<void> {
    if (!this.#stall || this.ended) return
    const { ms, tell, bell } = this.#stall
    if ((await Atomics.waitAsync(bell, 0, 0, ms).value) === 'timed-out' && !this.#isRunning && !this.ended) tell()
  }

  /** As after an immediate, Node runs all microtasks after a message. */
  #nextTurn(step: () => void): void {
    if (this.#turns.push(step) === 1) this.#keepAlive()
    this.#channel.port2.postMessage(undefined)
  }
  #keepAlive(): void {
    if (this.#turns.length > 0 || this.#stall) this.#channel.port1.ref()
    else this.#channel.port1.unref()
  }
}

/** @throws SepiolaError EINVAL. */
export function lengthOf(ms: number): number {
  if (typeof ms !== 'number' || !Number.isFinite(ms)) throw new SepiolaError('EINVAL', `a time is a number of milliseconds, not ${ms}`)
  return Math.max(0, ms)
}
