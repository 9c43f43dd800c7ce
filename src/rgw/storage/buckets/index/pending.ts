// The writer of a bucket's pending-entries object, whose omap lists every operation that may not be in the index yet. All shards share this
// object, so concurrent PUTs share one write. While one write is in flight, new entries are queued for the next.
//
// A stream of small PUTs also opens a writer session here (sessions.ts). While its lease lasts, a PUT may write its head without waiting for
// its entry. Only a write that passed the object's guards renews the lease, so the lease shows that the bucket exists and is unversioned. The
// session's record is removed once the entry of every such PUT is durable.

import { pb } from '../../../../../proto/mod.ts'
import type { WriteLink } from '../../../../librados/contract/write-link.ts'
import { isCode, S3Error } from '../../../common/errors.ts'
import { EVEN_IF_FULL } from '../../../common/rados.ts'
import { type Tally, type Threads, threadsOf } from '../../../common/threads/mod.ts'
import { newTag, type StoreContext } from '../context.ts'
import {
  CLOSED_XATTR,
  decodeRecord,
  EPOCH_XATTR,
  encodeRecord,
  epochValue,
  pendingKey,
  pendingName,
  SESSION_PREFIX,
  splitTagged,
} from '../layout.ts'
import { isRefusedForSpace } from '../space-pressure.ts'
import type { KnownSessions } from './sessions.ts'

/** A durable pending entry. The caller that prepared it must complete it. */
export interface PendingEntry {
  readonly key: string
  readonly tag: string
  readonly startedMs: number
}
export interface PendingOperation {
  readonly kind: string
  readonly isDeletion: boolean
  /** The epoch of the replication rules that the operation applies, if it depends on them. */
  readonly epoch?: number | undefined
  /** Whether the operation may call `runAhead`. */
  readonly wantsSession?: boolean
}
/** The fields of a head that is written before its pending entry is durable. */
export type AheadOfEntry = Pick<pb.RgwHead, 'session' | 'sequence'>

interface Session {
  readonly tag: string
  /** On the monotonic clock. */
  leaseEndMs: number
  /** The number of heads whose entries are not durable yet. */
  owed: number
  isEnded: boolean
}
interface QueuedPrepare {
  readonly pending: PendingEntry
  readonly operation: PendingOperation
  readonly sequence: number
  /** `none` after a head has run ahead and its entry was refused. The entry must then be written whatever the state of the bucket. */
  guard: 'unversioned' | 'versioned' | 'none'
  /** The session under which the head has run ahead. */
  session: Session | undefined
  /** Set if the operation's writes follow the entry's write, and may thus take effect before the entry is known to be durable. */
  onSent: ((link: WriteLink) => void) | undefined
  readonly resolve: (pending: PendingEntry) => void
  readonly reject: (error: unknown) => void
}

/** The state of a bucket's pending-entries object. */
export interface Probe {
  /** Whether another process may have changed the bucket since the previous probe. */
  readonly isChanged: boolean
  readonly hasPending: boolean
}

/** The `op` value of versioned operations. */
export const VERSION_KIND = 'version'
/** Versioning has been enabled on the bucket, or its replication rules have changed. The caller must read the bucket's record again. */
export class VersioningStartedError extends Error {}

const BATCH_MAX = 200
const WAITING_MAX = 10_000

type StoredPending = PendingEntry & Pick<pb.RgwPending, 'op' | 'gateway'>

export function decodePending([name, value]: readonly [string, Uint8Array]): StoredPending {
  const { startedMs, op, gateway } = decodeRecord(pb.RgwPending, value, 'a pending entry')
  return { ...splitTagged(name), startedMs, op, gateway }
}

/** Lists all pending entries in a range, in key order. */
export async function* pendingEntries(
  context: StoreContext,
  bucketId: string,
  range: { readonly prefix: string; readonly after: string } = { prefix: '', after: '' },
): AsyncGenerator<StoredPending> {
  const { prefix, after } = range
  const entries = context.pools.index.omapEntries(pendingName(bucketId), { prefix: `p${prefix}`, after: `p${after}`, pageSize: 1000 })
  for await (const entry of entries) yield decodePending(entry)
}

