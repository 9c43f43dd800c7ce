// The faults of a thrash run. One lane affects the OSDs and another the remaining daemons. Within a lane, each fault ends before the next
// begins. Only one OSD is affected at a time, so three replicas must not lose anything. Disk corruption hits the same OSD for the whole
// run.

import { closeSync, existsSync, openSync, readSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers'
import { setTimeout as sleep } from 'node:timers/promises'
import { logFailure, processLog } from '../../src/base/mod.ts'
import { daemonState, isAlive } from '../../src/datadir/daemon-state.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../src/datadir/layout.ts'
import type { Runner } from '../daemons/runner.ts'
import type { Faults } from '../faults/injected.ts'
import { FIXED_MARK } from './one-writer.ts'
import { SeededRandom } from './random.ts'
import type { RunStats } from './run-stats.ts'

const SCAN_BYTES_MAX = 512 << 20
const SCAN_PIECE = 1 << 20
const BLOCK = 4096
const DAMAGED_BLOCKS = 3

export class Thrasher {
  readonly #dir: string
  readonly #layout: ClusterLayout
  readonly #runner: Runner
  readonly #stats: RunStats
  readonly #seed: number
  readonly #osds: readonly string[]
  readonly #others: readonly string[]
  readonly #victim: string | undefined
  /** Blocks damaged so far. */
  damaged = 0
  stopped = false

  constructor(dir: string, layout: ClusterLayout, runner: Runner, stats: RunStats, seed: number) {
    this.#dir = dir
    this.#layout = layout
    this.#runner = runner
    this.#stats = stats
    this.#seed = seed
    const all = daemonsOf(layout)
    this.#osds = all.filter(({ kind }) => kind === 'osd').map(({ name }) => name)
    this.#others = all.filter(({ kind }) => kind !== 'osd').map(({ name }) => name)
    this.#victim = layout.store === 'block' ? new SeededRandom(seed, 'victim').pick(this.#osds) : undefined
  }

  get victim(): string | undefined {
    return this.damaged > 0 ? this.#victim : undefined
  }

  async osdLane(): Promise<void> {
    const random = new SeededRandom(this.#seed, 'osd lane')
    const kinds: ((osd: string, random: SeededRandom) => Promise<void>)[] = [
      (osd, d) => this.#kill(osd, d),
      (osd, d) => this.#kill(osd, d),
      (osd, d) => this.#pause(osd, d.between(1000, 9000)),
      (osd, d) => this.#partition(osd, d.between(2000, 9000)),
      (osd, d) => this.#inject(osd, { netDrop: true }, d.between(1000, 8000)),
      (osd, d) => this.#inject(osd, { netDelayMs: 20 + d.below(200) }, d.between(2000, 8000)),
      (osd, d) => this.#inject(osd, { diskSlowMs: 5 + d.below(100) }, d.between(2000, 8000)),
      (osd, d) => this.#inject(osd, { diskFull: true }, d.between(2000, 6000)),
      (osd, d) => this.#failingDisk(osd, d),
      () => this.#damage(random),
    ]
    // Each kind is used once before any kind is repeated.
    let left: typeof kinds = []
    await this.#damage(random)
    while (!this.stopped) {
      if (left.length === 0) left = [...kinds]
      const [fault] = left.splice(random.below(left.length), 1)
      await fault?.(random.pick(this.#osds), random)
      await sleep(random.between(300, 4000))
    }
  }
  async otherLane(): Promise<void> {
    const random = new SeededRandom(this.#seed, 'other lane')
    while (!this.stopped) {
      await sleep(random.between(2000, 8000))
      if (this.stopped) break
      const daemon = random.pick(this.#others)
      const roll = random.float()
      if (roll < 0.5) await this.#kill(daemon, random)
      else if (roll < 0.8) await this.#pause(daemon, random.between(1000, 6000))
      else await this.#inject(daemon, { netDelayMs: 10 + random.below(100) }, random.between(2000, 6000))
    }
  }

  async #lasting(ms: number): Promise<void> {
    for (const until = performance.now() + ms; performance.now() < until && !this.stopped; )
      await sleep(Math.min(200, until - performance.now()))
  }
  /** Starts a daemon, with retries. It may already be running, or may still be exiting. */
  async #start(daemon: string): Promise<void> {
    for (let attempt = 0; ; attempt++) {
      try {
        if (!isAlive(daemonState(this.#dir, daemon))) await this.#runner.start(daemon)
        return
      } catch (error) {
        if (attempt >= 20) {
          this.#stats.violation(`${daemon} could not start: ${(error as Error).message}`)
          return
        }
        await sleep(500)
      }
    }
  }
  async #kill(daemon: string, random: SeededRandom): Promise<void> {
    const downMs = random.float() < 0.3 ? 0 : random.between(300, 8000)
    const end = this.#stats.fault(`kill ${daemon}`)
    if (isAlive(daemonState(this.#dir, daemon)))
      await this.#runner.kill(daemon).catch(logFailure(processLog, `cannot kill ${daemon}`, 'ESHUTDOWN'))
    await this.#lasting(downMs)
    await this.#start(daemon)
    end()
  }
  async #pause(daemon: string, ms: number): Promise<void> {
    const end = this.#stats.fault(`pause ${daemon}`)
    await this.#runner.pause(daemon).catch(logFailure(processLog, `cannot pause ${daemon}`, 'ESHUTDOWN'))
    await this.#lasting(ms)
    await this.#runner.resume(daemon).catch(logFailure(processLog, `cannot resume ${daemon}`, 'ESHUTDOWN'))
    end()
  }
  async #partition(osd: string, ms: number): Promise<void> {
    const rest = daemonsOf(this.#layout).flatMap(({ name, kind }) => (name === osd || kind === 'rgw' ? [] : [name]))
    const end = this.#stats.fault(`partition ${osd} | the other daemons`)
    await this.#runner.partition([[osd], rest])
    await this.#lasting(ms)
    await this.#runner.partition([])
    end()
  }
  async #inject(daemon: string, faults: Faults, ms: number): Promise<void> {
    const end = this.#stats.fault(`inject ${daemon} ${JSON.stringify(faults)}`)
    await this.#runner.inject(daemon, faults)
    await this.#lasting(ms)
    await this.#runner.inject(daemon, {})
    end()
  }
  /** The OSD exits at its next write, and is then restarted with a working disk. */
  async #failingDisk(osd: string, random: SeededRandom): Promise<void> {
    await this.#inject(osd, { diskError: true }, random.between(500, 4000))
    await sleep(500)
    await this.#start(osd)
  }

  /** Corrupts bytes of the fixed objects directly in the victim's block file. */
  async #damage(random: SeededRandom): Promise<void> {
    if (!this.#victim) return
    const path = join(paths.data(this.#dir, this.#victim), 'block')
    if (!existsSync(path)) return
    const fd = openSync(path, 'r+')
    try {
      const found: number[] = []
      const piece = Buffer.alloc(SCAN_PIECE)
      for (let at = 0; at < SCAN_BYTES_MAX; at += SCAN_PIECE) {
        const length = readSync(fd, piece, 0, SCAN_PIECE, at)
        for (let i = 0; i + BLOCK <= length; i += BLOCK) {
          if (piece.toString('latin1', i, i + FIXED_MARK.length) === FIXED_MARK) found.push(at + i)
        }
        if (length < SCAN_PIECE) break
        await new Promise<void>((resolve) => setImmediate(resolve))
      }
      if (found.length === 0) return
      const end = this.#stats.fault(`damage ${DAMAGED_BLOCKS} blocks on the disk of ${this.#victim}`)
      for (let n = 0; n < DAMAGED_BLOCKS; n++) {
        writeSync(fd, Buffer.from([0xde, 0xad, random.below(256), random.below(256)]), 0, 4, random.pick(found) + 64 + random.below(4000))
        this.damaged++
      }
      end()
    } finally {
      closeSync(fd)
    }
  }

  /** Clears all faults and starts all daemons. */
  async heal(): Promise<void> {
    await this.#runner.partition([])
    for (const { name } of daemonsOf(this.#layout)) {
      await this.#runner.inject(name, {})
      if (daemonState(this.#dir, name).state === 'paused')
        await this.#runner.resume(name).catch(logFailure(processLog, `cannot resume ${name}`, 'ESHUTDOWN'))
    }
    await Promise.all(daemonsOf(this.#layout).map(({ name }) => this.#start(name)))
  }
}
