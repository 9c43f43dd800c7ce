// The mapping from the bytes of an image or file to objects (Ceph's file striper). Stripe units are distributed round-robin over
// `stripeCount` objects until those are full, and then over the next set. Without striping, each object holds consecutive bytes. Within an
// object, bytes keep their order.
export interface Striping {
  /** The object size in bytes. It is a multiple of `stripeUnit`. */
  readonly objectSize: number
  readonly stripeUnit: number
  readonly stripeCount: number
}

/** A contiguous byte range within one object, and its position in the request. */
export interface Piece {
  /** The offset in the object. */
  readonly offset: number
  readonly length: number
  /** The offset from the start of the request. */
  readonly at: number
}
export interface ObjectExtents {
  readonly objectNo: number
  /** Sorted by offset. */
  readonly pieces: Piece[]
}

export function mapExtent({ objectSize, stripeUnit, stripeCount }: Striping, offset: number, length: number): ObjectExtents[] {
  const byObject = new Map<number, Piece[]>()
  for (let at = 0; at < length; ) {
    const position = offset + at
    const block = Math.floor(position / stripeUnit)
    const stripe = Math.floor(block / stripeCount)
    const stripesPerObject = objectSize / stripeUnit
    const objectNo = Math.floor(stripe / stripesPerObject) * stripeCount + (block % stripeCount)
    const within = position % stripeUnit
    const objectOffset = (stripe % stripesPerObject) * stripeUnit + within
    const take = Math.min(length - at, stripeUnit - within)
    const pieces = byObject.get(objectNo) ?? []
    byObject.set(objectNo, pieces)
    pieces.push({ offset: objectOffset, length: take, at })
    at += take
  }
  return [...byObject].map(([objectNo, pieces]) => ({ objectNo, pieces }))
}

/** Maps a range of an object to ranges of the image or file. `at` is relative to the start of the object's range. */
export function objectToFile(
  { objectSize, stripeUnit, stripeCount }: Striping,
  objectNo: number,
  offset: number,
  length: number,
): { offset: number; length: number; at: number }[] {
  const extents: { offset: number; length: number; at: number }[] = []
  const stripesPerObject = objectSize / stripeUnit
  const set = Math.floor(objectNo / stripeCount)
  for (let at = 0; at < length; ) {
    const position = offset + at
    const stripe = set * stripesPerObject + Math.floor(position / stripeUnit)
    const within = position % stripeUnit
    const take = Math.min(length - at, stripeUnit - within)
    const fileOffset = (stripe * stripeCount + (objectNo % stripeCount)) * stripeUnit + within
    const last = extents.at(-1)
    if (last && last.offset + last.length === fileOffset) extents[extents.length - 1] = { ...last, length: last.length + take }
    else extents.push({ offset: fileOffset, length: take, at })
    at += take
  }
  return extents
}

/** Returns how many bytes of an object an image or file of this size uses. They are always a prefix of the object. */
export function objectBytes({ objectSize, stripeUnit, stripeCount }: Striping, objectNo: number, size: number): number {
  const period = objectSize * stripeCount
  const left = size - Math.floor(objectNo / stripeCount) * period
  if (left <= 0) return 0
  if (left >= period) return objectSize
  const stripe = stripeUnit * stripeCount
  const whole = Math.floor(left / stripe)
  const rest = left - whole * stripe - (objectNo % stripeCount) * stripeUnit
  return whole * stripeUnit + Math.min(stripeUnit, Math.max(0, rest))
}

/** Returns the number of objects that an image or file of this size spans, including holes. */
export function objectCount({ objectSize, stripeUnit, stripeCount }: Striping, size: number): number {
  const period = objectSize * stripeCount
  const rest = size % period
  return Math.floor(size / period) * stripeCount + Math.min(stripeCount, Math.ceil(rest / stripeUnit))
}

/** Returns the number of the first object that an image or file of this size does not fill. */
export const firstPartialObject = ({ objectSize, stripeCount }: Striping, size: number): number =>
  Math.floor(size / (objectSize * stripeCount)) * stripeCount
