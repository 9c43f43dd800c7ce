// The scrub map: a member's replicas of a range of objects, read directly from its store. Read errors are recorded rather than thrown,
// because they are what a scrub looks for.
import type { pb } from '../../../proto/mod.ts'
import { isExpected } from '../../base/mod.ts'
import type { ObjectStore } from '../../store/types.ts'
import {
  compareObjects,
  Digest,
  decodeObjectInfo,
  digestOf,
  OBJECT_INFO_ATTR,
  type ObjectKey,
  objectFromPb,
  type ScrubCopy,
} from '../core/mod.ts'
import { isMember } from '../disk/pg-store.ts'
import { ShardDigest } from '../ec/digest.ts'

/** The objects after `after` up to and including `until`, with their clones. An undefined bound is open. */
export interface ScrubRange {
  readonly after: ObjectKey | undefined
  readonly until: ObjectKey | undefined
}
export const isInRange = (oid: ObjectKey, { after, until }: ScrubRange): boolean =>
  (!after || compareObjects(oid, after) > 0) && (!until || compareObjects(oid, until) <= 0)

export interface ScanOptions {
  readonly deep: boolean
  readonly strideBytes: number
  /** Whether the objects are erasure-coded shards, which use ShardDigest. */
  readonly coded: boolean
  /** Returns false once the map is no longer needed. */
  wanted(): boolean
}
type ScrubEntry = pb.ScrubObject.$Properties

const LIST_MAX = 128
const OMAP_PAGE_MAX = 1000

const isDamage = (error: unknown): boolean => isExpected(error, 'EIO')
/** Returns undefined if the read fails because the data is damaged. */
async function readable<T>(read: Promise<T>): Promise<{ value: T } | undefined> {
  try {
    return { value: await read }
  } catch (error) {
    if (isDamage(error)) return undefined
    throw error
  }
}

/** Yields the heads and clones in the range, in listing order. */
async function* membersOf(store: ObjectStore, cid: string, range: ScrubRange): AsyncGenerator<ObjectKey> {
  for (let after = range.after; ; ) {
    const page = await store.listObjects(cid, after ? { after, max: LIST_MAX } : { max: LIST_MAX })
    for (const oid of page.objects) {
      if (range.until && compareObjects(oid, range.until) > 0) return
      if (isMember(oid)) yield oid
    }
    after = page.objects.at(-1)
    if (page.end || !after) return
  }
}

/** Selects the next chunk after `after`. It has at least one object with its clones, and ends at `heads` objects or `bytes` bytes. */
export async function selectRange(
  store: ObjectStore,
  cid: string,
  after: ObjectKey | undefined,
  heads: number,
  bytes: number,
): Promise<{ range: ScrubRange; heads: ObjectKey[] }> {
  const found: ObjectKey[] = []
  let size = 0
  for await (const oid of membersOf(store, cid, { after, until: undefined })) {
    size += (await readable(store.stat(cid, oid)))?.value?.size ?? 0
    if (oid.snap !== 0) continue
    found.push(oid)
    if (found.length >= heads || size >= bytes) return { range: { after, until: oid }, heads: found }
  }
  return { range: { after, until: undefined }, heads: found }
}

/** Returns undefined if the map is no longer needed. @throws SepiolaError if the store cannot be listed. */
export async function buildScrubMap(
  store: ObjectStore,
  cid: string,
  range: ScrubRange,
  look: ScanOptions,
): Promise<ScrubEntry[] | undefined> {
  const objects: ScrubEntry[] = []
  for await (const oid of membersOf(store, cid, range)) {
    if (!look.wanted()) return undefined
    const found = await unlessDeleted(scanObject(store, cid, oid, look))
    if (found) objects.push(found)
  }
  return look.wanted() ? objects : undefined
}

/** Builds a scrub map of single objects. */
export async function scanObjects(store: ObjectStore, cid: string, oids: readonly ObjectKey[], look: ScanOptions): Promise<ScrubEntry[]> {
  const objects: ScrubEntry[] = []
  for (const oid of oids) {
    const stat = await readable(store.stat(cid, oid))
    const found = !stat || stat.value ? await unlessDeleted(scanObject(store, cid, oid, look)) : undefined
    if (found) objects.push(found)
  }
  return objects
}

