// The client for remote S3 servers, which replication, migration and backup use.
export { bucketInHost, parseEndpointUrl } from './addresses.ts'
export { S3Client } from './client.ts'
export { createBucket } from './create-bucket.ts'
export {
  errorFields,
  ignoring,
  isRefusal,
  isUnanswered,
  RemoteS3Error,
  S3CredentialsError,
  S3Outage,
  S3SignatureError,
  textIn,
  wrongAnswer,
} from './errors.ts'
export { type ListedEntry, listObjects, listPages } from './listing.ts'
export { evenPartSizes, sendParts } from './parts.ts'
export { readSetting, UNSUPPORTED } from './settings.ts'
export { Signer } from './signer.ts'
export type * from './types.ts'
