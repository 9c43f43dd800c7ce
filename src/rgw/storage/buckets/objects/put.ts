// Stores an object in three stages. `receive` writes everything but the head. `commit` replaces the head, which makes the object visible.
// After a failure of either, `abandon` removes what no head can refer to.

import type { pb } from '../../../../../proto/mod.ts'
import type { ByteBudget } from '../../../common/byte-budget.ts'
import { S3Error } from '../../../common/errors.ts'
import type { Upload } from '../../../common/upload.ts'
import { newTag, type StoreContext } from '../context.ts'
import type { GarbageCollector } from '../gc/collector.ts'
import type { BucketIndex } from '../index/index.ts'
import { type Bucket, type Metadata, type Piece, withFields } from '../layout.ts'
import type { Lock } from '../locks.ts'
import type { Gauge, GaugeOf } from '../metering.ts'
import { type Placement, standardPlacement } from '../storage-classes.ts'
import type { SlowUploads } from '../stripes/slow-uploads.ts'
import { StripeWriter } from '../stripes/writer.ts'
import type { StoredHead } from '../versions/writes.ts'
import type { HeadChanges, HeadCondition } from './head-changes.ts'
import { keyStream, type ObjectCrypt } from './key-stream.ts'
import { PutClaims } from './put-claims.ts'

export interface PutOptions {
  readonly metadata: Metadata
  readonly owner: string
  readonly acl?: pb.RgwAcl.$Properties | undefined
  /** The Object Lock of the new version. */
  readonly lock?: Lock | undefined
  readonly crypt?: ObjectCrypt | undefined
  /** Default: STANDARD. */
  readonly placement?: Placement | undefined
  readonly condition?: HeadCondition | undefined
  /** Called when the data is complete. The PUT fails if it rejects. */
  readonly beforeCommit?: ((head: pb.RgwHead.$Properties) => Promise<void>) | undefined
  readonly signal?: AbortSignal | undefined
}

/** The parts of the store that a PUT uses. */
export interface PutParts {
  readonly context: StoreContext
  readonly heads: HeadChanges
  readonly index: BucketIndex
  readonly gc: GarbageCollector
  readonly budget: ByteBudget
  readonly slow: SlowUploads
  readonly gaugeOf: GaugeOf
}

/** Durable and visible once resolved. @throws S3Error. */
export async function putObject(parts: PutParts, bucket: Bucket, key: string, upload: Upload, options: PutOptions): Promise<StoredHead> {
  const tag = newTag(parts.context)
  const gauge = await parts.gaugeOf(bucket)
  const fits = gauge.isMetered ? await gauge.expect(key, upload.mayBeShorter ? 0 : upload.size) : Number.POSITIVE_INFINITY
  using put = new Put(parts, bucket, key, tag, upload, options)
  try {
    const head = await put.receive(gauge, fits)
    // The quotas may have changed during a long upload.
    const now = put.claims.hasEntry ? gauge : await parts.gaugeOf(bucket)
    const stored = await now.put(key, put.writer.size, () => put.commit(head))
    put.claims.releaseIntent()
    put.writer.isStored = true
    return stored
  } catch (error) {
    await put.abandon(error)
    throw error
  }
}

class Put implements Disposable {
  readonly claims: PutClaims
  readonly writer: StripeWriter
  readonly #parts: PutParts
  readonly #bucket: Bucket
  readonly #key: string
  readonly #tag: string
  readonly #upload: Upload
  readonly #options: PutOptions
  readonly #placement: Placement | undefined
  readonly #stripeSize: number
  #isReceived = false

