// The records of the summary (summary.ts), and their encoding. proto/FORMATS.md has the grammar.
import { Damage } from '../../damage.ts'
import type { Allocator } from '../allocator.ts'
import { type BinaryKey, readU32, readU64, SUMMARY_PREFIX, u32, u64 } from '../keys.ts'
import type { Onode } from '../onode.ts'
import { printable } from '../seal.ts'

/** What the object records add up to. */
export interface Usage {
  /** Outside a mount, the allocator also counts blocks that no object maps. */
  readonly allocator: Allocator
  readonly shared: Map<number, number>
  readonly omapUsers: Map<number, number>
  readonly layered: Set<BinaryKey>
}

/** The blocks of one bitmap record. A smaller region would make a change cheaper, and the mount of a large store slower. */
export const MAPPED_REGION = 4096
const REGION_WORDS = MAPPED_REGION / 32
/** The blocks of one record of reference counts. A change looks up the count of each of them. */
export const SHARED_REGION = 256
const SHARED_RUN_BYTES = 6
const EMPTY = new Uint8Array(0)

export const mappedKey = (region: number): BinaryKey => `${SUMMARY_PREFIX}B${u32(region)}`
export const sharedKey = (region: number): BinaryKey => `${SUMMARY_PREFIX}R${u32(region)}`
export const layerKey = (omap: number): BinaryKey => `${SUMMARY_PREFIX}U${u64(omap)}`
export const layeredKey = (onode: BinaryKey): BinaryKey => `${SUMMARY_PREFIX}L${onode}`

/** Whether an object has omap layers that have to be copied up. */
export const isLayered = (onode: Onode | null): boolean => onode !== null && onode.omapId !== 0 && onode.omapLayers.length > 0

const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
const malformed = (key: BinaryKey): Damage => new Damage(`the metadata record ${printable(key)} cannot be decoded`)

export const emptyRegion = (): Uint32Array => new Uint32Array(REGION_WORDS)

/** A region without mapped blocks has no record, and the record of a full region is empty. */
export function encodeMapped(words: Uint32Array): Uint8Array | undefined {
  if (words.every((word) => word === 0)) return undefined
  if (words.every((word) => word === 0xffff_ffff)) return EMPTY
  const bytes = new Uint8Array(4 * REGION_WORDS)
  const view = viewOf(bytes)
  for (let i = 0; i < REGION_WORDS; i++) view.setUint32(4 * i, words[i] as number, true)
  return bytes
}
/** @throws Damage. */
export function decodeMapped(key: BinaryKey, value: Uint8Array | undefined): Uint32Array {
  const words = emptyRegion()
  if (!value) return words
  if (value.length === 0) return words.fill(0xffff_ffff)
  if (value.length !== 4 * REGION_WORDS) throw malformed(key)
  const view = viewOf(value)
  for (let i = 0; i < REGION_WORDS; i++) words[i] = view.getUint32(4 * i, true)
  return words
}

/** Encodes the runs of a region's blocks that have the same count. A region without shared blocks has no record. */
export function encodeShared(shared: ReadonlyMap<number, number>, region: number): Uint8Array | undefined {
  const runs: { first: number; last: number; refs: number }[] = []
  for (let at = 0; at < SHARED_REGION; at++) {
    const refs = shared.get(region * SHARED_REGION + at)
    if (refs === undefined) continue
    const run = runs[runs.length - 1]
    if (run?.last === at - 1 && run.refs === refs) run.last = at
    else runs.push({ first: at, last: at, refs })
  }
  if (runs.length === 0) return undefined
  const bytes = new Uint8Array(runs.length * SHARED_RUN_BYTES)
  const view = viewOf(bytes)
  for (const [i, { first, last, refs }] of runs.entries()) {
    view.setUint8(i * SHARED_RUN_BYTES, first)
    view.setUint8(i * SHARED_RUN_BYTES + 1, last)
    view.setUint32(i * SHARED_RUN_BYTES + 2, refs, true)
  }
  return bytes
}

export function encodeUsers(users: number): Uint8Array | undefined {
  if (users <= 0) return undefined
  const bytes = new Uint8Array(4)
  viewOf(bytes).setUint32(0, users, true)
  return bytes
}
export const encodeLayered = (isTrue: boolean): Uint8Array | undefined => (isTrue ? EMPTY : undefined)

/** Yields all records of a usage whose allocator has only mapped blocks in use. */
export function* encodeUsage({ allocator, shared, omapUsers, layered }: Usage): Generator<[BinaryKey, Uint8Array]> {
  for (let region = 0; region * MAPPED_REGION < allocator.highWater; region++) {
    const value = encodeMapped(allocator.bitmapOf(region * MAPPED_REGION, REGION_WORDS))
    if (value) yield [mappedKey(region), value]
  }
  const regions = new Set<number>()
  for (const block of shared.keys()) regions.add(Math.floor(block / SHARED_REGION))
  for (const region of regions) yield [sharedKey(region), encodeShared(shared, region) as Uint8Array]
  for (const [omap, users] of omapUsers) yield [layerKey(omap), encodeUsers(users) as Uint8Array]
  for (const key of layered) yield [layeredKey(key), EMPTY]
}

/** Adds one record to a usage. @throws Damage. */
export function decodeInto({ allocator, shared, omapUsers, layered }: Usage, key: BinaryKey, value: Uint8Array): void {
  const kind = key[SUMMARY_PREFIX.length]
  const rest = key.slice(SUMMARY_PREFIX.length + 1)
  const view = viewOf(value)
  if (kind === 'B' && rest.length === 4) {
    if (!allocator.markBitmap(readU32(rest, 0) * MAPPED_REGION, decodeMapped(key, value))) throw malformed(key)
  } else if (kind === 'R' && rest.length === 4 && value.length % SHARED_RUN_BYTES === 0) {
    const start = readU32(rest, 0) * SHARED_REGION
    for (let at = 0; at < value.length; at += SHARED_RUN_BYTES)
      for (let i = view.getUint8(at); i <= view.getUint8(at + 1); i++) shared.set(start + i, view.getUint32(at + 2, true))
  } else if (kind === 'U' && rest.length === 8 && value.length === 4) omapUsers.set(readU64(rest, 0), view.getUint32(0, true))
  else if (kind === 'L') layered.add(rest)
  else throw malformed(key)
}
