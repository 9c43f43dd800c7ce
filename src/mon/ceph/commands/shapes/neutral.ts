// The keys of Ceph's output for which Sepiola has no value. Ceph's clients get a neutral value, so that programs with fixed structures can
// decode the output. Sepiola's own clients do not get these keys. The manual's table of differences lists every entry.

export interface NeutralKeys {
  /** Why Sepiola has no value, for the manual. */
  readonly reason: string
  /** The objects that get the keys: for each command, their paths in its output. `[]` stands for each element, and `*` for each member. */
  readonly places: Places
  readonly values: Readonly<Record<string, unknown>>
}
type Places = Readonly<Record<string, readonly string[]>>

const all = (value: unknown, names: string): Record<string, unknown> => Object.fromEntries(names.split(/\s+/).map((name) => [name, value]))
const below = (places: Places, key: string): Places =>
  Object.fromEntries(Object.entries(places).map(([prefix, paths]) => [prefix, paths.map((path) => (path === '' ? key : `${path}.${key}`))]))
function union(...parts: Places[]): Places {
  const places: Record<string, string[]> = {}
  for (const [prefix, paths] of parts.flatMap((part) => Object.entries(part))) places[prefix] = [...(places[prefix] ?? []), ...paths]
  return places
}

/** Ceph prints this for an event that has not happened. */
const NEVER = '0.000000'
const ONE_OR_ALL = ['', '[]']

const MONMAP = { 'mon dump': [''], quorum_status: ['monmap'], mon_status: ['monmap'], report: ['monmap'] }
const OSDMAP = { 'osd dump': [''], report: ['osdmap'] }
const FSMAP = { 'fs dump': [''], 'mds stat': ['fsmap'], report: ['fsmap'] }
const MDSMAPS = union(below(FSMAP, 'filesystems[].mdsmap'), { 'fs get': ['mdsmap'] })
const MON_METADATA = { 'mon metadata': ONE_OR_ALL }
const OSD_METADATA = { 'osd metadata': ONE_OR_ALL, report: ['osd_metadata[]'] }
const PGS = {
  ...Object.fromEntries(['ls', 'ls-by-pool', 'ls-by-osd', 'ls-by-primary'].map((verb) => [`pg ${verb}`, ['pg_stats[]']])),
  'pg dump': ['pg_map.pg_stats[]'],
  'pg dump_stuck': ['stuck_pg_stats[]'],
}
const POOL_SUMS = {
  'pg dump': ['pg_map.pg_stats_sum', 'pg_map.pool_stats[]'],
  report: ['pgmap.pg_map.pg_stats_sum', 'pgmap.pg_map.pool_stats[]'],
}
const OSD_STATS = { 'pg dump': ['pg_map.osd_stats_sum', 'pg_map.osd_stats[]'], report: ['pgmap.pg_map.osd_stats_sum'] }
const STAT_SUMS = below(union(PGS, POOL_SUMS), 'stat_sum')
const UNUSED_SPACE = all(0, 'data_compressed data_compressed_allocated data_compressed_original')

