// PG split and merge arithmetic: the parents and children of PGs when pg_num changes, computed as in Ceph. Pure.
import { modMask, stableMod } from './placement.ts'

/** Returns the number of low bits of an object's hash that must match `seed` for the object to belong to that PG. */
export function pgBits(seed: number, pgNum: number): number {
  const bits = 32 - Math.clz32(pgNum - 1)
  const half = 2 ** (bits - 1)
  return bits > 0 && seed < half && seed + half >= pgNum ? bits - 1 : bits
}
/** Returns true if an object's hash belongs to PG `seed`. `bits` is the result of `pgBits`. */
export const isOfPg = (hash: number, seed: number, bits: number): boolean => hash % 2 ** bits === seed

/** Returns the PG that contains the objects of PG `seed` when the pool has only `pgNum` PGs. */
export const ancestorOf = (seed: number, pgNum: number): number => stableMod(seed, pgNum, modMask(pgNum))

/**
 * Returns the PGs that split off from `seed` when pg_num grows from `from` to `to`. The same PGs merge into it when pg_num shrinks back.
 */
export function childrenOf(seed: number, from: number, to: number): number[] {
  const children: number[] = []
  if (seed >= from) return children
  const step = 2 ** pgBits(seed, from)
  for (let child = seed + step; child < to; child += step) if (child >= from) children.push(child)
  return children
}

/** Returns true if a PG is the source or target of a merge when pg_num shrinks from `from` to `to`. */
export const isMergeMember = (seed: number, from: number, to: number): boolean =>
  to < from && (seed >= to || childrenOf(seed, to, from).length > 0)

/** Returns the smallest pg_num that can be reached while merging at most one PG into each remaining PG. */
export const mergeFloor = (pgNum: number): number => Math.max(1, 2 ** (31 - Math.clz32(pgNum - 1)))

/**
 * For listing in hash order: returns the PG that contains a position, and the end of that PG's range. Positions are bit-reversed hashes.
 */
export function pgAtPlace(place: number, pgNum: number): { seed: number; end: number } {
  const seed = ancestorOf(reversed(place), pgNum)
  return { seed, end: reversed(seed) + 2 ** (32 - pgBits(seed, pgNum)) }
}
/** Reverses the bits of a 32-bit hash. */
export function reversed(hash: number): number {
  let out = 0
  for (let bit = 0; bit < 32; bit++) if (hash & (1 << bit)) out += 2 ** (31 - bit)
  return out
}
