// The omap values of index shards. Entries and tombstones begin with a stamp, which is the RADOS version of the head that they describe.
//
// A stamp is 14 hexadecimal digits, because Ceph compares omap values as signed bytes. The hashed shards of earlier releases have eight
// big-endian bytes instead.
import { pb } from '../../../../../../proto/mod.ts'
import { assert, fromUtf8, SepiolaError, unlessMalformed, utf8 } from '../../../../../base/mod.ts'
import { newTag, type StoreContext } from '../../context.ts'
import { decodeRecord, encodeRecord, sortable } from '../../layout.ts'
import { NO_SUMS, type Sums, sumsOfEntry, UNMEASURED } from '../../sums.ts'
import type { Shard } from './directory.ts'
import { IndexItem } from './item.ts'

/** The first character of an omap key: a tombstone, an entry, an upload, an entry with a delete marker, or an abandoned change. */
export const KINDS = ['d', 'k', 'm', 'o', 'x'] as const
export type Kind = (typeof KINDS)[number]

const STAMP_BYTES = 14
const HASHED_STAMP_BYTES = 8
const stampLength = ({ step }: Shard): number => (step === 0 ? STAMP_BYTES : HASHED_STAMP_BYTES)

const textStamp = (version: number): Uint8Array => utf8(version.toString(16).padStart(STAMP_BYTES, '0'))
export function stampOf(shard: Shard, version: number): Uint8Array {
  assert(Number.isSafeInteger(version) && version >= 0, 'an object version must be a non-negative integer')
  if (shard.step === 0) return textStamp(version)
  const bytes = Buffer.alloc(HASHED_STAMP_BYTES)
  bytes.writeBigUInt64BE(BigInt(version))
  return bytes
}
/** Returns a unique stamp that is above every version. It stands for a deletion whose version is unknown. */
const highestStamp = (context: StoreContext, length = STAMP_BYTES): Uint8Array => utf8(`~${newTag(context).slice(0, length - 1)}`)
export const highestStampFor = (context: StoreContext, shard: Shard): Uint8Array => highestStamp(context, stampLength(shard))

export const encodeEntry = (stamp: Uint8Array, entry: pb.RgwDirEntry.$Properties): Uint8Array =>
  Buffer.concat([stamp, encodeRecord(pb.RgwDirEntry, entry)])
/** Returns an entry whose value is only its record. */
export function recordOf(shard: Shard, { key, bytes, from, to }: IndexItem): IndexItem {
  const length = stampLength(shard)
  if (to - from < length) throw new SepiolaError('EIO', `a bucket index entry is damaged: it is shorter than ${length} bytes`)
  return new IndexItem(key, bytes, from + length, to)
}

/** Returns what a record adds to the sums of its shard. A damaged entry must not prevent its own replacement. */
export function sumsOfRecord(kind: Kind, record: Uint8Array): Sums {
  if (kind === 'm') return { ...NO_SUMS, uploads: 1 }
  if (kind !== 'k' && kind !== 'o') return NO_SUMS
  return unlessMalformed(() => sumsOfEntry(decodeRecord(pb.RgwDirEntry, record, 'an index entry'))) ?? UNMEASURED
}
/** Like `sumsOfRecord`, for an omap key and its value. */
export const sumsOfRow = (shard: Shard, name: string, value: Uint8Array | undefined): Sums =>
  value ? sumsOfRecord(name[0] as Kind, value.subarray(stampLength(shard))) : NO_SUMS

/** Tombstones and abandoned changes end with the time at which they were written, except in hashed shards. */
export const timeValue = ({ env }: StoreContext): Uint8Array => utf8(sortable(env.clock.now()))
export const timeOf = (value: Uint8Array): number => Number(fromUtf8(value.subarray(-sortable(0).length)))
export const encodeTombstone = (context: StoreContext, shard: Shard, stamp: Uint8Array): Uint8Array =>
  shard.step === 0 ? Buffer.concat([stamp, timeValue(context)]) : stamp

/** Converts a value of a hashed shard. */
export function fromHashed(context: StoreContext, shard: Shard, kind: Kind, value: Uint8Array): Uint8Array {
  if (kind === 'm') return value
  if (kind === 'x') return timeValue(context)
  if (kind === 'd') return Buffer.concat([highestStamp(context), timeValue(context)])
  const record = recordOf(shard, new IndexItem('', value)).value
  return Buffer.concat([textStamp(Number(Buffer.from(value.buffer, value.byteOffset, HASHED_STAMP_BYTES).readBigUInt64BE())), record])
}
