// The bucket index. As in RGW, a two-phase update keeps it consistent with the heads:
//
// 1. Prepare: a pending entry (p KEY TAG) is made durable in the bucket's pending-entries object before the head changes.
// 2. The head is written or removed. This step commits the change, and the head's RADOS version orders it.
// 3. Complete: the entry (k KEY) is written to its shard, and then the pending entry is removed. The client does not wait for this.
//    A listing reads the head of every pending key, so it never misses an acknowledged change.
//
// Completions can arrive out of order, from one gateway or from several. Their versions determine the latest (index-entries.ts).

import { pb } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import { isCode, S3Error } from '../common/errors.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import type { StoreContext } from './context.ts'
import { HISTORY_BASE, historyEntry, readHistory } from './history.ts'
import { type Change, EntryWriter, type ExtraKeys } from './index-entries.ts'
import { type PendingEntry, PendingWriter, type Probe, VERSION_KIND, WAITING_MAX } from './index-pending.ts'
import {
  abandonedKey,
  type Bucket,
  decodeRecord,
  EPOCH_XATTR,
  entryOf,
  epochValue,
  HEAD_XATTR,
  headName,
  historyName,
  pendingName,
  shardName,
  shardOf,
  splitTagged,
} from './layout.ts'

export type { PendingEntry }

/** The result of an operation on a head. `unchanged` means that the operation did not take effect. */
export type Outcome =
  | { readonly kind: 'put'; readonly version: number; readonly entry: pb.RgwDirEntry.$Properties }
  | { readonly kind: 'delete'; readonly version: number }
  | { readonly kind: 'unchanged' }

const RETRIES = 20
const WRITERS_MAX = 4096

/** Derives a key's index entry from its history or its head. Returns undefined if it has neither. An empty history yields no `entry`. */
export async function readEntry(
  context: StoreContext,
  { id: bucketId, versioning }: Bucket,
  key: string,
): Promise<{ version: number; entry: pb.RgwDirEntry.$Properties | undefined } | undefined> {
  const history = versioning === '' ? undefined : await readHistory(context, bucketId, key)
  if (history) return { version: HISTORY_BASE + (history.version ?? 0), entry: historyEntry(history.newest) }
  try {
    const [stat, bytes] = await context.pools.data.operateRead(headName(bucketId, key), (op) => op.stat().getXattr(HEAD_XATTR))
    return { version: stat.version, entry: entryOf(decodeRecord(pb.RgwHead, bytes, 'an object head')) }
  } catch (error) {
    if (isCode(error, 'ENOENT', 'ENODATA')) return undefined
    throw error
  }
}

/** Lists all pending entries in a range, in key order. */
export async function* pendingEntries(
  context: StoreContext,
  bucketId: string,
  range: { readonly prefix: string; readonly after: string } = { prefix: '', after: '' },
): AsyncGenerator<{ key: string; tag: string; startedMs: number; op: string }> {
  const { prefix, after } = range
  const entries = context.pools.index.omapEntries(pendingName(bucketId), { prefix: `p${prefix}`, after: `p${after}`, pageSize: 1000 })
  for await (const [name, value] of entries) {
    const { startedMs, op } = decodeRecord(pb.RgwPending, value, 'a pending entry')
    yield { ...splitTagged(name), startedMs, op }
  }
}

/** The index writers for the buckets and shards that this gateway has changed recently. */
export class BucketIndex {
  readonly #context: StoreContext
  readonly #onLost: (bucket: Bucket, key: string, tag: string) => Promise<void>
  readonly #onRefused: (error: unknown) => void
  readonly #pendings = new Map<string, PendingWriter>()
  readonly #entries = new Map<string, EntryWriter>()

  /**
   * @param onLost called for an operation on versions that may have left a head behind, before its pending entry ends.
   * @param onRefused called when the cluster has no space for a pending entry.
   */
  constructor(
    context: StoreContext,
    onLost: (bucket: Bucket, key: string, tag: string) => Promise<void>,
    onRefused: (error: unknown) => void,
  ) {
    this.#onRefused = onRefused
    this.#context = context
    this.#onLost = onLost
  }

