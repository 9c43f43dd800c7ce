// ListObjectVersions: GET /bucket?versions

import { EXACT_TIMES_HEADER } from '../../../s3/extensions.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { S3Error } from '../../common/errors.ts'
import { KEY_MAX_BYTES } from '../../http/request.ts'
import { encodeKey, isoTime, quoted } from '../../http/response.ts'
import { type XmlNode, xmlDocument } from '../../http/xml/mod.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import { checkedVersion } from '../../service/calls/version-ids.ts'
import type { DirEntry } from '../../storage/buckets/layout.ts'
import { classOf } from '../../storage/buckets/storage-classes.ts'
import { type ListedVersion, listVersions } from '../../storage/buckets/versions/list.ts'
import { listedMetadata } from './list-metadata.ts'
import { listParameters, ownerNames } from './list-objects.ts'
import { LISTING_BYTES, type Operation, ownerNode } from './operation.ts'
import { restoreStatus } from './restore-object.ts'

/** An imported object keeps the milliseconds that its source listed. */
const listedTime = ({ mtimeMs, origin }: DirEntry, isExact: boolean): string =>
  origin || isExact ? new Date(mtimeMs).toISOString() : isoTime(mtimeMs)

export const listObjectVersions: Operation = {
  name: 'ListObjectVersions',
  request: 'GET /bucket?versions',
  action: 's3:ListBucketVersions',
  reservedBytes: LISTING_BYTES,
  async run(call) {
    const { prefix, delimiter, max, encoding } = listParameters(call)
    const { query, store } = call
    const keyMarker = query.get('key-marker') ?? ''
    const idMarker = query.get('version-id-marker') ?? ''
    if (idMarker !== '' && keyMarker === '') {
      throw new S3Error('InvalidArgument', 'A version-id marker cannot be specified without a key marker.', {
        ArgumentName: 'version-id-marker',
        ArgumentValue: idMarker,
      })
    }
    const markerId = checkedVersion(idMarker || undefined)
    // A marker that is too long to be a key has no versions to continue in.
    const afterId = Buffer.byteLength(keyMarker) > KEY_MAX_BYTES ? undefined : markerId
    const bucket = await store.objects.forVersions(await ownBucket(call))
    await store.objects.checkVersionId(bucket, markerId)
    const listing =
      max === 0
        ? { versions: [], commonPrefixes: [], truncated: false, last: { key: '', id: undefined } }
        : await listVersions(store.context, store.index, bucket, { prefix, delimiter, after: keyMarker, afterId, max })
    const { versions, commonPrefixes, truncated, last } = listing
    const owners = await ownerNames(
      call,
      versions.map(({ entry }) => entry.owner),
    )
    const more = await listedMetadata(call, bucket, versions)
    const isExact = call.headers.get(EXACT_TIMES_HEADER) === 'true'
    const encode = (text: string): string => encodeKey(text, encoding)
    const shown = ({ key, id, latest, marker, entry }: ListedVersion): XmlNode => {
      const owner = ownerNode(entry.owner, owners.get(entry.owner) ?? '')
      const common = { Key: encode(key), VersionId: id, IsLatest: latest, LastModified: listedTime(entry, isExact) }
      if (marker) return { ...common, Owner: owner }
      return {
        ...common,
        ETag: quoted(entry.etag),
        ChecksumAlgorithm: entry.checksumAlgorithm || undefined,
        ChecksumType: entry.checksumType || undefined,
        Size: entry.size,
        Owner: owner,
        StorageClass: classOf(entry),
        RestoreStatus: restoreStatus(call, entry),
      }
    }
    return {
      status: 200,
      body: xmlDocument('ListVersionsResult', {
        Name: plainBucketName(bucket.name),
        Prefix: encode(prefix),
        KeyMarker: encode(keyMarker),
        VersionIdMarker: idMarker,
        NextKeyMarker: truncated ? encode(last.key) : undefined,
        NextVersionIdMarker: truncated ? last.id : undefined,
        MaxKeys: max,
        Delimiter: delimiter === '' ? undefined : encode(delimiter),
        EncodingType: encoding,
        IsTruncated: truncated,
        // Versions and delete markers are interleaved, because some clients depend on that order.
        '': versions.map((version, n) => ({ [version.marker ? 'DeleteMarker' : 'Version']: { ...shown(version), ...more[n] } })),
        CommonPrefixes: commonPrefixes.map((one) => ({ Prefix: encode(one) })),
      }),
    }
  },
}
