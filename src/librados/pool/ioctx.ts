// The implementation of IoCtx: the object operations of one pool and namespace. rados-ioctx.ts adds the rest of librados.
import { OpFlag } from '../../../proto/mod.ts'
import { type AdminCommand, adminCommand, ask, execute } from '../../base/commands/ask.ts'
import {
  checkDestructiveOptions,
  checkOptions,
  EMPTY_BYTES,
  errorText,
  type Options,
  type OptionTypes,
  type ResultFields,
} from '../../base/mod.ts'
import { StagedObject } from '../local/staged-object.ts'
import { MissingPoolError } from '../objecter/missing-pool.ts'
import type { Objecter } from '../objecter/objecter.ts'
import { asChunks, type Borrow, ReadSteps, readStep, WriteSteps } from '../objecter/ops.ts'
import type { OpReply } from '../objecter/pending.ts'
import type { ObjectTarget, WireOp } from '../ports/requests.ts'
import {
  CALL_OPTIONS,
  type CallOptions,
  type ClusterStats,
  type CommandResult,
  type IoCtx,
  type ListedObject,
  type ListOptions,
  type ListPage,
  type LockInfo,
  type LockOptions,
  NO_SNAPS,
  type NotifyResult,
  type ObjectStat,
  type OmapKeys,
  type OmapPage,
  type OmapRange,
  type Payload,
  type RadosClient,
  RadosError,
  type ReadOp,
  type ReadRange,
  type SnapContext,
  type SnapSet,
  type SparseData,
  STAT_FIELDS,
  type Watch,
  type Watcher,
  type WatchHandlers,
  type WriteOp,
  type WriteOptions,
  type WriteResult,
} from '../types.ts'
import {
  assertSynchronous,
  checkFlags,
  checkName,
  checkOps,
  checkSnapContext,
  OBJECT_NAME_BYTES_MAX,
  partsOf,
  timeOf,
  triesWhenFull,
} from './checks.ts'
import { cursorAfter, cursorAt, cursorOf, endOf, LIST_BEGIN, LIST_END, parseCursor, reverseBits } from './listing.ts'
import { lockEncodingOf, lockInfoOf, lockInput } from './locks.ts'
import type { OpenedPool } from './opened-pools.ts'

const VERSION_HINT = 'check that the client and the cluster have the same version, and report a bug if they do'

const LOCK_OPTIONS: OptionTypes<LockOptions & CallOptions> = {
  ...CALL_OPTIONS,
  cookie: 'string',
  tag: 'string',
  description: 'string',
  durationMs: 'number',
  renew: 'boolean|string',
}

const LIST_OPTIONS: OptionTypes<ListOptions> = {
  ...CALL_OPTIONS,
  allNamespaces: 'boolean',
  withRemoved: 'boolean',
  cursor: 'string',
  end: 'string',
  pageSize: 'number',
}
const PAGE_FIELDS: ResultFields<ListPage> = { objects: true, cursor: true }

/** The settings of an IoCtx that scope its reads and writes. */
export interface IoScope {
  readonly snap?: number
  readonly snapContext?: SnapContext
  readonly fullTry?: boolean
  readonly background?: boolean
  readonly locatorKey?: string
}
export type IoCtxParts = [client: PoolClient, objecter: Objecter, options: Options, pool: OpenedPool, namespace: string, scope?: IoScope]

/** The part of a connection that an IoCtx uses: RadosClient plus monitor commands. */
export interface PoolClient extends RadosClient {
  stats(call?: CallOptions): Promise<ClusterStats>
  newestMap(call: CallOptions): Promise<unknown>
  monCommand(args: Readonly<Record<string, unknown>>, data?: Uint8Array, call?: CallOptions): Promise<CommandResult>
}

export class PoolIoCtx implements IoCtx {
  readonly client: PoolClient
  readonly poolId: number
  readonly poolName: string
  readonly namespace: string
  readonly snap: number
  readonly snapContext: SnapContext
  readonly #fullTry: boolean
  readonly #background: boolean
  readonly locatorKey: string
  protected readonly objecter: Objecter
  readonly #options: Options
  readonly #pool: OpenedPool
  #lastVersion = 0

