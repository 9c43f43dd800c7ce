// The pending OSDMap: the next epoch as the leader builds it. Reads include the pending edits, and edits do not affect the committed map.
import { pb } from '../../../../proto/mod.ts'
import { type PgId, utf8 } from '../../../base/mod.ts'
import {
  type CrushMap,
  type Draw,
  type ErasureProfile,
  encodeCrushMap,
  MAX_PRIMARY_AFFINITY,
  MapFlag,
  type OSDMap,
  type OsdInfo,
  OsdState,
  PLACEMENT_FIELDS,
  type Pool,
  pgKey,
  pgOfKey,
  poolToPb,
  staleSince,
} from '../../../maps/mod.ts'

type Incremental = pb.OsdMapIncremental.$Properties
type PgNumFields = 'pgNumTarget' | 'pgpNumTarget' | 'pgNumPending' | 'merges' | 'pgNumEpoch'
type PoolFields = Omit<Pool, 'pgNumMask' | 'pgpNumMask'>

export type OsdMetadata = Readonly<Record<string, string>>

const NEW_OSD: Omit<OsdInfo, 'id'> = {
  exists: true,
  up: false,
  weight: 0,
  primaryAffinity: MAX_PRIMARY_AFFINITY,
  addr: undefined,
  hbAddr: undefined,
  uuid: '',
  upFrom: 0,
  upThru: 0,
  downAt: 0,
  lastCleanBegin: 0,
  lastCleanEnd: 0,
  lostAt: 0,
  deadEpoch: 0,
  downStampMs: 0,
  autoOut: false,
  oldWeight: 0,
  state: 0,
}

interface OsdCounts {
  all: number
  up: number
  in: number
}
function countOsds(osds: readonly (OsdInfo | undefined)[]): OsdCounts {
  const counts = { all: 0, up: 0, in: 0 }
  for (const osd of osds) {
    if (!osd) continue
    counts.all++
    if (osd.up) counts.up++
    if (osd.weight > 0) counts.in++
  }
  return counts
}

export class PendingMap {
  readonly base: OSDMap
  readonly #osds = new Map<number, OsdInfo>()
  readonly #removedOsds = new Set<number>()
  readonly #pools = new Map<number, PoolFields>()
  readonly #removedPools = new Set<number>()
  #poolMax: number
  #maxOsd: number
  #flags: number
  #crush: CrushMap | undefined
  readonly #pgTemp = new Map<number, readonly number[]>()
  readonly #primaryTemp = new Map<number, number>()
  /** PGs that have a different primary for this epoch only, with their previous primary_temp. */
  readonly #repeering = new Map<number, number>()
  readonly #upmap = new Map<number, readonly number[] | undefined>()
  readonly #upmapItems = new Map<number, readonly (readonly [number, number])[] | undefined>()
  readonly #blocklist = new Map<string, number | undefined>()
  readonly #ratios: { full?: number; backfillfull?: number; nearfull?: number } = {}
  readonly #erasureProfiles = new Map<string, ErasureProfile | undefined>()
  readonly metadata = new Map<number, OsdMetadata | undefined>()
  minCompatClient: number | undefined
  newFormat: number | undefined
  #upChanged = false
  #inChanged = false
  #baseCounts: OsdCounts | undefined

  constructor(base: OSDMap) {
    this.base = base
    this.#poolMax = base.poolMax
    this.#maxOsd = base.maxOsd
    this.#flags = base.flags
  }

