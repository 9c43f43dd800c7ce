// BlockStore: the ObjectStore on a disk. One block file for data, LevelDB for metadata, a write-ahead log before both.
// Transactions are carried out one after another in memory, where reads see them at once, and made durable in groups (committer.ts).
import { type Chunks, chunksLength, type Later, type Logger, type Options, SepiolaError, whenThere } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { checkTransaction, describeObject, reverseBits } from '../order.ts'
import { ReadErrors } from '../read-errors.ts'
import type { CollectionId, ObjectKey, ObjectStat, ObjectStore, OmapRange, StagedData, StoreOp, StoreSpace, Transaction } from '../types.ts'
import { blocksOf } from './checksum.ts'
import { Committer } from './committer.ts'
import { Execution, type InternalOp } from './execution.ts'
import { afterPrefix, type BinaryKey, binary, keyBytes, metaKey, omapPrefix, onodeKey, parseOnodeKey, unbinary } from './keys.ts'
import { blockBytes, defaultTunables, firstDataBlock, type StoreTunables } from './layout.ts'
import { type Mounted, mountState, openFiles, type StoreFiles } from './mount.ts'
import { omapPairs, omapValues } from './omap-reads.ts'
import { mappedRanges, type Onode } from './onode.ts'
import { keyIn, keysOf, type PartRange, within } from './parts.ts'
import { Staged } from './staged.ts'
import { spareBytes } from './state.ts'

export interface BlockStoreOptions {
  readonly log?: Logger
  readonly tunables?: Partial<StoreTunables>
  /** The daemon's; the store declares none of its own yet. */
  readonly options?: Options
  /** The disk failed in a way that no later write can be trusted: reads go on, transactions are refused with EIO. */
  readonly onFailure?: (error: SepiolaError) => void
  /** A transaction that cannot apply fails the store: nothing that is queued behind it applies either. */
  readonly failStop?: boolean
}

/** Prepared in order, one at a time. */
interface Job {
  /** @returns what is to be waited for. */
  readonly prepare: () => Promise<void> | void
  waiters: (() => void)[] | undefined
}
interface Queued {
  readonly ops: readonly (StoreOp | InternalOp)[]
  readonly bytes: number
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
  /** Told when it has taken effect. */
  readonly then: ((execution: Execution) => void) | undefined
  readonly letGo: (() => void) | undefined
}

const readTries = 8
/** So much of what was written last may be in no file of the KV store yet (LevelDB's write buffer). */
const kvMemoryBytes = 4 << 20

/** Opens the store in the directory `path`, replaying what its log holds. @throws SepiolaError ENOENT, EINVAL, EIO, EBUSY. */
export async function openBlockStore(env: Env, path: string, options: BlockStoreOptions = {}): Promise<BlockStore> {
  const log = options.log ?? env.log
  const opened = await openFiles(env, path)
  try {
    const layers = env.rare('store.small omaps in layers') ? { omapCopiedKeys: 0, omapRemovedKeys: 0, omapSliceKeys: 2 } : {}
    const mounted = await mountState(env, path, opened, { ...defaultTunables, ...layers, ...options.tunables }, log)
    return new BlockStore(env, opened, mounted, options)
  } catch (error) {
    await opened.close()
    throw error
  }
}

export class BlockStore implements ObjectStore {
  readonly #readErrors = new ReadErrors()
  readonly #opened: StoreFiles
  readonly #committer: Committer
  readonly #mounted: Mounted
  readonly #jobs: Job[] = []
  readonly #garbage: PartRange[]
  readonly #staging = new Set<Promise<unknown>>()
  #purging = false
  /** Objects with keys in layers beneath their own. */
  readonly #layered: Set<BinaryKey>
  #carrying = false
  #pendingBytes = 0
  #preparedBytes = 0
  #throttled: (() => void)[] = []
  #transaction = 0
  #closed: Promise<void> | undefined
  readonly #log: Logger
  readonly #failStop: boolean
  readonly flaws: readonly string[]

