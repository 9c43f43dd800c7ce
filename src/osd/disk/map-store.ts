// The OSD's store of OSDMaps. Full maps are kept by epoch in the omap of one object in the "meta" collection, with a superblock that
// records the range of epochs. A PG record never refers to a map that is not durable, because both are written to the same store in order.
import { type MessageBody, pb } from '../../../proto/mod.ts'
import { NEWEST_FORMAT, SepiolaError, UNNAMED_FORMAT } from '../../base/mod.ts'
import { OSDMap } from '../../maps/mod.ts'
import { Damage } from '../../store/mod.ts'
import type { ObjectStore, StoreOp } from '../../store/types.ts'
import { systemRecords } from './system-records.ts'

export const META = 'meta'
export const MAPS = { hash: 0, namespace: '', name: 'osdmaps', snap: 0 } as const
export const SUPERBLOCK = 'superblock'
/** The superblock's version until the cluster is finalized. It then has the cluster's format, which earlier releases refuse. */
const FIRST_VERSION = 1
const RECENT_MAX = 32
export const mapKey = (epoch: number): string => `full.${epoch.toString().padStart(10, '0')}`

const touched: StoreOp = { op: 'touch', cid: META, oid: MAPS }
export const mkfsMetaOps = (): StoreOp[] => [{ op: 'createCollection', cid: META }, touched]

async function unlessLost<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read()
  } catch (error) {
    if (error instanceof Damage || (error instanceof SepiolaError && error.code === 'ENOENT')) return undefined
    throw error
  }
}

export class MapStore {
  readonly #store: ObjectStore
  oldest = 0
  newest = 0
  /** The last recovery from one monitor that this OSD has seen, or 0. */
  recoveryEpoch = 0
  readonly #recent = new Map<number, OSDMap>()

  constructor(store: ObjectStore) {
    this.#store = store
  }

