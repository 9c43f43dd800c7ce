// Calls of the class `rbd`.
import { EMPTY_BYTES } from '../../../../../src/base/mod.ts'
import type { ClassGenerator } from '../../types.ts'
import { draw, inputsOf } from '../shapes.ts'
import { differences } from './differences.ts'
import { INPUTS } from './inputs.ts'
import { output, stored } from './neutral.ts'
import { SUBJECTS } from './subjects.ts'

const cls = 'rbd'

export const rbd: ClassGenerator = {
  cls,
  histories: 420,
  begin(random) {
    const { setup, methods, plain } = random.pick(Object.values(SUBJECTS))
    const names = methods.trim().split(/\s+/)
    return {
      inputs: inputsOf(INPUTS, random),
      next: () => random.pick(names),
      setup: setup.map((step) => ('op' in step ? step : { cls, method: step[0], input: draw(step[1], random) })),
      ...(plain && { plain: () => random.pick(plain) }),
      removes: ['sparsify'],
      probes: names.includes('mirror_peer_ping') ? [{ cls, method: 'mirror_peer_list', input: EMPTY_BYTES }] : [],
    }
  },
  output,
  stored,
  usesData: `snap_add snap_remove snap_rename snap_list snapshot_set_limit migration_set migration_set_state migration_get migration_remove
    sparsify get_id object_map_resize object_map_update object_map_load object_map_snap_add object_map_snap_remove`.split(/\s+/),
  writesData: ['copyup', 'sparse_copyup', 'set_id', 'object_map_save'],
  listsKeys: ['get_snapcontext', 'snapshot_set_limit', 'mirror_image_status_remove'],
  differences,
}
