// The conversion of Ceph's OSDMap, and of its incrementals, to Sepiola's OSDMap. osdmap.ts converts in the other direction.
// Monitors omit the shard order of optimised erasure-coded pools for a client with Ceph 16's features, and the OSDs correct for that.
import type { PgId } from '../../base/mod.ts'
import {
  instanceString,
  MAX_PRIMARY_AFFINITY,
  type MapAddr,
  OSDMap,
  OsdState,
  type PbOsd,
  type PbPool,
  PoolFlag,
  PoolType,
  pgKey,
  poolToPb,
} from '../../maps/mod.ts'
import { AddrKind, decode, type EntityAddr, msOf, type Time, type Value } from '../encoding/mod.ts'
import { incrementalTable, OsdBit, osdMapTable } from './osdmap-table.ts'
import { AUTOSCALE_MODES, EC_OVERWRITES, type poolTable, RJENKINS } from './pool-table.ts'

type CephPool = Value<typeof poolTable>
type Incremental = Value<typeof incrementalTable>
type Profiles = ReadonlyMap<string, Readonly<Record<string, string>>>

/** The pool flags that have the same bit in both maps. */
const COMMON_POOL_FLAGS = Object.values(PoolFlag).reduce((all, flag) => all | flag, 0) & ~PoolFlag.ecOverwrites
const OSD_STATES = Object.values(OsdState).reduce((all, flag) => all | flag, 0)
/** An incremental that does not change the minimum client release has this value. */
const NO_RELEASE = 0xff

/** A cluster's map as a client knows it. */
export interface ClientMap {
  readonly map: OSDMap
  /** For each pool whose objects this client cannot locate, the reason. */
  readonly unusablePools: ReadonlyMap<number, string>
}

function whyUnusable({ readTier, writeTier, objectHash }: CephPool): string | undefined {
  if (readTier >= 0 || writeTier >= 0) return 'it has a cache tier'
  return objectHash === RJENKINS ? undefined : 'it does not use the object hash rjenkins'
}

function unusablePoolsOf(
  pools: Iterable<readonly [number, CephPool]>,
  before: ReadonlyMap<number, string> = new Map(),
): Map<number, string> {
  const unusable = new Map(before)
  for (const [id, pool] of pools) {
    const reason = whyUnusable(pool)
    if (reason) unusable.set(id, reason)
    else unusable.delete(id)
  }
  return unusable
}

function chunksOf({ type, size, stripeWidth, erasureProfile }: CephPool, profiles: Profiles): PbPool {
  if (type !== PoolType.erasure) return {}
  // `osd erasure-code-profile set --force` can change the profile of an existing pool. Placement does not depend on these numbers.
  const k = Number(profiles.get(erasureProfile)?.['k'])
  const dataChunks = k < size && stripeWidth % k === 0 ? k : 1
  return { dataChunks, codingChunks: size - dataChunks }
}

function poolOf(id: number, name: string | undefined, pool: CephPool, profiles: Profiles): PbPool {
  const { type, size, minSize, crushRule, pgNum, pgpNum, pgNumTarget, pgpNumTarget, pgNumPending, lastChange, snapSeq } = pool
  const { quotaMaxBytes, quotaMaxObjects, erasureProfile, stripeWidth } = pool
  return {
    ...{ id, name: name ?? '', type, size, minSize, crushRule, pgNum, pgpNum, pgNumTarget, pgpNumTarget, pgNumPending, lastChange },
    ...{ quotaMaxBytes, quotaMaxObjects, erasureProfile, stripeWidth, snapSeq, ...chunksOf(pool, profiles) },
    flags: (pool.flags & COMMON_POOL_FLAGS) | (pool.flags & EC_OVERWRITES ? PoolFlag.ecOverwrites : 0),
    createdMs: msOf(pool.created),
    pgNumEpoch: pool.resendEpoch,
    poolSnaps: pool.snaps.map(([, snap]) => ({ id: snap.id, name: snap.name, stampMs: msOf(snap.stamp) })),
    application: Object.fromEntries(
      pool.applications.map(([app, notes]) => [app, notes.length === 0 ? '' : JSON.stringify(Object.fromEntries(notes))]),
    ),
    options: { pg_autoscale_mode: AUTOSCALE_MODES[pool.autoscaleMode] ?? 'off' },
  }
}

