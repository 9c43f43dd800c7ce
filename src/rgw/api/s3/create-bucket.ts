// CreateBucket: PUT /bucket

import type { pb } from '../../../../proto/mod.ts'
import { splitBucketName } from '../../access/accounts.ts'
import { ofOwner } from '../../access/acl.ts'
import { isBucketName } from '../../common/bucket-names.ts'
import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { parseXml, xmlDocument } from '../../http/xml/mod.ts'
import { type AccessScope, checkNotDenied, isAllowed, permit, precheck } from '../../service/calls/authorize.ts'
import { type Operation, refuseHeaders, type S3Call } from '../../service/calls/call.ts'
import type { Tag } from '../../service/calls/tagging-header.ts'
import { checkAcl, grantsOfHeaders } from '../../service/objects/grantees.ts'
import { newLockSetting } from '../../service/objects/locks.ts'
import { checkTags } from '../../service/objects/metadata.ts'
import { aclRecord, grantsOf } from '../../storage/buckets/access.ts'
import type { BucketSettings } from '../../storage/buckets/buckets.ts'
import { type Bucket, DEFAULT_LOCATION, regionOf } from '../../storage/buckets/layout.ts'
import { hasObjectLock, LOCK_SETTING } from '../../storage/buckets/locks.ts'
import { settingOf } from '../../storage/buckets/settings.ts'
import { DEFAULT_CLASS_SETTING, STANDARD } from '../../storage/buckets/storage-classes.ts'
import { ownershipControls, ownerships } from './access-settings.ts'
import { bucketTagging, tagsOf } from './tagging.ts'

const isAgain = (error: unknown): boolean => error instanceof S3Error && error.code === 'BucketAlreadyOwnedByYou'

/** Reads the ACL and the Object Ownership of the new bucket from the headers. @throws S3Error. */
async function accessSettings(call: S3Call): Promise<BucketSettings> {
  const { headers, owner } = call
  const ownership = headers.get('x-amz-object-ownership')
  if (ownership !== undefined && !ownerships.some((one) => one === ownership))
    throw new S3Error('InvalidArgument', undefined, { ArgumentName: 'x-amz-object-ownership', ArgumentValue: ownership })
  const grants = await grantsOfHeaders(call, owner.id, owner.id)
  if (ownership === 'BucketOwnerEnforced' && grants?.some(({ id }) => id !== owner.id))
    throw new S3Error('InvalidBucketAclWithObjectOwnership')
  const isPrivate = !grants || JSON.stringify(grants) === JSON.stringify([ofOwner(owner.id)])
  const document = xmlDocument('OwnershipControls', { Rule: { ObjectOwnership: ownership } })
  return {
    acl: isPrivate ? undefined : aclRecord(grants),
    settings: ownership === undefined ? [] : [{ name: 'ownershipControls', document: Buffer.from(document) }],
  }
}

/** s3:CreateBucket, and the action of each setting that the request makes. @param existing the bucket, if it is created again. @throws S3Error AccessDenied. */
function permitSettings(call: S3Call, existing: Bucket | undefined, { acl, settings }: BucketSettings, asked: AccessScope): void {
  const sets = (name: string): boolean => settings?.some((setting) => setting.name === name) ?? false
  const actions = [
    's3:CreateBucket',
    ...(acl ? ['s3:PutBucketAcl'] : []),
    ...(sets(ownershipControls.name) ? ['s3:PutBucketOwnershipControls'] : []),
    ...(sets(LOCK_SETTING) ? ['s3:PutBucketObjectLockConfiguration', 's3:PutBucketVersioning'] : []),
    ...(sets(bucketTagging.name) ? ['s3:TagResource'] : []),
  ]
  for (const action of actions) permit(call, existing, { ...asked, action })
  if (sets(bucketTagging.name)) checkNotDenied(call, existing, { ...asked, action: 's3:PutBucketTagging' })
}

