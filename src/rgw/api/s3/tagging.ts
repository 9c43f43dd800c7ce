// Tags of objects and of buckets: GET, PUT and DELETE of ?tagging.

import type { pb } from '../../../../proto/mod.ts'
import { compareUtf8 } from '../../../base/mod.ts'
import { readDocument } from '../../http/verified-body.ts'
import { parseXml, type XmlElement, xmlDocument } from '../../http/xml/mod.ts'
import { TAGGING } from '../../http/xml/shared-elements.ts'
import { announce } from '../../service/calls/announce.ts'
import { concealing, openObject, ownBucket, permitHead } from '../../service/calls/authorize.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { journalOf, journalRemoval } from '../../service/calls/journal.ts'
import type { Tag } from '../../service/calls/tagging-header.ts'
import { versionHeaders, versionOf } from '../../service/calls/version-ids.ts'
import { checkTags } from '../../service/objects/metadata.ts'
import type { Head } from '../../storage/buckets/layout.ts'
import { afterChange } from '../../workers/replication/states.ts'
import type { Operation } from './operation.ts'
import { settingOperations } from './settings.ts'

const DOCUMENT_MAX_BYTES = 64 << 10

export const getObjectTagging: Operation = {
  name: 'GetObjectTagging',
  request: 'GET /bucket/key?tagging',
  action: 's3:GetObjectTagging',
  async run(call) {
    const bucket = await ownBucket(call)
    const { head, versionId } = await openObject(call, bucket, undefined)
    const tags = (head.metadata?.tags ?? [])
      .map(({ name, value }) => ({ Key: name ?? '', Value: value ?? '' }))
      .sort((a, b) => compareUtf8(a.Key, b.Key))
    return { status: 200, headers: versionHeaders(versionId), body: xmlDocument('Tagging', { TagSet: { Tag: tags } }) }
  },
}

export const tagsOf = (document: XmlElement, list = 'TagSet'): Tag[] =>
  document
    .must(list)
    .all('Tag')
    .map((tag) => ({ name: tag.must('Key').text, value: tag.must('Value').text }))

/** @returns the response headers. */
async function setTags(call: S3Call, tags: Tag[], event: 'Put' | 'Delete'): Promise<Record<string, string>> {
  const bucket = await ownBucket(call)
  const asked = { requestTags: tags }
  const change = (head: Head): pb.RgwHead.$Properties => ({
    ...permitHead(call, bucket, head, asked),
    metadata: { ...head.metadata, tags },
  })
  const record = event === 'Put' ? journalOf(call, bucket, 'REST.PUT.OBJECT_TAGGING') : undefined
  if (record) await openObject(call, bucket, undefined, asked).then(({ head, versionId }) => record({ ...head, versionId }))
  const changed = call.store.objects.updateHead(bucket, call.key, change, versionOf(call.query))
  const head = await concealing(call, bucket, asked, changed)
  // A scan may have selected the version since it was read.
  if (head.versionId !== undefined && (head.replication?.destinations?.length || bucket.replicationEpoch > 0))
    await call.store.versions.amend(bucket, call.key, head.versionId, afterChange)
  if (event === 'Delete') await journalRemoval(call, bucket, 'REST.DELETE.OBJECT_TAGGING', call.key, head)
  await announce(call, bucket, `ObjectTagging:${event}`, head)
  return versionHeaders(head.versionId)
}

export const putObjectTagging: Operation = {
  name: 'PutObjectTagging',
  request: 'PUT /bucket/key?tagging',
  action: 's3:PutObjectTagging',
  async run(call) {
    await ownBucket(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const headers = await setTags(call, checkTags(tagsOf(parseXml(body, TAGGING))), 'Put')
    return { status: 200, headers, body: new Uint8Array(0) }
  },
}

export const deleteObjectTagging: Operation = {
  name: 'DeleteObjectTagging',
  request: 'DELETE /bucket/key?tagging',
  action: 's3:DeleteObjectTagging',
  async run(call) {
    return { status: 204, headers: await setTags(call, [], 'Delete') }
  },
}

export const TAGS_SETTING = 'tagging'

export const bucketTagging = settingOperations({
  name: TAGS_SETTING,
  ...TAGGING,
  absent: 'NoSuchTagSet',
  check: (document) => void checkTags(tagsOf(document), 'Bucket'),
  get: { name: 'GetBucketTagging', action: 's3:GetBucketTagging' },
  put: { name: 'PutBucketTagging', action: 's3:PutBucketTagging' },
  delete: { name: 'DeleteBucketTagging', action: 's3:PutBucketTagging' },
})
