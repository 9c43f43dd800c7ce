// The table of options: each is declared once with its type, default, bounds, description and the time at which a change takes effect (after Ceph's
// options table).
import { unknownOption } from './unknown-option.ts'

export interface OptionSpec {
  readonly type: 'number' | 'string' | 'boolean'
  readonly default: number | string | boolean
  readonly min?: number
  readonly max?: number
  /** Of a string that is a list: the words that it may have, one at least. */
  readonly words?: readonly string[]
  /** Of a string: it is empty, or a URL of HTTP or HTTPS. */
  readonly isUrl?: true
  readonly description: string
  readonly takesEffect: 'at once' | 'on restart'
}

/** Names are Ceph's where Ceph has the option; times carry their unit last. */
export const optionSpecs = {
  osd_heartbeat_interval_ms: {
    type: 'number',
    default: 500,
    min: 100,
    max: 60_000,
    description: 'between two pings of a heartbeat peer',
    takesEffect: 'on restart',
  },
  osd_heartbeat_grace_ms: {
    type: 'number',
    default: 2000,
    min: 500,
    max: 600_000,
    description: 'silence after which a peer is reported failed; more for one that was reported wrongly of late',
    takesEffect: 'at once',
  },
  osd_pool_default_size: { type: 'number', default: 3, min: 1, max: 16, description: 'replicas of a new pool', takesEffect: 'at once' },
  osd_pool_default_min_size: {
    type: 'number',
    default: 0,
    min: 0,
    max: 16,
    description: 'replicas needed to serve I/O; 0 = size - size/2',
    takesEffect: 'at once',
  },
  osd_pool_default_pg_num: {
    type: 'number',
    default: 32,
    min: 1,
    max: 65_536,
    description: 'placement groups of a new pool; fewer for Ceph’s clients as mon_max_pg_per_osd comes near',
    takesEffect: 'at once',
  },
  osd_crush_chooseleaf_type: {
    type: 'number',
    default: 0,
    min: 0,
    max: 11,
    description: 'CRUSH type that the first rule of a new cluster spreads copies over: 0 osd, 1 host, ...',
    takesEffect: 'on restart',
  },
  osd_max_write_size_bytes: {
    type: 'number',
    default: 90 << 20,
    min: 1 << 20,
    max: 1 << 30,
    description: 'largest single write op',
    takesEffect: 'at once',
  },
  osd_max_object_size_bytes: {
    type: 'number',
    default: 128 << 20,
    min: 1 << 20,
    max: 1 << 30,
    description: 'largest object',
    takesEffect: 'at once',
  },
  osd_max_backfills: {
    type: 'number',
    default: 4,
    min: 1,
    max: 64,
    description: 'PGs that one OSD recovers or backfills at a time as primary, and as many as a member of others',
    takesEffect: 'at once',
  },
  osd_backfill_retry_interval_ms: {
    type: 'number',
    default: 10_000,
    min: 100,
    max: 3_600_000,
    description: 'after a member was too full for a backfill, so long until it is asked again',
    takesEffect: 'at once',
  },
  osd_max_trimming_pgs: {
    type: 'number',
    default: 2,
    min: 1,
    max: 64,
    description: 'PGs of one OSD that trim snapshots at a time',
    takesEffect: 'at once',
  },
  osd_class_modules: {
    type: 'string',
    default: '',
    description: 'modules with object classes of one’s own, as paths with commas between; each exports classes by name as its default',
    takesEffect: 'on restart',
  },
  osd_max_copies: {
    type: 'number',
    default: 2,
    min: 1,
    max: 64,
    description: 'objects that one OSD copies from others (copy-from) at a time; each is in memory until it is written',
    takesEffect: 'at once',
  },
  osd_pg_max_concurrent_snap_trims: {
    type: 'number',
    default: 2,
    min: 1,
    max: 64,
    description: 'objects whose clones one PG trims at a time',
    takesEffect: 'at once',
  },
  osd_max_scrubs: {
    type: 'number',
    default: 3,
    min: 1,
    max: 64,
    description: 'PGs of one OSD that are scrubbed at a time, as primary, and as another member',
    takesEffect: 'at once',
  },
  osd_scrub_min_interval_ms: {
    type: 'number',
    default: 86_400_000,
    min: 1000,
    max: 31_536_000_000,
    description: 'from one scrub of a PG to the next, at least',
    takesEffect: 'at once',
  },
  osd_scrub_max_interval_ms: {
    type: 'number',
    default: 604_800_000,
    min: 1000,
    max: 31_536_000_000,
    description: 'the same at most, whatever the load',
    takesEffect: 'at once',
  },
  osd_deep_scrub_interval_ms: {
    type: 'number',
    default: 604_800_000,
    min: 1000,
    max: 31_536_000_000,
    description: 'after so long a scrub is a deep one',
    takesEffect: 'at once',
  },
  osd_scrub_interval_randomize_ratio: {
    type: 'number',
    default: 0.5,
    min: 0,
    max: 10,
    description: 'of the minimal interval, how much is added at random',
    takesEffect: 'at once',
  },
  osd_deep_scrub_randomize_ratio: {
    type: 'number',
    default: 0.15,
    min: 0,
    max: 1,
    description: 'share of scrubs that are deep before their time',
    takesEffect: 'at once',
  },
  osd_scrub_load_threshold: {
    type: 'number',
    default: 0.5,
    min: 0,
    max: 1_000_000,
    description: "load average per CPU from which an OSD's scrubs wait, until their maximal interval",
    takesEffect: 'at once',
  },
  osd_scrub_client_ops_threshold: {
    type: 'number',
    default: 16,
    min: 0,
    max: 1_000_000,
    description: 'client ops unanswered on an OSD above which its scrubs wait, until their maximal interval',
    takesEffect: 'at once',
  },
  osd_scrub_chunk_min: {
    type: 'number',
    default: 5,
    min: 1,
    max: 1000,
    description: 'objects in a chunk of a scrub after writes have preempted it',
    takesEffect: 'at once',
  },
  osd_scrub_chunk_max: {
    type: 'number',
    default: 25,
    min: 1,
    max: 1000,
    description: 'objects that are scrubbed at a time, and that writes wait for',
    takesEffect: 'at once',
  },
  osd_scrub_max_preemptions: {
    type: 'number',
    default: 5,
    min: 0,
    max: 1000,
    description: 'how often writes may preempt a chunk',
    takesEffect: 'at once',
  },
  osd_scrub_sleep_ms: {
    type: 'number',
    default: 0,
    min: 0,
    max: 60_000,
    description: 'between two chunks of a scrub',
    takesEffect: 'at once',
  },
  osd_deep_scrub_stride_bytes: {
    type: 'number',
    default: 512 << 10,
    min: 4096,
    max: 64 << 20,
    description: 'read at a time by a deep scrub',
    takesEffect: 'at once',
  },
  osd_deep_scrub_large_omap_object_key_threshold: {
    type: 'number',
    default: 200_000,
    min: 0,
    max: 1_000_000_000,
    description: 'objects in which a deep scrub finds more omap keys are warned of (LARGE_OMAP_OBJECTS)',
    takesEffect: 'at once',
  },
  osd_deep_scrub_large_omap_object_value_sum_threshold: {
    type: 'number',
    default: 1 << 30,
    min: 0,
    max: 2 ** 40,
    description: 'the same of the bytes of an omap',
    takesEffect: 'at once',
  },
  osd_scrub_during_recovery: {
    type: 'boolean',
    default: false,
    description: 'whether scrubs begin by themselves while an OSD recovers',
    takesEffect: 'at once',
  },
  osd_scrub_auto_repair: {
    type: 'boolean',
    default: false,
    description: 'whether what a deep scrub finds is repaired at once',
    takesEffect: 'at once',
  },
  osd_scrub_auto_repair_num_errors: {
    type: 'number',
    default: 5,
    min: 1,
    max: 1_000_000,
    description: 'errors above which a PG is not repaired by itself',
    takesEffect: 'at once',
  },
  mon_warn_on_misplaced: {
    type: 'boolean',
    default: false,
    description: 'whether copies that are not where they belong, while there are enough of them, are a health warning',
    takesEffect: 'at once',
  },
  mon_warn_pg_not_scrubbed_ratio: {
    type: 'number',
    default: 0.5,
    min: 0,
    max: 100,
    description: 'of the maximal scrub interval, how much a PG may be late before it is warned of; 0 = never',
    takesEffect: 'at once',
  },
  mon_warn_pg_not_deep_scrubbed_ratio: {
    type: 'number',
    default: 0.75,
    min: 0,
    max: 100,
    description: 'the same of the deep scrub interval',
    takesEffect: 'at once',
  },
  mon_osd_warn_num_repaired: {
    type: 'number',
    default: 10,
    min: 0,
    max: 1_000_000,
    description: 'copies of an OSD that were repaired above which it is warned of',
    takesEffect: 'at once',
  },
  osd_recovery_max_active: {
    type: 'number',
    default: 16,
    min: 1,
    max: 256,
    description: 'objects in recovery at a time per OSD while clients are idle; fewer while they are active',
    takesEffect: 'at once',
  },
  osd_recovery_sleep_ms: {
    type: 'number',
    default: 0,
    min: 0,
    max: 60_000,
    description: 'pause after each object in recovery, one at a time; 0 lets the load of clients decide',
    takesEffect: 'at once',
  },
  osd_min_pg_log_entries: {
    type: 'number',
    default: 500,
    min: 10,
    max: 100_000,
    description: 'log entries a PG keeps at least',
    takesEffect: 'at once',
  },
  osd_max_pg_log_entries: {
    type: 'number',
    default: 3000,
    min: 10,
    max: 100_000,
    description: 'log entries above which a PG trims',
    takesEffect: 'at once',
  },
  osd_failsafe_full_ratio: {
    type: 'number',
    default: 0.97,
    min: 0,
    max: 1,
    description: 'used share of its disk from which an OSD takes only what frees space, whatever a client asks for',
    takesEffect: 'at once',
  },
  bluestore_block_size_bytes: {
    type: 'number',
    default: 0,
    min: 0,
    max: 2 ** 52,
    description: "size of a new OSD's block store; 0: what its file system has free",
    takesEffect: 'on restart',
  },
  memstore_device_bytes: {
    type: 'number',
    default: 1 << 30,
    min: 1 << 20,
    max: 2 ** 40,
    description: "size of an OSD's memory store",
    takesEffect: 'on restart',
  },
  osd_pg_log_dups_tracked: {
    type: 'number',
    default: 3000,
    min: 10,
    max: 1_000_000,
    description: 'versions back for which a PG knows requests whose log entries are gone',
    takesEffect: 'at once',
  },
  osd_op_complaint_time_ms: {
    type: 'number',
    default: 30_000,
    min: 100,
    max: 3_600_000,
    description: 'age from which an unanswered operation of a client is told of as slow',
    takesEffect: 'at once',
  },
  osd_client_message_cap: {
    type: 'number',
    default: 256,
    min: 1,
    max: 65_536,
    description: 'client ops in flight per OSD connection',
    takesEffect: 'at once',
  },
  osd_client_message_size_cap_bytes: {
    type: 'number',
    default: 256 << 20,
    min: 1 << 20,
    max: 4 * 2 ** 30,
    description: 'client bytes in flight per OSD',
    takesEffect: 'at once',
  },
  osd_read_lease_ms: {
    type: 'number',
    default: 1600,
    min: 200,
    max: 600_000,
    description: 'how long a primary may serve reads after its replicas last confirmed the interval; below osd_heartbeat_grace_ms',
    takesEffect: 'at once',
  },
  osd_stats_interval_ms: {
    type: 'number',
    default: 5000,
    min: 100,
    max: 60_000,
    description: 'between PG stat reports when nothing changes',
    takesEffect: 'at once',
  },
  mon_lease_ms: { type: 'number', default: 800, min: 100, max: 60_000, description: 'Paxos read lease', takesEffect: 'on restart' },
  mon_election_timeout_ms: {
    type: 'number',
    default: 300,
    min: 50,
    max: 60_000,
    description: 'wait for votes before an election is decided or repeated',
    takesEffect: 'on restart',
  },
  mon_osd_min_down_reporters: {
    type: 'number',
    default: 2,
    min: 1,
    max: 1000,
    description: 'distinct failure domains that must report an OSD before it is marked down',
    takesEffect: 'at once',
  },
  mon_osd_reporter_subtree_level: {
    type: 'string',
    default: 'host',
    description: 'CRUSH type that counts as one reporter; where there are not enough of them, the next below',
    takesEffect: 'at once',
  },
  mon_osd_down_out_interval_ms: {
    type: 'number',
    default: 600_000,
    min: 0,
    max: 86_400_000,
    description: 'down this long, an OSD is marked out; 0 = never',
    takesEffect: 'at once',
  },
  mon_osd_min_in_ratio: {
    type: 'number',
    default: 0.75,
    min: 0,
    max: 1,
    description: 'no automatic out below this share of OSDs in',
    takesEffect: 'at once',
  },
  mon_osd_beacon_timeout_ms: {
    type: 'number',
    default: 30_000,
    min: 1000,
    max: 3_600_000,
    description: 'silence to the monitors after which an OSD is marked down',
    takesEffect: 'at once',
  },
  target_max_misplaced_ratio: {
    type: 'number',
    default: 0.05,
    min: 0.001,
    max: 1,
    description: 'share of copies in the wrong place up to which pgp_num is moved on towards its target',
    takesEffect: 'at once',
  },
  mon_max_pg_per_osd: {
    type: 'number',
    default: 500,
    min: 1,
    max: 100_000,
    description: 'pool creation and a higher pg_num are refused above this average',
    takesEffect: 'at once',
  },
  mon_allow_pool_delete: {
    type: 'boolean',
    default: true,
    description:
      "whether pools may be deleted; on, where Ceph has it off, since most clusters here are for development: their pools' names and a flag guard them",
    takesEffect: 'at once',
  },
  mds_beacon_interval_ms: {
    type: 'number',
    default: 500,
    min: 50,
    max: 60_000,
    description: 'between two beacons of an MDS to the monitors',
    takesEffect: 'at once',
  },
  mds_beacon_grace_ms: {
    type: 'number',
    default: 5000,
    min: 200,
    max: 600_000,
    description: 'silence after which an MDS is replaced (one whose port refuses connections is at once), and stops serving by itself',
    takesEffect: 'at once',
  },
  mds_cache_inodes_max: {
    type: 'number',
    default: 100_000,
    min: 100,
    max: 100_000_000,
    description: 'inodes that an MDS keeps in memory, as far as clients let go of them',
    takesEffect: 'on restart',
  },
  mds_max_caps_per_client: {
    type: 'number',
    default: 50_000,
    min: 100,
    max: 10_000_000,
    description: 'inodes that one client may hold capabilities on',
    takesEffect: 'on restart',
  },
  mds_bal_split_size: {
    type: 'number',
    default: 10_000,
    min: 10,
    max: 1_000_000,
    description: 'names in a directory fragment above which it is split',
    takesEffect: 'on restart',
  },
  mds_bal_merge_size: {
    type: 'number',
    default: 50,
    min: 0,
    max: 100_000,
    description: 'names in two sibling fragments below which they are merged',
    takesEffect: 'on restart',
  },
  mds_reconnect_timeout_ms: {
    type: 'number',
    default: 10_000,
    min: 100,
    max: 600_000,
    description: 'how long a new active MDS waits for the clients of its predecessor',
    takesEffect: 'on restart',
  },
  mds_restored_ms: {
    type: 'number',
    default: 0,
    min: 0,
    description: 'set by a restore of a state: sessions from before it are not waited for',
    takesEffect: 'on restart',
  },
  mon_restored_ms: {
    type: 'number',
    default: 0,
    min: 0,
    description: 'set by a restore of a state: clients from before it fetch their maps anew',
    takesEffect: 'on restart',
  },
  mds_log_object_size_bytes: {
    type: 'number',
    default: 4 << 20,
    min: 64 << 10,
    max: 64 << 20,
    description: 'size of the objects of a new journal',
    takesEffect: 'on restart',
  },
  mon_mds_blocklist_interval_ms: {
    type: 'number',
    default: 86_400_000,
    min: 60_000,
    max: 2_592_000_000,
    description: 'how long a replaced MDS may not write to OSDs',
    takesEffect: 'at once',
  },
  paxos_max_versions: {
    type: 'number',
    default: 500,
    min: 10,
    max: 100_000,
    description: 'committed values and map epochs kept before trimming',
    takesEffect: 'at once',
  },
  auth_service_ticket_ttl_ms: {
    type: 'number',
    default: 3_600_000,
    min: 1000,
    max: 30 * 86_400_000,
    description: 'life of a ticket, and between two rotations of the service secrets that seal tickets',
    takesEffect: 'at once',
  },
  auth_service_required: {
    type: 'string',
    default: 'cephx',
    words: ['cephx', 'none'],
    description: "how Ceph's own clients authenticate: cephx, none (anybody is client.admin), or both",
    takesEffect: 'at once',
  },
  ms_ceph_protocol: {
    type: 'boolean',
    default: true,
    description: "whether monitors and OSDs take new connections of Ceph's own clients",
    takesEffect: 'at once',
  },
  ms_service_mode: {
    type: 'string',
    default: 'crc secure',
    words: ['crc', 'secure'],
    description: "the modes of messenger v2 that Ceph's own clients may choose; with TLS it is secure alone",
    takesEffect: 'at once',
  },
  ms_max_frame_bytes: {
    type: 'number',
    default: 160 << 20,
    min: 1 << 20,
    max: 1 << 30,
    description: 'largest messenger frame sent and accepted: more than osd_max_object_size_bytes, so that a whole object can be read',
    takesEffect: 'on restart',
  },
  ms_max_send_queue_bytes: {
    type: 'number',
    default: 512 << 20,
    min: 1 << 20,
    max: 8 * 2 ** 30,
    description: 'queued or unacknowledged bytes on a session before it is reset',
    takesEffect: 'on restart',
  },
  otel_exporter_otlp_endpoint: {
    type: 'string',
    default: '',
    isUrl: true,
    description: 'the OpenTelemetry collector that takes traces by OTLP over HTTP, such as http://127.0.0.1:4318',
    takesEffect: 'at once',
  },
  otel_traces_sample_ratio: {
    type: 'number',
    default: 1,
    min: 0,
    max: 1,
    description: 'share of the operations that are traced, of those whose caller has not decided',
    takesEffect: 'at once',
  },
  rados_osd_op_timeout_ms: {
    type: 'number',
    default: 0,
    min: 0,
    max: 86_400_000,
    description: 'client op timeout; 0 = wait for ever, as librados',
    takesEffect: 'at once',
  },
  rados_mon_op_timeout_ms: {
    type: 'number',
    default: 30_000,
    min: 0,
    max: 86_400_000,
    description: 'monitor command timeout; 0 = wait for ever',
    takesEffect: 'at once',
  },
  rgw_max_put_size_bytes: {
    type: 'number',
    default: 5 * 2 ** 30,
    min: 1,
    max: 2 ** 40,
    description: 'largest single PUT',
    takesEffect: 'at once',
  },
  rgw_lc_debug_interval: {
    type: 'number',
    default: -1,
    min: -1,
    max: 86_400,
    description: 'how many seconds a day of lifecycle rules lasts, for tests; -1: as long as any other',
    takesEffect: 'at once',
  },
  rgw_bucket_logging_obj_roll_time: {
    type: 'number',
    default: 5,
    min: 1,
    max: 86_400,
    description: "for how many seconds records of a bucket's access log gather before they are written",
    takesEffect: 'at once',
  },
  rgw_crypt_vault_addr: {
    type: 'string',
    default: '',
    description: 'URL of the Vault whose transit engine has the named keys of SSE-KMS; none: the monitors keep them',
    takesEffect: 'at once',
  },
  rgw_crypt_vault_prefix: { type: 'string', default: '/v1/transit', description: 'the path of that engine', takesEffect: 'at once' },
  rgw_crypt_vault_token_file: {
    type: 'string',
    default: '',
    description: 'file with the token for Vault, read at each use; none: an agent at the address adds it',
    takesEffect: 'at once',
  },
  rgw_crypt_vault_namespace: { type: 'string', default: '', description: "Vault's namespace, if it has any", takesEffect: 'at once' },
  rgw_cors_any_origin: {
    type: 'boolean',
    default: true,
    description: 'whether pages of any origin may send signed requests and forms to buckets that have no CORS rules',
    takesEffect: 'at once',
  },
  rgw_remote_addr_param: {
    type: 'string',
    default: 'REMOTE_ADDR',
    description: 'where policies find the address of a client; HTTP_X_FORWARDED_FOR behind a proxy that sets that header itself',
    takesEffect: 'at once',
  },
  rgw_trust_forwarded_https: {
    type: 'boolean',
    default: false,
    description: 'whether policies believe a proxy that says by X-Forwarded-Proto or Forwarded that a client came over TLS',
    takesEffect: 'at once',
  },
  rgw_obj_stripe_size_bytes: {
    type: 'number',
    default: 4 << 20,
    min: 64 << 10,
    max: 64 << 20,
    description: 'RADOS object size of S3 tails',
    takesEffect: 'at once',
  },
} as const satisfies Record<string, OptionSpec>

