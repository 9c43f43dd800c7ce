// The course of a run: start the sides, measure their idle memory, warm them up, load them in turn, count their system calls, and
// watch their memory afterwards.
import { hasProgram } from '../support/program.ts'
import { quietMachine, setQuietWaiting, sleep } from './cpu.ts'
import { measureDisk } from './disk.ts'
import { Figures } from './figures.ts'
import { MemoryWatch, pssMiB } from './memory.ts'
import type { Options } from './options.ts'
import { type RoundOptions, Rounds } from './rounds.ts'
import { MEMORY_UNDER_LOAD } from './rows.ts'
import { type Contender, isPeer, type Server, type SideName, titleOf } from './sides/side.ts'
import { traced } from './system-calls.ts'
import { UsageError } from './usage-error.ts'
import { PAGE_KEYS } from './works/s3.ts'
import type { Work, WorkOptions } from './works/work.ts'

/** The time between a start and the measurement of idle memory. */
const SETTLE_MS = 5000
/** The peers have no just-in-time compiler, so only their caches need a warm-up. */
const PEER_WARM_UP_SHARE = 0.25
const TRACED_LOAD = { seconds: 1, keys: PAGE_KEYS, largeKeys: 32 }

export interface Plan<S extends Server> {
  /** Sepiola is the first. */
  readonly contenders: readonly Contender<S>[]
  readonly works: readonly Work<S>[]
  /** Works for Sepiola alone, which leave the measured sides idle. They fill the wait for the last memory row. */
  readonly separateWorks: readonly Work<S>[]
  warmUp(side: S, options: WorkOptions): Promise<void>
}

const note = (text: string): void => void process.stderr.write(`${(performance.now() / 1000).toFixed(0).padStart(4)} s  ${text}\n`)

export class Comparison<S extends Server> {
  readonly figures = new Figures(note)
  /** Sentences about the sides, for the report. */
  readonly remarks: string[] = []
  readonly failures: string[] = []
  /** The wanted rows, without those whose program is missing. */
  readonly wanted: Set<string>
  /** The sides beside Sepiola. */
  readonly others: readonly SideName[]
  readonly #plan: Plan<S>
  readonly #options: Options
  readonly #load: RoundOptions<S>
  #hasFio = false

  constructor(plan: Plan<S>, options: Options) {
    this.#plan = plan
    this.#options = options
    const { seconds, keys, largeKeys, keepSmall, rounds, waits, skipped } = options
    this.others = plan.contenders.slice(1).map(({ name }) => name)
    for (const name of skipped.keys())
      if (!this.others.includes(name)) throw new UsageError(`invalid side '${name}' in --skip: expected one of ${this.others.join(', ')}`)
    this.wanted = new Set(options.wanted)
    const wanted = (row: string): boolean => this.wanted.has(row)
    this.#load = { seconds, keys, largeKeys, keepSmall, wanted, skipped, rounds, repeatsDisturbed: waits, figures: this.figures, note }
  }