  /** The epoch that this map will have once it is committed. */
  get epoch(): number {
    return this.base.epoch + 1
  }
  get isEmpty(): boolean {
    const { base } = this
    return (
      this.#flags === base.flags &&
      this.#maxOsd === base.maxOsd &&
      this.#crush === undefined &&
      this.minCompatClient === undefined &&
      this.newFormat === undefined &&
      Object.keys(this.#ratios).length === 0 &&
      [this.#osds, this.#removedOsds, this.#pools, this.#removedPools, this.#pgTemp, this.#primaryTemp].every((part) => part.size === 0) &&
      [this.#upmap, this.#upmapItems, this.#blocklist, this.#erasureProfiles, this.metadata].every((part) => part.size === 0)
    )
  }
  /** True if an edit may move PGs. */
  get changesPlacement(): boolean {
    const { base } = this
    const isSameOsd = ({ id, weight }: OsdInfo): boolean => base.osd(id)?.weight === weight
    const isSamePool = (pool: PoolFields): boolean => PLACEMENT_FIELDS.every((field) => base.pools.get(pool.id)?.[field] === pool[field])
    return (
      this.#crush !== undefined ||
      [this.#removedOsds, this.#removedPools, this.#upmap, this.#upmapItems].some(({ size }) => size > 0) ||
      ![...this.#osds.values()].every(isSameOsd) ||
      ![...this.#pools.values()].every(isSamePool)
    )
  }
  get upChanged(): boolean {
    return this.#upChanged
  }
  get inChanged(): boolean {
    return this.#inChanged
  }

  // ---- OSDs

  osd(id: number): OsdInfo | undefined {
    return this.#removedOsds.has(id) ? undefined : (this.#osds.get(id) ?? this.base.osd(id))
  }
  get osds(): OsdInfo[] {
    const { osds } = this.base
    if (this.#osds.size + this.#removedOsds.size === 0) return osds
    const added = [...this.#osds.values()].filter(({ id }) => !this.base.exists(id))
    const kept = osds.map(({ id }) => this.osd(id)).filter((osd) => osd !== undefined)
    return kept.concat(added).sort((a, b) => a.id - b.id)
  }
  /** Counts the OSDs. Takes time in proportion to the edits, so it can be called for each of many OSDs that fail together. */
  get osdCounts(): OsdCounts {
    const edited = [...this.#osds.keys(), ...this.#removedOsds]
    const base = (this.#baseCounts ??= countOsds(this.base.osds))
    const [was, is] = [countOsds(edited.map((id) => this.base.osd(id))), countOsds(edited.map((id) => this.osd(id)))]
    return { all: base.all - was.all + is.all, up: base.up - was.up + is.up, in: base.in - was.in + is.in }
  }
  get maxOsd(): number {
    return this.#maxOsd
  }
  createOsd(id: number, fields: Partial<OsdInfo>): void {
    this.#removedOsds.delete(id)
    this.#osds.set(id, { id, ...NEW_OSD, ...fields })
    this.#maxOsd = Math.max(this.#maxOsd, id + 1)
    if ((fields.weight ?? 0) > 0) this.#inChanged = true
  }
  editOsd(id: number, changes: Partial<OsdInfo>): void {
    const osd = this.osd(id)
    if (!osd) return
    const next = { ...osd, ...changes }
    this.#upChanged ||= next.up !== osd.up
    this.#inChanged ||= next.weight > 0 !== osd.weight > 0
    this.#osds.set(id, next)
  }
  removeOsd(id: number): void {
    this.#osds.delete(id)
    if (this.base.osd(id)) this.#removedOsds.add(id)
    this.#upChanged = true
    this.#inChanged = true
    this.metadata.set(id, undefined)
  }
  setMaxOsd(count: number): void {
    this.#maxOsd = count
  }

  /** Marks an OSD down. `dead` means that its process is known to have exited, so peers need not wait for it to stop serving. */
  markDown(id: number, nowMs: number, dead: boolean): void {
    this.editOsd(id, { up: false, downAt: this.epoch, downStampMs: nowMs, ...(dead ? { deadEpoch: this.epoch } : {}) })
  }

  // ---- pools

  pool(id: number): PoolFields | undefined {
    return this.#removedPools.has(id) ? undefined : (this.#pools.get(id) ?? this.base.pools.get(id))
  }
  get pools(): PoolFields[] {
    const ids = new Set([...this.base.pools.keys(), ...this.#pools.keys()])
    return [...ids]
      .sort((a, b) => a - b)
      .map((id) => this.pool(id))
      .filter((pool) => pool !== undefined)
  }
  poolByName(name: string): PoolFields | undefined {
    return this.pools.find((pool) => pool.name === name)
  }
  createPool(fields: Omit<PoolFields, 'id' | 'lastChange' | 'createdEpoch' | PgNumFields>): number {
    const id = ++this.#poolMax
    const { pgNum, pgpNum } = fields
    const steady = { pgNumTarget: pgNum, pgpNumTarget: pgpNum, pgNumPending: pgNum, merges: [], pgNumEpoch: 0 }
    this.#pools.set(id, { ...fields, ...steady, id, lastChange: this.epoch, createdEpoch: this.epoch })
    return id
  }
  editPool(id: number, changes: Partial<PoolFields>): void {
    const pool = this.pool(id)
    if (pool) this.#pools.set(id, { ...pool, ...changes, lastChange: this.epoch })
  }
  removePool(id: number): void {
    this.#pools.delete(id)
    if (this.base.pools.has(id)) this.#removedPools.add(id)
  }

  // ---- flags, CRUSH and other fields

  get flags(): number {
    return this.#flags
  }
  setFlags(flags: number): void {
    this.#flags = flags
  }
  /** For reading only. Use editCrush to make changes. */
  get crush(): CrushMap {
    return this.#crush ?? this.base.crush
  }
  /** Edits a copy, which is kept unless `edit` throws or returns false. */
  editCrush(edit: (crush: CrushMap) => unknown): void {
    const copy = this.crush.clone()
    if (edit(copy) === false) return
    copy.finalize()
    this.#crush = copy
  }
  setCrush(crush: CrushMap): void {
    this.#crush = crush
  }
  pgTempOf(pg: PgId): readonly number[] {
    const key = pgKey(pg.pool, pg.seed)
    return this.#pgTemp.get(key) ?? this.base.pgTemp.get(key) ?? []
  }
  /** An empty list removes it. */
  setPgTemp(pg: PgId, osds: readonly number[]): void {
    this.#pgTemp.set(pgKey(pg.pool, pg.seed), osds)
  }
  /** -1 removes it. */
  setPrimaryTemp(pg: PgId, osd: number): void {
    this.#primaryTemp.set(pgKey(pg.pool, pg.seed), osd)
  }
  /**
   * Starts a new interval without changing a PG's OSDs. `primary` is the primary for one epoch, and `followUp` reverts that immediately.
   * Both epochs are committed in one value, so that a leader failure cannot leave the first without the second.
   */
  repeer(pg: PgId, primary: number): void {
    const key = pgKey(pg.pool, pg.seed)
    this.#repeering.set(key, this.base.primaryTemp.get(key) ?? -1)
    this.#primaryTemp.set(key, primary)
  }
  /** Returns the next epoch, which reverts the one-epoch changes of `repeer`. @param built The map of this epoch. */
  followUp(built: OSDMap): PendingMap | undefined {
    if (this.#repeering.size === 0) return undefined
    const next = new PendingMap(built)
    for (const [key, before] of this.#repeering) next.#primaryTemp.set(key, before)
    return next
  }
  setUpmap(pg: PgId, osds: readonly number[] | undefined): void {
    this.#upmap.set(pgKey(pg.pool, pg.seed), osds)
  }
  setUpmapItems(pg: PgId, items: readonly (readonly [number, number])[] | undefined): void {
    this.#upmapItems.set(pgKey(pg.pool, pg.seed), items)
  }
  get erasureProfiles(): ReadonlyMap<string, ErasureProfile> {
    const profiles = new Map(this.base.erasureProfiles)
    for (const [name, profile] of this.#erasureProfiles) {
      if (profile) profiles.set(name, profile)
      else profiles.delete(name)
    }
    return profiles
  }
  erasureProfile(name: string): ErasureProfile | undefined {
    return this.erasureProfiles.get(name)
  }
  /** undefined removes it. */
  setErasureProfile(name: string, profile: ErasureProfile | undefined): void {
    this.#erasureProfiles.set(name, profile)
  }
  blocklistedUntil(addr: string): number | undefined {
    return this.#blocklist.has(addr) ? this.#blocklist.get(addr) : this.base.blocklist.get(addr)
  }
  /** undefined removes the entry. */
  setBlocklist(addr: string, untilMs: number | undefined): void {
    this.#blocklist.set(addr, untilMs)
  }
  setRatio(which: 'full' | 'backfillfull' | 'nearfull', ratio: number): void {
    this.#ratios[which] = ratio
  }

  /**
   * Returns the incremental and the resulting map. Redundant or invalid placement overrides are removed.
   * @param drawOf Returns a PG's draw in the base map, if it is known.
   * @internal
   */
  build(nowMs: number, drawOf?: (pg: PgId) => Draw | undefined): { incremental: Incremental; map: OSDMap } {
    const crushBytes = this.#crush && encodeCrushMap(this.#crush)
    const incremental = this.#incremental(nowMs, crushBytes)
    const map = this.base.apply(incremental)
    const stale = staleSince(map, this.changesPlacement, (pg) => this.#keptChoice(map, pg, drawOf?.(pg)))
    if (Object.values(stale).every((list) => list.length === 0)) return { incremental, map }
    for (const pg of stale.upmaps) this.setUpmap(pg, undefined)
    for (const { pg, pairs } of stale.items) this.setUpmapItems(pg, pairs.length > 0 ? pairs : undefined)
    for (const pg of stale.pgTemps) this.setPgTemp(pg, [])
    for (const pg of stale.primaryTemps) this.setPrimaryTemp(pg, -1)
    const trimmed = this.#incremental(nowMs, crushBytes)
    return { incremental: trimmed, map: this.base.apply(trimmed) }
  }

  #keptChoice(map: OSDMap, pg: PgId, draw: Draw | undefined): readonly number[] | undefined {
    const { base } = this
    if (!draw || this.#crush || this.#upmapItems.has(pgKey(pg.pool, pg.seed))) return undefined
    const [was, is] = [base.pools.get(pg.pool), map.pools.get(pg.pool)]
    if (was !== is && PLACEMENT_FIELDS.some((field) => was?.[field] !== is?.[field])) return undefined
    const isSame = (id: number): boolean => base.osd(id)?.weight === map.osd(id)?.weight
    return draw.weighed.every(isSame) && draw.chosen.every(isSame) ? draw.chosen : undefined
  }

  #incremental(nowMs: number, crushBytes: Uint8Array | undefined): Incremental {
    const { base } = this
    const entries = <V>(map: ReadonlyMap<number, V>): [PgId, V][] => [...map].map(([key, value]) => [pgOfKey(key), value])
    const inc: Incremental = { fsid: base.fsid, epoch: this.epoch, modifiedMs: nowMs }
    if (this.#flags !== base.flags) inc.newFlags = this.#flags
    if (this.#maxOsd !== base.maxOsd) inc.newMaxOsd = this.#maxOsd
    if (crushBytes) inc.crush = crushBytes
    inc.newPools = [...this.#pools.values()].map(poolToPb)
    inc.oldPools = [...this.#removedPools]
    inc.newOsds = [...this.#osds.values()].map((osd) => ({ ...osd }))
    inc.removedOsds = [...this.#removedOsds]
    inc.newPgTemp = entries(this.#pgTemp).map(([pg, osds]) => ({ pg, osds: [...osds] }))
    inc.newPrimaryTemp = entries(this.#primaryTemp).map(([pg, osd]) => ({ pg, osd }))
    const upmaps = entries(this.#upmap)
    inc.newPgUpmap = upmaps.flatMap(([pg, osds]) => (osds ? [{ pg, osds: [...osds] }] : []))
    inc.oldPgUpmap = upmaps.flatMap(([pg, osds]) => (osds ? [] : [pg]))
    const items = entries(this.#upmapItems)
    inc.newPgUpmapItems = items.flatMap(([pg, list]) => (list ? [{ pg, from: list.map(([f]) => f), to: list.map(([, t]) => t) }] : []))
    inc.oldPgUpmapItems = items.flatMap(([pg, list]) => (list ? [] : [pg]))
    inc.newBlocklist = [...this.#blocklist].flatMap(([addr, untilMs]) => (untilMs === undefined ? [] : [{ addr, untilMs }]))
    inc.oldBlocklist = [...this.#blocklist].flatMap(([addr, untilMs]) => (untilMs === undefined ? [addr] : []))
    inc.newErasureProfiles = [...this.#erasureProfiles].flatMap(([name, values]) => (values ? [{ name, values: { ...values } }] : []))
    inc.oldErasureProfiles = [...this.#erasureProfiles].flatMap(([name, values]) => (values ? [] : [name]))
    if (this.minCompatClient !== undefined) inc.minCompatClient = this.minCompatClient
    if (this.newFormat !== undefined) inc.format = this.newFormat
    const { full, backfillfull, nearfull } = this.#ratios
    if (full !== undefined) inc.fullRatioPpm = Math.round(full * 1e6)
    if (backfillfull !== undefined) inc.backfillfullRatioPpm = Math.round(backfillfull * 1e6)
    if (nearfull !== undefined) inc.nearfullRatioPpm = Math.round(nearfull * 1e6)
    return inc
  }
}

export const encodeIncremental = (inc: Incremental): Uint8Array => pb.OsdMapIncremental.encode(inc)
export const encodeMetadata = (metadata: OsdMetadata): Uint8Array => utf8(JSON.stringify(metadata))

/** Flags that can be set cluster-wide or on a single OSD. */
export type OsdFlag = 'noup' | 'nodown' | 'noin' | 'noout'

/** Returns true if the flag is set cluster-wide or on this OSD. */
export const hasOsdFlag = (map: PendingMap | OSDMap, osd: number, flag: OsdFlag): boolean =>
  (map.flags & MapFlag[flag]) !== 0 || ((map.osd(osd)?.state ?? 0) & OsdState[flag]) !== 0
