// The plan of a run: which files it has, at which size, and in which order. Each file runs once, apart from its variants.
import { reaches, SIZES, type Size, valueAt } from '../support/size.ts'
import type { Durations } from './durations.ts'
import { runsOf } from './places.ts'
import type { Variant } from './variants.ts'

/** A file, or the files of a variant. They share a worker's environment, so they start one after another. */
export interface Unit {
  /** The file's path, or the variant's name. */
  readonly name: string
  /** The largest run that the unit belongs to. */
  readonly size: Size
  readonly files: readonly string[]
  readonly variant?: Variant
}

/** Returns the units of the runs from `first` through `last`. */
export function unitsOf(first: Size, last: Size, files: readonly string[], variants: readonly Variant[]): Unit[] {
  const isAskedFor = (run: Size): boolean => reaches(run, first) && reaches(last, run)
  const ofFiles = files.flatMap((file) => {
    const size = runsOf(file).findLast(isAskedFor)
    return size ? [{ name: file, size, files: [file] }] : []
  })
  const ofVariants = variants.flatMap((variant) => {
    const selected = valueAt(last, variant.files)?.filter((file) => files.includes(file)) ?? []
    return selected.length > 0 ? [{ name: variant.name, size: last, files: selected, variant }] : []
  })
  return [...ofFiles, ...ofVariants]
}

/** The guess for a unit that has no recorded duration. */
const USUAL_SECONDS: Record<Size, number> = { short: 0.5, long: 10, release: 100, campaign: 100 }

function secondsOf({ name, size }: Unit, durations: Durations): number {
  const recorded = SIZES.filter((run) => reaches(size, run)).map((run) => durations[run]?.[name])
  return recorded.at(-1) ?? Math.max(USUAL_SECONDS[size], ...recorded.filter((seconds) => seconds !== undefined))
}

/** Starts the longest units first, so that the many short units keep all workers busy until the end. */
export const longestFirst = (units: readonly Unit[], durations: Durations): Unit[] =>
  units.toSorted((a, b) => secondsOf(b, durations) - secondsOf(a, durations))

/** Divides the units into `count` parts of about the same duration, for as many machines. */
export function shardsOf(units: readonly Unit[], durations: Durations, count: number): Unit[][] {
  const shards = Array.from({ length: count }, () => ({ seconds: 0, units: [] as Unit[] }))
  for (const unit of longestFirst(units, durations)) {
    const shortest = shards.reduce((a, b) => (b.seconds < a.seconds ? b : a))
    shortest.units.push(unit)
    shortest.seconds += secondsOf(unit, durations)
  }
  return shards.map((shard) => shard.units)
}
