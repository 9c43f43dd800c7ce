// The object class `rgw`: two-phase updates of a bucket index (after Ceph's cls_rgw). Only programs of earlier releases call it.
// The omap of their index shards has this layout:
//   k KEY               an entry, prefixed with the version of its head object (eight bytes, big-endian)
//   p KEY NUL TAG       a pending operation
//   m KEY NUL UPLOAD    a multipart upload
//   d KEY               the version at which the key was deleted
//   o KEY               like `k KEY`, for a key whose newest version is a delete marker
// An entry changes only to a newer version, so completions may arrive in any order.
import { pb } from '../../../../proto/mod.ts'
import { compareUtf8, EMPTY_BYTES } from '../../../base/mod.ts'
import { fail } from '../result.ts'
import { type ClassObject, decodeInput, type ObjectClass } from './types.ts'

const VERSION_BYTES = 8
const LIST_MAX = 1000
const entryKey = (key: string): string => `k${key}`
const pendingKey = (key: string, tag: string): string => `p${key}\0${tag}`
const tombstoneKey = (key: string): string => `d${key}`

const versionIn = (value: Uint8Array | undefined): bigint =>
  value && value.length >= VERSION_BYTES ? Buffer.from(value.buffer, value.byteOffset, VERSION_BYTES).readBigUInt64BE() : -1n
function versionBytes(version: number): Uint8Array {
  const bytes = Buffer.alloc(VERSION_BYTES)
  bytes.writeBigUInt64BE(BigInt(version))
  return bytes
}

async function prepare(object: ClassObject, input: Uint8Array): Promise<void> {
  const { key, tag, value } = decodeInput(pb.RgwPrepareOp, input)
  if (key === '' || tag === '' || tag.includes('\0')) fail('EINVAL')
  await object.omapSet([[pendingKey(key, tag), value]])
}

/** Completes a pending operation. Its result is recorded unless the index has a newer version. */
async function complete(object: ClassObject, input: Uint8Array): Promise<void> {
  const { key, tag, kind, version, entry } = decodeInput(pb.RgwCompleteOp, input)
  if (key === '' || tag === '' || kind > 2) fail('EINVAL')
  if (!object.exists) fail('ENOENT')
  await object.omapRm([pendingKey(key, tag)])
  if (kind === 0) return
  const known = [await object.omapValue(entryKey(key)), await object.omapValue(tombstoneKey(key))].map(versionIn)
  if (known.some((one) => one >= BigInt(version))) return
  if (kind === 1) {
    await object.omapSet([[entryKey(key), Buffer.concat([versionBytes(version), entry])]])
    await object.omapRm([tombstoneKey(key)])
  } else {
    await object.omapRm([entryKey(key)])
    await object.omapSet([[tombstoneKey(key), versionBytes(version)]])
  }
}

/** The minimum page size, and the maximum number of pages that one call reads. */
const PAGE_MIN = 8
const PAGES_MAX = 200
const LAST_CHARACTER = '\u{10ffff}'

/** Lists entries in key order. With a delimiter, only the first key of each common prefix is returned, and the rest are skipped. */
async function list(object: ClassObject, input: Uint8Array, kind: 'k' | 'm' | 'o'): Promise<Uint8Array> {
  const { prefix, marker, max, delimiter } = decodeInput(pb.RgwListOp, input)
  if (!object.exists) fail('ENOENT')
  const limit = max === 0 ? LIST_MAX : Math.min(max, LIST_MAX)
  const folderOf = (key: string): string | undefined => {
    const end = kind === 'm' ? key.lastIndexOf('\0') : -1
    const at = delimiter === '' ? -1 : (end < 0 ? key : key.slice(0, end)).indexOf(delimiter, prefix.length)
    return at < 0 ? undefined : key.slice(0, at + delimiter.length)
  }
  const found: { key: string; value: Uint8Array }[] = []
  let after = marker === '' ? '' : kind + marker
  let folder = marker.startsWith(prefix) ? folderOf(marker) : undefined
  let size = delimiter === '' ? limit : PAGE_MIN
  let more = true
  // The number of skipped keys at the end of the last page. If one common prefix fills much of a page, the next read seeks past it.
  let passed = size
  for (let pages = 0; more && found.length < limit && pages < PAGES_MAX; pages++) {
    if (folder !== undefined && passed >= size / 2) {
      const behind = kind + folder + LAST_CHARACTER
      if (compareUtf8(behind, after) > 0) after = behind
      size = PAGE_MIN
    } else if (pages > 0) size = Math.min(2 * size, LIST_MAX)
    passed = 0
    const page = await object.omapPage({ after, prefix: kind + prefix, max: size })
    more = page.more
    for (const [name, value] of page.pairs) {
      const key = name.slice(1)
      if (folder !== undefined && key.startsWith(folder)) passed++
      else if (found.length === limit) {
        more = true
        break
      } else {
        found.push({ key, value })
        folder = folderOf(key)
        passed = 0
      }
      after = name
    }
  }
  const entries = found.map(({ key, value }) =>
    kind === 'm'
      ? { key, version: 0, entry: value }
      : { key, version: Number(versionIn(value)), entry: value.length > VERSION_BYTES ? value.subarray(VERSION_BYTES) : EMPTY_BYTES },
  )
  return pb.RgwListReply.encode({ entries, truncated: more })
}

export const rgwClass: ObjectClass = {
  bucket_init_index: { write: true, run: (object) => object.create(false) },
  bucket_prepare_op: { write: true, run: prepare },
  bucket_complete_op: { write: true, run: complete },
  bucket_list: { write: false, run: (object, input) => list(object, input, 'k') },
  /** Keys whose newest version is a delete marker. */
  bucket_list_markers: { write: false, run: (object, input) => list(object, input, 'o') },
  /** Multipart uploads in progress. The keys are KEY NUL UPLOAD. */
  bucket_list_uploads: { write: false, run: (object, input) => list(object, input, 'm') },
}
