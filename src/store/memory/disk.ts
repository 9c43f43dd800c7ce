// MemoryDisk: the state of a MemoryStore, which survives a simulated crash. Each uncommitted transaction has an undo list. A crash runs
// those lists in reverse, so exactly the committed transactions remain.
import { compareUtf8 } from '../../base/mod.ts'
import { compareObjectKeys } from '../order.ts'
import { SortedMap } from '../sorted-map.ts'
import type { CollectionId, ObjectKey } from '../types.ts'

/** An immutable piece of an object's data. An object's pieces are sorted and do not overlap. */
export interface Piece {
  readonly offset: number
  readonly bytes: Uint8Array
  /** True if the piece has been corrupted and cannot be read. */
  readonly rotten?: boolean
}
export interface MemoryObject {
  size: number
  pieces: readonly Piece[] // replaced, never modified, because readers and undo lists may refer to it
  attrs: ReadonlyMap<string, Uint8Array> // likewise
  omapHeader: Uint8Array | undefined
  omap: SortedMap<string, Uint8Array>
  /** The total size of the omap's keys and values. */
  omapBytes: number
  rotten?: { readonly record?: boolean; readonly omap?: boolean }
  /** True if a DiskImage shares this object. It must be copied before it is modified (`changeable`). */
  isShared?: boolean
}
/** The part of an object to corrupt: its data, its record (size and attributes), or its omap. */
export type RotPart = 'data' | 'record' | 'omap'
export type MemoryCollection = SortedMap<ObjectKey, MemoryObject>

export const emptyObject = (): MemoryObject => ({
  size: 0,
  pieces: [],
  attrs: new Map(),
  omapHeader: undefined,
  omap: new SortedMap<string, Uint8Array>(compareUtf8),
  omapBytes: 0,
})
export const emptyCollection = (): MemoryCollection => new SortedMap<ObjectKey, MemoryObject>(compareObjectKeys)

/** Returns the object for modification, copying it first if an image shares it. */
export function changeable(collection: MemoryCollection, oid: ObjectKey): MemoryObject | undefined {
  const object = collection.get(oid)
  if (!object?.isShared) return object
  const copy = copyOf(object)
  collection.set(oid, copy)
  return copy
}
export const copyOf = (object: MemoryObject): MemoryObject => ({ ...object, omap: object.omap.without(), isShared: false })

/** A copy-on-write snapshot of a disk. It shares objects with the disk until they change, so it costs one pointer per object. */
export interface DiskImage {
  readonly collections: ReadonlyMap<CollectionId, MemoryCollection>
  readonly meta: ReadonlyMap<string, string>
}

export type Undo = (() => void)[]
export function runUndo(undo: Undo): void {
  for (let i = undo.length - 1; i >= 0; i--) undo[i]?.()
}

/**
 * Holds the data across restarts of a MemoryStore. Only one store uses it at a time. Attaching a new store or calling `crash` detaches the
 * previous one.
 */
export class MemoryDisk {
  readonly collections = new SortedMap<CollectionId, MemoryCollection>(compareUtf8)
  readonly meta = new Map<string, string>()
  dataBytes = 0
  omapBytes = 0
  /** The flaws that a store reports when it opens this disk (ObjectStore.flaws). */
  flaws: readonly string[] = []
  #uncommitted: Undo[] = []
  #detach: (() => void) | undefined

  static from({ collections, meta }: DiskImage): MemoryDisk {
    const disk = new MemoryDisk()
    for (const [cid, collection] of collections) disk.#put(cid, collection.without())
    for (const [key, value] of meta) disk.meta.set(key, value)
    return disk
  }

  /** Takes a snapshot that includes all queued transactions. */
  image(): DiskImage {
    this.#keepUncommitted()
    const collections = new Map<CollectionId, MemoryCollection>()
    for (const [cid, collection] of this.collections.from()) {
      collection.each((object) => {
        object.isShared = true
      })
      collections.set(cid, collection.without())
    }
    return { collections, meta: new Map(this.meta) }
  }

  /** Reverts a collection to its state in an image, except for the object `kept`. */
  revert(cid: CollectionId, { collections }: DiskImage, kept: ObjectKey): void {
    this.#keepUncommitted()
    const collection = collections.get(cid)?.without() ?? emptyCollection()
    const object = this.collections.get(cid)?.get(kept)
    if (object) collection.set(kept, object)
    this.#put(cid, collection)
  }
  #put(cid: CollectionId, collection: MemoryCollection): void {
    this.collections.get(cid)?.each((object) => this.account(object, -1))
    collection.each((object) => this.account(object, 1))
    this.collections.set(cid, collection)
  }
  /** Makes the queued transactions survive a crash. Undoing them would modify objects that an image now shares. */
  #keepUncommitted(): void {
    for (const undo of this.#uncommitted) undo.length = 0
  }

  /** @internal Adds the object's space usage to the totals, or subtracts it. */
  account(object: MemoryObject, sign: 1 | -1): void {
    for (const piece of object.pieces) this.dataBytes += sign * piece.bytes.length
    this.omapBytes += sign * object.omapBytes
  }

  /** @internal Attaches a store. The previous store is treated as crashed. */
  attach(detach: () => void): void {
    this.crash()
    this.#detach = detach
  }
  /** @internal */
  release(): void {
    this.#detach = undefined
  }
  /** @internal Records a transaction that is applied but not durable yet. */
  pushUncommitted(undo: Undo): void {
    this.#uncommitted.push(undo)
  }
  /** @internal Marks the oldest `count` transactions as durable. */
  commitOldest(count: number): void {
    this.#uncommitted.splice(0, count)
  }

  /**
   * Simulates bit rot. Reading the given part of the object fails with EIO until it is rewritten. Returns false if there is nothing to
   * corrupt.
   */
  rot(cid: CollectionId, oid: ObjectKey, part: RotPart): boolean {
    const collection = this.collections.get(cid)
    const object = collection && changeable(collection, oid)
    if (!object) return false
    if (part === 'data') {
      if (object.pieces.length === 0) return false
      object.pieces = object.pieces.map((piece) => ({ ...piece, rotten: true }))
    } else object.rotten = { ...object.rotten, [part]: true }
    return true
  }

  /** Simulates a power cut. The attached store never responds again, and its uncommitted transactions are lost. */
  crash(): void {
    this.#detach?.()
    this.#detach = undefined
    for (let undo = this.#uncommitted.pop(); undo; undo = this.#uncommitted.pop()) runUndo(undo)
  }
}
