// Journal: a bounded list with sequence numbers, from which each reader can fetch the entries that it has not seen.
import type { SequencedEntry } from '../../contract/recording.ts'

export class Journal<T extends object> {
  readonly #entries: SequencedEntry<T>[] = []
  readonly #max: number
  #seq = 0

  constructor(max: number) {
    this.#max = max
  }
  /** The sequence number of the newest entry. Numbers start at 1. */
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
