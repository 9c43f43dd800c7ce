// The options of monitors.
import type { OptionSpec } from './option-spec.ts'

export const monOptions = {
  mon_lease_ms: {
    type: 'number',
    default: 800,
    min: 100,
    max: 60_000,
    description: "The duration of the monitors' Paxos read lease.",
    takesEffect: 'on restart',
  },
  mon_election_timeout_ms: {
    type: 'number',
    default: 300,
    min: 50,
    max: 60_000,
    description: 'The time to wait for votes before an election is decided or restarted.',
    takesEffect: 'on restart',
  },
  mon_osd_min_down_reporters: {
    type: 'number',
    default: 2,
    min: 1,
    max: 1000,
    description: 'The number of distinct failure domains that must report an OSD before it is marked down.',
    takesEffect: 'immediately',
  },
  mon_osd_reporter_subtree_level: {
    type: 'string',
    default: 'host',
    description:
      'The CRUSH type that counts as one failure reporter. If there are too few buckets of this type, the next lower type is used.',
    takesEffect: 'immediately',
  },
  mon_osd_down_out_interval_ms: {
    type: 'number',
    default: 600_000,
    min: 0,
    max: 86_400_000,
    description: 'The time after which an OSD that is down is marked out. 0 disables this.',
    takesEffect: 'immediately',
  },
  mon_osd_min_in_ratio: {
    type: 'number',
    default: 0.75,
    min: 0,
    max: 1,
    description: 'OSDs are not marked out automatically when the fraction of OSDs that are in falls below this value.',
    takesEffect: 'immediately',
  },
  mon_osd_beacon_timeout_ms: {
    type: 'number',
    default: 30_000,
    min: 1000,
    max: 3_600_000,
    description: 'The time without a message to the monitors after which an OSD is marked down.',
    takesEffect: 'immediately',
  },
  target_max_misplaced_ratio: {
    type: 'number',
    default: 0.05,
    min: 0.001,
    max: 1,
    description: 'The fraction of misplaced replicas up to which pgp_num is advanced towards its target.',
    takesEffect: 'immediately',
  },
  mon_max_pg_per_osd: {
    type: 'number',
    default: 500,
    min: 1,
    max: 100_000,
    description: 'The maximum average number of PGs per OSD. Creating a pool or raising pg_num fails if it would exceed this.',
    takesEffect: 'immediately',
  },
  mon_allow_pool_delete: {
    type: 'boolean',
    default: true,
    description:
      "Whether pools may be deleted. Unlike in Ceph it is on by default, because most clusters are for development. Deletion still requires the pool's name and a confirmation flag.",
    takesEffect: 'immediately',
  },
} as const satisfies Record<string, OptionSpec>
