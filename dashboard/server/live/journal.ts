// A list that keeps its last entries and numbers them, so that each reader can ask for what is new to it.
import type { SequencedEntry } from '../../contract/recording.ts'

export class Journal<T extends object> {
  readonly #entries: SequencedEntry<T>[] = []
  readonly #max: number
  #seq = 0

  constructor(max: number) {
    this.#max = max
  }
  /** Of the newest entry; the first has 1. */
  get seq(): number {
    return this.#seq
  }
  add(entries: readonly T[]): void {
    for (const entry of entries) this.#entries.push({ ...entry, seq: ++this.#seq })
    this.#entries.splice(0, this.#entries.length - this.#max)
  }
  after(seq: number): SequencedEntry<T>[] {
    return seq < this.#seq ? this.#entries.slice(seq - this.#seq) : []
  }
}
