// Private clusters of real Ceph for tests. test/clients/real-ceph/README.md shows how to use them.
export type { CephCommand } from './admin.ts'
export { CephPeer } from './cluster.ts'
export type { CephOptions } from './configuration.ts'
export { CEPH_RELEASES, type CephRelease, cephOnPath, cephRelease } from './releases.ts'
