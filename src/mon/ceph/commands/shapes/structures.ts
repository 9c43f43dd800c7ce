// The outputs whose structure differs between Sepiola and Ceph. Programs depend on the structure that Sepiola's own clients get, so only
// Ceph's clients get Ceph's. Where releases of Ceph differ, the structure is that of the newest.
import { CEPH_RELEASE } from '../../../../base/mod.ts'
import type { CommandArguments } from '../../../../ceph/mod.ts'
import { objectsAt } from './neutral.ts'

type Json = Record<string, unknown>
/** Changes `json` in place, or returns its replacement. */
type Restructure = (json: Json, args: CommandArguments) => unknown

/** Ceph numbers the types of checksums from 1. */
const CHECKSUMS = ['none', 'xxhash32', 'xxhash64', 'crc32c', 'crc32c_16', 'crc32c_8']
function pools(json: unknown, path: string): void {
  for (const options of objectsAt(json, `${path}.options`))
    if (typeof options['csum_type'] === 'string') options['csum_type'] = CHECKSUMS.indexOf(options['csum_type']) + 1
}
function osdMap(map: Json): void {
  map['primary_temp'] = Object.entries(map['primary_temp'] ?? {}).map(([pgid, osd]) => ({ pgid, osd }))
  pools(map, 'pools[]')
}

/** Ceph has the sections that were asked for by name at the top, next to the summary. */
const pgDump: Restructure = ({ pg_map, ...top }, { dumpcontents = [] }) => {
  const wanted = [dumpcontents].flat()
  if (wanted.length === 0 || wanted.includes('all')) return { ...top, pg_map: { ...(pg_map as Json), pool_statfs: [] } }
  const { pg_stats, pool_stats, osd_stats, ...summary } = pg_map as Json
  const hasSummary = wanted.includes('summary') || wanted.includes('sum')
  return { ...top, pg_map: hasSummary ? summary : undefined, pg_stats, pool_stats, osd_stats, pool_statfs: osd_stats && [] }
}

function metadata(json: unknown): void {
  for (const daemon of [...objectsAt(json, ''), ...objectsAt(json, '[]')]) daemon['ceph_release'] = CEPH_RELEASE.name
}

function report(json: Json): void {
  metadata(json['osd_metadata'])
  for (const map of objectsAt(json, 'osdmap')) osdMap(map)
  json['quorum'] = objectsAt(json, 'quorum')[0]?.['quorum'] ?? []
  for (const [name, section] of Object.entries({ monmap: 'monmap', osdmap: 'osdmap', mdsmap: 'fsmap' }))
    json[`${name}_last_committed`] = objectsAt(json, section)[0]?.['epoch']
  const states = objectsAt(json, 'pgmap.pg_map.pg_stats[]').map(({ state }) => String(state))
  const count = (word: string): number => states.filter((state) => state.split('+').includes(word)).length
  const [{ pg_stats_sum, osd_stats_sum, pool_stats, osd_stats } = {}] = objectsAt(json, 'pgmap.pg_map')
  Object.assign(json, {
    ...{ num_pg: states.length, num_pg_active: count('active'), num_pg_unknown: count('unknown') },
    num_pg_by_state: [...Map.groupBy(states, (state) => state)].map(([state, { length }]) => ({ state, num: length })),
    num_osd: objectsAt(json, 'osdmap.osds[]').length,
    ...{ pool_sum: pg_stats_sum, osd_sum: osd_stats_sum, pool_stats, osd_stats },
  })
}

export const STRUCTURES: ReadonlyMap<string, Restructure> = new Map<string, Restructure>([
  ['osd dump', osdMap],
  ['osd pool ls', (json) => pools(json, '[]')],
  [
    'osd blocklist ls',
    (json) =>
      objectsAt(json, '[]').map(({ addr, range, until }) =>
        range ? { range: String(range).replace('cidr:', ''), until } : { addr, until },
      ),
  ],
  ['osd utilization', (json) => json['utilization']],
  [
    'osd blocked-by',
    (json) => ({
      pg_ready: true,
      osd_blocked_by: { osd_blocked_by_infos: objectsAt(json, '[]').map(({ osd, num_blocked }) => ({ id: osd, num_blocked })) },
    }),
  ],
  ...['mon', 'mgr', 'osd', 'mds'].map((type) => [`${type} metadata`, metadata] as const),
  ['pg dump', pgDump],
  ['report', report],
  [
    'config get',
    (json) => {
      for (const option of objectsAt(json, '*')) option['mask'] = {}
    },
  ],
])
