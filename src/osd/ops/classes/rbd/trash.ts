// Trashed images, in `rbd_trash`.
import { map, str, struct, trashSpec, u8 } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { reads, writes } from '../encodings.ts'
import { listRange, Table } from '../fields.ts'
import type { ObjectClass } from '../types.ts'
import { checkId } from './ids.ts'
import { creating } from './prepared.ts'

const trash = new Table('id_', trashSpec)

export const trashMethods: ObjectClass = {
  trash_get: reads(str, trashSpec, (object, id) => trash.at(id).get(object)),
  trash_list: reads(listRange, map(str, trashSpec), (object, range) => trash.list(object, range)),

  trash_add: creating(
    writes(struct({ id: str, spec: trashSpec }), async (object, { id, spec }) => {
      checkId(object, id)
      if (await trash.at(id).has(object)) fail('EEXIST')
      await trash.at(id).set(object, spec)
    }),
  ),

  trash_remove: writes(str, async (object, id) => {
    if (!(await trash.at(id).has(object))) fail('ENOENT')
    await trash.at(id).remove(object)
  }),

  // A compare-and-set that arbitrates between restoring and removing an image.
  trash_state_set: writes(struct({ id: str, state: u8, expected: u8 }), async (object, { id, state, expected }) => {
    const spec = await trash.at(id).get(object)
    if (spec.state === expected) await trash.at(id).set(object, { ...spec, state })
    else if (spec.state !== state) fail('ESTALE')
  }),
}
