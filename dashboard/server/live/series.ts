// Series: the samples of the last hour, stored as 32-bit floats.
import { withSharedParts } from '../../contract/patch.ts'
import { MEASURES, type Point, SAMPLES_KEPT_MS, type Sample } from '../../contract/recording.ts'

/** Removes the rounding noise of 32-bit storage and division. */
export const rounded = (value: number): number | null => (Number.isFinite(value) ? Number(value.toPrecision(6)) : null)

export class Series {
  readonly #rows: { atMs: number; subjects: readonly string[]; values: Float32Array }[] = []
  #last: Sample | undefined

  get last(): Sample | undefined {
    return this.#last
  }
  add(sample: Sample): void {
    const { atMs, of } = sample
    const values = Float32Array.from(Object.values(of).flat(), (value) => value ?? Number.NaN)
    this.#rows.push({ atMs, subjects: withSharedParts(this.#rows.at(-1)?.subjects, Object.keys(of)), values })
    const firstKept = this.#rows.findIndex((row) => row.atMs >= atMs - SAMPLES_KEPT_MS)
    this.#rows.splice(0, firstKept)
    this.#last = sample
  }
  of(subject: string, sinceMs = 0): Point[] {
    const rows = this.#rows.filter(({ atMs }) => atMs >= sinceMs)
    return rows.flatMap(({ atMs, subjects, values }): Point[] => {
      const from = subjects.indexOf(subject) * MEASURES.length
      return from < 0 ? [] : [[atMs, ...Array.from(values.subarray(from, from + MEASURES.length), rounded)]]
    })
  }
}
