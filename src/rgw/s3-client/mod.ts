// The client for remote S3 servers, which replication, migration and backup use.
export { keyIn, parseEndpointUrl, S3Client, type S3ClientOptions } from './client.ts'
export { ignoring, RemoteS3Error, textIn } from './errors.ts'
export type * from './types.ts'
