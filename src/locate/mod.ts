// Resolves an S3 key, an image offset, a file or a RADOS name to its RADOS objects. `sepiola locate` and the dashboard use it.
export { type LocateResult, locate, type ObjectRange, resolveTarget, type Step } from './resolve.ts'
export { parseTarget } from './target.ts'