/** Locked objects do not change during a scrub. However, a member may still be scanning a preempted chunk, whose objects can be deleted. */
async function unlessDeleted<T>(look: Promise<T>): Promise<T | undefined> {
  try {
    return await look
  } catch (error) {
    if (isExpected(error, 'ENOENT')) return undefined
    throw error
  }
}

async function scanObject(store: ObjectStore, cid: string, oid: ObjectKey, look: ScanOptions): Promise<ScrubEntry> {
  const stat = await readable(store.stat(cid, oid))
  const attrs = stat && (await readable(store.getAttrs(cid, oid)))
  if (!attrs) return { oid, statError: true, size: stat?.value?.size ?? 0, readError: look.deep }
  const size = stat.value?.size ?? 0
  const object: ScrubEntry = {
    oid,
    size,
    record: attrs.value.get(OBJECT_INFO_ATTR) ?? new Uint8Array(0),
    attrs: [...attrs.value].filter(([name]) => name !== OBJECT_INFO_ATTR).map(([name, value]) => ({ name, digest: digestOf(value) })),
  }
  if (!look.deep) return object
  const data = await readable(digestOfData(store, cid, oid, size, look))
  const omap = await readable(scanOmap(store, cid, oid, look))
  return {
    ...object,
    readError: !data || !omap,
    ...(data ? { dataDigest: data.value } : {}),
    ...omap?.value,
  }
}

async function digestOfData(store: ObjectStore, cid: string, oid: ObjectKey, size: number, look: ScanOptions): Promise<number> {
  const digest = look.coded ? new ShardDigest() : new Digest()
  for (let at = 0; at < size && look.wanted(); at += look.strideBytes) {
    digest.update(await store.read(cid, oid, at, Math.min(look.strideBytes, size - at)))
  }
  return digest.value
}
async function scanOmap(
  store: ObjectStore,
  cid: string,
  oid: ObjectKey,
  look: ScanOptions,
): Promise<{ omapDigest: number; omapBytes: number; omapKeys: number }> {
  const digest = new Digest()
  const header = (await store.omapHeader(cid, oid)) ?? new Uint8Array(0)
  digest.updateField(header)
  let omapBytes = header.length
  let omapKeys = 0
  for (let after: string | undefined; look.wanted(); ) {
    const page = await store.omapRange(cid, oid, { ...(after === undefined ? {} : { after }), max: OMAP_PAGE_MAX })
    for (const [key, value] of page.pairs) {
      digest.updateField(key)
      digest.updateField(value)
      omapBytes += key.length + value.length
    }
    omapKeys += page.pairs.length
    after = page.pairs.at(-1)?.[0]
    if (!page.more || after === undefined) break
  }
  return { omapDigest: digest.value, omapBytes, omapKeys }
}

/** @throws SepiolaError EINVAL for an object without a name. */
export function copyFromPb(p: ScrubEntry): ScrubCopy {
  const record = p.record ?? new Uint8Array(0)
  const digest = (value: number | null | undefined): number | undefined => (typeof value === 'number' ? value >>> 0 : undefined)
  return {
    oid: objectFromPb(p.oid),
    size: p.size ?? 0,
    record: recordOf(record),
    recordDigest: digestOf(record),
    attrs: new Map((p.attrs ?? []).map((attr) => [attr.name ?? '', (attr.digest ?? 0) >>> 0])),
    dataDigest: digest(p.dataDigest),
    omapDigest: digest(p.omapDigest),
    omapBytes: p.omapBytes ?? 0,
    omapKeys: p.omapKeys ?? 0,
    statError: p.statError ?? false,
    readError: p.readError ?? false,
  }
}
function recordOf(bytes: Uint8Array): ScrubCopy['record'] {
  if (bytes.length === 0) return 'missing'
  try {
    return decodeObjectInfo(bytes)
  } catch (error) {
    if (isDamage(error)) return 'corrupted'
    throw error
  }
}
