// `bucket move`: moves the data of a bucket's STANDARD objects to another pool while the bucket is in use.
//
// The bucket's record names the pool first, so that new data goes there. Passes over all versions then move what is elsewhere, each object
// by a transition (objects/transitions.ts). The move has no state of its own: running it again skips the objects that have been moved.

import { ask, execute, type Refusal } from '../../../base/commands/ask.ts'
import { type ErrorCode, forEachLimit, SepiolaError } from '../../../base/mod.ts'
import { sleep } from '../../../env/mod.ts'
import { hasMonitors } from '../../common/cluster.ts'
import { isCode, S3Error } from '../../common/errors.ts'
import { isMetadataPool } from '../../common/rados.ts'
import { BUCKET_TTL_MS } from '../../storage/buckets/buckets.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'
import type { Bucket, Piece } from '../../storage/buckets/layout.ts'
import { MAX_PARTS } from '../../storage/buckets/objects/multipart.ts'
import { withSetting } from '../../storage/buckets/settings.ts'
import { DATA_POOL_SETTING, dataPoolOf } from '../../storage/buckets/storage-classes.ts'
import { allVersions, type ListedVersion } from '../../storage/buckets/versions/list.ts'
import type { Store } from '../store.ts'
import { inBucket } from './open-store.ts'
import { uploadsOf } from './usage.ts'

export interface MoveProgress {
  readonly pass: number
  /** The number of versions that this pass has checked, and that the bucket held when the move began. */
  readonly checked: number
  readonly total: number
  readonly movedBytes: number
}
export interface MoveOptions {
  /** The number of objects to move concurrently. Default: 8. */
  readonly atOnce?: number | undefined
  readonly signal?: AbortSignal | undefined
  readonly onProgress?: ((progress: MoveProgress) => void) | undefined
}
export interface MoveResult {
  readonly movedObjects: number
  readonly movedBytes: number
  /** The number of versions that stay in the pools of their storage classes. */
  readonly inOtherClasses: number
  /** The number of unfinished uploads that have data in another pool. Their objects need another move. */
  readonly unfinishedUploads: number
}

const CONCURRENCY = 8
const PASSES_MAX = 5
const REPORT_MS = 100

interface PassResult {
  found: number
  inOtherClasses: number
  /** The objects that could not be moved, and the reason for the first of them. */
  failed: number
  firstFailure?: string
}

const isGone = (error: unknown): boolean =>
  error instanceof S3Error && ['NoSuchKey', 'NoSuchVersion', 'MethodNotAllowed'].includes(error.code)
/** Whether an error concerns only one object: a client changed it in the meantime, or its data is damaged. */
const isAboutObject = (error: unknown): error is Error =>
  error instanceof S3Error ? ['OperationAborted', 'SlowDown', 'InternalError'].includes(error.code) : isCode(error, 'ENOENT', 'EIO')

class BucketMove {
  readonly #store: Store
  readonly #bucket: Bucket
  readonly #options: MoveOptions
  /** The target, or undefined for the default data pool. */
  readonly #pool: string | undefined
  #total = 0
  #movedObjects = 0
  #movedBytes = 0

  constructor(store: Store, bucket: Bucket, options: MoveOptions) {
    this.#store = store
    this.#bucket = bucket
    this.#options = options
    this.#pool = dataPoolOf(bucket)
  }

