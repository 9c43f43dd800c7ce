// Format 1 images. The header is the data of `NAME.rbd`, and clients write all of it except the snapshots. It consists of a fixed part, the
// id and size of each snapshot (newest first), and the NUL-terminated snapshot names.
import { decodeName, nameBytes } from '../../../../base/mod.ts'
import {
  BadEncoding,
  bits64,
  type Codec,
  encode,
  list,
  Reader,
  raw,
  str,
  struct,
  u32,
  u64,
  type Value,
} from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { decodeOr, nothing, reads, writes } from '../encodings.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { header } from './keys.ts'

const FIXED_BYTES = 112
const fixedPart = struct({ layout: raw(80), size: bits64, seq: u64, count: u32, reserved: u32, nameBytes: u64 })

interface OldSnap {
  readonly id: number
  readonly size: bigint
  readonly name: string
}
type OldHeader = Value<typeof fixedPart> & { readonly snaps: readonly OldSnap[] }

const oldHeader: Codec<OldHeader> = {
  absent: { ...fixedPart.absent, snaps: [] },
  read(reader) {
    const fixed = fixedPart.read(reader)
    const numbers = new Reader(reader.raw(16 * fixed.count))
    const names = decodeName(reader.raw(fixed.nameBytes)).split('\0', fixed.count)
    if (names.length < fixed.count) throw new BadEncoding('the header of the format 1 image is damaged: a snapshot has no name')
    return { ...fixed, snaps: names.map((name) => ({ id: numbers.u64(), size: numbers.bits64(), name })) }
  },
  write(writer, { snaps, ...fixed }) {
    const names = nameBytes(snaps.map(({ name }) => `${name}\0`).join(''))
    fixedPart.write(writer, { ...fixed, count: snaps.length, nameBytes: names.length })
    for (const { id, size } of snaps) writer.u64(id).bits64(size)
    writer.raw(names)
  },
}

/** A format 2 header has no data. */
export const isOldHeader = (object: ClassObject): boolean => object.size >= FIXED_BYTES

export async function readOldHeader(object: ClassObject): Promise<OldHeader> {
  const data = await object.read(0, Math.max(object.size, FIXED_BYTES))
  return data.length < FIXED_BYTES ? fail('EINVAL') : decodeOr('EIO', oldHeader, data)
}
const store = (object: ClassObject, image: OldHeader): Promise<void> => object.writeFull(encode(oldHeader, image))

function checkNewName({ snaps }: OldHeader, name: string): void {
  if (name.includes('\0')) fail('EINVAL')
  if (snaps.some((snap) => snap.name === name)) fail('EEXIST')
}

export const oldFormatMethods: ObjectClass = {
  snap_list: reads(nothing, struct({ seq: u64, snaps: list(struct({ id: u64, size: bits64, name: str })) }), readOldHeader),

  snap_add: writes(struct({ name: str, id: u64 }), async (object, { name, id }) => {
    const image = await readOldHeader(object)
    if (id < image.seq) fail('ESTALE')
    if (image.snaps.length >= (await header.snapLimit.orDefault(object))) fail('EDQUOT')
    checkNewName(image, name)
    await store(object, { ...image, seq: id, snaps: [{ id, size: image.size, name }, ...image.snaps] })
  }),

  snap_remove: writes(str, async (object, name) => {
    const image = await readOldHeader(object)
    const snaps = image.snaps.filter((snap) => snap.name !== name)
    if (snaps.length === image.snaps.length) fail('ENOENT')
    await store(object, { ...image, snaps })
  }),

  snap_rename: writes(struct({ id: u64, name: str }), async (object, { id, name }) => {
    const image = await readOldHeader(object)
    checkNewName(image, name)
    const renamed = image.snaps.find((snap) => snap.id === id) ?? fail('ENOENT')
    await store(object, { ...image, snaps: image.snaps.map((snap) => (snap === renamed ? { ...snap, name } : snap)) })
  }),
}
