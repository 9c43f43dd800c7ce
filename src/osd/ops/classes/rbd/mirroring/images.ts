// The mirrored images of a pool. `rbd_mirror_leader` also lists the mirroring daemons and the assignment of images to them.
import { bytes, list, map, pair, section, str, struct, time } from '../../../../../ceph/encoding/mod.ts'
import { fail } from '../../../result.ts'
import { nothing, reads, writes } from '../../encodings.ts'
import { listRange, Table } from '../../fields.ts'
import type { ObjectClass } from '../../types.ts'
import { imageIdsByGlobalId, MirrorState, mirroredImages, mirrorImage } from './records.ts'
import { removeReports } from './status.ts'

const daemons = new Table('instance_', nothing)
const assignment = section(1, 1, { daemon: str, time, data: bytes })
const assignments = new Table('image_map_', assignment)

export const mirrorImageMethods: ObjectClass = {
  mirror_image_get: reads(str, mirrorImage, (object, id) => mirroredImages.at(id).get(object)),
  mirror_image_get_image_id: reads(str, str, (object, globalId) => imageIdsByGlobalId.at(globalId).get(object)),
  mirror_image_list: reads(listRange, map(str, struct({ globalId: str })), (object, range) => mirroredImages.list(object, range)),

  mirror_image_set: writes(struct({ id: str, image: mirrorImage }), async (object, { id, image }) => {
    const old = await mirroredImages.at(id).find(object)
    const back = imageIdsByGlobalId.at(image.globalId)
    if (old && old.globalId !== image.globalId) fail('EINVAL')
    if (!old && (await back.has(object))) fail('EEXIST')
    if (!old && image.state === MirrorState.disabling) fail('ENOENT')
    await mirroredImages.at(id).set(object, image)
    await back.set(object, id)
  }),

  mirror_image_remove: writes(str, async (object, id) => {
    const { globalId, state } = await mirroredImages.at(id).get(object)
    if (state !== MirrorState.disabling) fail('EBUSY')
    await mirroredImages.at(id).remove(object)
    await imageIdsByGlobalId.at(globalId).remove(object)
    await removeReports(object, globalId)
  }),

  mirror_instances_list: reads(nothing, list(str), (object) => daemons.names(object)),
  mirror_instances_add: writes(str, (object, id) => daemons.at(id).set(object)),
  mirror_instances_remove: writes(str, (object, id) => daemons.at(id).remove(object)),

  mirror_image_map_list: reads(listRange, map(str, assignment), (object, range) => assignments.list(object, range)),
  mirror_image_map_update: writes(pair(str, assignment), (object, [globalId, given]) => assignments.at(globalId).set(object, given)),
  mirror_image_map_remove: writes(str, (object, globalId) => assignments.at(globalId).discard(object)),
}
