// ObjectStore: the OSD's interface to its disk, modelled on Ceph's ObjectStore. Collections hold objects. An object has data, xattrs, an
// omap and an omap header. A Transaction changes any number of objects atomically.
//
// Every implementation gives these guarantees, which one shared test suite checks:
// - Transactions take effect atomically and in queue order, even after a power loss.
// - The promise of `queueTransaction` resolves when the transaction is durable. Promises resolve in queue order.
// - A read that starts after `queueTransaction` was called sees the transaction's effects, even if they are not durable yet.
// - All data is verified against its checksum. Damage causes SepiolaError EIO, never wrong bytes.
// - A transaction that cannot be applied (unknown collection, no space) is rejected and changes nothing. Later transactions are unaffected.
// - touch, write, zero, truncate, setAttrs, omapSet, omapAppend and omapSetHeader create a missing object, and cloneRange creates a missing
//   target. Removing a missing object, attribute or key does nothing.
// - clone, cloneRange and rename fail with ENOENT if the source is missing, and mergeCollection if the target is missing. createCollection
//   and splitCollection fail with EEXIST if the new collection exists.
// - A write to part of a damaged block succeeds. The rest of that block stays damaged.
// - The caller must not modify buffers that it passed in until the store releases them, and must never modify buffers that the store
//   returns.
import type { Chunks, MaybePromise } from '../base/mod.ts'

/** The name of a collection: a PG ID such as "3.1f", or "meta". */
export type CollectionId = string

/**
 * The key of an object in a collection. Objects are sorted by bit-reversed hash, namespace and name (as UTF-8), then snap with the head (0)
 * last.
 */
export interface ObjectKey {
  readonly hash: number // Ceph's 32-bit object hash
  readonly namespace: string
  readonly name: string // any UTF-8 up to 2,048 bytes
  readonly snap: number // 0 = head
}

export type StoreOp =
  | { readonly op: 'createCollection'; readonly cid: CollectionId }
  | { readonly op: 'removeCollection'; readonly cid: CollectionId } // also removes its objects
  /**
   * Creates `to` and moves the objects whose low `bits` hash bits equal `seed` into it. The cost does not depend on the number of objects.
   */
  | { readonly op: 'splitCollection'; readonly cid: CollectionId; readonly to: CollectionId; readonly bits: number; readonly seed: number }
  /**
   * Moves the objects that match `bits` and `seed` into `to`, replacing its objects in that range. Then removes `cid` and its remaining
   * objects. It is as cheap as a split.
   */
  | { readonly op: 'mergeCollection'; readonly cid: CollectionId; readonly to: CollectionId; readonly bits: number; readonly seed: number }
  | { readonly op: 'touch'; readonly cid: CollectionId; readonly oid: ObjectKey }
  /** Writes data, creating the object if necessary. `staged` is the result of calling `stage` with the same data. */
  | {
      readonly op: 'write'
      readonly cid: CollectionId
      readonly oid: ObjectKey
      readonly offset: number
      readonly data: Chunks
      readonly staged?: StagedData | undefined
    }
  | { readonly op: 'zero'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly offset: number; readonly length: number } // extends the size like a write, but stores nothing
  | { readonly op: 'truncate'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly size: number }
  | { readonly op: 'remove'; readonly cid: CollectionId; readonly oid: ObjectKey } // does nothing if the object does not exist
  | { readonly op: 'setAttrs'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly attrs: ReadonlyMap<string, Uint8Array> }
  | { readonly op: 'rmAttrs'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly names: readonly string[] }
  | { readonly op: 'clearAttrs'; readonly cid: CollectionId; readonly oid: ObjectKey }
  | {
      readonly op: 'omapSet'
      readonly cid: CollectionId
      readonly oid: ObjectKey
      readonly pairs: readonly (readonly [string, Uint8Array])[]
    }
  /** Appends to a key's value, or creates the key. The cost is proportional to the whole value, so keep the value short. */
  | { readonly op: 'omapAppend'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly key: string; readonly value: Uint8Array }
  | { readonly op: 'omapRm'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly keys: readonly string[] }
  | { readonly op: 'omapRmRange'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly gte: string; readonly lt: string } // an empty lt means no upper bound
  | { readonly op: 'omapClear'; readonly cid: CollectionId; readonly oid: ObjectKey } // also clears the header
  | { readonly op: 'omapSetHeader'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly header: Uint8Array }
  | { readonly op: 'clone'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly to: ObjectKey } // replaces `to`, with attrs and omap
  | {
      readonly op: 'cloneRange'
      readonly cid: CollectionId
      readonly oid: ObjectKey
      readonly to: ObjectKey
      readonly offset: number
      readonly length: number
      readonly toOffset: number
    }
  | { readonly op: 'rename'; readonly cid: CollectionId; readonly oid: ObjectKey; readonly to: ObjectKey } // within the collection; replaces `to`

