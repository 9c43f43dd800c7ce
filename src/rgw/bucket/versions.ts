// Writing in buckets that keep versions: each operation is one change of its key's history (history.ts), and what goes before and after it:
//
//   PUT      pending entry -> the version's own head -> history names it -> index
//   DELETE   pending entry -> (what is to go is logged for the collector) -> history names a delete marker, or a version less -> index
//
// A crash leaves a pending entry, and whoever finds it logs the head that goes with it: the collector removes what no history names (gc.ts).
// The changes that this gateway makes to a key take turns, so that only other gateways can get into their way.
import { pb } from '../../../proto/mod.ts'
import { S3Error } from '../common/errors.ts'
import { newTag, type StoreContext, sleep } from './context.ts'
import type { GarbageCollector } from './gc.ts'
import { type OpenedObject, openHead, tagValue } from './heads.ts'
import {
  changeHistory,
  clientVersionId,
  firstHistory,
  HISTORY_BASE,
  type History,
  type HistoryChange,
  type HistoryQuery,
  headOf,
  historyEntry,
  readHistory,
  tagOf,
  type Version,
} from './history.ts'
import { type BucketIndex, type Outcome, type PendingEntry, pendingEntries } from './index.ts'
import { VERSION_KIND } from './index-pending.ts'
import { type Bucket, encodeRecord, entryOf, HEAD_XATTR, type Head, headName, TAG_XATTR, versionHeadName } from './layout.ts'
import { checkRemoval, type Lock } from './locks.ts'
import { isRefusedForSpace } from './space-pressure.ts'

const ATTEMPTS = 50

/** `seen`: what the key's history has just been. `bypass`: of governance mode. */
type HistoryLookup = HistoryQuery & { readonly seen?: Promise<History>; readonly bypass?: boolean }
type Condition = ((current: Head | undefined) => void) | undefined

/** A head that has been written, and the id of the version that it is in a bucket that makes one of each. */
export type StoredHead = Head & { readonly versionId?: string | undefined }

/** What a DELETE has done: the delete marker that it has made, or the version that it has removed. */
export interface RemoveResult {
  readonly versionId?: string | undefined
  readonly marker?: boolean | undefined
}

export interface RemoveOptions {
  readonly versionId?: string | undefined
  /** Of a delete marker; the bucket's by default. */
  readonly owner?: string | undefined
  /** Of governance mode. */
  readonly bypass?: boolean | undefined
  /** Looks at the version that `versionId` names, and at the key's newest; throws S3Error when it must stay. */
  readonly check?: ((version: Version | undefined, newest: readonly Version[]) => void) | undefined
}

export class Versions {
  readonly #context: StoreContext
  readonly #index: BucketIndex
  readonly #gc: GarbageCollector
  /** The last change under way of each key. */
  readonly #lastChanges = new Map<string, Promise<unknown>>()

  constructor(context: StoreContext, index: BucketIndex, gc: GarbageCollector) {
    this.#context = context
    this.#index = index
    this.#gc = gc
  }

