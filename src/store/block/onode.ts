// Onode: an object's metadata and block map, in memory and as records. A published onode is immutable. A transaction changes a copy and
// publishes it when it is accepted, so a reader can keep using the onode that it started with.

import { pb } from '../../../proto/mod.ts'
import { assert, EMPTY_BYTES, SepiolaError } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { type BinaryKey, fromKeyBytes, keyBytes, shardKey } from './keys.ts'
import { BLOCK_BYTES, ONODE_VERSION, SHARD_BLOCKS } from './layout.ts'
import type { Layer } from './omap-layers.ts'

/** Short lists use a plain array, because a typed array has 200 bytes of overhead and is slow to allocate. */
type Numbers = number[] | Uint32Array
const FEW = 32

export interface Onode {
  id: number
  size: number
  attrs: ReadonlyMap<string, Uint8Array>
  omapId: number
  /** The layers below the object's own omap: keys that it shares with clones or has not copied up yet. */
  omapLayers: readonly Layer[]
  omapHeader: Uint8Array | undefined
  shareGroup: number
  /** The file block for each block of the object, or 0 for a hole. The array may have spare capacity. */
  map: Numbers
  checksums: Numbers
  /** All blocks from this index on are holes. */
  mapped: number
  /** The number of blocks that are not holes. */
  blocks: number
}

const NONE: Numbers = []
export const NO_ATTRS: Onode['attrs'] = new Map()
const NO_LAYERS: readonly Layer[] = []
export const newOnode = (id: number): Onode => ({
  id,
  size: 0,
  attrs: NO_ATTRS,
  omapId: 0,
  omapLayers: NO_LAYERS,
  omapHeader: undefined,
  shareGroup: 0,
  map: NONE,
  checksums: NONE,
  mapped: 0,
  blocks: 0,
})

export const copyOnode = (onode: Onode): Onode => ({
  id: onode.id,
  size: onode.size,
  attrs: onode.attrs,
  omapId: onode.omapId,
  omapLayers: onode.omapLayers,
  omapHeader: onode.omapHeader,
  shareGroup: onode.shareGroup,
  map: onode.map.slice(),
  checksums: onode.checksums.slice(),
  mapped: onode.mapped,
  blocks: onode.blocks,
})

function grown(numbers: Numbers, capacity: number): Numbers {
  const more = capacity <= FEW ? new Array<number>(capacity).fill(0) : new Uint32Array(capacity)
  for (let i = 0; i < numbers.length; i++) more[i] = numbers[i] as number
  return more
}

/** Grows the block map to a capacity of at least `blocks`. */
export function reserveMap(onode: Onode, blocks: number): void {
  if (blocks <= onode.map.length) return
  const capacity = blocks <= 4 ? blocks : Math.max(blocks, onode.map.length * 2)
  onode.map = grown(onode.map, capacity)
  onode.checksums = grown(onode.checksums, capacity)
}

/** Returns the approximate memory usage of an onode in bytes. */
export const onodeWeight = (onode: Onode | null | undefined): number => 512 + (onode ? onode.map.length * 8 + onode.attrs.size * 256 : 0)

/** Returns the parts of [offset, offset + length) that are not holes. */
export function mappedRanges(onode: Onode, offset: number, length: number): { offset: number; length: number }[] {
  const end = Math.min(onode.size, offset + length, onode.mapped * BLOCK_BYTES)
  const out: { offset: number; length: number }[] = []
  for (let block = Math.floor(offset / BLOCK_BYTES); block * BLOCK_BYTES < end; block++) {
    if (onode.map[block] === 0) continue
    const from = Math.max(offset, block * BLOCK_BYTES)
    const to = Math.min(end, (block + 1) * BLOCK_BYTES)
    const last = out[out.length - 1]
    if (last && last.offset + last.length === from) last.length += to - from
    else out.push({ offset: from, length: to - from })
  }
  return out
}

export const shardCount = (onode: Onode): number => Math.ceil(onode.mapped / SHARD_BLOCKS)

function encodeExtents(onode: Onode, shard: number): pb.StoreExtents.$Properties {
  const runs: number[] = []
  const sums: number[] = []
  const end = Math.min(onode.mapped, (shard + 1) * SHARD_BLOCKS)
  let after = shard * SHARD_BLOCKS
  for (let block = after; block < end; ) {
    const start = onode.map[block] as number
    if (start === 0) {
      block++
      continue
    }
    let count = 0
    do sums.push(onode.checksums[block + count++] as number)
    while (block + count < end && onode.map[block + count] === start + count)
    runs.push(block - after, start, count)
    block += count
    after = block
  }
  return { runs, checksums: sums }
}