export type OptionName = keyof typeof optionSpecs
export type ValueOf<N extends OptionName> = (typeof optionSpecs)[N]['type'] extends 'number'
  ? number
  : (typeof optionSpecs)[N]['type'] extends 'string'
    ? string
    : boolean

export class OptionError extends TypeError {}

export const optionNames = Object.keys(optionSpecs) as OptionName[]

/** The words of an option that is a list. */
export const optionWords = (value: string): string[] => value.trim().split(/[\s,]+/)

/** Checks a value against an option's declaration and returns it in the option's type. @throws OptionError. */
export function parseOption(name: string, value: unknown): number | string | boolean {
  const parsed = parseWithinBounds(name, value)
  if (parsed !== roundedIfWhole(name, parsed)) throw new OptionError(`option '${name}' takes a whole number, not ${parsed}`)
  return parsed
}

/** As `parseOption`, but rounds down a fractional count or size, which earlier releases accepted and stored. */
export const parseStoredOption = (name: string, value: unknown): number | string | boolean =>
  roundedIfWhole(name, parseWithinBounds(name, value))

/** Times, ratios and loads. Every other number is a count or a size. */
const FRACTIONAL = /_(ms|interval|time|ratio|load_threshold)$/
const roundedIfWhole = (name: string, value: number | string | boolean): number | string | boolean =>
  typeof value === 'number' && !FRACTIONAL.test(name) ? Math.floor(value) : value

