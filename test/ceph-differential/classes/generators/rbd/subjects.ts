// The kinds of objects that the class `rbd` manages. A history has one subject, so that its calls affect each other.
import { OpCode, WatchOp } from '../../../../../proto/mod.ts'
import type { PlainStep } from '../../types.ts'
import { flag, none, raw, row, type Shape, section, str, u8, u32, u64 } from '../shapes.ts'
import { mirrorSnap, newImage } from './inputs.ts'

type FirstCall = readonly [method: string, input: Shape]
export interface Subject {
  readonly setup: readonly (FirstCall | PlainStep)[]
  /** The methods, separated by spaces. A method that is named twice is drawn twice as often. */
  readonly methods: string
  readonly plain?: readonly PlainStep[]
}

const create: FirstCall = ['create', newImage(u64(0, 1, 1, 3, 61, 63))]
const firstSnap = (owner: Shape): FirstCall => ['snapshot_add', row(str('a'), u64(1), owner)]
const OLD_HEADER = Buffer.alloc(112)
OLD_HEADER.write('<<< Rados Block Device Image >>>\n')
OLD_HEADER.writeUInt32LE(4096, 80)

/** Only the first client watches, so its reports are up and those of the second client are down. */
const WATCH: PlainStep = { op: { code: OpCode.watch, watchOp: WatchOp.watch, cookie: '1', timeoutMs: 3_600_000 } }
const mirrored = (id: string, globalId: string): FirstCall => ['mirror_image_set', row(str(id), section(2, str(globalId), u8(1), flag))]

const SNAPSHOTS = 'create snapshot_add snapshot_add snapshot_add snapshot_remove snapshot_trash_add snapshot_get op_features_get'
const MIGRATION = 'migration_set migration_set migration_set_state migration_get migration_remove'

export const SUBJECTS: Readonly<Record<string, Subject>> = {
  header: {
    setup: [create],
    methods: `create create get_size set_size get_features set_features get_flags set_flags op_features_get op_features_set get_all_features
      get_stripe_unit_count set_stripe_unit_count get_object_prefix get_data_pool get_create_timestamp get_access_timestamp
      get_modify_timestamp set_access_timestamp set_modify_timestamp`,
  },
  features: {
    setup: [create],
    methods: `create get_features set_features op_features_get op_features_set image_group_add image_group_remove image_group_get
      ${MIGRATION}`,
  },
  snapshots: {
    setup: [create, firstSnap(none)],
    methods: `${SNAPSHOTS} snapshot_rename get_snapcontext get_snapshot_name get_snapshot_timestamp get_protection_status
      set_protection_status get_size set_size get_flags set_flags snapshot_get_limit snapshot_set_limit`,
  },
  'mirror snapshots': {
    setup: [create, firstSnap(mirrorSnap)],
    methods: `${SNAPSHOTS} snapshot_rename ${'mirror_image_snapshot_unlink_peer mirror_image_snapshot_set_copy_progress '.repeat(3)}`,
  },
  clone: {
    setup: [create],
    methods: `${SNAPSHOTS} parent_attach parent_attach parent_attach set_parent parent_detach remove_parent parent_get get_parent
      parent_overlap_get set_size op_features_set`,
  },
  parent: {
    setup: [create, firstSnap(none), ['snapshot_add', row(str('b'), u64(2))]],
    methods: `${SNAPSHOTS} set_protection_status op_features_set ${'child_attach child_detach child_detach children_list '.repeat(3)}`,
  },
  'format 1 header': {
    setup: [['copyup', raw(OLD_HEADER)]],
    methods: `snap_add snap_add snap_add snap_remove snap_rename snap_list snap_list snapshot_get_limit snapshot_set_limit ${MIGRATION}`,
    plain: [{ op: { code: OpCode.writeFull }, data: OLD_HEADER }],
  },
  'children of format 1 clones': { setup: [], methods: 'add_child remove_child get_children' },
  metadata: { setup: [], methods: 'metadata_set metadata_get metadata_remove metadata_list' },
  data: {
    setup: [],
    methods: 'copyup sparse_copyup sparsify assert_snapc_seq',
    plain: [{ op: { code: OpCode.remove } }],
  },
  id: {
    setup: [{ op: { code: OpCode.create } }],
    methods: 'set_id get_id',
    plain: [{ op: { code: OpCode.truncate } }],
  },
  'object map': {
    setup: [['object_map_resize', row(u64(21, 16_390), flag)]],
    methods: `object_map_resize object_map_update object_map_update object_map_update object_map_load object_map_save object_map_snap_add
      object_map_snap_remove`,
  },
  directory: {
    setup: [['dir_state_set', u8(0)]],
    methods: `dir_add_image dir_remove_image dir_rename_image dir_get_id dir_get_name dir_list dir_state_set dir_state_assert`,
  },
  'group directory': {
    setup: [],
    methods: 'group_dir_add group_dir_remove group_dir_rename group_dir_list dir_get_id dir_get_name dir_state_assert',
  },
  trash: { setup: [], methods: 'trash_add trash_get trash_remove trash_state_set trash_list' },
  namespaces: { setup: [], methods: 'namespace_add namespace_remove namespace_list' },
  group: {
    setup: [],
    methods:
      'group_image_set group_image_remove group_image_list group_snap_set group_snap_set group_snap_remove group_snap_get_by_id group_snap_list',
  },
  'mirror peers': {
    setup: [
      ['mirror_uuid_set', str('i3')],
      ['mirror_mode_set', u32(1)],
    ],
    methods: `mirror_uuid_set mirror_uuid_get mirror_mode_set mirror_mode_get mirror_peer_add mirror_peer_add mirror_peer_add mirror_peer_ping
      mirror_peer_ping mirror_peer_list mirror_peer_remove mirror_peer_set_client mirror_peer_set_cluster mirror_peer_set_direction`,
  },
  'mirrored images': {
    setup: [],
    methods: `mirror_image_set mirror_image_set mirror_image_set mirror_image_get mirror_image_get_image_id mirror_image_list
      mirror_image_remove mirror_image_status_set mirror_image_status_list`,
  },
  'mirror status': {
    setup: [{ op: { code: OpCode.create } }, WATCH, mirrored('i1', 'a'), mirrored('i2', 'b')],
    methods: `mirror_image_set ${'mirror_image_status_set '.repeat(5)} mirror_image_status_get mirror_image_status_list
      ${'mirror_image_status_get_summary '.repeat(3)} mirror_image_status_remove mirror_image_status_remove_down mirror_image_instance_get
      mirror_image_instance_list`,
  },
  'mirror leader': {
    setup: [],
    methods:
      'mirror_instances_add mirror_instances_remove mirror_instances_list mirror_image_map_update mirror_image_map_remove mirror_image_map_list',
  },
}
