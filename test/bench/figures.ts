// The figures of a run, by row and side.
import type { SideName } from './sides/side.ts'
import type { Figure } from './works/work.ts'

/** A side, or fio for the disk alone. */
export type Source = SideName | 'fio'

export class Figures {
  readonly #lists = new Map<string, Figure[]>()
  readonly #note: (text: string) => void

  constructor(note: (text: string) => void) {
    this.#note = note
  }

  add(row: string, source: Source, figure: Figure): void {
    this.#lists.set(`${row} ${source}`, [...this.of(row, source), figure])
    this.#note(`${source.padEnd(9)} ${row.padEnd(24)} ${figure.value.toPrecision(5)}`)
  }

  /** One for each round. */
  of(row: string, source: Source): readonly Figure[] {
    return this.#lists.get(`${row} ${source}`) ?? []
  }
}