  constructor(parts: PutParts, bucket: Bucket, key: string, tag: string, upload: Upload, options: PutOptions) {
    const stripeSize = parts.context.options.get('rgw_obj_stripe_size_bytes')
    const placement = options.placement ?? standardPlacement(bucket)
    this.#parts = parts
    this.#bucket = bucket
    this.#key = key
    this.#tag = tag
    this.#upload = upload
    this.#options = options
    this.#placement = placement
    this.#stripeSize = stripeSize
    this.claims = new PutClaims(parts, bucket, key, tag)
    this.writer = new StripeWriter(parts.context, {
      bucketId: bucket.id,
      tag,
      stripeSize,
      pool: placement?.pool,
      headSize: placement ? 0 : stripeSize,
      expectedBytes: upload.mayBeShorter ? undefined : upload.size,
      budget: parts.budget,
      slow: parts.slow,
      signal: options.signal,
      beforeStripes: () => this.claims.intend(this.#announcedStripes()),
    })
  }

  [Symbol.dispose](): void {
    this.writer[Symbol.dispose]()
  }

  /** Reads the body and writes its stripes. @param fitting the size up to which the quotas need no further check. @returns the head to commit. */
  async receive(gauge: Gauge, fitting: number): Promise<pb.RgwHead.$Properties> {
    const { claims, writer } = this
    const { env, limits } = this.#parts.context
    const { crypt, condition, beforeCommit, signal } = this.#options
    const upload = this.#upload
    // A small body arrives quickly, so the pending entry is written concurrently.
    if (this.#isSmall && !gauge.isMetered) claims.beginEntry(this.#placement || condition ? 'put' : 'small')
    const slowAfterMs = env.clock.now() + limits.pendingStaleMs / 4
    const encrypt = crypt && keyStream(crypt.key, this.#tag)
    let fits = fitting
    await writer.receive(upload, encrypt, async () => {
      if (writer.size > fits) fits = await gauge.expect(this.#key, writer.size)
      if (claims.hasStripes) await claims.renewIntent()
      // A slow upload must not appear abandoned. Its pending entry is removed now and written again by the commit.
      if (claims.hasEntry && env.clock.now() > slowAfterMs) await claims.withdrawEntry()
    })
    if (writer.size !== upload.size && !upload.mayBeShorter) throw new S3Error('IncompleteBody')
    await writer.finish()
    const head = this.#head()
    if (beforeCommit) await beforeCommit(head)
    if (claims.hasStripes) await claims.renewIntent()
    signal?.throwIfAborted()
    this.#isReceived = true
    return head
  }

  /** Replaces the key's head. @throws S3Error if it was not replaced. After any other error the outcome may be unknown. */
  async commit(head: pb.RgwHead.$Properties): Promise<StoredHead> {
    const { claims, writer } = this
    const { heads, index } = this.#parts
    const { condition, lock } = this.#options
    const entry = claims.takeEntry()
    // Within a writer session, a head without stripes need not wait for its pending entry.
    const ahead = entry && !claims.hasStripes ? index.runAhead(this.#bucket, this.#tag) : undefined
    const written = entry && ahead && (await heads.putAhead(this.#bucket, this.#key, entry, withFields(head, ahead), writer.head))
    if (written) return written
    const { bucket, pending } = await heads.prepare(this.#bucket, this.#key, this.#tag, 'put', entry)
    // A small object probably replaces none with stripes, so the old head is read only if the write's guard fails.
    const blind = this.#isSmall && !condition && !ahead
    claims.mayBeStored = true
    const { head: stored, refused } = await heads.replace(bucket, this.#key, pending, head, writer.head, { condition, lock, blind })
    if (refused === undefined) return stored
    claims.mayBeStored = false
    throw refused
  }

  /** Never rejects. */
  async abandon(error: unknown): Promise<void> {
    if (this.#isReceived) return this.claims.withdraw(this.#announcedStripes())
    this.#parts.gc.pressure.noteError(error)
    // A write that is still in flight would bring a removed stripe back.
    await this.writer.settle()
    await this.claims.withdraw(this.#stripes(this.writer.size))
  }

  get #isSmall(): boolean {
    return this.#upload.size <= Math.max(this.#stripeSize, this.writer.headSize)
  }

  #stripes(size: number): Piece {
    return { number: 1, size, tag: this.#tag, stripeSize: this.#stripeSize, pool: this.#placement?.pool }
  }
  /** The stripes of a body that has the announced size. */
  #announcedStripes(): Piece {
    return this.#stripes(Math.max(0, this.#upload.size - this.writer.headSize))
  }

  #head(): pb.RgwHead.$Properties {
    const { size, headSize } = this.writer
    const { owner, acl, metadata, crypt } = this.#options
    const { md5, checksum } = this.#upload.digest()
    return {
      tag: this.#tag,
      size,
      etag: md5,
      owner,
      acl,
      metadata,
      checksum,
      headSize: Math.min(size, headSize),
      stripeSize: this.#stripeSize,
      crypt: crypt?.record,
      storageClass: this.#placement?.storageClass,
      tail: this.#placement && this.#stripes(size),
    }
  }
}
