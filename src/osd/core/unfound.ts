// Finds the objects that the log names and no copy at hand has, and the OSDs that might have them yet (Ceph's might_have_unfound).

import { shardCount } from './members.ts'
import type { MissingItem } from './missing.ts'
import type { PgState } from './pg-state.ts'
import { isAbsentInfo, isBackfilled, keyOf, type ObjectKey } from './types.ts'

/** As primary: what we lack and nobody whom we have asked can give. */
export function unfoundItems(core: PgState): MissingItem[] {
  if (core.phase !== 'active' || !core.isPrimary) return []
  if (core.dataChunks === undefined) return [...core.missing.values()].filter(({ oid, need }) => core.sourcesOf(oid, need).length === 0)
  return unfoundShards(core, core.dataChunks)
}
/** An object is made of any `needed` of its shards; with fewer at hand those that lack theirs cannot be given it. */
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

/** Peers that have yet to say what they have from before their backfill, and of which unfound objects. */
export function leftoversToAsk(core: PgState, unfound: readonly MissingItem[]): Map<number, ObjectKey[]> {
  const ask = new Map<number, ObjectKey[]>()
  for (const [osd, info] of core.peerInfo) {
    if (!core.map.isUp(osd) || isAbsentInfo(info)) continue
    const told = core.leftovers.get(osd)
    const objects = unfound.map(({ oid }) => oid).filter((oid) => !isBackfilled(oid, info.lastBackfill) && !told?.has(keyOf(oid)))
    if (objects.length > 0) ask.set(osd, objects)
  }
  return ask
}

export interface UnfoundLocation {
  readonly osd: number
  readonly status: 'already probed' | 'osd is down' | 'not queried'
}
/** Whoever was a member since the PG was last clean; of those that are lost nothing is to be hoped. */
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
    const told = core.peerInfo.get(osd)
    const probed = !toAsk.has(osd) && (core.peerMissing.has(osd) || (told !== undefined && (isAbsentInfo(told) || !core.strays.has(osd))))
    suspects.push({ osd, status: probed ? 'already probed' : 'not queried' })
  }
  return suspects
}
