// The options of monitors.
import { NEWEST_FORMAT, UNNAMED_FORMAT } from '../../format.ts'
import type { OptionSpec } from './option-spec.ts'

export const monOptions = {
  mon_lease_ms: {
    type: 'number',
    default: 800,
    min: 100,
    max: 60_000,
    description: "How long a monitor may answer queries without hearing from the monitors' leader.",
    takesEffect: 'on restart',
    isReadAtStart: true,
  },
  mon_election_timeout_ms: {
    type: 'number',
    default: 300,
    min: 50,
    max: 60_000,
    description: 'The time to wait for votes before the election of a leading monitor is decided or restarted.',
    takesEffect: 'on restart',
    isReadAtStart: true,
  },
  mon_osd_min_down_reporters: {
    type: 'number',
    default: 2,
    min: 1,
    max: 1000,
    description:
      'The number of failure reports needed to mark an OSD down. By default, the reports must come from different hosts. If they come from at most half of the other hosts, one more report or 2 more seconds are needed.',
    takesEffect: 'immediately',
  },
  mon_initial_format: {
    type: 'number',
    default: NEWEST_FORMAT,
    min: UNNAMED_FORMAT,
    max: NEWEST_FORMAT,
    afterCreation: "to raise the format, run 'sepiola upgrade finalize'",
    description: 'For tests of upgrades: the format with which a new cluster starts.',
    takesEffect: 'on restart',
    format: 3,
  },
  mon_osd_reporter_subtree_level: {
    type: 'string',
    default: 'host',
    description:
      'Failure reports from OSDs in the same CRUSH bucket of this type, such as one host, count as one report. With too few such buckets, a lower level is used, down to single OSDs.',
    takesEffect: 'immediately',
  },
  mon_osd_down_out_interval_ms: {
    type: 'number',
    default: 600_000,
    min: 0,
    max: 86_400_000,
    description:
      'How long an OSD may be down before it is marked out, which moves its data to other OSDs. The time before the leading monitor first joined a quorum does not count. 0 means never.',
    takesEffect: 'immediately',
  },
  mon_osd_min_in_ratio: {
    type: 'number',
    default: 0.75,
    min: 0,
    max: 1,
    description: 'The monitors stop marking OSDs out automatically when less than this fraction of all OSDs is still marked in.',
    takesEffect: 'immediately',
  },
  mon_osd_beacon_timeout_ms: {
    type: 'number',
    default: 30_000,
    min: 1000,
    max: 3_600_000,
    description: 'An OSD is marked down if the monitors receive no message from it for this long.',
    takesEffect: 'immediately',
  },
  target_max_misplaced_ratio: {
    type: 'number',
    default: 0.05,
    min: 0.001,
    max: 1,
    description:
      'The balancer and a change in the number of PGs move data in steps. This is the largest fraction of replicas that may be waiting to move.',
    takesEffect: 'immediately',
  },
  mon_scrub_interval_ms: {
    type: 'number',
    default: 86_400_000,
    min: 0,
    max: 365 * 86_400_000,
    description: "The time between two runs of 'mon scrub', which checks and compares the monitors' stores. 0 turns the periodic runs off.",
    takesEffect: 'immediately',
    format: 4,
  },
  mon_balancer_active: {
    type: 'boolean',
    default: true,
    description: "Whether the balancer moves PGs to even out how full the disks are. 'balancer on' and 'balancer off' set it.",
    takesEffect: 'immediately',
    format: 3,
  },
  mon_balancer_mode: {
    type: 'string',
    default: 'upmap',
    words: ['upmap', 'none'],
    description: "How the balancer moves PGs: upmap, or none for not at all. 'balancer mode' sets it.",
    takesEffect: 'immediately',
    format: 3,
  },
  mon_balancer_min_bytes: {
    type: 'number',
    default: 64 << 20,
    min: 1,
    max: 2 ** 50,
    description:
      'The balancer moves nothing while the pools hold less data than this, and a pool with less data is not split because of it.',
    takesEffect: 'immediately',
    format: 3,
  },
  mon_max_pg_per_osd: {
    type: 'number',
    default: 500,
    min: 1,
    max: 100_000,
    description: 'The maximum average number of PGs per OSD. Creating a pool or raising pg_num fails if it would exceed this.',
    takesEffect: 'immediately',
  },
  mon_allow_pool_size_one: {
    type: 'boolean',
    default: true,
    description:
      'Whether a pool may be given size 1 while the default size is larger. Unlike in Ceph it is on by default. A confirmation flag is still required.',
    takesEffect: 'immediately',
    format: 3,
  },
  mon_warn_on_pool_no_redundancy: {
    type: 'boolean',
    default: true,
    description: 'Whether a pool of size 1 raises the health warning POOL_NO_REDUNDANCY while the default size is larger.',
    takesEffect: 'immediately',
    format: 3,
  },
  osd_pool_default_pg_autoscale_mode: {
    type: 'string',
    default: 'on',
    words: ['on', 'warn', 'off'],
    description: 'The pg_autoscale_mode of new pools.',
    takesEffect: 'immediately',
    format: 3,
  },
  mon_allow_pool_delete: {
    type: 'boolean',
    default: true,
    description:
      "Whether pools may be deleted. Unlike in Ceph it is on by default, because most clusters are for development. Deletion still requires the pool's name and a confirmation flag.",
    takesEffect: 'immediately',
  },
} as const satisfies Record<string, OptionSpec>
