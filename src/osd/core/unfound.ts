// Unfound objects: objects that are in the log but on no available replica, and the OSDs that may still have them (Ceph's
// might_have_unfound).

import { shardCount } from './members.ts'
import type { MissingItem } from './missing.ts'
import type { PgState } from './pg-state.ts'
import { isAbsentInfo, isBackfilled, keyOf, type ObjectKey } from './types.ts'

/** On the primary: returns the missing objects that no queried OSD can supply. */
export function unfoundItems(core: PgState): MissingItem[] {
  if (core.phase !== 'active' || !core.isPrimary) return []
  if (core.dataChunks === undefined) return [...core.missing.values()].filter(({ oid, need }) => core.sourcesOf(oid, need).length === 0)
  return unfoundShards(core, core.dataChunks)
}
/** An erasure-coded object is unfound if some member lacks its shard and fewer than `needed` shards are available. */
function unfoundShards(core: PgState, needed: number): MissingItem[] {
  const lacked = new Map<string, MissingItem>()
  for (const missing of [core.missing, ...core.actingBackfill.map((member) => core.peerMissing.get(member))]) {
    for (const item of missing?.values() ?? []) lacked.set(keyOf(item.oid), item)
  }
  return [...lacked.values()].filter(({ oid, need }) => {
    const own = core.missing.has(oid) ? [] : [core.whoami]
    return shardCount([...own, ...core.sourcesOf(oid, need)]) < needed
  })
}

/** Returns, for each peer with an incomplete backfill, the unfound objects beyond its cursor that it has not reported on yet. */
export function leftoversToAsk(core: PgState, unfound: readonly MissingItem[]): Map<number, ObjectKey[]> {
  const ask = new Map<number, ObjectKey[]>()
  for (const [osd, info] of core.peerInfo) {
    if (!core.map.isUp(osd) || isAbsentInfo(info)) continue
    const reported = core.leftovers.get(osd)
    const objects = unfound.map(({ oid }) => oid).filter((oid) => !isBackfilled(oid, info.lastBackfill) && !reported?.has(keyOf(oid)))
    if (objects.length > 0) ask.set(osd, objects)
  }
  return ask
}

export interface UnfoundLocation {
  readonly osd: number
  readonly status: 'already probed' | 'osd is down' | 'not queried'
}
/** Returns every OSD that has been a member since the PG was last clean, except for OSDs that are marked lost. */
export function mightHaveUnfound(core: PgState): UnfoundLocation[] {
  const { map, info } = core
  const osds = new Set<number>([...core.actingBackfill, ...core.strays, ...core.peerInfo.keys()])
  for (const { last, maybeWentRw, acting } of core.past) {
    if (maybeWentRw && last >= info.history.lastEpochClean) for (const osd of acting) osds.add(osd)
  }
  osds.delete(core.whoami)
  const toAsk = leftoversToAsk(core, unfoundItems(core))
  const suspects: UnfoundLocation[] = []
  for (const osd of [...osds].sort((a, b) => a - b)) {
    if (!map.isUp(osd)) {
      const known = map.osd(osd)
      if (map.exists(osd) && known && (known.lostAt === 0 || known.lostAt < known.upFrom)) suspects.push({ osd, status: 'osd is down' })
      continue
    }
    const reported = core.peerInfo.get(osd)
    const probed =
      !toAsk.has(osd) && (core.peerMissing.has(osd) || (reported !== undefined && (isAbsentInfo(reported) || !core.strays.has(osd))))
    suspects.push({ osd, status: probed ? 'already probed' : 'not queried' })
  }
  return suspects
}
