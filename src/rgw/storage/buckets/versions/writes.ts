// Writes to versioned buckets. Each operation commits with one change of its key's history (../history.ts):
//
//   PUT      pending entry -> write the version's head -> add the version to the history -> index
//   DELETE   pending entry -> log any version to be removed for the collector -> add a delete marker or remove the version -> index
//
// A crash leaves a pending entry. The gateway that finds it logs the corresponding head, and the collector removes that head if no history
// refers to it (gc/collector.ts). A gateway serialises its changes to each key, so conflicts arise only between gateways.
//
// The order of these writes carries every guarantee: no head exists without a pending entry, no history names a head that is missing, and
// no version is dropped before it is logged. Waiting for each write keeps the order at the cost of a sync for each. If the cluster has one
// OSD, the gateway instead reads the history, decides, and then sends all writes at once, each linked to the write before it (`WriteLink`).
// The OSD applies a write only after its leader, so they share one sync, and a crash or a power cut still leaves a prefix of the same
// sequence. Recovery, backups and gateways of earlier releases therefore meet no new state. Three things differ:
//
// - The history is read before the pending entry exists, or is remembered (history-reader.ts). Its write is guarded by the version that the
//   gateway has seen, so an outdated history causes only a retry.
//   No guard covers the object from before versioning, which only a pending entry keeps from the collector. Its key takes the slow way once.
// - A refused write cancels its followers. The change then continues from that write, one write at a time. So does a change that is refused
//   or has no effect, because only the pending entry's write shows that the bucket still exists.
// - If the outcome of the pending entry is unknown, so is that of the change, and the key is reconciled (`BucketIndex.follow`).

import { pb } from '../../../../../proto/mod.ts'
import { allEnded, isInterruption, logFailure, reportedElsewhere, unless } from '../../../../base/mod.ts'
import { NamedLocks, sleep } from '../../../../env/mod.ts'
import type { WriteLink } from '../../../../librados/contract/write-link.ts'
import { lostData, S3Error } from '../../../common/errors.ts'
import type { MemoryAccount } from '../../../common/memory-account.ts'
import type { TouchedObject } from '../../../common/request-record.ts'
import { threadsOf } from '../../../common/threads/mod.ts'
import { logFailedRepair, newTag, type StoreContext } from '../context.ts'
import type { GarbageCollector } from '../gc/collector.ts'
import { chargedTo, type OpenedObject, openHead, removablePieces, tagValue } from '../heads.ts'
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
  isVersionId,
  readHistory,
  tagOf,
  type Version,
} from '../history.ts'
import type { BucketIndex, Outcome, PendingEntry } from '../index/index.ts'
import { type Bucket, encodeRecord, entryOf, HEAD_XATTR, type Head, headName, TAG_XATTR, versionHeadName } from '../layout.ts'
import { checkRemoval, type Lock } from '../locks.ts'
import { isRefusedForSpace } from '../space-pressure.ts'
import type { HeadData } from '../stripes/destination.ts'
import { HistoryReader } from './history-reader.ts'

const ATTEMPTS = 50

interface HistoryLookup extends HistoryQuery, Pick<RemoveOptions, 'memory'> {
  /** A read of the key's history that began during this change. */
  readonly seen?: Promise<History> | undefined
  /** Whether to bypass governance mode. */
  readonly bypass?: boolean
  /** The head of the version that is added. */
  readonly head?: Head
  /** Whether the change adds a version, and nothing else, whatever the history holds. It can then start from an outdated history. */
  readonly onlyAdds?: boolean
}
type Decide = (now: History) => Promise<HistoryChange | undefined>
/** A change that a history has accepted. */
interface Made {
  readonly added: Version | undefined
  readonly changed: Version | undefined
  readonly hasNotes: boolean
  readonly outcome: Outcome
}
/** A durable pending entry, and the settled writes that have followed it. */
interface Started {
  readonly pending: PendingEntry
  /** Resolves with undefined if the write was cancelled. */
  readonly head?: Promise<unknown> | undefined
  /** Resolves with undefined if the write was cancelled or has met a conflict. */
  readonly made?: Promise<Made | undefined>
}
/** `latestId` is the ID of the key's latest version or delete marker, or '' if it has none. */
type Condition = ((current: Head | undefined, latestId?: string) => void) | undefined
const latestIdOf = ({ newest: [latest] }: History): string => (latest ? clientVersionId(latest) : '')

/** Adds an imported version to a history (objects/imports.ts). `decide` throws to refuse it. */
export type Insertion = HistoryQuery & { readonly decide: (now: History) => HistoryChange }

