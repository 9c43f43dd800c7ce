// Monotonic sums of counters over all OSDs. A plain sum drops when an OSD restarts or does not respond, and Prometheus would treat that as
// a counter reset and show a spike.

type Row<F extends string> = Readonly<Record<F, number>>

export class Totals<F extends string> {
  readonly #last = new Map<number, { readonly life: number; readonly rows: ReadonlyMap<string, Row<F>> }>()
  readonly #sums = new Map<string, Record<F, number>>()

  /** @param life identifies the OSD's process instance, and changes on each restart. */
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
      const continues = before && fields.every((field) => row[field] >= before[field])
      for (const field of fields) sum[field] += row[field] - (continues ? before[field] : 0)
    }
  }

  /** Returns the sums, and drops any key that no OSD reports any more. */
  sums(): ReadonlyMap<string, Row<F>> {
    const reports = [...this.#last.values()]
    for (const key of this.#sums.keys()) if (!reports.some(({ rows }) => rows.has(key))) this.#sums.delete(key)
    return this.#sums
  }
}
