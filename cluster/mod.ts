// Starts and stops clusters and injects faults into them. Programs use `Cluster`; most other exports serve the command line.

export type { AbortOptions } from '../src/base/mod.ts'
export { type CephAccess, cephTakesPath, speaksCeph } from '../src/datadir/ceph-files.ts'
export { type DaemonState, daemonState, isAlive } from '../src/datadir/daemon-state.ts'
export { replaceFile } from '../src/datadir/files.ts'
export { hasAdminKey, readKey } from '../src/datadir/identity.ts'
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
} from '../src/datadir/layout.ts'
export { assertRunning } from '../src/datadir/running.ts'
export { clientTls } from '../src/datadir/tls.ts'
export type { ClassMethod, ClassObject, ObjectClass } from '../src/osd/mod.ts'
export type { OpenIdProvider } from '../src/rgw/access/openid.ts'
export type { RequestRecord, S3Event, S3Fault } from '../src/rgw/mod.ts'
export type { ClusterClock } from './clock/clock.ts'
export { Cluster } from './cluster.ts'
export type { ClusterOptions, DashboardOptions, S3TlsChoice, S3User } from './config/options.ts'
export type { TlsChoice } from './config/tls-settings.ts'
export { readTopology, type Topology, type TopologyHost } from './config/topology.ts'
export { CONTROL_VARIABLE, serveControl } from './control.ts'
export { daemonMain } from './daemons/main.ts'
export { endAbandoned, processRunner } from './daemons/process-runner.ts'
export { rotateAdminKey, rotateKey } from './daemons/rotate-key.ts'
export { type Runner, stopAll } from './daemons/runner.ts'
export { findDashboard } from './dashboard/find.ts'
export { checkDashboard, type DashboardAccess } from './dashboard/settings.ts'
export { applyVariables, type Variables, variablesOf } from './environment.ts'
export { faultAdvice } from './faults/advice.ts'
export { type Faults, faultNames, faultTexts, withFault, withoutFault } from './faults/injected.ts'
export type { LinkEnd, LinkOptions } from './faults/link-ends.ts'
export type { Partition } from './faults/links.ts'
export { checkS3Faults } from './faults/s3-faults.ts'
export { joinCluster } from './join.ts'
export { addOsd, addServer } from './machines/add-daemon.ts'
export { type Invitation, readToken } from './machines/invitation.ts'
export { leave } from './machines/leave.ts'
export { awaitMonitor } from './provision/monitors.ts'
export type { OsdPlace } from './provision/osds.ts'
export { checkWords } from './provision/prepare.ts'
export { rebuildMonitor } from './provision/rebuild-monitor.ts'
export { type S3Access, type S3ClientSettings, s3Access } from './s3.ts'
export type * from './simulation/types.ts'
export { restoreDirectory, saveDirectory } from './snapshots/commands.ts'
export { withAdvice } from './startup/missing-daemons.ts'
export { type ClusterStatus, describe } from './startup/status.ts'
export { ClusterState } from './state-file/cluster-state.ts'
export { type ThrashVerdict, thrash } from './thrash/run.ts'
export type { HealthOptions, HealthStatus, WaitOptions } from './waiting.ts'
