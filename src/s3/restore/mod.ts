// Shows and restores an earlier state of a versioned bucket, with S3's own requests. The dashboard and `sepiola bucket restore` use it.

export type { BucketAccess } from './history.ts'
export { pastKeys, wasPresent } from './past.ts'
export { checkVersioning, previewRestore, restore } from './restore.ts'
export * from './types.ts'
