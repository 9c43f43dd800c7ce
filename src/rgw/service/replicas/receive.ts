// Stores replicas, which come from another Sepiola or from a bucket of the same cluster. A replica keeps its version ID, date and ETag,
// belongs to the bucket's owner, and is never replicated onward. Every step is safe to repeat.

import type { pb } from '../../../../proto/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { readHistory, type Version } from '../../storage/buckets/history.ts'
import type { Bucket, Head, Metadata } from '../../storage/buckets/layout.ts'
import { checkRetention, hasObjectLock, type Lock } from '../../storage/buckets/locks.ts'
import type { ImportedContent } from '../../storage/buckets/objects/imports.ts'
import { defaultClassOf, STANDARD } from '../../storage/buckets/storage-classes.ts'
import type { Cause } from '../../workers/events/record.ts'
import type { S3Call } from '../calls/call.ts'
import { newCrypt } from '../objects/encryption.ts'
import { newLock } from '../objects/locks.ts'
import { metadataOf } from '../objects/metadata.ts'
import { tagsOfMetadata } from '../objects/new-object.ts'

/** The actions that a replica can need. Each throws S3Error AccessDenied if the sender lacks it. */
export type ReplicaPermit = (action: 's3:ReplicateObject' | 's3:ReplicateDelete' | 's3:ReplicateTags') => void

export interface IncomingReplica extends Pick<S3Call, 'store' | 'keys' | 'key' | 'headers' | 'signal'> {
  readonly replica: pb.RgwReplica
  readonly data: AsyncIterable<Uint8Array>
  readonly permit: ReplicaPermit
  readonly cause: Cause
}

async function contentOf(incoming: IncomingReplica, bucket: Bucket, metadata: Metadata): Promise<ImportedContent> {
  const { store, headers, replica, data } = incoming
  const storageClass = headers.get('x-amz-storage-class') || defaultClassOf(bucket) || STANDARD
  const usual = replica.lock?.mode ? undefined : newLock({ store, headers: new Map() }, bucket)
  return {
    size: replica.size,
    etag: replica.etag,
    body: data,
    parts:
      replica.parts.length > 0 ? replica.parts.map(({ size, checksum }) => ({ size: size ?? 0, checksum: checksum ?? '' })) : undefined,
    metadata,
    checksum: replica.checksum ?? undefined,
    lock: usual ? { ...replica.lock, mode: usual.mode, retainUntilMs: usual.retainUntilMs } : (replica.lock ?? undefined),
    crypt: await newCrypt(incoming, bucket),
    placement: storageClass === STANDARD ? undefined : await store.classes.placementOf(storageClass),
  }
}

const tagText = (metadata: Metadata | null | undefined): string => JSON.stringify(tagsOfMetadata(metadata ?? {}))

/** Gives an existing version the tags and the lock of its source. A retention is never shortened or removed. */
async function update({ store, key, replica, permit }: IncomingReplica, bucket: Bucket, metadata: Metadata): Promise<void> {
  const { versionId, lock: wanted } = replica
  const { head } = await store.objects.open(bucket, key, undefined, undefined, versionId)
  if (head.etag !== replica.etag || head.mtimeMs !== replica.mtimeMs) throw conflict(versionId)
  if (tagText(head.metadata) !== tagText(metadata)) {
    permit('s3:ReplicateTags')
    await store.objects.updateHead(bucket, key, (now: Head) => ({ ...now, metadata: { ...now.metadata, tags: metadata.tags } }), versionId)
  }
  if (!wanted) return
  if (!hasObjectLock(bucket))
    throw new S3Error('InvalidRequest', 'The version is locked, but the bucket does not have Object Lock enabled.')
  const change = (next: (now: Lock) => Lock): Promise<boolean> =>
    store.versions.amend(bucket, key, versionId, (version) => {
      const lock = next(version.lock ?? {})
      checkRetention(version.lock ?? {}, lock, store.context.env.clock.now(), false)
      return Object.assign(version, { lock })
    })
  // The legal hold applies even if the retention is refused.
  await change(({ mode, retainUntilMs }) => ({ ...wanted, mode, retainUntilMs }))
  if (wanted.mode) await change(() => wanted)
}

/** Succeeds if the marker does not exist. A marker that an earlier release has sent or stored has no origin. */
async function removeMarker({ store, key, replica, cause }: IncomingReplica, bucket: Bucket): Promise<void> {
  const { versionId, origin } = replica
  // In a two-way set-up, the sender has removed its replica of a marker of this bucket. The other destinations must then follow.
  const isSent = (version: Version | undefined): boolean => Boolean(version?.replication?.destinations?.length)
  const isLocal = !isSent((await readHistory(store.context, bucket.id, key, { id: versionId }, 1))?.named)
  const check = (version: Version | undefined): void => {
    const isSenders = version?.replication?.replica && (version.replication.origin || origin) === origin
    if (!version || (version.marker && (isSenders || isSent(version)))) return
    const message = `Replication from this source did not create the delete marker ${versionId}. Remove it at the site that created it.`
    throw new S3Error('InvalidRequest', message)
  }
  const { marker } = await store.objects.remove(bucket, key, undefined, { versionId, check, isLocal })
  if (marker && store.events.isHeard(bucket)) await store.events.announce(cause, bucket, 'ObjectRemoved:Delete', { key, versionId })
}

export const actionOf = ({ marker, removal }: pb.RgwReplica): Parameters<ReplicaPermit>[0] =>
  marker || removal ? 's3:ReplicateDelete' : 's3:ReplicateObject'

const conflict = (versionId: string): S3Error =>
  new S3Error('InvalidRequest', `The destination already has a different version with the ID ${versionId}.`)

/** @throws S3Error; NoSuchVersion or NoSuchKey if a replica without data names a missing version. */
export async function storeReplica(incoming: IncomingReplica, given: Bucket): Promise<void> {
  const { store, key, replica, permit, signal } = incoming
  const { versionId, mtimeMs, marker, hasData } = replica
  permit(actionOf(replica))
  const metadata = metadataOf(incoming.headers)
  if (hasData && metadata.tags?.length) permit('s3:ReplicateTags')
  if (given.versioning !== 'Enabled') throw new S3Error('InvalidBucketState', 'The destination bucket must have versioning enabled.')
  await store.context.pools.format.require('bucket replication')
  const bucket = given.foreignIds
    ? given
    : await store.buckets.update(given.name, (now) => (now.id === given.id ? { ...now, foreignIds: true } : now))
  if (bucket.id !== given.id) throw new S3Error('OperationAborted')
  // Reading the body to its end verifies the record.
  if (!hasData) for await (const _ of incoming.data) throw new S3Error('InvalidRequest', 'The replica record announces no data.')
  if (replica.removal) return removeMarker(incoming, bucket)
  if (!hasData && !marker) return update(incoming, bucket, metadata)
  const content = marker ? undefined : await contentOf(incoming, bucket, metadata)
  const outcome = await store.imports.put(bucket, { key, versionId, mtimeMs, content, signal, replica: { origin: replica.origin } })
  if (outcome === 'conflict') throw conflict(versionId)
  if (outcome === 'present' && !marker) await update(incoming, bucket, metadata)
  // A repeated delivery repeats the event, because the first one may have been interrupted before it.
  const event = marker ? 'ObjectRemoved:DeleteMarkerCreated' : 'ObjectCreated:Put'
  if (store.events.isHeard(bucket))
    await store.events.announce(incoming.cause, bucket, event, { key, versionId, size: content?.size, etag: content?.etag, metadata })
}
