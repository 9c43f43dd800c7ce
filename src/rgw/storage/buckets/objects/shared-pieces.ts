// Gives a copy its own pieces, which use the stripes of its source. gc/references.ts has the invariant.
//
//   log both owners' pieces -> add the references -> check that the source is still live -> commit the copy -> remove the log entries
//
// The source is logged too, because the first copy also adds the source's reference, and the source may have been collected just before.
import { forEachLimit, isInterruption, logFailure } from '../../../../base/mod.ts'
import { newTag, type StoreContext } from '../context.ts'
import { type GarbageCollector, type Intent, inEntries, referringHead } from '../gc/collector.ts'
import { addReference, type GcOwner } from '../gc/references.ts'
import type { OpenedObject } from '../heads.ts'
import { type Bucket, isCopied, type Piece, stripesIdOf } from '../layout.ts'
import { excludeEarlierReleases } from '../zone-record.ts'

const REFERENCES_AT_A_TIME = 64

/** An object that is being copied. Its reader has a hold on it. */
export interface SharedSource {
  readonly bucket: Bucket
  readonly opened: OpenedObject
}

/** Whether the stripes of a source can serve an unencrypted copy in this storage class and pool. */
export function canShare({ pools, options }: StoreContext, { opened }: SharedSource, storageClass = '', pool = ''): boolean {
  const { head, pieces } = opened
  // The previous release would remove shared stripes with their first owner. On Ceph, nothing keeps it away.
  if (pools.kind === 'ceph' || pools.format.current < 5) return false
  const isPlaced = (piece: Piece): boolean => pools.currentName(piece.pool ?? '') === pools.currentName(pool)
  const isLarge = head.size > options.get('rgw_copy_share_above_bytes')
  return isLarge && !head.crypt && head.storageClass === storageClass && pieces.length > 0 && pieces.every(isPlaced)
}

/** The pieces of a copy. */
export class SharedPieces {
  readonly pieces: readonly Piece[]
  readonly #context: StoreContext
  readonly #gc: GarbageCollector
  readonly #owner: GcOwner
  readonly #source: GcOwner
  readonly #originals: readonly Piece[]
  readonly #leases: { readonly intent: Intent; readonly pieces: readonly Piece[] }[] = []

  /** @param originals pieces of the source. @param changes the fields that differ in the pieces of the copy. */
  constructor(
    context: StoreContext,
    gc: GarbageCollector,
    { bucket, opened: { key, head } }: SharedSource,
    originals: readonly Piece[],
    owner: GcOwner,
    changes: Pick<Piece, 'number' | 'tag'> = {},
  ) {
    this.#context = context
    this.#gc = gc
    this.#owner = owner
    this.#source = { bucketId: bucket.id, key, headTag: head.tag, uploadId: head.uploadId }
    this.#originals = originals
    this.pieces = originals.map((piece) => ({
      ...piece,
      tag: newTag(context),
      ...changes,
      share: { holderId: owner.bucketId, ...stripesIdOf(bucket.id, piece) },
    }))
  }

  /** Adds the references. Call `release` or `discard` afterwards. @returns false if the source is gone, so the pieces must not be used. */
  async refer(): Promise<boolean> {
    await excludeEarlierReleases(this.#context)
    const gc = this.#gc
    const source = this.#source
    const unshared = this.#originals.filter((piece) => !isCopied(source.bucketId, piece))
    const ofSource: Intent[] = []
    let isLive = false
    try {
      const logs = [
        ...inEntries(this.pieces).map(
          (pieces) => async () => this.#leases.push({ intent: await gc.intend(this.#owner, ...pieces), pieces }),
        ),
        ...inEntries(unshared).map((pieces) => async () => ofSource.push(await gc.intend(source, ...pieces))),
      ]
      await forEachLimit(logs, REFERENCES_AT_A_TIME, (log) => log())
      isLive = (await this.#addReferences()) && (await this.#isSourceLive())
      return isLive
    } finally {
      await this.#releaseSource(ofSource, isLive ? [] : unshared)
    }
  }

  async #addReferences(): Promise<boolean> {
    let areAdded = true
    await forEachLimit(this.#originals.entries(), REFERENCES_AT_A_TIME, async ([n, piece]) => {
      const copy = { owner: this.#owner, piece: this.pieces[n] as Piece }
      if (!(await addReference(this.#context, { owner: this.#source, piece }, copy))) areAdded = false
    })
    return areAdded
  }

  async #isSourceLive(): Promise<boolean> {
    const live = new Set((await referringHead(this.#context, this.#source))?.pieces.map(({ tag }) => tag))
    return this.#originals.every(({ tag }) => live.has(tag))
  }

  /** The source's readers keep their grace period. @param doubtful the pieces that may be dead, and yet have a reference. */
  async #releaseSource(intents: readonly Intent[], doubtful: readonly Piece[]): Promise<void> {
    try {
      if (doubtful.length > 0) await this.#gc.defer(this.#source, doubtful)
      for (const intent of intents) this.#gc.release(intent)
    } catch (error) {
      logFailure(this.#context.log, 'cannot log the source of a failed copy', isInterruption)(error)
    }
  }

  /** Call this just before the commit. @throws S3Error SlowDown if the collector has claimed the pieces. */
  async renew(): Promise<void> {
    for (const { intent } of this.#leases) await this.#gc.renew(intent)
  }
  /** Call this once a head or an upload has the pieces. */
  release(): void {
    for (const { intent } of this.#leases) this.#gc.release(intent)
  }
  /** Call this if nothing can have the pieces. Never rejects. */
  async discard(): Promise<void> {
    for (const { intent, pieces } of this.#leases) await this.#gc.discard(this.#owner.bucketId, pieces, intent)
  }
}
