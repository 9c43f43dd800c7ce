// fsck: the offline check of a block store. It reads everything and reports all damage, and changes nothing unless asked to repair. Changes
// that are only in the log are overlaid in memory, as a mount would apply them.
import { pb } from '../../../../proto/mod.ts'
import { checkOptions, type Logger, logFailure, SepiolaError, silentLogger, xxh32 } from '../../../base/mod.ts'
import type { Disk, Env, KvOp } from '../../../env/mod.ts'
import { lostCollection, MISSING_OBJECTS } from '../../damage.ts'
import { describeObject, reverseBits } from '../../order.ts'
import type { ObjectKey } from '../../types.ts'
import { Allocator } from '../allocator.ts'
import { remainsOf } from '../cache.ts'
import { kvOp } from '../checkpoint.ts'
import { rebuildBlock } from '../copies.ts'
import { openFiles, readTotals, type StoreFiles } from '../files.ts'
import {
  type BinaryKey,
  CHECKPOINT_KEY,
  COLLECTION_PREFIX,
  collectionKey,
  fromKeyBytes,
  GARBAGE_PREFIX,
  META_PREFIX,
  metaKey,
  OMAP_PREFIX,
  ONODE_PREFIX,
  parseGarbageKey,
  parseOnodeKey,
  readU64,
  SHARD_PREFIX,
  STATS_KEY,
  SUMMARY_PREFIX,
  TOMBSTONE_PREFIX,
  UUID_KEY,
  unbinary,
} from '../keys.ts'
import { BLOCK_BYTES, FILES, FIRST_DATA_BLOCK } from '../layout.ts'
import { LOST_CHECKPOINT, readMarkers } from '../markers.ts'
import { decodeOnode, loadShards, type Onode } from '../onode.ts'
import { decodeCollection, encodeCollection, type PartRange, rangesOf, replaced, wholePart } from '../parts.ts'
import { printable } from '../seal.ts'
import { encodeTotals, type StoreTotals } from '../state.ts'
import { logRun, totalBlocks } from '../superblock.ts'
import { writeCopies } from '../superblock-copies.ts'
import { type DataDamage, damageOf } from './data.ts'
import { emptyOverlay, type LogOverlay, overlayLog } from './log.ts'
import { type FsckError, type FsckKind, type FsckReport, lossNote } from './report.ts'
import { type RepairEnv, restoreStore } from './restore.ts'

const MAX_ERRORS = 10_000

/**
 * Checks the store in the directory `path`. The store must not be open.
 * `repair` makes the store open again with every record that is still readable. It leaves objects with damaged data unchanged; they are
 * repaired from other replicas.
 * @throws SepiolaError ENOENT (no store), EBUSY (in use).
 */
export async function fsckBlockStore(
  env: Pick<Env, 'disk' | 'kv'>,
  path: string,
  options: { repair?: boolean; log?: Logger } = {},
): Promise<FsckReport> {
  checkOptions(options, { repair: 'boolean', log: 'object' })
  return (await runFsck(env, path, options)).report
}

export interface FsckOptions {
  readonly repair?: boolean
  readonly log?: Logger
  /** Other files show that the directory held a store. */
  readonly isKnown?: boolean
  /** Checks the metadata only. */
  readonly skipsData?: boolean
}
export interface FsckResult {
  readonly report: FsckReport
  /** The objects whose records may have had newer versions. */
  readonly outdated: readonly { readonly name: string; readonly oid: ObjectKey }[]
  /** The objects with damaged data. The list has the same limit as the errors. */
  readonly damaged: readonly ObjectKey[]
  /** The number of objects with an error that remains. It has no limit. */
  readonly damagedObjects: number
  /** By how many objects the records fall short of the stored totals. */
  readonly missingObjects: number
  /** The same for earlier repairs, whose loss the store's owner has not recorded yet. Only a repair reads it. */
  readonly missingEarlier: number
  /** The least number of records that the salvage of the KV store could not read. */
  readonly unreadableRecords: number
}

