// SimWorld: simulated processes, their machines' disks, the network between them and their faults, on virtual time and driven by one seed.
// The same seed and the same code give the same run, event for event, which `traceHash` confirms.
//
// Simulated code must wait only on its Env. Real I/O or timers would complete at a different event in each run.
import { assert, checkOptions, checkOverrides, isError, type Logger, SepiolaError, silentLogger } from '../../base/mod.ts'
import type { Env, LoadPerCpu, Network, TimerHandle } from '../types.ts'
import { createSimDisk, isSync, isWritePoint, type StorageDriver, type StorageOp } from './disk.ts'
import { createSimKv } from './kv.ts'
import { defaultNetwork, type NetworkConfig, SimNetwork } from './network.ts'
import { SimRandom } from './random.ts'
import { type Incarnation, Scheduler } from './scheduler.ts'
import { SimStorage } from './storage.ts'

export type LogLevel = 'debug' | 'info' | 'warn' | 'error'
export type LogSink = (timeMs: number, process: string, level: LogLevel, message: string, fields: object) => void

export interface DiskConfig {
  readMs: readonly [min: number, max: number]
  writeMs: readonly [min: number, max: number]
  syncMs: readonly [min: number, max: number]
  bytesPerMs: number
  capacityBytes: number
}
export const defaultDisk: DiskConfig = {
  readMs: [0.02, 0.1],
  writeMs: [0.01, 0.05],
  syncMs: [0.2, 2],
  bytesPerMs: 500_000,
  capacityBytes: 2 ** 40,
}

export interface SimWorldOptions {
  seed: number
  /** The wall clock at the start, in milliseconds since 1970. */
  epochMs?: number
  network?: Partial<NetworkConfig>
  disk?: Partial<DiskConfig>
  log?: LogSink
  /** The fraction of `Env.rare` sites that are enabled, each at its own rate. Default: 0. */
  rareSites?: number
}

export interface ProcessOptions {
  /** The offset of the process's wall clock. */
  clockSkewMs?: number
  /** The drift of its monotonic clock and timers, in parts per million. A negative value makes them slower. */
  clockDriftPpm?: number
}

export interface KillOptions {
  /**
   * If true (the default), the machine loses power and unsynced data may be lost. If false, it is a kill -9, and the operating system keeps
   * every write.
   */
  powerLoss?: boolean
  /** Whether an unsynced write may survive in part, by sector. Default: true. */
  tear?: boolean
}

/** A simulated machine's disk, with the controls for its faults. */
export class SimMachine {
  readonly storage: SimStorage
  readonly config: DiskConfig
  /** The factor by which every operation is slowed down. */
  slowness = 1
  /** The probability of EIO for each kind of operation. */
  readonly errorChance = new Map<StorageOp, number>()
  /** If true, writes fail with ENOSPC. */
  full = false
  /** @internal Called for each sync, which then fails with the code that it returns. A thin volume without space fails syncs with ENOSPC. */
  syncError: (() => 'EIO' | 'ENOSPC' | undefined) | undefined
  /** The number of operations so far that changed the medium. */
  writePoints = 0
  /** The last operation that changed the medium, for reporting where the power was cut. */
  lastWritePoint: StorageOp | undefined
  crashAtPoint: number | undefined
  /** The load average that the machine's processes see. */
  loadPerCpu: LoadPerCpu = [0, 0, 0]
  crashOptions: KillOptions = {}

  constructor(storage: SimStorage, config: DiskConfig) {
    this.storage = storage
    this.config = config
  }

  /**
   * Cuts the power, or kills the process, during the nth operation from now that changes the medium. That operation begins but never
   * completes.
   */
  crashAt(n: number, options: KillOptions = {}): void {
    checkOptions(options, { powerLoss: 'boolean', tear: 'boolean' })
    this.crashAtPoint = this.writePoints + n
    this.crashOptions = options
  }
  /** Corrupts one byte of a file on the medium. */
  corrupt(path: string, offset: number): void {
    this.storage.inode(path).corrupt(offset)
  }
}

