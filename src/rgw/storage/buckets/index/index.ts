// The bucket index (docs/internals/s3.md). As in RGW, a two-phase update keeps it consistent with the heads:
//
// 1. Prepare: a pending entry (p KEY TAG) is made durable in the bucket's pending-entries object before the change is acknowledged.
// 2. The head is written or removed. This step commits the change. It follows step 1, except under a writer session (sessions.ts).
//    If one OSD holds both objects, the gateway sends both writes together, and the OSD keeps their order (`follow`).
// 3. Complete: the entry (k KEY) is written to its shard, and then the pending entry is removed. The client does not wait for this.
//    A listing reads the head of every pending key, so it never misses an acknowledged change.
//
// Completions can arrive out of order, from one gateway or from several (index/shards/write.ts).

import type { pb } from '../../../../../proto/mod.ts'
import { allEnded, SepiolaError } from '../../../../base/mod.ts'
import type { WriteLink } from '../../../../librados/contract/write-link.ts'
import { isCode, S3Error } from '../../../common/errors.ts'
import { EVEN_IF_FULL } from '../../../common/rados.ts'
import { type OnOthers, type Tally, threadsOf } from '../../../common/threads/mod.ts'
import { logFailedRepair, type StoreContext } from '../context.ts'
import { abandonedKey, type Bucket, EPOCH_XATTR, epochValue, type Head, pendingName, uploadKey } from '../layout.ts'
import { isRefusedForSpace } from '../space-pressure.ts'
import { EntryWriter } from './entries.ts'
import { type KeyState, readEntry } from './key-state.ts'
import {
  type AheadOfEntry,
  type PendingEntry,
  PendingWriter,
  type Probe,
  pendingEntries,
  VERSION_KIND,
  VersioningStartedError,
} from './pending.ts'
import { SessionRecovery } from './session-recovery.ts'
import { KnownSessions, type StoredSession } from './sessions.ts'
import { allObjects, type Directory } from './shards/directory.ts'
import { requireOwnProtocol } from './shards/format-2.ts'
import { Shards } from './shards/shards.ts'
import { timeValue } from './shards/values.ts'

export { type PendingEntry, pendingEntries, readEntry }

/** The result of an operation on a head. `unchanged` means that the operation did not take effect. */
export type Outcome =
  | { readonly kind: 'put'; readonly version: number; readonly entry: pb.RgwDirEntry.$Properties }
  | { readonly kind: 'delete'; readonly version: number }
  | { readonly kind: 'unchanged' }

/** A gateway's state for one bucket. */
interface OpenIndex {
  readonly pendings: PendingWriter
  readonly entries: EntryWriter
  readonly shards: Shards
  readonly sessions: KnownSessions
}

const BUCKETS_MAX = 4096
const COMPLETIONS_MAX = 50_000

/** The indexes of the buckets that this gateway has used recently. */
export class BucketIndex {
  readonly #context: StoreContext
  readonly #onLost: (bucket: Bucket, key: string, tag: string) => Promise<void>
  readonly #onRefused: (error: unknown) => void
  readonly #open = new Map<string, OpenIndex>()
  readonly #recovery: SessionRecovery
  readonly #unindexed: Tally
  readonly #flushOthers: OnOthers<[id: string, endsSession: boolean]>
  readonly #throwIfOthersGaveUp: OnOthers<[id: string, key: string, tag: string]>
  #isStopped = false

