// The gateway's internals that the dashboard's routes for identities use (dashboard/server/identities).

export { minioAdminActions } from './access/policies/minio-actions.ts'
export { Account } from './api/minio/account.ts'
export { associationNeed } from './api/minio/attachments.ts'
export type { AdminCall } from './api/minio/call.ts'
export { identityOperations } from './api/minio/identities.ts'
export { isObject } from './common/json.ts'
export { ServiceError } from './common/service-error.ts'
export { lostKeyReason } from './service/admin/refused-identities.ts'
export { mayCreateBucket, Reach } from './service/buckets/reach.ts'
export { explainAccess, explainRefusal, type SupposedRequest, supposedCall } from './service/callers/explain.ts'
export { ownerFor } from './storage/identities/requesters.ts'
export { anonymous } from './storage/identities/users.ts'
