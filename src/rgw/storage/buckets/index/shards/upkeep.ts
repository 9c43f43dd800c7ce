// The background work on one bucket's shards: it splits large shards, sweeps old tombstones, merges small shards, and converts the hashed
// range. None of this changes what a listing returns, so any of it may be skipped, repeated or interrupted.
import { decodeNameAt, EMPTY_BYTES, equalBytes, forEachPair } from '../../../../../base/mod.ts'
import { Worker } from '../../../../../env/mod.ts'
import { isCode } from '../../../../common/errors.ts'
import { indexObjectName, sortable } from '../../layout.ts'
import { type Directory, includes, isFrozen, positionAfter, type Shard } from './directory.ts'
import type { Draft, ShardEditor } from './editor.ts'
import { sweepFormat2 } from './format-2.ts'
import { removeRetired, rewrite } from './rewrite.ts'
import { timeOf } from './values.ts'

/** On average, a shard is counted this often while it receives `shardEntriesMax` entries. */
const COUNTS_PER_FILL = 4
/** Neighbours are merged if together they are below this fraction of `shardEntriesMax`. */
const MERGE_FRACTION = 1 / 4
/** Without a directory, tombstones are swept after this many linger periods. */
const FORMAT_2_SWEEP_LINGERS = 50
/** How long the record of an abandoned change protects the data of its key from early garbage collection. */
const ABANDONED_MS = 24 * 3_600_000
const SWEPT_PER_WRITE = 500

/** Counts a shard's omap keys, but stops once there are more than `max`. */
async function count({ context, bucketId }: Directory, shard: Shard, max: number): Promise<number> {
  let found = 0
  for (let after: string | undefined; ; ) {
    const [{ bytes, more }] = await context.pools.index.operateRead(indexObjectName(bucketId, shard.id), (op) =>
      op.omapGetPacked({ after, max: 1000 }),
    )
    let [lastFrom, lastTo] = [0, 0]
    found += forEachPair(bytes, (from, to) => {
      lastFrom = from
      lastTo = to
    })
    if (!more || found > max) return found
    after = decodeNameAt(bytes, lastFrom, lastTo)
  }
}

/** Removes a shard's old tombstones and abandoned changes. The floor then rejects every change that a removed tombstone may have rejected. */
async function sweep(directory: Directory, editor: ShardEditor, shard: Shard): Promise<{ removed: number; hasMore: boolean }> {
  const { env, limits, pools } = directory.context
  const oid = indexObjectName(directory.bucketId, shard.id)
  const result = { removed: 0, hasMore: false }
  for (const [prefix, ageMs] of [
    ['d', limits.pendingStaleMs],
    ['x', ABANDONED_MS],
  ] as const) {
    for (let after: string | undefined = prefix; after !== undefined; ) {
      const range: { prefix: string; after: string; max: number } = { prefix, after, max: SWEPT_PER_WRITE }
      const [xattrs, { entries, more }] = await pools.index.operateRead(oid, (op) => op.getXattrs().omapGet(range))
      if (isFrozen(shard, xattrs)) return { ...result, hasMore: true }
      after = more ? entries.at(-1)?.[0] : undefined
      const old = entries.filter(([, value]) => env.clock.now() - timeOf(value) >= ageMs)
      result.hasMore ||= prefix === 'd' && old.length < entries.length
      if (old.length === 0) continue
      let isUnchanged = false
      const apply = (draft: Draft): void => {
        isUnchanged = old.every(([name, value]) => equalBytes(value, draft.rows.get(name) ?? EMPTY_BYTES))
        if (!isUnchanged) return
        for (const [name] of old) draft.rows.delete(name)
        // The clock of an older change's gateway may be ahead by half of `pendingStaleMs`.
        draft.floor = sortable(Math.max(Number(draft.floor) + 1, ...old.map(([, value]) => timeOf(value) + limits.pendingStaleMs / 2)))
      }
      if ((await editor.edit(shard, oid, { names: old.map(([name]) => name), apply })) && isUnchanged) result.removed += old.length
      else result.hasMore = true
    }
  }
  return result
}

export class Upkeep {
  readonly #directory: Directory
  readonly #editor: ShardEditor
  /** The tasks that are waiting, by name. */
  readonly #tasks = new Map<string, () => Promise<void>>()
  /** Runs the tasks. */
  readonly #worker: Worker
  /** Queues a sweep when tombstones are old enough. */
  readonly #sweeper: Worker
  readonly #rewrites = new Map<string, Promise<void>>()
  #nextConversionMs = Number.NEGATIVE_INFINITY

  constructor(directory: Directory, editor: ShardEditor) {
    this.#editor = editor
    this.#directory = directory
    this.#worker = new Worker(directory.context.env, () => this.#run())
    this.#sweeper = new Worker(directory.context.env, () => void this.tidy())
  }