export const NEUTRAL_KEYS: readonly NeutralKeys[] = [
  {
    reason: 'Sepiola has no cache tiers and no deduplication',
    places: STAT_SUMS,
    values: all(
      0,
      `num_objects_dirty num_whiteouts num_objects_hit_set_archive num_bytes_hit_set_archive num_flush num_flush_kb num_evict num_evict_kb
      num_promote num_flush_mode_high num_flush_mode_low num_evict_mode_some num_evict_mode_full num_objects_pinned num_objects_manifest`,
    ),
  },
  {
    reason: 'OSDs do not report these counts',
    places: STAT_SUMS,
    values: all(0, 'num_object_clones num_objects_missing num_objects_omap num_legacy_snapsets'),
  },
  {
    reason: 'OSDs do not report these times and details of a PG',
    places: PGS,
    values: {
      ...all(NEVER, 'last_fresh last_peered last_became_active last_became_peered last_unstale last_undegraded last_fullsized'),
      ...all(0, 'parent_split_bits objects_scrubbed log_dups_size last_scrub_duration scrub_duration objects_trimmed snaptrim_duration'),
      ...all(false, 'stats_invalid dirty_stats_invalid omap_stats_invalid hitset_stats_invalid hitset_bytes_stats_invalid'),
      ...all(false, 'pin_stats_invalid manifest_stats_invalid'),
      parent: '0.0',
      scrub_schedule: '',
    },
  },
  {
    reason: 'OSDs report the space of a disk, and not its division among pools',
    places: POOL_SUMS,
    values: {
      store_stats: {
        ...all(0, 'total available internally_reserved allocated data_stored omap_allocated internal_metadata'),
        ...UNUSED_SPACE,
      },
      num_store_stats: 0,
    },
  },
  {
    reason: 'OSDs do not report these figures',
    places: OSD_STATS,
    values: { ...all(0, 'num_per_pool_osds num_per_pool_omap_osds snap_trim_queue_len num_snap_trimming'), network_ping_times: [] },
  },
  { reason: 'Data is not compressed', places: below(OSD_STATS, 'statfs'), values: UNUSED_SPACE },
  {
    reason: 'Sepiola has no stretch mode, and its monitors have no optional features',
    places: MONMAP,
    values: {
      ...all('', 'disallowed_leaders tiebreaker_mon removed_ranks'),
      stretch_mode: false,
      features: { persistent: [], optional: [] },
    },
  },
  { reason: 'Monitors do not record these', places: below(MONMAP, 'mons[]'), values: { crush_location: [], time_added: NEVER } },
  {
    reason: 'Monitors have no optional features',
    places: { quorum_status: [''] },
    values: { features: { quorum_con: '0', quorum_mon: [] } },
  },
  { reason: 'Sepiola lacks these features', places: OSDMAP, values: { allow_crimson: false, pg_upmap_primaries: [] } },
  {
    reason: 'Sepiola lacks these features',
    places: union(below(OSDMAP, 'pools[]'), { 'osd pool ls': ['[]'] }),
    values: { is_stretch_pool: false, nonprimary_shards: '{}' },
  },
  {
    reason: 'Each shard has its own failure domain',
    places: union(below(OSDMAP, 'erasure_code_profiles.*'), { 'osd erasure-code-profile get': [''] }),
    values: all('0', 'crush-num-failure-domains crush-osds-per-failure-domain'),
  },
  {
    reason: 'CRUSH has no multi-step retry rules',
    places: { 'osd crush show-tunables': [''], 'osd crush dump': ['tunables'], report: ['crushmap.tunables'] },
    values: all(0, 'msr_descents msr_collision_tries has_msr_rules'),
  },
  {
    reason: 'A file system has one active metadata server, and no quiescing',
    places: MDSMAPS,
    values: { bal_rank_mask: '-1', qdb_leader: 0, qdb_cluster: [] },
  },
  { reason: 'The size of extended attributes is not a setting', places: MDSMAPS, values: { max_xattr_size: 0 } },
  { reason: 'Metadata servers do not report these counts', places: { 'fs status': ['mdsmap[]'] }, values: all(0, 'caps dirs dns rate') },
  {
    reason: 'Sepiola lacks these features',
    places: below(MDSMAPS, 'flags_state'),
    values: all(false, 'refuse_standby_for_another_fs balance_automate'),
  },
  {
    reason: 'Daemons do not report these facts about their host',
    places: union(MON_METADATA, OSD_METADATA, { 'mds metadata': ONE_OR_ALL, 'mgr metadata': ONE_OR_ALL }),
    values: all('', 'distro distro_description distro_version mem_swap_kb'),
  },
  {
    reason: 'Daemons do not report these facts about their disks. `sepiola disk ls` lists the disks',
    places: union(MON_METADATA, OSD_METADATA),
    values: all('', 'ceph_version_when_created created_at devices device_ids device_paths'),
  },
  { reason: 'Data is not compressed', places: MON_METADATA, values: { compression_algorithms: 'none' } },
  {
    reason: 'OSDs do not report these facts',
    places: OSD_METADATA,
    values: all(
      '',
      'osd_data default_device_class rotational journal_rotational osdspec_affinity back_iface front_iface network_numa_unknown_ifaces',
    ),
  },
  { reason: "The log records only the sender's name", places: { 'log last': ['[]'] }, values: { rank: '', addrs: { addrvec: [] } } },
  { reason: 'The balancer does not time its rounds', places: { 'balancer status': [''] }, values: { last_optimize_duration: '' } },
  { reason: 'Changes of the configuration have no description', places: { 'config log': ['[]'] }, values: { name: '' } },
  {
    reason: 'Options have no such attributes, and some have no bounds',
    places: { 'config help': [''] },
    values: { ...all('', 'long_desc daemon_default min max'), ...all([], 'tags services see_also flags'), level: 'advanced' },
  },
]

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null && !Array.isArray(value)

/** Returns the objects at a path of a JSON value. */
export function objectsAt(json: unknown, path: string): Record<string, unknown>[] {
  const steps = path.replaceAll('[]', '.[]').split('.').filter(Boolean)
  const next = (value: unknown, step: string): unknown[] => {
    if (step === '[]') return Array.isArray(value) ? value : []
    return !isObject(value) ? [] : step === '*' ? Object.values(value) : [value[step]]
  }
  return steps.reduce((values: unknown[], step) => values.flatMap((value) => next(value, step)), [json]).filter(isObject)
}

export const hasNeutralKeys = (prefix: string): boolean => NEUTRAL_KEYS.some(({ places }) => Object.hasOwn(places, prefix))

/** Adds the neutral keys of a command to its output. A key that the output has keeps its value. */
export function addNeutralKeys(prefix: string, json: unknown): void {
  for (const { places, values } of NEUTRAL_KEYS) {
    const paths = Object.hasOwn(places, prefix) ? (places[prefix] ?? []) : []
    for (const object of paths.flatMap((path) => objectsAt(json, path))) for (const key in values) object[key] ??= values[key]
  }
}