  /** Writes a version's head and makes it the newest. An error that is thrown leaves open whether it happened; `refused` says that it did not. */
  async put(
    bucket: Bucket,
    key: string,
    pending: PendingEntry,
    head: Head,
    data: readonly Uint8Array[],
    { condition, uploadId = '', lock }: { condition?: Condition; uploadId?: string | undefined; lock?: Lock | undefined },
  ): Promise<{ refused?: unknown; versionId?: string }> {
    const oid = versionHeadName(bucket.id, key, head.tag)
    const isNull = bucket.versioning !== 'Enabled'
    // Meanwhile, so that it costs no time; what others change of it is noticed.
    const seen = this.#look(bucket, key, { uploadId })
    seen.catch(() => {})
    let isWritten = false
    try {
      await this.#context.pools.data.operate(oid, (op) =>
        op
          .create({ exclusive: true })
          .writeFull(data)
          .setXattr(HEAD_XATTR, encodeRecord(pb.RgwHead, head))
          .setXattr(TAG_XATTR, tagValue(head)),
      )
      isWritten = true
      const made = await this.#change(bucket, key, pending, { uploadId, seen }, async (now) => {
        const uploaded = await this.#uploadedHead(bucket, key, now, uploadId)
        if (uploaded) condition?.(uploaded)
        else if (condition) condition(await this.#currentHead(bucket, key, now))
        const version = { isNull, uploadId, entry: entryOf(head), lock }
        return { add: { tag: head.tag, version }, remove: isNull ? now.nullVersion : undefined }
      })
      return { versionId: made?.added && clientVersionId(made.added) }
    } catch (error) {
      this.#gc.pressure.noteError(error)
      if (!isWritten && isRefusedForSpace(error)) {
        this.#index.complete(bucket, pending, { kind: 'unchanged' })
        return { refused: error }
      }
      if (!(error instanceof ChangeRefusal)) throw error
      await this.#context.pools.data.remove(oid).catch(() => {})
      return { refused: error.refused }
    }
  }

  async #uploadedHead(bucket: Bucket, key: string, now: History, uploadId: string): Promise<Head | undefined> {
    if (uploadId === '') return undefined
    const recent = now.newest.find((version) => version.uploadId === uploadId)
    const version = recent ?? (now.uploaded && (await readHistory(this.#context, bucket.id, key, { id: now.uploaded }, 1))?.named)
    return version ? (await openHead(this.#context, headOf(bucket.id, key, version), key))?.head : undefined
  }
  /** What an upload has become, if it is there. */
  async completed(bucket: Bucket, key: string, uploadId: string): Promise<StoredHead | undefined> {
    const now = (await readHistory(this.#context, bucket.id, key, { uploadId }, 1)) ?? (await firstHistory(this.#context, bucket.id, key))
    const head = await this.#uploadedHead(bucket, key, now, uploadId)
    return head && { ...head, versionId: now.uploaded }
  }

  async #currentHead(bucket: Bucket, key: string, { newest: [version] }: History): Promise<Head | undefined> {
    return version && !version.marker ? (await openHead(this.#context, headOf(bucket.id, key, version), key))?.head : undefined
  }

  /**
   * Without a version's id: puts a delete marker before all versions. With one: removes that version, if it is there.
   * @throws S3Error, and what `condition` throws of the head that is current, or the version's.
   */
  async remove(
    bucket: Bucket,
    key: string,
    pending: PendingEntry,
    { versionId, owner = bucket.owner, condition, check, bypass = false }: RemoveOptions & { condition?: Condition },
  ): Promise<RemoveResult> {
    const isNull = bucket.versioning !== 'Enabled'
    let removed: Version | undefined
    try {
      const query = { id: versionId === 'null' ? undefined : versionId, bypass }
      const made = await this.#change(bucket, key, pending, query, async (now) => {
        if (versionId === undefined) {
          condition?.(await this.#currentHead(bucket, key, now))
          const entry = { mtimeMs: this.#context.env.clock.now(), owner }
          return { add: { tag: pending.tag, version: { isNull, marker: true, entry } }, remove: isNull ? now.nullVersion : undefined }
        }
        removed = versionId === 'null' ? now.nullVersion : now.named
        check?.(removed, now.newest)
        condition?.(removed && (await this.#currentHead(bucket, key, { ...now, newest: [removed] })))
        return removed && { remove: removed }
      })
      if (versionId === undefined) return { versionId: made?.added && clientVersionId(made.added), marker: true }
      return { versionId, marker: removed?.marker }
    } catch (error) {
      throw error instanceof ChangeRefusal ? error.refused : error
    }
  }

  /** Changes what a history says of a version. @returns false when there is no such version. */
  async amend(bucket: Bucket, key: string, versionId: string, change: (version: Version) => Version): Promise<boolean> {
    // A full cluster admits this as it does a deletion: it adds no version, and a lock must be lifted before its version can be deleted.
    const pending = await this.#index.prepare(bucket, key, newTag(this.#context), 'delete')
    try {
      const made = await this.#change(bucket, key, pending, { id: versionId === 'null' ? undefined : versionId }, async (now) => {
        const version = versionId === 'null' ? now.nullVersion : now.named
        return version && { replace: change(version) }
      })
      return made !== undefined
    } catch (error) {
      throw error instanceof ChangeRefusal ? error.refused : error
    }
  }

  /** Changes a key's history as `decide` says, whoever else changes it meanwhile, and completes the pending entry. @throws Refused with what `decide` throws. */
  async #change(
    bucket: Bucket,
    key: string,
    pending: PendingEntry,
    query: HistoryLookup,
    decide: (now: History) => Promise<HistoryChange | undefined>,
  ): Promise<{ added: Version | undefined } | undefined> {
    try {
      const made = await this.#serialized(`${bucket.id}_${key}`, () => this.#tryChange(bucket, key, query, decide))
      this.#index.complete(bucket, pending, made?.outcome ?? { kind: 'unchanged' })
      return made
    } catch (error) {
      if (error instanceof ChangeRefusal) this.#index.complete(bucket, pending, { kind: 'unchanged' })
      else this.#index.reconcile(bucket, key, pending.tag).catch(() => {})
      throw error
    }
  }

  async #tryChange(
    bucket: Bucket,
    key: string,
    { seen, bypass = false, ...query }: HistoryLookup,
    decide: (now: History) => Promise<HistoryChange | undefined>,
  ): Promise<{ added: Version | undefined; outcome: Outcome } | undefined> {
    const deferred = new Set<string>()
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const now = await ((attempt === 0 && seen) || this.#look(bucket, key, query))
      let change: HistoryChange | undefined
      try {
        change = await decide(now)
        checkRemoval(change?.remove?.lock, this.#context.env.clock.now(), bypass)
      } catch (refused) {
        throw new ChangeRefusal(refused)
      }
      if (!change) return undefined
      if (change.remove && !deferred.has(change.remove.id)) await this.#defer(bucket, key, change.remove)
      if (change.remove) deferred.add(change.remove.id)
      const made = await changeHistory(this.#context, bucket.id, key, now, change)
      if (made) {
        const version = HISTORY_BASE + made.version
        const entry = historyEntry(made.newest)
        return { added: made.added, outcome: entry ? { kind: 'put', version, entry } : { kind: 'delete', version } }
      }
      if (attempt > 2) await sleep(this.#context.env.timers, this.#context.env.random.below(5 * attempt))
    }
    throw new ChangeRefusal(new S3Error('OperationAborted'))
  }

  async #look(bucket: Bucket, key: string, query: HistoryQuery): Promise<History> {
    return (await readHistory(this.#context, bucket.id, key, query)) ?? (await this.#begin(bucket, key, query))
  }

  /** What a key's first history is to hold. Nobody writes to the object of before versions any more then. */
  async #begin(bucket: Bucket, key: string, { id }: HistoryQuery): Promise<History> {
    while (await this.#isUnversionedWritePending(bucket, key)) {
      await this.#index.flush(bucket)
      await sleep(this.#context.env.timers, this.#context.limits.completeLingerMs)
    }
    const now = await firstHistory(this.#context, bucket.id, key)
    return { ...now, named: now.newest.find((version) => version.id === id) }
  }

  async #isUnversionedWritePending(bucket: Bucket, key: string): Promise<boolean> {
    const { env, limits } = this.#context
    if (env.clock.now() - bucket.versionedMs > 2 * limits.pendingStaleMs) return false
    for await (const { op, startedMs } of pendingEntries(this.#context, bucket.id, { prefix: `${key}\u0000`, after: '' })) {
      if (op !== VERSION_KIND && env.clock.now() - startedMs < limits.pendingStaleMs) return true
    }
    return false
  }

  /** Logs what only a version refers to, before its history forgets it. A delete marker may be a history's last. */
  async #defer(bucket: Bucket, key: string, version: Version): Promise<void> {
    const opened = version.marker ? undefined : await openHead(this.#context, headOf(bucket.id, key, version), key)
    await this.#gc.deferVersion({ bucketId: bucket.id, key, headTag: tagOf(version), uploadId: version.uploadId }, opened?.pieces ?? [])
  }

  /** Nobody knows whether an operation has happened: a head that no history names is to go. */
  async deferLost(bucket: Bucket, key: string, tag: string): Promise<void> {
    const opened = await openHead(this.#context, versionHeadName(bucket.id, key, tag), key)
    if (opened) {
      const { uploadId } = opened.head
      await this.#gc.deferVersion({ bucketId: bucket.id, key, headTag: tag, uploadId }, opened.pieces)
    }
  }

  #serialized<T>(name: string, act: () => Promise<T>): Promise<T> {
    const before = this.#lastChanges.get(name) ?? Promise.resolve()
    const turn = before.catch(() => {}).then(act)
    const end = turn.finally(() => {
      if (this.#lastChanges.get(name) === end) this.#lastChanges.delete(name)
    })
    end.catch(() => {})
    this.#lastChanges.set(name, end)
    return turn
  }

  /**
   * A version's head, by its id or the newest; undefined: the key has none, or none of this id.
   * @throws S3Error NoSuchKey, MethodNotAllowed for a delete marker.
   */
  async open(
    bucket: Bucket,
    key: string,
    want: Parameters<typeof openHead>[3],
    signal: AbortSignal | undefined,
    versionId: string | undefined,
  ): Promise<OpenedObject | undefined> {
    const byId = versionId !== undefined && versionId !== 'null'
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const history = await readHistory(this.#context, bucket.id, key, { id: byId ? versionId : undefined }, 1)
      if (!history) {
        const opened = byId ? undefined : await openHead(this.#context, headName(bucket.id, key), key, want, signal)
        return opened && { ...opened, versionId: 'null' }
      }
      const version = versionId === undefined ? history.newest[0] : byId ? history.named : history.nullVersion
      if (!version || (byId && version.isNull)) return undefined
      if (version.marker) throw markerError(version, key, versionId)
      const opened = await openHead(this.#context, headOf(bucket.id, key, version), key, want, signal)
      if (opened) return { ...opened, versionId: clientVersionId(version), lock: version.lock ?? undefined }
      // It has been removed meanwhile.
    }
    throw new S3Error('SlowDown')
  }
}

class ChangeRefusal extends Error {
  readonly refused: unknown
  constructor(refused: unknown) {
    super('refused')
    this.refused = refused
  }
}

/** A delete marker is as nothing to whoever asks for the key, and can only be deleted by whoever asks for itself. */
function markerError(version: Version, key: string, versionId: string | undefined): S3Error {
  const headers = { 'x-amz-delete-marker': 'true', 'x-amz-version-id': clientVersionId(version) }
  if (versionId === undefined) return new S3Error('NoSuchKey', undefined, { Key: key }, { headers })
  const lastModified = new Date(version.entry?.mtimeMs ?? 0).toUTCString()
  return new S3Error(
    'MethodNotAllowed',
    undefined,
    { Method: 'GET', ResourceType: 'DeleteMarker' },
    {
      headers: { ...headers, allow: 'DELETE', 'last-modified': lastModified },
    },
  )
}
