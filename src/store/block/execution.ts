// Execution applies transactions to the in-memory state: either a new transaction (`run`) or any number of logged ones (`redo`). It works
// on copies, and then commits all changes (`accept`) or none (`abort`). Only the allocator changes before `accept`, and `abort` reverts
// that.

import { assert, chunksLength, type MaybePromise, ownCopy, SepiolaError } from '../../base/mod.ts'
import { describeObject } from '../order.ts'
import type { CollectionId, ObjectKey, StoreOp } from '../types.ts'
import { BlockChanges } from './block-changes.ts'
import { remainsOf } from './cache.ts'
import { type BinaryKey, binary, COPY_PREFIX, collectionKey, garbageKey, metaKey, shardKey } from './keys.ts'
import type { KeyRange } from './kv-view.ts'
import { BLOCK_BYTES, SHARD_BLOCKS } from './layout.ts'
import { OmapChanges } from './omap-changes.ts'
import { copyOnode, NO_ATTRS, newOnode, type Onode, shardCount } from './onode.ts'
import {
  type Collection,
  encodeCollection,
  keyIn,
  keysOf,
  type PartRange,
  placesOf,
  rangesOf,
  replaced,
  wholePart,
  within,
} from './parts.ts'
import type { AnyOp, LogRecord, RelocateOp } from './record.ts'
import type { Span } from './span.ts'
import { StagedBlocks } from './staged.ts'
import type { StoreState } from './state.ts'
import { isLayered } from './summary/records.ts'

interface WorkingObject {
  /** The reason why the object cannot be read. */
  readonly damage: SepiolaError | undefined
  /** What is left of a damaged object. Its removal frees these blocks and records. */
  readonly remains: ReturnType<typeof remainsOf>
  /** The object before this execution, if it existed and was readable. */
  readonly before: Onode | null
  onode: Onode | null
  changed: boolean
  /** Whether this execution created or replaced the object. If so, its attributes may be views of the callers' memory. */
  isNew: boolean
}
interface RecentLookup {
  readonly cid: CollectionId
  readonly oid: ObjectKey
  readonly work: WorkingObject
}
const NO_SPANS: readonly Span[] = []
const PURGE_SLICE = 64
/** The memory overhead of a change, in addition to its key and value. */
const CHANGE_BYTES = 128

function usable(work: WorkingObject, evenDamaged: boolean): WorkingObject {
  if (work.damage && !work.changed && !evenDamaged) throw work.damage
  return work
}

export class Execution {
  readonly #state: StoreState
  readonly #works = new Map<BinaryKey, WorkingObject>()
  /** The two most recent lookups. Ops on one object are usually consecutive, interleaved with ops on the PG's metadata object. */
  #last: RecentLookup | undefined
  #beforeLast: RecentLookup | undefined
  /** The changed collections. Created lazily. */
  #collections: Map<CollectionId, Collection | null> | undefined
  /** The changes to all records other than onodes. */
  readonly #changes = new Map<BinaryKey, Uint8Array | undefined>()
  readonly blocks: BlockChanges
  readonly #omaps: OmapChanges
  #objects = 0
  /** The ranges that no longer belong to a collection. They are purged after the execution is accepted. */
  readonly #garbage: PartRange[] = []
  #purgedCopies: KeyRange | undefined
  /** True if a purge has removed the last slice of its range. */
  purged = false
  /** After `accept`, true if the execution has left garbage or layered omaps for background cleanup. */
  needsCleanup = false

  /** @param reclaim makes the blocks that earlier transactions have freed available again. */
  constructor(state: StoreState, reclaim?: () => Promise<void>) {
    this.#state = state
    this.blocks = new BlockChanges(state, reclaim, (onode) => this.#keyOf(onode))
    this.#omaps = new OmapChanges(state, this.#changes)
  }

  /** Runs a new transaction. @throws SepiolaError if it cannot be applied. The caller must then call `abort`. */
  run(ops: readonly AnyOp[]): MaybePromise<void> {
    for (let i = 0; i < ops.length; i++) {
      this.blocks.op = i
      const waits = this.#apply(ops[i] as AnyOp)
      if (waits) return this.#runOn(waits, ops, i + 1)
    }
    this.#checkSize()
  }
  async #runOn(first: Promise<void>, ops: readonly AnyOp[], from: number): Promise<void> {
    await first
    for (let i = from; i < ops.length; i++) {
      this.blocks.op = i
      await this.#apply(ops[i] as AnyOp)
    }
    this.#checkSize()
  }
  #checkSize(): void {
    const { maxTransactionBytes } = this.#state.tunables
    let bytes = this.blocks.loggedBlocks * BLOCK_BYTES
    for (const [key, value] of this.#changes) bytes += key.length + (value?.length ?? 0)
    if (bytes > maxTransactionBytes)
      throw new SepiolaError('E2BIG', `the transaction's metadata takes ${bytes} bytes; the limit is ${maxTransactionBytes}`)
  }

