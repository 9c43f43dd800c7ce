// The figures of a run, by row and side.
import type { SideName } from './sides/side.ts'
import type { Figure } from './works/work.ts'

/** A side, or fio for the disk alone. */
export type Source = SideName | 'fio'

export class Figures {
  readonly #lists = new Map<string, Figure[]>()
  readonly #calls = new Map<string, number>()
  readonly #note: (text: string) => void

  constructor(note: (text: string) => void) {
    this.#note = note
  }

  add(row: string, source: Source, figure: Figure): void {
    this.#lists.set(`${row} ${source}`, [...this.of(row, source), figure])
    this.#note(`${source.padEnd(9)} ${row.padEnd(24)} ${figure.value.toPrecision(5)}`)
  }

  /** Keeps only the system calls, because tracing distorts the rest of a figure. */
  addTraced(row: string, source: Source, { calls }: Figure): void {
    if (calls !== undefined) this.#calls.set(`${row} ${source}`, calls)
  }

  callsOf(row: string, source: Source): number | undefined {
    return this.#calls.get(`${row} ${source}`)
  }

  /** One for each round. */
  of(row: string, source: Source): readonly Figure[] {
    return this.#lists.get(`${row} ${source}`) ?? []
  }
}