/** In us-east-1 the owner may create a bucket again, which replaces its ACL. @throws S3Error BucketAlreadyOwnedByYou, AccessDenied. */
async function createAgain(call: S3Call, settings: BucketSettings, asked: AccessScope, alreadyOwned: unknown): Promise<void> {
  const { buckets } = call.store
  const check = (existing: Bucket): void => {
    // A client must not believe that the bucket has locks, tags or an ownership that it lacks.
    const has = ({ name, document }: pb.RgwSetting.$Properties): boolean =>
      name === LOCK_SETTING
        ? hasObjectLock(existing)
        : Buffer.from(document ?? '').equals(settingOf(existing, name ?? '') ?? new Uint8Array(0))
    if (existing.owner !== call.owner.id || regionOf(existing, call.region) !== 'us-east-1' || !settings.settings?.every(has))
      throw alreadyOwned
    // Clients create a bucket only to be sure that it exists. They expect this error, not AccessDenied.
    const mayReset = !existing.acl || isAllowed(call, existing, { action: 's3:PutBucketAcl' })
    if (!settings.acl && !(mayReset && isAllowed(call, existing, asked))) throw alreadyOwned
    permitSettings(call, existing, settings, asked)
    if (settings.acl) checkAcl(existing, grantsOf(settings.acl) ?? [])
  }
  const existing = await buckets.get(call.bucket)
  check(existing)
  if (!existing.acl && !settings.acl) return
  await buckets.update(call.bucket, (current) => {
    check(current)
    return { ...current, acl: settings.acl ?? null } as Bucket
  })
}

export const createBucket: Operation = async (call) => {
  const { store, owner, bucket, body, headers, verified, region } = call
  precheck(call, undefined)
  const { tenant, name } = splitBucketName(bucket)
  if (tenant !== owner.tenant) throw new S3Error('AccessDenied', "A bucket can be created only in its owner's tenant.")
  // A DNS label cannot start or end with '-'. Existing buckets with such a name remain usable.
  if (!isBucketName(name) || (/\.-|-\./.test(name) && !(await store.buckets.find(bucket))))
    throw new S3Error('InvalidBucketName', undefined, { BucketName: bucket })
  refuseHeaders(headers)
  let constraint = ''
  let locationConstraint: string | undefined
  let tags: Tag[] = []
  const { body: document } = await readDocument(body, headers, verified, 16_384)
  if (document.byteLength > 0) {
    const configuration = parseXml(document, 'CreateBucketConfiguration')
    configuration.refuse('Location', 'Bucket')
    if (configuration.one('Tags')) tags = checkTags(tagsOf(configuration, 'Tags'), 'Bucket')
    constraint = configuration.one('LocationConstraint')?.text.trim() ?? ''
    locationConstraint = constraint || undefined
    if (['us-east-1', region].includes(constraint)) constraint = ''
    // A client can create buckets only in the region that it signs for. A us-east-1 client or an unsigned request can use any region.
    const signed = verified.claim.scope.region || 'us-east-1'
    const isOwn = constraint === '' || constraint === DEFAULT_LOCATION
    if (!isOwn && (!/^[\w-]{1,63}$/.test(constraint) || (signed !== constraint && signed !== 'us-east-1'))) {
      throw new S3Error(
        'IllegalLocationConstraintException',
        `The ${constraint} location constraint is incompatible for the region specific endpoint this request was sent to.`,
      )
    }
  }
  const access = await accessSettings(call)
  const tagging = xmlDocument('Tagging', { TagSet: { Tag: tags.map(({ name, value }) => ({ Key: name, Value: value })) } })
  if (tags.length > 0) access.settings?.push({ name: bucketTagging.name, document: Buffer.from(tagging) })
  const lockHeader = headers.get('x-amz-bucket-object-lock-enabled')?.toLowerCase() ?? 'false'
  if (lockHeader !== 'true' && lockHeader !== 'false')
    throw new S3Error('InvalidArgument', undefined, { ArgumentName: 'x-amz-bucket-object-lock-enabled' })
  const locks = lockHeader === 'true'
  const settings: BucketSettings = !locks
    ? access
    : {
        ...access,
        settings: [...(access.settings ?? []), newLockSetting()],
        versioning: 'Enabled',
        versionedMs: store.context.env.clock.now(),
      }
  const asked = { requestTags: tags, locationConstraint }
  permitSettings(call, undefined, settings, asked)
  const storageClass = call.user.placement?.split('/')[1] ?? STANDARD
  const inherited = storageClass === STANDARD ? [] : [{ name: DEFAULT_CLASS_SETTING, document: Buffer.from(storageClass) }]
  try {
    const all = { ...settings, settings: [...(settings.settings ?? []), ...inherited] }
    const created = await store.buckets.create(bucket, owner.id, owner.maxBuckets, constraint, all)
    store.events.announceBucket(call, created, 'BucketCreated:*')
  } catch (error) {
    store.buckets.forget(bucket)
    if (!isAgain(error)) throw error
    await createAgain(call, settings, asked, error)
  }
  return { status: 200, headers: { location: `/${name}` }, body: new Uint8Array(0) }
}