  #pendingsOf(bucketId: string): PendingWriter {
    let writer = this.#pendings.get(bucketId)
    if (!writer) {
      forgetIdle(this.#pendings)
      writer = new PendingWriter(this.#context, bucketId, this.#onRefused)
      this.#pendings.set(bucketId, writer)
    }
    return writer
  }
  #entriesOf(bucket: Bucket, key: string): EntryWriter {
    const shard = shardOf(key, bucket.shards)
    const name = shardName(bucket.id, shard)
    let writer = this.#entries.get(name)
    if (!writer) {
      forgetIdle(this.#entries)
      const { id } = bucket
      writer = new EntryWriter(this.#context, id, shard, {
        end: (pending) => this.#pendingsOf(id).end(pending.key, pending.tag),
        keys: () => this.#pendingKeys(id),
        begun: () => this.#pendings.get(id)?.begun ?? 0,
      })
      this.#entries.set(name, writer)
    }
    return writer
  }
  async #pendingKeys(bucketId: string): Promise<Set<string>> {
    const keys = new Set<string>()
    for await (const { key } of pendingEntries(this.#context, bucketId)) keys.add(key)
    return keys
  }

  /**
   * Writes a pending entry. Durable once resolved. Every call must be followed by `complete`.
   * @throws S3Error NoSuchBucket, SlowDown; VersioningStartedError if versioning was enabled after the bucket's record was read, or if
   * `followsRules` is set and the replication rules have changed since.
   */
  prepare(bucket: Bucket, key: string, tag: string, kind: 'put' | 'delete', followsRules = true): Promise<PendingEntry> {
    if (this.#entriesOf(bucket, key).waiting >= WAITING_MAX) return Promise.reject(new S3Error('SlowDown'))
    if (bucket.versioning === '') return this.#pendingsOf(bucket.id).prepare(key, tag, kind, kind === 'delete')
    return this.#pendingsOf(bucket.id).prepare(
      key,
      tag,
      VERSION_KIND,
      kind === 'delete',
      followsRules ? bucket.replicationEpoch : undefined,
    )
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
    return this.#pendingsOf(bucket.id)
      .prepare(key, tag, VERSION_KIND, true)
      .catch((error: unknown) => {
        if (error instanceof S3Error && error.code === 'NoSuchBucket') return undefined
        throw error
      })
  }

  /** Checks whether another process has changed the bucket since the previous probe. */
  probe(bucket: Bucket): Promise<Probe> {
    return this.#pendingsOf(bucket.id).probe()
  }

  /** Queues the second phase; never fails. */
  complete(bucket: Bucket, pending: PendingEntry, outcome: Outcome): void {
    const { key, tag } = pending
    if (outcome.kind === 'unchanged') this.#pendingsOf(bucket.id).end(key, tag)
    else {
      const change = { key, version: outcome.version, entry: outcome.kind === 'put' ? outcome.entry : undefined }
      this.#entriesOf(bucket, key).complete({ pending, change })
    }
  }

  /**
   * Rebuilds a key's index entry from its head, and then removes the pending entry `tag`. It is used when the outcome of one of this
   * gateway's operations is unknown or, with `abandoned`, when the gateway that started the operation seems to have exited.
   */
  async reconcile(bucket: Bucket, key: string, tag: string, { abandoned = false } = {}): Promise<void> {
    if (bucket.versioning !== '') await this.#onLost(bucket, key, tag)
    const along: ExtraKeys = abandoned ? { abandoned: [abandonedKey(key, tag)] } : {}
    await this.#entriesOf(bucket, key).apply([await this.#lookAt(bucket, key)], along)
    this.#pendingsOf(bucket.id).noteChange()
    this.#pendingsOf(bucket.id).end(key, tag)
  }

  /** Writes the index entries of keys from their heads and histories, in a bucket that no client can write to yet. */
  async build(bucket: Bucket, keys: readonly string[]): Promise<void> {
    const found = await Promise.all(keys.map(async (key) => ({ key, state: await readEntry(this.#context, bucket, key) })))
    const changes = found.flatMap(({ key, state }) => (state?.entry ? [{ key, ...state }] : []))
    const shards = Map.groupBy(changes, ({ key }) => this.#entriesOf(bucket, key))
    await Promise.all([...shards].map(([writer, some]) => writer.apply(some)))
  }

  async #lookAt(bucket: Bucket, key: string): Promise<Change> {
    for (let attempt = 0; attempt < RETRIES; attempt++) {
      const found = await readEntry(this.#context, bucket, key)
      if (found) return { key, ...found }
      const { data, index } = this.#context.pools
      try {
        // A missing object has no version to override the completions of older PUTs. Creating and removing it in one operation yields one.
        const [pool, oid, base] =
          bucket.versioning === '' ? [data, headName(bucket.id, key), 0] : [index, historyName(bucket.id, key), HISTORY_BASE]
        const { version } = await pool.operate(oid, (op) => op.create({ exclusive: true }).remove(), EVEN_IF_FULL)
        return { key, version: base + version, entry: undefined }
      } catch (error) {
        // A head was created concurrently, or the outcome is unknown. The operation is safe to repeat.
        if (!isCode(error, 'EEXIST') && !(error instanceof SepiolaError && error.retriable)) throw error
      }
    }
    throw new S3Error('OperationAborted')
  }

  /** Resolves once all queued completions are in the index, for one bucket or for all. */
  async flush(bucket?: Bucket): Promise<void> {
    const prefix = bucket ? shardName(bucket.id, 0).slice(0, -1) : ''
    await Promise.all([...this.#entries].filter(([name]) => name.startsWith(prefix)).map(([, writer]) => writer.flush()))
    await Promise.all([...this.#pendings].filter(([id]) => !bucket || id === bucket.id).map(([, writer]) => writer.flush()))
  }

  async stop(): Promise<void> {
    await this.flush()
    for (const writer of [...this.#entries.values(), ...this.#pendings.values()]) writer.stop()
  }
}

function forgetIdle(writers: Map<string, { readonly busy: boolean; stop(): void }>): void {
  if (writers.size < WRITERS_MAX) return
  for (const [name, writer] of writers) {
    if (writer.busy) continue
    writer.stop()
    writers.delete(name)
  }
}
