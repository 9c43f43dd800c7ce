// Event records in MinIO's format, which differs from S3's in its names and key encoding, and adds the object's metadata and the client.
import { qualifiedBucketName } from '../../access/accounts.ts'
import { type Cause, eventRecord, type KeyChange } from './record.ts'

/** MinIO reports a change of tags as a creation. */
const MINIO_NAMES: Readonly<Record<string, string>> = {
  'ObjectTagging:Put': 'ObjectCreated:PutTagging',
  'ObjectTagging:Delete': 'ObjectCreated:DeleteTagging',
  'LifecycleExpiration:Delete': 'ObjectRemoved:Delete',
  'LifecycleExpiration:DeleteMarkerCreated': 'ObjectRemoved:DeleteMarkerCreated',
}
/** Returns MinIO's name for an event, without the `s3:` prefix. */
export const minioEventName = (name: string): string => MINIO_NAMES[name] ?? name

/** Encodes as Go's url.QueryEscape does. */
const queryEscaped = (key: string): string =>
  new URLSearchParams([['', key.toWellFormed()]]).toString().slice(1).replaceAll('*', '%2A').replaceAll('%7E', '~')
const capitalised = (name: string): string => name.replace(/(?<![^-])[a-z]/g, (letter) => letter.toUpperCase())

function metadataOf({ metadata }: KeyChange): object {
  if (!metadata) return {}
  const contentType = metadata.contentType || 'binary/octet-stream'
  const pairs = (metadata.user ?? []).map(({ name, value }) => [capitalised(`x-amz-meta-${name}`), value ?? ''])
  return { contentType, userMetadata: { ...Object.fromEntries(pairs), 'content-type': contentType } }
}

/** Accepts the arguments of `eventRecord`. */
export function minioRecord(...[cause, bucket, name, change, at]: Parameters<typeof eventRecord>) {
  const { s3, ...record } = eventRecord(cause, bucket, name, change, at)
  const principalId = principalOf(cause)
  const { sourceIPAddress } = record.requestParameters
  const region = cause.region === 'us-east-1' ? '' : cause.region
  return {
    ...record,
    eventVersion: '2.0',
    eventSource: 'minio:s3',
    awsRegion: region,
    eventName: `s3:${minioEventName(name)}`,
    userIdentity: { principalId },
    requestParameters: { principalId, region, sourceIPAddress },
    s3: {
      ...s3,
      configurationId: 'Config',
      bucket: { ...s3.bucket, ownerIdentity: { principalId } },
      object: { ...s3.object, key: queryEscaped(change.key), ...metadataOf(change) },
    },
    source: { host: sourceIPAddress, port: '', userAgent: cause.headers?.get('user-agent') ?? '' },
  }
}

/** MinIO identifies the sender by its access key. */
const principalOf = ({ verified, user }: Cause): string => verified?.claim.accessKey ?? user.uid

/** Returns the body that a webhook receives. */
export function webhookMessage(...given: Parameters<typeof eventRecord>): string {
  const [, bucket, , { key }] = given
  const record = minioRecord(...given)
  return JSON.stringify({ EventName: record.eventName, Key: `${qualifiedBucketName(bucket.name)}/${key}`, Records: [record] })
}
