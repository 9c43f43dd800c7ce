// CopyObject: PUT /bucket/key with x-amz-copy-source

import { type ChecksumAlgorithm, checksumElement, wantedAlgorithm } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { isoTime, quoted } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import type { Head } from '../../storage/buckets/layout.ts'
import type { StoredHead } from '../../storage/buckets/versions.ts'
import { actionFor } from '../calls/actions.ts'
import { announce } from '../calls/announce.ts'
import { checkNotDenied, expectedBucket, permit, precheck } from '../calls/authorize.ts'
import { type Operation, refuseHeaders, type S3Call } from '../calls/call.ts'
import { journalOf } from '../calls/journal.ts'
import { newVersionHeaders } from '../calls/version-ids.ts'
import { openSource, uploadOf, withEitherPlus } from './copy-source.ts'
import { asksForCrypt, newCrypt, writtenCryptHeaders } from './encryption.ts'
import { expirationHeader } from './expiration.ts'
import { metadataOf } from './metadata.ts'
import { newObject, tagsOfMetadata } from './new-object.ts'
import { writeCondition } from './preconditions.ts'

const METADATA_DIRECTIVE = 'x-amz-metadata-directive'

/** COPY (the default) or REPLACE. */
function directive(call: S3Call, header: string): 'COPY' | 'REPLACE' {
  const value = (call.headers.get(header) ?? 'COPY').toUpperCase()
  if (value !== 'COPY' && value !== 'REPLACE') {
    throw new S3Error('InvalidArgument', `Unknown ${header.slice(6)}.`, {
      ArgumentName: header,
      ArgumentValue: value,
    })
  }
  return value
}

/** The directive is accepted in any case. Policy conditions must see the value that takes effect. */
function withCanonicalDirective(call: S3Call): S3Call {
  const value = call.headers.get(METADATA_DIRECTIVE)
  return value === undefined ? call : { ...call, headers: new Map(call.headers).set(METADATA_DIRECTIVE, value.toUpperCase()) }
}

export const copyObject: Operation = withEitherPlus(async (request) => {
  const call = withCanonicalDirective(request)
  const { store, headers, signal } = call
  refuseHeaders(headers, { locks: true })
  const metadataDirective = directive(call, METADATA_DIRECTIVE)
  const taggingDirective = directive(call, 'x-amz-tagging-directive')
  const given = call.metadata ?? metadataOf(headers)
  const wanted = wantedAlgorithm(headers)
  const target = await expectedBucket(call)
  // The tags of the new object may come from the source.
  precheck(call, target)
  const condition = writeCondition(call, target)
  const source = await openSource(call)
  const { head: from, key: fromKey } = source.opened
  const max = call.options.get('rgw_max_put_size_bytes')
  if (from.size > max) {
    throw new S3Error('InvalidRequest', `The specified copy source is larger than the maximum allowable size for a copy source: ${max}`)
  }
  const metadata = {
    ...(metadataDirective === 'COPY' ? from.metadata : given),
    // As in AWS, the redirect location is never copied. Nor is Swift's expiry time.
    redirect: given.redirect,
    deleteAtMs: given.deleteAtMs,
    tags: (taggingDirective === 'COPY' ? from.metadata?.tags : given.tags) ?? [],
  }
  const requestTags = tagsOfMetadata(metadata)
  permit(call, target, { requestTags })
  if (taggingDirective === 'COPY' && requestTags.length > 0) {
    const { versionId } = source
    checkNotDenied(call, source.bucket, { key: fromKey, versionId, action: actionFor('s3:GetObjectTagging', versionId) }, from)
  }
  const own = await newObject(call, target, metadata)
  const crypt = await newCrypt(call, target)
  const algorithm = wanted ?? ((from.checksum?.algorithm || undefined) as ChecksumAlgorithm | undefined)
  // In a versioned bucket, copying a named version creates a new version and replaces nothing.
  const inPlace = source.bucket.id === target.id && fromKey === call.key && !(source.versionId !== undefined && target.versioning !== '')
  let head: StoredHead
  if (inPlace) {
    const changes = wanted || given.redirect || from.storageClass || headers.has('x-amz-storage-class') || asksForCrypt(headers)
    if (metadataDirective === 'COPY' && taggingDirective === 'COPY' && !changes) {
      throw new S3Error(
        'InvalidRequest',
        "This copy request is illegal because it is trying to copy an object to itself without changing the object's metadata, storage class, website redirect location or encryption attributes.",
      )
    }
  }
  const check = (current: Head | undefined): void => {
    condition?.(current)
    if (inPlace && target.versioning === '' && current?.tag !== from.tag) throw new S3Error('ConditionalRequestConflict')
  }
  const beforeCommit = journalOf(call, target, 'REST.PUT.OBJECT')
  const isPlain = from.parts === 0 && !crypt && !from.crypt && algorithm === (from.checksum?.algorithm || undefined)
  if (inPlace && isPlain && from.storageClass === (own.placement?.storageClass ?? '') && target.versioning === '') {
    await beforeCommit?.(from)
    head = await store.objects.updateHead(target, call.key, (current) => {
      check(current)
      return { ...current, owner: own.owner, acl: own.acl, metadata, mtimeMs: store.context.env.clock.now() }
    })
  } else {
    const upload = uploadOf(source, 0, from.size, algorithm)
    const options = { metadata, ...own, crypt, condition: inPlace ? check : condition, beforeCommit, signal }
    head = await store.objects.put(target, call.key, upload, options)
  }
  await announce(call, target, 'ObjectCreated:Copy', head)
  const { checksum } = head
  return {
    status: 200,
    objectBytes: head.size,
    headers: {
      ...newVersionHeaders(head.versionId),
      ...writtenCryptHeaders(head.crypt, call),
      ...expirationHeader(target, call.key, head),
      ...(source.opened.versionId === undefined ? {} : { 'x-amz-copy-source-version-id': source.opened.versionId }),
    },
    body: xmlDocument('CopyObjectResult', {
      LastModified: isoTime(head.mtimeMs),
      ETag: quoted(head.etag),
      ...(checksum?.algorithm
        ? { [checksumElement(checksum.algorithm as ChecksumAlgorithm)]: checksum.value ?? '', ChecksumType: checksum.type ?? '' }
        : {}),
    }),
  }
})
