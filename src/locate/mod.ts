// Resolves an S3 key, an image offset, a file or a RADOS name to its RADOS objects. `sepiola locate` and the dashboard use it.
export { type Located, locate, type ObjectRange, openDoor, type Step } from './resolve.ts'
export { locateUsage, parseTarget } from './target.ts'
