// DeleteObjects: POST /bucket?delete, with up to 1,000 keys.

import { forEachLimit } from '../../../base/mod.ts'
import { isStalled, S3Error, s3ErrorOf } from '../../common/errors.ts'
import { failureOf } from '../../common/failure.ts'
import { noteObject } from '../../http/notes.ts'
import { KEY_MAX_BYTES } from '../../http/request.ts'
import { readDocument } from '../../http/verified-body.ts'
import { parseXml, type RequestDocument, type XmlNode, xmlDocument } from '../../http/xml/mod.ts'
import { boolean, httpTime, integer, many, structure, texts } from '../../http/xml/schema.ts'
import { actionFor } from '../../service/calls/actions.ts'
import { announceRemoval } from '../../service/calls/announce.ts'
import { bucketNow, expectedBucket, permit, precheckObjects } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { journalRemoval } from '../../service/calls/journal.ts'
import { logTouch, outcomeOf } from '../../service/calls/log-touch.ts'
import { bypassOf } from '../../service/objects/locks.ts'
import { type RemovalPreconditions, removalCondition } from '../../service/objects/preconditions.ts'
import type { Store } from '../../service/store.ts'
import { isForeignId } from '../../storage/buckets/history.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { metadataToRemove } from '../../workers/events/removals.ts'
import { clipped } from '../../workers/requests/secrets.ts'
import type { Operation } from './operation.ts'

const KEYS_MAX = 1000
const DOCUMENT_MAX_BYTES = 4 << 20
/** The number of deletions that every request may have in flight. */
const AT_A_TIME = 16
/**
 * Deletions that are in flight together share their syncs, so the requests of one thread may have this many more between them. It also
 * bounds the work that another client's request finds ahead of it.
 */
const SHARED_LANES = 112
/** The memory that a deletion in flight uses, without the manifest of a multipart object. */
const LANE_BYTES = 16 << 10
const lanesInUse = new WeakMap<Store, number>()

interface Entry {
  /** Its position in the request. */
  readonly n: number
  readonly key: string
  readonly version: string | undefined
  readonly demands: RemovalPreconditions
}

/** Takes as many of the shared lanes as are free and the memory budget can spare. */
function takeLanes({ store, memory }: S3Call, wanted: number): { readonly count: number } & Disposable {
  const use = (lanes: number): void => {
    lanesInUse.set(store, (lanesInUse.get(store) ?? 0) + lanes)
    memory.charge(lanes * LANE_BYTES)
  }
  const free = Math.min(wanted - AT_A_TIME, SHARED_LANES - (lanesInUse.get(store) ?? 0))
  const taken = Math.floor(memory.budget.spare(free * LANE_BYTES) / LANE_BYTES)
  use(taken)
  return { count: AT_A_TIME + taken, [Symbol.dispose]: () => use(-taken) }
}

/**
 * Divides the entries into sequences that can run concurrently. The entries of one key run in the request's order, unless that order cannot
 * matter because they name distinct versions and have no conditions.
 */
function sequencesOf(entries: readonly Entry[]): Entry[][] {
  return [...Map.groupBy(entries, ({ key }) => key).values()].flatMap((same) => {
    const plain = same.filter(({ version, demands }) => version && Object.values(demands).every((demand) => demand === undefined))
    if (new Set(plain.map(({ version }) => version)).size < same.length) return [same]
    return [...Map.groupBy(same, (_, n) => n % AT_A_TIME).values()]
  })
}

/** Policy conditions on s3:if-match see the ETag of an entry. The request's own If-Match header has no effect, so it must not satisfy them. */
function withIfMatch(call: S3Call, etag: string | undefined): S3Call {
  if (etag === call.headers.get('if-match')) return call
  const headers = new Map(call.headers)
  if (etag === undefined) headers.delete('if-match')
  else headers.set('if-match', etag)
  return { ...call, headers }
}

/** @throws S3Error NoSuchVersion for an ID that the bucket cannot have. */
async function checkVersion({ store }: S3Call, bucket: Bucket, id: string): Promise<void> {
  if (!isForeignId(id)) throw new S3Error('NoSuchVersion')
  await store.objects.checkVersionId(bucket, id).catch((error: unknown) => {
    throw error instanceof S3Error && error.code === 'InvalidArgument' ? new S3Error('NoSuchVersion') : error
  })
}

