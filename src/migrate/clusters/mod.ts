// Migration between two clusters, each of which is Sepiola or Ceph (`sepiola migrate`). docs/internals/backup.md has the design.
export type { Mount } from './files/mod.ts'
export { SETTINGS, SNAP_DIRECTORY, SUBVOLUME, type Tree } from './files/tree.ts'
export { type ClusterMigration, migrateCluster } from './migration.ts'
export { ClusterReport, type Finding, KINDS, type Kind } from './report.ts'
export { Selection } from './selection.ts'
