// Arguments and results of operations on objects: data, attributes, omaps, snapshots, watchers and locks.
import type { Chunks, ResultFields } from '../../base/mod.ts'
import type { RadosError, WaitOptions } from './calls.ts'
import type { WriteLink } from './write-link.ts'

/** Data to write. It is not copied, so do not modify it until the call has settled. A list of chunks is written as their concatenation. */
export type Payload = Uint8Array | Chunks
export type OmapEntry = readonly [key: string, value: Uint8Array]
export type Comparison = 'eq' | 'ne' | 'gt' | 'gte' | 'lt' | 'lte'

export interface ObjectStat {
  readonly size: number
  readonly mtime: Date
  /** @internal Nanoseconds to add to `mtime`. Only Ceph's clients set them. */
  readonly mtimeNs?: number
  /** The object's user version, which changes with every write. Use it with `assertVersion`. */
  readonly version: number
  /** The hint that was set with `setAllocHint`, if any. */
  readonly allocHint?: AllocHint
}
/** @internal */
export const STAT_FIELDS: ResultFields<ObjectStat> = { size: true, mtime: true, mtimeNs: false, version: true, allocHint: false }
export interface AllocHint {
  /** The expected object size in bytes. */
  readonly expectedObjectSize: number
  readonly expectedWriteSize: number
  /** Ceph's LIBRADOS_ALLOC_HINT_FLAG_*. */
  readonly flags?: number
}
export type ChecksumType = 'xxhash32' | 'xxhash64' | 'crc32c'
export interface ChecksumOptions extends ReadRange {
  /** The number of bytes that each checksum covers. The length must be a multiple of it. Default: the whole range. */
  chunkSize?: number | undefined
  /** The initial value: the xxHash seed, or the running CRC (not inverted, as in Ceph). Default: -1 for crc32c, otherwise 0. */
  init?: number | bigint | undefined
}
/** Conditions on the source of a copy. */
export interface CopyOptions {
  /** The version that the source must have. The copy fails with ERANGE if the source is newer and with EOVERFLOW if it is older. */
  version?: number | undefined
}
export interface OmapPage {
  /** The entries in key order (by UTF-8 bytes). */
  readonly entries: [key: string, value: Uint8Array][]
  /** Whether more keys follow the last entry. */
  readonly more: boolean
}
export interface PackedOmapPage {
  /** The number of entries, then each key and each value after its length. All numbers are little-endian u32. */
  readonly bytes: Uint8Array
  /** Whether more keys follow the last entry. */
  readonly more: boolean
}
export interface OmapKeys {
  readonly keys: string[]
  readonly more: boolean
}
export interface OmapRange {
  /** Return only keys after this key. */
  after?: string | undefined
  /** The maximum number of entries. 0 or absent means the server's limit. A page may be shorter, so use `more` to detect the last page. */
  max?: number | undefined
  prefix?: string | undefined
}
export interface ReadRange {
  /** The offset in bytes. Default: 0. */
  offset?: number | undefined
  /** The length in bytes. Default: to the end of the object. A read past the end returns fewer bytes. */
  length?: number | undefined
}
export interface WriteOptions {
  /** The modification time to set, even if nothing else changes. Default: the current time on the OSD. */
  mtime?: Date | undefined
  /** @internal Nanoseconds to add to `mtime`, below 1,000,000. */
  mtimeNs?: number | undefined
  /** @internal Only for a pool whose `pipelinesLinks` is set. */
  link?: WriteLink | undefined
}
export interface WriteResult {
  /** The object's user version after the write. */
  readonly version: number
  /** @internal Set if the OSD has reported that the object did not exist before. */
  readonly hasCreated?: boolean
}

/**
 * The snapshots that exist at the time of a write (Ceph's SnapContext). `seq` is the newest snapshot ID ever allocated. `snaps` lists the
 * existing snapshots, newest first.
 */