  /** @internal Use openBlockStore. */
  constructor(env: Env, opened: StoreFiles, mounted: Mounted, options: BlockStoreOptions) {
    this.#opened = opened
    this.#mounted = mounted
    this.#garbage = mounted.garbage
    this.flaws = mounted.flaws
    this.#layered = new Set(mounted.layered)
    this.#log = mounted.state.log
    this.#failStop = options.failStop ?? false
    this.#committer = new Committer(mounted.state, mounted.log, env, mounted.lastSeq, (error) => {
      this.#log.error({ error: error.message, path: mounted.state.path }, 'the object store failed: it refuses transactions from here on')
      options.onFailure?.(error)
    })
    void this.#purge()
    void this.#carryUp()
  }

  get #state(): Mounted['state'] {
    return this.#mounted.state
  }
  /** Why the store refuses transactions; undefined while it is well. */
  get failure(): SepiolaError | undefined {
    return this.#committer.failure
  }
  /** Bytes of queued transactions that are not durable yet. */
  get pendingBytes(): number {
    return this.#pendingBytes
  }
  /** Resolves when there is room for more transactions; at once unless maxPendingBytes are queued. */
  async throttle(): Promise<void> {
    while (this.#pendingBytes > this.#state.tunables.maxPendingBytes) await new Promise<void>((resolve) => this.#throttled.push(resolve))
  }

  /** The second call waits for the first. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }
  async #close(): Promise<void> {
    try {
      await Promise.allSettled(this.#staging)
      await this.#settled()
      await this.#committer.close()
    } finally {
      await this.#opened.close()
    }
  }

  queueTransaction(transaction: Transaction, letGo?: () => void): Promise<void> {
    let bytes = 512
    try {
      checkTransaction(transaction)
      this.#readErrors.note(transaction)
      for (const op of transaction) bytes += payloadBytes(op)
    } catch (error) {
      if (this.#failStop) this.#committer.fail(error)
      return Promise.reject(error)
    }
    return this.#queue(transaction, bytes, undefined, letGo)
  }

  #queue(ops: readonly (StoreOp | InternalOp)[], bytes: number, then?: (execution: Execution) => void, letGo?: () => void): Promise<void> {
    if (this.#closed) return Promise.reject(new SepiolaError('ESHUTDOWN', 'the store is closed'))
    if (this.#committer.failure) return Promise.reject(this.#committer.failure)
    return new Promise((resolve, reject) => {
      this.#pendingBytes += bytes
      const queued: Queued = { ops, bytes, resolve, reject, then, letGo }
      this.#push(() => this.#prepare(queued))
    })
  }
  #done(bytes: number): void {
    this.#pendingBytes -= bytes
    if (this.#throttled.length > 0 && this.#pendingBytes <= this.#state.tunables.maxPendingBytes) {
      for (const wake of this.#throttled.splice(0)) wake()
    }
  }

  async stage(data: Chunks): Promise<StagedData | undefined> {
    if (this.#closed) throw new SepiolaError('ESHUTDOWN', 'the store is closed')
    const staging = this.#stage(data)
    this.#staging.add(staging)
    try {
      return await staging
    } finally {
      this.#staging.delete(staging)
    }
  }
  async #stage(data: Chunks): Promise<StagedData | undefined> {
    const state = this.#state
    const bytes = chunksLength(data)
    const runs = state.allocator.allocate(Math.ceil(bytes / blockBytes))
    // With no room to be had at once, its transaction finds some or says that there is none.
    if (!runs) return undefined
    const staged = new Staged(state.allocator, runs)
    if (!(await state.hasRoom(Math.max(...runs.map((run) => run.start + run.count))))) {
      staged.release()
      return undefined
    }
    const span = bytes % blockBytes === 0 ? data : [...data, new Uint8Array(blockBytes - (bytes % blockBytes))]
    let at = 0
    const writes = runs.map(({ start, count }) => {
      const chunks = blocksOf(span, at, count)
      at += count
      return state.writeDirect(start, count, chunks)
    })
    const written = Promise.all(writes)
    written.catch(() => {}) // the committer looks at it
    await this.#committer.synced(written)
    return staged
  }

  #push(prepare: Job['prepare']): void {
    this.#jobs.push({ prepare, waiters: undefined })
    if (this.#jobs.length === 1) this.#prepareJobs()
  }

  /** Stops at one that waits for something, and goes on behind it. */
  #prepareJobs(): void {
    for (let job = this.#jobs[0]; job; job = this.#jobs[0]) {
      const waits = job.prepare()
      if (waits) {
        void waits.then(() => {
          this.#prepared()
          this.#prepareJobs()
        })
        return
      }
      this.#prepared()
    }
  }
  #prepared(): void {
    const { waiters } = this.#jobs.shift() as Job
    if (waiters) for (const wake of waiters) wake()
  }

  #prepare(queued: Queued): Promise<void> | void {
    // What is prepared and not durable is bounded; what waits here costs only what its caller holds anyway.
    if (this.#preparedBytes > this.#state.tunables.maxPendingBytes) return this.#prepareLater(queued)
    if (this.#committer.failure) return this.#refuse(queued, this.#committer.failure)
    const execution = new Execution(this.#state, this.#state.tunables.maxTransactionBytes, () => this.#committer.reclaim())
    const refuse = (error: unknown): void => {
      execution.abort()
      for (const op of queued.ops) if (op.op === 'write') op.staged?.release()
      this.#refuse(queued, error)
    }
    try {
      const waits = execution.run(queued.ops)
      if (waits) return waits.then(() => this.#accept(queued, execution)).catch(refuse)
    } catch (error) {
      return refuse(error)
    }
    this.#accept(queued, execution)
  }
  async #prepareLater(queued: Queued): Promise<void> {
    while (this.#preparedBytes > this.#state.tunables.maxPendingBytes && !this.#committer.failure) await this.#committer.progress()
    await this.#prepare(queued)
  }
  #refuse({ ops, bytes, reject }: Queued, error: unknown): void {
    if (this.#failStop && ops[0]?.op !== 'purge' && ops[0]?.op !== 'carryUp') this.#committer.fail(error)
    this.#done(bytes)
    reject(error)
  }
  #accept(queued: Queued, execution: Execution): void {
    const { bytes } = queued
    if (this.#committer.failure) {
      execution.abort()
      this.#refuse(queued, this.#committer.failure)
      return
    }
    this.#preparedBytes += bytes
    const accepted = execution.accept(++this.#transaction)
    // Blocks that go through the log are read from the caller's memory until they are in their place.
    const letGo = accepted.blocks.size === 0 ? queued.letGo : undefined
    this.#committer.submit(accepted, (error) => {
      this.#preparedBytes -= bytes
      this.#done(bytes)
      if (error) return queued.reject(error)
      letGo?.()
      queued.resolve()
    })
    queued.then?.(execution)
    if (execution.layered.length > 0) {
      for (const key of execution.layered) this.#layered.add(key)
      void this.#carryUp()
    }
    if (execution.garbage.length === 0) return
    this.#garbage.push(...execution.garbage)
    void this.#purge()
  }

  /** Resolves once what is queued now is prepared, so that reads see it. */
  #settled(): Promise<void> | undefined {
    const last = this.#jobs[this.#jobs.length - 1]
    if (!last) return undefined
    return new Promise((resolve) => {
      last.waiters ??= []
      last.waiters.push(resolve)
    })
  }
  /** Runs while no transaction is being prepared. */
  #alone<T>(action: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#push(() => action().then(resolve, reject))
    })
  }

  /** Takes the objects of removed collections away, a slice at a time. */
  async #purge(): Promise<void> {
    if (this.#purging) return
    this.#purging = true
    try {
      for (let range = this.#garbage[0]; range !== undefined && !this.#closed; range = this.#garbage[0]) {
        let last = false
        await this.#queue([{ op: 'purge', range }], 512, (execution) => {
          last = execution.purged
        })
        if (last) this.#garbage.shift()
      }
    } catch (error) {
      this.#log.warn({ error: String(error) }, 'the objects of a removed collection stay until the next start')
    } finally {
      this.#purging = false
    }
  }

  /** Carries up what objects have in layers beneath their omaps' own keys, a slice at a time. */
  async #carryUp(): Promise<void> {
    if (this.#carrying) return
    this.#carrying = true
    for (const key of this.#layered) {
      if (this.#closed || this.#committer.failure) break
      // Whose slice was not the last is put in again, behind the others.
      this.#layered.delete(key)
      try {
        await this.#queue([{ op: 'carryUp', key }], 512)
      } catch (error) {
        if (!this.#closed) this.#log.warn({ error: String(error) }, 'an omap stays in layers until it is changed again')
      }
    }
    this.#carrying = false
  }

  // --- reads ---

  #ready(): Later<void> {
    if (this.#closed) throw new SepiolaError('ESHUTDOWN', 'the store is closed')
    return this.#settled()
  }
  #findNow(cid: CollectionId, oid: ObjectKey): Onode | undefined {
    const collection = this.#state.collections.get(cid)
    if (!collection) return undefined
    const { onode, damage } = this.#state.cache.slot(keyIn(collection, oid))
    if (damage) throw damage
    return onode ?? undefined
  }
  #find(cid: CollectionId, oid: ObjectKey): Later<Onode | undefined> {
    // Not by `whenThere`, whose function would be made for every read.
    const ready = this.#ready()
    return ready ? ready.then(() => this.#findNow(cid, oid)) : this.#findNow(cid, oid)
  }
  async #must(cid: CollectionId, oid: ObjectKey): Promise<Onode> {
    const onode = await this.#find(cid, oid)
    if (!onode) throw absent(cid, oid)
    return onode
  }

  async listCollections(): Promise<CollectionId[]> {
    await this.#ready()
    const keys = [...this.#state.collections.keys()].map(binary)
    return keys.sort((a, b) => (a < b ? -1 : 1)).map(unbinary)
  }
  async collectionExists(cid: CollectionId): Promise<boolean> {
    await this.#ready()
    return this.#state.collections.has(cid)
  }
  async listObjects(cid: CollectionId, options: { after?: ObjectKey; max: number }): Promise<{ objects: ObjectKey[]; end: boolean }> {
    await this.#ready()
    const collection = this.#state.collections.get(cid)
    if (!collection) throw new SepiolaError('ENOENT', `collection ${cid} does not exist`)
    const { after, max } = options
    const ranges = within(collection.parts, after ? reverseBits(after.hash) : 0, 2 ** 32)
    const objects: ObjectKey[] = []
    for (const [i, range] of ranges.entries()) {
      const { gte, lt } = keysOf(range)
      const from = after && i === 0 ? onodeKey(range.id, after) : gte
      const { keys, more } = await this.#state.view.rangeKeys({
        from,
        exclusive: after !== undefined && i === 0,
        lt,
        max: max - objects.length,
      })
      for (const key of keys) {
        const oid = parseOnodeKey(key)?.oid
        if (oid) objects.push(oid)
      }
      if (more) return { objects, end: false }
    }
    return { objects, end: true }
  }

  async stat(cid: CollectionId, oid: ObjectKey): Promise<ObjectStat | undefined> {
    const onode = await this.#find(cid, oid)
    return onode && { size: onode.size }
  }

  injectReadError(cid: CollectionId, oid: ObjectKey): void {
    this.#readErrors.add(cid, oid)
  }
  async read(cid: CollectionId, oid: ObjectKey, offset: number, length: number): Promise<Uint8Array> {
    this.#readErrors.check(cid, oid)
    for (let tries = 0; ; tries++) {
      const found = this.#find(cid, oid)
      const onode = found instanceof Promise ? await found : found
      if (!onode) throw absent(cid, oid)
      try {
        return await this.#readData(onode, cid, oid, offset, length)
      } catch (error) {
        // Its blocks may have been written over or used again while they were read: only a state that stood still all the while is proof.
        if (!(error instanceof SepiolaError) || error.code !== 'EIO' || (await this.#find(cid, oid)) === onode) throw error
      }
      if (tries < readTries) continue
      return this.#alone(async () => {
        const current = this.#findNow(cid, oid)
        if (!current) throw absent(cid, oid)
        return this.#readData(current, cid, oid, offset, length)
      })
    }
  }

  #readData(onode: Onode, cid: CollectionId, oid: ObjectKey, offset: number, length: number): Later<Uint8Array> {
    const end = Math.min(onode.size, offset + length)
    if (end <= offset) return new Uint8Array(0)
    const first = Math.floor(offset / blockBytes)
    const count = Math.ceil(end / blockBytes) - first
    const skip = offset - first * blockBytes
    const blocks = this.#state.readBlocks(onode, first, count, () => describeObject(cid, oid))
    return end - offset === count * blockBytes ? blocks : whenThere(blocks, (bytes) => bytes.subarray(skip, skip + end - offset))
  }

  async extents(cid: CollectionId, oid: ObjectKey, offset: number, length: number): Promise<{ offset: number; length: number }[]> {
    return mappedRanges(await this.#must(cid, oid), offset, length)
  }

  async diskOffset(cid: CollectionId, oid: ObjectKey, byte: number): Promise<number | undefined> {
    const onode = await this.#find(cid, oid)
    const block = onode && byte < onode.size ? onode.map[Math.floor(byte / blockBytes)] : undefined
    return block ? block * blockBytes + (byte % blockBytes) : undefined
  }

  async getAttr(cid: CollectionId, oid: ObjectKey, name: string): Promise<Uint8Array | undefined> {
    return (await this.#find(cid, oid))?.attrs.get(name)
  }
  async getAttrs(cid: CollectionId, oid: ObjectKey): Promise<Map<string, Uint8Array>> {
    const { attrs } = await this.#must(cid, oid)
    const sorted = [...attrs].map(([name, value]): [BinaryKey, Uint8Array] => [binary(name), value])
    sorted.sort(([a], [b]) => (a < b ? -1 : 1))
    return new Map(sorted.map(([name, value]) => [unbinary(name), value]))
  }
  async omapHeader(cid: CollectionId, oid: ObjectKey): Promise<Uint8Array | undefined> {
    return (await this.#find(cid, oid))?.omapHeader
  }
  async omapGet(cid: CollectionId, oid: ObjectKey, keys: readonly string[]): Promise<Map<string, Uint8Array>> {
    return omapValues(this.#state.view, await this.#find(cid, oid), keys)
  }
  omapRange(cid: CollectionId, oid: ObjectKey, range: OmapRange): Promise<{ pairs: [string, Uint8Array][]; more: boolean }> {
    return omapPairs(this.#state.view, () => this.#find(cid, oid), range)
  }

  async space(): Promise<StoreSpace> {
    await this.#ready()
    const { superblock, allocator, totals, disk, path, blockFile } = this.#state
    const { freeBytes, fileSystem } = await disk.space(path)
    const dataBytes = totals.blocks * blockBytes
    const omapBytes = await this.#omapBytes()
    const usedBytes = dataBytes + omapBytes + superblock.logBytes
    // Blocks freed in the file are taken again although the file system gets nothing back.
    const inFile = Math.max(0, (await blockFile.size()) - dataBytes - firstDataBlock * blockBytes)
    const free = Math.max(0, freeBytes - spareBytes)
    const onDisk = free + inFile
    const inStore = (allocator.freeBlocks + this.#committer.freedBlocks) * blockBytes
    // The metadata needs its file system too: without some of it left, nothing can be written.
    const sizeBytes = superblock.sizeBytes + superblock.logBytes
    const availBytes = freeBytes < spareBytes / 4 ? 0 : Math.max(0, Math.min(inStore, onDisk, sizeBytes - usedBytes))
    // What its file system has no room for is not its own, whatever size it was made for: with others there, it shrinks as they grow.
    const totalBytes = Math.min(sizeBytes, usedBytes + availBytes)
    const shared = fileSystem === undefined ? {} : { shared: { fileSystem, freeBytes: free, claimBytes: Math.max(0, availBytes - inFile) } }
    return { totalBytes, usedBytes, availBytes, dataBytes, omapBytes, metaBytes: superblock.logBytes, ...shared }
  }
  /** As the KV store estimates it (Ceph's way too): to look up the size of what each write replaces would cost every write. */
  async #omapBytes(): Promise<number> {
    const { view, omapWrittenBytes } = this.#state
    const inFiles = await view.kv.approximateSize({ gte: keyBytes(omapPrefix), lt: keyBytes(afterPrefix(omapPrefix)) })
    return inFiles + Math.min(omapWrittenBytes, kvMemoryBytes)
  }
  async getMeta(key: string): Promise<string | undefined> {
    await this.#ready()
    const value = this.#state.view.get(metaKey(key))
    return value && Buffer.from(value).toString('utf8')
  }
  setMeta(key: string, value: string): Promise<void> {
    return this.#queue([{ op: 'setMeta', key, value }], 512 + key.length + value.length)
  }
}

const absent = (cid: CollectionId, oid: ObjectKey): SepiolaError =>
  new SepiolaError('ENOENT', `object ${describeObject(cid, oid)} does not exist`)

function payloadBytes(op: StoreOp): number {
  let bytes = 128
  if (op.op === 'write') for (const chunk of op.data) bytes += chunk.byteLength
  else if (op.op === 'omapSet') for (const pair of op.pairs) bytes += pair[0].length + pair[1].byteLength + 32
  else if (op.op === 'setAttrs') for (const [name, value] of op.attrs) bytes += name.length + value.byteLength
  return bytes
}
