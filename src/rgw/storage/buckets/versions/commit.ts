// Commits the writes to versioned buckets (writes.ts). Each commits with one change of its key's history (../history.ts):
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

import type { pb } from '../../../../../proto/mod.ts'
import { allEnded, reportedElsewhere, unless } from '../../../../base/mod.ts'
import { NamedLocks, sleep } from '../../../../env/mod.ts'
import type { WriteLink } from '../../../../librados/contract/write-link.ts'
import { S3Error } from '../../../common/errors.ts'
import type { MemoryAccount } from '../../../common/memory-account.ts'
import { threadsOf } from '../../../common/threads/mod.ts'
import { logFailedRepair, newTag, type StoreContext } from '../context.ts'
import type { GarbageCollector } from '../gc/collector.ts'
import type { CommitDeadline } from '../gc/commit-deadline.ts'
import { chargedTo, openHead, removablePieces } from '../heads.ts'
import {
  changeHistory,
  HISTORY_BASE,
  type History,
  type HistoryChange,
  type HistoryQuery,
  headOf,
  historyEntry,
  tagOf,
  type Version,
  type WriteTerms,
} from '../history.ts'
import type { BucketIndex, Outcome, PendingEntry } from '../index/index.ts'
import type { Bucket, Head } from '../layout.ts'
import { checkRemoval } from '../locks.ts'
import { HistoryReader } from './history-reader.ts'

const ATTEMPTS = 50

interface HistoryLookup extends HistoryQuery {
  /** @internal Is charged for the manifest of a version that is removed. */
  readonly memory?: MemoryAccount | undefined
  /** A read of the key's history that began during this change. */
  readonly seen?: Promise<History> | undefined
  /** Whether to bypass governance mode. */
  readonly bypass?: boolean
  /** The head of the version that is added. */
  readonly head?: Head
  /** The deadline of that head and its data. */
  readonly deadline?: CommitDeadline
  /** Whether the change adds a version, and nothing else, whatever the history holds. It can then start from an outdated history. */
  readonly onlyAdds?: boolean
}
export type Decide = (now: History) => Promise<HistoryChange | undefined>
/** A change that a history has accepted. */
interface Made {
  readonly added: Version | undefined
  readonly changed: Version | undefined
  readonly hasNotes: boolean
  readonly outcome: Outcome
}
/** A durable pending entry, and the settled writes that have followed it. */
export interface Started {
  readonly pending: PendingEntry
  /** Resolves with undefined if the write was cancelled. */
  readonly head?: Promise<unknown> | undefined
  /** Resolves with undefined if the write was cancelled or has met a conflict. */
  readonly made?: Promise<Made | undefined>
}

/** The pending entries of a change, newest first. The oldest has the tag of the new head, by which that head is found after a crash. */
type Entries = [PendingEntry, ...PendingEntry[]]

/** Connects the changes of versions to replication. */
export interface ReplicationHooks {
  /** Returns the state of a new version, or undefined if no rule selects it. @param head undefined for a delete marker. */
  initialState(bucket: Bucket, key: string, head: Head | undefined): pb.RgwReplication.$Properties | undefined
  /** Returns the notes that make the destinations remove a delete marker too. */
  removalNotes(bucket: Bucket, key: string, marker: Version): HistoryChange['notes']
  /** Queues a key for the pending destinations of a version, or for all destinations. Durable once resolved. */
  enqueue(bucket: Bucket, key: string, version?: Version): Promise<void>
}

/** Carries the error of a change that was certainly not made. */
export class ChangeRefusal extends Error {
  readonly refused: unknown
  constructor(refused: unknown) {
    super('refused')
    this.refused = refused
  }
}
const isChangeRefusal = (error: unknown): boolean => error instanceof ChangeRefusal
const lockName = ({ id }: Bucket, key: string): string => `${id}_${key}`

export class HistoryCommits {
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
   * Writes the pending entry of a change. If it can, it also makes the first attempt at the change, whose writes follow that entry.
   * @param writeHead writes the head of a new version. @throws like `BucketIndex.prepare`.
   */
  async start(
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
        const applied = this.#apply(bucket, key, now, change, { link: next() })
        await allEnded([head, logged, applied])
        // A cancelled write has an unknown outcome if its leader has, so the leader's error comes first.
        const made = logged ? logged.then(() => applied) : applied
        made.catch(reportedElsewhere)
        return { head, made }
      })
      return { pending: await entry, ...followed }
    })
  }

  /** Reads the history for `HistoryLookup.seen`. A later change of it is detected. Returns undefined for a busy key, which is certain to change. */
  readAhead(bucket: Bucket, key: string, query: HistoryQuery): Promise<History> | undefined {
    return this.#changes.isHeld(lockName(bucket, key)) ? undefined : this.#histories.read(bucket, key, query)
  }

  /**
   * Applies the change that `decide` returns, retrying after conflicts, and completes the pending entry. @throws ChangeRefusal with any
   * error from `decide`.
   */
  async finish(bucket: Bucket, key: string, started: Started, query: HistoryLookup, decide: Decide): Promise<Made | undefined> {
    const entries: Entries = [started.pending]
    try {
      const made = (await started.made) ?? (await this.#serialized(bucket, key, () => this.#tryChange(bucket, key, entries, query, decide)))
      // The pending entry stays until the key is queued, so that a crash in between is found.
      if (made?.changed?.replication) await this.#replication.enqueue(bucket, key, made.changed)
      if (made?.hasNotes) await this.#replication.enqueue(bucket, key)
      for (const older of entries.splice(1)) this.#index.complete(bucket, older, { kind: 'unchanged' })
      await this.#index.commit(bucket, entries[0], made?.outcome ?? { kind: 'unchanged' })
      return made
    } catch (error) {
      for (const pending of entries) {
        if (error instanceof ChangeRefusal) this.#index.complete(bucket, pending, { kind: 'unchanged' })
        else this.#index.reconcile(bucket, key, pending.tag).catch(logFailedRepair(this.#context))
      }
      throw error
    }
  }

  async #tryChange(bucket: Bucket, key: string, entries: Entries, query: HistoryLookup, decide: Decide): Promise<Made | undefined> {
    const deferred = new Set<string>()
    // Another gateway may remove an aging entry, and listings would then miss the change.
    const mayWrite = (): boolean => !this.#index.isAging(entries[0])
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      try {
        query.deadline?.()
        if (!mayWrite()) {
          entries.unshift(await this.#index.prepare(bucket, key, newTag(this.#context), 'delete', false))
          deferred.clear()
        }
      } catch (refused) {
        throw new ChangeRefusal(refused)
      }
      const now = await (attempt === 0 ? this.#firstLook(bucket, key, query) : this.#histories.read(bucket, key, query))
      const change = await this.#decide(bucket, key, now, query, decide)
      if (!change) return undefined
      if (change.remove && !deferred.has(change.remove.id)) await (await this.#deferral(bucket, key, change.remove, query))()
      if (change.remove) deferred.add(change.remove.id)
      const made = await this.#apply(bucket, key, now, change, { mayWrite })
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

  /** @returns undefined if the history has changed since it was read, or if the terms have not been met. */
  async #apply(bucket: Bucket, key: string, now: History, change: HistoryChange, terms: WriteTerms): Promise<Made | undefined> {
    const made = await changeHistory(this.#context, bucket.id, key, now, change, terms)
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

  #serialized<T>(bucket: Bucket, key: string, act: () => Promise<T>): Promise<T> {
    const name = lockName(bucket, key)
    return this.#changes.run(name, () => threadsOf(this.#context).inTurn(act, name))
  }
}