/** An OSD that has only an address for messenger v1 has none here. */
const addressOf = (addrs: readonly EntityAddr[] = []): MapAddr | undefined => addrs.find(({ kind }) => kind === AddrKind.v2)
const stateOf = (bits: number): PbOsd => ({
  exists: (bits & OsdBit.exists) !== 0,
  up: (bits & OsdBit.up) !== 0,
  autoOut: (bits & OsdBit.autoOut) !== 0,
  state: bits & OSD_STATES,
})
const bitsOf = ({ exists, up, autoOut, state }: PbOsd): number =>
  (exists ? OsdBit.exists : 0) | (up ? OsdBit.up : 0) | (autoOut ? OsdBit.autoOut : 0) | (state ?? 0)

const ppmOf = (ratio: number): number | null => (ratio >= 0 ? Math.round(ratio * 1e6) : null)
const ratiosOf = (part: Record<'fullRatio' | 'backfillfullRatio' | 'nearfullRatio', number>) => ({
  fullRatioPpm: ppmOf(part.fullRatio),
  backfillfullRatioPpm: ppmOf(part.backfillfullRatio),
  nearfullRatioPpm: ppmOf(part.nearfullRatio),
})
const blocklistOf = (entries: readonly (readonly [EntityAddr, Time])[]) =>
  entries.map(([at, until]) => ({ addr: instanceString(at), untilMs: msOf(until) }))
const profilesOf = (profiles: Incremental['forClients']['erasureProfiles']) =>
  profiles.map(([name, values]) => ({ name, values: Object.fromEntries(values) }))

/** The exceptions to CRUSH's placement. Full maps and incrementals encode them alike. */
function exceptionsOf(part: Pick<Incremental['forClients'], 'pgTemp' | 'primaryTemp' | 'pgUpmap' | 'pgUpmapItems'>) {
  return {
    pgTemp: part.pgTemp.map(([pg, osds]) => ({ pg, osds: [...osds] })),
    primaryTemp: part.primaryTemp.map(([pg, osd]) => ({ pg, osd })),
    pgUpmap: part.pgUpmap.map(([pg, osds]) => ({ pg, osds: [...osds] })),
    pgUpmapItems: part.pgUpmapItems.map(([pg, moves]) => ({ pg, from: moves.map(([from]) => from), to: moves.map(([, to]) => to) })),
  }
}

/** Reads a full map. @throws SepiolaError EINVAL if it is invalid. */
export function readOsdMap(bytes: Uint8Array): ClientMap {
  const { forClients: part, forOsds } = decode(osdMapTable, bytes)
  const names = new Map(part.poolNames)
  const erasureProfiles = profilesOf(part.erasureProfiles)
  const profiles = new Map(erasureProfiles.map(({ name, values }) => [name, values]))
  const { fsid, epoch, flags, poolMax, maxOsd, crush, crushVersion } = part
  const map = OSDMap.fromPb({
    ...{ fsid, epoch, flags, poolMax, maxOsd, crush, crushVersion, erasureProfiles, ...exceptionsOf(part), ...ratiosOf(forOsds) },
    createdMs: msOf(part.created),
    modifiedMs: msOf(part.modified),
    pools: part.pools.map(([id, pool]) => poolOf(id, names.get(id), pool, profiles)),
    osds: part.states.map((bits, id) => ({
      id,
      ...stateOf(bits),
      weight: part.weights[id] ?? 0,
      primaryAffinity: part.primaryAffinities[id] ?? MAX_PRIMARY_AFFINITY,
      addr: addressOf(part.addrs[id]) ?? null,
      upFrom: forOsds.epochs[id]?.upFrom ?? 0,
    })),
    blocklist: blocklistOf(forOsds.blocklist),
    minCompatClient: forOsds.minCompatClient,
  })
  const primaries = new Map(part.pgUpmapPrimaries.map(([{ pool, seed }, osd]) => [pgKey(pool, seed), osd]))
  return { map: map.withUpmapPrimaries(primaries), unusablePools: unusablePoolsOf(part.pools) }
}

/** Returns the records of the OSDs that an incremental changes. Ceph applies the kinds of change in this order. */
function changedOsds(old: OSDMap, changes: Incremental['forClients']): PbOsd[] {
  const osds = new Map<number, PbOsd>()
  const osdOf = (id: number): PbOsd => osds.get(id) ?? old.osd(id) ?? { id }
  const change = (id: number, fields: PbOsd): unknown => osds.set(id, { ...osdOf(id), ...fields })
  for (const [id, weight] of changes.weights) change(id, weight === 0 ? { weight } : { weight, exists: true, autoOut: false })
  for (const [id, primaryAffinity] of changes.primaryAffinities) change(id, { primaryAffinity })
  for (const [id, flipped] of changes.flippedStates) {
    const bits = bitsOf(osdOf(id))
    if ((bits & flipped & OsdBit.exists) !== 0) osds.set(id, { id })
    else change(id, stateOf(bits ^ (flipped || OsdBit.up)))
  }
  for (const [id, addrs] of changes.addrs) change(id, { exists: true, up: true, addr: addressOf(addrs) ?? null, upFrom: changes.epoch })
  return [...osds.values()]
}

