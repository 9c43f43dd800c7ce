// The inputs of the methods of the class `rbd`. The sets of names and ids are small, so that calls meet the records of earlier calls.
import { utf8 } from '../../../../../src/base/mod.ts'
import { either, flag, none, optional, raw, row, type Shape, section, someOf, str, u8, u32, u64 } from '../shapes.ts'

const HEAD = -2
const ALL_BITS = -1

const name = str('a', 'a', 'a', 'b', 'b', 'ü\udcff', '')
const id = str('i1', 'i1', 'i1', 'i2', 'i2', 'i3', 'i-', '')
const page = row(str('', '', '', 'a', 'i1'), u64(0, 1, 2, 100, ALL_BITS))
const time = row(u32(0, 5), u32(0, 1500))
const snap = u64(1, 1, 1, 2, 2, 3, 17, 0, HEAD, HEAD)
const size = u64(0, 1000, 4096, 4096, 2 ** 40)
const bits = u64(0, 1, 2, 4, 8, 12, 32, 64, 256, 512, 1024, 2 ** 40, ALL_BITS)

export const newImage = (features: Shape, dataPool = either(none, u64(-1))): Shape =>
  row(size, u8(12, 22), features, str('rbd_data.x'), dataPool)
const HEADERS = {
  create: either(newImage(u64(1, 3, 61, 63, 513)), newImage(u64(129, 1), u64(3, -1)), row(size, u8(22), bits, name)),
  'get_size get_flags': snap,
  set_size: size,
  get_features: row(snap, either(none, flag)),
  'set_features op_features_set': either(row(bits, bits), row(u64(0, 15), u64(1, 2, 4, 8))),
  set_flags: row(u64(0, 1, 3, 2 ** 52), u64(1, 2, 2 ** 52, ALL_BITS), either(none, snap)),
  set_stripe_unit_count: row(size, u64(0, 1, 4, 4)),
  'get_all_features get_object_prefix get_data_pool get_stripe_unit_count op_features_get': none,
  'get_create_timestamp get_access_timestamp get_modify_timestamp set_access_timestamp set_modify_timestamp': none,
  metadata_set: someOf(row(str(''), name), row(str('a'), name), row(str('b', 'ü\udcff'), name)),
  'metadata_get metadata_remove': name,
  metadata_list: page,
}

const peers = someOf(str('a'), str('b'))
export const mirrorSnap = section(1, u32(3), u8(0, 1, 2, 3), flag, peers, name, snap, u64(0, 7), someOf(row(u64(1), snap)))
const snapOwner = either(
  none,
  none,
  section(1, u32(0, 0, 9)),
  section(1, u32(1), u64(1), id, name),
  section(1, u32(2), name, u32(0, 1)),
  mirrorSnap,
)
const SNAPSHOTS = {
  snapshot_add: row(name, either(snap, u64(2, 3, 17, -1)), snapOwner),
  'snapshot_get snapshot_remove snapshot_trash_add get_snapshot_name get_snapshot_timestamp get_protection_status': snap,
  'snapshot_rename mirror_image_snapshot_unlink_peer': row(snap, name),
  set_protection_status: row(snap, u8(0, 0, 1, 2, 3)),
  snapshot_set_limit: u64(0, 1, 2, 3, ALL_BITS, ALL_BITS),
  'get_snapcontext snapshot_get_limit': none,
  mirror_image_snapshot_set_copy_progress: row(snap, flag, size),
}

const parentPool = u64(1, 1, 1, 1, -1)
const parentId = str('i1', 'i1', 'i1', 'i2', '')
const parentSnap = u64(4, 4, 4, 200, HEAD)
const parent = row(u64(1), str('i1', 'i1', ''), u64(4, 200))
const CLONES = {
  parent_attach: row(section(1, parentPool, str('', '', 'n'), parentId, parentSnap), size, either(none, flag)),
  set_parent: row(parentPool, parentId, parentSnap, size),
  'parent_get parent_detach remove_parent': none,
  'get_parent parent_overlap_get children_list': snap,
  'child_attach child_detach': row(
    u64(1, 1, 2, 3),
    either(section(1, u64(1), str('i1')), section(2, u64(1, 1, 2), str('i1', 'i2'), str('', '', 'n'))),
  ),
  'add_child remove_child': row(parent, name),
  get_children: parent,
}

const migrationFields = row(u8(1, 1, 2), u64(1), name, name, id, someOf(row(u64(1), snap)), size, flag, flag, u8(1, 2), name)
const MIGRATION = {
  migration_set: either(section(1, migrationFields), section(2, migrationFields, flag), section(3, migrationFields, flag, str('', '{}'))),
  migration_set_state: row(u8(2, 3), name),
  'migration_get migration_remove': none,
}

const FORMAT_1 = { snap_add: row(name, u64(1, 2, 3, 3)), snap_remove: name, snap_rename: row(snap, name), snap_list: none }

