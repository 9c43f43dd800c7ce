// Runs pieces of work on all sides in turn, round after round.
import type { Figures } from './figures.ts'
import type { Server, SideName } from './sides/side.ts'
import type { Figure, Work, WorkOptions } from './works/work.ts'

/** How often a turn is repeated if other programs disturbed it. */
const REPEATS_MAX = 1
/** The cores that other programs may use during a valid measurement. */
const FOREIGN_CORES_MAX = 0.35

export interface RoundOptions<S extends Server> extends WorkOptions {
  readonly rounds: number
  readonly repeatsDisturbed: boolean
  readonly figures: Figures
  /** The rows that single sides omit. */
  readonly skipped?: ReadonlyMap<SideName, readonly string[]>
  note(text: string): void
  /** Runs before each round of a piece of work. */
  beforeRound?(work: Work<S>): Promise<void>
  /** Wraps each turn. */
  around?<T>(side: S, turn: () => Promise<T>): Promise<T>
}

/**
 * Only one side runs at a time. The side that ran last runs first in the next round, because each switch costs seconds. So no side is
 * always first.
 */
export class Rounds<S extends Server> {
  /** A message for each turn that failed. */
  readonly failures: string[] = []
  readonly #sides: readonly S[]
  readonly #options: RoundOptions<S>
  #awake: S | undefined

  constructor(sides: readonly S[], options: RoundOptions<S>) {
    this.#sides = sides
    this.#options = options
  }

  async onEach(what: string, action: (side: S) => Promise<void>): Promise<void> {
    for (const side of this.#inOrder()) {
      await this.#wake(side)
      this.#options.note(`${side.name} ${what}`)
      await action(side)
    }
  }

  /** A failure is reported, and the remaining work continues. */
  async measure(works: readonly Work<S>[]): Promise<void> {
    const { rounds, note, beforeRound } = this.#options
    for (const work of works.toSorted((a, b) => Number(a.isHeavy ?? false) - Number(b.isHeavy ?? false)))
      for (let round = 1; round <= Math.min(rounds, work.roundsMax ?? rounds); round++) {
        await beforeRound?.(work)
        for (const side of this.#inOrder())
          await this.#turn(work, side).catch((error) => {
            const failure = `${side.name} failed in round ${round} of ${work.rows[0]}: ${error}`
            this.failures.push(failure)
            note(failure)
          })
      }
  }

  optionsFor({ name }: S): WorkOptions {
    const { wanted, skipped } = this.#options
    return { ...this.#options, wanted: (row) => wanted(row) && !skipped?.get(name)?.includes(row) }
  }

  #inOrder(): S[] {
    const first = this.#awake ? this.#sides.indexOf(this.#awake) : 0
    return [...this.#sides.slice(first), ...this.#sides.slice(0, first)]
  }

  async #wake(side: S): Promise<void> {
    if (side === this.#awake) return
    this.#awake = undefined
    for (const other of this.#sides) if (other !== side) await other.pause()
    await side.resume()
    this.#awake = side
  }

  async #turn(work: Work<S>, side: S): Promise<void> {
    const { around, figures } = this.#options
    const { wanted } = this.optionsFor(side)
    if (!work.rows.some(wanted) || work.appliesTo?.(side.name) === false) return
    await this.#wake(side)
    const run = (): Promise<Record<string, Figure>> => this.#undisturbed(work, side)
    for (const [row, figure] of Object.entries(await (around?.(side, run) ?? run()))) if (wanted(row)) figures.add(row, side.name, figure)
  }

  async #undisturbed(work: Work<S>, side: S): Promise<Record<string, Figure>> {
    for (let repeats = 0; ; repeats++) {
      const figures = await work.run(side, this.optionsFor(side))
      const foreign = Math.max(...Object.values(figures).map(({ foreignCores }) => foreignCores ?? 0))
      if (foreign <= FOREIGN_CORES_MAX || !this.#options.repeatsDisturbed || repeats === REPEATS_MAX) return figures
      this.#options.note(`${side.name} ${work.rows[0]}: other programs used ${foreign.toFixed(2)} cores, so the turn is repeated`)
    }
  }
}
