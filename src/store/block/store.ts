// BlockStore: the on-disk ObjectStore. One block file holds the data and the write-ahead log, and LevelDB holds the metadata. Reads see a
// transaction as soon as it has been added to the log (transactions.ts).
import {
  allEnded,
  type Chunks,
  checkOptions,
  checkOverrides,
  chunksLength,
  isPromise,
  type Logger,
  logFailure,
  type MaybePromise,
  type Options,
  SepiolaError,
  whenReady,
} from '../../base/mod.ts'
import { type Env, NeedsRepair } from '../../env/mod.ts'
import { checkTransaction, describeObject, reverseBits } from '../order.ts'
import { ReadErrors } from '../read-errors.ts'
import { warnOfNoProtection } from '../repairs.ts'
import { openWithReserve } from '../space-reserve.ts'
import type {
  CollectionId,
  CopyRule,
  HeldBlocks,
  ObjectKey,
  ObjectStat,
  ObjectStore,
  OmapRange,
  PackedOmapPage,
  StagedData,
  StoreOp,
  StoreSpace,
  Transaction,
  WireBytes,
} from '../types.ts'
import { numbersOf } from './allocator.ts'
import { HEADROOM_BYTES } from './block-file.ts'
import { objectName } from './cache.ts'
import { Census } from './census.ts'
import { Copier } from './copier.ts'
import type { Execution } from './execution.ts'
import { openFiles, type StoreFiles } from './files.ts'
import { FreeSpace } from './free-space.ts'
import { type BinaryKey, binary, metaKey, onodeKey, parseOnodeKey, unbinary } from './keys.ts'
import { BLOCK_BYTES, DEFAULT_TUNABLES, FILES, type StoreTunables } from './layout.ts'
import { type MountResult, mountState } from './mount.ts'
import { omapPacked, omapPairs, omapValues } from './omap-reads.ts'
import { mappedRanges, type Onode } from './onode.ts'
import { keyIn, keysOf, within } from './parts.ts'
import { KvSweeper } from './reclaim/kv-sweeper.ts'
import { Shrinker } from './reclaim/shrinker.ts'
import type { InternalOp } from './record.ts'
import { DamagedBlock, type StoreState } from './state.ts'
import { type QueuedTransaction, Transactions } from './transactions.ts'

export interface BlockStoreOptions {
  readonly log?: Logger
  readonly tunables?: Partial<StoreTunables>
  /** The daemon's options. The store currently reads none of them. */
  readonly options?: Options
  /** Called when a disk failure makes further writes unsafe. Reads continue, but transactions are rejected with EIO. */
  readonly onFailure?: (error: SepiolaError) => void
  /** Called for each piece of damage that the store has repaired by itself, also while it opens. `what` is a noun phrase. */
  readonly onRepair?: (what: string) => void
  /** If true, a transaction that cannot be applied fails the store, so no later transaction is applied either. */
  readonly failStop?: boolean
}

const READ_TRIES = 8

/** Opens the store in the directory `path` and replays its log. @throws SepiolaError ENOENT, EINVAL, EIO, EBUSY, ENOSPC. */
export async function openBlockStore(env: Env, path: string, options: BlockStoreOptions = {}): Promise<BlockStore> {
  checkOptions(options, {
    log: 'object',
    tunables: 'object',
    options: 'object',
    onFailure: 'function',
    onRepair: 'function',
    failStop: 'boolean',
  })
  checkOverrides(options.tunables, DEFAULT_TUNABLES, 'tunable')
  return openWithReserve(env.disk, path, () => openOnce(env, path, options))
}
async function openOnce(env: Env, path: string, options: BlockStoreOptions): Promise<BlockStore> {
  const log = options.log ?? env.log
  const onRepair = options.onRepair ?? ((what: string) => log.warn({ what }, 'the store repaired damage'))
  let store: BlockStore | undefined
  const opened = await openFiles(env, path, {
    onRepair,
    onNeedsRepair: (error) => store?.fail(error),
    outlivesFiles: true,
    isOwner: !env.rare('store.loses its voucher'),
    onUnprotected: warnOfNoProtection(log, path),
  })
  try {
    const layers = env.rare('store.small omaps in layers') ? { omapCopiedKeys: 0, omapRemovedKeys: 0, omapSliceKeys: 2 } : {}
    const slices = env.rare('store.small slices') ? { sliceRecords: 3 } : {}
    const shrinks = env.rare('store.shrinks eagerly') ? { shrinkMinBytes: 0, shrinkDelayMs: 200 } : {}
    const mounted = await mountState(env.disk, opened, { ...DEFAULT_TUNABLES, ...layers, ...slices, ...shrinks, ...options.tunables }, log)
    for (const what of mounted.repairs) onRepair(what)
    store = new BlockStore(env, opened, mounted, { ...options, onRepair })
    return store
  } catch (error) {
    await opened.close()
    throw error
  }
}