  get busy(): boolean {
    return !this.#worker.isIdle
  }

  /** The number of rows is not stored. Instead, each write may start a count, with a probability that grows with its size. */
  noteWrite(shard: Shard, entries: number): void {
    const { env, limits } = this.#directory.context
    if (shard.step > 0 || env.random.below(limits.shardEntriesMax) >= entries * COUNTS_PER_FILL) return
    this.#queue(shard.id, async () => {
      if (!includes(await this.#directory.get(), shard)) return
      await sweep(this.#directory, this.#editor, shard)
      if ((await count(this.#directory, shard, limits.shardEntriesMax)) > limits.shardEntriesMax) await this.rewrite([shard])
    })
  }

  noteTombstones(hasDirectory: boolean): void {
    const { limits } = this.#directory.context
    const delayMs = hasDirectory ? limits.pendingStaleMs : FORMAT_2_SWEEP_LINGERS * limits.completeLingerMs
    if (delayMs < 2 ** 31) this.#sweeper.wakeAfter(delayMs)
  }

  /** Sweeps all shards, and merges the shards that have become small. */
  tidy(): Promise<void> {
    this.#queue('tidy', async () => {
      const { shards, version } = await this.#directory.reload()
      const hasMore = version === undefined ? await sweepFormat2(this.#directory, shards[0] as Shard) : await this.#sweepAll()
      if (hasMore) this.noteTombstones(version !== undefined)
    })
    return this.idle()
  }

  async #sweepAll(): Promise<boolean> {
    const directory = this.#directory
    const small = directory.context.limits.shardEntriesMax * MERGE_FRACTION
    let [hasMore, hasShrunk] = [false, false]
    for (let low: string | undefined = ''; low !== undefined && !this.#worker.isStopped; ) {
      const list = await directory.get()
      const at = positionAfter(list, low)
      const [before, shard] = [list.shards[at - 1], list.shards[at] as Shard]
      low = list.shards[at + 1]?.low
      if (shard.step > 0) return true
      const swept = await sweep(directory, this.#editor, shard)
      hasMore ||= swept.hasMore
      const mayMerge = before && (hasShrunk || swept.removed > 0)
      const isMerged: boolean = !!mayMerge && (await count(directory, before, small)) + (await count(directory, shard, small)) <= small
      if (before && isMerged) await this.rewrite([before, shard])
      hasShrunk = isMerged || swept.removed > 0
    }
    await removeRetired(directory)
    return hasMore
  }

  /** Converts the hashed range, if the directory has one. After a failure, a later call continues. */
  convert(): void {
    const { env, limits } = this.#directory.context
    if (env.clock.monotonic() < this.#nextConversionMs) return
    this.#nextConversionMs = env.clock.monotonic() + limits.pendingStaleMs
    this.#queue('convert', async () => {
      for (let list = await this.#directory.reload(); list.version !== undefined && !this.#worker.isStopped; ) {
        const last = list.shards.at(-1) as Shard
        if (last.step === 0) {
          await removeRetired(this.#directory)
          this.#nextConversionMs = Number.POSITIVE_INFINITY
          return
        }
        await this.rewrite([last])
        list = await this.#directory.get()
        // The bucket is being removed.
        if (includes(list, last)) return
      }
    })
  }

  /** Returns this gateway's rewrite of a shard, if one is in progress. */
  rewriteOf(shard: Shard): Promise<void> | undefined {
    return this.#rewrites.get(shard.id)
  }
  rewrite(sources: readonly Shard[], isUrgent = false): Promise<void> {
    const running = sources.map((shard) => this.rewriteOf(shard)).find((one) => one !== undefined)
    if (running) return running
    const begun = rewrite(this.#directory, sources, isUrgent).finally(() => {
      for (const { id } of sources) this.#rewrites.delete(id)
    })
    for (const { id } of sources) this.#rewrites.set(id, begun)
    return begun
  }

  #queue(name: string, task: () => Promise<void>): void {
    if (this.#worker.isStopped) return
    this.#tasks.set(name, task)
    this.#worker.wake()
  }
  async #run(): Promise<void> {
    for (const [name, task] of this.#tasks) {
      this.#tasks.delete(name)
      await task().catch((error: unknown) => {
        // The shard was replaced, or the bucket was removed.
        if (isCode(error, 'ENOENT')) return
        const { context, bucketId } = this.#directory
        context.log.warn({ bucket: bucketId, err: String(error) }, 'cannot reorganise the bucket index; it remains usable')
      })
    }
  }

  idle(): Promise<void> {
    return this.#worker.finished()
  }

  /** Finishes the rewrite in progress, and starts no other. */
  async stop(): Promise<void> {
    this.#tasks.clear()
    await Promise.all([this.#sweeper.stop(), this.#worker.stop()])
  }
}
