// OSDMap: the pools, OSDs, CRUSH map and PG placement at one epoch. It is immutable: `apply` returns the next epoch, sharing unchanged
// parts.
// The steps from the raw set to the acting set are Ceph's: crush -> upmap -> up -> primary affinity -> pg_temp / primary_temp.

import { pb } from '../../proto/mod.ts'
import { type Epoch, type PgId, UNNAMED_FORMAT } from '../base/mod.ts'
import { type CrushMap, decodeCrushMap, doRule, hash32_2, ITEM_NONE } from '../crush/mod.ts'
import { blocklistHas, parseInstance } from './blocklist.ts'
import { nextBlocklist, nextOsds, nextPools, nextProfiles, type PbIncremental, withEdits, without } from './increments.ts'
import { OsdTable } from './osd-table.ts'
import { objectHash, pgKey, pgOfKey, placementSeed, stableMod } from './placement.ts'
import {
  badMap,
  type ErasureProfile,
  epochFromPb,
  LUMINOUS,
  MAX_PRIMARY_AFFINITY,
  type MapAddr,
  MapFlag,
  type MapFlagName,
  type OsdInfo,
  type Pool,
  PoolType,
  pgFromPb,
  poolFromPb,
  poolToPb,
  type UpActing,
} from './types.ts'

type PbMap = pb.OsdMap.$Properties

/** The fields of a map. A field that an epoch does not change is the same object as in the previous epoch. */
interface OsdMapFields {
  readonly epoch: Epoch
  readonly fsid: string
  readonly createdMs: number
  readonly modifiedMs: number
  readonly flags: number
  readonly pools: ReadonlyMap<number, Pool>
  readonly poolMax: number
  /** Its length is max_osd. */
  readonly osdTable: OsdTable
  readonly crush: CrushMap
  readonly crushBytes: Uint8Array
  readonly crushVersion: number
  readonly pgTemp: ReadonlyMap<number, readonly number[]>
  readonly primaryTemp: ReadonlyMap<number, number>
  readonly pgUpmap: ReadonlyMap<number, readonly number[]>
  readonly pgUpmapItems: ReadonlyMap<number, readonly (readonly [from: number, to: number])[]>
  readonly pgUpmapPrimaries: ReadonlyMap<number, number>
  readonly blocklist: ReadonlyMap<string, number>
  readonly fullRatio: number
  readonly backfillfullRatio: number
  readonly nearfullRatio: number
  readonly minCompatClient: number | undefined
  readonly format: number | undefined
  readonly erasureProfiles: ReadonlyMap<string, ErasureProfile>
}

const NONE: UpActing = { up: [], upPrimary: -1, acting: [], actingPrimary: -1 }

/** The pools, OSDs and CRUSH map of a cluster at one epoch. Immutable. Maps objects to PGs, and PGs to OSDs. */
export class OSDMap {
  readonly #parts: OsdMapFields
  /** Cached CRUSH results by PG. Shared with the next epoch if the CRUSH map, pools and weights are unchanged. */
  readonly #raw: Map<number, readonly number[]>
  readonly #placed: Map<number, UpActing>
  readonly #byName = new Map<string, Pool>()

  private constructor(parts: OsdMapFields, raw = new Map<number, readonly number[]>(), placed = new Map<number, UpActing>()) {
    this.#parts = parts
    this.#raw = raw
    this.#placed = placed
    for (const pool of parts.pools.values()) this.#byName.set(pool.name, pool)
  }

