// Collection parts. A collection is an ordered list of parts. Each part has its own key prefix and covers the bit-reversed hashes up to the
// next part. A split or merge therefore moves ranges between lists without touching any object record. No two collections map the same
// range of a part. A range that was given up is never mapped again (a new part covers the gap), so whatever remains in it is garbage.
import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { reverseBits } from '../order.ts'
import { afterPrefix, type BinaryKey, onodeKey, onodesOf, u32 } from './keys.ts'
import { COLLECTION_VERSION } from './layout.ts'
import { decodeRecord } from './onode.ts'

export interface Part {
  /** The first bit-reversed hash of the part. The first part of a list starts at 0. */
  readonly from: number
  readonly id: number
}
export interface PartRange extends Part {
  /** The exclusive end, at most 2**32. */
  readonly to: number
}
export interface Collection {
  readonly cid: string
  readonly parts: readonly Part[]
}
const HASHES = 2 ** 32

export const wholePart = (id: number): readonly Part[] => [{ from: 0, id }]

export function rangesOf(parts: readonly Part[]): PartRange[] {
  return parts.map((part, i) => ({ ...part, to: parts[i + 1]?.from ?? HASHES }))
}

function partAt(parts: readonly Part[], place: number): Part {
  let low = 0
  let high = parts.length - 1
  while (low < high) {
    const middle = (low + high + 1) >> 1
    if ((parts[middle] as Part).from <= place) low = middle
    else high = middle - 1
  }
  return parts[low] as Part
}

export const keyIn = ({ parts }: Collection, oid: Parameters<typeof onodeKey>[1]): BinaryKey =>
  onodeKey(parts.length === 1 ? (parts[0] as Part).id : partAt(parts, reverseBits(oid.hash)).id, oid)

/** Returns the key range [gte, lt) of a range of a part. */
export function keysOf({ id, from, to }: PartRange): { gte: BinaryKey; lt: BinaryKey } {
  const prefix = onodesOf(id)
  return { gte: from === 0 ? prefix : prefix + u32(from), lt: to === HASHES ? afterPrefix(prefix) : prefix + u32(to) }
}

/** Returns the ranges of the parts that fall within [from, to). */
export function within(parts: readonly Part[], from: number, to: number): PartRange[] {
  return rangesOf(parts)
    .filter((range) => range.from < to && range.to > from)
    .map((range) => ({ id: range.id, from: Math.max(from, range.from), to: Math.min(to, range.to) }))
}

/** Returns the list with [from, to) replaced by `by`, which must cover exactly that range. */
export function replaced(parts: readonly Part[], from: number, to: number, by: readonly PartRange[]): Part[] {
  const all = [...within(parts, 0, from), ...by, ...within(parts, to, HASHES)]
  return all.filter((range, i) => i === 0 || (all[i - 1] as PartRange).id !== range.id).map((range) => ({ from: range.from, id: range.id }))
}

/** Returns the range [from, to) of bit-reversed hashes for the hashes whose low `bits` bits equal `seed`. */
export function placesOf(bits: number, seed: number): { from: number; to: number } {
  const from = bits === 0 ? 0 : reverseBits(seed)
  return { from, to: from + 2 ** (32 - bits) }
}

/** A collection with a single part uses compat 1, which older releases can read. */
export function encodeCollection({ parts }: Collection): Uint8Array {
  const id = (parts[0] as Part).id
  if (parts.length === 1) return pb.StoreCollection.encode({ version: COLLECTION_VERSION, compat: 1, id })
  return pb.StoreCollection.encode({ version: COLLECTION_VERSION, compat: 2, id, parts: parts.map((part) => ({ ...part })) })
}

/** @throws SepiolaError EIO. */
export function decodeCollection(cid: string, record: Uint8Array): Collection {
  const what = (): string => `collection ${cid}`
  const { compat, id, parts } = decodeRecord(() => pb.StoreCollection.decode(record), what)
  if (compat > COLLECTION_VERSION)
    throw new SepiolaError('EIO', `collection ${cid} was written by a newer version of Sepiola; upgrade Sepiola to use it`)
  if (parts.length === 0) return { cid, parts: wholePart(id) }
  const list = parts.map((part) => ({ from: part.from ?? 0, id: part.id ?? 0 }))
  if (!list.every((part, i) => (i === 0 ? part.from === 0 : part.from > (list[i - 1] as Part).from))) {
    throw new SepiolaError('EIO', `the record of collection ${cid} is damaged: its parts are out of order`)
  }
  return { cid, parts: list }
}
