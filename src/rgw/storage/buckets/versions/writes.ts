// The operations on the versions of a key. Each write decides on one change of the key's history (../history.ts), and commit.ts applies it.

import { pb } from '../../../../../proto/mod.ts'
import { allEnded, isInterruption, logFailure, reportedElsewhere } from '../../../../base/mod.ts'
import type { WriteLink } from '../../../../librados/contract/write-link.ts'
import { lostData, S3Error } from '../../../common/errors.ts'
import type { MemoryAccount } from '../../../common/memory-account.ts'
import type { TouchedObject } from '../../../common/request-record.ts'
import { newTag, type StoreContext } from '../context.ts'
import type { GarbageCollector } from '../gc/collector.ts'
import type { CommitDeadline } from '../gc/commit-deadline.ts'
import { chargedTo, type OpenedObject, openHead, tagValue } from '../heads.ts'
import {
  clientVersionId,
  firstHistory,
  type History,
  type HistoryChange,
  type HistoryQuery,
  headOf,
  isVersionId,
  readHistory,
  tagOf,
  type Version,
} from '../history.ts'
import type { BucketIndex, PendingEntry } from '../index/index.ts'
import { type Bucket, encodeRecord, entryOf, HEAD_XATTR, type Head, headName, TAG_XATTR, versionHeadName } from '../layout.ts'
import type { Lock } from '../locks.ts'
import { isRefusedForSpace } from '../space-pressure.ts'
import type { HeadData } from '../stripes/destination.ts'
import { ChangeRefusal, type Decide, HistoryCommits, type ReplicationHooks, type Started } from './commit.ts'

const ATTEMPTS = 50

/** `latestId` is the ID of the key's latest version or delete marker, or '' if it has none. */
type Condition = ((current: Head | undefined, latestId?: string) => void) | undefined
const latestIdOf = ({ newest: [latest] }: History): string => (latest ? clientVersionId(latest) : '')

/** Adds an imported version to a history (objects/imports.ts). `decide` throws to refuse it. */
export type Insertion = HistoryQuery & { readonly decide: (now: History) => HistoryChange }

export interface VersionOptions {
  readonly deadline: CommitDeadline
  readonly condition?: Condition
  readonly uploadId?: string | undefined
  readonly lock?: Lock | undefined
  readonly imported?: Insertion
}

/** A head that has been written, with its version ID if the bucket is versioned. */
export type StoredHead = Head &
  Pick<OpenedObject, 'versionId' | 'replication'> & {
    /** Whether the key had a current object. It is also set if that is not known, as after an OSD has answered a repeated write. */
    readonly hasReplaced?: boolean | undefined
  }

/** The result of a DELETE: the delete marker that it created, or the version that it removed. */
export interface RemoveResult {
  readonly versionId?: string | undefined
  readonly marker?: boolean | undefined
  /** Set if the key had no current object, or did not have the named version. */
  readonly wasAbsent?: true | undefined
}

/** @param asked the version ID that the DELETE has named. */
export function effectOf({ versionId, marker }: RemoveResult, asked: string | undefined): TouchedObject['effect'] {
  if (asked === undefined || versionId === undefined) return 'deleted'
  return marker ? 'marker-deleted' : 'version-deleted'
}

const hasCurrent = ({ newest: [version] }: History): boolean => version !== undefined && !version.marker

export interface RemoveOptions {
  readonly versionId?: string | undefined
  /** The owner of a new delete marker. Default: the bucket owner. */
  readonly owner?: string | undefined
  /** Whether the object has expired. Its delete marker is not replicated. */
  readonly isExpiry?: boolean | undefined
  /** Whether the removal of a delete marker stays in this bucket, and is not replicated. */
  readonly isLocal?: boolean | undefined
  /** Whether to bypass governance mode. */
  readonly bypass?: boolean | undefined
  /** @internal Is charged for the manifest of a multipart object, until the caller closes it. */
  readonly memory?: MemoryAccount | undefined
  /** Called with the version that `versionId` names and the key's newest versions. Throws S3Error to prevent the removal. */
  readonly check?: ((version: Version | undefined, newest: readonly Version[]) => void) | undefined
}

export class Versions {
  readonly #context: StoreContext
  readonly #index: BucketIndex
  readonly #gc: GarbageCollector
  readonly #replication: ReplicationHooks
  readonly #commits: HistoryCommits

  constructor(context: StoreContext, index: BucketIndex, gc: GarbageCollector, replication: ReplicationHooks) {
    this.#replication = replication
    this.#context = context
    this.#index = index
    this.#gc = gc
    this.#commits = new HistoryCommits(context, index, gc, replication)
  }