  constructor(
    client: PoolClient,
    objecter: Objecter,
    options: Options,
    pool: OpenedPool,
    namespace: string,
    { snap = 0, snapContext = NO_SNAPS, fullTry = false, locatorKey = '', background = false }: IoScope = {},
  ) {
    checkName('the namespace', namespace, OBJECT_NAME_BYTES_MAX)
    checkName('the locator key', locatorKey, OBJECT_NAME_BYTES_MAX)
    this.locatorKey = locatorKey
    this.client = client
    this.objecter = objecter
    this.#options = options
    this.#pool = pool
    this.poolId = pool.id
    this.poolName = pool.name
    this.namespace = namespace
    this.snap = snap
    this.snapContext = snapContext
    this.#fullTry = fullTry
    this.#background = background
  }

  protected make(...parts: IoCtxParts): this {
    return new (this.constructor as new (...parts: IoCtxParts) => this)(...parts)
  }
  protected with(change: IoScope & { namespace?: string }): this {
    const { namespace, ...scope } = {
      namespace: this.namespace,
      snap: this.snap,
      snapContext: this.snapContext,
      fullTry: this.#fullTry,
      background: this.#background,
      locatorKey: this.locatorKey,
      ...change,
    }
    return this.make(this.client, this.objecter, this.#options, this.#pool, namespace, scope)
  }
  /** @throws RadosError ENOENT if a restore has removed the pool. Its ID may now belong to another pool. */
  #assertPoolKept(): void {
    if (this.#pool.isMissing) throw new MissingPoolError(this.poolName)
  }
  /** The version of the object that the last operation of this IoCtx read or wrote. */
  get lastVersion(): number {
    return this.#lastVersion
  }
  /** @internal */
  get leasing(): IoCtx['leasing'] {
    return this.objecter.local?.leasing(this.poolId)
  }

  /** @internal */
  get stage(): IoCtx['stage'] {
    const { local } = this.objecter
    return local?.canStage(this.poolId)
      ? (oid) => new StagedObject(local, (steps) => this.#submit(oid, steps, OpFlag.write, {}))
      : undefined
  }

  /** @internal */
  get pipelinesLinks(): boolean {
    return this.objecter.links.arePipelined
  }

  withNamespace(namespace: string): this {
    return this.with({ namespace })
  }
  withSnap(snap: number): this {
    if (!Number.isSafeInteger(snap) || snap < 0)
      throw new RadosError('EINVAL', `invalid snapshot ID ${snap}: expected a non-negative integer`)
    return this.with({ snap })
  }
  withSnapContext(snapContext: SnapContext): this {
    checkSnapContext(snapContext)
    return this.with({ snapContext })
  }
  inBackground(): this {
    return this.with({ background: true })
  }
  withFullTry(): this {
    return this.with({ fullTry: true })
  }

  async operate(oid: string, build: (op: WriteOp) => unknown, options: CallOptions & WriteOptions = {}): Promise<WriteResult> {
    checkDestructiveOptions(options, { ...CALL_OPTIONS, mtime: 'object', mtimeNs: 'number', link: 'object' }, 'option', STAT_FIELDS)
    const steps = new WriteSteps()
    assertSynchronous(build(steps))
    const staged = steps.staged?.commit(steps.ops, (sent) => this.#submit(oid, sent, OpFlag.write, options))
    const reply = this.#checked(oid, await (staged ?? this.#submit(oid, steps, OpFlag.write, options)))
    const result = { version: reply.userVersion }
    // Programs that compare or print the result must not see the internal property.
    return reply.created ? Object.defineProperty(result, 'hasCreated', { value: true }) : result
  }

  async operateRead<R extends readonly unknown[]>(
    oid: string,
    build: (op: ReadOp<[]>) => ReadOp<R>,
    options: CallOptions = {},
  ): Promise<R> {
    checkOptions(options, CALL_OPTIONS)
    const steps = new ReadSteps()
    assertSynchronous(build(steps))
    return (await this.#read(oid, steps, options)) as unknown as R
  }

  async #read(oid: string, steps: ReadSteps<readonly unknown[] & []>, options: CallOptions): Promise<unknown[]> {
    const { results, data } = this.#checked(oid, await this.#submit(oid, steps, OpFlag.read, options))
    const borrow = this.#borrowing(oid, options)
    return steps.decoders.map(({ step, decode }) => {
      const result = results[step]
      if (!result)
        throw new RadosError(
          'EIO',
          `internal error: the OSD returned ${results.length} results for an operation with ${steps.ops.length} steps; ${VERSION_HINT}`,
        )
      if ((result.rval ?? 0) < 0)
        return RadosError.of(result.rval ?? 0, `${this.poolName}/${oid}: ${errorText(result.rval ?? 0)} (step ${step + 1})`)
      return decode(result as Parameters<typeof decode>[0], data[step] ?? EMPTY_BYTES, borrow)
    })
  }

  /** A loan outlives the reply. A closure that was made in `#read` would keep the reply's data in memory. */
  #borrowing(oid: string, options: CallOptions): Borrow | undefined {
    const { local } = this.objecter
    if (!local) return undefined
    return (record, offset, data) =>
      local.borrow(record, offset, data, (step) => this.#submit(oid, { ops: [step], data: [] }, OpFlag.read, options))
  }

  /** @throws synchronously if the request is invalid. */
  #submit(oid: string, steps: { ops: WireOp[]; data: Uint8Array[] }, flags: number, options: CallOptions & WriteOptions): Promise<OpReply> {
    checkName('the object name', oid, OBJECT_NAME_BYTES_MAX)
    if (oid === '') throw new RadosError('EINVAL', 'the object name must not be empty')
    if (steps.ops.length === 0) throw new RadosError('EINVAL', 'the operation is empty; add at least one step')
    checkOps(steps.ops)
    this.#assertPoolKept()
    const writes = (flags & OpFlag.write) !== 0
    if (writes && this.snap !== 0) throw new RadosError('EROFS', 'cannot write to a snapshot: snapshots are read-only')
    const target = { pool: this.poolId, name: oid, namespace: this.namespace, snap: this.snap, key: this.locatorKey }
    const snapContext = writes ? this.snapContext : NO_SNAPS
    checkFlags(options.flags)
    const tried = writes && (this.#fullTry || options.flags?.some((flag) => triesWhenFull.has(flag))) ? flags | OpFlag.fullTry : flags
    return this.objecter.submit({
      awaited: !this.#background,
      target,
      ops: steps.ops,
      data: steps.data,
      flags: !writes && options.uncommitted ? tried | OpFlag.uncommitted : tried,
      isForced: writes && options.flags?.includes('full_force') === true,
      isOrderedRead: !writes && options.unordered !== true && options.uncommitted !== true,
      snapContext,
      signal: options.signal,
      timeoutMs: options.timeoutMs,
      mtimeMs: timeOf(options.mtime),
      mtimeNs: options.mtimeNs,
      link: options.link,
    })
  }
  /** @throws RadosError if the OSD returned an error. */
  #checked(oid: string, reply: OpReply): OpReply {
    if (reply.userVersion > 0) this.#lastVersion = reply.userVersion
    if (reply.result < 0) {
      const failed = reply.results.findIndex((r) => (r.rval ?? 0) < 0)
      throw RadosError.of(reply.result, `${this.poolName}/${oid}: ${errorText(reply.result)}${failed > 0 ? ` (step ${failed + 1})` : ''}`)
    }
    return reply
  }

  /** Bypasses the builder because this is the most frequent call. */
  async read(oid: string, options: ReadRange & CallOptions = {}): Promise<Uint8Array> {
    checkOptions(options, { ...CALL_OPTIONS, offset: 'number', length: 'number' })
    const { offset, length } = options
    const { results, data } = this.#checked(
      oid,
      await this.#submit(oid, { ops: [readStep(offset, length)], data: [] }, OpFlag.read, options),
    )
    if (results.length !== 1)
      throw new RadosError(
        'EIO',
        `internal error: the OSD returned ${results.length} results for an operation with 1 step; ${VERSION_HINT}`,
      )
    return length === 0 ? EMPTY_BYTES : (data[0] as Uint8Array)
  }
  async stat(oid: string, options: CallOptions = {}): Promise<ObjectStat> {
    checkOptions(options, CALL_OPTIONS)
    const [stat] = await this.#read(oid, new ReadSteps().stat() as never, options)
    return stat as ObjectStat
  }
  write(oid: string, data: Payload, offset = 0, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.write(data, offset), options)
  }
  writeFull(oid: string, data: Payload, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.writeFull(data), options)
  }
  append(oid: string, data: Payload, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.append(data), options)
  }
  truncate(oid: string, size: number, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.truncate(size), options)
  }
  zero(oid: string, offset: number, length: number, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.zero(offset, length), options)
  }
  remove(oid: string, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.remove(), options)
  }

  async getXattr(oid: string, name: string, options: CallOptions = {}): Promise<Uint8Array> {
    const [value] = await this.operateRead(oid, (op) => op.getXattr(name), options)
    return value
  }
  async getXattrs(oid: string, options: CallOptions = {}): Promise<Map<string, Uint8Array>> {
    const [xattrs] = await this.operateRead(oid, (op) => op.getXattrs(), options)
    return xattrs
  }
  setXattr(oid: string, name: string, value: Uint8Array | string, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.setXattr(name, value), options)
  }
  rmXattr(oid: string, name: string, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.rmXattr(name), options)
  }

  async omapGet(oid: string, given: OmapRange & CallOptions = {}): Promise<OmapPage> {
    const { after, max, prefix, ...options } = checkOptions(given, { ...CALL_OPTIONS, after: 'string', max: 'number', prefix: 'string' })
    const [page] = await this.operateRead(oid, (op) => op.omapGet({ after, max, prefix }), options)
    return page
  }
  async omapGetByKeys(oid: string, keys: Iterable<string>, options: CallOptions = {}): Promise<Map<string, Uint8Array>> {
    const found = new Map<string, Uint8Array>()
    for (const part of partsOf(keys)) {
      const [entries] = await this.operateRead(oid, (op) => op.omapGetByKeys(part), options)
      for (const [key, value] of entries) found.set(key, value)
    }
    return found
  }
  async omapGetKeys(oid: string, given: OmapRange & CallOptions = {}): Promise<OmapKeys> {
    const { after, max, prefix, ...options } = checkOptions(given, { ...CALL_OPTIONS, after: 'string', max: 'number', prefix: 'string' })
    const [page] = await this.operateRead(oid, (op) => op.omapGetKeys({ after, max, prefix }), options)
    return page
  }
  omapSet(oid: string, entries: Iterable<readonly [string, Uint8Array | string]>, options: CallOptions = {}): Promise<WriteResult> {
    return this.#inParts(entries, (part) => this.operate(oid, (op) => op.omapSet(part), options))
  }
  omapRmKeys(oid: string, keys: Iterable<string>, options: CallOptions = {}): Promise<WriteResult> {
    return this.#inParts(keys, (part) => this.operate(oid, (op) => op.omapRmKeys(part), options))
  }
  async #inParts<T>(list: Iterable<T>, write: (part: readonly T[]) => Promise<WriteResult>): Promise<WriteResult> {
    const [first = [], ...rest] = partsOf(list)
    let result = await write(first)
    for (const part of rest) result = await write(part)
    return result
  }
  omapRmRange(oid: string, from: string, to: string, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.omapRmRange(from, to), options)
  }
  omapClear(oid: string, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.omapClear(), options)
  }
  async omapGetHeader(oid: string, options: CallOptions = {}): Promise<Uint8Array> {
    const [header] = await this.operateRead(oid, (op) => op.omapGetHeader(), options)
    return header
  }
  omapSetHeader(oid: string, value: Uint8Array, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.omapSetHeader(value), options)
  }
  async *omapEntries(
    oid: string,
    given: { after?: string; prefix?: string; pageSize?: number } & CallOptions = {},
  ): AsyncIterable<[string, Uint8Array]> {
    given = checkOptions(given, { ...CALL_OPTIONS, after: 'string', prefix: 'string', pageSize: 'number' })
    const { after, prefix, pageSize = 0, ...options } = given
    for (let from = after; ; ) {
      const page = await this.omapGet(oid, { after: from, prefix, max: pageSize, ...options })
      yield* page.entries
      const last = page.entries.at(-1)
      if (!page.more || !last) return
      from = last[0]
    }
  }

  async sparseRead(oid: string, given: ReadRange & CallOptions = {}): Promise<SparseData> {
    const { offset = 0, length, ...options } = checkOptions(given, { ...CALL_OPTIONS, offset: 'number', length: 'number' })
    const [sparse] = await this.operateRead(oid, (op) => op.sparseRead(offset, length), options)
    return sparse
  }
  rollback(oid: string, snap: number, options: CallOptions = {}): Promise<WriteResult> {
    return this.operate(oid, (op) => op.rollback(snap), options)
  }
  async listSnaps(oid: string, options: CallOptions = {}): Promise<SnapSet> {
    const [set] = await this.operateRead(oid, (op) => op.listSnaps(), options)
    return set
  }
  async listWatchers(oid: string, options: CallOptions = {}): Promise<Watcher[]> {
    const [watchers] = await this.operateRead(oid, (op) => op.listWatchers(), options)
    return watchers
  }

  // Watches and notifications always address the head object.
  #head(oid: string): ObjectTarget {
    checkName('the object name', oid, OBJECT_NAME_BYTES_MAX)
    if (oid === '') throw new RadosError('EINVAL', 'the object name must not be empty')
    this.#assertPoolKept()
    return { pool: this.poolId, name: oid, namespace: this.namespace, snap: 0, key: this.locatorKey }
  }
  async watch(oid: string, handlers: WatchHandlers, options: { timeoutMs?: number } & CallOptions = {}): Promise<Watch> {
    checkOptions(options, CALL_OPTIONS)
    const { timeoutMs, signal } = options
    return this.objecter.watches.watch(this.#head(oid), handlers, timeoutMs, signal)
  }
  async notify(oid: string, payload: Uint8Array = EMPTY_BYTES, options: CallOptions = {}): Promise<NotifyResult> {
    checkOptions(options, CALL_OPTIONS)
    const { timeoutMs, signal } = options
    const limitMs = this.#options.get('rados_osd_op_timeout_ms')
    const call = { signal, timeoutMs: limitMs === 0 ? 0 : limitMs + (timeoutMs ?? 0) }
    return this.objecter.watches.notify(this.#head(oid), asChunks(payload), timeoutMs, call)
  }
  /** The monitors, for commands that change this pool. */
  protected poolCommand(options: CallOptions): AdminCommand {
    const { client, poolName: pool } = this
    const command = adminCommand(
      { monCommand: (args) => client.monCommand({ ...args, pool, format: 'json' }, undefined, options) },
      { explain: ({ prefix, rc, outs }) => outs || `the monitor command '${prefix}' failed for pool ${pool} with error code ${rc}` },
    )
    return async (args) => {
      const out = await command(args)
      // With the latest map, this client's later writes are processed only by OSDs that know of the change.
      await client.newestMap(options)
      return out
    }
  }
  async createSelfManagedSnap(options: CallOptions = {}): Promise<number> {
    return (await ask(this.poolCommand(options), { prefix: 'osd pool selfmanaged-snap create' })).snapid
  }
  async removeSelfManagedSnap(snap: number, options: CallOptions = {}): Promise<void> {
    if (!Number.isSafeInteger(snap) || snap < 1) throw new RadosError('EINVAL', `invalid snapshot ID ${snap}: expected a positive integer`)
    await execute(this.poolCommand(options), { prefix: 'osd pool selfmanaged-snap rm', snapid: snap })
  }

  async #lock(type: 'exclusive' | 'shared', oid: string, name: string, options: LockOptions & CallOptions): Promise<void> {
    const steps = new WriteSteps().exec('lock', 'lock', lockInput(this.client, type, name, options))
    const { epoch } = this.#checked(oid, await this.#submit(oid, steps, OpFlag.write, options))
    // A client that broke an earlier holder's lock blocklisted that holder first, and the OSD has that map. Once this client has it too,
    // everything it does under the lock is ordered after the earlier holder's last operation.
    await this.objecter.mapWithin(epoch, options)
  }
  async lockExclusive(oid: string, name: string, options: LockOptions & CallOptions = {}): Promise<void> {
    checkOptions(options, LOCK_OPTIONS)
    return this.#lock('exclusive', oid, name, options)
  }
  async lockShared(oid: string, name: string, options: LockOptions & CallOptions = {}): Promise<void> {
    checkOptions(options, LOCK_OPTIONS)
    return this.#lock('shared', oid, name, options)
  }
  async unlock(oid: string, name: string, cookie = '', options: CallOptions = {}): Promise<void> {
    await this.operate(oid, (op) => op.exec('lock', 'unlock', lockEncodingOf(this.client).unlock(name, cookie)), options)
  }
  async breakLock(
    oid: string,
    name: string,
    locker: { client: string; addr: string; cookie: string },
    options: CallOptions = {},
  ): Promise<void> {
    await this.operate(oid, (op) => op.exec('lock', 'break_lock', lockEncodingOf(this.client).breakLock(name, locker)), options)
  }
  async lockInfo(oid: string, name: string, options: CallOptions = {}): Promise<LockInfo> {
    const encoding = lockEncodingOf(this.client)
    const [state] = await this.operateRead(oid, (op) => op.exec('lock', 'get_info', encoding.getInfo(name)), options)
    return lockInfoOf(encoding.readInfo(state))
  }

  async exec(oid: string, cls: string, method: string, input: Uint8Array = EMPTY_BYTES, options: CallOptions = {}): Promise<Uint8Array> {
    checkOptions(options, CALL_OPTIONS)
    const steps = new WriteSteps().exec(cls, method, input)
    const { data } = this.#checked(oid, await this.#submit(oid, steps, OpFlag.write | OpFlag.read, options))
    return data[0] ?? EMPTY_BYTES
  }

  async *list(options: ListOptions = {}): AsyncIterable<ListedObject> {
    options = checkOptions(options, LIST_OPTIONS, 'option', PAGE_FIELDS)
    for (let cursor = options.cursor; ; ) {
      const page = await this.listPage({ ...options, cursor })
      yield* page.objects
      if (page.cursor === undefined) return
      cursor = page.cursor
    }
  }

  /** listing.ts describes the cursors. */
  async listPage(list: ListOptions = {}): Promise<ListPage> {
    list = checkOptions(list, LIST_OPTIONS, 'option', PAGE_FIELDS)
    const { allNamespaces = false, cursor = LIST_BEGIN, end = LIST_END, pageSize = 1000, ...options } = list
    this.#assertPoolKept()
    const pool = this.objecter.map?.pools.get(this.poolId)
    if (!pool) throw new RadosError('ENOENT', `pool ${this.poolName} does not exist`)
    const from = parseCursor(cursor)
    const last = parseCursor(end).position
    if (from.position >= last) return { objects: [], cursor: undefined }
    const reply = await this.objecter.list({
      pool: this.poolId,
      place: from.position,
      cursor: cursorOf(from),
      max: pageSize,
      namespace: this.namespace,
      allNamespaces,
      snap: this.snap,
      ...options,
    })
    if (reply.result < 0) throw RadosError.of(reply.result, `cannot list the objects in pool ${this.poolName}: ${errorText(reply.result)}`)
    const within = reply.objects.filter(({ hash }) => reverseBits(hash ?? 0) < last)
    const objects = within.map(({ name, namespace, key }) => ({
      oid: name ?? '',
      namespace: namespace ?? '',
      ...(key ? { locatorKey: key } : {}),
    }))
    const pgEnd = reply.end ? endOf(from.position, reply.pgNum) : 0
    const isLast = (reply.end && pgEnd >= last) || within.length < reply.objects.length
    if (isLast) return { objects, cursor: undefined }
    return { objects, cursor: reply.end ? cursorAt(pgEnd) : cursorAfter(reply.cursor) }
  }
}
