// The conversion of Sepiola's OSDMap to Ceph's encoding.
import { applicationMetadata, compareUtf8, type PgId } from '../../base/mod.ts'
import {
  encodeCrushMap,
  MAX_PRIMARY_AFFINITY,
  type MapAddr,
  MapFlag,
  type OSDMap,
  type OsdInfo,
  type Pool,
  PoolFlag,
  parseInstance,
  pgKey,
  pgOfKey,
} from '../../maps/mod.ts'
import { AddrKind, addr, type EntityAddr, type Input, timeOf, uuid } from '../encoding/mod.ts'
import { canonical, encodeChecked } from './checked-encoding.ts'
import { type clientPart, OsdBit, osdMapTable, type osdPart } from './osdmap-table.ts'
import { AUTOSCALE_MODES, EC_OVERWRITES, type poolTable } from './pool-table.ts'
import { RELEASE } from './release.ts'

/** Flags that every Ceph cluster sets. Without `sortbitwise`, clients list objects in a different order. */
const ALWAYS = MapFlag.sortbitwise | MapFlag.recovery_deletes | MapFlag.purged_snapdirs | MapFlag.pglog_hardlimit
const LAST_MS = (2 ** 32 - 1) * 1000

const byName = <V>(entries: Iterable<[string, V]>): [string, V][] => [...entries].sort(([a], [b]) => compareUtf8(a, b))
const poolsOf = (map: OSDMap): Pool[] => [...map.pools.values()].sort((a, b) => a.id - b.id)
const addrsOf = (at: MapAddr | undefined): EntityAddr[] => (at ? [canonical(addr, { ...at, kind: AddrKind.v2 })] : [])

function cephPool(pool: Pool, epoch: number): Input<typeof poolTable> {
  return {
    type: pool.type,
    size: pool.size,
    minSize: pool.minSize,
    crushRule: pool.crushRule,
    pgNum: pool.pgNum,
    pgpNum: pool.pgpNum,
    pgNumTarget: pool.pgNumTarget,
    pgpNumTarget: pool.pgpNumTarget,
    pgNumPending: pool.pgNumPending,
    flags: (pool.flags & ~PoolFlag.ecOverwrites) | (pool.flags & PoolFlag.ecOverwrites ? EC_OVERWRITES : 0),
    created: timeOf(pool.createdMs),
    lastChange: pool.lastChange,
    resendEpoch: pool.pgNumEpoch,
    // Linux leaves a merged PG only at a map in which this field is the map's own epoch. It can skip the map of the merge, so every later
    // map says so too.
    resendEpochBeforeNautilus: pool.merges.length > 0 ? epoch : pool.pgNumEpoch,
    snapSeq: pool.snapSeq,
    snaps: pool.poolSnaps.map(({ id, name, stampMs }) => [id, { id, name, stamp: timeOf(stampMs) }]),
    quotaMaxBytes: pool.quotaMaxBytes,
    quotaMaxObjects: pool.quotaMaxObjects,
    stripeWidth: pool.stripeWidth,
    erasureProfile: pool.erasureProfile,
    applications: byName(Object.entries(pool.application)).map(([name, noted]) => [
      name,
      byName(Object.entries(applicationMetadata(noted))),
    ]),
    autoscaleMode: Math.max(0, AUTOSCALE_MODES.indexOf(pool.options['pg_autoscale_mode'] ?? 'on')),
  }
}

const removedSnapsOf = (map: OSDMap): [number, [number, number][]][] =>
  poolsOf(map)
    .filter(({ removedSnaps }) => removedSnaps.length > 0)
    .map(({ id, removedSnaps: all }) => [id, Array.from({ length: all.length / 2 }, (_, i) => [all[2 * i]!, all[2 * i + 1]!])])

/** Indexed by OSD id, with gaps. */
type Osds = readonly (OsdInfo | undefined)[]

function compatibleCrush(map: OSDMap, pools: readonly Pool[]): Uint8Array {
  const rules = map.crush.rules.map((rule, id) => {
    if (!rule) return rule
    const sizes = pools.filter(({ crushRule }) => crushRule === id).map(({ size }) => size)
    const [minSize, maxSize] = [Math.min(rule.minSize, ...sizes), Math.max(rule.maxSize, ...sizes)]
    return rule.ruleset === id && minSize === rule.minSize && maxSize === rule.maxSize ? rule : { ...rule, ruleset: id, minSize, maxSize }
  })
  if (rules.every((rule, id) => rule === map.crush.rules[id])) return map.crushBytes
  const crush = map.crush.clone()
  crush.rules = rules
  return encodeCrushMap(crush)
}

const byPg = <V>(entries: ReadonlyMap<number, V>): [PgId, V][] =>
  [...entries].sort(([a], [b]) => a - b).map(([key, value]) => [pgOfKey(key), value])

