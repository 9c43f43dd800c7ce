// Listing cursors. Objects are listed in the order of their bit-reversed hashes. Each PG holds a contiguous range of that order for any
// pg_num, so a cursor stays valid when PGs split or merge.
//
// A cursor is the reversed hash at which to continue, as eight hex digits (100000000 marks the end). If a page ended inside a PG, a colon
// and the OSD's own cursor in base64url follow.
import { fromUtf8, jsonOrUndefined, utf8 } from '../../base/mod.ts'
import { modMask, type Pool, stableMod } from '../../maps/mod.ts'
import { type ListRange, RadosError } from '../types.ts'

const END = 2 ** 32
const textOf = (position: number): string => position.toString(16).padStart(8, '0')
export const LIST_BEGIN = textOf(0)
export const LIST_END = textOf(END)

export function reverseBits(hash: number): number {
  let reversed = 0
  for (let bit = 0, rest = hash >>> 0; bit < 32; bit++, rest >>>= 1) reversed = (reversed << 1) | (rest & 1)
  return reversed >>> 0
}

/** Returns the range of positions that a PG holds. */
export function positionsOf({ pgNum }: Pick<Pool, 'pgNum'>, seed: number): { start: number; end: number } {
  const mask = modMask(pgNum)
  // A PG whose sibling seed is beyond pg_num also holds that sibling's hashes.
  const half = (mask >>> 1) + 1
  const isWhole = mask > 0 && seed < half && seed + half >= pgNum
  const bits = mask === 0 ? 0 : 32 - Math.clz32(mask) - (isWhole ? 1 : 0)
  const start = reverseBits(seed)
  return { start, end: start + 2 ** (32 - bits) }
}

export interface Cursor {
  readonly position: number
  /** The OSD's own cursor within a PG. */
  readonly within: Uint8Array | undefined
}
/** @throws RadosError EINVAL. */
export function parseCursor(text: string): Cursor {
  const parsed = /^([0-9a-f]{8}|100000000)(?::([A-Za-z0-9_-]+))?$/.exec(text)
  if (!parsed)
    throw new RadosError('EINVAL', `invalid listing cursor ${JSON.stringify(text)}: expected a cursor returned by an earlier listing`)
  const position = Number.parseInt(parsed[1] as string, 16)
  return { position, within: parsed[2] === undefined ? undefined : Uint8Array.from(Buffer.from(parsed[2], 'base64url')) }
}

/** Returns the cursor to send to the primary of whichever PG holds the position. */
export function cursorOf({ position, within }: Cursor): Uint8Array {
  return within ?? (position === 0 ? new Uint8Array(0) : utf8(JSON.stringify([reverseBits(position), '', '', 0])))
}
/** Returns the end position of the PG that holds a position. */
export function endOf(position: number, pgNum: number): number {
  return positionsOf({ pgNum }, stableMod(reverseBits(position), pgNum, modMask(pgNum))).end
}
/** Converts the OSD's cursor at the end of a page to a listing cursor. @throws RadosError EIO if it is malformed. */
export function cursorAfter(within: Uint8Array): string {
  const fields = jsonOrUndefined(fromUtf8(within))
  const hash: unknown = Array.isArray(fields) && fields[0]
  if (typeof hash === 'number') return `${textOf(reverseBits(hash))}:${Buffer.from(within).toString('base64url')}`
  throw new RadosError('EIO', 'internal error: an OSD returned a malformed listing cursor')
}
export const cursorAt = textOf

/** Returns part n of m of a range, split evenly by hash. @throws RadosError EINVAL, RangeError. */
export function sliceOf({ start, end }: ListRange, n: number, m: number): ListRange {
  if (!Number.isSafeInteger(m) || m < 1 || !Number.isSafeInteger(n) || n < 0 || n >= m)
    throw new RangeError(`invalid slice ${n} of ${m}: expected integers with 0 <= n < m`)
  const first = parseCursor(start).position
  const width = Math.max(0, parseCursor(end).position - first)
  const at = (part: number): string => textOf(first + Math.floor((width * part) / m))
  return { start: n === 0 ? start : at(n), end: n === m - 1 ? end : at(n + 1) }
}