  /** The caller stops the sides, with `stopAll`. */
  async run(): Promise<void> {
    const { wanted } = this.#load
    const isWanted = ({ rows }: Work<S>): boolean => rows.some(wanted)
    setQuietWaiting(this.#options.waits)
    await this.#omitUnavailable()
    const sides = await this.#startAll()
    await this.#findFio()
    const watched = MEMORY_UNDER_LOAD.some(wanted) ? sides.filter(({ pids }) => pids.size > 0) : []
    const watches = new Map(watched.map((side) => [side, new MemoryWatch(side)]))
    const rounds = new Rounds(sides, {
      ...this.#load,
      beforeRound: (work) => this.#measureDisk(work),
      around: (side, turn) => watches.get(side)?.during(turn) ?? turn(),
    })
    const works = this.#plan.works.filter(isWanted)
    const onSides = works.filter(({ startsOwnServer }) => !startsOwnServer)
    if (onSides.length > 0) await this.#warmUp(rounds)
    await rounds.measure(works)
    for (const [side, { peakMiB, afterMiB }] of watches) {
      this.#add('memory-peak', side, peakMiB)
      this.#add('memory-after', side, afterMiB)
    }
    if (onSides.length > 0) await this.#countCalls(rounds, onSides)

    const separate = new Rounds(sides.slice(0, 1), this.#load)
    const later = wanted('memory-later') ? [...watches] : []
    for (const side of sides.slice(1)) await (later.length > 0 ? side.resume() : side.pause())
    if (later.length > 0) await separate.onEach('idles for two minutes', async () => {})
    await Promise.all([
      separate.measure(this.#plan.separateWorks.filter(isWanted)),
      ...later.map(async ([side, watch]) => this.#add('memory-later', side, await watch.laterMiB())),
    ])
    this.failures.push(...rounds.failures, ...separate.failures)
  }

  async #omitUnavailable(): Promise<void> {
    for (const [row, program] of this.#plan.works.flatMap(({ needs = {} }) => Object.entries(needs))) {
      if (!this.wanted.has(row) || (await hasProgram(program))) continue
      this.wanted.delete(row)
      this.remarks.push(`The row ${row} is omitted, because ${program} is not installed.`)
    }
  }

  #add(row: string, { name }: Server, value: number): void {
    if (this.#load.wanted(row) && !this.#options.skipped.get(name)?.includes(row)) this.figures.add(row, name, { value })
  }

  /** Each round starts every side in a new folder. The sides of the last round remain, and are paused. */
  async #startAll(): Promise<S[]> {
    const { contenders } = this.#plan
    const { rounds, wanted } = this.#load
    for (let round = 1; round < rounds && wanted('start'); round++)
      for (const contender of contenders) if (!contender.isSlowToStart && !contender.isRunning) await (await this.#start(contender)).end()
    const sides = new Map<Contender<S>, S>()
    // A cluster that is already running is paused first, so that it does not disturb the others.
    for (const contender of contenders.toSorted((a, b) => Number(b.isRunning ?? false) - Number(a.isRunning ?? false))) {
      const side = await this.#start(contender)
      this.remarks.push(await contender.prepare(side))
      if (wanted('memory-idle') && side.pids.size > 0) {
        await sleep(SETTLE_MS)
        this.#add('memory-idle', side, pssMiB(side))
      }
      await side.pause()
      note(`${side.name} is ready`)
      sides.set(contender, side)
    }
    return contenders.map((contender) => sides.get(contender) as S)
  }

  async #start(contender: Contender<S>): Promise<S> {
    if (contender.isRunning) return contender.start()
    if (this.#load.wanted('start')) await quietMachine()
    const began = performance.now()
    const side = await contender.start()
    this.#add('start', side, (performance.now() - began) / 1000)
    return side
  }

  async #warmUp(rounds: Rounds<S>): Promise<void> {
    const { warmUpSeconds, waits } = this.#options
    if (warmUpSeconds === 0) return void this.remarks.push('No side was warmed up, so no rate is a warm rate.')
    setQuietWaiting(false)
    await rounds.onEach('warms up', (side) => {
      const seconds = warmUpSeconds * (isPeer(side.name) ? PEER_WARM_UP_SHARE : 1)
      return this.#plan.warmUp(side, { ...rounds.optionsFor(side), seconds })
    })
    setQuietWaiting(waits)
  }

  async #countCalls(rounds: Rounds<S>, works: readonly Work<S>[]): Promise<void> {
    const { countsCalls, waits } = this.#options
    if (!countsCalls) return void this.remarks.push('System calls were not counted, because of --no-calls.')
    this.remarks.push('System calls are counted in a separate turn under strace, which slows a server and can change how it batches work.')
    setQuietWaiting(false)
    await rounds.onEach('is traced', (side) =>
      this.#trace(side, works, { ...rounds.optionsFor(side), ...TRACED_LOAD }).catch((error: Error) => {
        this.remarks.push(`System calls are missing for ${titleOf(side.name)}: ${error.message}`)
      }),
    )
    setQuietWaiting(waits)
  }

  async #trace(side: S, works: readonly Work<S>[], load: WorkOptions): Promise<void> {
    for (const work of works) {
      if (!work.rows.some(load.wanted)) continue
      const figures = await traced([...side.pids.values()], () => work.run(side, load))
      for (const [row, figure] of Object.entries(figures)) this.figures.addTraced(row, side.name, figure)
    }
  }

  async #findFio(): Promise<void> {
    if (!this.#options.rows.some(({ name, disk }) => disk && this.#load.wanted(name))) return
    this.#hasFio = await hasProgram('fio')
    if (!this.#hasFio) this.remarks.push('The column for fio is empty, because fio is not installed.')
  }

  async #measureDisk(work: Work<S>): Promise<void> {
    for (const { name, disk } of this.#options.rows) {
      if (!this.#hasFio || !disk || !work.rows.includes(name) || !this.#load.wanted(name)) continue
      try {
        this.figures.add(name, 'fio', { value: await measureDisk(disk) })
      } catch (error) {
        this.#hasFio = false
        this.remarks.push(`The column for fio is incomplete: ${(error as Error).message}`)
      }
    }
  }
}