function changedPools(old: OSDMap, changes: Incremental['forClients'], profiles: Profiles): PbPool[] {
  const names = new Map(changes.poolNames)
  const pools = new Map<number, PbPool>()
  for (const [id, name] of names) {
    const renamed = old.pools.get(id)
    if (renamed) pools.set(id, { ...poolToPb(renamed), name })
  }
  for (const [id, pool] of changes.pools)
    pools.set(id, poolOf(id, names.get(id) ?? old.pools.get(id)?.name, { ...pool, lastChange: changes.epoch }, profiles))
  for (const id of changes.oldPools) pools.delete(id)
  return [...pools.values()]
}

/** Applies an incremental to the map of the previous epoch. @throws SepiolaError EINVAL if it is invalid. */
export function applyIncremental({ map: old, unusablePools }: ClientMap, bytes: Uint8Array): ClientMap {
  const { forClients: changes, forOsds } = decode(incrementalTable, bytes)
  if (changes.wholeMap.length > 0) return readOsdMap(changes.wholeMap)
  const newErasureProfiles = profilesOf(changes.erasureProfiles)
  const profiles = new Map([...old.erasureProfiles, ...newErasureProfiles.map(({ name, values }) => [name, values] as const)])
  const { pgTemp, primaryTemp, pgUpmap, pgUpmapItems } = exceptionsOf(changes)
  // Ceph removes upmaps and blocklist entries after it has added the new ones. Sepiola removes them first.
  const unless = <T extends { pg: PgId }>(entries: T[], removed: readonly PgId[]): T[] => {
    const keys = new Set(removed.map(({ pool, seed }) => pgKey(pool, seed)))
    return entries.filter(({ pg }) => !keys.has(pgKey(pg.pool, pg.seed)))
  }
  const oldBlocklist = forOsds.oldBlocklist.map(instanceString)
  const unlisted = new Set(oldBlocklist)
  const map = old.apply({
    fsid: changes.fsid,
    epoch: changes.epoch,
    modifiedMs: msOf(changes.modified),
    newFlags: changes.flags >= 0 ? changes.flags : null,
    crush: changes.crush,
    newMaxOsd: changes.maxOsd >= 0 ? changes.maxOsd : null,
    newPools: changedPools(old, changes, profiles),
    oldPools: [...changes.oldPools],
    newOsds: changedOsds(old, changes),
    newPgTemp: pgTemp,
    newPrimaryTemp: primaryTemp,
    newPgUpmap: unless(pgUpmap, changes.oldPgUpmap),
    oldPgUpmap: [...changes.oldPgUpmap],
    newPgUpmapItems: unless(pgUpmapItems, changes.oldPgUpmapItems),
    oldPgUpmapItems: [...changes.oldPgUpmapItems],
    newErasureProfiles,
    oldErasureProfiles: [...changes.oldErasureProfiles],
    newBlocklist: blocklistOf(forOsds.blocklist).filter(({ addr }) => !unlisted.has(addr)),
    oldBlocklist,
    ...ratiosOf(forOsds),
    minCompatClient: forOsds.minCompatClient > 0 && forOsds.minCompatClient < NO_RELEASE ? forOsds.minCompatClient : null,
  })
  return { map: withPrimaryChanges(map, changes), unusablePools: unusablePoolsOf(changes.pools, unusablePools) }
}

function withPrimaryChanges(map: OSDMap, { pgUpmapPrimaries, oldPgUpmapPrimaries }: Incremental['forClients']): OSDMap {
  if (pgUpmapPrimaries.length + oldPgUpmapPrimaries.length === 0) return map
  const primaries = new Map(map.pgUpmapPrimaries)
  for (const [{ pool, seed }, osd] of pgUpmapPrimaries) primaries.set(pgKey(pool, seed), osd)
  for (const { pool, seed } of oldPgUpmapPrimaries) primaries.delete(pgKey(pool, seed))
  return map.withUpmapPrimaries(primaries)
}
