// Storage totals: the figures that quotas limit and that statistics report.
import { roundedUp } from '../../storage/buckets/sums.ts'

export interface Totals {
  /** The bytes of all object versions, and of the parts of incomplete multipart uploads. */
  readonly size: number
  /** The same sum, with each version and part rounded up to a multiple of 4 KiB. */
  readonly roundedSize: number
  /** The number of object versions. Delete markers and parts are not objects. */
  readonly objects: number
}

export const NOTHING: Totals = { size: 0, roundedSize: 0, objects: 0 }

export const ofPart = (size: number): Totals => ({ size, roundedSize: roundedUp(size), objects: 0 })
export const ofObject = (size: number): Totals => ({ ...ofPart(size), objects: 1 })

export const plus = (a: Totals, b: Totals): Totals => ({
  size: a.size + b.size,
  roundedSize: a.roundedSize + b.roundedSize,
  objects: a.objects + b.objects,
})
export const minus = (a: Totals, b: Totals): Totals => ({
  size: a.size - b.size,
  roundedSize: a.roundedSize - b.roundedSize,
  objects: a.objects - b.objects,
})
/** Returns the positive figures of a change. */
export const growthOf = ({ size, roundedSize, objects }: Totals): Totals => ({
  size: Math.max(0, size),
  roundedSize: Math.max(0, roundedSize),
  objects: Math.max(0, objects),
})