  /**
   * @param onLost called for an operation on versions that may have left a head behind, before its pending entry ends.
   * @param onRefused called when the cluster has no space for a pending entry.
   */
  constructor(
    context: StoreContext,
    onLost: (bucket: Bucket, key: string, tag: string) => Promise<void>,
    onRefused: (error: unknown) => void,
  ) {
    const threads = threadsOf(context)
    this.#unindexed = threads.tally('unindexed')
    this.#flushOthers = threads.onOthers('flush index', (id: string, endsSession: boolean) => this.#flush(id, endsSession))
    this.#throwIfOthersGaveUp = threads.onOthers('given up', (id: string, key: string, tag: string) => {
      const error = this.#open.get(id)?.pendings.whyGivenUp(key, tag)
      if (error) throw error
    })
    this.#onRefused = onRefused
    this.#context = context
    this.#onLost = onLost
    this.#recovery = new SessionRecovery(context, (bucket, key) => this.refresh(bucket, [key]))
  }

  /** False for a store that reads a snapshot or another cluster. It writes nothing that its caller has not asked for. */
  get repairs(): boolean {
    return this.#context.limits.pendingStaleMs !== Number.POSITIVE_INFINITY
  }

  #of({ id, ranged, shards: hashedShards }: Bucket): OpenIndex {
    let open = this.#open.get(id)
    if (!open) {
      if (this.#open.size >= BUCKETS_MAX) this.#forgetIdle()
      const [shards, sessions] = [new Shards(this.#context, id), new KnownSessions(this.#context, id)]
      const pendings = new PendingWriter(this.#context, id, sessions, this.#onRefused)
      open = { pendings, entries: new EntryWriter(this.#context, id, shards, pendings), shards, sessions }
      this.#open.set(id, open)
    }
    if (ranged && hashedShards > 0 && this.repairs && !this.#isStopped) open.shards.upkeep.convert()
    return open
  }
  #forgetIdle(): void {
    for (const [id, { pendings, entries, shards }] of this.#open) {
      if (pendings.busy || entries.waiting > 0 || shards.upkeep.busy) continue
      void shards.upkeep.stop()
      this.#open.delete(id)
    }
  }

  directoryOf(bucket: Bucket): Directory {
    return this.#of(bucket).shards.directory
  }

  /** Returns the names of the objects that hold a bucket's entries now, in key order. */
  async shardObjects(bucket: Bucket): Promise<string[]> {
    return allObjects(bucket.id, await this.directoryOf(bucket).reload())
  }

  /**
   * Writes a pending entry. Durable once resolved. Every call must be followed by `complete`.
   * @param kind `small` is a PUT that may call `runAhead`.
   * @throws FormatTooOld, synchronously; S3Error NoSuchBucket, SlowDown; VersioningStartedError if versioning was enabled after the bucket's record was read, or if
   * `followsRules` is set and the replication rules have changed since.
   */
  prepare(bucket: Bucket, key: string, tag: string, kind: 'small' | 'put' | 'delete', followsRules = true): Promise<PendingEntry> {
    if (!bucket.ranged) requireOwnProtocol(this.#context)
    const { pendings, entries } = this.#of(bucket)
    if (entries.waiting >= COMPLETIONS_MAX) return Promise.reject(new S3Error('SlowDown'))
    const isDeletion = kind === 'delete'
    if (bucket.versioning !== '')
      return pendings.prepare(key, tag, { kind: VERSION_KIND, isDeletion, epoch: followsRules ? bucket.replicationEpoch : undefined })
    return pendings.prepare(key, tag, { kind: isDeletion ? 'delete' : 'put', isDeletion, wantsSession: kind === 'small' && bucket.ranged })
  }

  /** Returns the fields with which a small PUT may write its head before its pending entry is durable, if a writer session allows that. */
  runAhead(bucket: Bucket, tag: string): AheadOfEntry | undefined {
    return this.#of(bucket).pendings.runAhead(tag)
  }

  /** Whether the writes of a change can `follow` its pending entry. */
  get canFollow(): boolean {
    return this.#context.pools.index.pipelinesLinks === true
  }

  /**
   * Starts the writes of a change as soon as its pending entry has been sent, so that all share a round trip and a sync. Call it directly
   * after `prepare`, and await the entry afterwards as usual.
   * @param write must link its writes to `leader`, and must not settle before they have. They fail with ECANCELED if the entry's first write
   * is refused, even if a second write succeeds.
   * @returns the result of `write`, or undefined if the entry has failed.
   * @internal
   */
  async follow<T>(
    bucket: Bucket,
    { key, tag }: Pick<PendingEntry, 'key' | 'tag'>,
    entry: Promise<PendingEntry>,
    write: (leader: WriteLink) => Promise<T>,
  ): Promise<T | undefined> {
    const writing = this.#of(bucket).pendings.whenSent(tag)?.then(write)
    await allEnded([entry, writing])
    try {
      await entry
    } catch (error) {
      const isRefused = error instanceof VersioningStartedError || error instanceof S3Error || isRefusedForSpace(error)
      // The entry may have been written despite the error, and then the change may have been made too.
      if (writing && !isRefused) this.reconcile(bucket, key, tag).catch(logFailedRepair(this.#context))
      return undefined
    }
    return writing
  }

  /** Makes sure that listings will find a head that has just been read. Returns undefined if that is known without a read. */
  confirm(bucket: Bucket, key: string, head: Head): Promise<void> | undefined {
    if (head.session === '' || !this.repairs) return undefined
    const { sessions, shards } = this.#of(bucket)
    if (sessions.covers(head)) return undefined
    return sessions.check(head).then((isCovered) => (isCovered ? undefined : shards.apply(bucket, [{ key }])))
  }

  /** Indexes what abandoned writer sessions have left. Concurrent calls share their pass over the data pool. @param given default: all such sessions. */
  recover(bucket: Bucket, given?: readonly StoredSession[]): Promise<void> {
    return this.#recovery.recover(bucket, given)
  }

  /** Makes gateways with a cached record of the bucket read its new replication rules before they write. */
  async rejectOlderEpochs({ id, replicationEpoch }: Bucket): Promise<void> {
    const value = epochValue(replicationEpoch)
    await this.#context.pools.index
      .operate(pendingName(id), (op) => op.assertExists().cmpXattr(EPOCH_XATTR, 'lt', value).setXattr(EPOCH_XATTR, value), EVEN_IF_FULL)
      .catch((error: unknown) => isCode(error, 'ECANCELED', 'ENOENT') || Promise.reject(error))
  }

  /**
   * Writes a pending entry for a change that does not touch a head. It must be completed as `unchanged`. @returns undefined if the bucket
   * is being removed.
   */
  announce(bucket: Bucket, key: string, tag: string): Promise<PendingEntry | undefined> {
    return this.#of(bucket)
      .pendings.prepare(key, tag, { kind: VERSION_KIND, isDeletion: true })
      .catch((error: unknown) => {
        if (error instanceof S3Error && error.code === 'NoSuchBucket') return undefined
        throw error
      })
  }

  /** Checks whether another process has changed the bucket since the previous probe. */
  probe(bucket: Bucket): Promise<Probe> {
    return this.#of(bucket).pendings.probe()
  }

  /** Queues the second phase; never fails. */
  complete(bucket: Bucket, pending: PendingEntry, outcome: Outcome): void {
    const { pendings, entries } = this.#of(bucket)
    const { key, tag, startedMs } = pending
    if (outcome.kind === 'unchanged') pendings.end(key, tag)
    else {
      const change = { key, startedMs, version: outcome.version, entry: outcome.kind === 'put' ? outcome.entry : undefined }
      entries.complete({ bucket, pending, change })
    }
  }

  /** Returns the error that kept this gateway from completing a pending entry. Such an entry may be reconciled before it is stale. */
  async whyGivenUp(bucket: Bucket, key: string, tag: string): Promise<unknown> {
    try {
      await this.#throwIfOthersGaveUp(bucket.id, key, tag)
      return this.#of(bucket).pendings.whyGivenUp(key, tag)
    } catch (error) {
      return error
    }
  }

  /** Whether another gateway, whose clock may be ahead, could soon treat the entry as abandoned. */
  isAging({ startedMs }: PendingEntry): boolean {
    return this.#context.env.clock.now() - startedMs > this.#context.limits.pendingStaleMs / 2
  }

  /**
   * Like `complete`, for a change that is about to be acknowledged. If the change took so long that its pending entry may have been removed,
   * returns a promise that resolves once the key is in the index.
   */
  commit(bucket: Bucket, pending: PendingEntry, outcome: Outcome): Promise<void> | undefined {
    this.complete(bucket, pending, outcome)
    if (outcome.kind === 'unchanged' || !this.isAging(pending)) return undefined
    return this.#of(bucket)
      .shards.apply(bucket, [{ key: pending.key }])
      .catch((cause: unknown) => {
        // The change has been made, so the error must not look like a refusal.
        throw new SepiolaError('ETIMEDOUT', `the change of '${pending.key}' took too long, and could not be indexed; try again`, { cause })
      })
  }

  /**
   * Rebuilds a key's index entry from its head, and then removes the pending entry `tag`. It is used when the outcome of one of this
   * gateway's operations is unknown or, with `abandoned`, when the gateway that started the operation seems to have exited.
   */
  async reconcile(bucket: Bucket, key: string, tag: string, { abandoned = false } = {}): Promise<void> {
    if (bucket.versioning !== '') await this.#onLost(bucket, key, tag)
    if (abandoned) await this.#of(bucket).shards.setTagged(bucket, abandonedKey(key, tag), timeValue(this.#context))
    await this.refresh(bucket, [key])
    const { pendings } = this.#of(bucket)
    pendings.noteChange()
    pendings.end(key, tag)
  }

  /** Writes the index entries of distinct keys again, from their heads and histories. */
  refresh(bucket: Bucket, keys: readonly string[]): Promise<void> {
    const changes = keys.map((key) => ({ key }))
    return this.#of(bucket).shards.apply(bucket, changes)
  }

  /**
   * Writes the index entries of keys from their heads and histories, in a bucket that no client can write to yet.
   * @param known the states that need not be read.
   */
  async build(bucket: Bucket, keys: readonly string[], known?: ReadonlyMap<string, KeyState>): Promise<void> {
    const startedMs = this.#context.env.clock.now()
    const found = await Promise.all(
      [...new Set(keys)].map(async (key) => ({ key, state: known?.get(key) ?? (await readEntry(this.#context, bucket, key)) })),
    )
    const changes = found.flatMap(({ key, state }) =>
      state?.entry ? [{ key, startedMs, version: state.version, entry: state.entry }] : [],
    )
    await this.#of(bucket).shards.apply(bucket, changes)
  }

  /** Lists a multipart upload or, without a record, unlists it. @returns false if the bucket no longer exists. */
  setUpload(bucket: Bucket, key: string, uploadId: string, record: Uint8Array | undefined): Promise<boolean> {
    return this.#of(bucket).shards.setTagged(bucket, uploadKey(key, uploadId), record)
  }

  /** Does the background work on a bucket's shards now: conversion, splits that are due, sweeps and merges. */
  tidy(bucket: Bucket): Promise<void> {
    return this.#of(bucket).shards.upkeep.tidy()
  }

  /** Returns about how many of a bucket's completions are queued in this gateway. */
  backlog({ id }: Bucket): number {
    return Math.max(this.#unindexed.get(id), this.#open.get(id)?.entries.waiting ?? 0)
  }

  /** Resolves once a bucket's queued completions are in the index, so that a listing has few heads to read. */
  async catchUp({ id }: Bucket): Promise<void> {
    await Promise.all([this.#unindexed.get(id) > 0 && this.#flushOthers(id, false), this.#flush(id, false)])
  }

  /** Like `catchUp`, but it also closes the writer sessions. @param bucket default: all buckets, on this thread only. */
  async flush(bucket?: Bucket): Promise<void> {
    const ids = bucket ? [bucket.id] : [...this.#open.keys()]
    await Promise.all([bucket && this.#flushOthers(bucket.id, true), ...ids.map((id) => this.#flush(id, true))])
  }

  async #flush(id: string, endsSession: boolean): Promise<void> {
    const open = this.#open.get(id)
    if (endsSession) open?.pendings.endSession()
    await open?.entries.flush()
    await open?.pendings.flush()
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#recovery.stop()
    await this.flush()
    for (const { pendings, entries } of this.#open.values()) {
      pendings.stop()
      entries.stop()
    }
    await Promise.all([...this.#open.values()].map(({ shards }) => shards.upkeep.stop()))
  }
}
