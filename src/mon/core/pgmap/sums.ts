// Running sums over the reports of a pool's PGs. A new report replaces the contribution of the previous one.
import type { PgReport } from './types.ts'

/** Returns the contribution of one PG. The omap figures are as of each PG's last deep scrub. */
export const sumsOf = (report: PgReport | undefined) => ({
  objects: report?.objects ?? 0,
  bytes: report?.bytes ?? 0,
  omapBytes: report?.omapBytes ?? 0,
  omapKeys: report?.omapKeys ?? 0,
  degraded: report?.degraded ?? 0,
  misplaced: report?.misplaced ?? 0,
  unfound: report?.unfound ?? 0,
  unreadable: report?.unreadable ?? 0,
  unreadableOverflows: Number(report?.scrub?.unreadableOverflow ?? false),
  missingOnPrimary: report?.missingOnPrimary ?? 0,
  copies: report?.copies ?? 0,
  reads: report?.reads ?? 0,
  readBytes: report?.readBytes ?? 0,
  writes: report?.writes ?? 0,
  writeBytes: report?.writeBytes ?? 0,
  recovered: report?.recovered ?? 0,
  recoveredBytes: report?.recoveredBytes ?? 0,
  recoveredKeys: report?.recoveredKeys ?? 0,
  logSize: report?.logSize ?? 0,
  shallowErrors: report?.scrub?.shallowErrors ?? 0,
  deepErrors: report?.scrub?.deepErrors ?? 0,
  repaired: report?.scrub?.repaired ?? 0,
  largeOmapObjects: report?.scrub?.largeOmapObjects ?? 0,
})
export type Sums = Readonly<ReturnType<typeof sumsOf>>
const NO_SUMS: Sums = sumsOf(undefined)
const FIELDS = Object.keys(NO_SUMS) as (keyof Sums)[]
const WORD = 2 ** 32

/** The high and low words are added separately. A sum beyond 2^53 would otherwise keep the rounding errors of all past reports. */
export class RunningSums {
  readonly #high = new Float64Array(FIELDS.length)
  readonly #low = new Float64Array(FIELDS.length)

  replace(before: PgReport | undefined, after: PgReport | undefined): void {
    const [old, now] = [Object.values(sumsOf(before)), Object.values(sumsOf(after))]
    for (let i = 0; i < now.length; i++) {
      const was = old[i] as number
      const is = now[i] as number
      if (was === is) continue
      this.#high[i] = (this.#high[i] as number) + (Math.floor(is / WORD) - Math.floor(was / WORD))
      this.#low[i] = (this.#low[i] as number) + ((is % WORD) - (was % WORD))
    }
  }

  static total(parts: readonly RunningSums[]): Sums {
    const total = { ...NO_SUMS }
    for (const [i, field] of FIELDS.entries()) {
      for (const part of parts) total[field] += (part.#high[i] as number) * WORD + (part.#low[i] as number)
    }
    return total
  }
}
