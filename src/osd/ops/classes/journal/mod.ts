// The object class `journal`, for images with the feature `journaling` (after Ceph's cls_journal). It uses Ceph's encoding. The header is
// `journal.ID`. Entries are appended to `journal_data.*` objects, of which one set of "splay width" objects is active at a time.
// `append` never pads to whole blocks. Ceph pads once clients older than release 15 are excluded.
import { bytes, s64, struct, u8, u64 } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { nothing, reads, writes } from '../encodings.ts'
import type { Field } from '../fields.ts'
import type { ClassObject, ObjectClass } from '../types.ts'
import { readerMethods } from './readers.ts'
import { journal } from './records.ts'
import { tagMethods } from './tags.ts'

/** EOVERFLOW makes the client advance to the next object set. */
function checkSoftMax({ size }: ClassObject, softMax: number): void {
  if (size >= softMax) fail('EOVERFLOW')
}

async function advance(object: ClassObject, field: Field<number>, set: number): Promise<void> {
  const current = await field.get(object)
  if (set < current) fail('ESTALE')
  if (set > current) await field.set(object, set)
}

export const journalClass: ObjectClass = {
  create: writes(struct({ order: u8, splayWidth: u8, poolId: s64 }), async (object, given) => {
    if (await journal.order.has(object)) fail('EEXIST')
    for (const name of ['order', 'splayWidth', 'poolId'] as const) await journal[name].set(object, given[name])
    for (const name of ['minimumSet', 'activeSet', 'nextTag', 'nextTagClass'] as const) await journal[name].set(object, 0)
  }),
  get_order: reads(nothing, u8, (object) => journal.order.get(object)),
  get_splay_width: reads(nothing, u8, (object) => journal.splayWidth.get(object)),
  get_pool_id: reads(nothing, s64, (object) => journal.poolId.get(object)),

  get_minimum_set: reads(nothing, u64, (object) => journal.minimumSet.get(object)),
  get_active_set: reads(nothing, u64, (object) => journal.activeSet.get(object)),
  set_minimum_set: writes(u64, async (object, set) =>
    set > (await journal.activeSet.get(object)) ? fail('EINVAL') : advance(object, journal.minimumSet, set),
  ),
  set_active_set: writes(u64, async (object, set) =>
    set < (await journal.minimumSet.get(object)) ? fail('EINVAL') : advance(object, journal.activeSet, set),
  ),

  guard_append: writes(u64, async (object, softMax) => (object.exists ? checkSoftMax(object, softMax) : undefined)),
  append: writes(struct({ softMax: u64, data: bytes }), async (object, { softMax, data }) => {
    checkSoftMax(object, softMax)
    await object.write(data, object.size)
  }),

  ...readerMethods,
  ...tagMethods,
}
