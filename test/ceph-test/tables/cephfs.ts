// The tables of the programs that test libcephfs.
import type { Table } from './types.ts'

/** These tests take half a minute or more. They mount a thousand times, run for a fixed minute, or sync tens of thousands of files. */
const SLOWEST = 'ShutdownRace|MulticlientRevokeCaps|Huge*'
/** These tests take seconds, most of which the client spends waiting. */
const SLOW = 'DirLs|Mount|MountRemount|LookupVino|Deleg*|SnapDiffCases*|SnapDiffLib2|SnapdirAttrs?*'
const WHOLE = { usesFiles: true, inSuite: ['*'] }

export const cephfsTables: readonly Table[] = [
  {
    name: 'libcephfs',
    usesFiles: true,
    patienceMs: 1_800_000,
    failing: { 'there is no inode 3, which Ceph keeps for its global snapshot realm': ['LibCephFS.LookupMdsPrivateInos'] },
    inSuite: [`*.!(${SLOWEST}|${SLOW})`],
    inReleaseRun: [`*.!(${SLOWEST})`],
  },
  { name: 'libcephfs_access', ...WHOLE },
  { name: 'libcephfs_lazyio', ...WHOLE },
  { name: 'libcephfs_newops', ...WHOLE },
  { name: 'libcephfs_reclaim', ...WHOLE, restartsItself: true },
  { name: 'libcephfs_suidsgid', ...WHOLE },
  { name: 'libcephfs_vxattr', ...WHOLE },
]