const KEY_LIST: RequestDocument = {
  root: 'Delete',
  schema: structure({
    Quiet: boolean,
    Object: many(structure({ ...texts('Key', 'VersionId', 'ETag'), LastModifiedTime: httpTime, Size: integer })),
  }),
}

export const deleteObjects: Operation = {
  name: 'DeleteObjects',
  request: 'POST /bucket?delete',
  // This action is checked for each key.
  action: 's3:DeleteObject',
  async run(call) {
    const { store } = call
    const seen = await expectedBucket(call)
    precheckObjects(call, seen, ['s3:DeleteObject', 's3:DeleteObjectVersion'])
    const { body, verifiedBy } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    if (verifiedBy !== 'md5' && verifiedBy !== 'checksum') {
      throw new S3Error('InvalidRequest', 'Missing required header for this request: Content-MD5 OR x-amz-checksum-*')
    }
    const document = parseXml(body, KEY_LIST)
    const quiet = document.one('Quiet')?.text.trim() === 'true'
    const objects = document.all('Object').map((object, n) => ({
      n,
      key: object.must('Key').text,
      version: object.one('VersionId')?.text,
      demands: { etag: object.one('ETag')?.text, modified: object.one('LastModifiedTime')?.text, size: object.one('Size')?.text },
    }))
    if (objects.length === 0 || objects.length > KEYS_MAX) throw new S3Error('MalformedXML')
    const bucket = await bucketNow(call, seen)
    const results: XmlNode[] = new Array(objects.length)
    const remove = async ({ n, key, version, demands }: Entry): Promise<void> => {
      const versionId = version || undefined
      const target = { key, versionId }
      const touch = { ...target, operation: 'BATCH.DELETE.OBJECT' }
      using memory = Object.assign(store.memory.open(), { sender: call.memory.sender })
      try {
        permit(withIfMatch(call, demands.etag), bucket, { ...target, action: actionFor('s3:DeleteObject', versionId) })
        if (key === '' || Buffer.byteLength(key) > KEY_MAX_BYTES) throw new S3Error(key === '' ? 'InvalidArgument' : 'KeyTooLongError')
        if (versionId !== undefined) await checkVersion(call, bucket, versionId)
        const metadata = await metadataToRemove(store.objects, bucket, key, versionId)
        const removed = await store.objects.remove(bucket, key, removalCondition(call, bucket, target, demands), {
          versionId,
          owner: call.owner.id,
          bypass: bypassOf(call, bucket, target),
          memory,
        })
        logTouch(call, bucket, { ...touch, status: 204 })
        await journalRemoval(call, bucket, 'REST.POST.DELETE_MULTI_OBJECT', key, removed)
        await announceRemoval(call, bucket, key, versionId, removed, metadata)
        const marker = removed.marker ? { DeleteMarker: true, DeleteMarkerVersionId: removed.versionId } : {}
        results[n] = { Deleted: { Key: key, VersionId: versionId, ...marker } }
      } catch (error) {
        // Each further key would wait too. A deletion can be repeated, so the whole request fails.
        if (isStalled(error)) throw error
        const { code, message } = s3ErrorOf(error)
        const place = { bucket: bucket.name, bucketId: bucket.id, key: clipped(key), versionId: versionId && clipped(versionId) }
        noteObject(call.notes, { ...place, error: code, failure: failureOf(error) })
        logTouch(call, bucket, { ...touch, ...outcomeOf(error) })
        results[n] = { Error: { Key: key, VersionId: versionId, Code: code, Message: message } }
      }
    }
    const sequences = sequencesOf(objects)
    using lanes = takeLanes(call, sequences.length)
    await forEachLimit(sequences, lanes.count, (sequence) => forEachLimit(sequence, 1, remove))
    const shown = quiet ? results.filter((result) => result['Error'] !== undefined) : results
    const of = (name: string): XmlNode[] => shown.map((result) => result[name] as XmlNode | undefined).filter((node) => node !== undefined)
    return { status: 200, body: xmlDocument('DeleteResult', { Deleted: of('Deleted'), Error: of('Error') }) }
  },
}