/** Connects the changes of versions to replication. */
export interface ReplicationHooks {
  /** Returns the state of a new version, or undefined if no rule selects it. @param head undefined for a delete marker. */
  initialState(bucket: Bucket, key: string, head: Head | undefined): pb.RgwReplication.$Properties | undefined
  /** Returns the notes that make the destinations remove a delete marker too. */
  removalNotes(bucket: Bucket, key: string, marker: Version): HistoryChange['notes']
  /** Queues a key for the pending destinations of a version, or for all destinations. Durable once resolved. */
  enqueue(bucket: Bucket, key: string, version?: Version): Promise<void>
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

const lockName = ({ id }: Bucket, key: string): string => `${id}_${key}`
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
  /** Orders the changes of each key. */
  readonly #changes = new NamedLocks()
  readonly #histories: HistoryReader

  constructor(context: StoreContext, index: BucketIndex, gc: GarbageCollector, replication: ReplicationHooks) {
    this.#replication = replication
    this.#context = context
    this.#index = index
    this.#gc = gc
    this.#histories = new HistoryReader(context, index)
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
    options: { condition?: Condition; uploadId?: string | undefined; lock?: Lock | undefined; imported?: Insertion },
  ): Promise<{ refused?: unknown; versionId?: string; hasReplaced?: boolean }> {
    const { condition, uploadId = '', lock, imported } = options
    const oid = versionHeadName(bucket.id, key, head.tag)
    const isNull = bucket.versioning !== 'Enabled'
    const onlyAdds = !isNull && !condition && !imported && uploadId === ''
    const query = { head, onlyAdds, uploadId, id: imported?.id, olderThan: imported?.olderThan }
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
    const started: Started = pending ? { pending } : await this.#start(bucket, key, head.tag, query, decide, write)
    // The history is read concurrently with the write to save time. A later change of it is detected, and is certain for a busy key.
    const seen = started.made || this.#changes.isHeld(lockName(bucket, key)) ? undefined : this.#histories.read(bucket, key, query)
    seen?.catch(reportedElsewhere)
    let isWritten = false
    try {
      if (!(await started.head)) await write()
      isWritten = true
      const made = await this.#change(bucket, key, started, { seen, ...query }, decide)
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
      const made = await this.#change(bucket, key, await this.#start(bucket, key, tag, query, decide), query, decide)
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
      await this.#change(bucket, key, { pending }, query, async (now) => decide(now))
    } catch (error) {
      throw error instanceof ChangeRefusal ? error.refused : error
    }
  }

