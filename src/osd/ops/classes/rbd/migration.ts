// Live migration. The headers of the source and the destination refer to each other, and carry a mark that locks out older clients. The
// mark is a feature bit in format 2, and a different first line in format 1.
import { decodeName, utf8 } from '../../../../base/mod.ts'
import { bits64, bool, map, s64, section, since, str, struct, u8, type Value } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { nothing, reads, writes } from '../encodings.ts'
import { Field } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { hasFeature, switchFeature } from './features.ts'
import { header } from './keys.ts'

const Role = { source: 1, destination: 2 } as const
const OLD_LINE = { plain: '<<< Rados Block Device Image >>>\n\0', marked: '<<< Migrating RBD Image      >>>\n\0' }

const fields = {
  role: u8,
  poolId: s64,
  namespace: str,
  imageName: str,
  imageId: str,
  snapIds: map(bits64, bits64),
  overlap: bits64,
  flatten: bool,
  mirroring: bool,
  state: u8,
  description: str,
  mirrorMode: since(2, u8),
  externalSource: since(3, str),
}
const [internal, external] = [section(3, 1, fields), section(3, 3, fields)]
/** A spec with an external source gets compat version 3, because older readers cannot use it. */
const spec: typeof internal = { ...internal, write: (writer, value) => (value.externalSource ? external : internal).write(writer, value) }
const migration = new Field('migration', spec)

/** Fails with ENXIO if the object is not an image header. */
async function markOf(object: ClassObject): Promise<{ isOld: boolean; isMarked: boolean }> {
  if (await header.features.has(object)) return { isOld: false, isMarked: await hasFeature(object, 'migrating') }
  const line = decodeName(await object.read(0, OLD_LINE.plain.length))
  if (line !== OLD_LINE.plain && line !== OLD_LINE.marked) fail('ENXIO')
  return { isOld: true, isMarked: line === OLD_LINE.marked }
}
const setMark = (object: ClassObject, isOld: boolean, on: boolean): Promise<void> =>
  isOld ? object.write(utf8(on ? OLD_LINE.marked : OLD_LINE.plain), 0) : switchFeature(object, 'migrating', on)

const load = async (object: ClassObject): Promise<Value<typeof spec>> =>
  (await markOf(object)).isMarked ? migration.get(object) : fail('EINVAL')

export const migrationMethods: ObjectClass = {
  migration_get: reads(nothing, spec, load),

  migration_set: writes(spec, async (object, given) => {
    if (await migration.has(object)) fail('EEXIST')
    const { isOld, isMarked } = await markOf(object)
    // A destination already has its mark from its creation.
    if (isMarked && (isOld || given.role !== Role.destination)) fail('EEXIST')
    if (isOld && given.role !== Role.source) fail('EINVAL')
    await setMark(object, isOld, true)
    await migration.set(object, given)
  }),

  migration_set_state: writes(struct({ state: u8, description: str }), async (object, change) =>
    migration.set(object, { ...(await load(object)), ...change }),
  ),

  migration_remove: writes(nothing, async (object) => {
    await migration.discard(object)
    const { isOld, isMarked } = await markOf(object)
    if (isOld && !isMarked) fail('EINVAL')
    await setMark(object, isOld, false)
  }),
}