interface SimLife extends Incarnation {
  /** The process's wall clock minus the world's. */
  skewMs: number
  drift: number
  /** The monotonic clock's value at the world time from which `drift` applies. */
  monotonic: { readonly ms: number; readonly atMs: number }
  locks: Set<string>
  /** The unique name of this incarnation. See `Env.processes`. */
  readonly name: string
  readonly onExit: Set<() => void>
}

const LOG_LINES_KEPT = 400

export class SimWorld {
  readonly seed: number
  readonly scheduler = new Scheduler()
  readonly network: SimNetwork
  /** A random stream for the test itself, which does not disturb the world's streams. */
  readonly random: SimRandom
  /** The most recent log lines of all processes, newest last. */
  readonly logLines: string[] = []
  readonly #epochMs: number
  readonly #diskConfig: DiskConfig
  readonly #diskRandom: SimRandom
  readonly #logRandom: SimRandom
  readonly #log: LogSink | undefined
  readonly #lives = new Map<string, SimLife>()
  readonly #lifeCount = new Map<string, number>()
  readonly #machines = new Map<string, SimMachine>()
  readonly #traceIds = new Map<string, number>()
  readonly #rareSites: number
  readonly #rareRates = new Map<string, number>()
  /** The number of rare events, by site. */
  readonly rareCounts: Record<string, number> = {}
  readonly #deathWatchers = new Set<(process: string) => void>()

  constructor(options: SimWorldOptions) {
    checkOptions(options, { seed: 'number', epochMs: 'number', network: 'object', disk: 'object', log: 'function', rareSites: 'number' })
    checkOverrides(options.network, defaultNetwork, 'network option')
    checkOverrides(options.disk, defaultDisk, 'disk option')
    this.seed = options.seed
    this.#epochMs = options.epochMs ?? Date.UTC(2026, 0, 1)
    this.#diskConfig = { ...defaultDisk, ...options.disk }
    this.#log = options.log
    this.#rareSites = options.rareSites ?? 0
    this.random = new SimRandom(options.seed, 'test')
    this.#diskRandom = new SimRandom(options.seed, 'disk')
    this.#logRandom = new SimRandom(options.seed, 'logs')
    this.network = new SimNetwork(
      this.scheduler,
      new SimRandom(options.seed, 'network'),
      { ...defaultNetwork, ...options.network },
      (process) => `10.0.0.${this.#traceId(process)}`,
    )
  }

  get nowMs(): number {
    return this.scheduler.nowMs
  }
  get traceHash(): string {
    return this.scheduler.traceHash
  }

  // --- time ---

  /**
   * Runs the world for a number of milliseconds, until a predicate holds, or until a promise settles. A predicate is checked before each
   * event. A promise's value is returned.
   * @throws SepiolaError ETIMEDOUT if `maxMs` of virtual time pass first, or the promise's rejection.
   */
  async run(forMs: number): Promise<void>
  async run(until: () => boolean, maxMs?: number): Promise<void>
  async run<T>(until: Promise<T>, maxMs?: number): Promise<T>
  async run<T>(until: number | (() => boolean) | Promise<T>, maxMs = 3_600_000): Promise<T | undefined> {
    if (typeof until === 'number') {
      await this.scheduler.drive(() => false, this.nowMs + until)
      return undefined
    }
    const deadlineMs = this.nowMs + maxMs
    const late = (): SepiolaError =>
      new SepiolaError(
        'ETIMEDOUT',
        `timed out after ${maxMs} ms of virtual time waiting for the condition or promise passed to run(); look for a fault that was not cleared, or raise maxMs`,
      )
    if (typeof until === 'function') {
      if (!(await this.scheduler.drive(until, deadlineMs))) throw late()
      return undefined
    }
    let settled = false
    const mark = (): void => {
      settled = true
    }
    until.then(mark, mark)
    if (!(await this.scheduler.drive(() => settled, deadlineMs))) throw late()
    return until
  }