const block = (fill: number): Uint8Array => new Uint8Array(4096).fill(fill)
const DATA = {
  copyup: raw(utf8(''), new Uint8Array(9), utf8('ab\0\0\0\0\0\0c\0\0'), Buffer.concat([block(0), block(1), block(0)])),
  sparse_copyup: row(someOf(row(u64(0, 2), u64(2)), row(u64(3, 8), u64(1, 1, 9))), str('abc', '\0\0\0')),
  sparsify: row(u64(1, 4, 4096), flag),
  assert_snapc_seq: row(u64(0, 1), u8(0, 1, 2)),
  set_id: id,
  get_id: none,
}

const states = u8(0, 0x55, 0x1b, 0xf7)
const objectMap = either(row(u32(14), section(1, u64(8, 6)), states, states, u32(0)), row(u32(14), section(1, u64(0)), u32(0)))
const OBJECT_MAPS = {
  object_map_resize: row(u64(0, 6, 8, 21, 21, 16_390, 2 ** 40), u8(0, 0, 0, 1, 1, 3, 5)),
  object_map_update: row(u64(0, 0, 3, 16_383, 16_384), u64(2, 6, 7, 16_385), u8(0, 1, 2, 3, 5), optional(u8(0, 1, 2, 3))),
  'object_map_save object_map_snap_remove': objectMap,
  'object_map_load object_map_snap_add': none,
}

const DIRECTORIES = {
  'dir_add_image dir_remove_image group_dir_add group_dir_remove': row(name, id),
  'dir_rename_image group_dir_rename': row(name, name, id),
  'dir_get_id namespace_add namespace_remove': name,
  'dir_get_name trash_get trash_remove': id,
  'dir_list group_dir_list trash_list namespace_list': page,
  'dir_state_set dir_state_assert': u8(0, 0, 1, 2),
  trash_add: row(id, either(section(1, flag, name, time, time), section(2, u8(0, 1, 3), name, time, time, flag))),
  trash_state_set: row(id, u8(0, 1, 2), flag),
}

const member = section(1, str('i1', 'i2'), u64(1, 1, 17, -1))
const groupSnap = section(1, id, name, flag, someOf(section(1, u64(1), id, snap), section(1, u64(2), id, snap)))
const GROUPS = {
  group_image_set: section(1, member, flag),
  group_image_remove: member,
  group_image_list: row(member, u64(0, 1, 9)),
  group_snap_set: groupSnap,
  group_snap_list: row(groupSnap, u64(0, 1, 9)),
  'group_snap_get_by_id group_snap_remove': id,
  'image_group_add image_group_remove': section(1, u64(1, 1, 2), str('i1', 'i1', 'i2')),
  image_group_get: none,
}

const site = str('', 'm1', 'm1', 'm2')
const direction = u8(0, 1, 2)
const peer = either(section(1, id, name, name, u64(-1)), section(2, id, name, name, u64(-1, 3), u8(0, 0, 1, 2, 2, 3), site, time))
const PEERS = {
  'mirror_uuid_set mirror_peer_remove': id,
  mirror_mode_set: u32(0, 1, 2, 7),
  'mirror_uuid_get mirror_mode_get mirror_peer_list': none,
  mirror_peer_add: peer,
  mirror_peer_ping: row(name, site, u8(1, 1, 1, 1, 0, 2)),
  'mirror_peer_set_client mirror_peer_set_cluster': row(id, name),
  mirror_peer_set_direction: row(id, u8(0, 1, 2, 3)),
}

const status = row(u8(0, 1, 2, 4, 6), name, time, flag)
const summarized = section(2, id, name, name, u64(-1), direction, site, time)
const MIRRORED_IMAGES = {
  mirror_image_set: row(id, either(section(1, name, flag), section(2, name, u8(0, 1, 1, 2), flag))),
  'mirror_image_get mirror_image_remove': id,
  'mirror_image_list mirror_image_status_list mirror_image_instance_list mirror_image_map_list': page,
  'mirror_image_get_image_id mirror_image_status_get mirror_image_status_remove mirror_image_instance_get': name,
  mirror_image_status_set: row(name, either(section(1, status), section(2, site, status), section(2, site, status))),
  mirror_image_status_get_summary: either(none, someOf(summarized), someOf(summarized, summarized, summarized)),
  'mirror_image_status_remove_down mirror_instances_list': none,
  'mirror_instances_add mirror_instances_remove mirror_image_map_remove': name,
  mirror_image_map_update: row(name, section(1, id, time, name)),
}

export const INPUTS: Readonly<Record<string, Shape>> = {
  ...HEADERS,
  ...SNAPSHOTS,
  ...CLONES,
  ...MIGRATION,
  ...FORMAT_1,
  ...DATA,
  ...OBJECT_MAPS,
  ...DIRECTORIES,
  ...GROUPS,
  ...PEERS,
  ...MIRRORED_IMAGES,
}