  /** @returns the newest map, or undefined if it is missing or damaged. @throws SepiolaError EIO. */
  async load(): Promise<OSDMap | undefined> {
    const bytes = await unlessLost(async () => (await this.#store.omapGet(META, MAPS, [SUPERBLOCK])).get(SUPERBLOCK))
    if (!bytes) return undefined
    const block = pb.OsdSuperblock.decode(bytes)
    if (block.compat > NEWEST_FORMAT)
      throw new SepiolaError(
        'EIO',
        `this OSD's data was written by a newer version of Sepiola (format ${block.compat}); upgrade Sepiola to use it`,
      )
    this.oldest = block.oldestMap
    this.newest = block.newestMap
    this.recoveryEpoch = block.recoveryEpoch
    const map = this.newest > 0 ? await unlessLost(() => this.get(this.newest)) : undefined
    if (map) this.#store.keepCopies?.(systemRecords(map))
    return map
  }
  /** Returns the oldest epoch, but not below `epoch`, from which all maps are readable. */
  async unbrokenFrom(epoch: number): Promise<number> {
    let from = this.newest + 1
    while (from > Math.max(epoch, this.oldest) && (await unlessLost(() => this.get(from - 1)))) from--
    return from
  }
  /** Discards all stored maps. */
  async forget(): Promise<void> {
    this.oldest = this.newest = 0
    this.#recent.clear()
    const isThere = await this.#store.collectionExists(META)
    await this.#store.queueTransaction(isThere ? [{ op: 'remove', cid: META, oid: MAPS }, touched] : mkfsMetaOps())
  }

  recordRecovery(epoch: number): Promise<void> {
    this.recoveryEpoch = epoch
    return this.add([], false, 0)
  }

  /** Returns a stored map. @throws SepiolaError ENOENT, EIO. */
  async get(epoch: number): Promise<OSDMap> {
    const recent = this.#recent.get(epoch)
    if (recent) return recent
    const bytes = (await this.#store.omapGet(META, MAPS, [mapKey(epoch)])).get(mapKey(epoch))
    if (!bytes) throw new SepiolaError('ENOENT', `the OSDMap of epoch ${epoch} is not in the store`)
    const map = OSDMap.decode(bytes)
    this.#remember(map)
    return map
  }
  recent(epoch: number): OSDMap | undefined {
    return this.#recent.get(epoch)
  }
  has(epoch: number): boolean {
    return epoch >= this.oldest && epoch <= this.newest && this.oldest > 0
  }
  #remember(map: OSDMap): void {
    this.#recent.set(map.epoch, map)
    while (this.#recent.size > RECENT_MAX) this.#recent.delete(this.#recent.keys().next().value as number)
  }

  /**
   * Queues newer maps in order. If `gap` is set, they do not follow the stored maps, which are then removed. Maps older than `keepFrom` are
   * removed in batches.
   */
  add(maps: readonly OSDMap[], gap: boolean, keepFrom: number): Promise<void> {
    const pairs: [string, Uint8Array][] = []
    const removed: string[] = []
    if (gap) {
      for (let epoch = this.oldest; epoch > 0 && epoch <= this.newest; epoch++) removed.push(mapKey(epoch))
      this.#recent.clear()
      this.oldest = 0
    }
    for (const map of maps) {
      pairs.push([mapKey(map.epoch), map.encode()])
      this.#remember(map)
      this.newest = map.epoch
      if (this.oldest === 0) this.oldest = map.epoch
    }
    const last = maps.at(-1)
    if (last) this.#store.keepCopies?.(systemRecords(last))
    const trimTo = Math.min(keepFrom, this.newest)
    if (trimTo - this.oldest >= 32) {
      for (; this.oldest < trimTo; this.oldest++) removed.push(mapKey(this.oldest))
    }
    const format = this.#recent.get(this.newest)?.format ?? UNNAMED_FORMAT
    const version = format > UNNAMED_FORMAT ? format : FIRST_VERSION
    const block = { version, compat: version, oldestMap: this.oldest, newestMap: this.newest }
    pairs.push([SUPERBLOCK, pb.OsdSuperblock.encode({ ...block, recoveryEpoch: this.recoveryEpoch || undefined })])
    const ops: StoreOp[] = []
    if (removed.length > 0) ops.push({ op: 'omapRm', cid: META, oid: MAPS, keys: removed })
    ops.push({ op: 'omapSet', cid: META, oid: MAPS, pairs })
    return this.#store.queueTransaction(ops)
  }
}

/**
 * Returns the maps in the message that are newer than `current`, in order. `gap` is set if the first does not directly follow `current`.
 */
export function newerMaps(
  current: OSDMap | undefined,
  { full: fulls, incremental }: MessageBody<'OsdMaps'>,
): { fresh: OSDMap[]; gap: boolean } {
  let newest = current
  let gap = false
  const fresh: OSDMap[] = []
  const first = Math.min(...incremental.map((i) => i.epoch ?? 0), Number.POSITIVE_INFINITY)
  for (const full of [...fulls].sort((a, b) => (a.epoch ?? 0) - (b.epoch ?? 0))) {
    const epoch = full.epoch ?? 0
    if (newest && epoch <= newest.epoch) continue
    const reaches = newest && first <= newest.epoch + 1 && newest.epoch < epoch
    if (reaches) continue // the incrementals reach this epoch without a gap
    if (newest && epoch > newest.epoch + 1) gap = true
    if (gap) fresh.length = 0
    newest = OSDMap.fromPb(full)
    fresh.push(newest)
  }
  for (const inc of [...incremental].sort((a, b) => (a.epoch ?? 0) - (b.epoch ?? 0))) {
    if (!newest && inc.full) newest = OSDMap.fromPb(inc.full)
    else if (newest && inc.epoch === newest.epoch + 1) newest = newest.apply(inc)
    else continue
    fresh.push(newest)
  }
  return { fresh, gap }
}