export type Transaction = readonly StoreOp[]

/**
 * The wire bytes of a message that encodes the first `ops` ops of a transaction. A store can log these bytes instead of encoding those ops
 * again.
 */
export interface WireBytes {
  /** The encoded message. Field 4 holds the ops as StoreChanges (changes.ts); other fields are ignored. */
  readonly header: Uint8Array
  readonly ops: number
  readonly cid: CollectionId
  /** The object of the changes that do not name one. */
  readonly oid: ObjectKey
}

/** Data that was written to disk ahead of its transaction. */
export interface StagedData {
  /** Frees the data when no transaction will use it. */
  release(): void
}

/** @internal Blocks of the block file that keep their contents until they are released. */
export interface HeldBlocks {
  /** The number of bytes for which they are held. */
  readonly length: number
  readonly runs: readonly { readonly start: number; readonly count: number }[]
  readonly sums: Uint32Array
  /** The blocks hold new data, and can be passed to a write op. Otherwise they are leased. */
  readonly isStaged?: true
  release(): void
}

export interface ObjectStat {
  readonly size: number
}
export interface StoreSpace {
  readonly totalBytes: number
  readonly usedBytes: number
  readonly availBytes: number
  /** The space that small writes, such as the records of deletions, can still use when `availBytes` is 0. Default: `availBytes`. */
  readonly cleanupBytes?: number
  readonly dataBytes: number
  readonly omapBytes: number
  readonly metaBytes: number
  /** Present if the store is on a file system that others may also use. */
  readonly shared?: {
    readonly fileSystem: string
    readonly freeBytes: number
    /** The part of `availBytes` that depends on the file system's free space. */
    readonly claimBytes: number
  }
  /** The size up to which the store may grow, whatever its file system has free. */
  readonly limitBytes?: number
  /** The random ID that the store got when it was created. */
  readonly storeId?: string
  /** The path of a file of the store that has been removed or replaced while it is open. Further writes would not survive a restart. */
  readonly detachedFile?: string
}
export interface OmapRange {
  readonly after?: string // exclusive
  readonly gte?: string
  readonly lt?: string
  readonly prefix?: string
  readonly max: number
  /** @internal Whether a cache may answer. A scrub must read the disk. */
  readonly mayUseCache?: boolean
}
export interface PackedOmapPage {
  /** The number of entries, then each key and each value after its length. All numbers are little-endian u32. */
  readonly bytes: Uint8Array
  readonly more: boolean
}

/** @internal Selects objects of whose data a store keeps a second copy, from which it repairs a bad sector. */
export interface CopyRule {
  /** Identifies the selection. Two rules of the same kind for the same collections must select the same objects. */
  readonly kind: string
  /** The prefix of the collections' IDs. */
  readonly collections: string
  /** The ASCII prefixes of the objects' names. Default: all names. */
  readonly names?: readonly string[]
  /** Tests an object's attributes. It must not throw. */
  readonly attrs?: (attrs: ReadonlyMap<string, Uint8Array>) => boolean
}

export interface ObjectStore {
  /** Descriptions of the damage that was found when the store was opened. If there are any, records may be missing or outdated. */
  readonly flaws?: readonly string[]
  /** Closes the store. Resolves when all queued transactions are durable. */
  close(): Promise<void>

  /**
   * Queues a transaction and resolves when it is durable. `releaseBuffers` is called at that point, but only if the
   * store no longer refers to the write buffers and has not returned any of them from a read.
   */
  queueTransaction(transaction: Transaction, releaseBuffers?: () => void, wireBytes?: WireBytes): Promise<void>
  /**
   * Writes the data of a large write before its transaction is queued, so that later transactions do not wait for it. It changes nothing
   * visible.
   * @returns a handle to pass to one write op or to release, or undefined if staging would not help.
   */
  stage(data: Chunks): Promise<StagedData | undefined>
  /**
   * @internal Like `stage`, but the write op then has no data. It must start at a block, at the end of the object.
   * @returns undefined if the store is full.
   */
  reserve?(data: Chunks): Promise<HeldBlocks | undefined>

