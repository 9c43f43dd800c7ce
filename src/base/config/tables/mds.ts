// The options of metadata servers, and the marks that a restore of a cluster snapshot sets.
import type { OptionSpec } from './option-spec.ts'

export const mdsOptions = {
  mds_beacon_interval_ms: {
    type: 'number',
    default: 500,
    min: 50,
    max: 60_000,
    description: 'The interval between the heartbeats (beacons) that an MDS sends to the monitors.',
    takesEffect: 'immediately',
  },
  mds_beacon_grace_ms: {
    type: 'number',
    default: 5000,
    min: 200,
    max: 600_000,
    description:
      'The time without a beacon after which an MDS is replaced and stops serving. An MDS whose port refuses connections is replaced immediately.',
    takesEffect: 'immediately',
  },
  mds_cache_inodes_max: {
    type: 'number',
    default: 100_000,
    min: 100,
    max: 100_000_000,
    description:
      'The maximum number of inodes in the cache of an MDS. The cache can grow beyond this while clients are using the inodes. On a machine with --memory, the default follows that limit.',
    takesEffect: 'on restart',
  },
  mds_max_caps_per_client: {
    type: 'number',
    default: 50_000,
    min: 100,
    max: 10_000_000,
    description: 'The maximum number of inodes that one client may cache (hold capabilities for).',
    takesEffect: 'on restart',
  },
  mds_bal_split_size: {
    type: 'number',
    default: 10_000,
    min: 10,
    max: 1_000_000,
    description: 'A large directory is stored in fragments. A fragment is split when it has more entries than this.',
    takesEffect: 'on restart',
  },
  mds_bal_merge_size: {
    type: 'number',
    default: 50,
    min: 0,
    max: 100_000,
    description: 'The two halves of a split directory fragment are merged when together they have fewer entries than this.',
    takesEffect: 'on restart',
  },
  mds_reconnect_timeout_ms: {
    type: 'number',
    default: 10_000,
    min: 100,
    max: 600_000,
    description:
      'How long an MDS that takes over waits for the clients of the previous MDS to reconnect. Below 10 s, a client that is cut off can read stale data.',
    takesEffect: 'on restart',
  },
  mds_restored_ms: {
    type: 'number',
    default: 0,
    min: 0,
    description:
      'The time at which a cluster snapshot was restored; set automatically. An MDS does not wait for clients from before the restore to reconnect.',
    takesEffect: 'on restart',
  },
  mon_restored_ms: {
    type: 'number',
    default: 0,
    min: 0,
    description:
      'The time at which a cluster snapshot was restored; set automatically. Clients that connected earlier fetch the cluster maps again.',
    takesEffect: 'on restart',
  },
  mds_log_object_size_bytes: {
    type: 'number',
    default: 4 << 20,
    min: 64 << 10,
    max: 64 << 20,
    description: 'The size of the RADOS objects that store a new MDS journal.',
    takesEffect: 'on restart',
  },
  mon_mds_blocklist_interval_ms: {
    type: 'number',
    default: 86_400_000,
    min: 60_000,
    max: 2_592_000_000,
    description: 'How long the OSDs reject requests from an MDS that has been replaced.',
    takesEffect: 'immediately',
  },
} as const satisfies Record<string, OptionSpec>