function parseWithinBounds(name: string, value: unknown): number | string | boolean {
  if (!Object.hasOwn(optionSpecs, name)) throw new OptionError(unknownOption(name, optionNames))
  const spec: OptionSpec = optionSpecs[name as OptionName]
  const { words } = spec
  if (words && !optionWords(String(value)).every((word) => words.includes(word))) {
    throw new OptionError(`option '${name}' takes one or more of ${words.join(', ')}, not '${String(value)}'`)
  }
  if (spec.isUrl && value !== '' && !(/^https?:\/\/[^?#]+$/.test(String(value)) && URL.canParse(String(value)))) {
    throw new OptionError(`option '${name}' takes a URL such as http://HOST:PORT, not '${String(value)}'`)
  }
  if (spec.type === 'string') return String(value)
  if (spec.type === 'boolean') {
    if (value === true || value === 'true' || value === '1') return true
    if (value === false || value === 'false' || value === '0') return false
    throw new OptionError(`option '${name}' takes true or false, not '${String(value)}'`)
  }
  const n = typeof value === 'number' ? value : Number(String(value).trim() || Number.NaN)
  if (!Number.isFinite(n)) throw new OptionError(`option '${name}' takes a number, not '${String(value)}'`)
  if ((spec.min !== undefined && n < spec.min) || (spec.max !== undefined && n > spec.max)) {
    throw new OptionError(`option '${name}' must be between ${spec.min} and ${spec.max}, not ${n}`)
  }
  return n
}