export interface SnapContext {
  readonly seq: number
  readonly snaps: readonly number[]
}
export const NO_SNAPS: SnapContext = { seq: 0, snaps: [] }
/** A range of bytes. */
export interface Extent {
  readonly offset: number
  readonly length: number
}
/**
 * A clone, which holds an object's content for the snapshots in `snaps` (newest first). Its ID is that of the newest snapshot it was
 * created for, even after that snapshot is removed.
 */
export interface SnapClone {
  readonly id: number
  readonly snaps: readonly number[]
  /** The size in bytes. */
  readonly size: number
  /** The ranges that it shares with the next newer clone, or with the head. */
  readonly overlap: readonly Extent[]
}
/** An object's clones, oldest first (librados' snap_set_t). */
export interface SnapSet {
  readonly seq: number
  readonly clones: readonly SnapClone[]
  readonly headExists: boolean
}
/** The result of a sparse read. Holes, which read as zeros, are omitted. */
export interface SparseData {
  readonly extents: readonly Extent[]
  /** The concatenated bytes of the extents. */
  readonly data: Uint8Array
}

export interface Watcher {
  /** The watcher's instance address, in the form that the blocklist accepts. */
  readonly addr: string
  readonly client: string
  /** Rounded if it is 2^53 or more. */
  readonly cookie: number
  /** The cookie in decimal. Present only if the cookie is 2^53 or more, as the cookies of the Linux kernel are. */
  readonly exactCookie?: string
  readonly timeoutMs: number
}
export interface NotifyAnswer {
  /** In Ceph's protocol, it is empty for other clients. */
  readonly addr: string
  readonly client: string
  /** Rounded if it is 2^53 or more. */
  readonly cookie: number
  /** The cookie in decimal. Present only if the cookie is 2^53 or more, as the cookies of the Linux kernel are. */
  readonly exactCookie?: string
  readonly payload: Uint8Array
}
export interface NotifyResult {
  readonly acks: readonly NotifyAnswer[]
  /** The watchers that did not acknowledge before the timeout. */
  readonly timeouts: readonly NotifyAnswer[]
}
export interface WatchHandlers {
  /**
   * Called for each notification. The returned or resolved value is the payload of the acknowledgement. If it throws, the payload is empty.
   * In Ceph's protocol, the `addr` of another client is empty.
   */
  onNotify(payload: Uint8Array, notifier: { readonly addr: string; readonly client: string }): unknown
  /**
   * Called when the watch is lost because the object was removed, the watch timed out, or this client was blocklisted. Notifications may
   * have been missed.
   */
  onError?(error: RadosError): void
}
/** An active watch. Disposing of it removes the watch. */
export interface Watch extends AsyncDisposable {
  readonly oid: string
  readonly cookie: number
  /** Returns the milliseconds since the OSD last confirmed the watch. @throws RadosError if the watch has been lost. */
  check(): number
  /** Removes the watch. After an abort or a timeout, the handlers are no longer called, and the removal continues. */
  close(call?: WaitOptions): Promise<void>
}

export interface LockOptions {
  /** Distinguishes holders within this client. A lock is held by a pair of client and cookie. */
  cookie?: string
  /** The tag of a shared lock. All holders must use the same tag. */
  tag?: string
  description?: string
  /** The time in milliseconds after which the lock expires. Default: it lasts until it is released or broken. */
  durationMs?: number
  /**
   * If true, renews the lock if this client already holds it, instead of failing with EEXIST. 'must' also fails with ENOENT if it does not.
   */
  renew?: boolean | 'must'
}
export interface Locker {
  readonly client: string
  readonly addr: string
  readonly cookie: string
  readonly description: string
  /** The expiry time in milliseconds since the epoch, or 0 if the lock does not expire. */
  readonly expiresMs: number
}
export interface LockInfo {
  readonly type: 'none' | 'exclusive' | 'shared'
  readonly tag: string
  readonly lockers: readonly Locker[]
}
