// The ids of images and groups. `rbd_id.NAME` holds the id of an image.
import { decode, encode, str, uuid } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { decodeOr, nothing, reads, writes } from '../encodings.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { preparedBy } from './prepared.ts'

/** Ceph clients may use only letters and digits. Native clients may use any text. */
export function checkId({ caller }: ClassObject, id: string): void {
  if (id === '' || (caller.speaksCeph && /[^0-9A-Za-z]/.test(id))) fail('EINVAL')
}

export const drawUuid = (object: ClassObject): string => decode(uuid, object.randomBytes(16))

export const idMethods: ObjectClass = {
  get_id: reads(nothing, str, async (object) =>
    object.size === 0 ? fail('ENOENT') : decodeOr('EIO', str, await object.read(0, object.size)),
  ),

  set_id: preparedBy(
    ({ exists }) => exists || fail('ENOENT'),
    writes(str, async (object, id) => {
      checkId(object, id)
      if (object.size > 0) fail('EEXIST')
      await object.writeFull(encode(str, id))
    }),
  ),
}
