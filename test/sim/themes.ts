// Themes focus a run on one subject. They find bugs that need several consecutive faults of one kind, which a uniform mix rarely produces.

import { SimRandom } from '../../src/env/sim/mod.ts'
import { damagesData } from './faults/kinds.ts'
import type { Plan } from './plan.ts'

const TAKE_OVERS = ['succession', 'crashAfterAck', 'slowDisksAfterAck', 'lateDisks', 'halfDone', 'moved', 'crashOsds', 'kill -9', 'island']
const BACKFILLS = ['moved', 'kill -9', 'crash', 'crashLoop', 'restart', 'halfDone', 'flags', 'temps']
const MONITORS = ['hastyElection', 'leaderRelay', 'crashMons', 'swizzle', 'slowLinks', 'partition', 'pause']
const DISKS = ['failingDisk', 'slowDisk', 'crashAfterAck', 'crashInWrite', 'kill -9', 'restart', 'crashOsds', 'fullDisk']
const MEDIUM = ['failedSyncs', 'badRun', 'shortFile']
const SHORT_GRACE = { osd_heartbeat_interval_ms: 300, osd_heartbeat_grace_ms: 1500, osd_read_lease_ms: 1000 }

export function themed(seed: number, plan: Plan): Plan {
  const random = new SimRandom(seed, 'take-overs')
  const patience = random.chance(0.4) ? { patienceMs: random.pick([200, 1000, 3000]) } : {}
  // With min_size 1, a single replica may accept writes.
  const lonely = random.chance(0.5) && !plan.rot && !plan.faults.some(damagesData) ? { minSize: 1 } : {}
  const varied = { ...plan, ...patience, ...lonely, logBytes: random.pick([1 << 20, 4 << 20]) }
  if (plan.rot) return varied
  const dice = random.float()
  const common = {
    faultLanes: 1 + random.below(2),
    faultGapMsMax: 500,
    hurry: random.pick([1, 3, 5]),
    osds: random.pick([3, 4, 5]),
    workloadMs: random.pick([10_000, 20_000]),
    operations: 200,
  }
  if (new SimRandom(seed, 'disks again').chance(0.08)) {
    const faults = ['unreadable', ...random.shuffle(DISKS).slice(0, 1 + random.below(3))]
    const options = { ...plan.options, ...SHORT_GRACE }
    return {
      ...varied,
      ...common,
      theme: 'disks',
      store: 'block',
      minSize: 1,
      size: random.pick([2, 3]),
      pgNum: 4,
      objects: 6,
      faults,
      options,
    }
  }
  if (new SimRandom(seed, 'medium').chance(0.08)) {
    const faults = [...MEDIUM, random.pick(['crash', 'kill -9', 'crashInWrite', 'restart'])]
    const options = { ...plan.options, ...SHORT_GRACE }
    // The damaged OSD must never have the only replica of a write, so min_size keeps its default.
    const { logBytes } = varied
    return { ...plan, ...common, logBytes, theme: 'medium', store: 'block', size: 3, pgNum: 4, objects: 6, faults, options }
  }
  if (dice < 0.35) {
    const faults = random.shuffle(TAKE_OVERS).slice(0, 2 + random.below(4))
    // Here and below, the names of the separate streams were chosen so that the plans of the regression seeds do not change.
    const falseStarts = new SimRandom(seed, 'starts in vain').chance(0.15)
    return {
      ...varied,
      ...common,
      theme: 'takeOvers',
      faults: falseStarts ? [...faults.slice(0, 1), 'falseStart'] : faults,
      // Each PG goes through its own sequence of failovers.
      pgNum: random.pick([4, 8]),
      // With two replicas, both can move to other OSDs within one epoch.
      size: random.pick([2, 3]),
      objects: 6,
      options: { ...plan.options, ...SHORT_GRACE },
      arrivals: random.chance(0.5),
    }
  }
  if (dice < 0.5) {
    const faults = random.shuffle(BACKFILLS).slice(0, 2 + random.below(4))
    const heard = lonely.minSize === 1 && common.osds > plan.size && new SimRandom(seed, 'hearsay').chance(0.7)
    return {
      ...varied,
      ...common,
      theme: 'backfills',
      faults: heard ? [...faults.slice(0, 1), 'hearsay'] : faults,
      // There are enough objects for the backfill cursor to stop between them, and the log is too short for log-based recovery.
      pgNum: random.pick([1, 2]),
      objects: 40,
      arrivals: true,
      rareSites: 0.6,
      options: { ...plan.options, ...SHORT_GRACE, osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 20, osd_recovery_max_active: 1 },
    }
  }
  if (dice < 0.58) {
    const faults = [...new Set(['monitorIsland', ...random.shuffle(MONITORS).slice(0, 3)])]
    // After a quick election, the leases of the previous leader are still valid.
    const options = { ...plan.options, mon_lease_ms: random.pick([800, 2000]), mon_election_timeout_ms: random.pick([50, 100, 300]) }
    return { ...varied, ...common, operations: 60, theme: 'monitors', askers: true, faults, options }
  }
  return varied
}
