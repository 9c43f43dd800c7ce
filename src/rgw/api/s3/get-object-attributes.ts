// GetObjectAttributes: GET /bucket/key?attributes

import { type ChecksumAlgorithm, checksumElement } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { wholeNumber } from '../../http/request.ts'
import { httpTime } from '../../http/response.ts'
import { type XmlNode, xmlDocument } from '../../http/xml/mod.ts'
import { openObject, ownBucket, permit, readAction } from '../../service/calls/authorize.ts'
import { versionHeaders, versionOf } from '../../service/calls/version-ids.ts'
import { storedKey } from '../../service/objects/encryption.ts'
import type { OpenedObject } from '../../storage/buckets/objects/objects.ts'
import { classOf } from '../../storage/buckets/storage-classes.ts'
import type { Operation } from './operation.ts'

const known = new Set(['ETag', 'Checksum', 'ObjectParts', 'StorageClass', 'ObjectSize'])

const PARTS_MAX = 1000

/** Like Ceph's gateway, this also lists parts that have no checksum. AWS only counts them. */
function partsOf({ head, parts: all }: OpenedObject, marker: number, max: number): XmlNode {
  const algorithm = head.checksum?.algorithm as ChecksumAlgorithm | undefined
  const left = all.filter(({ number }) => (number ?? 0) > marker)
  const parts = left.slice(0, max)
  return {
    PartsCount: head.parts,
    PartNumberMarker: marker,
    NextPartNumberMarker: parts.at(-1)?.number ?? marker,
    MaxParts: max,
    IsTruncated: left.length > parts.length,
    Part: parts.map(({ number, size, checksum }) => ({
      PartNumber: number ?? 0,
      Size: size ?? 0,
      ...(algorithm && checksum ? { [checksumElement(algorithm)]: checksum } : {}),
    })),
  }
}

export const getObjectAttributes: Operation = {
  name: 'GetObjectAttributes',
  request: 'GET /bucket/key?attributes',
  action: 's3:GetObjectAttributes',
  async run(call) {
    const wanted = new Set((call.headers.get('x-amz-object-attributes') ?? '').split(',').map((one) => one.trim()))
    if ([...wanted].some((one) => !known.has(one))) throw new S3Error('InvalidArgument', 'Invalid attribute name specified.')
    const max = wholeNumber('x-amz-max-parts', call.headers.get('x-amz-max-parts'), PARTS_MAX, 0, PARTS_MAX)
    const marker = wholeNumber('x-amz-part-number-marker', call.headers.get('x-amz-part-number-marker'), 0, 0, 10_000)
    const bucket = await ownBucket(call)
    const opened = await openObject(call, bucket, undefined)
    const { head, versionId } = opened
    // Only here does MinIO ask for s3:GetObjectVersion itself.
    const action = readAction(versionOf(call.query))
    permit(call, bucket, { action, inMinio: { action } }, head)
    await storedKey(call, bucket, opened)
    const { checksum } = head
    return {
      status: 200,
      headers: { 'last-modified': httpTime(head.mtimeMs), ...versionHeaders(versionId) },
      body: xmlDocument('GetObjectAttributesResponse', {
        ETag: wanted.has('ETag') ? head.etag : undefined,
        Checksum:
          wanted.has('Checksum') && checksum?.algorithm
            ? { [checksumElement(checksum.algorithm as ChecksumAlgorithm)]: checksum.value ?? '', ChecksumType: checksum.type ?? '' }
            : undefined,
        ObjectParts: wanted.has('ObjectParts') && head.parts > 0 ? partsOf(opened, marker, max) : undefined,
        StorageClass: wanted.has('StorageClass') ? classOf(head) : undefined,
        ObjectSize: wanted.has('ObjectSize') ? head.size : undefined,
      }),
    }
  },
}
