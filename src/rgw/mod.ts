// The S3 gateway: `startRgw` serves S3 over a librados connection, `UserStore` manages its users.

export { isBucketName } from './common/bucket-names.ts'
export type { RequestRecord } from './common/request-record.ts'
export * from './deprecated.ts'
export { checkFault, type S3Fault } from './gateway/faults.ts'
/** @internal */
export { Front } from './gateway/front.ts'
export type { InProcessRequest, InProcessResponse } from './gateway/in-process.ts'
export { type Rgw, type RgwOptions, startRgw } from './gateway/start.ts'
export { type AccessTest, policy, testAccess } from './service/admin/access.ts'
export {
  type BulkOptions,
  checkUser,
  chownBucket,
  linkBucket,
  listBucket,
  radosObjectsOf,
  removeBucket,
  unlinkBucket,
} from './service/admin/buckets.ts'
export { checkBucket } from './service/admin/check.ts'
export { garbageList } from './service/admin/gc.ts'
export { userJson } from './service/admin/json.ts'
export { lifecycleGet, lifecycleList, lifecycleProcess } from './service/admin/lifecycle.ts'
export { type S3ObjectExtent, type S3ObjectLocation, whereIsS3Object } from './service/admin/locate.ts'
export { objectManifest, objectStat, putObject, reindexObject, removeObject } from './service/admin/objects.ts'
export { openStore } from './service/admin/open-store.ts'
export { notificationList, topicGet, topicList } from './service/admin/topics.ts'
export { bucketStats, limitCheck, userStats } from './service/admin/usage.ts'
export { renameUser } from './service/admin/user-changes.ts'
export {
  attach,
  attachedJson,
  changeCaps,
  removeSubuser,
  removeSwiftKey,
  type SubuserChange,
  setSubuser,
  subuserNames,
} from './service/admin/users.ts'
export {
  metadataGet,
  metadataList,
  placementPools,
  placementTargets,
  zonegroupJson,
  zonegroupList,
  zoneJson,
  zoneList,
} from './service/admin/zone.ts'
export type { Store } from './service/store.ts'
export { collectEarly, type GcResult } from './storage/buckets/gc/early.ts'
export { providerJson } from './storage/identities/providers.ts'
export { checkPolicy } from './storage/identities/records.ts'
export { checkSessionLength, type Role, roleJson } from './storage/identities/roles.ts'
export { UserStore } from './storage/identities/user-store.ts'
export { type AccessKey, checkKey, checkUid, type User, type UserChange } from './storage/identities/users.ts'
export type { S3EventListener } from './workers/events/mod.ts'
export type { S3Event } from './workers/events/record.ts'
