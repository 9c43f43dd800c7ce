// Readiness of a starting cluster, computed from its status by pure functions.
import type { DaemonId, DaemonKind } from '../../src/datadir/layout.ts'
import { type ClusterStatus, hasState } from './status.ts'

/**
 * - healthy: HEALTH_OK, apart from warnings about backups, and all PGs have recovered.
 * - changing: a running daemon or a PG is still in transition.
 * - serving: waiting will not improve anything, but data is served.
 * - unavailable: waiting will not improve anything, and no data is served.
 */
export type Readiness = 'healthy' | 'changing' | 'serving' | 'unavailable'

export interface PgView {
  readonly state: string
  readonly acting: readonly number[]
}

const TRANSITIONAL_STATES = ['peering', 'activating', 'creating', 'unknown', 'stale', 'wait', 'laggy']
/** A PG without a running OSD is not reported any more, so it keeps its last state and is not in transition. */
const isInTransition = ({ state, acting }: PgView): boolean =>
  acting.some((osd) => osd >= 0) && TRANSITIONAL_STATES.some((one) => hasState(state, one))

/** Whether the PG's OSDs have nothing left to do. It may be undersized because no OSD is available for a replica. */
const isDone = (state: string): boolean =>
  hasState(state, 'clean') ||
  (hasState(state, 'active') && hasState(state, 'undersized') && !/recover|backfill|activating|wait|laggy/.test(state))

/** A start does not wait for the warnings about backups, because a backup may take hours. */
export const isHealthy = ({ health: { status, checks } }: ClusterStatus): boolean =>
  status === 'HEALTH_OK' || Object.keys(checks).every((code) => code.startsWith('BACKUP_'))

/** Health checks that appear while daemons start and clear once all have joined. */
const TRANSIENT_CHECKS = ['MON_DOWN', 'OSD_DOWN', 'SLOW_OPS', 'MDS_SLOW_REQUEST']
const TRANSIENT_FS_CHECKS = ['MDS_ALL_DOWN', 'FS_DEGRADED', 'FS_WITH_FAILED_MDS']
const hasTransientChecks = ({ health: { checks } }: ClusterStatus): boolean =>
  [...TRANSIENT_CHECKS, ...('MDS_DAMAGE' in checks ? [] : TRANSIENT_FS_CHECKS)].some((code) => code in checks)

/** Whether every running metadata server is active or a standby, with no rank left that it could take. */
function areServersPlaced({ fsmap, health }: ClusterStatus, servers: readonly string[]): boolean {
  if (servers.length === 0) return true
  const held = fsmap.by_rank.filter(({ name }) => servers.includes(name))
  const standbys = fsmap['up:standby']
  if (held.some(({ status }) => status !== 'up:active') || held.length + standbys < servers.length) return false
  const isRankFree = held.length < fsmap.by_rank.length || 'MDS_ALL_DOWN' in health.checks || 'FS_WITH_FAILED_MDS' in health.checks
  return standbys === 0 || !isRankFree || 'MDS_DAMAGE' in health.checks
}

/**
 * @param isRecovered whether the PGs are in the state expected with all OSDs present.
 * @param pgs every PG if daemons are missing, otherwise undefined.
 */
export function readinessOf(
  status: ClusterStatus,
  running: readonly DaemonId[],
  isRecovered: (status: ClusterStatus) => boolean,
  pgs: readonly PgView[] | undefined,
): Readiness {
  const ids = (kind: DaemonKind): string[] => running.flatMap((one) => (one.kind === kind ? [one.id] : []))
  const { osdmap, quorum_names: quorum } = status
  const isPlaced = ids('mon').every((id) => quorum.includes(id)) && osdmap.num_up_osds >= ids('osd').length
  if (!isPlaced || pgs?.some(isInTransition)) return 'changing'
  if (pgs && !isServing(status)) return 'unavailable'
  // A metadata server waits indefinitely for inactive PGs, so do not wait for it in that case.
  const isHeldUp = pgs?.some(({ state }) => !hasState(state, 'active')) ?? false
  if (!isHeldUp && !areServersPlaced(status, ids('mds'))) return 'changing'
  if (pgs) return 'serving'
  if (isHealthy(status) && isRecovered(status)) return 'healthy'
  const isSettled = isRecovered(status) || status.pgmap.pgs_by_state.every(({ state_name }) => isDone(state_name))
  return isSettled && !hasTransientChecks(status) ? 'serving' : 'changing'
}

/** Whether any data can be read and written. */
export const isServing = ({ pgmap }: ClusterStatus): boolean =>
  pgmap.num_pgs === 0 || pgmap.pgs_by_state.some(({ state_name }) => hasState(state_name, 'active'))
