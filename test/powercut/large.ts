// The content of large objects. An object is written whole and then edited in place, so its content at a version follows from all edits so far.
import { SimRandom } from '../../src/env/sim/mod.ts'

const MIB = 1 << 20
const BLOCK = 4096
const SECTOR = 512
/** A key is written whole in every fifth version, after the version that removes it. */
export const VERSIONS_PER_LIFE = 5

export type Edit =
  | { readonly kind: 'whole'; readonly data: Buffer }
  | { readonly kind: 'write'; readonly offset: number; readonly data: Buffer }
  | { readonly kind: 'truncate'; readonly size: number }

/** Every sector names its key, its version and its offset, so a stale or misplaced sector never passes for the right one. */
function sectorsOf(key: string, version: number, bytes: number): Buffer {
  const data = Buffer.alloc(bytes, `${key} ${version} `.padEnd(64, '.'))
  for (let at = SECTOR - 4; at + 4 <= bytes; at += SECTOR) data.writeUInt32LE(at, at)
  return data
}

/** @param size of the object before the edit. */
function chooseEdit(key: string, version: number, size: number): Edit {
  const random = new SimRandom(version, key)
  const write = (offset: number, bytes: number): Edit => ({ kind: 'write', offset, data: sectorsOf(key, version, bytes) })
  const anyBlock = (): number => BLOCK * random.below(Math.floor(size / BLOCK))
  if (version % VERSIONS_PER_LIFE === 0) {
    return { kind: 'whole', data: sectorsOf(key, version, random.pick([1, 2, 4, 4, 8, 16]) * MIB - random.pick([0, 0, 1, 6000])) }
  }
  // Small writes go through the log, and later over blocks that a large write has just placed.
  const small = (): Edit => write(anyBlock(), BLOCK * (1 + random.below(8)))
  const edits: (() => Edit)[] = [
    small,
    small,
    () => write(anyBlock(), (1 + random.below(4)) * MIB),
    () => write(random.below(size), MIB / 2 + random.below(MIB)),
    () => write(size, MIB / 2 + random.below(MIB)),
    () => ({ kind: 'truncate', size: BLOCK + random.below(size - BLOCK) }),
  ]
  return random.pick(edits)()
}

/** The edit that makes a version, and the object's content after it. */
export function largeVersion(key: string, version: number): { edit: Edit; content: Buffer } {
  const before = version % VERSIONS_PER_LIFE === 0 ? Buffer.alloc(0) : largeVersion(key, version - 1).content
  const edit = chooseEdit(key, version, before.length)
  if (edit.kind === 'whole') return { edit, content: edit.data }
  if (edit.kind === 'truncate') return { edit, content: before.subarray(0, edit.size) }
  const content = Buffer.concat([before], Math.max(before.length, edit.offset + edit.data.length))
  edit.data.copy(content, edit.offset)
  return { edit, content }
}

/** S3's smallest part. A larger object of the versioned bucket is uploaded in two parts if its version is odd. */
export const PART_BYTES = 5 * MIB
export const versionedContent = (key: string, version: number): Buffer =>
  sectorsOf(key, version, (version % 2 === 1 ? 6 : new SimRandom(version, key).pick([1, 4, 9])) * MIB + version)
