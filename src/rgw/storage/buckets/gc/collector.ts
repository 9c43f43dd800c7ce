// Garbage collection: removes stripes that no head refers to, including the stripes of failed uploads.
//
// A log entry is written before its stripes are written, or before the head that refers to them is replaced, so no data is ever leaked.
// When an entry is due, the collector claims it, checks whether the stripes are in use, and removes them if they are not. An unnecessary
// entry is therefore harmless. Stripes that copies share stay until their last piece is collected (references.ts).
// Entries are omap keys of the form TIME_TAG in a few log objects.

import { pb } from '../../../../../proto/mod.ts'
import { forEachLimit, isInterruption, logFailure, logUnless, reportedElsewhere } from '../../../../base/mod.ts'
import { Worker } from '../../../../env/mod.ts'
import type { WriteLink } from '../../../../librados/contract/write-link.ts'
import { isCode } from '../../../common/errors.ts'
import { EVEN_IF_FULL, objectExists, type WriteOp } from '../../../common/rados.ts'
import { threadsOf } from '../../../common/threads/mod.ts'
import { newTag, type StoreContext } from '../context.ts'
import { type OpenedObject, openHead, tagValue } from '../heads.ts'
import { headOf, namedIn, readHistory } from '../history.ts'
import {
  decodeRecord,
  encodeRecord,
  headName,
  historyName,
  isCopied,
  type Piece,
  partKey,
  stripeOf,
  stripesOf,
  TAG_XATTR,
  uploadName,
  versionHeadName,
} from '../layout.ts'
import { SpacePressure } from '../space-pressure.ts'
import { tookTooLong } from './commit-deadline.ts'
import { collectEarly, type GcLogEntry } from './early.ts'
import { Readers } from './readers.ts'
import { dropReference, type GcOwner } from './references.ts'
import { UnreadGarbage } from './unread.ts'

const SHARDS = 8
const PIECES_PER_ENTRY = 500
const CLAIM_MS = 10 * 60_000
const PIECES_AT_A_TIME = 4
const REMOVALS_AT_A_TIME = 8

/** A logged lease on stripes that are being written. */
export interface Intent {
  name: string
  readonly shard: string
  readonly value: Uint8Array
  dueMs: number
}

const shardNames = Array.from({ length: SHARDS }, (_, n) => `gc.${n}`)
const entryName = (dueMs: number, tag: string): string => `${String(Math.round(dueMs)).padStart(16, '0')}_${tag}`
const dueOf = (name: string): number => Number(name.slice(0, 16))
const decodeEntry = (value: Uint8Array): pb.RgwGcEntry => decodeRecord(pb.RgwGcEntry, value, 'a garbage collection entry')

/** Divides pieces into the lists of separate log entries. */
export const inEntries = (pieces: readonly Piece[]): Piece[][] =>
  Array.from({ length: Math.ceil(pieces.length / PIECES_PER_ENTRY) }, (_, n) =>
    pieces.slice(n * PIECES_PER_ENTRY, (n + 1) * PIECES_PER_ENTRY),
  )

interface QueuedWrite {
  readonly add: (op: WriteOp) => void
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
}
/** Batches writes to one log object. While one operation is in flight, new writes are queued for the next. */
class SharedWriter {
  readonly #context: StoreContext
  readonly #oid: string
  #waiting: QueuedWrite[] = []
  #flying = false
  constructor(context: StoreContext, oid: string) {
    this.#context = context
    this.#oid = oid
  }
  write(add: (op: WriteOp) => void): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ add, resolve, reject })
      if (!this.#flying) void this.#send()
    })
  }
  async #send(): Promise<void> {
    this.#flying = true
    while (this.#waiting.length > 0) {
      const batch = this.#waiting.splice(0, 100)
      try {
        await this.#context.pools.gc.operate(
          this.#oid,
          (op) => {
            for (const { add } of batch) add(op)
          },
          EVEN_IF_FULL,
        )
        for (const { resolve } of batch) resolve()
      } catch (error) {
        for (const { reject } of batch) reject(error)
      }
    }
    this.#flying = false
  }
}

export class GarbageCollector {
  readonly pressure: SpacePressure
  /** @internal */
  readonly readers: Readers
  /** The number of times that this gateway has logged garbage. */
  deferrals = 0
  readonly #context: StoreContext
  readonly #writers = new Map(shardNames.map((name) => [name, undefined as SharedWriter | undefined]))
  readonly #worker: Worker
  /** The current call of `process`, which administrators can make too. */
  #running: Promise<void> | undefined
  #unread: UnreadGarbage | undefined
  #leases = 0
  readonly #noteGarbage: () => void

