// The tables of the programs that test libcephfs.
import type { Table } from './types.ts'

export const cephfsTables: readonly Table[] = [
  { name: 'libcephfs', usesFiles: true },
  { name: 'libcephfs_access', usesFiles: true },
  { name: 'libcephfs_lazyio', usesFiles: true },
  { name: 'libcephfs_newops', usesFiles: true },
  { name: 'libcephfs_reclaim', usesFiles: true, restartsItself: true },
  { name: 'libcephfs_suidsgid', usesFiles: true },
  { name: 'libcephfs_vxattr', usesFiles: true },
]