export async function runFsck(env: RepairEnv, path: string, options: FsckOptions): Promise<FsckResult> {
  const { repair = false, isKnown = false } = options
  const errors: FsckError[] = []
  try {
    const restored = repair ? await restoreStore(env, path, isKnown) : undefined
    errors.push(...(restored?.errors ?? []))
    // A check must not let LevelDB open a damaged store, because LevelDB drops what it cannot replay.
    const onDamage = repair ? (): void => {} : undefined
    for (;;) {
      const opened = await openFiles(env, path, { onDamage })
      const fsck = new Fsck(opened, options, errors, restored?.outdated ?? new Set())
      const result = await fsck.run(env.disk).finally(() => opened.close())
      if (!result) continue
      if (restored?.isLossPending) await (await env.kv.open(`${path}/${FILES.kv}`, { onDamage, acceptDamage: true })).close()
      return { ...result, unreadableRecords: restored?.lostRecords ?? 0 }
    }
  } catch (error) {
    const isOfStore = error instanceof SepiolaError && (['EIO', 'EINVAL'].includes(error.code) || (isKnown && error.code === 'ENOENT'))
    if (!isOfStore) throw error
    errors.push({ kind: 'superblock', detail: error.message, repaired: false })
    const report = { errors, collections: 0, objects: 0, bytes: 0, blocks: 0, omapKeys: 0, logFrames: 0 }
    return { report, outdated: [], damaged: [], damagedObjects: 0, missingObjects: 0, missingEarlier: 0, unreadableRecords: 0 }
  }
}

class Fsck {
  readonly #files: StoreFiles
  readonly #repair: boolean
  readonly #log: Logger
  #overlay: LogOverlay
  readonly #allocator: Allocator
  readonly #errors: FsckError[]
  readonly #skipsData: boolean
  readonly #outdated: ReadonlySet<BinaryKey>
  /** The earlier records of objects, which have returned and claim blocks or an ID that another object has now. */
  readonly #superseded = new Set<BinaryKey>()
  /** The parts that have objects outside any collection. */
  readonly #lostParts = new Set<number>()
  /** The collection that owns each range, by part ID. An empty name means a removed collection. */
  readonly #parts = new Map<number, (PartRange & { readonly cid: string })[]>()
  #collections = 0
  /** The declared shard count and the name of each onode, by ID. */
  readonly #onodes = new Map<number, { shards: number; name: string; key: BinaryKey }>()
  readonly #omaps = new Map<number, string>()
  /** The name of one object that uses each omap layer, by layer ID. */
  readonly #layers = new Map<number, string>()
  readonly #sharedBlocks = new Set<number>()
  #objects = 0
  #bytes = 0
  #blocks = 0
  #omapKeys = 0
  #maxId = 0
  #orphans: BinaryKey[] = []
  readonly #damaged: ObjectKey[] = []
  /** The names of the objects with an error that remains. */
  readonly #flawed = new Set<string>()
  #missingObjects = 0

  /** @param errors receives the errors. */
  constructor(files: StoreFiles, options: FsckOptions, errors: FsckError[], outdated: ReadonlySet<BinaryKey>) {
    const { repair = false, log = silentLogger, skipsData = false } = options
    this.#errors = errors
    this.#skipsData = skipsData
    this.#outdated = outdated
    this.#files = files
    this.#repair = repair
    this.#log = log
    this.#overlay = emptyOverlay(files)
    this.#allocator = new Allocator(totalBlocks(files.superblock), logRun(files.superblock))
  }

  #error(kind: FsckKind, detail: string, object?: string, repaired = false): void {
    if (object !== undefined && !repaired) this.#flawed.add(object)
    // The totals come last, and their repair must not go unreported.
    if (this.#errors.length >= MAX_ERRORS && kind !== 'totals') return
    this.#errors.push({ kind, ...(object === undefined ? {} : { object }), detail, repaired })
    this.#log.warn({ kind, object, detail, repaired }, 'fsck')
  }

