// Reads what a bucket stores. Like a listing, the result reflects every change that was acknowledged before the call.
//
// It adds the sums of the shards (../sums.ts), and corrects them for the pending keys. A shard without valid sums is counted, and gets them
// for the next reader.
import { compareUtf8, forEachLimit, SepiolaError, unless } from '../../../../base/mod.ts'
import { objectExists } from '../../../common/rados.ts'
import { logFailedRepair, type StoreContext } from '../context.ts'
import { type Bucket, CLOSED_XATTR, entryKey, hiddenKey, pendingName } from '../layout.ts'
import { addSums, NO_SUMS, type Sums, sealedSums, sumOver, sumsOfEntry, writeSealed } from '../sums.ts'
import type { BucketIndex } from './index.ts'
import { measured, readState } from './key-state.ts'
import { openKeys } from './list.ts'
import { includes, objectsOf, positionOf, type Shard } from './shards/directory.ts'
import { type IndexItem, releasePages } from './shards/item.ts'
import { readPage } from './shards/read.ts'
import { type Kind, sumsOfRecord, sumsOfRow } from './shards/values.ts'

export interface TotalsOptions {
  /** Lets the result lack the changes of this recent period, which saves reading their heads. */
  readonly maxAgeMs?: number | undefined
  readonly signal?: AbortSignal | undefined
}
export interface BucketTotals extends Sums {
  /** The numbers of rows and heads that had to be read. */
  readonly read: { readonly rows: number; readonly heads: number }
}

const SHARDS_AT_A_TIME = 8
const HEADS_AT_A_TIME = 16
/** A shard with more pending keys is counted, because one read cannot name them all. */
const PENDING_MAX = 20_000

/** @throws SepiolaError EIO if a part of the index is damaged or lost. */
export const readTotals = (context: StoreContext, index: BucketIndex, bucket: Bucket, options: TotalsOptions = {}): Promise<BucketTotals> =>
  context.pools.lostRecords.complete(bucket.id, () => new TotalsReader(context, index, bucket, options.signal).run(options.maxAgeMs))

class TotalsReader {
  readonly #context: StoreContext
  readonly #index: BucketIndex
  readonly #bucket: Bucket
  readonly #signal: AbortSignal | undefined
  readonly #read = { rows: 0, heads: 0 }
  #sums = NO_SUMS

  constructor(context: StoreContext, index: BucketIndex, bucket: Bucket, signal: AbortSignal | undefined) {
    this.#context = context
    this.#index = index
    this.#bucket = bucket
    this.#signal = signal
  }