function decodeExtents(extents: pb.StoreExtents.$Properties | null | undefined, shard: number, onode: Onode, what: () => string): void {
  const runs = extents?.runs ?? []
  const sums = extents?.checksums ?? []
  const bad = (): never => {
    throw new Damage(`the block map of ${what()} is damaged`)
  }
  if (runs.length % 3 !== 0) bad()
  const limit = (shard + 1) * SHARD_BLOCKS
  let block = shard * SHARD_BLOCKS
  let sum = 0
  for (let i = 0; i < runs.length; i += 3) {
    const start = runs[i + 1] as number
    const count = runs[i + 2] as number
    block += runs[i] as number
    if (count < 1 || block + count > limit || sum + count > sums.length || start < 1 || start + count > 2 ** 32) bad()
    reserveMap(onode, block + count)
    for (let k = 0; k < count; k++) {
      onode.map[block + k] = start + k
      onode.checksums[block + k] = sums[sum++] as number
    }
    block += count
    onode.mapped = block
    onode.blocks += count
  }
  if (sum !== sums.length) bad()
}

/** Encodes the onode's own record, which includes its first shard. */
export function encodeOnode(onode: Onode): Uint8Array {
  const attrs: pb.StoreAttr.$Properties[] = []
  onode.attrs.forEach((value, name) => {
    attrs.push({ name, value })
  })
  const isLayered = onode.omapLayers.length > 0
  return pb.StoreOnode.encode({
    // An onode without layers uses version 1, which older releases can read.
    version: isLayered ? ONODE_VERSION : 1,
    compat: isLayered ? ONODE_VERSION : 1,
    id: onode.id,
    size: onode.size,
    attrs,
    omapId: onode.omapId,
    omapHeader: onode.omapHeader ?? null,
    shareGroup: onode.shareGroup,
    shards: shardCount(onode),
    extents: onode.mapped > 0 ? encodeExtents(onode, 0) : null,
    blocks: onode.blocks,
    omapLayers: isLayered ? onode.omapLayers.map(({ id, ranges }) => ({ id, ranges: ranges.map(keyBytes) })) : [],
  })
}

/** Encodes a shard other than the first. Returns undefined if it maps no blocks. */
export function encodeShard(onode: Onode, shard: number): Uint8Array | undefined {
  assert(shard > 0, 'the first shard is in the onode')
  const extents = encodeExtents(onode, shard)
  return extents.runs?.length ? pb.StoreExtents.encode(extents) : undefined
}

/**
 * Decodes an onode and its first shard. `decodeShard` adds the other shards, after which the block count must equal `blocks`.
 * @throws SepiolaError EIO.
 */
export function decodeOnode(record: Uint8Array, what: () => string): { onode: Onode; shards: number; blocks: number } {
  const decoded = decodeRecord(() => pb.StoreOnode.decode(record), what)
  if (decoded.compat > ONODE_VERSION)
    throw new SepiolaError(
      'EIO',
      `${what()} was written by a newer version of Sepiola (format ${decoded.version}); upgrade Sepiola to use it`,
    )
  const onode = newOnode(decoded.id)
  onode.size = decoded.size
  const attrs = new Map<string, Uint8Array>()
  for (const { name, value } of decoded.attrs) attrs.set(name ?? '', value ?? EMPTY_BYTES)
  onode.attrs = attrs
  onode.omapId = decoded.omapId
  if (decoded.omapLayers.length > 0) {
    onode.omapLayers = decoded.omapLayers.map(({ id, ranges }) => ({ id: id ?? 0, ranges: (ranges ?? []).map(fromKeyBytes) }))
  }
  onode.omapHeader = decoded.omapHeader ?? undefined
  onode.shareGroup = decoded.shareGroup
  if (decoded.shards > 1) reserveMap(onode, decoded.shards * SHARD_BLOCKS)
  decodeExtents(decoded.extents, 0, onode, what)
  return { onode, shards: decoded.shards, blocks: decoded.blocks }
}

export function decodeShard(onode: Onode, shard: number, record: Uint8Array, what: () => string): void {
  decodeExtents(
    decodeRecord(() => pb.StoreExtents.decode(record), what),
    shard,
    onode,
    what,
  )
}

/** Decodes an onode and all its shards, which it fetches with `read`. @throws SepiolaError EIO. */
export function loadShards(record: Uint8Array, read: (key: BinaryKey) => Uint8Array | undefined, what: () => string): Onode {
  const { onode, shards, blocks } = decodeOnode(record, what)
  for (let i = 1; i < shards; i++) {
    const shard = read(shardKey(onode.id, i))
    if (shard) decodeShard(onode, i, shard, what)
  }
  if (onode.blocks !== blocks) throw new Damage(`${what()} has ${onode.blocks} blocks in its block map, not ${blocks}`)
  return onode
}

/**
 * Decodes what is left of an onode whose shards may be lost or damaged. It maps the blocks that a mount marks as used.
 * @throws SepiolaError EIO if the onode's own record cannot be decoded.
 */
export function loadRemains(record: Uint8Array, read: (key: BinaryKey) => Uint8Array | undefined): { onode: Onode; shards: number } {
  const what = (): string => 'the object'
  const { onode, shards } = decodeOnode(record, what)
  for (let i = 1; i < shards; i++) {
    try {
      const shard = read(shardKey(onode.id, i))
      if (shard) decodeShard(onode, i, shard, what)
    } catch (error) {
      if (!(error instanceof Damage)) throw error
    }
  }
  return { onode, shards }
}

export function decodeRecord<T>(decode: () => T, what: () => string): T {
  try {
    return decode()
  } catch (cause) {
    throw new Damage(`${what()} cannot be decoded`, cause)
  }
}
