// The deliberate differences of the class `rbd`.
import { errno } from '../../../../../src/base/mod.ts'
import { type ClassDifference, calls } from '../../types.ts'
import { unstoredOmap } from '../unstored-omap.ts'

const HEADER_EDITS = ['snap_add', 'snap_remove', 'snap_rename']

export const differences: readonly ClassDifference[] = [
  unstoredOmap,
  {
    methods: ['group_snap_set', 'group_snap_remove'],
    release: 20,
    difference: "The order in which a group's snapshots were taken is not stored",
    reason: 'Ceph 16 and 20 differ, and Sepiola follows Ceph 16. Only `group_snap_list_order` reads that order, and Ceph 16 lacks it too',
  },
  {
    methods: ['sparsify'],
    difference: 'A block size of 0 fails with EINVAL, and more than 65,536 blocks fail with E2BIG',
    reason: 'Ceph never advances with a block size of 0. The limit bounds the work of one call',
  },
  {
    methods: ['sparse_copyup'],
    difference: 'More than 65,536 extents fail with E2BIG',
    reason: 'The limit bounds the work of one call',
  },
  {
    methods: ['snap_add', 'snap_rename'],
    difference: 'A name with a NUL byte fails with EINVAL',
    reason: 'That byte ends a name in a format 1 header, so Ceph would store another name',
  },
  {
    methods: HEADER_EDITS,
    difference: 'If a later step fails, the header stays as it was',
    reason: "Ceph edits the header inside its store's cache. A later read can then return the discarded change, with a wrong checksum",
    excludes: ({ steps }) => steps.some((step, i) => calls(step, ...HEADER_EDITS) && steps.slice(i + 1).some(({ failOk }) => !failOk)),
  },
  {
    methods: ['snapshot_add', 'set_flags'],
    difference: 'A snapshot id that needs more than 53 significant bits fails with EINVAL, and flags above bit 52 are ignored',
    reason: 'Monitors never allocate such an id, and Ceph defines only two flags',
  },
  {
    methods: ['dir_state_assert'],
    difference: 'A directory without a stored state is ready, whereas Ceph fails with ENOENT',
    reason: 'Earlier releases of Sepiola created namespaces without that state, and librbd must be able to create images in them',
    explains: ({ step, cephRval, sepiolaRval }) => calls(step, 'dir_state_assert') && cephRval === -errno.ENOENT && sepiolaRval === 0,
  },
  {
    methods: ['mirror_peer_ping'],
    difference: 'An operation with two of these calls is not compared',
    reason: 'It can add two peers with the same name, and later calls then choose between them by their random ids',
    excludes: ({ steps }) => steps.filter((step) => calls(step, 'mirror_peer_ping')).length > 1,
  },
]