export class BlockStore implements ObjectStore {
  readonly #readErrors = new ReadErrors()
  readonly #opened: StoreFiles
  readonly #freeSpace: FreeSpace
  readonly #measure: () => Promise<StoreSpace>
  readonly #state: StoreState
  readonly #transactions: Transactions
  readonly #copier: Copier
  /** The background tasks that follow checkpoints. */
  readonly #tasks: readonly (Shrinker | KvSweeper | Copier | Census)[]
  readonly #staging = new Set<Promise<unknown>>()
  #purging = false
  #carrying = false
  #pendingBytes = 0
  #throttled: (() => void)[] = []
  #closed: Promise<void> | undefined
  readonly #log: Logger
  readonly #failStop: boolean
  readonly flaws: readonly string[]

  /** @internal Use openBlockStore. */
  constructor(env: Env, opened: StoreFiles, { state, seq, replayedFrom, flaws }: MountResult, options: BlockStoreOptions) {
    this.#opened = opened
    this.#freeSpace = new FreeSpace(state, env, opened.path)
    this.#measure = checkingFiles(opened, () => this.#freeSpace.measure())
    this.#state = state
    this.flaws = flaws
    this.#log = state.log
    this.#failStop = options.failStop ?? false
    this.#transactions = new Transactions(state, env, seq, {
      failStop: this.#failStop,
      onCleanupNeeded: () => this.#cleanUp(),
      beforeCheckpoint: () => this.#freeSpace.beforeCheckpoint(),
      afterCheckpoint: () => this.#considerTasks(),
      onFailure: (error) => {
        this.#log.error({ error: error.message, path: opened.path }, 'the object store failed and now rejects all transactions')
        options.onFailure?.(error)
      },
    })
    const host = { state, transactions: this.#transactions, queue: (op: InternalOp) => this.#queueOwn(op) }
    const hasSpace = async (): Promise<boolean> => (await env.disk.space(opened.path)).freeBytes > HEADROOM_BYTES
    this.#copier = new Copier({ ...host, hasSpace }, env, flaws.length === 0 ? replayedFrom : undefined)
    this.#tasks = [
      new Shrinker(host, env, () => this.#freeSpace.trimReserve()),
      new KvSweeper(state, env, opened.path),
      this.#copier,
      new Census({ ...host, onLoss: (what) => this.#failForScan(what) }, env),
    ]
    state.copies.onRestored = (key, index, block) => {
      void this.#transactions.requestCheckpoint()
      options.onRepair?.(`block ${block} of ${opened.path}/${FILES.block} (object ${objectName(key)}, offset ${index * BLOCK_BYTES})`)
    }
    this.#cleanUp()
    this.#considerTasks()
  }

  /** The error with which the store rejects transactions, or undefined if it is healthy. */
  get failure(): SepiolaError | undefined {
    return this.#transactions.failure
  }
  /** @internal */
  fail(cause: Error): void {
    this.#transactions.fail(cause)
  }
  /** The bytes of queued transactions that are not durable yet. */
  get pendingBytes(): number {
    return this.#pendingBytes
  }
  /** Waits until at most `maxPendingBytes` are queued. */
  async throttle(): Promise<void> {
    while (this.#pendingBytes > this.#state.tunables.maxPendingBytes) await new Promise<void>((resolve) => this.#throttled.push(resolve))
  }

  /** Makes all queued transactions durable and closes the store. Repeated calls return the same promise. */
  close(): Promise<void> {
    this.#closed ??= this.#close()
    return this.#closed
  }
  async #close(): Promise<void> {
    try {
      await allEnded([...this.#staging, ...this.#tasks.map((task) => task.stop())])
      await this.#transactions.close()
      // Without the record, the next mount only repeats a sweep.
      await this.#copier.recordProgress().catch(logFailure(this.#log, 'cannot record the progress of the sweep', 'ENOSPC'))
    } finally {
      await this.#freeSpace.close()
      await this.#opened.close()
    }
  }

  queueTransaction(ops: Transaction, releaseBuffers?: () => void, wireBytes?: WireBytes): Promise<void> {
    let bytes = 512
    let dataBytes = 0
    try {
      checkTransaction(ops)
      this.#readErrors.note(ops)
      for (const op of ops) {
        bytes += metaBytes(op)
        if (op.op === 'write') dataBytes += chunksLength(op.data)
      }
    } catch (error) {
      if (this.#failStop) this.#transactions.fail(error)
      return Promise.reject(error)
    }
    return this.#queue(ops, bytes + dataBytes, dataBytes, wireBytes, releaseBuffers, undefined)
  }
  #queueOwn(op: InternalOp, onApplied?: (execution: Execution) => void): Promise<void> {
    return this.#queue([op], 512, 0, undefined, undefined, onApplied)
  }
  #queue(
    ops: QueuedTransaction['ops'],
    bytes: number,
    dataBytes: number,
    wireBytes: QueuedTransaction['wireBytes'],
    releaseBuffers: QueuedTransaction['releaseBuffers'],
    onApplied: QueuedTransaction['onApplied'],
  ): Promise<void> {
    if (this.#closed) return Promise.reject(new SepiolaError('ESHUTDOWN', 'the store is closed'))
    if (this.failure) return Promise.reject(this.failure)
    return new Promise((resolve, reject) => {
      this.#pendingBytes += bytes
      const settled = (error?: Error): void => {
        this.#pendingBytes -= bytes
        if (this.#throttled.length > 0) for (const wake of this.#throttled.splice(0)) wake()
        if (error) reject(error)
        else resolve()
      }
      this.#transactions.queue({ ops, bytes, dataBytes, wireBytes, releaseBuffers, settled, onApplied })
    })
  }

  stage(data: Chunks): Promise<StagedData | undefined> {
    return this.#stage(data, false)
  }
  /** @internal */
  reserve(data: Chunks): Promise<HeldBlocks | undefined> {
    return this.#stage(data, true)
  }
  async #stage(data: Chunks, mayReclaim: boolean): Promise<HeldBlocks | undefined> {
    if (this.#closed) throw new SepiolaError('ESHUTDOWN', 'the store is closed')
    const staging = this.#transactions.stage(data, mayReclaim)
    this.#staging.add(staging)
    try {
      return await staging
    } finally {
      this.#staging.delete(staging)
    }
  }

  /** Fails the store in a way that its owner resolves by opening it again. That mount reads every record, and reports the loss as a flaw. */
  async #failForScan(what: string): Promise<void> {
    this.#log.error({ what }, 'object records are damaged or missing; the store must be opened again')
    this.#state.summary.abandon()
    await this.#transactions.requestCheckpoint()
    await this.#transactions.checkpoint()
    this.fail(new NeedsRepair(`${this.#opened.path}/${FILES.kv}`))
  }

  #considerTasks(): void {
    for (const task of this.#tasks) task.consider()
  }

  #cleanUp(): void {
    void this.#purge()
    void this.#carryUp()
  }

  /** Deletes the objects of removed collections, one slice at a time. */
  async #purge(): Promise<void> {
    if (this.#purging) return
    this.#purging = true
    try {
      for (let range = this.#state.garbage[0]; range !== undefined && !this.#closed; range = this.#state.garbage[0]) {
        let last = false
        await this.#queueOwn({ op: 'purge', range }, (execution) => {
          last = execution.purged
        })
        if (last) this.#state.garbage.shift()
      }
    } catch (error) {
      this.#log.warn(
        { error: String(error) },
        'failed to purge the objects of a removed collection; they will be purged after the next start',
      )
    } finally {
      this.#purging = false
    }
  }

  /** Copies keys from omap layers into their objects' own omaps, one slice at a time. */
  async #carryUp(): Promise<void> {
    if (this.#carrying) return
    this.#carrying = true
    for (const key of this.#state.layered) {
      if (this.#closed || this.failure) break
      // An object that has more slices is added to the set again, after the others.
      this.#state.layered.delete(key)
      try {
        await this.#queueOwn({ op: 'carryUp', key })
      } catch (error) {
        if (!this.#closed)
          this.#log.warn({ error: String(error) }, 'failed to copy up an omap layer; the copy resumes when the object next changes')
      }
    }
    this.#carrying = false
  }

  // --- reads ---

  #ready(): MaybePromise<void> {
    if (this.#closed) throw new SepiolaError('ESHUTDOWN', 'the store is closed')
    return this.#transactions.taken()
  }
  #findNow(cid: CollectionId, oid: ObjectKey): Onode | undefined {
    const collection = this.#state.collections.get(cid)
    if (!collection) return undefined
    this.#transactions.deferredApply.applyFor(cid, oid)
    const { onode, damage } = this.#state.cache.slot(keyIn(collection, oid))
    if (damage) throw damage
    return onode ?? undefined
  }
  #find(cid: CollectionId, oid: ObjectKey): MaybePromise<Onode | undefined> {
    // Avoid `whenReady`, which would allocate a closure for every read.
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
      this.#transactions.deferredApply.applyAll()
      this.#state.cache.makeRecords()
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
    for (let tries = 0, restored = 0; ; tries++) {
      const found = this.#find(cid, oid)
      const onode = isPromise(found) ? await found : found
      if (!onode) throw absent(cid, oid)
      try {
        return await this.#readData(onode, cid, oid, offset, length)
      } catch (error) {
        // The blocks may have been overwritten or reused during the read. A mismatch proves damage only if the onode has not changed.
        if (!(error instanceof SepiolaError) || error.code !== 'EIO') throw error
        await this.#ready()
        if (this.#findNow(cid, oid) === onode && (restored++ > onode.blocks || !this.#restore(cid, oid, onode, error))) throw error
      }
      if (tries - restored >= READ_TRIES) return this.#transactions.runExclusive(() => this.#readAlone(cid, oid, offset, length))
    }
  }
  /** Reads an object that changes too often for a read between transactions. */
  async #readAlone(cid: CollectionId, oid: ObjectKey, offset: number, length: number): Promise<Uint8Array> {
    const onode = this.#findNow(cid, oid)
    if (!onode) throw absent(cid, oid)
    for (let restored = 0; ; restored++) {
      try {
        return await this.#readData(onode, cid, oid, offset, length)
      } catch (error) {
        if (restored > onode.blocks || !this.#restore(cid, oid, onode, error)) throw error
      }
    }
  }
  /** Restores the block that failed a read of the object's current state. @returns false if the block has no copy. */
  #restore(cid: CollectionId, oid: ObjectKey, onode: Onode, error: unknown): boolean {
    const collection = this.#state.collections.get(cid)
    return error instanceof DamagedBlock && !!collection && this.#state.copies.restore(keyIn(collection, oid), onode, error)
  }

  #readData(onode: Onode, cid: CollectionId, oid: ObjectKey, offset: number, length: number): MaybePromise<Uint8Array> {
    const end = Math.min(onode.size, offset + length)
    if (end <= offset) return new Uint8Array(0)
    const first = Math.floor(offset / BLOCK_BYTES)
    const count = Math.ceil(end / BLOCK_BYTES) - first
    const skip = offset - first * BLOCK_BYTES
    const blocks = this.#state.readBlocks(onode, first, count, () => describeObject(cid, oid))
    return end - offset === count * BLOCK_BYTES ? blocks : whenReady(blocks, (bytes) => bytes.subarray(skip, skip + end - offset))
  }

  /** @internal */
  lease(cid: CollectionId, oid: ObjectKey, offset: number, length: number): MaybePromise<HeldBlocks | undefined> {
    this.#readErrors.check(cid, oid)
    const lease = (): HeldBlocks | undefined => {
      const onode = this.#findNow(cid, oid)
      return onode && offset + length <= onode.size ? this.#state.lease(onode, offset, length) : undefined
    }
    // A running transaction may have decided to overwrite a block in place.
    return this.#ready() ? this.#transactions.runExclusive(async () => lease()) : lease()
  }
  /** @internal */
  leaseAgain({ length, runs, sums }: Omit<HeldBlocks, 'release'>): HeldBlocks | undefined {
    const { allocator, file, leases } = this.#state
    const isInFile = numbersOf(runs).every((block) => block < file.blocks && allocator.isValid(block))
    return isInFile ? { length, runs, sums, release: leases.restore(runs) } : undefined
  }
  /** @internal */
  async readHeld({ runs, sums }: HeldBlocks, first: number, count: number): Promise<Uint8Array | undefined> {
    const blocks = { map: numbersOf(runs), mapped: sums.length, checksums: sums }
    try {
      return await this.#state.readBlocks(blocks, first, count, () => 'under a lease')
    } catch (error) {
      if (error instanceof DamagedBlock) return undefined
      throw error
    }
  }

  async extents(cid: CollectionId, oid: ObjectKey, offset: number, length: number): Promise<{ offset: number; length: number }[]> {
    return mappedRanges(await this.#must(cid, oid), offset, length)
  }

  async diskOffset(cid: CollectionId, oid: ObjectKey, byte: number): Promise<number | undefined> {
    const onode = await this.#find(cid, oid)
    const block = onode && byte < onode.size ? onode.map[Math.floor(byte / BLOCK_BYTES)] : undefined
    return block ? block * BLOCK_BYTES + (byte % BLOCK_BYTES) : undefined
  }

  async getAttr(cid: CollectionId, oid: ObjectKey, name: string): Promise<Uint8Array | undefined> {
    return this.getAttrSoon(cid, oid, name)
  }
  getAttrSoon(cid: CollectionId, oid: ObjectKey, name: string): MaybePromise<Uint8Array | undefined> {
    const found = this.#find(cid, oid)
    return isPromise(found) ? found.then((onode) => onode?.attrs.get(name)) : found?.attrs.get(name)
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
  async omapPacked(cid: CollectionId, oid: ObjectKey, range: OmapRange): Promise<PackedOmapPage | undefined> {
    return omapPacked(this.#state.view, this.#find(cid, oid), range)
  }

  /** @internal */
  keepCopies(rules: readonly CopyRule[]): void {
    this.#copier.setRules(rules)
  }

  async space(): Promise<StoreSpace> {
    await this.#ready()
    this.#transactions.deferredApply.applyAll()
    return this.#measure()
  }
  async getMeta(key: string): Promise<string | undefined> {
    await this.#ready()
    const value = this.#state.view.get(metaKey(key))
    return value && Buffer.from(value).toString('utf8')
  }
  setMeta(key: string, value: string): Promise<void> {
    return this.#queueOwn({ op: 'setMeta', key, value })
  }
}

const absent = (cid: CollectionId, oid: ObjectKey): SepiolaError =>
  new SepiolaError('ENOENT', `object ${describeObject(cid, oid)} does not exist`)

/** Returns the approximate size of an op, excluding write data. A string counts as its length. */
function metaBytes(op: StoreOp): number {
  let bytes = 128 + ('oid' in op ? op.oid.namespace.length + op.oid.name.length : 0)
  if (op.op === 'omapSet') for (const pair of op.pairs) bytes += pair[0].length + pair[1].byteLength + 32
  else if (op.op === 'setAttrs') for (const [name, value] of op.attrs) bytes += name.length + value.byteLength + 32
  else if (op.op === 'omapAppend') bytes += op.key.length + op.value.byteLength
  else if (op.op === 'omapSetHeader') bytes += op.header.byteLength
  else if (op.op === 'omapRm') for (const key of op.keys) bytes += key.length + 32
  else if (op.op === 'rmAttrs') for (const name of op.names) bytes += name.length + 32
  return bytes
}

async function detachedFile({ path, blockFile, kv }: StoreFiles): Promise<string | undefined> {
  if (await blockFile.isDetached?.()) return `${path}/${FILES.block}`
  return (await kv.isDetached?.()) ? `${path}/${FILES.kv}` : undefined
}

/**
 * Adds to each measurement of the store whether its files are still in place. A store whose files were removed stays readable while it is
 * open, so the measurement must not fail just because the folder is gone.
 */
function checkingFiles(opened: StoreFiles, measure: () => Promise<StoreSpace>): () => Promise<StoreSpace> {
  // A simulated disk cannot lose an open file.
  if (!opened.blockFile.isDetached) return measure
  let last: StoreSpace | undefined
  return async () => {
    let failure: unknown
    try {
      last = await measure()
    } catch (error) {
      failure = error
    }
    const file = await detachedFile(opened)
    if (!last || (failure !== undefined && file === undefined)) throw failure
    return file === undefined ? last : { ...last, detachedFile: file }
  }
}