  /** Resolves after this much virtual time. It is for the test's own code, while `run` is driving the world. */
  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.scheduler.after(ms, undefined, 'world', resolve))
  }

  // --- processes ---

  /** Starts a process on the machine with the same name, and returns its Env. The disk is as the previous incarnation left it. */
  process(name: string, options: ProcessOptions = {}): Env {
    checkOptions(options, { clockSkewMs: 'number', clockDriftPpm: 'number' })
    assert(!this.#lives.has(name), `${name} is already running`)
    const count = (this.#lifeCount.get(name) ?? 0) + 1
    this.#lifeCount.set(name, count)
    const life: SimLife = {
      process: name,
      traceId: this.#traceId(name),
      alive: true,
      paused: false,
      held: [],
      skewMs: options.clockSkewMs ?? 0,
      drift: 1 + (options.clockDriftPpm ?? 0) / 1e6,
      monotonic: { ms: 0, atMs: 0 },
      locks: new Set(),
      name: `${name}#${count}`,
      onExit: new Set(),
    }
    this.#lives.set(name, life)
    this.scheduler.trace(life.traceId + 4096)
    return this.#envOf(life, new SimRandom(this.seed, `${name} life ${count}`), new SimRandom(this.seed, `${name} life ${count} rare`))
  }
  get living(): Iterable<string> {
    return this.#lives.keys()
  }
  alive(name: string): boolean {
    return this.#lives.has(name)
  }
  paused(name: string): boolean {
    return this.#lives.get(name)?.paused ?? false
  }
  machine(name: string): SimMachine {
    let machine = this.#machines.get(name)
    if (!machine) {
      machine = new SimMachine(new SimStorage(this.#diskConfig.capacityBytes), { ...this.#diskConfig })
      this.#machines.set(name, machine)
    }
    return machine
  }
  /** Sets the disk of a process that is not running, for example to a copy of another machine's disk. */
  setStorage(name: string, storage: SimStorage): void {
    assert(!this.#lives.has(name), `cannot replace the storage of ${name} while it is running`)
    this.#machines.set(name, new SimMachine(storage, { ...this.#diskConfig }))
  }
  onDeath(watcher: (process: string) => void): void {
    this.#deathWatchers.add(watcher)
  }

  /** Kills a process between two of its events. None of its code runs again, and no promise from its Env settles. */
  kill(name: string, options: KillOptions = {}): void {
    checkOptions(options, { powerLoss: 'boolean', tear: 'boolean' })
    const { powerLoss = true, tear = true } = options
    const life = this.#lives.get(name)
    if (!life) return
    this.#lives.delete(name)
    life.alive = false
    life.held = []
    this.scheduler.trace(life.traceId + 8192)
    this.network.died(life)
    const { storage } = this.machine(name)
    for (const store of storage.stores.values()) store.open = false
    storage.claimedBytes = 0
    if (powerLoss) storage.crash({ random: this.#diskRandom, tear })
    for (const watcher of this.#deathWatchers) watcher(name)
  }
  /** Exits a process normally. Its exit callbacks run, and the operating system sends as much of its buffered data as it can. */
  exit(name: string): void {
    const life = this.#lives.get(name)
    if (!life) return
    for (const callback of [...life.onExit].reverse()) callback()
    this.network.flush(life)
    this.kill(name, { powerLoss: false })
  }
  /** Half of the processes, chosen by the seed, count as sharing one machine, so they can detect each other's exits. */
  #isGone(asker: string, name: string): boolean {
    const [process = ''] = name.split('#')
    const isNear = (one: string): boolean => new SimRandom(this.seed, `machine of ${one}`).chance(0.5)
    return this.#lives.get(process)?.name !== name && isNear(asker) && isNear(process)
  }
  /** Pauses a process, like SIGSTOP. Its connections stay open and fill up. */
  pause(name: string): void {
    const life = this.#lives.get(name)
    if (life) life.paused = true
  }
  resume(name: string): void {
    const life = this.#lives.get(name)
    if (!life?.paused) return
    life.paused = false
    this.scheduler.release(life)
  }

  /** Moves a process's wall clock forward or back. Its monotonic clock is not affected. */
  jumpClock(name: string, ms: number): void {
    const life = this.#lives.get(name)
    if (life) life.skewMs += ms
  }
  /** Returns how far a process's wall clock is ahead. */
  clockSkewMs(name: string): number {
    return this.#lives.get(name)?.skewMs ?? 0
  }
  /** Changes the rate of a process's monotonic clock from now on. */
  setDrift(name: string, ppm: number): void {
    const life = this.#lives.get(name)
    if (!life) return
    life.monotonic = { ms: this.#monotonicOf(life), atMs: this.nowMs }
    life.drift = 1 + ppm / 1e6
  }
  #monotonicOf({ monotonic, drift }: SimLife): number {
    return monotonic.ms + (this.nowMs - monotonic.atMs) * drift
  }

  // --- links ---

  /**
   * Partitions the network. Processes in different groups cannot reach each other, and a process in no group reaches all others. This
   * replaces all earlier cuts.
   */
  partition(groups: readonly (readonly string[])[]): void {
    const cuts: [string, string][] = []
    for (const group of groups) {
      for (const other of groups) if (other !== group) for (const from of group) for (const to of other) cuts.push([from, to])
    }
    this.cutLinks(cuts)
  }
  /** Cuts links in one direction, so that data from `from` does not reach `to`. This replaces all earlier cuts. */
  cutLinks(links: readonly (readonly [from: string, to: string])[]): void {
    this.network.cutLinks(links.map(([from, to]) => `${from}>${to}`))
  }
  heal(): void {
    this.network.cutLinks([])
  }

  // --- the Env of one incarnation ---

  #traceId(process: string): number {
    const known = this.#traceIds.get(process) ?? this.#traceIds.size + 1
    this.#traceIds.set(process, known)
    return known
  }

  /** A site is enabled or disabled for the whole run, and has its own rate. */
  #rareRate(site: string): number {
    let rate = this.#rareRates.get(site)
    if (rate === undefined) {
      const random = new SimRandom(this.seed, `rare ${site}`)
      rate = random.chance(this.#rareSites) ? random.pick([0.01, 0.05, 0.25]) : 0
      this.#rareRates.set(site, rate)
    }
    return rate
  }

  #envOf(life: SimLife, random: SimRandom, rarely: SimRandom): Env {
    const { scheduler } = this
    const machine = this.machine(life.process)
    const driver = this.#driverOf(life, machine)
    const every = (intervalMs: number, callback: () => void): TimerHandle => {
      let event = scheduler.after(intervalMs / life.drift, life, 'timer', tick)
      let cancelled = false
      function tick(): void {
        callback()
        if (!cancelled) event = scheduler.after(intervalMs / life.drift, life, 'timer', tick)
      }
      return {
        cancel: () => {
          cancelled = true
          event.run = undefined
        },
      }
    }
    return {
      clock: {
        now: () => Math.floor(this.#epochMs + this.#monotonicOf(life) + life.skewMs),
        monotonic: () => this.#monotonicOf(life),
      },
      timers: {
        after: (delayMs, callback) => {
          // As in libuv, delays are whole milliseconds and at least 1 ms.
          const event = scheduler.after(Math.max(1, Math.trunc(delayMs) || 1) / life.drift, life, 'timer', callback)
          return {
            cancel: () => {
              event.run = undefined
            },
          }
        },
        every: (intervalMs, callback) => every(Math.max(1, Math.trunc(intervalMs) || 1), callback),
        soon: (callback) => scheduler.soon(life, callback),
      },
      random,
      network: this.network.portFor(life) satisfies Network,
      disk: createSimDisk(machine.storage, driver, life.locks),
      kv: createSimKv(machine.storage, driver),
      log: this.#loggerOf(life, {}),
      processes: {
        self: life.name,
        pid: life.traceId,
        isGone: (name) => this.#isGone(life.process, name),
        onExit: (callback) => {
          life.onExit.add(callback)
          return () => void life.onExit.delete(callback)
        },
      },
      loadPerCpu: () => machine.loadPerCpu,
      runsCostlyChecks: true,
      rare: (site) => {
        if (this.#rareSites === 0 || !life.alive || !rarely.chance(this.#rareRate(site))) return false
        this.rareCounts[site] = (this.rareCounts[site] ?? 0) + 1
        return true
      },
    }
  }

  #driverOf(life: SimLife, machine: SimMachine): StorageDriver {
    const failsNow = (op: StorageOp): boolean => this.#diskRandom.chance(machine.errorChance.get(op) ?? 0)
    return {
      logs: this.#logRandom,
      now: (op, action) => {
        if (life.alive && failsNow(op)) throw new SepiolaError('EIO', `${op}: input/output error`)
        return action()
      },
      perform: <T>(op: StorageOp, bytes: number, begin: () => () => T, onSyncError?: (random: SimRandom) => void): Promise<T> =>
        new Promise((resolve, reject) => {
          if (!life.alive) return
          const kind = op.startsWith('kv') ? 'kv' : 'disk'
          const atMs = this.nowMs + this.#diskDelay(machine, op, bytes)
          this.scheduler.trace(bytes)
          let complete: () => T
          try {
            if (machine.full && (op === 'write' || op === 'create' || op === 'kvWrite' || op === 'kvSync')) {
              throw new SepiolaError('ENOSPC', 'no space left on the device')
            }
            const code = failsNow(op) ? 'EIO' : isSync(op) && machine.syncError?.()
            if (code) {
              if (isSync(op)) onSyncError?.(this.#diskRandom)
              throw new SepiolaError(code, `${op}: ${code === 'EIO' ? 'input/output error' : 'no space left on the device'}`)
            }
            complete = begin()
          } catch (error) {
            this.scheduler.at(atMs, life, kind, () => reject(error))
            return
          }
          if (isWritePoint(op)) {
            machine.writePoints++
            machine.lastWritePoint = op
            if (machine.writePoints === machine.crashAtPoint) {
              machine.crashAtPoint = undefined
              // The caller's turn may continue, but none of its further requests takes effect.
              this.kill(life.process, machine.crashOptions)
              return
            }
          }
          this.scheduler.at(atMs, life, kind, () => resolve(complete()))
        }),
    }
  }
  #diskDelay(machine: SimMachine, op: StorageOp, bytes: number): number {
    const { readMs, writeMs, syncMs, bytesPerMs } = machine.config
    const range = isSync(op) ? syncMs : op === 'read' || op === 'kvRead' ? readMs : writeMs
    return (this.#diskRandom.between(range) + bytes / bytesPerMs) * machine.slowness
  }

  #loggerOf(life: SimLife, bound: object): Logger {
    const line =
      (level: LogLevel) =>
      (fields: object, message: string): void => {
        if (!life.alive) return
        const all = { ...bound, ...fields }
        this.#log?.(this.nowMs, life.process, level, message, all)
        if (level === 'debug' && !this.#log) return
        this.logLines.push(`${this.nowMs.toFixed(3)} ${life.process} ${level}: ${message} ${describe(all)}`)
        if (this.logLines.length > 2 * LOG_LINES_KEPT) this.logLines.splice(0, LOG_LINES_KEPT)
      }
    return {
      debug: this.#log ? line('debug') : silentLogger.debug,
      info: line('info'),
      warn: line('warn'),
      error: line('error'),
      child: (fields) => this.#loggerOf(life, { ...bound, ...fields }),
    }
  }
}

function describe(fields: object): string {
  try {
    return JSON.stringify(fields, (_, value: unknown) =>
      isError(value) ? (value.stack ?? value.message) : typeof value === 'bigint' ? `${value}` : value,
    )
  } catch (error) {
    return `{${String(error)}}`
  }
}
