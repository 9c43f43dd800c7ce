// Arguments and results of operations on objects: data, attributes, omaps, snapshots, watchers and locks.
import type { Chunks, ResultFields } from '../../base/mod.ts'
import type { RadosError } from './calls.ts'

/** Payloads are not copied: do not change them until the call has settled. A list of chunks is written back to back. */
export type Payload = Uint8Array | Chunks
export type OmapEntry = readonly [key: string, value: Uint8Array]
export type Comparison = 'eq' | 'ne' | 'gt' | 'gte' | 'lt' | 'lte'

export interface ObjectStat {
  readonly size: number
  readonly mtime: Date
  /** The object's user version: changes with every write, for `assertVersion`. */
  readonly version: number
  /** What its writers said that they expect (`setAllocHint`), if they did. */
  readonly allocHint?: AllocHint
}
/** @internal */
export const STAT_FIELDS: ResultFields<ObjectStat> = { size: true, mtime: true, version: true, allocHint: false }
export interface AllocHint {
  /** Bytes. */
  readonly expectedObjectSize: number
  readonly expectedWriteSize: number
  /** Ceph's LIBRADOS_ALLOC_HINT_FLAG_*. */
  readonly flags?: number
}
export type ChecksumType = 'xxhash32' | 'xxhash64' | 'crc32c'
export interface ChecksumOptions extends ReadRange {
  /** Bytes that one checksum is over; absent: all. The length must be a multiple of it. */
  chunkSize?: number | undefined
  /** What each begins with: the seed of an xxHash, the CRC so far (Ceph's, not inverted). Default: -1 for crc32c, 0 otherwise. */
  init?: number | bigint | undefined
}
/** Where a copy comes from: its version if it must have that one. */
export interface CopyOptions {
  /** ERANGE when it is newer, EOVERFLOW when it is older. */
  version?: number | undefined
}
export interface OmapPage {
  /** In key order (UTF-8 bytes). */
  readonly entries: [key: string, value: Uint8Array][]
  /** There are more keys after the last one here. */
  readonly more: boolean
}
export interface OmapKeys {
  readonly keys: string[]
  readonly more: boolean
}
export interface OmapRange {
  /** Keys strictly after this one. */
  after?: string | undefined
  /** At most so many; 0 or absent: the server's bound. A page may be shorter: only `more` says whether it is the last. */
  max?: number | undefined
  prefix?: string | undefined
}
export interface ReadRange {
  /** Bytes; default 0. */
  offset?: number | undefined
  /** Bytes; absent: to the end. A read past the end is short. */
  length?: number | undefined
}
export interface WriteOptions {
  /** The object's modification time afterwards, also when nothing else of it changes; default: now by the OSD's clock. */
  mtime?: Date | undefined
}
export interface WriteResult {
  /** The object's user version after the write. */
  readonly version: number
}

/** The snapshots that exist when a write happens (Ceph's SnapContext): `seq` the newest ever, `snaps` those that still exist, newest first. */
export interface SnapContext {
  readonly seq: number
  readonly snaps: readonly number[]
}
export const NO_SNAPS: SnapContext = { seq: 0, snaps: [] }
/** Ranges of bytes. */
export interface Extent {
  readonly offset: number
  readonly length: number
}
/** A clone stands for the snapshots of `snaps` (newest first), and keeps the name of the newest that it was made for, also when that is removed. */
export interface SnapClone {
  readonly id: number
  readonly snaps: readonly number[]
  /** Bytes. */
  readonly size: number
  /** What it shares with the next newer clone, or with the head. */
  readonly overlap: readonly Extent[]
}
/** An object's snapshots, clones oldest first (librados' snap_set_t). */
export interface SnapSet {
  readonly seq: number
  readonly clones: readonly SnapClone[]
  readonly headExists: boolean
}
/** Data where there is any: holes are left out and read as zeros. */
export interface SparseData {
  readonly extents: readonly Extent[]
  /** The extents' bytes back to back. */
  readonly data: Uint8Array
}

export interface Watcher {
  /** Who watches: its instance address, as the blocklist takes it. */
  readonly addr: string
  readonly client: string
  readonly cookie: number
  readonly timeoutMs: number
}
export interface NotifyAnswer {
  readonly addr: string
  readonly client: string
  readonly cookie: number
  readonly payload: Uint8Array
}
export interface NotifyResult {
  readonly acks: readonly NotifyAnswer[]
  /** Watchers that did not acknowledge in time. */
  readonly timeouts: readonly NotifyAnswer[]
}
export interface WatchHandlers {
  /** A notify came. What it returns, or resolves with, is acknowledged with; a throw acknowledges with nothing. */
  onNotify(payload: Uint8Array, notifier: { readonly addr: string; readonly client: string }): unknown
  /** The watch is lost (the object was removed, the timeout passed unheard, this client is blocklisted): notifies may have been missed. */
  onError?(error: RadosError): void
}
/** Disposing of it unwatches. */
export interface Watch extends AsyncDisposable {
  readonly oid: string
  readonly cookie: number
  /** Milliseconds since the OSD last confirmed it. @throws RadosError once it is lost. */
  check(): number
  /** Unwatches. */
  close(): Promise<void>
}

export interface LockOptions {
  /** Who within this client; a lock is held by (client, cookie). */
  cookie?: string
  /** Shared lockers must name the same tag. */
  tag?: string
  description?: string
  /** Milliseconds; absent: until it is unlocked or broken. */
  durationMs?: number
  /** Renew when we hold it already (else EEXIST); 'must': ENOENT unless we do. */
  renew?: boolean | 'must'
}
export interface Locker {
  readonly client: string
  readonly addr: string
  readonly cookie: string
  readonly description: string
  /** 0: never. */
  readonly expiresMs: number
}
export interface LockInfo {
  readonly type: 'none' | 'exclusive' | 'shared'
  readonly tag: string
  readonly lockers: readonly Locker[]
}
