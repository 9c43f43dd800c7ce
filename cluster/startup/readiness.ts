// The outlook of a cluster that starts: well, on its way, or as well as it will get, with or without data that is served. Pure.
import type { DaemonId, DaemonKind } from '../../src/datadir/layout.ts'
import { type ClusterStatus, hasState } from './status.ts'

/**
 * healthy: all is well. changing: something that runs is on its way to where it should be. For the other two waiting changes nothing, and either data is
 * served in spite of what is wrong, or none is.
 */
export type Readiness = 'healthy' | 'changing' | 'serving' | 'useless'

export interface PgView {
  readonly state: string
  readonly acting: readonly number[]
}

const TRANSITIONAL_STATES = ['peering', 'activating', 'creating', 'unknown', 'stale', 'wait', 'laggy']
/** A PG without any running OSD has nobody to tell of it, and stays as it was last heard of. */
const isInTransition = ({ state, acting }: PgView): boolean =>
  acting.some((osd) => osd >= 0) && TRANSITIONAL_STATES.some((one) => hasState(state, one))

/** All that its OSDs can do for it is done: it may lack a copy that no OSD is there for. */
const isDone = (state: string): boolean =>
  hasState(state, 'clean') ||
  (hasState(state, 'active') && hasState(state, 'undersized') && !/recover|backfill|activating|wait|laggy/.test(state))

/** What health says while daemons come, and no longer once all are there. */
const TRANSIENT_CHECKS = ['MON_DOWN', 'OSD_DOWN', 'SLOW_OPS', 'MDS_SLOW_REQUEST']
const TRANSIENT_FS_CHECKS = ['MDS_ALL_DOWN', 'FS_DEGRADED', 'FS_WITH_FAILED_MDS']
const hasTransientChecks = ({ health: { checks } }: ClusterStatus): boolean =>
  [...TRANSIENT_CHECKS, ...('MDS_DAMAGE' in checks ? [] : TRANSIENT_FS_CHECKS)].some((code) => code in checks)

/** Every metadata server that runs has what it can get: a rank, or a place among the standbys. */
function areServersPlaced({ fsmap, health }: ClusterStatus, servers: readonly string[]): boolean {
  if (servers.length === 0) return true
  const held = fsmap.by_rank.filter(({ name }) => servers.includes(name))
  const standbys = fsmap['up:standby']
  if (held.some(({ status }) => status !== 'up:active') || held.length + standbys < servers.length) return false
  const isRankFree = held.length < fsmap.by_rank.length || 'MDS_ALL_DOWN' in health.checks || 'FS_WITH_FAILED_MDS' in health.checks
  return standbys === 0 || !isRankFree || 'MDS_DAMAGE' in health.checks
}

/**
 * @param isRecovered whether PGs are as they should be when all OSDs are there.
 * @param pgs where daemons are missing: every PG.
 */
export function readinessOf(
  status: ClusterStatus,
  running: readonly DaemonId[],
  isRecovered: (status: ClusterStatus) => boolean,
  pgs: readonly PgView[] | undefined,
): Readiness {
  const ids = (kind: DaemonKind): string[] => running.flatMap((one) => (one.kind === kind ? [one.id] : []))
  const { health, osdmap, quorum_names: quorum } = status
  const isPlaced = ids('mon').every((id) => quorum.includes(id)) && osdmap.num_up_osds >= ids('osd').length
  if (!isPlaced || pgs?.some(isInTransition)) return 'changing'
  if (pgs && !isServing(status)) return 'useless'
  // A metadata server waits for the data that it needs, for ever where that is gone.
  const isHeldUp = pgs?.some(({ state }) => !hasState(state, 'active')) ?? false
  if (!isHeldUp && !areServersPlaced(status, ids('mds'))) return 'changing'
  if (pgs) return 'serving'
  if (health.status === 'HEALTH_OK' && isRecovered(status)) return 'healthy'
  const isSettled = isRecovered(status) || status.pgmap.pgs_by_state.every(({ state_name }) => isDone(state_name))
  return isSettled && !hasTransientChecks(status) ? 'serving' : 'changing'
}

/** Whether any data can be read and written. */
export const isServing = ({ pgmap }: ClusterStatus): boolean =>
  pgmap.num_pgs === 0 || pgmap.pgs_by_state.some(({ state_name }) => hasState(state_name, 'active'))
