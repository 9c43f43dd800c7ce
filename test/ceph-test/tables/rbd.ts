// The table of the program that tests librbd.
import { WHOLE_BLOCKS } from './classes.ts'
import type { Table } from './types.ts'

export const rbdTables: readonly Table[] = [
  {
    name: 'librbd',
    // What `rbd create` gives an image.
    env: { RBD_FEATURES: '61' },
    inapplicable: { 'cache tiers': ['TestLibRBD.ListChildrenTiered'] },
    failing: { [WHOLE_BLOCKS]: ['TestInternal.Sparsify'] },
    inSuite: [
      'TestLibRBD.{TestClone,TestDataPoolIO,Flatten,LockingPP,BreakLock,SnapCreateViaLockOwner,RebuildObjectMap,Namespaces}',
      'DiffIterateTest/0.DiffIterateDiscard',
      'Test{Trash,ObjectMap}.*',
      'TestGroup.!(*PP)',
      'TestMirroring.{Bootstrap,EnableImageMirror_In_MirrorModeImage}',
    ],
    inReleaseRun: ['DiffIterateTest/*.DiffIterateDiscard', 'TestGroup.*', 'Test{DeepCopy,Migration}.Snaps', 'TestMirroring.Snapshot'],
  },
]
