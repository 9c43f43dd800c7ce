// fsck: the offline check of a block store. It reads everything and reports all damage, and changes nothing unless asked to repair. Changes
// that are only in the log are overlaid in memory, as a mount would apply them.

import { pb } from '../../../../proto/mod.ts'
import { checkOptions, type Logger, SepiolaError, silentLogger, xxh32 } from '../../../base/mod.ts'
import type { Disk, Env } from '../../../env/mod.ts'
import { describeObject, reverseBits } from '../../order.ts'
import type { ObjectKey } from '../../types.ts'
import { Allocator } from '../allocator.ts'
import { openFiles, readTotals, type StoreFiles } from '../files.ts'
import { emptyOverlay, type LogOverlay, overlayLog } from './log.ts'
import {
  type BinaryKey,
  checkpointKey,
  collectionPrefix,
  garbagePrefix,
  keyBytes,
  metaPrefix,
  omapPrefix,
  onodePrefix,
  parseGarbageKey,
  parseOnodeKey,
  readU64,
  shardPrefix,
  statsKey,
  tombstonePrefix,
  unbinary,
  uuidKey,
} from '../keys.ts'
import { blockBytes, firstDataBlock } from '../layout.ts'
import { decodeOnode, loadShards, type Onode } from '../onode.ts'
import { decodeCollection, type PartRange, rangesOf } from '../parts.ts'
import { printable, seal } from '../seal.ts'
import { encodeTotals, type StoreTotals } from '../state.ts'
import { encodeSuperblock, logRun, totalBlocks } from '../superblock.ts'

export type FsckKind =
  | 'superblock' // a copy is damaged, or the files do not belong together
  | 'log' // acknowledged frames cannot be read
  | 'record' // a metadata record is damaged or of an unknown kind
  | 'onode' // an object's record is inconsistent with itself or with other records
  | 'extent' // a block map points outside the store, or to another object's block
  | 'data' // data does not match its checksum
  | 'collection' // an object has no collection, or two collections have the same ID
  | 'orphan' // omap keys or block maps belong to no object
  | 'totals' // the records do not add up to the stored totals, so something was lost or leaked

export interface FsckError {
  readonly kind: FsckKind
  /** The collection, namespace and name of the affected object, if the error concerns one object. */
  readonly object?: string
  readonly detail: string
  readonly repaired: boolean
}
export interface FsckReport {
  readonly errors: FsckError[]
  readonly collections: number
  readonly objects: number
  /** The sum of the objects' sizes. */
  readonly bytes: number
  /** The number of blocks in use. A shared block is counted once. */
  readonly blocks: number
  readonly omapKeys: number
  /** The number of log frames that the next mount will replay. */
  readonly logFrames: number
}

const maxErrors = 10_000
const readBlocksMax = 256

/**
 * Checks the store in the directory `path`. The store must not be open.
 * `repair` fixes a damaged superblock copy, the log, orphans and totals. It leaves damaged objects unchanged; they are repaired from other
 * replicas.
 * @throws SepiolaError ENOENT (no store), EBUSY (in use).
 */
export async function fsckBlockStore(
  env: Pick<Env, 'disk' | 'kv'>,
  path: string,
  options: { repair?: boolean; log?: Logger } = {},
): Promise<FsckReport> {
  checkOptions(options, { repair: 'boolean', log: 'object' })
  let opened: StoreFiles
  const repair = options.repair ?? false
  const lost: string[] = []
  try {
    opened = await openFiles(env, path, { onDamage: (what) => void lost.push(what), acceptDamage: repair })
  } catch (error) {
    if (!(error instanceof SepiolaError) || (error.code !== 'EIO' && error.code !== 'EINVAL')) throw error
    const errors: FsckError[] = [{ kind: 'superblock', detail: error.message, repaired: false }]
    return { errors, collections: 0, objects: 0, bytes: 0, blocks: 0, omapKeys: 0, logFrames: 0 }
  }
  try {
    return await new Fsck(opened, repair, options.log ?? silentLogger).run(env.disk, lost)
  } finally {
    await opened.close()
  }
}

