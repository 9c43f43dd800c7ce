// Finds a byte or a part in an object's list of parts, without a walk through the list for each request.

interface Sized {
  readonly size?: number | null | undefined
}

/** The offset of each part, and of the end. A list never changes, and a cached manifest is the same list for all of its readers. */
const known = new WeakMap<readonly Sized[], number[]>()

function offsetsOf(parts: readonly Sized[]): readonly number[] {
  let offsets = known.get(parts)
  if (!offsets) {
    let end = 0
    offsets = [0, ...parts.map(({ size }) => (end += size ?? 0))]
    known.set(parts, offsets)
  }
  return offsets
}

/** Returns the offset of a part's first byte. */
export const startOfPart = (parts: readonly Sized[], index: number): number => (index === 0 ? 0 : (offsetsOf(parts)[index] as number))

/** Returns the index of the last part that starts at or before an offset, or 0 if there is none. */
export function partAt(parts: readonly Sized[], offset: number): number {
  let low = 0
  let high = parts.length - 1
  while (low < high) {
    const middle = (low + high + 1) >>> 1
    if (startOfPart(parts, middle) <= offset) low = middle
    else high = middle - 1
  }
  return low
}

/** Returns the part that holds exactly the bytes [from, to). */
export function exactPart<Part extends Sized>(parts: readonly Part[], from: number, to: number): Part | undefined {
  const index = partAt(parts, from)
  return startOfPart(parts, index) === from && parts[index]?.size === to - from ? parts[index] : undefined
}
