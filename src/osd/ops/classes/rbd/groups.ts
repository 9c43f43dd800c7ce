// Groups of images that are snapshotted together. `rbd_group_header.ID` lists members and snapshots; a member's header names its group.
import { groupSpec, list, s64, section, str, struct, u8, u64, type Value } from '../../../../ceph/encoding/mod.ts'
import { fail } from '../../result.ts'
import { nothing, reads, writes } from '../encodings.ts'
import { Field, hex16, Table } from '../fields.ts'
import type { ObjectClass } from '../types.ts'
import { switchOpFeature } from './features.ts'

const member = section(1, 1, { imageId: str, poolId: s64 })
const membership = section(1, 1, { member, state: u8 })
type Member = Value<typeof member>
/** The state of each member, keyed by POOLHEX16_IMAGEID. */
const members = new Table('image_', u8)
const keyOf = ({ poolId, imageId }: Member): string => `${hex16(poolId)}_${imageId}`
/** Ceph gives a member without a pool the empty key, which no listing includes. */
const stateOf = (given: Member): Field<number> => (given.poolId === -1 ? new Field('', u8) : members.at(keyOf(given)))
const memberOf = (key: string): Member => ({ poolId: Number.parseInt(key, 16), imageId: key.slice(key.indexOf('_') + 1) })

const groupOfImage = new Field('rbd_group_ref', groupSpec)
const isSame = (a: Value<typeof groupSpec>, b: Value<typeof groupSpec>): boolean => a.poolId === b.poolId && a.groupId === b.groupId

const INCOMPLETE = 0
const groupSnap = section(1, 1, { id: str, name: str, state: u8, images: list(section(1, 1, { poolId: s64, imageId: str, snapId: s64 })) })
const groupSnaps = new Table('snapshot_', groupSnap)

export const groupMethods: ObjectClass = {
  group_image_list: reads(struct({ after: member, max: u64 }), list(membership), async (object, { after, max }) => {
    // Unlike other listings, this one reads the object even if no entry is requested.
    const found = await members.list(object, { after: after.poolId === -1 ? '' : keyOf(after), max: max || 1 })
    return found.slice(0, max).map(([key, state]) => ({ member: memberOf(key), state }))
  }),
  group_image_set: writes(membership, (object, given) => stateOf(given.member).set(object, given.state)),
  group_image_remove: writes(member, (object, given) => stateOf(given).remove(object)),

  image_group_get: reads(nothing, groupSpec, (object) => groupOfImage.orDefault(object)),

  image_group_add: writes(groupSpec, async (object, group) => {
    const known = await groupOfImage.find(object)
    if (known) return isSame(known, group) ? undefined : fail('EEXIST')
    await switchOpFeature(object, 'group', true)
    await groupOfImage.set(object, group)
  }),

  image_group_remove: writes(groupSpec, async (object, group) => {
    if (!isSame(await groupOfImage.get(object), group)) fail('EBADF')
    await groupOfImage.remove(object)
    await switchOpFeature(object, 'group', false)
  }),

  group_snap_get_by_id: reads(str, groupSnap, (object, id) => groupSnaps.at(id).get(object)),
  group_snap_list: reads(struct({ after: groupSnap, max: u64 }), list(groupSnap), async (object, { after, max }) =>
    object.exists && !object.isReadable ? [] : groupSnaps.values(object, { after: after.id, max }),
  ),

  // A snapshot is recorded once as incomplete, and updated when all member images have their snapshots.
  group_snap_set: writes(groupSnap, async (object, snap) => {
    if (snap.id === '' || snap.name === '') fail('EINVAL')
    const known = object.isListable ? await groupSnaps.values(object) : []
    if (known.some(({ id, name }) => (id === snap.id ? snap.state === INCOMPLETE : name === snap.name))) fail('EEXIST')
    await groupSnaps.at(snap.id).set(object, snap)
  }),
  group_snap_remove: writes(str, (object, id) => groupSnaps.at(id).remove(object)),
}