class Fsck {
  readonly #files: StoreFiles
  readonly #repair: boolean
  readonly #log: Logger
  #overlay: LogOverlay
  readonly #allocator: Allocator
  readonly #errors: FsckError[] = []
  /** The collection that owns each range, by part ID. An empty name means a removed collection. */
  readonly #parts = new Map<number, (PartRange & { readonly cid: string })[]>()
  #collections = 0
  /** The declared shard count and the name of each onode, by ID. */
  readonly #onodes = new Map<number, { shards: number; name: string }>()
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

  constructor(files: StoreFiles, repair: boolean, log: Logger) {
    this.#files = files
    this.#repair = repair
    this.#log = log
    this.#overlay = emptyOverlay(files)
    this.#allocator = new Allocator(totalBlocks(files.superblock), logRun(files.superblock))
  }

  #error(kind: FsckKind, detail: string, object?: string, repaired = false): void {
    if (this.#errors.length >= maxErrors) return
    this.#errors.push({ kind, ...(object === undefined ? {} : { object }), detail, repaired })
    this.#log.warn({ kind, object, detail, repaired }, 'fsck')
  }

  /** @param lost descriptions of the data that the KV store has lost. */
  async run(disk: Disk, lost: readonly string[]): Promise<FsckReport> {
    for (const detail of lost) this.#error('log', detail, undefined, this.#repair)
    await this.#superblocks()
    await this.#readLog(disk)
    await this.#records()
    await this.#onodeRecords()
    if (this.#sharedBlocks.size > 0) await this.#sharing()
    await this.#shardRecords()
    await this.#omapRecords()
    await this.#removeOrphans()
    await this.#totals()
    const { objects, bytes, blocks, omapKeys } = {
      objects: this.#objects,
      bytes: this.#bytes,
      blocks: this.#blocks,
      omapKeys: this.#omapKeys,
    }
    return { errors: this.#errors, collections: this.#collections, objects, bytes, blocks, omapKeys, logFrames: this.#overlay.frames }
  }

  async #superblocks(): Promise<void> {
    const { damagedCopies, blockFile, superblock } = this.#files
    for (const { copy, error } of damagedCopies) {
      if (this.#repair) await blockFile.write(copy * blockBytes, [encodeSuperblock(superblock)])
      this.#error('superblock', `copy ${copy}: ${error.message}`, undefined, this.#repair)
    }
    if (this.#repair && damagedCopies.length > 0) await blockFile.sync()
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

  /** Yields the records under a prefix. A damaged value is reported and yielded as undefined. */
  async *#under(prefix: BinaryKey, name: (key: BinaryKey) => string | undefined): AsyncGenerator<[BinaryKey, Uint8Array | undefined]> {
    for await (const { key, value: read } of this.#overlay.view.under(prefix)) {
      if (this.#overlay.ranges.some(({ gte, lt }) => key >= gte && key < lt)) continue
      let value: Uint8Array | undefined
      try {
        value = read()
      } catch (error) {
        this.#error('record', (error as Error).message, name(key))
      }
      yield [key, value]
    }
  }

  /** Checks all records that do not belong to an object. */
  async #records(): Promise<void> {
    const known = new Set([onodePrefix, shardPrefix, omapPrefix, tombstonePrefix])
    const single = new Set<BinaryKey>([uuidKey, statsKey, checkpointKey])
    for await (const [key, value] of this.#outsideObjects(known)) {
      const type = key[0] as string
      if (type === collectionPrefix) this.#collectionRecord(key, value)
      else if (type === garbagePrefix) {
        const range = parseGarbageKey(key)
        if (range) this.#claim('', range)
        else this.#error('record', `unknown record ${printable(key)}`)
      } else if (type !== metaPrefix && !single.has(key)) this.#error('record', `unknown record ${printable(key)}`)
    }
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
    for await (const [key, value] of this.#under(onodePrefix, (k) => this.#name(k))) {
      this.#objects++
      const name = this.#name(key)
      const parsed = parseOnodeKey(key)
      if (!parsed) this.#error('onode', `the key ${printable(key)} is not a valid object key`)
      else if (this.#owner(parsed) === undefined) this.#error('collection', `collection ${parsed.collection} does not exist`, name)
      const onode = value && (await this.#loadOnode(value, name))
      if (!onode) continue
      this.#checkOnode(onode, name)
      await this.#checkData(onode, name)
    }
  }

  async #loadOnode(value: Uint8Array, name: string): Promise<Onode | undefined> {
    try {
      const { onode, shards } = decodeOnode(value, () => name)
      this.#remember(onode, shards, name)
      return this.#wholeOnode(value, name)
    } catch (error) {
      this.#error('onode', (error as Error).message, name)
      return undefined
    }
  }
  #wholeOnode(value: Uint8Array, name: string): Onode {
    return loadShards(
      value,
      (key) => this.#overlay.view.get(key),
      () => name,
    )
  }
  #remember(onode: Onode, shards: number, name: string): void {
    const other = this.#onodes.get(onode.id)
    if (other) this.#error('onode', `has the same id ${onode.id} as ${other.name}`, name)
    this.#onodes.set(onode.id, { shards, name })
    if (onode.omapId > 0) {
      if (this.#omaps.has(onode.omapId)) this.#error('onode', `has the same omap as ${this.#omaps.get(onode.omapId)}`, name)
      this.#omaps.set(onode.omapId, name)
    }
    for (const { id } of onode.omapLayers) this.#layers.set(id, name)
    this.#maxId = Math.max(this.#maxId, onode.id, onode.omapId, onode.shareGroup, ...onode.omapLayers.map(({ id }) => id))
  }

  #checkOnode(onode: Onode, name: string): void {
    this.#bytes += onode.size
    if (onode.mapped > 0 && (onode.mapped - 1) * blockBytes >= onode.size) {
      this.#error('onode', `has data up to block ${onode.mapped} but a size of ${onode.size}`, name)
    }
    for (let i = 0; i < onode.mapped; i++) {
      const block = onode.map[i] as number
      if (block === 0) continue
      if (!this.#allocator.isValid(block)) {
        this.#error(
          'extent',
          `offset ${i * blockBytes}: block ${block} is outside the store (${firstDataBlock}..${this.#allocator.totalBlocks})`,
          name,
        )
      } else if (this.#allocator.markUsed(block)) this.#blocks++
      else this.#sharedBlocks.add(block)
    }
  }

  async #checkData(onode: Onode, name: string): Promise<void> {
    for (let i = 0; i < onode.mapped; ) {
      const start = onode.map[i] as number
      let count = 1
      while (start !== 0 && count < readBlocksMax && i + count < onode.mapped && onode.map[i + count] === start + count) count++
      if (start !== 0 && this.#allocator.isValid(start) && this.#allocator.isValid(start + count - 1))
        await this.#checkRun(onode, i, start, count, name)
      i += count
    }
    await this.#checkTail(onode, name)
  }
  async #checkRun(onode: Onode, first: number, start: number, count: number, name: string): Promise<void> {
    let bytes: Uint8Array
    try {
      bytes = await this.#files.blockFile.read(start * blockBytes, count * blockBytes)
    } catch (error) {
      this.#error('data', `offset ${first * blockBytes}: ${(error as Error).message}`, name)
      return
    }
    for (let i = 0; i < count; i++) {
      const block = this.#overlay.blocks.get(start + i)?.bytes ?? bytes.subarray(i * blockBytes, (i + 1) * blockBytes)
      if (block.length === blockBytes && xxh32(block) === onode.checksums[first + i]) continue
      this.#error('data', `offset ${(first + i) * blockBytes}: checksum mismatch in block ${start + i}`, name)
    }
  }
  /** The last block must be zero past the end of the object. Otherwise a write that extends the object would expose old data. */
  async #checkTail(onode: Onode, name: string): Promise<void> {
    const last = Math.floor(onode.size / blockBytes)
    const block = last < onode.mapped ? (onode.map[last] as number) : 0
    if (block === 0 || !this.#allocator.isValid(block)) return
    const bytes = this.#overlay.blocks.get(block)?.bytes ?? (await this.#files.blockFile.read(block * blockBytes, blockBytes))
    if (xxh32(bytes) === onode.checksums[last] && bytes.subarray(onode.size % blockBytes).some((byte) => byte !== 0)) {
      this.#error('data', 'the last block is not zero past the end of the object', name)
    }
  }

  /** Checks the blocks that several onodes map. The onodes must be in the same share group and agree on the checksum. */
  async #sharing(): Promise<void> {
    const users = new Map<number, { key: BinaryKey; group: number; checksum: number; name: string }>()
    for await (const { key, value } of this.#overlay.view.under(onodePrefix)) {
      const name = this.#name(key)
      let onode: Onode
      try {
        onode = this.#wholeOnode(value(), name)
      } catch {
        continue // already reported
      }
      for (let i = 0; i < onode.mapped; i++) {
        const block = onode.map[i] as number
        if (!this.#sharedBlocks.has(block)) continue
        const mine = { key, group: onode.shareGroup, checksum: onode.checksums[i] as number, name }
        const other = users.get(block)
        if (!other) users.set(block, mine)
        else if (other.key === key || mine.group === 0 || mine.group !== other.group || mine.checksum !== other.checksum) {
          this.#error('extent', `offset ${i * blockBytes}: block ${block} is also used by ${other.name}`, name)
        }
      }
    }
  }

  async #shardRecords(): Promise<void> {
    for await (const [key] of this.#under(shardPrefix, (k) => this.#onodes.get(readU64(k, 1))?.name)) {
      const owner = this.#onodes.get(readU64(key, 1))
      const shard = readU64(`\0\0\0\0${key.slice(9)}`, 0)
      if (key.length === 13 && owner && shard >= 1 && shard < owner.shards) continue
      this.#orphans.push(key)
      this.#error('orphan', `block map ${printable(key)} belongs to no object`, owner?.name, this.#repair)
    }
  }

