// Decompresses Snappy's raw format, in which LevelDB stores the blocks of its tables.
import { Cursor } from './coding.ts'

const LITERAL = 0
const NEAR_COPY = 1
const COPY = 2
/** A literal's tag holds a length below this value. A larger value says how many bytes hold the length. */
const SHORT_LITERALS = 60
/** A copy of three bytes yields at most 64. */
const RATIO_MAX = 22

/** @throws RangeError if the bytes are not valid. */
export function uncompress(packed: Buffer): Buffer {
  const input = new Cursor(packed)
  const size = input.varint()
  if (size > packed.length * RATIO_MAX) throw new RangeError(`${packed.length} compressed bytes cannot hold ${size} bytes`)
  const out = Buffer.allocUnsafe(size)
  const integer = (bytes: number): number => input.bytes(bytes).readUIntLE(0, bytes)
  let at = 0
  while (!input.isAtEnd) {
    const tag = input.byte()
    const [kind, high] = [tag & 3, tag >>> 2]
    if (kind === LITERAL) {
      const length = 1 + (high < SHORT_LITERALS ? high : integer(high - SHORT_LITERALS + 1))
      out.set(input.bytes(length), at)
      at += length
      continue
    }
    const end = at + (kind === NEAR_COPY ? 4 + (high & 7) : 1 + high)
    const distance = kind === NEAR_COPY ? (high >>> 3) * 256 + input.byte() : integer(kind === COPY ? 2 : 4)
    if (distance === 0 || distance > at || end > size) throw new RangeError('a compressed block refers to bytes outside itself')
    // The ranges may overlap, which repeats a pattern.
    for (; at < end; at++) out[at] = out[at - distance] as number
  }
  if (at !== size) throw new RangeError('a compressed block ends early')
  return out
}
