// Object placement arithmetic, bit-for-bit compatible with Ceph. Maps object names to PGs, and PGs to CRUSH inputs.
import { nameBytes, type PgId } from '../base/mod.ts'
import { hash32_2, strHashRjenkins } from '../crush/mod.ts'

/** Separates the namespace from the name in the hashed string. */
const NAMESPACE_SEPARATOR = '\x1f'

const ascii = new Uint8Array(512)
/** Hashes a name's bytes. Every operation needs this hash and nearly all names are short ASCII, so they take a fast path. */
function textHash(text: string): number {
  const { length } = text
  if (length > ascii.length) return strHashRjenkins(nameBytes(text))
  for (let i = 0; i < length; i++) {
    const code = text.charCodeAt(i)
    if (code > 127) return strHashRjenkins(nameBytes(text))
    ascii[i] = code
  }
  return strHashRjenkins(ascii, length)
}

/** Returns an object's 32-bit hash. A locator `key` is hashed instead of the name, so that objects with the same key share a PG. */
export function objectHash(name: string, namespace = '', key = ''): number {
  const text = key === '' ? name : key
  return textHash(namespace === '' ? text : `${namespace}${NAMESPACE_SEPARATOR}${text}`)
}

/** The mask for stableMod over n: 2^ceil(log2 n) - 1. */
export const modMask = (n: number): number => (n <= 1 ? 0 : 2 ** (32 - Math.clz32(n - 1)) - 1)

/** Computes x mod n such that most results are unchanged when n grows. `mask` is `modMask(n)`. */
export function stableMod(x: number, n: number, mask: number): number {
  const folded = (x & mask) >>> 0
  return folded < n ? folded : (x & (mask >>> 1)) >>> 0
}

/** The bits of `Pool.flags`. The values are Ceph's. */
export const PoolFlag = {
  hashpspool: 1 << 0,
  full: 1 << 1,
  nodelete: 1 << 4,
  nopgchange: 1 << 5,
  nosizechange: 1 << 6,
  /** A hint for Ceph's caches. Sepiola only stores and displays it. */
  writeFadviseDontneed: 1 << 7,
  noscrub: 1 << 8,
  nodeepScrub: 1 << 9,
  fullQuota: 1 << 10,
  nearfull: 1 << 11,
  backfillfull: 1 << 12,
  selfmanagedSnaps: 1 << 13,
  poolSnaps: 1 << 14,
  /** Every client operation on the pool fails with EIO. */
  eio: 1 << 16,
  ecOverwrites: 1 << 17,
} as const

/** The pool fields that `placementSeed` needs. */
export interface PlacementPool {
  readonly id: number
  readonly flags: number
  readonly pgpNum: number
  readonly pgpNumMask: number
}

/** Returns the CRUSH input for a PG. Without hashpspool the input is seed + pool id, so the placements of different pools overlap. */
export function placementSeed(pool: PlacementPool, seed: number): number {
  const folded = stableMod(seed, pool.pgpNum, pool.pgpNumMask)
  return (pool.flags & PoolFlag.hashpspool) !== 0 ? hash32_2(folded, pool.id) : (folded + pool.id) >>> 0
}

/** Encodes a PG id as one exact number, for use as a Map key. */
export const pgKey = (pool: number, seed: number): number => pool * 2 ** 32 + seed
/** Reverses `pgKey`. */
export const pgOfKey = (key: number): PgId => ({ pool: Math.floor(key / 2 ** 32), seed: key % 2 ** 32 })