  constructor(context: StoreContext) {
    this.#noteGarbage = threadsOf(context).toFirst('garbage', () => {
      this.deferrals++
      this.pressure.noteGarbage()
      this.#unread?.noteGarbage()
    })
    this.#context = context
    this.readers = new Readers(context.env.timers, threadsOf(context))
    this.pressure = new SpacePressure(context, () => collectEarly(context, this))
    const failed = logFailure(context.log, 'cannot collect garbage', isInterruption)
    this.#worker = new Worker(context.env, async () => void (await this.process()), failed)
  }

  start(): void {
    this.#worker.repeat(this.#context.limits.gcPeriodMs)
  }
  /** @internal From now on, removes garbage before it is due if nobody reads it. That includes what an earlier process has left. */
  collectUnread(isOnlyReader: () => Promise<boolean>): void {
    if (this.#worker.isStopped) return
    this.#unread ??= new UnreadGarbage(this.#context, this, this.readers, isOnlyReader)
    this.#unread.noteGarbage()
  }
  async stop(): Promise<void> {
    await Promise.all([this.#worker.stop(), this.pressure.stop(), this.#unread?.stop()])
    await this.#running?.catch(reportedElsewhere)
  }

  #writer(shard: string): SharedWriter {
    let writer = this.#writers.get(shard)
    if (!writer) {
      writer = new SharedWriter(this.#context, shard)
      this.#writers.set(shard, writer)
    }
    return writer
  }
  #pickShard(): string {
    return shardNames[this.#context.env.random.below(SHARDS)] as string
  }

  /** Logs pieces before their stripes or references are written. Durable once resolved. */
  async intend(owner: GcOwner, ...pieces: Piece[]): Promise<Intent> {
    const { env, limits } = this.#context
    const dueMs = env.clock.now() + limits.intentLeaseMs
    const value = encodeRecord(pb.RgwGcEntry, { ...owner, pieces, gateway: this.#context.roster?.self })
    const intent: Intent = { name: entryName(dueMs, newTag(this.#context)), shard: this.#pickShard(), value, dueMs }
    this.#leases++
    await this.#writer(intent.shard).write((op) => op.omapSet([[intent.name, value]]))
    return intent
  }

  /**
   * Renews the lease on the stripes if a third of it has passed, so that the collector does not remove them.
   * @throws S3Error SlowDown if the collector has already claimed them.
   */
  async renew(intent: Intent): Promise<void> {
    const { env, limits, pools } = this.#context
    const now = env.clock.now()
    if (intent.dueMs - now > (limits.intentLeaseMs * 2) / 3) return
    const dueMs = now + limits.intentLeaseMs
    const name = entryName(dueMs, newTag(this.#context))
    try {
      await pools.gc.operate(
        intent.shard,
        (op) =>
          op
            .omapCmp(intent.name, 'gt', '')
            .omapSet([[name, intent.value]])
            .omapRmKeys([intent.name]),
        EVEN_IF_FULL,
      )
    } catch (error) {
      if (isCode(error, 'ECANCELED', 'ENOENT')) throw tookTooLong()
      throw error
    }
    intent.name = name
    intent.dueMs = dueMs
  }

  /**
   * Removes the log entry once the stripes are referenced or deleted. A failure is harmless, because the collector checks leftover entries.
   */
  release(intent: Intent): void {
    this.#writer(intent.shard)
      .write((op) => op.omapRmKeys([intent.name]))
      .catch(logFailure(this.#context.log, 'cannot remove an entry of the garbage collection log', 'ENOENT', isInterruption))
    this.#leases--
  }

  /** Whether an upload of this gateway is in progress, or has ended with an unknown outcome. */
  get hasLeases(): boolean {
    return this.#leases > 0
  }

  /** Logs pieces for removal after the grace period. Call it before they become unreferenced. Durable once resolved. */
  async defer(owner: GcOwner, pieces: readonly Piece[]): Promise<void> {
    const dueMs = this.#context.env.clock.now() + this.#context.limits.gcWaitMs
    const writes: Promise<void>[] = []
    for (const some of inEntries(pieces)) {
      const value = encodeRecord(pb.RgwGcEntry, { ...owner, pieces: some, garbage: true })
      const name = entryName(dueMs, newTag(this.#context))
      writes.push(this.#writer(this.#pickShard()).write((op) => op.omapSet([[name, value]])))
    }
    await Promise.all(writes)
    this.#noteGarbage()
  }

  /**
   * Logs a version's head and pieces for removal. Call it before the history drops the version, or if the history may never have included
   * it.
   */
  async deferVersion(owner: GcOwner & { readonly headTag: string }, pieces: readonly Piece[], link?: WriteLink): Promise<void> {
    const dueMs = this.#context.env.clock.now() + this.#context.limits.gcWaitMs
    const value = encodeRecord(pb.RgwGcEntry, { ...owner, pieces: [...pieces], garbage: true, version: true })
    const shard = this.#pickShard()
    const add = (op: WriteOp): WriteOp => op.omapSet([[entryName(dueMs, newTag(this.#context)), value]])
    // A linked write is submitted before this call returns, so that its follower can be submitted next.
    await (link ? this.#context.pools.gc.operate(shard, add, { ...EVEN_IF_FULL, link }) : this.#writer(shard).write(add))
    this.#noteGarbage()
  }

  /** Removes the stripes or references of a failed upload, and then its log entry. Never rejects: the collector removes what is left. */
  async discard(bucketId: string, pieces: Piece | readonly Piece[], intent: Intent): Promise<void> {
    try {
      // Nothing has seen the upload's own stripes, so they cannot be shared.
      for (const piece of [pieces].flat()) await (isCopied(bucketId, piece) ? this.#free(bucketId, piece) : this.#remove(bucketId, piece))
      this.release(intent)
    } catch (error) {
      logUnless(error, this.#context.log, 'cannot remove the data of a failed upload', isInterruption)
    }
  }

  /** Processes the entries that are due at `nowMs`, unless this gateway still reads their data. @returns the number of stripes removed. */
  async process(nowMs = this.#context.env.clock.now()): Promise<number> {
    if (this.#running) {
      await this.#running
      return 0
    }
    let removed = 0
    const round = async (): Promise<void> => {
      for (const shard of shardNames) removed += await this.#processShard(shard, nowMs)
    }
    this.#running = round()
    try {
      await this.#running
    } finally {
      this.#running = undefined
    }
    if (removed > 0) this.#context.log.info({ stripes: removed }, 'garbage collected')
    return removed
  }

  /** Lists the whole log, each shard in time order. Ends early if the collector is stopped. */
  async *entries(): AsyncGenerator<GcLogEntry> {
    for (const shard of shardNames) {
      try {
        for await (const [name, value] of this.#context.pools.gc.omapEntries(shard, { pageSize: 100 })) {
          if (this.#worker.isStopped) return
          yield { shard, name, value, dueMs: dueOf(name), entry: decodeEntry(value) }
        }
      } catch (error) {
        if (!isCode(error, 'ENOENT')) throw error
      }
    }
  }

  /** Removes an entry and the pieces that are not in use. @returns the number of stripes removed. @throws UnrepairedLoss. */
  take({ shard, name, value }: GcLogEntry): Promise<number> {
    return this.#processEntry(shard, name, value, this.#context.env.clock.now())
  }

  async #processShard(shard: string, nowMs: number): Promise<number> {
    const { gc } = this.#context.pools
    let removed = 0
    let after: string | undefined
    while (!this.#worker.isStopped) {
      let page: Awaited<ReturnType<typeof gc.omapGet>>
      try {
        page = await gc.omapGet(shard, { after, max: 100 })
      } catch (error) {
        if (isCode(error, 'ENOENT')) return removed
        throw error
      }
      for (const [name, value] of page.entries) {
        if (dueOf(name) > nowMs || this.#worker.isStopped) return removed
        after = name
        const entry = decodeEntry(value)
        if (entry.garbage && (await this.readers.isRead(entry))) continue
        removed += await this.#processEntry(shard, name, value, nowMs)
      }
      if (!page.more) return removed
    }
    return removed
  }

  async #processEntry(shard: string, name: string, value: Uint8Array, nowMs: number): Promise<number> {
    const { gc } = this.#context.pools
    const claimed = entryName(nowMs + CLAIM_MS, newTag(this.#context))
    try {
      await gc.operate(
        shard,
        (op) =>
          op
            .omapCmp(name, 'eq', value)
            .omapSet([[claimed, value]])
            .omapRmKeys([name]),
        EVEN_IF_FULL,
      )
    } catch (error) {
      if (isCode(error, 'ECANCELED')) return 0
      throw error
    }
    const entry = decodeEntry(value)
    let removed = 0
    const inUse = await this.inUse(entry)
    await forEachLimit(entry.pieces, PIECES_AT_A_TIME, async (piece) => {
      const count = inUse(piece) ? 0 : await this.#free(entry.bucketId, piece)
      removed += count
    })
    if (entry.version && !inUse({ tag: entry.headTag })) await removeVersionHead(this.#context, entry)
    await gc.omapRmKeys(shard, [claimed])
    return removed
  }

  /** Returns a test for whether a piece of the entry is still referenced. */
  async inUse(entry: pb.RgwGcEntry): Promise<(piece: Piece) => boolean> {
    const held = new Set<string>()
    if (entry.uploadId !== '') {
      // The upload is read first, because its record is removed only after its head has been written.
      try {
        const names = (entry.pieces ?? []).map(({ number }) => partKey(number ?? 0))
        const parts = await this.#context.pools.nonEc.omapGetByKeys(uploadName(entry.bucketId, entry.key, entry.uploadId), names)
        for (const bytes of parts.values()) held.add(decodeRecord(pb.RgwPart, bytes, 'a part').tag)
      } catch (error) {
        if (!isCode(error, 'ENOENT')) throw error
      }
    }
    const head = await referringHead(this.#context, entry)
    if (entry.version && head?.head.tag === entry.headTag) return () => true
    for (const { tag } of head?.pieces ?? []) held.add(tag ?? '')
    return ({ tag }) => held.has(tag ?? '')
  }

  async #free(bucketId: string, piece: Piece): Promise<number> {
    return (await dropReference(this.#context, bucketId, piece, () => this.#remove(bucketId, piece))) ?? 0
  }

  async #remove(bucketId: string, piece: Piece): Promise<number> {
    const count = stripesOf(piece.size ?? 0, piece.stripeSize ?? 1)
    let removed = 0
    for (let at = 0; at < count; at += REMOVALS_AT_A_TIME) {
      const some = Array.from({ length: Math.min(REMOVALS_AT_A_TIME, count - at) }, (_, n) => at + n)
      await Promise.all(
        some.map(async (stripe) => {
          try {
            const data = await this.#context.pools.ofStripes(piece.pool)
            await data.remove(stripeOf(bucketId, piece, stripe))
            removed++
          } catch (error) {
            if (!isCode(error, 'ENOENT')) throw error
          }
        }),
      )
    }
    return removed
  }
}

/** Returns the head that may refer to an owner's pieces. If the key has a history, the head is looked up there by tag or upload ID. */
export async function referringHead(context: StoreContext, owner: GcOwner): Promise<OpenedObject | undefined> {
  const { bucketId, key, headTag = '', uploadId = '' } = owner
  const tokens = [headTag, uploadId].filter((token) => token !== '')
  for (let headless: string | undefined; ; ) {
    const named = await namedIn(context, bucketId, key, tokens)
    if (!named) return openHead(context, headName(bucketId, key), key)
    const id = named.get(headTag) ?? named.get(uploadId)
    if (id === undefined || id === headless) return undefined
    const version = (await readHistory(context, bucketId, key, { id }, 1))?.named
    const opened = version && (await openHead(context, headOf(bucketId, key, version), key))
    if (opened) return opened
    // The version was removed concurrently. The next read of the history shows that, unless the head is lost.
    headless = id
  }
}

/** Removes the head of a version that is not in its key's history. Also removes the history if it is empty. */
async function removeVersionHead(context: StoreContext, { bucketId, key, headTag }: pb.RgwGcEntry): Promise<void> {
  const { data, index } = context.pools
  await quietly(data.remove(versionHeadName(bucketId, key, headTag)))
  const oid = headName(bucketId, key)
  const first = await openHead(context, oid, key)
  if (first?.head.tag === headTag) {
    await quietly(data.operate(oid, (op) => op.assertExists().cmpXattr(TAG_XATTR, 'eq', tagValue(first.head)).remove()))
  }
  const history = await readHistory(context, bucketId, key, {}, 1)
  // While the pre-versioning object exists, removing the history would make that object visible again.
  if (!history?.version || history.newest.length > 0 || (await objectExists(data, oid))) return
  const { version } = history
  await quietly(index.operate(historyName(bucketId, key), (op) => op.assertExists().assertVersion(version).remove()))
}

/** Ignores the errors that a concurrent removal or change causes. */
async function quietly(removal: Promise<unknown>): Promise<void> {
  try {
    await removal
  } catch (error) {
    if (!isCode(error, 'ENOENT', 'ECANCELED', 'ERANGE', 'EOVERFLOW')) throw error
  }
}