  /**
   * Writes a version's head and makes it the newest version. After a thrown error the outcome is unknown. If `refused` is set, nothing
   * changed.
   * @param pending undefined if the pending entry is yet to be written. The call then also throws like `BucketIndex.prepare`.
   */
  async put(
    bucket: Bucket,
    key: string,
    pending: PendingEntry | undefined,
    head: Head,
    data: HeadData,
    options: VersionOptions,
  ): Promise<{ refused?: unknown; versionId?: string; hasReplaced?: boolean }> {
    const { condition, uploadId = '', lock, imported, deadline } = options
    const oid = versionHeadName(bucket.id, key, head.tag)
    const isNull = bucket.versioning !== 'Enabled'
    const onlyAdds = !isNull && !condition && !imported && uploadId === ''
    const query = { head, deadline, onlyAdds, uploadId, id: imported?.id, olderThan: imported?.olderThan }
    const write = (link?: WriteLink): Promise<unknown> =>
      this.#context.pools.data.operate(
        oid,
        (op) =>
          op
            .create({ exclusive: true })
            .writeFull(data)
            .setXattr(HEAD_XATTR, encodeRecord(pb.RgwHead, head))
            .setXattr(TAG_XATTR, tagValue(head)),
        { link },
      )
    let hasReplaced = false
    const decide: Decide = async (now) => {
      if (imported) return imported.decide(now)
      hasReplaced = hasCurrent(now)
      const uploaded = await this.#uploadedHead(bucket, key, now, uploadId)
      if (uploaded) condition?.(uploaded)
      else if (condition) condition(await this.#currentHead(bucket, key, now), latestIdOf(now))
      const version = { isNull, uploadId, entry: entryOf(head), lock }
      return { add: { tag: head.tag, version }, remove: isNull ? now.nullVersion : undefined }
    }
    const started: Started = pending ? { pending } : await this.#commits.start(bucket, key, head.tag, query, decide, write)
    // The history is read concurrently with the write to save time.
    const seen = started.made ? undefined : this.#commits.readAhead(bucket, key, query)
    seen?.catch(reportedElsewhere)
    let isWritten = false
    try {
      if (!(await started.head)) await write()
      isWritten = true
      const made = await this.#commits.finish(bucket, key, started, { seen, ...query }, decide)
      return { versionId: made?.added && clientVersionId(made.added), hasReplaced }
    } catch (error) {
      this.#gc.pressure.noteError(error)
      if (!isWritten && isRefusedForSpace(error)) {
        this.#index.complete(bucket, started.pending, { kind: 'unchanged' })
        return { refused: error }
      }
      if (!(error instanceof ChangeRefusal)) throw error
      await this.#context.pools.data
        .remove(oid)
        .catch(logFailure(this.#context.log, 'cannot remove the head of a refused version', 'ENOENT', isInterruption))
      return { refused: error.refused }
    }
  }

  async #uploadedHead(bucket: Bucket, key: string, now: History, uploadId: string): Promise<Head | undefined> {
    if (uploadId === '') return undefined
    const recent = now.newest.find((version) => version.uploadId === uploadId)
    const version = recent ?? (now.uploaded && (await readHistory(this.#context, bucket.id, key, { id: now.uploaded }, 1))?.named)
    return version ? (await openHead(this.#context, headOf(bucket.id, key, version), key))?.head : undefined
  }
  /** Returns the head of the version that an upload created, if it still exists. */
  async completed(bucket: Bucket, key: string, uploadId: string): Promise<StoredHead | undefined> {
    const now = (await readHistory(this.#context, bucket.id, key, { uploadId }, 1)) ?? (await firstHistory(this.#context, bucket.id, key))
    const head = await this.#uploadedHead(bucket, key, now, uploadId)
    return head && { ...head, versionId: now.uploaded }
  }

  async #currentHead(bucket: Bucket, key: string, { newest: [version] }: History, memory?: MemoryAccount): Promise<Head | undefined> {
    return version && !version.marker
      ? (await openHead(this.#context, headOf(bucket.id, key, version), key, chargedTo(memory)))?.head
      : undefined
  }

  /**
   * Without `versionId`, adds a delete marker as the newest version. With `versionId`, removes that version if it exists.
   * @throws like `BucketIndex.prepare`; S3Error, and any error from `condition`, which receives the head of the current or the named version.
   */
  async remove(bucket: Bucket, key: string, options: RemoveOptions & { condition?: Condition }): Promise<RemoveResult> {
    const { versionId, owner = bucket.owner, condition, check, bypass = false, isExpiry, isLocal, memory } = options
    const isNull = bucket.versioning !== 'Enabled'
    let removed: Version | undefined
    let wasPresent = false
    try {
      const onlyAdds = !isNull && !condition && versionId === undefined
      const query = { id: versionId === 'null' ? undefined : versionId, bypass, memory, onlyAdds }
      const tag = newTag(this.#context)
      const decide: Decide = async (now) => {
        if (versionId === undefined) {
          condition?.(await this.#currentHead(bucket, key, now, memory), latestIdOf(now))
          wasPresent = hasCurrent(now)
          const entry = { mtimeMs: this.#context.env.clock.now(), owner }
          const replication = isExpiry && this.#context.pools.format.isOpen ? { expiry: true } : undefined
          return {
            add: { tag, version: { isNull, marker: true, entry, replication } },
            remove: isNull ? now.nullVersion : undefined,
          }
        }
        removed = versionId === 'null' ? now.nullVersion : now.named
        check?.(removed, now.newest)
        condition?.(removed && (await this.#currentHead(bucket, key, { ...now, newest: [removed] }, memory)), latestIdOf(now))
        const notes = removed?.marker && !isLocal ? this.#replication.removalNotes(bucket, key, removed) : undefined
        return removed && { remove: removed, notes }
      }
      const made = await this.#commits.finish(bucket, key, await this.#commits.start(bucket, key, tag, query, decide), query, decide)
      const wasAbsent = wasPresent || removed ? undefined : true
      if (versionId === undefined) return { versionId: made?.added && clientVersionId(made.added), marker: true, wasAbsent }
      return { versionId, marker: removed?.marker, wasAbsent }
    } catch (error) {
      throw error instanceof ChangeRefusal ? error.refused : error
    }
  }

  /** Applies a change that needs no new head. @throws any error from `decide`. */
  async change(bucket: Bucket, key: string, pending: PendingEntry, query: HistoryQuery, decide: Insertion['decide']): Promise<void> {
    try {
      await this.#commits.finish(bucket, key, { pending }, query, async (now) => decide(now))
    } catch (error) {
      throw error instanceof ChangeRefusal ? error.refused : error
    }
  }

  /** Updates a version's record in the history. @returns false if the version does not exist. */
  async amend(bucket: Bucket, key: string, versionId: string, change: (version: Version) => Version): Promise<boolean> {
    // A full cluster admits this as it does a deletion: it adds no version, and a lock must be lifted before its version can be deleted.
    const pending = await this.#index.prepare(bucket, key, newTag(this.#context), 'delete', false)
    try {
      const made = await this.#commits.finish(
        bucket,
        key,
        { pending },
        { id: versionId === 'null' ? undefined : versionId },
        async (now) => {
          const version = versionId === 'null' ? now.nullVersion : now.named
          return version && { replace: change(version) }
        },
      )
      return made !== undefined
    } catch (error) {
      throw error instanceof ChangeRefusal ? error.refused : error
    }
  }

  /** For an operation with an unknown outcome, logs its head so that the collector removes it unless the history refers to it, and queues its key for replication. */
  async deferLost(bucket: Bucket, key: string, tag: string): Promise<void> {
    await this.#replication.enqueue(bucket, key)
    const opened = await openHead(this.#context, versionHeadName(bucket.id, key, tag), key)
    if (opened) {
      const { uploadId } = opened.head
      await this.#gc.deferVersion({ bucketId: bucket.id, key, headTag: tag, uploadId }, opened.pieces)
    }
  }

  /**
   * Reads the head of the newest or the given version. Returns undefined if there is no such version.
   * @throws S3Error NoSuchKey or MethodNotAllowed for a delete marker.
   */
  async open(
    bucket: Bucket,
    key: string,
    want: Parameters<typeof openHead>[3],
    signal: AbortSignal | undefined,
    versionId: string | undefined,
  ): Promise<OpenedObject | undefined> {
    const byId = versionId !== undefined && versionId !== 'null'
    const read = (oid: string): Promise<OpenedObject | undefined> => openHead(this.#context, oid, key, want, signal)
    let headless: string | undefined
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const reading = readHistory(this.#context, bucket.id, key, { id: byId ? versionId : undefined }, 1)
      // An ID names its head, unless it was imported. A client learns the ID only after that head has been written.
      const isNamed = attempt === 0 && byId && !bucket.foreignIds && isVersionId(versionId)
      const named = isNamed ? versionHeadName(bucket.id, key, tagOf({ id: versionId })) : undefined
      const early = named === undefined ? undefined : read(named)
      if (early) await allEnded([reading, early])
      const history = await reading
      if (!history) {
        const opened = byId ? undefined : await read(headName(bucket.id, key))
        return opened && { ...opened, versionId: 'null' }
      }
      const version = requestedVersion(history, versionId)
      if (!version) return undefined
      if (version.marker) throw markerError(version, key, versionId)
      const oid = headOf(bucket.id, key, version)
      const opened = await (oid === named ? early : read(oid))
      if (opened)
        return { ...opened, versionId: clientVersionId(version), lock: version.lock ?? undefined, replication: version.replication }
      // A head is removed only after its history has dropped it. The next read of the history shows whether that has happened.
      if (headless === version.id) {
        this.#context.onMissingData?.(bucket.name, key)
        throw lostData(oid)
      }
      headless = version.id
    }
    throw new S3Error('SlowDown')
  }
}

/** The null version has an ID in the history too, but a request can name it only as 'null'. */
function requestedVersion({ newest, named, nullVersion }: History, versionId: string | undefined): Version | undefined {
  if (versionId === undefined) return newest[0]
  if (versionId === 'null') return nullVersion
  return named?.isNull ? undefined : named
}

/**
 * The error for reading a delete marker: NoSuchKey if the request names only the key, and MethodNotAllowed if it names the marker's
 * version.
 */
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
