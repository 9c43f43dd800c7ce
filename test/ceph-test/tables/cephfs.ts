// The tables of the programs that test libcephfs.
import type { Table } from './types.ts'

/** These tests take half a minute or more. They mount a thousand times, run for a fixed minute, or sync tens of thousands of files. */
const SLOWEST = 'ShutdownRace|MulticlientRevokeCaps|Huge*'
/** These tests take a second or more, which the client mostly spends waiting. */
const SLOW = [
  'DirLs|Mount*|ReleaseMounted|UnmountRelease|LstatSlashdot|SlashDotDot|GetPool*|LookupVino|ReadZero',
  'Deleg*|SnapDiffCases*|SnapDiffLib2|SnapdirAttrs?*|EmptySnapInfo',
].join('|')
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
