// The S3 client. Replication, migration, backup, the dashboard, `mc` and `thrash` all send their requests with it.

export { bucketInHost, parseEndpointUrl } from './addresses.ts'
export { type RetryPolicy, S3Client } from './client.ts'
export { confirmUpload, type Receipt, type SentData, unquoted } from './confirm.ts'
export { inheritedHeaders, repeatedHeaders } from './copied-headers.ts'
export { createBucket } from './create-bucket.ts'
export {
  errorFields,
  errorOf,
  ignoring,
  isRefusal,
  isTemporaryStatus,
  isUnanswered,
  RemoteS3Error,
  S3CredentialsError,
  S3Outage,
  S3SignatureError,
  statusOfError,
  textIn,
  wrongAnswer,
} from './errors.ts'
export { fromWire, httpTransport, pinnedTo } from './http-transport.ts'
export { type ListedEntry, listObjects, listPages } from './listing.ts'
export { readSetting, UNSUPPORTED } from './settings.ts'
export { pathOf, presign, UNSIGNED_PAYLOAD } from './signer.ts'
export type * from './types.ts'
export { type CreatingRequest, etagIn, evenPartSizes, sendVersion } from './upload.ts'