/**
 * The fields of Ceph's OSDMap that clients use to place PGs. Sepiola uses the same algorithm, but Ceph interprets three things differently:
 * - Up to release 16, Ceph finds a rule by its ruleset and uses it only for the pool sizes that the rule lists. Later releases abort if the
 *   ruleset is not the rule's id. The rules are therefore adjusted.
 * - Up to release 16, Ceph places nothing with a rule for the other pool type. The PGs of such a pool are listed explicitly.
 * - Ceph honours a primary_temp that is not in the PG's acting set. Such an entry is omitted.
 */
function placementOf(map: OSDMap): Input<typeof clientPart> {
  const pools = [...map.pools.values()]
  const upmap = new Map(map.pgUpmap)
  const upmapItems = new Map(map.pgUpmapItems)
  for (const pool of pools.filter(({ crushRule, type }) => map.crush.rules[crushRule]?.type !== type)) {
    for (const pg of map.pgsOfPool(pool.id)) {
      upmap.set(pgKey(pg.pool, pg.seed), map.pgToUpActing(pg).up)
      upmapItems.delete(pgKey(pg.pool, pg.seed))
    }
  }
  return {
    crush: compatibleCrush(map, pools),
    pgTemp: byPg(map.pgTemp),
    primaryTemp: byPg(map.primaryTemp).filter(([pg, osd]) => map.pgToUpActing(pg).actingPrimary === osd),
    pgUpmap: byPg(upmap),
    pgUpmapItems: byPg(upmapItems),
  }
}

function forClients(map: OSDMap, osds: Osds): Input<typeof clientPart> {
  const pools = poolsOf(map)
  return {
    fsid: canonical(uuid, map.fsid),
    epoch: map.epoch,
    created: timeOf(map.createdMs),
    modified: timeOf(map.modifiedMs),
    pools: pools.map((pool) => [pool.id, cephPool(pool, map.epoch)]),
    poolNames: pools.map(({ id, name }) => [id, name]),
    poolMax: map.poolMax,
    flags: map.flags | ALWAYS,
    maxOsd: map.maxOsd,
    states: osds.map((osd) => (osd ? OsdBit.exists | (osd.up ? OsdBit.up : 0) | (osd.autoOut ? OsdBit.autoOut : 0) | osd.state : 0)),
    weights: osds.map((osd) => osd?.weight ?? 0),
    addrs: osds.map((osd) => addrsOf(osd?.addr)),
    primaryAffinities: osds.map((osd) => osd?.primaryAffinity ?? MAX_PRIMARY_AFFINITY),
    erasureProfiles: byName(map.erasureProfiles).map(([name, profile]) => [name, byName(Object.entries(profile))]),
    crushVersion: map.crushVersion,
    // Clients remove these snapshots from the writes that they resend. Repeating a snapshot in several epochs is harmless.
    newRemovedSnaps: removedSnapsOf(map),
    ...placementOf(map),
  }
}

function forOsds(map: OSDMap, osds: Osds): Input<typeof osdPart> {
  const heartbeats = osds.map((osd) => addrsOf(osd?.hbAddr))
  return {
    heartbeatBackAddrs: heartbeats,
    heartbeatFrontAddrs: heartbeats,
    clusterAddrs: osds.map((osd) => addrsOf(osd?.addr)),
    epochs: osds.map((osd) => {
      const { lastCleanBegin, lastCleanEnd, upFrom, upThru, downAt, lostAt } = osd ?? {}
      return { lastCleanBegin, lastCleanEnd, upFrom, upThru, downAt, lostAt }
    }),
    uuids: osds.map((osd) => canonical(uuid, osd?.uuid ?? '')),
    extras: osds.map((osd) => ({ downStamp: timeOf(osd?.downStampMs ?? 0), oldWeight: osd?.oldWeight, deadEpoch: osd?.deadEpoch })),
    // This map version cannot hold network ranges. OSDs enforce the blocklist from Sepiola's own map.
    blocklist: [...map.blocklist].flatMap(([entry, untilMs]) => {
      const instance = parseInstance(entry)
      return instance ? [[canonical(addr, { ...instance, kind: AddrKind.any }), timeOf(Math.min(untilMs, LAST_MS))] as const] : []
    }),
    nearfullRatio: Math.fround(map.nearfullRatio),
    fullRatio: Math.fround(map.fullRatio),
    backfillfullRatio: Math.fround(map.backfillfullRatio),
    minCompatClient: map.minCompatClient,
    osdRelease: RELEASE,
    removedSnapsQueue: removedSnapsOf(map),
  }
}

const written = new WeakMap<OSDMap, Uint8Array>()

/** Encodes a map and caches the result. @throws SepiolaError if the encoding would not decode to the same map. */
export function cephOsdMap(map: OSDMap): Uint8Array {
  let bytes = written.get(map)
  if (!bytes) {
    const osds = Array.from({ length: map.maxOsd }, (_, id) => map.osd(id))
    // Copy the bytes, because the writer's buffer may be twice as large.
    bytes = encodeChecked('osdmap', osdMapTable, { forClients: forClients(map, osds), forOsds: forOsds(map, osds) }).slice()
    written.set(map, bytes)
  }
  return bytes
}