  /** Updates a version's record in the history. @returns false if the version does not exist. */
  async amend(bucket: Bucket, key: string, versionId: string, change: (version: Version) => Version): Promise<boolean> {
    // A full cluster admits this as it does a deletion: it adds no version, and a lock must be lifted before its version can be deleted.
    const pending = await this.#index.prepare(bucket, key, newTag(this.#context), 'delete', false)
    try {
      const made = await this.#change(bucket, key, { pending }, { id: versionId === 'null' ? undefined : versionId }, async (now) => {
        const version = versionId === 'null' ? now.nullVersion : now.named
        return version && { replace: change(version) }
      })
      return made !== undefined
    } catch (error) {
      throw error instanceof ChangeRefusal ? error.refused : error
    }
  }

  /**
   * Writes the pending entry of a change. If it can, it also makes the first attempt at the change, whose writes follow that entry.
   * @param writeHead writes the head of a new version. @throws like `BucketIndex.prepare`.
   */
  async #start(
    bucket: Bucket,
    key: string,
    tag: string,
    query: HistoryLookup,
    decide: Decide,
    writeHead?: (link: WriteLink) => Promise<unknown>,
  ): Promise<Started> {
    const prepare = (): Promise<PendingEntry> => this.#index.prepare(bucket, key, tag, writeHead ? 'put' : 'delete')
    // The changes of a busy key write their entries and heads while they wait for their turn.
    if (!this.#index.canFollow || this.#changes.isHeld(lockName(bucket, key))) return { pending: await prepare() }
    return this.#serialized(bucket, key, async () => {
      const now = await this.#firstLook(bucket, key, query)
      const isGuarded = now.version !== undefined || now.newest.length === 0
      const change = isGuarded ? await unless(this.#decide(bucket, key, now, query, decide), isChangeRefusal) : undefined
      if (!change) return { pending: await prepare() }
      const defer = change.remove && (await this.#deferral(bucket, key, change.remove, query))
      const entry = prepare()
      const followed = await this.#index.follow(bucket, { key, tag }, entry, async (first) => {
        let leader = first
        const next = (): WriteLink => (leader = { leader })
        const head = writeHead && unless(writeHead(next()), 'ECANCELED')
        const logged = defer && unless(defer(next()), 'ECANCELED')
        const applied = this.#apply(bucket, key, now, change, next())
        await allEnded([head, logged, applied])
        // A cancelled write has an unknown outcome if its leader has, so the leader's error comes first.
        const made = logged ? logged.then(() => applied) : applied
        made.catch(reportedElsewhere)
        return { head, made }
      })
      return { pending: await entry, ...followed }
    })
  }

  /**
   * Applies the change that `decide` returns, retrying after conflicts, and completes the pending entry. @throws ChangeRefusal with any
   * error from `decide`.
   */
  async #change(bucket: Bucket, key: string, started: Started, query: HistoryLookup, decide: Decide): Promise<Made | undefined> {
    const { pending } = started
    try {
      const made = (await started.made) ?? (await this.#serialized(bucket, key, () => this.#tryChange(bucket, key, query, decide)))
      // The pending entry stays until the key is queued, so that a crash in between is found.
      if (made?.changed?.replication) await this.#replication.enqueue(bucket, key, made.changed)
      if (made?.hasNotes) await this.#replication.enqueue(bucket, key)
      await this.#index.commit(bucket, pending, made?.outcome ?? { kind: 'unchanged' })
      return made
    } catch (error) {
      if (error instanceof ChangeRefusal) this.#index.complete(bucket, pending, { kind: 'unchanged' })
      else this.#index.reconcile(bucket, key, pending.tag).catch(logFailedRepair(this.#context))
      throw error
    }
  }

  async #tryChange(bucket: Bucket, key: string, query: HistoryLookup, decide: Decide): Promise<Made | undefined> {
    const deferred = new Set<string>()
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const now = await (attempt === 0 ? this.#firstLook(bucket, key, query) : this.#histories.read(bucket, key, query))
      const change = await this.#decide(bucket, key, now, query, decide)
      if (!change) return undefined
      if (change.remove && !deferred.has(change.remove.id)) await (await this.#deferral(bucket, key, change.remove, query))()
      if (change.remove) deferred.add(change.remove.id)
      const made = await this.#apply(bucket, key, now, change)
      if (made) return made
      if (attempt > 2) await sleep(this.#context.env.timers, this.#context.env.random.below(5 * attempt))
    }
    throw new ChangeRefusal(new S3Error('OperationAborted'))
  }

  #firstLook(bucket: Bucket, key: string, query: HistoryLookup): History | Promise<History> {
    return query.seen ?? ((query.onlyAdds && this.#histories.recall(bucket, key)) || this.#histories.read(bucket, key, query))
  }

  /** @throws ChangeRefusal. */
  async #decide(
    bucket: Bucket,
    key: string,
    now: History,
    { bypass = false, head }: HistoryLookup,
    decide: Decide,
  ): Promise<HistoryChange | undefined> {
    let change: HistoryChange | undefined
    try {
      change = await decide(now)
      checkRemoval(change?.remove?.lock, this.#context.env.clock.now(), bypass)
    } catch (refused) {
      throw new ChangeRefusal(refused)
    }
    if (change?.add) change.add.version.replication ??= this.#replication.initialState(bucket, key, head)
    return change
  }

  /** @returns undefined if the history has changed since it was read, or if the link's leader has failed. */
  async #apply(bucket: Bucket, key: string, now: History, change: HistoryChange, link?: WriteLink): Promise<Made | undefined> {
    const made = await changeHistory(this.#context, bucket.id, key, now, change, link)
    // After a removal, it is not known which versions are the newest.
    this.#histories.remember(bucket, key, change.remove ? undefined : made)
    if (!made) return undefined
    const version = HISTORY_BASE + made.version
    const entry = historyEntry(made)
    const outcome: Outcome = entry ? { kind: 'put', version, entry } : { kind: 'delete', version }
    return { added: made.added, changed: made.added ?? change.replace, hasNotes: Boolean(change.notes?.length), outcome }
  }

  /**
   * Returns the write that logs a version's data for garbage collection before the history drops it. Delete markers are logged too, so that
   * an empty history is removed.
   */
  async #deferral(bucket: Bucket, key: string, version: Version, { memory }: HistoryLookup): Promise<(link?: WriteLink) => Promise<void>> {
    const opened = version.marker ? undefined : await openHead(this.#context, headOf(bucket.id, key, version), key, chargedTo(memory))
    const owner = { bucketId: bucket.id, key, headTag: tagOf(version), uploadId: version.uploadId }
    return (link) => this.#gc.deferVersion(owner, opened ? removablePieces(opened) : [], link)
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

  #serialized<T>(bucket: Bucket, key: string, act: () => Promise<T>): Promise<T> {
    const name = lockName(bucket, key)
    return this.#changes.run(name, () => threadsOf(this.#context).inTurn(act, name))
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

class ChangeRefusal extends Error {
  readonly refused: unknown
  constructor(refused: unknown) {
    super('refused')
    this.refused = refused
  }
}
const isChangeRefusal = (error: unknown): boolean => error instanceof ChangeRefusal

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
