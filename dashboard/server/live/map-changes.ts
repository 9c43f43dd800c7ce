// The changes from one OSD map to the next, for the timeline.
import { OSD_IN, type OSDMap, type OsdInfo, osdStateNames, type Pool } from '../../../src/maps/mod.ts'
import type { Change } from '../../contract/recording.ts'
import { addedAndRemoved, mergeChanges } from './events.ts'
import { flagsOf } from './map-picture.ts'

type Settings = Readonly<Record<string, string | number>>
/** "size 3 → 2, min_size 2 → 1" */
function settingsChanged(before: Settings, after: Settings): string {
  const shown = (value: string | number = ''): string => String(value) || "''"
  return Object.keys({ ...before, ...after })
    .filter((name) => before[name] !== after[name])
    .map((name) => `${name} ${shown(before[name])} → ${shown(after[name])}`)
    .join(', ')
}
const share = (weight: number): number => Number((weight / OSD_IN).toFixed(3))
const osdSettings = (osd: OsdInfo, staysIn: boolean): Settings => ({
  reweight: staysIn ? share(osd.weight) : '',
  primary_affinity: share(osd.primaryAffinity),
  flags: osdStateNames(osd.state).join('+'),
})
const poolSettings = (pool: Pool): Settings => ({
  ...pool.options,
  name: pool.name,
  size: pool.size,
  min_size: pool.minSize,
  pg_num: pool.pgNum,
  pgp_num: pool.pgpNum,
  pg_num_target: pool.pgNumTarget,
  crush_rule: pool.crushRule,
  max_bytes: pool.quotaMaxBytes,
  max_objects: pool.quotaMaxObjects,
  application: Object.keys(pool.application).join('+'),
})

function* osdChanges(before: OSDMap, after: OSDMap): Generator<Change> {
  const names = (map: OSDMap): string[] => map.osds.map(({ id }) => `osd.${id}`)
  yield* addedAndRemoved(names(before), names(after), 'added', 'removed')
  for (const now of after.osds) {
    const { id } = now
    const who = `osd.${id}`
    const was = before.exists(id) ? before.osd(id) : undefined
    if (now.up !== before.isUp(id)) yield { what: now.up ? 'up' : 'down', who }
    if (!was) continue
    if (after.isIn(id) !== before.isIn(id)) yield { what: after.isIn(id) ? 'in' : 'out', who }
    if (now.upThru > was.upThru) yield { what: 'upThru', who }
    if (now.lostAt > was.lostAt) yield { what: 'lost', who }
    const staysIn = before.isIn(id) && after.isIn(id)
    const detail = settingsChanged(osdSettings(was, staysIn), osdSettings(now, staysIn))
    if (detail) yield { what: 'osdSet', who, detail }
  }
}

function* poolChanges(before: OSDMap, after: OSDMap): Generator<Change> {
  for (const { id, name } of before.pools.values()) if (!after.pools.has(id)) yield { what: 'poolRemoved', who: name }
  for (const now of after.pools.values()) {
    const was = before.pools.get(now.id)
    const who = now.name
    if (!was) {
      yield { what: 'poolCreated', who }
      continue
    }
    const detail = settingsChanged(poolSettings(was), poolSettings(now))
    if (detail) yield { what: 'poolSet', who, detail }
    if (now.snapSeq !== was.snapSeq || now.removedSnaps.join() !== was.removedSnaps.join()) yield { what: 'snapshots', who }
  }
}

function* placementChanges(before: OSDMap, after: OSDMap): Generator<Change> {
  if (after.crushVersion !== before.crushVersion) yield { what: 'crush', who: '' }
  const begun = [...after.pgTemp].filter(([pg, osds]) => before.pgTemp.get(pg)?.join() !== osds.join()).length
  const over = [...before.pgTemp.keys()].filter((pg) => !after.pgTemp.has(pg)).length
  if (begun > 0) yield { what: 'pgTemp', who: String(begun) }
  if (over > 0) yield { what: 'pgTempOver', who: String(over) }
  const upmaps = (map: OSDMap): string => [...map.pgUpmap, ...map.pgUpmapItems].map(String).sort().join(' ')
  if (upmaps(before) !== upmaps(after)) yield { what: 'upmap', who: '' }
}

/** Returns at least one change. @param before undefined if the previous map is unknown. */
export function mapChanges(before: OSDMap | undefined, after: OSDMap): Change[] {
  const other: Change = { what: after.epoch === 1 ? 'created' : 'other', who: '' }
  if (!before) return [other]
  const changes = mergeChanges([
    ...osdChanges(before, after),
    ...poolChanges(before, after),
    ...addedAndRemoved(flagsOf(before), flagsOf(after), 'flagSet', 'flagUnset'),
    ...placementChanges(before, after),
    ...addedAndRemoved([...before.blocklist.keys()], [...after.blocklist.keys()], 'fenced', 'unfenced'),
  ])
  return changes.length > 0 ? changes : [other]
}
