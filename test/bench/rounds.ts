// Runs pieces of work on both sides in turn, round after round.
import type { Server } from './side.ts'
import type { Figure, Work, WorkOptions } from './work.ts'

/** So often is a piece of work done again beside which others worked. */
const REPEATS_MAX = 1
/** Cores that others may use beside a measurement that stands. */
const FOREIGN_CORES_MAX = 0.35

export type Figures = Map<string, { readonly sepiola: Figure[]; readonly peer: Figure[] }>

export interface RoundOptions extends WorkOptions {
  readonly rounds: number
  note(text: string): void
}

/**
 * Only one side runs at a time. The side that ran last runs first in the next round, because each switch costs seconds. So neither is
 * always first.
 */
export class Rounds<S extends Server> {
  readonly figures: Figures = new Map()
  readonly #sides: readonly S[]
  readonly #options: RoundOptions
  #awake: S | undefined

  constructor(sides: readonly S[], options: RoundOptions) {
    this.#sides = sides
    this.#options = options
  }

  async onEach(what: string, action: (side: S) => Promise<void>): Promise<void> {
    for (const side of this.#inOrder(this.#sides)) {
      await this.#wake(side)
      this.#options.note(`${side.name} ${what}`)
      await action(side)
    }
  }

  /** A failure is reported, and the remaining work continues. */
  async measure(works: readonly Work<S>[], sides = this.#sides): Promise<void> {
    const { rounds, note } = this.#options
    for (const work of works.toSorted((a, b) => Number(a.isHeavy ?? false) - Number(b.isHeavy ?? false)))
      for (let round = 1; round <= Math.min(rounds, work.roundsMax ?? rounds); round++)
        for (const side of this.#inOrder(sides))
          await this.#turn(work, side, round).catch((error) => note(`${side.name} ${work.rows[0]}: ${error}`))
  }

  #inOrder(sides: readonly S[]): S[] {
    return sides.toSorted((a, b) => Number(b === this.#awake) - Number(a === this.#awake))
  }

  async #wake(side: S): Promise<void> {
    if (side === this.#awake) return
    this.#awake = undefined
    for (const other of this.#sides) if (other !== side) await other.pause()
    await side.resume()
    this.#awake = side
  }

  async #turn(work: Work<S>, side: S, round: number): Promise<void> {
    await this.#wake(side)
    for (const [row, figure] of Object.entries(await this.#undisturbed(work, side))) {
      if (!this.#options.wanted(row)) continue
      const both = this.figures.get(row) ?? { sepiola: [], peer: [] }
      both[side.name === 'sepiola' ? 'sepiola' : 'peer'].push(figure)
      this.figures.set(row, both)
      this.#options.note(`round ${round}  ${side.name.padEnd(9)} ${row.padEnd(20)} ${figure.value.toPrecision(5)}`)
    }
  }

  async #undisturbed(work: Work<S>, side: S): Promise<Record<string, Figure>> {
    for (let repeats = 0; ; repeats++) {
      const figures = await work.run(side, this.#options)
      const foreign = Math.max(...Object.values(figures).map(({ foreignCores }) => foreignCores ?? 0))
      if (foreign <= FOREIGN_CORES_MAX || repeats === REPEATS_MAX) return figures
      this.#options.note(`${side.name} ${work.rows[0]}: others used ${foreign.toFixed(2)} cores meanwhile; again`)
    }
  }
}
