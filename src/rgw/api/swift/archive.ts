// Swift's archive containers (X-Versions-Location and X-History-Location). Before an object is replaced, it is copied to
// ARCHIVE/LENGTH NAME/TIMESTAMP, where LENGTH is three hexadecimal digits. Every step runs with the caller's permissions.

import { ownBucket } from '../../service/calls/authorize.ts'
import { deleteObject } from '../../service/objects/delete.ts'
import { writeCondition } from '../../service/objects/preconditions.ts'
import { listObjects } from '../../storage/buckets/index/list.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import { hasExpired } from '../../workers/lifecycle/expirer.ts'
import { asS3, at, bare, containerOf, enter, type SwiftCall } from './call.ts'
import { open } from './content.ts'
import { hasCode, SwiftError } from './errors.ts'
import { logged } from './touches.ts'
import { copyStored, putBody, sameStorage, untilSourceIsStable, writingCall } from './write.ts'

/** The content type of the empty object that records a deletion. */
export const MARKER_TYPE = 'application/x-deleted;swift_versions_deleted=1'
/** A timestamp has five decimals, and the last two distinguish the versions of one millisecond. */
const PER_MILLISECOND = 100
const LISTED_AT_A_TIME = 1000

const prefixOf = ({ object }: SwiftCall): string => `${[...object].length.toString(16).padStart(3, '0')}${object}/`
/** A TempURL covers the archive of its object, because the client does not choose the name there. */
const inArchive = (call: SwiftCall, bucket: Bucket, name: string): SwiftCall => ({
  ...bare(at(call, `${bucket.swiftArchive}/${name}`)),
  tempUrlCovers: undefined,
})

/** @throws SwiftError 412 unless the archive exists and has the container's owner. */
async function archiveOf(call: SwiftCall, bucket: Bucket): Promise<Bucket> {
  const archive = await containerOf(inArchive(call, bucket, '')).catch((error: unknown) => {
    if (!hasCode(error, 'NoSuchBucket')) throw error
  })
  if (archive?.owner === bucket.owner) return archive
  throw new SwiftError(412, `The archive container ${bucket.swiftArchive} does not exist in the container's account. Create it first.`)
}

/** Returns the archive's name for a version of this time. @param etag a name that holds these bytes already is reused. */
async function placeFor(call: SwiftCall, bucket: Bucket, ms: number, etag?: string): Promise<SwiftCall> {
  const archive = await archiveOf(call, bucket)
  for (let n = 0; n < PER_MILLISECOND; n++) {
    const place = inArchive(call, bucket, `${prefixOf(call)}${(ms / 1000).toFixed(3).padStart(14, '0')}${String(n).padStart(2, '0')}`)
    const there = await call.store.objects.peek(archive, place.object, call.signal)
    if (!there || there.etag === etag) return place
  }
  throw new SwiftError(409, `The object has ${PER_MILLISECOND} versions with the same time. Try again.`)
}

async function currentOf(call: SwiftCall, bucket: Bucket): Promise<Head | undefined> {
  const head = await call.store.objects.peek(bucket, call.object, call.signal)
  return hasExpired(head, call.store.context.env.clock.now()) ? undefined : head
}

async function copyToArchive(call: SwiftCall, bucket: Bucket, head: Head): Promise<void> {
  const place = await placeFor(call, bucket, head.mtimeMs, head.etag)
  await logged(place, 'SWIFT.PUT.ARCHIVE', 201, () => copyStored(call, head, place, head.metadata ?? {}, sameStorage(head)))
}

/** Archives the object that the call is about to replace, if its container has an archive. @throws SwiftError, S3Error. */
export async function archiveCurrent(call: SwiftCall): Promise<void> {
  if ((await containerOf(call)).swiftArchive === '') return
  const writing = await writingCall(call, {})
  const bucket = await ownBucket(writing)
  await untilSourceIsStable(async () => {
    const head = await currentOf(call, bucket)
    writeCondition(writing, bucket)?.(head)
    if (head) await copyToArchive(call, bucket, head)
  })
}

/** Returns the names of the object's newest archived versions, newest first. */
async function newestNames(call: SwiftCall, bucket: Bucket): Promise<string[]> {
  const { context, index } = call.store
  const prefix = prefixOf(call)
  await archiveOf(call, bucket)
  const archive = await enter(inArchive(call, bucket, ''), 's3:ListBucket', { query: { prefix } })
  for (let after = '', names: string[] = []; ; ) {
    const { entries, truncated, last } = await listObjects(context, index, archive, { prefix, delimiter: '', after, max: LISTED_AT_A_TIME })
    names = [...names, ...entries.map(({ key }) => key)].slice(-LISTED_AT_A_TIME)
    if (!truncated) return names.reverse()
    after = last
  }
}

/** Moves the newest archived version over the object. @returns false if there is none. */
async function restorePrevious(call: SwiftCall, bucket: Bucket, current: Head | undefined): Promise<boolean> {
  const remove = (place: SwiftCall): Promise<unknown> =>
    logged(place, 'SWIFT.DELETE.ARCHIVE', 204, () => deleteObject(asS3(place, 's3:DeleteObject')))
  for (const name of await newestNames(call, bucket)) {
    const place = inArchive(call, bucket, name)
    await enter(place, 's3:DeleteObject')
    const stored = await open(place).catch((error: unknown) => {
      if (!hasCode(error, 'NoSuchKey')) throw error
    })
    if (!stored) continue
    const { head, close } = stored
    close()
    const isMarker = head.metadata?.contentType === MARKER_TYPE
    // X-History-Location recorded that the object did not exist before the current version.
    if (isMarker && current) return false
    // A PUT that failed has left a copy of the current version.
    const isCurrent = current?.etag === head.etag && name.slice(0, -2).endsWith((current.mtimeMs / 1000).toFixed(3))
    if (!isMarker && !isCurrent) await copyStored(place, head, bare(call), head.metadata ?? {}, sameStorage(head))
    await remove(place)
    if (!isMarker && !isCurrent) return true
  }
  return false
}

/**
 * Deletes an object in a container that has an archive. X-History-Location archives the object and records its deletion, whereas
 * X-Versions-Location replaces it with its previous version. @param remove deletes the object itself.
 */
export async function deleteArchived(call: SwiftCall, bucket: Bucket, remove: () => Promise<unknown>): Promise<void> {
  const current = await currentOf(call, bucket)
  if (!bucket.swiftHistory && (await restorePrevious(call, bucket, current))) return
  if (bucket.swiftHistory && current) await copyToArchive(call, bucket, current)
  await remove()
  if (!bucket.swiftHistory) return
  const place = { ...(await placeFor(call, bucket, call.store.context.env.clock.now())), body: { next: async () => undefined } }
  await logged(place, 'SWIFT.PUT.ARCHIVE', 201, () => putBody(place, { contentType: MARKER_TYPE }, { 'content-length': '0' }))
}