  listCollections(): Promise<CollectionId[]>
  collectionExists(cid: CollectionId): Promise<boolean>
  /** Lists up to `max` objects after `after`, in listing order. `end` is true if no more follow. */
  listObjects(cid: CollectionId, options: { after?: ObjectKey; max: number }): Promise<{ objects: ObjectKey[]; end: boolean }>

  /** Returns the object's size, or undefined if the object does not exist. */
  stat(cid: CollectionId, oid: ObjectKey): Promise<ObjectStat | undefined>
  /** Reads a range, which is cut off at the end of the object. Holes read as zeros. @throws SepiolaError ENOENT, EIO. */
  read(cid: CollectionId, oid: ObjectKey, offset: number, length: number): Promise<Uint8Array>
  /**
   * @internal Holds the blocks of a range, for a reader of the block file. It reads and verifies nothing.
   * @returns undefined if the range must be read with `read`, for example because it has holes.
   */
  lease?(cid: CollectionId, oid: ObjectKey, offset: number, length: number): MaybePromise<HeldBlocks | undefined>
  /** @internal Leases blocks that were held when the store was closed. @returns undefined if the file no longer has them. */
  leaseAgain?(earlier: Omit<HeldBlocks, 'release'>): HeldBlocks | undefined
  /** @internal Reads and verifies `count` held blocks, from the index `first` on. @returns undefined if they are damaged or have been reused. */
  readHeld?(blocks: HeldBlocks, first: number, count: number): Promise<Uint8Array | undefined>
  /** Injects a fault: `read` of this object fails with EIO until the object is removed or overwritten, or the store is closed. */
  injectReadError(cid: CollectionId, oid: ObjectKey): void
  /** Returns the allocated ranges within [offset, offset+length), for sparse reads. @throws SepiolaError ENOENT. */
  extents(cid: CollectionId, oid: ObjectKey, offset: number, length: number): Promise<{ offset: number; length: number }[]>
  /** Returns the offset in the block file of a byte of an object, or undefined for a hole or a missing object. */
  diskOffset?(cid: CollectionId, oid: ObjectKey, byte: number): Promise<number | undefined>
  /** Returns an attribute, or undefined if the object or the attribute does not exist. */
  getAttr(cid: CollectionId, oid: ObjectKey, name: string): Promise<Uint8Array | undefined>
  /** Like `getAttr`, but synchronous when possible. Every object operation begins with this call. */
  getAttrSoon?(cid: CollectionId, oid: ObjectKey, name: string): MaybePromise<Uint8Array | undefined>
  /** Returns all attributes of an object. @throws SepiolaError ENOENT. */
  getAttrs(cid: CollectionId, oid: ObjectKey): Promise<Map<string, Uint8Array>>
  omapHeader(cid: CollectionId, oid: ObjectKey): Promise<Uint8Array | undefined>
  omapGet(cid: CollectionId, oid: ObjectKey, keys: readonly string[]): Promise<Map<string, Uint8Array>>
  /** Returns a page of omap entries in UTF-8 byte order. */
  omapRange(cid: CollectionId, oid: ObjectKey, range: OmapRange): Promise<{ pairs: [string, Uint8Array][]; more: boolean }>
  /** Like `omapRange`, in one buffer. @returns undefined if the caller must use `omapRange` for this page. */
  omapPacked?(cid: CollectionId, oid: ObjectKey, range: OmapRange): Promise<PackedOmapPage | undefined>

  /** @internal Sets the rules for second copies. Existing objects get their copies in the background. */
  keepCopies?(rules: readonly CopyRule[]): void

  space(): Promise<StoreSpace>
  /** Returns a small store-wide value, such as "fsid", "whoami" or "osd_fsid". */
  getMeta(key: string): Promise<string | undefined>
  setMeta(key: string, value: string): Promise<void>
}

/** The interface that a custom store must implement for an OSD. Fault injection is optional. */
export type OwnObjectStore = Omit<ObjectStore, 'injectReadError'> & Partial<ObjectStore>
