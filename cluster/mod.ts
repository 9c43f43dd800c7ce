// Start, stop and break whole clusters: `Cluster` for programs, the rest for the command line.

export type { ClassMethod, ClassObject, ObjectClass } from '../src/osd/mod.ts'
export type { S3Event, S3Fault } from '../src/rgw/mod.ts'
export { withAdvice } from './bring-up/missing-daemons.ts'
export { type ClusterStatus, describe } from './bring-up/status.ts'
export { Cluster } from './cluster.ts'
export { CONTROL_VARIABLE, serveControl } from './control.ts'
export { daemonMain } from './daemons/main.ts'
export { endAbandoned, processRunner } from './daemons/process-runner.ts'
export { rotateAdminKey, rotateKey } from './daemons/rotate-key.ts'
export { type Runner, stopAll } from './daemons/runner.ts'
export { findDashboard } from './dashboard/find.ts'
export { checkDashboard, type DashboardAccess } from './dashboard/settings.ts'
export { type CephAccess, cephTakesPath, speaksCeph } from './directory/ceph-files.ts'
export { replaceFile } from './directory/files.ts'
export { hasAdminKey, readKey } from './directory/identity.ts'
export {
  type ClusterLayout,
  type DaemonKind,
  daemonsOf,
  hasCluster,
  hasJoined,
  isAmongOthers,
  isBeforeMds,
  parseDaemonId,
  paths,
  readLayout,
} from './directory/layout.ts'
export { assertRunning } from './directory/running.ts'
export { type DaemonState, daemonState, isAlive } from './directory/states.ts'
export { clientTls } from './directory/tls.ts'
export { applyVariables, type Variables, variablesOf } from './environment.ts'
export { faultAdvice } from './faults/advice.ts'
export { type Faults, faultNames, faultTexts, withFault, withoutFault } from './faults/injected.ts'
export type { Partition } from './faults/partitions.ts'
export { checkS3Faults } from './faults/s3-faults.ts'
export { joinCluster } from './join.ts'
export { addOsd, addServer } from './machines/grow.ts'
export { type Invitation, readToken } from './machines/invitation.ts'
export { leave } from './machines/leave.ts'
export { restoreDirectory, saveDirectory } from './restore/directory.ts'
export { type S3Access, type S3ClientSettings, s3Access } from './s3.ts'
export { awaitMonitor } from './setup/monitors.ts'
export type { ClusterOptions, DashboardOptions, S3TlsChoice } from './setup/options.ts'
export type { OsdPlace } from './setup/osds.ts'
export { checkWords } from './setup/prepare.ts'
export { rebuildMonitor } from './setup/rebuild-monitor.ts'
export type { S3User } from './setup/s3-settings.ts'
export { readTopology, type Topology, type TopologyHost } from './setup/topology.ts'
export type { TlsChoice } from './setup/use-tls.ts'
export type * from './simulation/types.ts'
export { ClusterState } from './state/state.ts'
export { type ThrashVerdict, thrash } from './thrash/run.ts'
export type { ClusterClock } from './time/clock.ts'