  async run(maxAgeMs: number | undefined): Promise<BucketTotals> {
    const [index, bucket] = [this.#index, this.#bucket]
    await index.catchUp(bucket)
    const pending = [...(await openKeys(this.#context, index, bucket, { prefix: '', after: '' }, maxAgeMs))]
    // The directory is read second, so its shards have every change that was no longer pending, even if they are frozen by now.
    const list = await index.directoryOf(bucket).reload()
    const byShard = Map.groupBy(pending, (key) => positionOf(list, key))
    await forEachLimit(list.shards.entries(), SHARDS_AT_A_TIME, ([at, shard]) =>
      this.#addShard(shard, list.shards[at + 1]?.low, byShard.get(at) ?? []),
    )
    await this.#addKeys(pending)
    return { ...this.#sums, read: this.#read }
  }

  #add(sums: Sums): void {
    this.#sums = addSums(this.#sums, sums)
  }

  /** Adds a shard, except for its pending keys. */
  async #addShard(shard: Shard, high: string | undefined, pending: readonly string[]): Promise<void> {
    const context = this.#context
    const oid = objectsOf(this.#bucket.id, shard)[0] as string
    const names = pending.slice(0, PENDING_MAX).flatMap((key) => [entryKey(key), hiddenKey(key)])
    const reading = context.pools.index.operateRead(oid, (op) => op.stat().getXattrs().omapGetByKeys(names))
    const [stat, xattrs, rows] = (await unless(reading, 'ENOENT')) ?? []
    if (!stat) await this.#refuseIfLost(shard, oid)
    const sealed = stat && xattrs && sealedSums(stat, xattrs)
    const ofPending = sumOver(names, (name) => sumsOfRow(shard, name, rows?.get(name)))
    if (sealed?.unmeasured === ofPending.unmeasured && pending.length <= PENDING_MAX) return this.#add(addSums(sealed, ofPending, -1))

    const { all, unmeasured } = await this.#count(shard.low, high, new Set(pending))
    // If the shard has been replaced, some rows may be those of its successors.
    const mayWrite = stat && shard.step === 0 && this.#index.repairs && (await this.#isCurrent(shard))
    if (mayWrite) {
      const sealing = writeSealed(context, oid, all, (op) => op.assertExists().assertVersion(stat.version))
      await unless(sealing, 'ERANGE', 'EOVERFLOW').catch(logFailedRepair(context))
    }
    await this.#addKeys(unmeasured)
    if (mayWrite) await this.#index.refresh(this.#bucket, unmeasured).catch(logFailedRepair(context))
  }

  async #isCurrent(shard: Shard): Promise<boolean> {
    return includes(await this.#index.directoryOf(this.#bucket).reload(), shard)
  }

  /** A shard may be missing only because it was replaced, or because its bucket is being removed. */
  async #refuseIfLost(shard: Shard, oid: string): Promise<void> {
    const { id, name } = this.#bucket
    if ((await this.#isCurrent(shard)) && (await objectExists(this.#context.pools.index, pendingName(id))))
      throw new SepiolaError(
        'EIO',
        `the index of bucket '${name}' lacks the object ${oid}; run 'sepiola bucket check --check-objects --fix'`,
      )
  }

  /** Adds the rows of a range, except for the pending keys and the keys that it returns. @returns also the sums of all rows. */
  async #count(low: string, high: string | undefined, pending: ReadonlySet<string>): Promise<{ all: Sums; unmeasured: string[] }> {
    let all = NO_SUMS
    const unmeasured = new Set<string>()
    for await (const [kind, items] of this.#pages(low, high)) {
      for (const { key, value } of items) {
        const sums = sumsOfRecord(kind, value)
        all = addSums(all, sums)
        if (kind !== 'm' && pending.has(key)) continue
        if (sums.unmeasured > 0) unmeasured.add(key)
        else this.#add(sums)
      }
    }
    return { all, unmeasured: [...unmeasured] }
  }

  /** Reads a range of keys, even if its shard is replaced meanwhile. */
  async *#pages(low: string, high: string | undefined): AsyncGenerator<[Kind, IndexItem[]]> {
    const directory = this.#index.directoryOf(this.#bucket)
    const toHigh = (key: string): number => (high === undefined ? -1 : compareUtf8(key, high))
    for (const kind of ['ko', 'm'] as const) {
      for (let after: string | undefined = low; after !== undefined && toHigh(after) < 0; ) {
        this.#signal?.throwIfAborted()
        const { items, next } = await readPage(directory, { kind, prefix: '', after, max: 1000 })
        this.#read.rows += items.length
        // An entry has the same sums under either kind.
        yield [kind === 'ko' ? 'k' : kind, items.filter(({ key }) => toHigh(key) <= 0)]
        releasePages(items)
        after = next
      }
    }
  }

  /** Adds keys as their heads and histories describe them. */
  async #addKeys(keys: readonly string[]): Promise<void> {
    if (keys.length === 0) return
    const [context, { id, versioning }] = [this.#context, this.#bucket]
    // The caller's record may be from before versioning was enabled.
    const isVersioned =
      versioning !== '' || (await unless(context.pools.index.getXattrs(pendingName(id)), 'ENOENT'))?.has(CLOSED_XATTR) === true
    this.#read.heads += keys.length
    await forEachLimit(keys, HEADS_AT_A_TIME, async (key) => {
      this.#signal?.throwIfAborted()
      const state = await readState(context, id, key, isVersioned)
      this.#add(sumsOfEntry(await measured(context, id, key, state?.entry)))
    })
  }
}
