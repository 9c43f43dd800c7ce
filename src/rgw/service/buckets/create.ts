// Creates a bucket, for S3 and for Swift.

import { pb } from '../../../../proto/mod.ts'
import { splitBucketName } from '../../access/accounts.ts'
import { AS_CREATION } from '../../access/policies/minio-meaning.ts'
import { S3Error } from '../../common/errors.ts'
import { grantsOf } from '../../storage/buckets/access.ts'
import type { BucketSettings } from '../../storage/buckets/buckets.ts'
import { type Bucket, regionOf } from '../../storage/buckets/layout.ts'
import { hasObjectLock, LOCK_SETTING } from '../../storage/buckets/locks.ts'
import { settingOf } from '../../storage/buckets/settings.ts'
import { DEFAULT_CLASS_SETTING, STANDARD } from '../../storage/buckets/storage-classes.ts'
import { checkSystemName } from '../callers/system-routes.ts'
import { notePublicAcl } from '../calls/access-warnings.ts'
import { type AccessScope, checkNotDenied, isAllowed, permit, permitInitialAcl, precheck } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import { checkAcl } from '../objects/grantees.ts'
import { type BucketEdits, edited } from './update.ts'

export interface NewBucket {
  /** Default: the gateway's own region. */
  readonly region?: string
  /** The settings that S3's CreateBucket can make. Each needs its own action. */
  readonly settings?: BucketSettings
  /** The values that policy conditions see. */
  readonly asked?: AccessScope
  /** Further settings, as changes of the new record. */
  readonly edits?: BucketEdits
}

/** Refuses a creation that no settings could make acceptable, before they are read. @throws S3Error AccessDenied. */
export function precheckCreation(call: S3Call): void {
  precheck(call, undefined)
  if (splitBucketName(call.bucket).tenant !== call.owner.tenant)
    throw new S3Error('AccessDenied', "A bucket can be created only in its owner's tenant.")
}

/**
 * s3:CreateBucket, and the action of each setting that the request makes.
 * @param existing the bucket, if it is created again. @returns the settings that take effect. @throws S3Error AccessDenied.
 */
function permitSettings(call: S3Call, existing: Bucket | undefined, wanted: BucketSettings, asked: AccessScope): BucketSettings {
  const { acl, settings } = wanted
  const sets = (name: string): boolean => settings?.some((setting) => setting.name === name) ?? false
  const actions = [
    's3:CreateBucket',
    ...(sets('ownershipControls') ? ['s3:PutBucketOwnershipControls'] : []),
    ...(sets(LOCK_SETTING) ? ['s3:PutBucketObjectLockConfiguration', 's3:PutBucketVersioning'] : []),
    ...(sets('tagging') ? ['s3:TagResource'] : []),
  ]
  for (const action of actions) permit(call, existing, { ...asked, action })
  if (sets('tagging')) checkNotDenied(call, existing, { ...asked, action: 's3:PutBucketTagging' })
  return !acl || permitInitialAcl(call, existing, { ...asked, action: 's3:PutBucketAcl' }, AS_CREATION)
    ? wanted
    : { ...wanted, acl: undefined }
}

/** Returns the settings that the request makes, and the default storage class of its user. @throws S3Error. */
async function initialSettings(call: S3Call, { settings = {}, edits }: NewBucket): Promise<BucketSettings> {
  const storageClass = call.user.placement?.split('/')[1] ?? STANDARD
  const inherited = storageClass === STANDARD ? [] : [{ name: DEFAULT_CLASS_SETTING, document: Buffer.from(storageClass) }]
  const initial = { ...settings, settings: [...(settings.settings ?? []), ...inherited] }
  if (!edits) return initial
  const blank = pb.RgwBucket.decode(pb.RgwBucket.encode({ ...initial, name: call.bucket, owner: call.owner.id }))
  const { acl, settings: documents, swiftMetadata, swiftArchive, swiftHistory, versioning, versionedMs } = await edited(blank, edits)
  return { acl, settings: documents, swiftMetadata, swiftArchive, swiftHistory, versioning, versionedMs }
}

/** @returns false if the caller's owner has the bucket already. @throws S3Error AccessDenied, BucketAlreadyExists, TooManyBuckets. */
export async function createBucket(call: S3Call, wanted: NewBucket): Promise<boolean> {
  const { store, owner, bucket } = call
  precheckCreation(call)
  const permitted = permitSettings(call, undefined, wanted.settings ?? {}, wanted.asked ?? {})
  await checkSystemName(call)
  const settings = await initialSettings(call, { ...wanted, settings: permitted })
  try {
    const created = await store.buckets.create(bucket, owner.id, owner.maxBuckets, wanted.region, settings)
    if (call.notes) call.notes.bucketId = created.id
    notePublicAcl(call, created, grantsOf(created.acl) ?? [])
    await store.events.announceBucket(call, created, 'BucketCreated:*')
    return true
  } catch (error) {
    // This gateway may have cached the bucket as missing.
    store.buckets.forget(bucket)
    if (error instanceof S3Error && error.code === 'BucketAlreadyOwnedByYou') return false
    throw error
  }
}

/** In us-east-1 the owner may create a bucket again, which replaces its ACL. @throws S3Error BucketAlreadyOwnedByYou, AccessDenied. */
export async function createAgain(call: S3Call, { settings = {}, asked = {} }: NewBucket): Promise<void> {
  const { buckets } = call.store
  const alreadyOwned = new S3Error('BucketAlreadyOwnedByYou', undefined, { BucketName: call.bucket })
  const check = (existing: Bucket): void => {
    // A client must not believe that the bucket has locks, tags or an ownership that it lacks.
    const has = ({ name, document }: pb.RgwSetting.$Properties): boolean =>
      name === LOCK_SETTING
        ? hasObjectLock(existing)
        : Buffer.from(document ?? '').equals(settingOf(existing, name ?? '') ?? new Uint8Array(0))
    if (existing.owner !== call.owner.id || regionOf(existing, call.region) !== 'us-east-1' || !(settings.settings ?? []).every(has))
      throw alreadyOwned
    // Clients create a bucket only to be sure that it exists. They expect this error, not AccessDenied.
    const mayReset = !existing.acl || isAllowed(call, existing, { action: 's3:PutBucketAcl' })
    if (!settings.acl && !(mayReset && isAllowed(call, existing, asked))) throw alreadyOwned
    if (permitSettings(call, existing, settings, asked).acl !== settings.acl) throw alreadyOwned
    if (settings.acl) checkAcl(call, existing, grantsOf(settings.acl) ?? [])
  }
  const existing = await buckets.get(call.bucket)
  check(existing)
  if (!existing.acl && !settings.acl) return
  await buckets.update(call.bucket, (current) => {
    check(current)
    return { ...current, acl: settings.acl ?? null } as Bucket
  })
}