  get epoch(): Epoch {
    return this.#parts.epoch
  }
  get fsid(): string {
    return this.#parts.fsid
  }
  get createdMs(): number {
    return this.#parts.createdMs
  }
  get modifiedMs(): number {
    return this.#parts.modifiedMs
  }
  /** MapFlag bits. */
  get flags(): number {
    return this.#parts.flags
  }
  get pools(): ReadonlyMap<number, Pool> {
    return this.#parts.pools
  }
  /** The highest pool id ever assigned. */
  get poolMax(): number {
    return this.#parts.poolMax
  }
  get maxOsd(): number {
    return this.#parts.osdTable.length
  }
  get crush(): CrushMap {
    return this.#parts.crush
  }
  get crushBytes(): Uint8Array {
    return this.#parts.crushBytes
  }
  get crushVersion(): number {
    return this.#parts.crushVersion
  }
  /** The pg_temp mappings, keyed by `pgKey`. */
  get pgTemp(): ReadonlyMap<number, readonly number[]> {
    return this.#parts.pgTemp
  }
  get primaryTemp(): ReadonlyMap<number, number> {
    return this.#parts.primaryTemp
  }
  get pgUpmap(): ReadonlyMap<number, readonly number[]> {
    return this.#parts.pgUpmap
  }
  get pgUpmapItems(): ReadonlyMap<number, readonly (readonly [number, number])[]> {
    return this.#parts.pgUpmapItems
  }
  /** @internal The OSDs that pg_upmap_primary moves to the front. Only a map from Ceph has any, and they are not encoded. */
  get pgUpmapPrimaries(): ReadonlyMap<number, number> {
    return this.#parts.pgUpmapPrimaries
  }
  /** @internal */
  withUpmapPrimaries(pgUpmapPrimaries: ReadonlyMap<number, number>): OSDMap {
    return new OSDMap({ ...this.#parts, pgUpmapPrimaries }, this.#raw)
  }
  /** Maps each blocklisted address to its expiry time, in milliseconds since 1970. */
  get blocklist(): ReadonlyMap<string, number> {
    return this.#parts.blocklist
  }
  /** The fraction of an OSD's capacity, from 0 to 1, at which it is marked full. */
  get fullRatio(): number {
    return this.#parts.fullRatio
  }
  get backfillfullRatio(): number {
    return this.#parts.backfillfullRatio
  }
  get nearfullRatio(): number {
    return this.#parts.nearfullRatio
  }
  /** The oldest Ceph release whose clients must be supported. librbd uses it to choose the clone format. */
  get minCompatClient(): number {
    return this.#parts.minCompatClient ?? LUMINOUS
  }
  /** The newest disk and wire format that the cluster may use. `sepiola upgrade finalize` raises it. */
  get format(): number {
    return this.#parts.format ?? UNNAMED_FORMAT
  }
  get erasureProfiles(): ReadonlyMap<string, ErasureProfile> {
    return this.#parts.erasureProfiles
  }

  hasFlag(name: MapFlagName): boolean {
    return (this.#parts.flags & MapFlag[name]) !== 0
  }
  poolByName(name: string): Pool | undefined {
    return this.#byName.get(name)
  }
  /** Returns the OSD with this id, or undefined if it does not exist. */
  osd(id: number): OsdInfo | undefined {
    const osd = this.#parts.osdTable.get(id)
    return osd?.exists ? osd : undefined
  }
  /** The existing OSDs, sorted by id. */
  get osds(): OsdInfo[] {
    return this.#parts.osdTable.existing()
  }
  /** Returns the ids of the OSDs whose entries differ between this map and `other`, including added and removed OSDs. */
  osdsChangedSince(other: OSDMap): number[] {
    return this.#parts.osdTable.changedFrom(other.#parts.osdTable)
  }
  exists(id: number): boolean {
    return this.osd(id) !== undefined
  }
  isUp(id: number): boolean {
    return this.osd(id)?.up === true
  }
  isDown(id: number): boolean {
    return !this.isUp(id)
  }
  isIn(id: number): boolean {
    return this.weight(id) !== 0
  }
  /** Returns an OSD's 16.16 reweight, or 0 if it does not exist. */
  weight(id: number): number {
    return this.osd(id)?.weight ?? 0
  }
  addrOf(id: number): MapAddr | undefined {
    return this.osd(id)?.addr
  }
  /** Returns true if an instance is blocklisted. Pass the host 0.0.0.0 if the instance's host is unknown. */
  isBlocklisted(addr: MapAddr | string): boolean {
    const instance = typeof addr === 'string' ? parseInstance(addr) : addr
    return instance !== undefined && blocklistHas(this.#parts.blocklist, instance)
  }

  objectHash(name: string, namespace = '', key = ''): number {
    return objectHash(name, namespace, key)
  }
  /** Returns the PG of an object, or undefined if the pool does not exist. */
  objectToPg(poolId: number, object: { name: string; namespace?: string; key?: string }): PgId | undefined {
    const pool = this.pools.get(poolId)
    return pool && this.hashToPg(pool, objectHash(object.name, object.namespace, object.key))
  }
  hashToPg(pool: Pool, hash: number): PgId {
    return { pool: pool.id, seed: stableMod(hash, pool.pgNum, pool.pgNumMask) }
  }
  *pgsOfPool(poolId: number): IterableIterator<PgId> {
    const pool = this.pools.get(poolId)
    for (let seed = 0; seed < (pool?.pgNum ?? 0); seed++) yield { pool: poolId, seed }
  }

  /** Returns the raw CRUSH result without nonexistent OSDs. In an erasure-coded pool they leave holes (ITEM_NONE). */
  pgToRaw(pg: PgId): readonly number[] {
    const pool = this.pools.get(pg.pool)
    return pool && pg.seed < pool.pgNum ? this.#existing(pool, this.#chosen(pool, pg.seed)) : []
  }

  /** Returns a PG's up and acting sets at this epoch. The sets are empty if the PG does not exist. Results are cached. */
  pgToUpActing(pg: PgId): UpActing {
    const key = pgKey(pg.pool, pg.seed)
    const known = this.#placed.get(key)
    if (known) return known
    const pool = this.pools.get(pg.pool)
    if (!pool || pg.seed >= pool.pgNum) return NONE
    const placed = this.placeChosen(pool, pg.seed, this.#chosen(pool, pg.seed))
    this.#placed.set(key, placed)
    return placed
  }

  /** Returns the arguments of `doRule` and `traceRule` for a PG. */
  crushCall(pool: Pool, seed: number): Parameters<typeof doRule> {
    const { crush } = this.#parts
    const weights = { length: this.maxOsd, at: (id: number) => this.weight(id) }
    return [crush, pool.crushRule, placementSeed(pool, seed), pool.size, weights, crush.chooseArgsFor(pool.id)]
  }
  /** Returns the CRUSH result with upmaps applied, including OSDs that are down. */
  pgToUpmapped(pg: PgId): readonly number[] {
    return this.#upmapped(this.pgToRaw(pg), pgKey(pg.pool, pg.seed))
  }

  #chosen(pool: Pool, seed: number): readonly number[] {
    const key = pgKey(pool.id, seed)
    let raw = this.#raw.get(key)
    if (!raw) {
      raw = doRule(...this.crushCall(pool, seed))
      this.#raw.set(key, raw)
    }
    return raw
  }
  #existing(pool: Pool, raw: readonly number[]): readonly number[] {
    if (canShift(pool)) return raw.every((id) => this.exists(id)) ? raw : raw.filter((id) => this.exists(id))
    return raw.map((id) => (this.exists(id) ? id : ITEM_NONE))
  }

  /** @internal Returns a PG's up and acting sets, given the OSDs that CRUSH chose. Results are not cached. */
  placeChosen(pool: Pool, seed: number, chosen: readonly number[]): UpActing {
    const key = pgKey(pool.id, seed)
    const wanted = this.#upmapped(this.#existing(pool, chosen), key)
    const up = canShift(pool) ? wanted.filter((id) => this.isUp(id)) : wanted.map((id) => (this.isUp(id) ? id : ITEM_NONE))
    const upPrimary = this.#applyAffinity(pool, seed, up)
    const temp = this.#parts.pgTemp.get(key) ?? []
    const acting = canShift(pool) ? temp.filter((id) => this.isUp(id)) : temp.map((id) => (this.isUp(id) ? id : ITEM_NONE))
    const members = acting.length === 0 ? up : acting
    const wantedPrimary = this.#parts.primaryTemp.get(key)
    // primary_temp is ignored unless that OSD is in the acting set.
    const tempPrimary = wantedPrimary !== undefined && members.includes(wantedPrimary) ? wantedPrimary : undefined
    const primary = acting.length === 0 ? upPrimary : (acting.find((id) => id !== ITEM_NONE) ?? -1)
    return { up, upPrimary, acting: members, actingPrimary: tempPrimary ?? primary }
  }

  /** pg_upmap replaces the whole set, and pg_upmap_items replaces single OSDs. Neither places a PG on an OSD that is out. */
  #upmapped(raw: readonly number[], key: number): number[] {
    const { pgUpmap, pgUpmapItems, pgUpmapPrimaries } = this.#parts
    const whole = pgUpmap.get(key)
    if (whole?.some((id) => this.#isMarkedOut(id))) return [...raw]
    const osds = whole ? [...whole] : [...raw]
    for (const [from, to] of pgUpmapItems.get(key) ?? []) {
      const at = osds.indexOf(from)
      if (at >= 0 && !osds.includes(to) && !this.#isMarkedOut(to)) osds[at] = to
    }
    const primary = pgUpmapPrimaries.get(key)
    const at = primary !== undefined && this.isIn(primary) ? osds.indexOf(primary) : -1
    if (at > 0) [osds[0], osds[at]] = [osds[at] as number, osds[0] as number]
    return osds
  }
  #isMarkedOut(id: number): boolean {
    return id >= 0 && id < this.maxOsd && this.weight(id) === 0
  }

  /**
   * Applies primary affinity: an OSD with a lower affinity declines to be primary for that share of its PGs. In a replicated pool the
   * chosen primary moves to the front.
   */
  #applyAffinity(pool: Pool, seed: number, osds: number[]): number {
    const first = osds.findIndex((id) => id !== ITEM_NONE)
    if (first < 0) return -1
    const affinity = (id: number): number => this.#parts.osdTable.get(id)?.primaryAffinity ?? MAX_PRIMARY_AFFINITY
    let at = first
    if (osds.some((id) => id !== ITEM_NONE && affinity(id) !== MAX_PRIMARY_AFFINITY)) {
      const draw = placementSeed(pool, seed)
      const willing = osds.findIndex(
        (id) => id !== ITEM_NONE && (affinity(id) >= MAX_PRIMARY_AFFINITY || hash32_2(draw, id) >>> 16 < affinity(id)),
      )
      if (willing >= 0) at = willing
    }
    const primary = osds[at] as number
    if (canShift(pool) && at > 0) {
      osds.splice(at, 1)
      osds.unshift(primary)
    }
    return primary
  }

  /**
   * Applies an incremental and returns the next epoch.
   * @throws SepiolaError EINVAL if the incremental is not for epoch + 1, belongs to another cluster, or is corrupt.
   */
  apply(inc: PbIncremental): OSDMap {
    const old = this.#parts
    if (inc.epoch !== old.epoch + 1) throw badMap(`incremental ${inc.epoch} does not follow epoch ${old.epoch}`)
    if (inc.fsid && old.fsid && inc.fsid !== old.fsid) throw badMap(`the incremental belongs to cluster ${inc.fsid}, not ${old.fsid}`)
    if (inc.full) {
      if (inc.full.epoch !== inc.epoch)
        throw badMap(`the incremental for epoch ${inc.epoch} contains the full map of epoch ${inc.full.epoch}`)
      return OSDMap.fromPb(inc.full)
    }
    const parts = nextFields(old, inc)
    const { osdTable, pools } = parts
    // The next epoch keeps the cached placements whose inputs are unchanged.
    const osds = osdTable.changedFrom(old.osdTable).map((id) => [old.osdTable.get(id), osdTable.get(id)] as const)
    const sameWeights = osdTable.length === old.osdTable.length && osds.every(([was, is]) => weightOf(was) === weightOf(is))
    const sameRaw = parts.crushVersion === old.crushVersion && sameWeights && haveSamePlacement(old.pools, pools)
    const same = sameRaw && sameExceptions(old, parts) && osds.every(([was, is]) => hasSameServingState(was, is))
    return new OSDMap(parts, sameRaw ? this.#raw : undefined, same ? this.#placed : undefined)
  }

  /** Builds a map from its protobuf form. @throws SepiolaError EINVAL if the map is invalid. */
  static fromPb(from: PbMap): OSDMap {
    const m = new pb.OsdMap(from)
    const pools = new Map(m.pools.map((pool) => [pool.id ?? 0, poolFromPb(pool)]))
    const keyed = <E extends { pg?: pb.PgId.$Properties | null }, V>(entries: readonly E[], value: (entry: E) => V): Map<number, V> =>
      new Map(
        entries.map((entry) => {
          const { pool, seed } = pgFromPb(entry.pg)
          return [pgKey(pool, seed), value(entry)]
        }),
      )
    return new OSDMap({
      epoch: epochFromPb(m.epoch),
      fsid: m.fsid,
      createdMs: m.createdMs,
      modifiedMs: m.modifiedMs,
      flags: m.flags,
      pools,
      poolMax: Math.max(m.poolMax, 0, ...pools.keys()),
      osdTable: nextOsds(OsdTable.empty, { newMaxOsd: m.maxOsd, newOsds: m.osds }),
      crush: decodeCrushMap(m.crush),
      crushBytes: new Uint8Array(m.crush), // copied, because the source may be part of a large receive buffer
      crushVersion: m.crushVersion,
      pgTemp: keyed(m.pgTemp, (e): readonly number[] => [...(e.osds ?? [])]),
      primaryTemp: keyed(m.primaryTemp, (e) => e.osd ?? 0),
      pgUpmap: keyed(m.pgUpmap, (e): readonly number[] => [...(e.osds ?? [])]),
      pgUpmapItems: keyed(m.pgUpmapItems, pairs),
      pgUpmapPrimaries: new Map(),
      blocklist: new Map(m.blocklist.map((e) => [e.addr ?? '', e.untilMs ?? 0])),
      fullRatio: ratio(m.fullRatioPpm, 0),
      backfillfullRatio: ratio(m.backfillfullRatioPpm, 0),
      nearfullRatio: ratio(m.nearfullRatioPpm, 0),
      minCompatClient: from.minCompatClient ?? undefined,
      format: from.format ?? undefined,
      erasureProfiles: new Map(m.erasureProfiles.map(({ name, values }) => [name ?? '', { ...values }])),
    })
  }
  /** Decodes the output of `encode`. @throws Error if the bytes are not a valid map. */
  static decode(bytes: Uint8Array): OSDMap {
    return OSDMap.fromPb(pb.OsdMap.decode(bytes))
  }

  toPb(): PbMap {
    const p = this.#parts
    return {
      fsid: p.fsid,
      epoch: p.epoch,
      createdMs: p.createdMs,
      modifiedMs: p.modifiedMs,
      flags: p.flags,
      pools: [...p.pools.values()].map(poolToPb),
      poolMax: p.poolMax,
      maxOsd: p.osdTable.length,
      osds: p.osdTable.all(),
      crush: p.crushBytes,
      crushVersion: p.crushVersion,
      pgTemp: [...p.pgTemp].map(([key, osds]) => ({ pg: pgOfKey(key), osds: [...osds] })),
      primaryTemp: [...p.primaryTemp].map(([key, osd]) => ({ pg: pgOfKey(key), osd })),
      pgUpmap: [...p.pgUpmap].map(([key, osds]) => ({ pg: pgOfKey(key), osds: [...osds] })),
      pgUpmapItems: [...p.pgUpmapItems].map(([key, items]) => ({
        pg: pgOfKey(key),
        from: items.map(([from]) => from),
        to: items.map(([, to]) => to),
      })),
      blocklist: [...p.blocklist].map(([addr, untilMs]) => ({ addr, untilMs })),
      fullRatioPpm: Math.round(p.fullRatio * 1e6),
      backfillfullRatioPpm: Math.round(p.backfillfullRatio * 1e6),
      nearfullRatioPpm: Math.round(p.nearfullRatio * 1e6),
      minCompatClient: p.minCompatClient ?? null,
      format: p.format ?? null,
      erasureProfiles: [...p.erasureProfiles].map(([name, values]) => ({ name, values: { ...values } })),
    }
  }
  encode(): Uint8Array {
    return pb.OsdMap.encode(this.toPb())
  }
}

/** Replicas may shift to fill a gap. In an erasure-coded pool the position identifies the shard, so it must not change. */
const canShift = (pool: Pool): boolean => pool.type !== PoolType.erasure

const ratio = (ppm: number | null | undefined, otherwise: number): number => (ppm == null ? otherwise : ppm / 1e6)

function pairs(e: pb.UpmapItems.$Properties): [number, number][] {
  const to = e.to ?? []
  return (e.from ?? []).slice(0, to.length).map((from, i) => [from, to[i] as number])
}

const weightOf = (osd: OsdInfo | undefined): number => (osd?.exists ? osd.weight : 0)

/** @internal The pool fields that CRUSH's result depends on. */
export const PLACEMENT_FIELDS = ['type', 'size', 'crushRule', 'pgNum', 'pgpNum', 'flags'] as const satisfies readonly (keyof Pool)[]
/** Returns true if no pool field that CRUSH uses has changed. For example, a snapshot does not move any PG. */
function haveSamePlacement(a: ReadonlyMap<number, Pool>, b: ReadonlyMap<number, Pool>): boolean {
  if (a === b) return true
  return a.size === b.size && [...a].every(([id, pool]) => PLACEMENT_FIELDS.every((field) => b.get(id)?.[field] === pool[field]))
}

const EXCEPTIONS = ['pgTemp', 'primaryTemp', 'pgUpmap', 'pgUpmapItems'] as const satisfies readonly (keyof OsdMapFields)[]
const sameExceptions = (a: OsdMapFields, b: OsdMapFields): boolean => EXCEPTIONS.every((field) => a[field] === b[field])
/** Returns true if the OSD's existence, up state and primary affinity are unchanged. */
const hasSameServingState = (a: OsdInfo | undefined, b: OsdInfo | undefined): boolean =>
  a?.exists === b?.exists && a?.up === b?.up && a?.primaryAffinity === b?.primaryAffinity

function nextFields(old: OsdMapFields, inc: PbIncremental): OsdMapFields {
  const osdTable = nextOsds(old.osdTable, inc)
  const crushChanged = inc.crush != null && inc.crush.length > 0
  const pools = nextPools(old.pools, inc)
  return {
    epoch: epochFromPb(inc.epoch),
    fsid: old.fsid || (inc.fsid ?? ''),
    createdMs: old.createdMs,
    modifiedMs: inc.modifiedMs || old.modifiedMs,
    flags: inc.newFlags ?? old.flags,
    pools,
    poolMax: Math.max(old.poolMax, ...(inc.newPools ?? []).map((pool) => pool.id ?? 0)),
    osdTable,
    crush: crushChanged ? decodeCrushMap(inc.crush as Uint8Array) : old.crush,
    crushBytes: crushChanged ? new Uint8Array(inc.crush as Uint8Array) : old.crushBytes,
    crushVersion: old.crushVersion + (crushChanged ? 1 : 0),
    pgTemp: withEdits(old.pgTemp, inc.newPgTemp, (e) => [pgFromPb(e.pg), e.osds?.length ? [...e.osds] : undefined], pools, old.pools),
    primaryTemp: withEdits(
      old.primaryTemp,
      inc.newPrimaryTemp,
      (e) => [pgFromPb(e.pg), (e.osd ?? -1) < 0 ? undefined : (e.osd ?? 0)],
      pools,
      old.pools,
    ),
    pgUpmap: withEdits(
      without(old.pgUpmap, inc.oldPgUpmap),
      inc.newPgUpmap,
      (e) => [pgFromPb(e.pg), [...(e.osds ?? [])]],
      pools,
      old.pools,
    ),
    pgUpmapItems: withEdits(
      without(old.pgUpmapItems, inc.oldPgUpmapItems),
      inc.newPgUpmapItems,
      (e) => [pgFromPb(e.pg), pairs(e)],
      pools,
      old.pools,
    ),
    pgUpmapPrimaries: old.pgUpmapPrimaries,
    blocklist: nextBlocklist(old.blocklist, inc),
    fullRatio: ratio(inc.fullRatioPpm, old.fullRatio),
    backfillfullRatio: ratio(inc.backfillfullRatioPpm, old.backfillfullRatio),
    nearfullRatio: ratio(inc.nearfullRatioPpm, old.nearfullRatio),
    minCompatClient: inc.minCompatClient ?? old.minCompatClient,
    format: inc.format ?? old.format,
    erasureProfiles: nextProfiles(old.erasureProfiles, inc),
  }
}
