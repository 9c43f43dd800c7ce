// The keys of the KV store. In memory a key is a binary string with one character per byte, which is cheap to hash and compares in byte
// order. proto/FORMATS.md has the grammar.

import { decodeName, textOrBytes } from '../../base/mod.ts'
import { reverseBits } from '../order.ts'
import type { ObjectKey } from '../types.ts'

export type BinaryKey = string

// biome-ignore lint/suspicious/noControlCharactersInRegex: ASCII, from NUL on
const ASCII = /^[\x00-\x7f]*$/
const ZERO = /\0/g
const ESCAPED_ZERO = /\0\xff/g

/** Returns the bytes of a name as a binary string. */
export const binary = (text: string): BinaryKey => (ASCII.test(text) ? text : fromKeyBytes(Buffer.from(textOrBytes(text))))
export const unbinary = (key: BinaryKey): string => (ASCII.test(key) ? key : decodeName(keyBytes(key)))
export const keyBytes = (key: BinaryKey): Uint8Array => Buffer.from(key, 'latin1')
export function fromKeyBytes(bytes: Uint8Array): BinaryKey {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('latin1')
}
export const compareKeys = (a: BinaryKey, b: BinaryKey): number => (a === b ? 0 : a < b ? -1 : 1)

const char = String.fromCharCode
export const u32 = (n: number): BinaryKey => char((n >>> 24) & 255, (n >>> 16) & 255, (n >>> 8) & 255, n & 255)
export const u64 = (n: number): BinaryKey => u32(Math.floor(n / 2 ** 32)) + u32(n >>> 0)
/** Builds a one-character prefix and a u64 as one flat string. V8 would have to flatten a concatenated string at its first comparison. */
function numbered(prefix: BinaryKey, n: number): BinaryKey {
  if (n >= 2 ** 32) return prefix + u64(n)
  return char(prefix.charCodeAt(0), 0, 0, 0, 0, n >>> 24, (n >>> 16) & 255, (n >>> 8) & 255, n & 255)
}
export const readU32 = (key: BinaryKey, at: number): number =>
  ((key.charCodeAt(at) << 24) | (key.charCodeAt(at + 1) << 16) | (key.charCodeAt(at + 2) << 8) | key.charCodeAt(at + 3)) >>> 0
export const readU64 = (key: BinaryKey, at: number): number => readU32(key, at) * 2 ** 32 + readU32(key, at + 4)

/** Returns the first key after all keys that start with `prefix`. */
export function afterPrefix(prefix: BinaryKey): BinaryKey {
  let end = prefix.length
  while (end > 0 && prefix.charCodeAt(end - 1) === 255) end--
  return end === 0 ? '' : prefix.slice(0, end - 1) + char(prefix.charCodeAt(end - 1) + 1)
}

export const UUID_KEY: BinaryKey = 'Suuid'
export const STATS_KEY: BinaryKey = 'Sstats'
export const CHECKPOINT_KEY: BinaryKey = 'Scheckpoint'
export const META_PREFIX: BinaryKey = 'M'
export const metaKey = (name: string): BinaryKey => META_PREFIX + binary(name)
/** Copies of blocks (copies.ts) are stored among the meta values, where earlier releases ignore them. */
export const COPY_PREFIX: BinaryKey = `${META_PREFIX}\0`
export const copyKey = (onode: BinaryKey, index: number): BinaryKey => COPY_PREFIX + onode + u32(index)
export const parseCopyKey = (key: BinaryKey): { key: BinaryKey; index: number } => ({
  key: key.slice(COPY_PREFIX.length, -4),
  index: readU32(key, key.length - 4),
})
export const MARKER_PREFIX: BinaryKey = `${META_PREFIX}\x01`
/** The newest marker (markers.ts) sorts first, so that a scan of the preceding keys ends before the tombstones of the other markers. */
export const markerKey = (seq: number): BinaryKey => MARKER_PREFIX + u64(Number.MAX_SAFE_INTEGER - seq)
/** The records of the summary (summary/records.ts) are among the meta values too. */
export const SUMMARY_PREFIX: BinaryKey = `${META_PREFIX}\x02`
/** The third copy of the superblock (superblock-copies.ts). */
export const SUPERBLOCK_KEY: BinaryKey = metaKey('store_superblock')
export const SWEPT_KEY: BinaryKey = metaKey('copies_swept')
export const COLLECTION_PREFIX: BinaryKey = 'C'
export const collectionKey = (cid: string): BinaryKey => COLLECTION_PREFIX + binary(cid)
/** The prefix of records for parts, or ranges of parts, that belong to no collection and still have to be purged. */
export const GARBAGE_PREFIX: BinaryKey = 'G'
export const garbageKey = ({ id, from, to }: { id: number; from: number; to: number }): BinaryKey =>
  GARBAGE_PREFIX + u64(id) + (from === 0 && to === 2 ** 32 ? '' : u32(from) + u32(to - 1))
