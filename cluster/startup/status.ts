// The fields of `ceph status` that are used to start and monitor a cluster.
/** The main fields of `ceph status --format json`. */
export interface ClusterStatus {
  readonly health: { readonly status: string; readonly checks: Record<string, { summary: { message: string } }> }
  readonly osdmap: { readonly num_osds: number; readonly num_up_osds: number; readonly num_in_osds: number; readonly epoch: number }
  readonly pgmap: { readonly num_pgs: number; readonly pgs_by_state: readonly { state_name: string; count: number }[] }
  readonly quorum_names: readonly string[]
  readonly fsmap: { readonly by_rank: readonly { name: string; status: string }[]; readonly 'up:standby': number }
  /** The injected faults, partitions and cut links of each daemon or client, as `sepiola cluster inject ls` lists them. Absent if there are none. */
  readonly injected_faults?: readonly { readonly id: string; readonly faults: readonly string[] }[]
}

/** Whether a PG state such as "active+undersized" includes the given flag. */
export const hasState = (state: string, one: string): boolean => state.split('+').includes(one)
const allAre = (states: readonly string[], { pgmap }: ClusterStatus): boolean =>
  pgmap.pgs_by_state.every(({ state_name }) => states.every((state) => hasState(state_name, state)))
export const allClean = (status: ClusterStatus): boolean => allAre(['active', 'clean'], status)
/** Whether every PG is active. Recovery or backfill may still be in progress. */
export const allActive = (status: ClusterStatus): boolean => allAre(['active'], status)

/** Summarises a status in one line: health, OSDs and PG states. */
export function describe(status: ClusterStatus): string {
  const pgs = status.pgmap.pgs_by_state.map(({ state_name, count }) => `${count} ${state_name}`).join(', ')
  const checks = Object.values(status.health.checks).map((check) => check.summary.message)
  return `${status.health.status}, ${status.osdmap.num_up_osds}/${status.osdmap.num_osds} OSDs up${pgs ? `, PGs: ${pgs}` : ''}${checks.length ? ` (${checks.join('; ')})` : ''}`
}

/** The parts of a status that change while a start makes progress. Health messages are left out, because some contain times. */
export const progressOf = ({ osdmap, pgmap, quorum_names, fsmap }: ClusterStatus): string =>
  JSON.stringify([osdmap.num_up_osds, osdmap.num_in_osds, pgmap.pgs_by_state, quorum_names, fsmap.by_rank.map(({ status }) => status)])

/** Whether a stored setting keeps the OSDs from serving, so that only a command can help. */
export const isHeldBack = ({ osdmap, health }: ClusterStatus): boolean =>
  osdmap.num_in_osds === 0 ||
  (osdmap.num_up_osds < osdmap.num_osds && (health.checks['OSDMAP_FLAGS']?.summary.message ?? '').includes('noup'))

/** Whether a link between daemons is broken. The cluster then keeps one of its ends out for as long as the fault lasts. */
export const hasBadLink = ({ health: { checks } }: ClusterStatus): boolean => 'OSD_NETSPLIT' in checks || 'MON_NETSPLIT' in checks

/** Adds the injected faults, of which the monitors know nothing. */
export const withFaults = (status: ClusterStatus, rows: NonNullable<ClusterStatus['injected_faults']>): ClusterStatus =>
  rows.length > 0 ? { ...status, injected_faults: rows } : status
