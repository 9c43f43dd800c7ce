// MemoryDisk: what survives a crash of a MemoryStore, and the state transactions act on. Changes that are not committed yet carry
// an undo list; a crash runs those lists backwards, so that exactly the committed transactions remain.
import { compareUtf8 } from '../../base/mod.ts'
import { compareObjectKeys } from '../order.ts'
import { SortedMap } from '../sorted-map.ts'
import type { CollectionId, ObjectKey } from '../types.ts'

/** A piece of an object's data. Immutable; pieces of an object are sorted and do not overlap. */
export interface Piece {
  readonly offset: number
  readonly bytes: Uint8Array
  /** Damaged at rest: what is left of it cannot be read. */
  readonly rotten?: boolean
}
export interface MemoryObject {
  size: number
  pieces: readonly Piece[] // replaced, never changed: a reader and an undo list may hold it
  attrs: ReadonlyMap<string, Uint8Array> // likewise
  omapHeader: Uint8Array | undefined
  omap: SortedMap<string, Uint8Array>
  /** Of its keys and values. */
  omapBytes: number
  rotten?: { readonly record?: boolean; readonly omap?: boolean }
  /** An image has it too: whoever is to change it takes a copy (`changeable`). */
  isShared?: boolean
}
/** What of an object is damaged: its data, its size and attributes, its omap. */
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

/** The object of that name, which no image has. */
export function changeable(collection: MemoryCollection, oid: ObjectKey): MemoryObject | undefined {
  const object = collection.get(oid)
  if (!object?.isShared) return object
  const copy = copyOf(object)
  collection.set(oid, copy)
  return copy
}
export const copyOf = (object: MemoryObject): MemoryObject => ({ ...object, omap: object.omap.without(), isShared: false })

/** A disk as it was at one moment. It shares its objects with the disk until they change there, so it costs a pointer for each. */
export interface DiskImage {
  readonly collections: ReadonlyMap<CollectionId, MemoryCollection>
  readonly meta: ReadonlyMap<string, string>
}

export type Undo = (() => void)[]
export function runUndo(undo: Undo): void {
  for (let i = undo.length - 1; i >= 0; i--) undo[i]?.()
}

/** Holds the state between the lives of its stores. One store at a time: a new one, or `crash`, takes it from the one before. */
export class MemoryDisk {
  readonly collections = new SortedMap<CollectionId, MemoryCollection>(compareUtf8)
  readonly meta = new Map<string, string>()
  dataBytes = 0
  omapBytes = 0
  /** What stores say that open it (ObjectStore.flaws). */
  flaws: readonly string[] = []
  #uncommitted: Undo[] = []
  #detach: (() => void) | undefined

  static from({ collections, meta }: DiskImage): MemoryDisk {
    const disk = new MemoryDisk()
    for (const [cid, collection] of collections) disk.#put(cid, collection.without())
    for (const [key, value] of meta) disk.meta.set(key, value)
    return disk
  }

  /** With all that has been queued. */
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

  /** Makes a collection as an image has it, but for one object, which stays as it is. */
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
  /** A crash takes back nothing of what has been queued so far: it would undo it in objects that are no longer this disk's alone. */
  #keepUncommitted(): void {
    for (const undo of this.#uncommitted) undo.length = 0
  }

  /** @internal Adds or takes away what the object uses. */
  account(object: MemoryObject, sign: 1 | -1): void {
    for (const piece of object.pieces) this.dataBytes += sign * piece.bytes.length
    this.omapBytes += sign * object.omapBytes
  }

  /** @internal A store takes the disk over, as after a crash of the one before. */
  attach(detach: () => void): void {
    this.crash()
    this.#detach = detach
  }
  /** @internal */
  release(): void {
    this.#detach = undefined
  }
  /** @internal Changes made but not durable. */
  pushUncommitted(undo: Undo): void {
    this.#uncommitted.push(undo)
  }
  /** @internal The oldest `count` transactions are durable now. */
  commitOldest(count: number): void {
    this.#uncommitted.splice(0, count)
  }

  /** Damages an object at rest, as a medium does: reading the part fails with EIO until it is written anew. False: there is nothing to damage. */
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

  /** Power off: the attached store never answers again and what it had not committed is gone. */
  crash(): void {
    this.#detach?.()
    this.#detach = undefined
    for (let undo = this.#uncommitted.pop(); undo; undo = this.#uncommitted.pop()) runUndo(undo)
  }
}