/** @returns undefined if the key is not a valid garbage key. */
export function parseGarbageKey(key: BinaryKey): { id: number; from: number; to: number } | undefined {
  if (key.length !== 9 && key.length !== 17) return undefined
  const id = readU64(key, 1)
  return key.length === 9 ? { id, from: 0, to: 2 ** 32 } : { id, from: readU32(key, 9), to: readU32(key, 13) + 1 }
}
export const ONODE_PREFIX: BinaryKey = 'O'
export const onodesOf = (collection: number): BinaryKey => numbered(ONODE_PREFIX, collection)
export const SHARD_PREFIX: BinaryKey = 'X'
const shardsOf = (onode: number): BinaryKey => SHARD_PREFIX + u64(onode)
export const shardKey = (onode: number, shard: number): BinaryKey => shardsOf(onode) + u32(shard)
export const OMAP_PREFIX: BinaryKey = 'P'
export const omapOf = (omap: number): BinaryKey => numbered(OMAP_PREFIX, omap)
export const omapKey = (omap: number, key: string): BinaryKey => omapOf(omap) + binary(key)
/** The prefix of tombstones, with which an omap layer hides keys of the layers below it (omap-layers.ts). */
export const TOMBSTONE_PREFIX: BinaryKey = 'Q'
export const tombstonesOf = (omap: number): BinaryKey => TOMBSTONE_PREFIX + u64(omap)
export const tombstoneKey = (omap: number, key: BinaryKey): BinaryKey => tombstonesOf(omap) + key
export const OMAP_PREFIX_LENGTH = 9
/** Strips the prefix and omap ID from an omap key or a tombstone key. */
export const omapKeyOf = (key: BinaryKey): BinaryKey => key.slice(OMAP_PREFIX_LENGTH)
/** Returns the end of a key range under a prefix. An empty `lt` means the end of the prefix. */
export const endOf = (prefix: BinaryKey, lt: BinaryKey): BinaryKey => (lt === '' ? afterPrefix(prefix) : prefix + lt)

// A NUL in a string is encoded as 00 FF, and the string ends with 00 00. Keys therefore sort by this string first and then by the next
// field.
const ordered = (text: string): BinaryKey => {
  if (text === '') return '\0\0'
  const bytes = binary(text)
  return `${bytes.includes('\0') ? bytes.replace(ZERO, '\0\xff') : bytes}\0\0`
}
const HEAD_SNAP = '\xff'.repeat(8)

export const onodeKey = (collection: number, oid: ObjectKey): BinaryKey =>
  onodesOf(collection) +
  u32(reverseBits(oid.hash)) +
  ordered(oid.namespace) +
  ordered(oid.name) +
  (oid.snap === 0 ? HEAD_SNAP : u64(oid.snap))

/** Returns the position of the object's name in an onode key. */
export const nameStart = (key: BinaryKey): number => key.indexOf('\0\0', 13) + 2

/** @returns undefined if the key is not a valid onode key. */
export function parseOnodeKey(key: BinaryKey): { collection: number; oid: ObjectKey } | undefined {
  if (key.length < 13 || !key.startsWith(ONODE_PREFIX)) return undefined
  const texts: string[] = []
  let at = 13
  for (let field = 0; field < 2; field++) {
    const start = at
    for (;;) {
      at = key.indexOf('\0', at)
      if (at < 0 || at + 1 >= key.length) return undefined
      if (key.charCodeAt(at + 1) === 0) break
      if (key.charCodeAt(at + 1) !== 255) return undefined
      at += 2
    }
    texts.push(unbinary(key.slice(start, at).replace(ESCAPED_ZERO, '\0')))
    at += 2
  }
  if (key.length !== at + 8) return undefined
  const snap = key.endsWith(HEAD_SNAP) ? 0 : readU64(key, at)
  const oid = { hash: reverseBits(readU32(key, 9)), namespace: texts[0] as string, name: texts[1] as string, snap }
  return { collection: readU64(key, 1), oid }
}
