// Dirfrag identifiers (Ceph's frag_t). A directory's entries are distributed by name hash over the leaves of a binary tree. A dirfrag's
// code has its depth in bits 24-31, and the hash prefix of its names, left-aligned, in bits 0-23.
import { nameBytes, xxh32 } from '../../../base/mod.ts'
import { objectHash } from '../../../maps/mod.ts'
import type { InodeData } from './records.ts'

export const ROOT_FRAG = 0
const HASH_BITS = 24
/** The maximum depth. A dirfrag at this depth is never split. */
const FRAG_BITS_MAX = 16

const bitsOf = (code: number): number => code >>> HASH_BITS
const prefixOf = (code: number): number => code & 0xff_ffff
const codeOf = (bits: number, value: number): number => ((bits << HASH_BITS) | value) >>> 0

/** What determines the dirfrag of a name. */
export type DirectoryShape = Pick<InodeData, 'frags' | 'hasCephHash'>

export const cephNameHash = (name: string): number => prefixOf(objectHash(name))
/** Returns the 24-bit hash of a name in a directory. */
export const nameHash = (dir: DirectoryShape, name: string): number => (dir.hasCephHash ? cephNameHash(name) : xxh32(nameBytes(name)) >>> 8)

export function fragContains(code: number, hash: number): boolean {
  const bits = bitsOf(code)
  return bits === 0 || hash >>> (HASH_BITS - bits) === prefixOf(code) >>> (HASH_BITS - bits)
}
export function splitFrag(code: number): [number, number] {
  const bits = bitsOf(code) + 1
  const value = prefixOf(code)
  return [codeOf(bits, value), codeOf(bits, value | (1 << (HASH_BITS - bits)))]
}
export const canSplit = (code: number): boolean => bitsOf(code) < FRAG_BITS_MAX
/** Returns a dirfrag's parent and sibling. Not valid for the root. */
export function parentFrag(code: number): { parent: number; sibling: number } {
  const bits = bitsOf(code)
  const bit = 1 << (HASH_BITS - bits)
  const value = prefixOf(code)
  return { parent: codeOf(bits - 1, value & ~bit), sibling: codeOf(bits, value ^ bit) }
}

/** Sorts leaves into listing order. */
export const sortFrags = (codes: readonly number[]): number[] => [...codes].sort((a, b) => prefixOf(a) - prefixOf(b))

/** Returns the leaf that contains a hash. `leaves` must be sorted by `sortFrags`, and is empty for an unfragmented directory. */
export function leafOf(leaves: readonly number[], hash: number): number {
  let low = 0
  let high = leaves.length - 1
  while (low < high) {
    const middle = (low + high + 1) >>> 1
    if (prefixOf(leaves[middle] as number) <= hash) low = middle
    else high = middle - 1
  }
  return leaves[low] ?? ROOT_FRAG
}
export const leafOfName = (dir: DirectoryShape, name: string): number =>
  dir.frags.length === 0 ? ROOT_FRAG : leafOf(dir.frags, nameHash(dir, name))
const endOf = (code: number): number => prefixOf(code) + 2 ** (HASH_BITS - bitsOf(code))
/** Returns the current leaves that cover a dirfrag: its descendants if it has been split, or its ancestor if it has been merged. */
export function leavesWithin(leaves: readonly number[], code: number): number[] {
  if (leaves.length === 0) return [ROOT_FRAG]
  const below = leaves.filter((leaf) => prefixOf(leaf) >= prefixOf(code) && endOf(leaf) <= endOf(code))
  return below.length > 0 ? below : [leafOf(leaves, prefixOf(code))]
}
/** Returns the dirfrag at which a listing continues after `code`, or undefined at the end. */
export function nextFrag(leaves: readonly number[], code: number): number | undefined {
  const next = endOf(code)
  if (next >= 2 ** HASH_BITS) return undefined
  const leaf = leaves.length === 0 ? ROOT_FRAG : leafOf(leaves, next)
  return prefixOf(leaf) === next ? leaf : codeOf(bitsOf(code), next)
}
/** Returns whether the leaves cover every hash exactly once. */
export function isFragTree(leaves: readonly number[]): boolean {
  let next = 0
  for (const leaf of leaves) {
    if (bitsOf(leaf) > HASH_BITS || prefixOf(leaf) !== next) return false
    next += 2 ** (HASH_BITS - bitsOf(leaf))
  }
  return leaves.length === 0 || next === 2 ** HASH_BITS
}

export const fragOid = (ino: number, code: number): string => `${ino.toString(16)}.${code.toString(16).padStart(8, '0')}`

/**
 * The omap keys of dentries: NAME_head for the current version, and NAME_SNAPHEX13 for an old version that is valid up to that snapshot.
 */
export const headKey = (name: string): string => `${name}_head`
export const snapKey = (name: string, last: number): string => `${name}_${last.toString(16).padStart(13, '0')}`
/** Parses a dentry key. `last` is 0 for the head. Returns undefined for any other key. */
export function parseKey(key: string): { name: string; last: number } | undefined {
  const at = key.lastIndexOf('_')
  if (at <= 0) return undefined
  const tail = key.slice(at + 1)
  if (tail === 'head') return { name: key.slice(0, at), last: 0 }
  return /^[0-9a-f]{13}$/.test(tail) ? { name: key.slice(0, at), last: Number.parseInt(tail, 16) } : undefined
}

/**
 * Returns the object and omap key of a directory entry.
 * @param leaves the directory's `frags`, as `dump inode` prints them.
 * @param hasCephHash the directory's `hasCephHash`, which `dump inode` also prints.
 */
export const dentryPlace = (ino: number, leaves: readonly number[], name: string, hasCephHash = false): { oid: string; key: string } => ({
  oid: fragOid(ino, leafOfName({ frags: sortFrags(leaves), hasCephHash }, name)),
  key: headKey(name),
})
