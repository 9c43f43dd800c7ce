// IoCtx: a pool, or a namespace in it, and the operations on its objects that gateways and file systems are built on.

import type { Env } from '../../env/mod.ts'
import type { CallOptions } from './calls.ts'
import type { ClientCache, PoolSummary } from './cluster.ts'
import type {
  LockInfo,
  LockOptions,
  NotifyResult,
  ObjectStat,
  OmapPage,
  OmapRange,
  Payload,
  ReadRange,
  SnapContext,
  SnapSet,
  SparseData,
  Watch,
  Watcher,
  WatchHandlers,
  WriteOptions,
  WriteResult,
} from './objects.ts'
import type { ReadOp, WriteOp } from './operations.ts'

export interface ListedObject {
  readonly oid: string
  readonly namespace: string
  /** What it is placed by in place of its name. */
  readonly locatorKey?: string
}
export interface ListOptions extends CallOptions {
  /** Objects of all namespaces, not of this IoCtx' alone. */
  allNamespaces?: boolean | undefined
  /** Resume where a page ended. */
  cursor?: string | undefined
  /** Go on up to this cursor. */
  end?: string | undefined
  /** Objects asked for at a time; default 1000. */
  pageSize?: number | undefined
}
export interface ListPage {
  readonly objects: ListedObject[]
  /** Undefined: the end. Opaque text otherwise; it stays valid when the pool's pg_num changes. */
  readonly cursor: string | undefined
}

/** The connection that an IoCtx came from, as what is built on pools needs it. */
export interface RadosClient {
  readonly env: Env
  /** This instance's address as watchers, lockers and the blocklist name it. */
  readonly addr: string
  listPools(): PoolSummary[]
  /** By its name, or its id. @throws RadosError ENOENT. */
  openPool(pool: string | number, options?: { namespace?: string }): Promise<IoCtx>
  /** Shuts an instance out of all OSDs, for an hour or so many seconds; resolves once this client follows the map that says so. */
  blocklistAdd(addr: string, seconds?: number): Promise<unknown>
  /** Resolves once this client follows the newest map that the monitors have. */
  waitForLatestOsdMap(): Promise<unknown>
  /** Says what a call has been waiting for. */
  tellWait?(what: string): void
  /** @internal Open images and mounts. */
  readonly caches?: Set<ClientCache>
  /** @internal Keeps the program alive while a call waits for something other than an answer. */
  readonly awaited?: { during<T>(wait: Promise<T>): Promise<T> }
}

/** A pool (and namespace in it). Object operations on one object from one IoCtx take effect in the order they were called. */
export interface IoCtx {
  readonly client: RadosClient
  readonly poolId: number
  readonly poolName: string
  readonly namespace: string
  /** What objects are placed by in place of their names; '' or absent: their names. */
  readonly locatorKey?: string
  /** The same pool, another namespace. Costs nothing. */
  withNamespace(namespace: string): IoCtx
  /** The snapshot that reads see; 0: the head. */
  readonly snap: number
  /** What writes carry. */
  readonly snapContext: SnapContext
  /** The same pool as it was at a self-managed snapshot: reads alone, writes are refused with EROFS. Costs nothing. */
  withSnap(snap: number): IoCtx
  /** The same pool with writes under this context: the first write to an object after a snapshot keeps what it was. @throws RadosError EINVAL unless snaps descend from at most seq. */
  withSnapContext(context: SnapContext): IoCtx
  /** The same pool with writes that are tried although it is full or its quota is used up (rados_set_pool_full_try): for what frees space in the end. */
  withFullTry(): IoCtx

  /** @throws RadosError ENOENT. */
  read(oid: string, options?: ReadRange & CallOptions): Promise<Uint8Array>
  /** @throws RadosError ENOENT. */
  stat(oid: string, options?: CallOptions): Promise<ObjectStat>
  write(oid: string, data: Payload, offset?: number, options?: CallOptions): Promise<WriteResult>
  writeFull(oid: string, data: Payload, options?: CallOptions): Promise<WriteResult>
  append(oid: string, data: Payload, options?: CallOptions): Promise<WriteResult>
  truncate(oid: string, size: number, options?: CallOptions): Promise<WriteResult>
  zero(oid: string, offset: number, length: number, options?: CallOptions): Promise<WriteResult>
  /** @throws RadosError ENOENT. */
  remove(oid: string, options?: CallOptions): Promise<WriteResult>