  async #omapRecords(): Promise<void> {
    for (const [id, name] of this.#layers) {
      const owner = this.#omaps.get(id)
      if (owner) this.#error('onode', `its writable omap is also a read-only layer of the omap of ${name}`, owner)
    }
    let orphan = -1
    for (const prefix of [omapPrefix, tombstonePrefix]) {
      const ownerOf = (id: number): string | undefined => this.#omaps.get(id) ?? this.#layers.get(id)
      for await (const [key] of this.#under(prefix, (k) => ownerOf(readU64(k, 1)))) {
        if (prefix === omapPrefix) this.#omapKeys++
        const id = readU64(key, 1)
        const owner = key.length >= 9 ? ownerOf(id) : undefined
        if (owner !== undefined) continue
        this.#orphans.push(key)
        if (id !== orphan) this.#error('orphan', `omap ${id} belongs to no object`, undefined, this.#repair)
        orphan = id
      }
    }
  }

  async #removeOrphans(): Promise<void> {
    if (!this.#repair || this.#orphans.length === 0) return
    await this.#files.kv.batch(
      this.#orphans.map((key) => ({ type: 'del', key: keyBytes(key) })),
      { sync: true },
    )
  }

  async #totals(): Promise<void> {
    let recorded: StoreTotals | undefined
    try {
      const stored = this.#overlay.view.get(statsKey)
      recorded = stored ? pb.StoreStats.decode(stored) : await readTotals(this.#files.kv)
    } catch (error) {
      this.#error('record', (error as Error).message, undefined, this.#repair)
    }
    const found = { objects: this.#objects, blocks: this.#blocks }
    if (recorded && (recorded.objects !== found.objects || recorded.blocks !== found.blocks)) {
      const detail = `the totals record ${recorded.objects} objects and ${recorded.blocks} blocks, but ${found.objects} objects and ${found.blocks} blocks were found`
      this.#error('totals', detail, undefined, this.#repair)
    } else if (recorded && recorded.nextId <= this.#maxId) {
      this.#error('totals', `the next id is ${recorded.nextId}, but ${this.#maxId} is in use`, undefined, this.#repair)
    } else if (recorded) return
    if (!this.#repair) return
    const totals = { ...found, nextId: Math.max(this.#maxId + 1, recorded?.nextId ?? 1) }
    await this.#files.kv.batch([{ type: 'put', key: keyBytes(statsKey), value: seal(keyBytes(statsKey), encodeTotals(totals)) }], {
      sync: true,
    })
  }
}