  async run(): Promise<MoveResult> {
    const { clock, timers } = this.#store.context.env
    const knownToAllMs = clock.monotonic() + BUCKET_TTL_MS
    if (this.#options.onProgress) for await (const _ of this.#versions()) this.#total++
    await this.#pass(1)
    // Until their caches expire, other gateways write to the previous pool.
    await sleep(timers, Math.max(0, knownToAllMs - clock.monotonic()))
    for (let pass = 2; ; pass++) {
      // Uploads are counted first, so that an upload that completes in between is either counted or moved.
      const unfinishedUploads = await this.#unfinishedUploads()
      const { found, inOtherClasses, failed, firstFailure } = await this.#pass(pass)
      if (found === 0) return { movedObjects: this.#movedObjects, movedBytes: this.#movedBytes, inOtherClasses, unfinishedUploads }
      if (pass < PASSES_MAX) continue
      const what = `the move of bucket '${this.#bucket.name}' is incomplete`
      if (failed === 0) throw new SepiolaError('EAGAIN', `${what}: earlier uploads are still completing; run the command again`)
      throw new SepiolaError(
        'EIO',
        `${what}: ${failed} objects could not be moved, such as ${firstFailure}; replace or delete damaged objects, and run the command again`,
      )
    }
  }

  /** Returns the bucket's current record, because versioning may have been enabled. @throws if this move is obsolete. */
  async #current(): Promise<Bucket> {
    this.#options.signal?.throwIfAborted()
    const { name, id } = this.#bucket
    const bucket = await this.#store.buckets.get(name)
    if (bucket.id !== id) throw new S3Error('NoSuchBucket')
    if (dataPoolOf(bucket) === this.#pool) return bucket
    const other = dataPoolOf(bucket) ?? this.#store.context.pools.data.poolName
    throw new SepiolaError('ECANCELED', `the move of bucket '${name}' has stopped, because another command is moving it to pool '${other}'`)
  }

  async *#versions(): AsyncGenerator<ListedVersion> {
    const { context, index } = this.#store
    for await (const version of allVersions(context, index, await this.#current())) if (!version.marker) yield version
  }

  #isElsewhere({ size, pool }: Pick<Piece, 'size' | 'pool'>): boolean {
    return (size ?? 0) > 0 && (pool ? this.#store.context.pools.currentName(pool) : undefined) !== this.#pool
  }

  async #pass(pass: number): Promise<PassResult> {
    const result: PassResult = { found: 0, inOtherClasses: 0, failed: 0 }
    const { clock } = this.#store.context.env
    let [checked, nextReportMs] = [0, 0]
    await forEachLimit(this.#versions(), this.#options.atOnce ?? CONCURRENCY, async (version) => {
      await this.#move(await this.#current(), version, result)
      checked++
      if (clock.monotonic() < nextReportMs) return
      nextReportMs = clock.monotonic() + REPORT_MS
      this.#options.onProgress?.({ pass, checked, total: this.#total, movedBytes: this.#movedBytes })
    })
    return result
  }

  async #move(bucket: Bucket, { key, id }: ListedVersion, result: PassResult): Promise<void> {
    const { objects, transitions } = this.#store
    try {
      const opened = await objects.open(bucket, key, undefined, undefined, id)
      const { head, pieces } = opened
      if (head.storageClass !== '') return void result.inOtherClasses++
      if (![{ size: head.headSize }, ...pieces].some((piece) => this.#isElsewhere(piece))) return
      await transitions.relocate(bucket, opened, this.#pool, this.#options.signal)
      this.#movedObjects++
      this.#movedBytes += head.size
    } catch (error) {
      if (isGone(error)) return
      if (!isAboutObject(error)) throw error
      result.failed++
      result.firstFailure ??= `${JSON.stringify(key)} (${error.message})`
    }
    result.found++
  }

  /** Counts the multipart uploads with parts in another pool, and the uploads that are still writing to the default pool. */
  async #unfinishedUploads(): Promise<number> {
    const { multipart, gc, context } = this.#store
    const bucket = await this.#current()
    const unfinished = new Set<string>()
    for await (const { key, uploadId } of uploadsOf(this.#store, bucket)) {
      if ((await multipart.find(bucket, key, uploadId))?.storageClass !== '') continue
      const { parts } = await multipart.listParts(bucket, key, uploadId, 0, MAX_PARTS).catch((error: unknown) => {
        if (error instanceof S3Error && error.code === 'NoSuchUpload') return { parts: [] }
        throw error
      })
      if (parts.some((part) => this.#isElsewhere(part))) unfinished.add(uploadId)
    }
    for await (const { entry, dueMs } of gc.entries()) {
      const [piece] = entry.pieces
      if (entry.bucketId !== bucket.id || entry.garbage || dueMs < context.env.clock.now() || !piece) continue
      // The lease of a PUT names its own stripes. That of a transition names the head that it copies.
      const isUpload = entry.uploadId !== '' || entry.headTag === piece.tag
      if (isUpload && !piece.pool && this.#isElsewhere(piece)) unfinished.add(entry.uploadId || entry.headTag)
    }
    return unfinished.size
  }
}

/** How long the PGs of a new pool may take to become active. */
const ACTIVE_WAIT_MS = 20_000
const POLL_MS = 250

const refusal = (code: ErrorCode, pool: string, why: string): SepiolaError =>
  new SepiolaError(code, `cannot move the bucket to pool '${pool}': ${why}`)

/** Returns the state of a PG that is not active or lacks an OSD, if the pool has one. */
async function unfitState({ pools }: StoreContext, pool: string): Promise<string | undefined> {
  if (!hasMonitors(pools.monitors)) return undefined
  const explain = ({ outs }: Refusal): Error => refusal('EIO', pool, outs)
  // Ceph's manager learns of a new pool later than the monitors.
  const reply = await ask(pools.monitors, { prefix: 'pg ls-by-pool', poolstr: pool }, { tolerate: ['ENOENT'], explain })
  const pgs = reply?.pg_stats ?? []
  if (pgs.length === 0) return 'unknown'
  return pgs.map(({ state }) => state).find((state) => !state.split('+').includes('active') || state.includes('undersized'))
}

/**
 * Checks and prepares the pool to which a bucket is about to move. A pool that cannot take writes would stall every upload to the bucket.
 * @throws SepiolaError ENOENT, EINVAL if the pool has another purpose, and EAGAIN if it lacks OSDs.
 */
async function prepareTarget(context: StoreContext, pool: string, signal: AbortSignal | undefined): Promise<void> {
  const { pools, env } = context
  if (isMetadataPool(pools, pool)) throw refusal('EINVAL', pool, "it holds the gateway's metadata; choose another pool")
  pools.check(pool)
  const opened = await pools.ofStripes(pool).catch((error: unknown) => (isCode(error, 'ENOENT') ? undefined : Promise.reject(error)))
  if (opened?.poolName !== pool) throw refusal('ENOENT', pool, `it does not exist; create it with '${pools.kind} osd pool create'`)
  const endMs = env.clock.monotonic() + ACTIVE_WAIT_MS
  for (let state = await unfitState(context, pool); state !== undefined; state = await unfitState(context, pool)) {
    if (env.clock.monotonic() >= endMs)
      throw refusal('EAGAIN', pool, `it has a PG that is ${state}; the pool needs a running OSD for each of its shards or replicas`)
    await sleep(env.timers, POLL_MS)
    signal?.throwIfAborted()
  }
  if (pools.kind === 'ceph') return void (await pools.ensure(pool))
  if (!hasMonitors(pools.monitors)) return
  const explain = ({ code, outs }: Refusal): Error =>
    code === 'EPERM' ? refusal('EINVAL', pool, 'another application uses it; choose another pool') : refusal('EIO', pool, outs)
  await execute(pools.monitors, { prefix: 'osd pool application enable', pool, app: 'rgw' }, { explain })
}

/**
 * Moves a bucket's data to an existing pool, and resolves when a pass has found nothing more to move.
 * @throws SepiolaError ENOENT, EINVAL, EOPNOTSUPP, EAGAIN, EIO, ENOSPC, EDQUOT, and ECANCELED if another move has begun.
 */
export function moveBucket(store: Store, name: string, pool: string, options: MoveOptions = {}): Promise<MoveResult> {
  return inBucket(name, async () => {
    const { pools } = store.context
    const current = pools.currentName(dataPoolOf(await store.buckets.get(name)) ?? pools.data.poolName)
    await pools.format.require('moving a bucket')
    if (pool !== current) await prepareTarget(store.context, pool, options.signal)
    const document = pool === pools.data.poolName ? undefined : Buffer.from(pool)
    const bucket = await store.buckets.update(name, (now) => withSetting(now, DATA_POOL_SETTING, document))
    return new BucketMove(store, bucket, options).run().catch((cause: unknown) => {
      const code = (['ENOSPC', 'EDQUOT'] as const).find((one) => isCode(cause, one))
      if (!code) throw cause
      const why = code === 'ENOSPC' ? 'a disk is full; add a disk or delete data' : 'a pool has reached its quota; raise the quota'
      throw new SepiolaError(code, `the move of bucket '${name}' has stopped, because ${why}, and run the command again`, { cause })
    })
  })
}
