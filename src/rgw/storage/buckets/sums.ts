// The sums that an index shard or a history stores about its own records, so that readers need not list them.
//
// A write that keeps the sums right also seals them: it gives the object a modification time in January 1970, which the sums name. Any
// other write, such as that of an earlier release, sets the current time, and thus invalidates the sums in the same operation.
import { pb } from '../../../../proto/mod.ts'
import { unlessMalformed } from '../../../base/mod.ts'
import type { WriteLink } from '../../../librados/contract/write-link.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../common/rados.ts'
import type { StoreContext } from './context.ts'
import { decodeRecord, encodeRecord } from './layout.ts'

export type Sums = Readonly<Omit<pb.RgwTotals, 'v' | 'compat' | 'sealedMs'>>

const TOTALS_XATTR = 'user.rgw.totals'
/** The time of a seal varies, because backups and migrations use it to tell the states of an object apart. */
const SEAL_PERIOD_MS = 1e9
const BLOCK = 4096

export const NO_SUMS: Sums = {
  objects: 0,
  size: 0,
  roundedSize: 0,
  markers: 0,
  currentObjects: 0,
  currentSize: 0,
  uploads: 0,
  unmeasured: 0,
}
export const UNMEASURED: Sums = { ...NO_SUMS, unmeasured: 1 }

export const roundedUp = (size: number): number => Math.ceil(size / BLOCK) * BLOCK

export const addSums = (a: Sums, b: Sums, sign: 1 | -1 = 1): Sums => ({
  objects: a.objects + sign * b.objects,
  size: a.size + sign * b.size,
  roundedSize: a.roundedSize + sign * b.roundedSize,
  markers: a.markers + sign * b.markers,
  currentObjects: a.currentObjects + sign * b.currentObjects,
  currentSize: a.currentSize + sign * b.currentSize,
  uploads: a.uploads + sign * b.uploads,
  unmeasured: a.unmeasured + sign * b.unmeasured,
})
export const sumOver = <T>(items: readonly T[], sumsOf: (item: T) => Sums): Sums =>
  items.reduce((sums, item) => addSums(sums, sumsOf(item)), NO_SUMS)
export const areSameSums = (a: Sums, b: Sums): boolean => Object.values(addSums(a, b, -1)).every((value) => value === 0)
/** Sums can fall below zero only if they were wrong before. */
export const ifPossible = (sums: Sums): Sums | undefined => (Object.values(sums).every((value) => value >= 0) ? sums : undefined)

export function sumsOfVersion({ marker, entry }: pb.RgwVersion.$Properties): Sums {
  const size = entry?.size ?? 0
  return marker ? { ...NO_SUMS, markers: 1 } : { ...NO_SUMS, objects: 1, size, roundedSize: roundedUp(size) }
}

/** Returns what the index entry of a key adds to its shard. */
export function sumsOfEntry(entry: pb.RgwDirEntry.$Properties | undefined): Sums {
  if (!entry) return NO_SUMS
  const all = entry.more ? (entry.history as Sums | null | undefined) : sumsOfVersion({ marker: entry.marker, entry })
  if (!all) return UNMEASURED
  return entry.marker ? all : { ...all, currentObjects: 1, currentSize: entry.size ?? 0 }
}

/** Returns an object's sums, if they are valid. Both arguments must come from one read. */
export function sealedSums({ mtime }: { readonly mtime: Date }, xattrs: ReadonlyMap<string, Uint8Array>): Sums | undefined {
  const bytes = xattrs.get(TOTALS_XATTR)
  const record = bytes && unlessMalformed(() => decodeRecord(pb.RgwTotals, bytes, 'the totals'))
  return record?.sealedMs === mtime.getTime() ? addSums(NO_SUMS, record) : undefined
}

/** Writes an object of the index pool. @param sums its sums afterwards, for which `build` must guard it. Undefined invalidates them. */
export function writeSealed(
  { env, pools }: StoreContext,
  oid: string,
  sums: Sums | undefined,
  build: (op: WriteOp) => unknown,
  options: Partial<typeof EVEN_IF_FULL> & { readonly link?: WriteLink | undefined } = EVEN_IF_FULL,
): Promise<{ readonly version: number }> {
  if (!sums) return pools.index.operate(oid, build, options)
  const sealedMs = 1 + (Math.floor(env.clock.now()) % SEAL_PERIOD_MS)
  const seal = (op: WriteOp): void => {
    build(op)
    op.setXattr(TOTALS_XATTR, encodeRecord(pb.RgwTotals, { ...sums, sealedMs }))
  }
  return pools.index.operate(oid, seal, { ...options, mtime: new Date(sealedMs) })
}

/** Discards an object's sums, so that it is counted again. @throws RadosError ENOENT. */
export const unseal = (context: StoreContext, oid: string): Promise<unknown> =>
  writeSealed(context, oid, undefined, (op) => op.assertExists().setXattr(TOTALS_XATTR, ''))