  /** Applies a plain transaction, which has only synchronous ops and at most one span (deferred-apply.ts). */
  redoPlain({ ops, spans }: LogRecord): void {
    for (let i = 0; i < ops.length; i++) {
      const op = ops[i] as AnyOp
      void this.#redo(op, op.op === 'write' ? spans : NO_SPANS)
    }
  }
  /** Replays a record. @param onError called for each op that fails. The other ops are still applied. */
  async redo({ ops, spans }: LogRecord, onError: (error: unknown) => void): Promise<void> {
    const byOp = Map.groupBy(spans, ({ op }) => op)
    for (const [i, op] of ops.entries()) {
      try {
        await this.#redo(op, byOp.get(i) ?? NO_SPANS)
      } catch (error) {
        onError(error)
      }
    }
  }
  /** A data op is replayed from its spans, without reading any data. */
  #redo(op: AnyOp, spans: readonly Span[]): Promise<void> | void {
    if (op.op !== 'write' && op.op !== 'zero' && op.op !== 'truncate' && op.op !== 'cloneRange') return this.#apply(op)
    const length = op.op === 'cloneRange' ? this.#clonedLength(op) : 0
    const onode = this.#ensure(op.cid, op.op === 'cloneRange' ? op.to : op.oid)
    if (op.op === 'zero') this.blocks.redoZero(onode, op.offset, op.length)
    if (op.op === 'cloneRange') this.blocks.redoZero(onode, op.toOffset, length)
    for (const span of spans) this.blocks.redo(onode, span)
    if (op.op === 'truncate') this.blocks.redoTruncate(onode, op.size)
  }

  abort(): void {
    this.blocks.abort()
  }

  /** Commits the changes to the state. @returns a promise for the direct writes, if there are any. */
  accept(): Promise<unknown> | undefined {
    const state = this.#state
    const { open } = state
    const written = this.blocks.accept()
    this.#collections?.forEach((collection, cid) => {
      if (collection) state.collections.set(cid, collection)
      else state.collections.delete(cid)
    })
    state.totals.objects += this.#objects
    this.#omaps.accept()
    this.#works.forEach(({ before, onode, changed, isNew, damage }, key) => {
      if (!changed) return
      // The blocks and layers of an unreadable object are not all known, so only a scan can find what its removal has freed.
      if (damage) state.summary.abandon()
      if (!onode !== !before) state.cache.existingKeys.change(key, !before)
      if (isLayered(onode) !== isLayered(before)) state.summary.noteLayered(key, isLayered(onode))
      state.copies.changed(key, before, onode)
      if (onode && isNew) {
        // Most new objects are not used again soon. Keeping them decoded would cost more in garbage collection than encoding them now.
        if (onode.map.length <= SHARD_BLOCKS && onode.omapId === 0) {
          open.bytes += state.cache.changeCold(key, onode)
          return
        }
        onode.attrs = new Map([...onode.attrs].map(([name, value]) => [name, ownCopy(value)]))
      }
      open.bytes += state.cache.change(key, onode)
      if (!isLayered(onode)) return
      state.layered.add(key)
      this.needsCleanup = true
    })
    this.#changes.forEach((value, key) => {
      state.view.put(key, value)
      open.bytes += CHANGE_BYTES + key.length + (value?.length ?? 0)
    })
    for (const range of this.#omaps.ranges) open.ranges.push(range)
    if (this.#purgedCopies) open.ranges.push(this.#purgedCopies)
    for (const range of this.#garbage) state.garbage.push(range)
    this.needsCleanup ||= this.#garbage.length > 0
    return written
  }

  #put(key: BinaryKey, value: Uint8Array): void {
    this.#changes.set(key, value)
  }

  /** @returns a promise if the op completes asynchronously. */
  #apply(op: AnyOp): Promise<void> | void {
    if (op.op === 'setMeta') return this.#put(metaKey(op.key), Buffer.from(op.value))
    if (op.op === 'purge') return this.#purge(op.range)
    if (op.op === 'carryUp') return this.#carryUp(op.key)
    if (op.op === 'relocate') return this.#relocate(op)
    if (op.op === 'createCollection') return this.#createCollection(op.cid)
    const collection = this.#collection(op.cid)
    switch (op.op) {
      case 'removeCollection':
        return this.#removeCollection(collection)
      case 'splitCollection':
        return this.#splitCollection(collection, op)
      case 'mergeCollection':
        return this.#mergeCollection(collection, op)
      case 'touch':
        this.#ensure(op.cid, op.oid)
        return
      case 'write': {
        const staged = op.staged instanceof StagedBlocks ? op.staged : undefined
        return this.blocks.write(this.#ensure(op.cid, op.oid), op.offset, op.data, staged?.length ?? chunksLength(op.data), staged)
      }
      case 'zero':
        return this.blocks.zero(this.#ensure(op.cid, op.oid), op.offset, op.length)
      case 'truncate':
        return this.blocks.truncate(this.#ensure(op.cid, op.oid), op.size)
      case 'remove':
        return this.#remove(this.#work(op.cid, op.oid, true))
      case 'setAttrs':
        return this.#setAttrs(op.cid, op.oid, op.attrs)
      case 'rmAttrs': {
        const onode = this.#existing(op.cid, op.oid)
        if (!onode) return
        const attrs = new Map(onode.attrs)
        for (const name of op.names) attrs.delete(name)
        onode.attrs = attrs
        return
      }
      case 'clearAttrs': {
        const onode = this.#existing(op.cid, op.oid)
        if (onode) onode.attrs = NO_ATTRS
        return
      }
      case 'omapSet':
        return this.#omaps.set(this.#withOmap(op.cid, op.oid), op.pairs)
      case 'omapAppend':
        return this.#omaps.append(this.#withOmap(op.cid, op.oid), op.key, op.value)
      case 'omapRm':
        if (this.#hasOmap(op.cid, op.oid)) this.#omaps.remove(this.#withOmap(op.cid, op.oid), op.keys)
        return
      case 'omapRmRange':
        if (!this.#hasOmap(op.cid, op.oid)) return
        return this.#omaps.removeRange(this.#ensure(op.cid, op.oid), binary(op.gte), binary(op.lt))
      case 'omapClear': {
        const onode = this.#existing(op.cid, op.oid)
        if (!onode) return
        this.#omaps.drop(onode)
        onode.omapId = 0
        onode.omapLayers = []
        onode.omapHeader = undefined
        return
      }
      case 'omapSetHeader': {
        const onode = this.#ensure(op.cid, op.oid)
        onode.omapHeader = ownCopy(op.header)
        return
      }
      case 'clone':
        return this.#clone(op.cid, op.oid, op.to)
      case 'cloneRange':
        return this.#cloneRange(op)
      case 'rename':
        return this.#rename(op.cid, op.oid, op.to)
    }
  }

  // --- collections ---

  #findCollection(cid: CollectionId): Collection | undefined {
    const mine = this.#collections?.get(cid)
    return mine === null ? undefined : (mine ?? this.#state.collections.get(cid))
  }
  #collection(cid: CollectionId): Collection {
    const found = this.#findCollection(cid)
    if (!found) throw new SepiolaError('ENOENT', `collection ${cid} does not exist`)
    return found
  }
  #createCollection(cid: CollectionId): void {
    if (this.#findCollection(cid)) throw new SepiolaError('EEXIST', `collection ${cid} already exists`)
    this.#putCollection({ cid, parts: wholePart(this.#state.newId()) })
  }
  #changeCollection(cid: CollectionId, collection: Collection | null): void {
    this.#last = this.#beforeLast = undefined
    this.#collections ??= new Map()
    this.#collections.set(cid, collection)
  }
  #putCollection(collection: Collection): void {
    this.#changeCollection(collection.cid, collection)
    this.#put(collectionKey(collection.cid), encodeCollection(collection))
  }
  #removeCollection({ cid, parts }: Collection): void {
    this.#changeCollection(cid, null)
    this.#changes.set(collectionKey(cid), undefined)
    this.#discard(cid, rangesOf(parts))
  }
  #discard(cid: CollectionId, ranges: readonly PartRange[]): void {
    for (const range of ranges) {
      this.#put(garbageKey(range), Buffer.from(cid))
      this.#garbage.push(range)
    }
  }
  #splitCollection({ cid, parts }: Collection, { to: other, bits, seed }: StoreOp & { op: 'splitCollection' }): void {
    if (this.#findCollection(other)) throw new SepiolaError('EEXIST', `collection ${other} already exists`)
    const { from, to } = placesOf(bits, seed)
    this.#putCollection({ cid: other, parts: replaced(wholePart(this.#state.newId()), from, to, within(parts, from, to)) })
    this.#putCollection({ cid, parts: replaced(parts, from, to, [{ id: this.#state.newId(), from, to }]) })
  }
  #mergeCollection({ cid, parts }: Collection, { to: other, bits, seed }: StoreOp & { op: 'mergeCollection' }): void {
    if (other === cid) throw new SepiolaError('EINVAL', `cannot merge collection ${cid} into itself`)
    const target = this.#collection(other)
    const { from, to } = placesOf(bits, seed)
    this.#discard(other, within(target.parts, from, to))
    this.#discard(cid, [...within(parts, 0, from), ...within(parts, to, 2 ** 32)])
    this.#putCollection({ cid: other, parts: replaced(target.parts, from, to, within(parts, from, to)) })
    this.#changeCollection(cid, null)
    this.#changes.set(collectionKey(cid), undefined)
  }
  async #purge(range: PartRange): Promise<void> {
    const { gte, lt } = keysOf(range)
    this.#state.cache.makeRecords()
    const { keys, more } = await this.#state.view.rangeKeys({ from: gte, lt, max: PURGE_SLICE })
    for (const key of keys) this.#remove(this.#workOf(key, true))
    if (more) return
    this.#changes.set(garbageKey(range), undefined)
    this.#purgedCopies = { gte: COPY_PREFIX + gte, lt: COPY_PREFIX + lt }
    this.purged = true
  }

  // --- onodes ---

  #workOf(key: BinaryKey, evenDamaged: boolean): WorkingObject {
    let work = this.#works.get(key)
    if (!work) {
      const { onode, damage } = this.#state.cache.slot(key)
      work = { damage, remains: damage && this.#freeableRemains(key), before: onode, onode, changed: false, isNew: false }
      this.#works.set(key, work)
    }
    return usable(work, evenDamaged)
  }
  #freeableRemains(key: BinaryKey): WorkingObject['remains'] {
    const { view, allocator } = this.#state
    const remains = remainsOf(view, key)
    return remains?.onode.map.every((block) => block === 0 || (allocator.isValid(block) && allocator.isUsed(block))) ? remains : undefined
  }
  #work(cid: CollectionId, oid: ObjectKey, evenDamaged = false): WorkingObject {
    let found = this.#last
    if (found?.oid !== oid || found.cid !== cid) {
      found = this.#beforeLast
      if (found?.oid !== oid || found.cid !== cid) found = { cid, oid, work: this.#workOf(keyIn(this.#collection(cid), oid), true) }
      this.#beforeLast = this.#last
      this.#last = found
    }
    return usable(found.work, evenDamaged)
  }
  /** Returns a writable copy of the object, or undefined if it does not exist. */
  #existing(cid: CollectionId, oid: ObjectKey): Onode | undefined {
    const work = this.#work(cid, oid)
    return work.onode ? this.#change(work) : undefined
  }
  #ensure(cid: CollectionId, oid: ObjectKey): Onode {
    const work = this.#work(cid, oid)
    if (!work.onode) {
      this.#replace(work, newOnode(this.#state.newId()))
      this.#objects++
    }
    return this.#change(work)
  }
  #change(work: WorkingObject): Onode {
    assert(work.onode, 'an object that is changed exists')
    if (!work.changed) {
      work.onode = copyOnode(work.onode)
      work.changed = true
    }
    return work.onode
  }
  #replace(work: WorkingObject, onode: Onode | null): void {
    work.onode = onode
    work.changed = work.isNew = true
  }
  #source(cid: CollectionId, oid: ObjectKey): WorkingObject & { onode: Onode } {
    const work = this.#work(cid, oid)
    if (!work.onode) throw new SepiolaError('ENOENT', `object ${describeObject(cid, oid)} does not exist`)
    return work as WorkingObject & { onode: Onode }
  }

  #remove(work: WorkingObject): void {
    const remains = work.changed ? undefined : work.remains
    const onode = work.onode ?? remains?.onode
    if (onode) {
      this.blocks.dropAll(onode)
      const shards = remains?.shards ?? shardCount(onode)
      for (let shard = 1; shard < shards; shard++) this.#changes.set(shardKey(onode.id, shard), undefined)
      for (const shard of this.blocks.dirtyShards(onode)) this.#changes.set(shardKey(onode.id, shard), undefined)
      for (const shard of this.#state.cache.changedShards(onode.id)) this.#changes.set(shardKey(onode.id, shard), undefined)
      this.#omaps.drop(onode)
    }
    if (onode || (work.damage && !work.changed)) {
      this.#objects--
      this.#replace(work, null)
    }
  }

  #setAttrs(cid: CollectionId, oid: ObjectKey, more: Onode['attrs']): void {
    const onode = this.#ensure(cid, oid)
    const { isNew } = this.#work(cid, oid)
    const attrs = new Map<string, Uint8Array>()
    onode.attrs.forEach((value, name) => {
      attrs.set(name, value)
    })
    more.forEach((value, name) => {
      attrs.set(name, isNew ? value : ownCopy(value))
    })
    onode.attrs = attrs
  }

  #rename(cid: CollectionId, from: ObjectKey, to: ObjectKey): void {
    const source = this.#source(cid, from)
    const target = this.#work(cid, to, true)
    if (target === source) return
    this.#remove(target)
    this.#replace(target, this.#change(source))
    this.#replace(source, null)
  }

  async #clone(cid: CollectionId, from: ObjectKey, to: ObjectKey): Promise<void> {
    const source = this.#source(cid, from)
    const target = this.#work(cid, to, true)
    if (target === source) return
    this.#remove(target)
    const onode = this.#change(source)
    if (onode.mapped > 0) onode.shareGroup ||= this.#state.newId()
    const copy = copyOnode(onode)
    copy.id = this.#state.newId()
    this.blocks.share(copy)
    await this.#omaps.clone(onode, copy)
    this.#objects++
    this.#replace(target, copy)
  }

  async #cloneRange(op: StoreOp & { op: 'cloneRange' }): Promise<void> {
    const source = this.#source(op.cid, op.oid).onode
    const length = this.#clonedLength(op)
    // Read before changing the target, which may be the same object.
    const parts = await this.blocks.readParts(source, op.offset, length)
    await this.blocks.writeParts(this.#ensure(op.cid, op.to), op.toOffset, length, parts)
  }

  #clonedLength({ cid, oid, offset, length }: StoreOp & { op: 'cloneRange' }): number {
    return Math.max(0, Math.min(length, this.#source(cid, oid).onode.size - offset))
  }

  /** Moves each block that is unchanged since it was copied, provided that all objects that map it are known. */
  #relocate({ moves, unused }: RelocateOp): void {
    for (const { owners, index, from, to } of moves) {
      if (!this.#state.copiedBlocks?.delete(from)) continue
      const works = owners.map((key) => this.#workOf(key, true)).filter(({ onode }) => onode?.map[index] === from)
      if (works.length !== this.blocks.refsOf(from)) continue
      for (const work of works) this.blocks.relocate(this.#change(work), index, to)
      this.blocks.adopt(to, works.length)
      unused.delete(to)
    }
  }

  #keyOf(onode: Onode): BinaryKey {
    for (const [key, work] of this.#works) if (work.onode === onode) return key
    return `#${onode.id}`
  }

  // --- omap ---

  #hasOmap(cid: CollectionId, oid: ObjectKey): boolean {
    const { onode } = this.#work(cid, oid)
    return onode !== null && (onode.omapId !== 0 || onode.omapLayers.length > 0)
  }
  /** Returns the object with a writable omap. If it already has one, its onode is not marked as changed. */
  #withOmap(cid: CollectionId, oid: ObjectKey): Onode {
    const { onode } = this.#work(cid, oid)
    if (onode?.omapId) return onode
    const changed = this.#ensure(cid, oid)
    this.#omaps.begin(changed)
    return changed
  }
  async #carryUp(key: BinaryKey): Promise<void> {
    const work = this.#workOf(key, false)
    if (work.onode?.omapId && work.onode.omapLayers.length > 0) await this.#omaps.carryUp(this.#change(work))
  }
}