  /** @throws RadosError ENOENT, ENODATA. */
  getXattr(oid: string, name: string, options?: CallOptions): Promise<Uint8Array>
  getXattrs(oid: string, options?: CallOptions): Promise<Map<string, Uint8Array>>
  setXattr(oid: string, name: string, value: Uint8Array | string, options?: CallOptions): Promise<WriteResult>
  rmXattr(oid: string, name: string, options?: CallOptions): Promise<WriteResult>

  omapGet(oid: string, options?: OmapRange & CallOptions): Promise<OmapPage>
  omapGetByKeys(oid: string, keys: Iterable<string>, options?: CallOptions): Promise<Map<string, Uint8Array>>
  /** Up to 65,536 entries are one operation; more are written by several, one after another. So are keys that are removed or asked for. */
  omapSet(oid: string, entries: Iterable<readonly [string, Uint8Array | string]>, options?: CallOptions): Promise<WriteResult>
  omapRmKeys(oid: string, keys: Iterable<string>, options?: CallOptions): Promise<WriteResult>
  omapRmRange(oid: string, from: string, to: string, options?: CallOptions): Promise<WriteResult>
  omapClear(oid: string, options?: CallOptions): Promise<WriteResult>
  omapGetHeader(oid: string, options?: CallOptions): Promise<Uint8Array>
  omapSetHeader(oid: string, value: Uint8Array, options?: CallOptions): Promise<WriteResult>
  /** All entries in key order, page by page; not one consistent snapshot. */
  omapEntries(
    oid: string,
    options?: { after?: string; prefix?: string; pageSize?: number } & CallOptions,
  ): AsyncIterable<[string, Uint8Array]>

  sparseRead(oid: string, options?: ReadRange & CallOptions): Promise<SparseData>
  rollback(oid: string, snap: number, options?: CallOptions): Promise<WriteResult>
  /** @throws RadosError ENOENT when neither head nor clone is there. */
  listSnaps(oid: string, options?: CallOptions): Promise<SnapSet>
  /** A new snapshot id, above every earlier one of the pool. Which objects it covers is up to the contexts that writes carry. */
  createSelfManagedSnap(options?: CallOptions): Promise<number>
  /** Its clones are trimmed behind this call. */
  removeSelfManagedSnap(snap: number, options?: CallOptions): Promise<void>

  /** Hears of notifies on an object; it must exist. Survives map changes and lost sessions. */
  watch(oid: string, handlers: WatchHandlers, options?: { timeoutMs?: number } & CallOptions): Promise<Watch>
  /** Resolves once every watcher has acknowledged or `timeoutMs` (default 10 s) has passed. */
  notify(oid: string, payload?: Uint8Array, options?: CallOptions): Promise<NotifyResult>
  listWatchers(oid: string, options?: CallOptions): Promise<Watcher[]>

  /**
   * Advisory locks (object class lock). A lock that was broken after its holder had been fenced (Rados.blocklistAdd, then breakLock) is safe:
   * once this resolves, nothing of that holder takes effect after any operation of ours.
   * @throws RadosError EBUSY held by another, EEXIST held by us and not to be renewed, ENOENT not held and renew is 'must'.
   */
  lockExclusive(oid: string, name: string, options?: LockOptions & CallOptions): Promise<void>
  lockShared(oid: string, name: string, options?: LockOptions & CallOptions): Promise<void>
  /** @throws RadosError ENOENT when we do not hold it. */
  unlock(oid: string, name: string, cookie?: string, options?: CallOptions): Promise<void>
  /** Takes another's lock away. @throws RadosError ENOENT. */
  breakLock(oid: string, name: string, locker: { client: string; addr: string; cookie: string }, options?: CallOptions): Promise<void>
  lockInfo(oid: string, name: string, options?: CallOptions): Promise<LockInfo>

  /**
   * Calls an object class method: its output when it only reads. One that may write gives nothing out, as in Ceph: an answer to a write that was
   * sent again comes from the PG log, which keeps no output.
   */
  exec(oid: string, cls: string, method: string, input?: Uint8Array, options?: CallOptions): Promise<Uint8Array>

  /** One atomic write of several steps. */
  operate(oid: string, build: (op: WriteOp) => unknown, options?: CallOptions & WriteOptions): Promise<WriteResult>
  /** One consistent read of several steps: the results, in order. The first step that fails rejects the call. */
  operateRead<R extends readonly unknown[]>(oid: string, build: (op: ReadOp<[]>) => ReadOp<R>, options?: CallOptions): Promise<R>

  /** Every object, in hash order; objects that come or go meanwhile may or may not be listed. */
  list(options?: ListOptions): AsyncIterable<ListedObject>
  listPage(options?: ListOptions): Promise<ListPage>
}
