// The S3 gateway: `startRgw` serves S3 over a librados connection, `UserStore` manages its users.
export { type AccessTest, policy, testAccess } from './admin/access.ts'
export {
  type BulkOptions,
  checkUser,
  chownBucket,
  linkBucket,
  listBucket,
  radosObjectsOf,
  removeBucket,
  unlinkBucket,
} from './admin/buckets.ts'
export { checkBucket } from './admin/check.ts'
export { garbageList } from './admin/gc.ts'
export { userJson } from './admin/json.ts'
export { lifecycleGet, lifecycleList, lifecycleProcess } from './admin/lifecycle.ts'
export { type S3ObjectExtent, type S3ObjectLocation, whereIsS3Object } from './admin/locate.ts'
export { objectManifest, objectStat, putObject, reindexObject, removeObject } from './admin/objects.ts'
export { openStore } from './admin/open-store.ts'
export { notificationList, topicGet, topicList } from './admin/topics.ts'
export { bucketStats, limitCheck, userStats } from './admin/usage.ts'
export { renameUser } from './admin/user-changes.ts'
export {
  attach,
  attachedJson,
  changeCaps,
  removeSubuser,
  removeSwiftKey,
  type SubuserChange,
  setSubuser,
  subuserNames,
} from './admin/users.ts'
export {
  metadataGet,
  metadataList,
  placementPools,
  placementTargets,
  zonegroupJson,
  zonegroupList,
  zoneJson,
  zoneList,
} from './admin/zone.ts'
export { collectEarly, type GcResult } from './bucket/gc-early.ts'
export { isBucketName } from './common/bucket-names.ts'
export * from './deprecated.ts'
export type { S3EventListener } from './events/mod.ts'
export type { S3Event } from './events/record.ts'
/** @internal */
export { Front } from './front.ts'
export { checkFault, type S3Fault } from './gateway/faults.ts'
export type { InProcessRequest, InProcessResponse } from './gateway/in-process.ts'
export { providerJson } from './identity/providers.ts'
export { checkPolicy } from './identity/records.ts'
export { checkSessionLength, type Role, roleJson } from './identity/roles.ts'
export { UserStore } from './identity/user-store.ts'
export { type AccessKey, checkKey, checkUid, type User, type UserChange } from './identity/users.ts'
export { type Rgw, type RgwOptions, startRgw } from './rgw.ts'
export type { Store } from './store.ts'