/** Counts queued and finished items, so that a caller can wait for all items that are queued now. */
export class Progress {
  #queued = 0
  #done = 0
  #waiting: { until: number; resolve: () => void }[] = []
  /** The unfinished items of all threads, by bucket ID. */
  readonly #unindexed: Tally | undefined
  readonly #bucketId: string
  constructor(threads: Threads, bucketId: string) {
    this.#unindexed = threads.shared && threads.tally('unindexed')
    this.#bucketId = bucketId
  }
  get awaited(): boolean {
    return this.#waiting.length > 0
  }
  get left(): number {
    return this.#queued - this.#done
  }
  add(): void {
    this.#queued++
    this.#unindexed?.add(1, this.#bucketId)
  }
  finish(count: number): void {
    this.#done += count
    this.#unindexed?.add(-count, this.#bucketId)
    while ((this.#waiting[0]?.until ?? Number.POSITIVE_INFINITY) <= this.#done) this.#waiting.shift()?.resolve()
  }
  all(): Promise<void> {
    if (this.left === 0) return Promise.resolve()
    return new Promise((resolve) => this.#waiting.push({ until: this.#queued, resolve }))
  }
}

/** Entries that are given up beyond this number wait until they are stale. */
const GIVEN_UP_MAX = 10_000

export class PendingWriter {
  readonly #givenUp = new Map<string, unknown>()
  readonly #context: StoreContext
  readonly #bucketId: string
  readonly #onRefused: (error: unknown) => void
  #prepares: QueuedPrepare[] = []
  #ended: string[] = []
  readonly #ends: Progress
  #flying = false
  #probes: ((probe: Promise<Probe>) => void)[] = []
  /** The object's version, from a probe until another process writes the object. While it is set, writes assert it. */
  #version: number | undefined
  /** The number of operations started. It grows while the bucket is being written. */
  begun = 0
  #timer: { cancel(): void } | undefined
  readonly #known: KnownSessions
  #session: Session | undefined
  /** The operations that want a session and whose entries are not durable yet, by tag. */
  readonly #unwritten = new Map<string, QueuedPrepare>()
  /** When an operation last wanted a session. A lone PUT opens none. */
  #wantedMs = Number.NEGATIVE_INFINITY
  readonly #delays = new Set<{ cancel(): void }>()
  #isStopped = false

  constructor(context: StoreContext, bucketId: string, known: KnownSessions, onRefused: (error: unknown) => void) {
    this.#onRefused = onRefused
    this.#context = context
    this.#bucketId = bucketId
    this.#known = known
    this.#ends = new Progress(threadsOf(context), bucketId)
  }

  get busy(): boolean {
    return this.#flying || this.#prepares.length > 0 || this.#ends.left > 0 || this.#delays.size > 0
  }

  /** Durable once resolved. @throws S3Error NoSuchBucket, SlowDown; VersioningStartedError. */
  prepare(key: string, tag: string, operation: PendingOperation): Promise<PendingEntry> {
    if (this.#prepares.length >= WAITING_MAX) return Promise.reject(new S3Error('SlowDown'))
    const pending = { key, tag, startedMs: this.#context.env.clock.now() }
    const guard = operation.kind === VERSION_KIND ? 'versioned' : 'unversioned'
    return new Promise((resolve, reject) => {
      const queued: QueuedPrepare = {
        pending,
        operation,
        sequence: ++this.begun,
        guard,
        session: undefined,
        onSent: undefined,
        resolve,
        reject,
      }
      this.#prepares.push(queued)
      if (operation.wantsSession) this.#unwritten.set(tag, queued)
      this.#pump()
    })
  }

  /** Returns undefined if the head must wait for its entry, or if the entry is durable already. */
  runAhead(tag: string): AheadOfEntry | undefined {
    const [queued, session] = [this.#unwritten.get(tag), this.#session]
    if (!queued || !session || this.#context.env.clock.monotonic() >= session.leaseEndMs) return undefined
    queued.session = session
    session.owed++
    return { session: session.tag, sequence: queued.sequence }
  }

  /** Resolves when the write of an entry has been submitted. Returns undefined if the entry is not waiting to be sent. */
  whenSent(tag: string): Promise<WriteLink> | undefined {
    const queued = this.#prepares.findLast(({ pending }) => pending.tag === tag)
    return (
      queued &&
      new Promise((resolve) => {
        queued.onSent = resolve
      })
    )
  }

  /** Lets no further head run ahead, and removes the session's record as soon as it owes no entry. */
  endSession(): void {
    const session = this.#session
    if (!session) return
    this.#session = undefined
    session.isEnded = true
    if (session.owed === 0) this.#remove(SESSION_PREFIX + session.tag)
  }

  /** Returns the session that a write must record, and opens one for the second write in a short time. */
  #sessionFor(prepares: readonly QueuedPrepare[], nowMs: number): Session | undefined {
    if (!prepares.some(({ operation, guard }) => operation.wantsSession && guard === 'unversioned')) return undefined
    const { writerSessionMs, pendingStaleMs } = this.#context.limits
    // After a long pause, another gateway may have removed the session. Readers then trust its heads for good, so it must not return.
    if (nowMs - this.#wantedMs > pendingStaleMs / 8) this.endSession()
    if (!this.#session && nowMs - this.#wantedMs < writerSessionMs && !this.#isStopped) {
      const session = { tag: newTag(this.#context), leaseEndMs: Number.NEGATIVE_INFINITY, owed: 0, isEnded: false }
      this.#session = session
      this.#endWhenIdle(session)
    }
    this.#wantedMs = nowMs
    return this.#session
  }
  #endWhenIdle(session: Session): void {
    const { leaseEndMs } = session
    this.#delay(() => {
      if (session.isEnded) return
      if (session.leaseEndMs !== leaseEndMs) this.#endWhenIdle(session)
      else this.endSession()
    })
  }
  #delay(act: () => void): void {
    if (this.#isStopped) return
    const timer = this.#context.env.timers.after(this.#context.limits.writerSessionMs, () => {
      this.#delays.delete(timer)
      act()
    })
    this.#delays.add(timer)
  }

  /** Removes a pending entry. The index must already reflect the result of its operation. */
  end(key: string, tag: string): void {
    const name = pendingKey(key, tag)
    if (this.#givenUp.size > 0) this.#givenUp.delete(name)
    this.#remove(name)
  }
  /** Notes that an entry stays although its operation has ended. */
  giveUp(key: string, tag: string, error: unknown): void {
    this.#giveUp(pendingKey(key, tag), error)
  }
  #giveUp(name: string, error: unknown): void {
    if (this.#givenUp.size < GIVEN_UP_MAX) this.#givenUp.set(name, error)
  }
  /** Returns the error because of which this gateway has left an entry behind, if it has. */
  whyGivenUp(key: string, tag: string): unknown {
    return this.#givenUp.get(pendingKey(key, tag))
  }
  #remove(name: string): void {
    this.#ended.push(name)
    this.#ends.add()
    this.#pump()
  }

  /** Resolves once all entries that were passed to `end` have been removed. */
  flush(): Promise<void> {
    const flushed = this.#ends.all()
    this.#pump()
    return flushed
  }

  /** Reads the object between two writes, so that this gateway's writes are not mistaken for those of other processes. */
  probe(): Promise<Probe> {
    return new Promise((resolve) => {
      this.#probes.push(resolve)
      this.#pump()
    })
  }

  /** Makes the next probe report a change. */
  noteChange(): void {
    this.#version = undefined
  }

  async #probe(): Promise<Probe> {
    this.#flying = true
    try {
      const oid = pendingName(this.#bucketId)
      const [{ version }, { keys }] = await this.#context.pools.index.operateRead(oid, (op) => op.stat().omapGetKeys({ max: 1 }))
      const isChanged = version !== this.#version
      this.#version = version
      return { isChanged, hasPending: keys.length > 0 }
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
      return { isChanged: true, hasPending: false }
    } finally {
      this.#flying = false
      this.#pump()
    }
  }

  #pump(): void {
    if (this.#flying) return
    if (this.#probes.length > 0) {
      const waiting = this.#probes.splice(0)
      const probe = this.#probe()
      for (const resolve of waiting) resolve(probe)
    } else if (this.#prepares.length > 0 || (this.#ended.length > 0 && (this.#ends.awaited || this.#ended.length >= BATCH_MAX))) {
      // Wait for the rest of this event loop turn. Requests arrive in bursts, because the previous responses left in a burst.
      this.#flying = true
      this.#context.env.timers.soon(() => void this.#send())
    } else if (this.#ended.length > 0) {
      this.#timer ??= this.#context.env.timers.after(this.#context.limits.completeLingerMs, () => {
        this.#timer = undefined
        if (!this.#flying && this.#ended.length > 0) void this.#send()
      })
    }
  }

  async #send(): Promise<void> {
    this.#flying = true
    this.#timer?.cancel()
    this.#timer = undefined
    let prepares = this.#takeBatch()
    const ended = this.#ended.splice(0, BATCH_MAX)
    const sentMs = this.#context.env.clock.monotonic()
    const session = this.#sessionFor(prepares, sentMs)
    const link = prepares.some(({ onSent }) => onSent) ? {} : undefined
    if (link) for (const { onSent } of prepares) onSent?.(link)
    try {
      try {
        await this.#write(prepares, ended, session, { link })
        if (session) {
          session.leaseEndMs = sentMs + this.#context.limits.writerSessionMs
          this.#known.note(session.tag, (prepares.at(-1) as QueuedPrepare).sequence)
        }
      } catch (error) {
        this.endSession()
        if (!isRefusedForSpace(error)) throw error
        prepares = this.#refuseForSpace(prepares, error)
        if (prepares.length + ended.length > 0) await this.#write(prepares, ended, undefined, EVEN_IF_FULL)
      }
      for (const one of prepares) this.#accept(one)
      for (const name of ended) if (name.startsWith(SESSION_PREFIX)) this.#known.note(name.slice(SESSION_PREFIX.length))
    } catch (error) {
      if (isCode(error, 'ECANCELED')) this.#guardFailed(prepares, ended.splice(0))
      else if (isCode(error, 'ENOENT')) this.#bucketRemoved(prepares, error)
      else this.#recover(prepares, ended, error)
    } finally {
      this.#flying = false
      this.#ends.finish(ended.length)
      this.#pump()
    }
  }

  /** One write has one guard, so a batch ends at the first entry that needs another. */
  #takeBatch(): QueuedPrepare[] {
    const [first] = this.#prepares
    const others = this.#prepares.findIndex(({ guard, operation }) => guard !== first?.guard || operation.epoch !== first.operation.epoch)
    return this.#prepares.splice(0, others < 0 ? BATCH_MAX : Math.min(others, BATCH_MAX))
  }

  /** A full cluster rejects new objects. @returns the entries that it still accepts: deletions, and heads that have run ahead. */
  #refuseForSpace(prepares: readonly QueuedPrepare[], error: unknown): QueuedPrepare[] {
    this.#onRefused(error)
    const isAccepted = (one: QueuedPrepare): boolean => one.operation.isDeletion || one.session !== undefined
    for (const one of prepares) if (!isAccepted(one)) this.#refuse(one, error)
    return prepares.filter(isAccepted)
  }
  #guardFailed(prepares: readonly QueuedPrepare[], ended: readonly string[]): void {
    for (const one of prepares) if (!one.session) this.#refuse(one, new VersioningStartedError())
    this.#insist(prepares.filter((one) => one.session))
    this.#ended.unshift(...ended)
  }
  #bucketRemoved(prepares: readonly QueuedPrepare[], cause: unknown): void {
    for (const one of prepares) this.#refuse(one, new S3Error('NoSuchBucket', undefined, {}, { cause }))
  }

  #accept({ pending, session, resolve }: QueuedPrepare): void {
    this.#unwritten.delete(pending.tag)
    if (session && --session.owed === 0 && session.isEnded) this.#remove(SESSION_PREFIX + session.tag)
    resolve(pending)
  }
  #refuse({ pending, reject }: QueuedPrepare, error: unknown): void {
    this.#unwritten.delete(pending.tag)
    reject(error)
  }
  /** Queues the entries of heads that have run ahead again. */
  #insist(prepares: readonly QueuedPrepare[]): void {
    for (const one of prepares) one.guard = 'none'
    this.#prepares.unshift(...prepares)
    this.#pump()
  }

  /** Handles a write whose outcome is unknown. */
  #recover(prepares: readonly QueuedPrepare[], ended: readonly string[], error: unknown): void {
    for (const one of prepares) {
      this.#refuse(one, error)
      // The entry may have been written despite the error, and its operation will not run.
      if (!one.session && !one.onSent) this.end(one.pending.key, one.pending.tag)
    }
    // A session that stays open costs a pass over the data pool, so its writes are repeated.
    const [owed, sessions] = [prepares.filter((one) => one.session), ended.filter((name) => name.startsWith(SESSION_PREFIX))]
    if (owed.length + sessions.length > 0) {
      this.#delay(() => {
        this.#insist(owed)
        for (const name of sessions) this.#remove(name)
      })
    }
    for (const name of ended) if (!name.startsWith(SESSION_PREFIX)) this.#giveUp(name, error)
    // The entries remain. Listings read their heads, and remove the entries once they are stale.
    if (ended.length > sessions.length)
      this.#context.log.warn(
        { bucket: this.#bucketId, entries: ended.length, err: String(error) },
        'bucket index update failed; the entries remain pending',
      )
  }

  #write(
    prepares: readonly QueuedPrepare[],
    ended: readonly string[],
    session: Session | undefined,
    options: Partial<typeof EVEN_IF_FULL> & { readonly link?: WriteLink | undefined },
  ): Promise<unknown> {
    const expected = this.#version
    const [first] = prepares
    const gateway = this.#context.roster?.self
    const set = prepares.map(({ pending: { key, tag, startedMs }, operation }): [string, Uint8Array] => [
      pendingKey(key, tag),
      encodeRecord(pb.RgwPending, { op: operation.kind, startedMs, gateway }),
    ])
    if (session) {
      const { env, limits } = this.#context
      const record = {
        renewedMs: env.clock.now(),
        leaseMs: limits.writerSessionMs,
        covered: (prepares.at(-1) as QueuedPrepare).sequence,
        gateway,
      }
      set.push([SESSION_PREFIX + session.tag, encodeRecord(pb.RgwWriterSession, record)])
    }
    const written = this.#context.pools.index.operate(
      pendingName(this.#bucketId),
      (op) => {
        op.assertExists()
        if (expected !== undefined) op.assertVersion(expected)
        if (first?.guard === 'unversioned') op.cmpXattr(CLOSED_XATTR, 'eq', '')
        if (first?.operation.epoch !== undefined) op.cmpXattr(EPOCH_XATTR, 'lt', epochValue(first.operation.epoch + 1))
        if (ended.length > 0) op.omapRmKeys(ended)
        if (set.length > 0) op.omapSet(set)
      },
      options,
    )
    if (expected === undefined) return written
    return written.then(
      ({ version }) => {
        if (this.#version !== undefined) this.#version = version
      },
      (error: unknown) => {
        if (!isRefusedForSpace(error)) this.#version = undefined
        if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
        return this.#write(prepares, ended, session, { ...options, link: undefined })
      },
    )
  }

  stop(): void {
    this.#isStopped = true
    for (const timer of this.#delays) timer.cancel()
    this.#delays.clear()
    this.#timer?.cancel()
    this.#timer = undefined
  }
}