  /** @returns undefined if the repair has removed objects, after which the check must start again. */
  async run(disk: Disk): Promise<Omit<FsckResult, 'unreadableRecords'> | undefined> {
    await this.#superblocks()
    await this.#readLog(disk)
    const lasting = this.#errors.length
    await this.#records()
    await this.#onodeRecords()
    if (this.#sharedBlocks.size > 0) await this.#sharing()
    if (this.#repair && this.#superseded.size > 0) {
      this.#errors.length = lasting
      for (const key of this.#superseded) this.#error('onode', 'only an outdated record is left; it was removed', this.#name(key), true)
      await this.#write([...this.#superseded].map((key) => kvOp(key, undefined)))
      return undefined
    }
    await this.#shardRecords()
    await this.#omapRecords()
    this.#summary()
    const lostCollections = [...this.#lostParts].map((id) => lostCollectionOp(id, this.#parts.get(id) ?? [], () => ++this.#maxId))
    const totals = await this.#totals()
    const missingEarlier = this.#repair ? Number(Buffer.from(this.#overlay.view.get(metaKey(MISSING_OBJECTS)) ?? []).toString()) : 0
    if (this.#missingObjects > 0) totals.push(kvOp(metaKey(MISSING_OBJECTS), Buffer.from(String(missingEarlier + this.#missingObjects))))
    if (this.#repair) await this.#write([...this.#orphans.map((key) => kvOp(key, undefined)), ...lostCollections, ...totals])
    const counts = { collections: this.#collections, objects: this.#objects, bytes: this.#bytes, blocks: this.#blocks }
    const report = { errors: this.#errors, ...counts, omapKeys: this.#omapKeys, logFrames: this.#overlay.frames }
    const outdated = [...this.#onodes.values()].filter(({ key }) => this.#outdated.has(key))
    return {
      report,
      damaged: this.#damaged,
      damagedObjects: this.#flawed.size,
      missingObjects: this.#missingObjects,
      missingEarlier,
      outdated: outdated.flatMap(({ key, name }) => [parseOnodeKey(key) ?? []].flat().map(({ oid }) => ({ name, oid }))),
    }
  }

  async #write(changes: readonly KvOp[]): Promise<void> {
    const ops = [...changes, ...lossNote(this.#errors)]
    if (ops.length > 0) await this.#files.kv.batch(ops, { sync: true })
  }

  async #superblocks(): Promise<void> {
    const { damagedCopies, superblock } = this.#files
    for (const { copy, error } of damagedCopies) this.#error('superblock', `copy ${copy}: ${error.message}`, undefined, this.#repair)
    if (this.#repair && damagedCopies.length > 0) await writeCopies(this.#files, superblock)
  }

  async #readLog(disk: Disk): Promise<void> {
    try {
      this.#overlay = await overlayLog(disk, this.#files, this.#repair)
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      this.#error('record', error.message)
    }
    for (const detail of this.#overlay.lost) this.#error('log', detail, undefined, this.#repair)
  }

  /** A repair deletes the voucher, so that the next mount rebuilds the summary. */
  #summary(): void {
    const { summaryError } = this.#overlay
    const { voucherKey } = this.#files.kv
    if (summaryError === undefined || !voucherKey) return
    this.#error('superblock', summaryError, undefined, this.#repair)
    this.#orphans.push(fromKeyBytes(voucherKey))
  }

  /** Yields the records under a prefix. A damaged value is reported and yielded as undefined. */
  async *#under(prefix: BinaryKey, name: (key: BinaryKey) => string | undefined): AsyncGenerator<[BinaryKey, Uint8Array | undefined]> {
    for await (const { key, value: read } of this.#overlay.view.under(prefix)) {
      if (this.#overlay.ranges.some(({ gte, lt }) => key >= gte && key < lt)) continue
      let value: Uint8Array | undefined
      try {
        value = read()
      } catch (error) {
        const isDerived = key.startsWith(SUMMARY_PREFIX)
        if (isDerived) this.#orphans.push(key)
        this.#error(isDerived ? 'superblock' : 'record', (error as Error).message, name(key), isDerived && this.#repair)
      }
      yield [key, value]
    }
  }

  /** Checks all records that do not belong to an object. */
  async #records(): Promise<void> {
    const known = new Set([ONODE_PREFIX, SHARD_PREFIX, OMAP_PREFIX, TOMBSTONE_PREFIX])
    const single = new Set<BinaryKey>([UUID_KEY, STATS_KEY, CHECKPOINT_KEY])
    for await (const [key, value] of this.#outsideObjects(known)) {
      const type = key[0] as string
      if (type === COLLECTION_PREFIX) this.#collectionRecord(key, value)
      else if (type === GARBAGE_PREFIX) {
        const range = parseGarbageKey(key)
        if (range) this.#claim('', range)
        else this.#error('record', `unknown record ${printable(key)}`)
      } else if (type !== META_PREFIX && !single.has(key)) this.#error('record', `unknown record ${printable(key)}`)
    }
    const [, ...staleMarkers] = await readMarkers(this.#overlay.view)
    if (staleMarkers.length > 0) this.#error('record', LOST_CHECKPOINT, undefined, this.#repair)
    this.#orphans.push(...staleMarkers)
  }
  async *#outsideObjects(skip: ReadonlySet<BinaryKey>): AsyncGenerator<[BinaryKey, Uint8Array | undefined]> {
    const prefixes = Array.from({ length: 255 }, (_, i) => String.fromCharCode(i))
    for (const prefix of prefixes) if (!skip.has(prefix)) yield* this.#under(prefix, () => undefined)
  }
  #collectionRecord(key: BinaryKey, value: Uint8Array | undefined): void {
    if (!value) return
    const cid = unbinary(key.slice(1))
    try {
      for (const range of rangesOf(decodeCollection(cid, value).parts)) this.#claim(cid, range)
      this.#collections++
    } catch (error) {
      this.#error('record', (error as Error).message)
    }
  }
  #claim(cid: string, range: PartRange): void {
    const claims = this.#parts.get(range.id) ?? []
    const other = claims.find((claim) => claim.from < range.to && range.from < claim.to)
    if (other) this.#error('collection', `collections ${cid || '(removed)'} and ${other.cid || '(removed)'} have the same id`)
    claims.push({ ...range, cid })
    this.#parts.set(range.id, claims)
    this.#maxId = Math.max(this.#maxId, range.id)
  }
  /** Returns the collection of an object key, or '' if the collection was removed. */
  #owner({ collection, oid }: { collection: number; oid: ObjectKey }): string | undefined {
    const place = reverseBits(oid.hash)
    return this.#parts.get(collection)?.find(({ from, to }) => place >= from && place < to)?.cid
  }

  #name(key: BinaryKey): string {
    const parsed = parseOnodeKey(key)
    if (!parsed) return printable(key)
    const cid = this.#owner(parsed)
    return describeObject(cid === undefined ? `?${parsed.collection}` : cid === '' ? '(removed)' : cid, parsed.oid)
  }

  async #onodeRecords(): Promise<void> {
    for await (const [key, value] of this.#under(ONODE_PREFIX, (k) => this.#name(k))) {
      this.#objects++
      const name = this.#name(key)
      const parsed = parseOnodeKey(key)
      if (!parsed) this.#error('onode', `the key ${printable(key)} is not a valid object key`)
      else if (this.#owner(parsed) === undefined && !this.#lostParts.has(parsed.collection)) {
        this.#lostParts.add(parsed.collection)
        this.#maxId = Math.max(this.#maxId, parsed.collection)
        this.#error('collection', `collection ${parsed.collection} has objects but no record`, undefined, this.#repair)
      }
      const onode = value && (await this.#loadOnode(key, value, name))
      // An object that has lost a part of its block map still holds its other blocks.
      const holder = onode ?? remainsOf(this.#overlay.view, key)?.onode
      if (holder) this.#checkOnode(holder, name)
      if (!onode) continue
      const damage = this.#skipsData ? undefined : await damageOf(onode, this.#files.blockFile, this.#overlay.blocks, this.#allocator)
      if (damage !== undefined) await this.#damagedData(key, onode, damage, name)
    }
  }
  /** Reports damaged data. A repair restores it if all damaged blocks can be rebuilt. */
  async #damagedData(key: BinaryKey, onode: Onode, { detail, blocks }: DataDamage, name: string): Promise<void> {
    const copies = new Map<number, Uint8Array>()
    for (const bad of blocks) {
      const copy = rebuildBlock(this.#overlay.view, key, onode, bad)
      if (!copy) {
        const parsed = parseOnodeKey(key)
        if (parsed && this.#damaged.length < MAX_ERRORS) this.#damaged.push(parsed.oid)
        return this.#error('data', detail, name)
      }
      copies.set(onode.map[bad.index] as number, copy)
    }
    if (this.#repair) {
      const { blockFile } = this.#files
      for (const [block, copy] of copies) await blockFile.write(block * BLOCK_BYTES, [copy])
      await blockFile.sync()
    }
    this.#error('data', `${detail}; the right content is known, so nothing is lost`, name, this.#repair)
  }

  async #loadOnode(key: BinaryKey, value: Uint8Array, name: string): Promise<Onode | undefined> {
    try {
      const { onode, shards } = decodeOnode(value, () => name)
      this.#remember(key, onode, shards, name)
      return loadShards(
        value,
        (shard) => this.#overlay.view.get(shard),
        () => 'the object',
      )
    } catch (error) {
      this.#error('onode', (error as Error).message, name)
      return undefined
    }
  }
  #remember(key: BinaryKey, onode: Onode, shards: number, name: string): void {
    const other = this.#onodes.get(onode.id)
    if (other) this.#error('onode', `has the same id ${onode.id} as ${other.name}`, name)
    if (other) this.#supersede(key, other.key)
    this.#onodes.set(onode.id, { shards, name, key })
    if (onode.omapId > 0) {
      if (this.#omaps.has(onode.omapId)) this.#error('onode', `has the same omap as ${this.#omaps.get(onode.omapId)}`, name)
      this.#omaps.set(onode.omapId, name)
    }
    for (const { id } of onode.omapLayers) this.#layers.set(id, name)
    this.#maxId = Math.max(this.#maxId, onode.id, onode.omapId, onode.shareGroup, ...onode.omapLayers.map(({ id }) => id))
  }

  /** Of two records that conflict, gives up the record that may be outdated. */
  #supersede(a: BinaryKey, b: BinaryKey): void {
    if (this.#outdated.has(a) !== this.#outdated.has(b)) this.#superseded.add(this.#outdated.has(a) ? a : b)
  }

  #checkOnode(onode: Onode, name: string): void {
    this.#bytes += onode.size
    if (onode.mapped > 0 && (onode.mapped - 1) * BLOCK_BYTES >= onode.size) {
      this.#error('onode', `has data up to block ${onode.mapped} but a size of ${onode.size}`, name)
    }
    for (let i = 0; i < onode.mapped; i++) {
      const block = onode.map[i] as number
      if (block === 0) continue
      if (!this.#allocator.isValid(block)) {
        this.#error(
          'extent',
          `offset ${i * BLOCK_BYTES}: block ${block} is outside the store (${FIRST_DATA_BLOCK}..${this.#allocator.totalBlocks})`,
          name,
        )
      } else if (this.#allocator.markUsed(block)) this.#blocks++
      else this.#sharedBlocks.add(block)
    }
  }

  /** Checks the blocks that several onodes map. The onodes must be in the same share group and agree on the checksum. */
  async #sharing(): Promise<void> {
    const users = new Map<number, { key: BinaryKey; group: number; checksum: number; name: string }>()
    for await (const { key } of this.#overlay.view.under(ONODE_PREFIX)) {
      const name = this.#name(key)
      const onode = remainsOf(this.#overlay.view, key)?.onode
      if (!onode) continue // already reported
      for (let i = 0; i < onode.mapped; i++) {
        const block = onode.map[i] as number
        if (!this.#sharedBlocks.has(block)) continue
        const mine = { key, group: onode.shareGroup, checksum: onode.checksums[i] as number, name }
        const other = users.get(block)
        if (!other) users.set(block, mine)
        else if (other.key === key || mine.group === 0 || mine.group !== other.group || mine.checksum !== other.checksum) {
          this.#error('extent', `offset ${i * BLOCK_BYTES}: block ${block} is also used by ${other.name}`, name)
          if (mine.checksum === other.checksum) this.#supersede(key, other.key)
          else await this.#keepWriterOf(block, [mine, other])
        }
      }
    }
  }

  /** A block was freed and reused. Its content shows which object has it now. */
  async #keepWriterOf(block: number, users: readonly { key: BinaryKey; checksum: number }[]): Promise<void> {
    const bytes = await this.#files.blockFile
      .read(block * BLOCK_BYTES, BLOCK_BYTES)
      .catch(logFailure(this.#log, 'cannot read a block that several objects use', 'EIO'))
    const stale = users.filter(({ checksum }) => bytes && checksum !== xxh32(bytes))
    if (stale.length === 1) for (const { key } of stale) this.#superseded.add(key)
  }

  async #shardRecords(): Promise<void> {
    for await (const [key] of this.#under(SHARD_PREFIX, (k) => this.#onodes.get(readU64(k, 1))?.name)) {
      const owner = this.#onodes.get(readU64(key, 1))
      const shard = readU64(`\0\0\0\0${key.slice(9)}`, 0)
      if (key.length === 13 && owner && shard >= 1 && shard < owner.shards) continue
      this.#orphans.push(key)
      this.#error('orphan', `block map ${readU64(key, 1)}.${shard} belongs to no object`, owner?.name, this.#repair)
    }
  }

  async #omapRecords(): Promise<void> {
    for (const [id, name] of this.#layers) {
      const owner = this.#omaps.get(id)
      if (owner) this.#error('onode', `its writable omap is also a read-only layer of the omap of ${name}`, owner)
    }
    let orphan = -1
    for (const prefix of [OMAP_PREFIX, TOMBSTONE_PREFIX]) {
      const ownerOf = (id: number): string | undefined => this.#omaps.get(id) ?? this.#layers.get(id)
      for await (const [key] of this.#under(prefix, (k) => ownerOf(readU64(k, 1)))) {
        if (prefix === OMAP_PREFIX) this.#omapKeys++
        const id = readU64(key, 1)
        const owner = key.length >= 9 ? ownerOf(id) : undefined
        if (owner !== undefined) continue
        this.#orphans.push(key)
        if (id !== orphan) this.#error('orphan', `omap ${id} belongs to no object`, undefined, this.#repair)
        orphan = id
      }
    }
  }

  /** @returns the change that corrects the totals, if they are wrong. */
  async #totals(): Promise<KvOp[]> {
    let recorded: StoreTotals | undefined
    try {
      const stored = this.#overlay.view.get(STATS_KEY)
      recorded = stored ? pb.StoreStats.decode(stored) : await readTotals(this.#files.kv)
    } catch (error) {
      this.#error('record', (error as Error).message, undefined, this.#repair)
    }
    const found = { objects: this.#objects, blocks: this.#blocks }
    this.#missingObjects = Math.max(0, (recorded?.objects ?? 0) - found.objects)
    if (recorded && (recorded.objects !== found.objects || recorded.blocks !== found.blocks)) {
      const detail = `the totals record ${recorded.objects} objects and ${recorded.blocks} blocks, but ${found.objects} objects and ${found.blocks} blocks were found`
      this.#error('totals', detail, undefined, this.#repair)
    } else if (recorded && recorded.nextId <= this.#maxId) {
      this.#error('totals', `the next id is ${recorded.nextId}, but ${this.#maxId} is in use`, undefined, this.#repair)
    } else if (recorded) return []
    const totals = { ...found, nextId: Math.max(this.#maxId + 1, recorded?.nextId ?? 1) }
    return [kvOp(STATS_KEY, encodeTotals(totals))]
  }
}

/**
 * Returns the record of a collection for the objects of a part whose own record is lost. After a split, other collections may still own
 * ranges of the part.
 * @param owned those ranges. @param newId returns an unused ID.
 */
function lostCollectionOp(id: number, owned: readonly PartRange[], newId: () => number): KvOp {
  let parts = wholePart(id)
  for (const { from, to } of owned) parts = replaced(parts, from, to, [{ from, to, id: newId() }])
  const cid = lostCollection(owned.length === 0 ? id : newId())
  return kvOp(collectionKey(cid), encodeCollection({ cid, parts }))
}
