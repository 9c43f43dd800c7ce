// Sums of counters over all OSDs that never fall. A plain sum falls when one OSD is silent or starts anew; Prometheus takes that for a count
// from zero, and draws a peak.

type Row<F extends string> = Readonly<Record<F, number>>

export class Totals<F extends string> {
  readonly #last = new Map<number, { readonly life: number; readonly rows: ReadonlyMap<string, Row<F>> }>()
  readonly #sums = new Map<string, Record<F, number>>()

  /** @param life another one for each start of the OSD. */
  add(osd: number, life: number, rows: ReadonlyMap<string, Row<F>>): void {
    const last = this.#last.get(osd)
    this.#last.set(osd, { life, rows })
    for (const [key, row] of rows) {
      const sum = this.#sums.get(key)
      if (!sum) {
        this.#sums.set(key, { ...row })
        continue
      }
      const fields = Object.keys(row) as F[]
      const before = last?.life === life ? last.rows.get(key) : undefined
      const goesOn = before && fields.every((field) => row[field] >= before[field])
      for (const field of fields) sum[field] += row[field] - (goesOn ? before[field] : 0)
    }
  }

  /** A sum that no OSD counts for any more is forgotten. */
  sums(): ReadonlyMap<string, Row<F>> {
    const reports = [...this.#last.values()]
    for (const key of this.#sums.keys()) if (!reports.some(({ rows }) => rows.has(key))) this.#sums.delete(key)
    return this.#sums
  }
}
