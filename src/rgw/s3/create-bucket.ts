// PUT /bucket

import type { pb } from '../../../proto/mod.ts'
import { ofOwner } from '../access/acl.ts'
import { readDocument } from '../body.ts'
import type { BucketSettings } from '../bucket/buckets.ts'
import type { Bucket } from '../bucket/layout.ts'
import { keepsLocks, LOCK_SETTING } from '../bucket/locks.ts'
import { settingOf } from '../bucket/settings.ts'
import { aclRecord } from '../bucket-access.ts'
import { S3Error } from '../errors.ts'
import { isBucketName } from '../request.ts'
import { parseXml, xmlDocument } from '../xml.ts'
import { permit } from './access.ts'
import { ownerships } from './access-settings.ts'
import { grantsOfHeaders } from './grantees.ts'
import { checkTags } from './metadata.ts'
import { newLockSetting } from './object-lock.ts'
import { type Operation, refuseHeaders, regionOf, type S3Call } from './operation.ts'
import { bucketTagging, tagsOf } from './tagging.ts'
import type { Tag } from './tags.ts'

const isAgain = (error: unknown): boolean => error instanceof S3Error && error.code === 'BucketAlreadyOwnedByYou'

/** What headers say about access to the new bucket. @throws S3Error. */
async function accessSettings(call: S3Call): Promise<BucketSettings> {
  const { headers, user } = call
  const ownership = headers.get('x-amz-object-ownership')
  if (ownership !== undefined && !ownerships.some((one) => one === ownership))
    throw new S3Error('InvalidArgument', undefined, { ArgumentName: 'x-amz-object-ownership', ArgumentValue: ownership })
  const grants = await grantsOfHeaders(call, user.uid, user.uid)
  if (ownership === 'BucketOwnerEnforced' && grants?.some(({ id }) => id !== user.uid))
    throw new S3Error('InvalidBucketAclWithObjectOwnership')
  const isPrivate = !grants || JSON.stringify(grants) === JSON.stringify([ofOwner(user.uid)])
  const document = xmlDocument('OwnershipControls', { Rule: { ObjectOwnership: ownership } })
  return {
    acl: isPrivate ? undefined : aclRecord(grants),
    settings: ownership === undefined ? [] : [{ name: 'ownershipControls', document: Buffer.from(document) }],
  }
}

export const createBucket: Operation = async (call) => {
  const { store, user, bucket, body, headers, verified, region } = call
  permit(call, undefined)
  // No label of a host's name begins or ends with '-'. Buckets that have such a name already stay usable.
  if (!isBucketName(bucket) || (/\.-|-\./.test(bucket) && !(await store.buckets.find(bucket))))
    throw new S3Error('InvalidBucketName', undefined, { BucketName: bucket })
  refuseHeaders(headers)
  let constraint = ''
  let tags: Tag[] = []
  const { body: document } = await readDocument(body, headers, verified, 16_384)
  if (document.byteLength > 0) {
    const configuration = parseXml(document, 'CreateBucketConfiguration')
    configuration.refuse('Location', 'Bucket')
    if (configuration.one('Tags')) tags = checkTags(tagsOf(configuration, 'Tags'), 'Bucket')
    constraint = configuration.one('LocationConstraint')?.text.trim() ?? ''
    if (['us-east-1', 'default', region].includes(constraint)) constraint = ''
    // A client of one region makes buckets there alone, one of us-east-1 everywhere; who does not sign names none.
    const signed = verified.claim.scope.region || 'us-east-1'
    if (constraint !== '' && (!/^[\w-]{1,63}$/.test(constraint) || (signed !== constraint && signed !== 'us-east-1'))) {
      throw new S3Error(
        'IllegalLocationConstraintException',
        `The ${constraint} location constraint is incompatible for the region specific endpoint this request was sent to.`,
      )
    }
  }
  const access = await accessSettings(call)
  const tagging = xmlDocument('Tagging', { TagSet: { Tag: tags.map(({ name, value }) => ({ Key: name, Value: value })) } })
  if (tags.length > 0) access.settings?.push({ name: bucketTagging.name, document: Buffer.from(tagging) })
  const asked = headers.get('x-amz-bucket-object-lock-enabled')?.toLowerCase() ?? 'false'
  if (asked !== 'true' && asked !== 'false')
    throw new S3Error('InvalidArgument', undefined, { ArgumentName: 'x-amz-bucket-object-lock-enabled' })
  const locks = asked === 'true'
  const settings: BucketSettings = !locks
    ? access
    : {
        ...access,
        settings: [...(access.settings ?? []), newLockSetting()],
        versioning: 'Enabled',
        versionedMs: store.context.env.clock.now(),
      }
  try {
    await store.buckets.create(bucket, user.uid, user.maxBuckets, constraint, settings)
  } catch (error) {
    // In us-east-1 alone it may be done again.
    store.buckets.forget(bucket)
    const existing = isAgain(error) ? await store.buckets.get(bucket) : undefined
    if (!existing || regionOf(existing, region) !== 'us-east-1') throw error
    // But a client must not believe that it has locks, tags or an ownership that it has not.
    const has = ({ name, document }: pb.RgwSetting.$Properties): boolean =>
      name === LOCK_SETTING
        ? keepsLocks(existing)
        : Buffer.from(document ?? '').equals(settingOf(existing, name ?? '') ?? new Uint8Array(0))
    if (!settings.settings?.every(has)) throw error
    // It sets the ACL anew, as with AWS.
    if (existing.acl || settings.acl) await store.buckets.update(bucket, (current) => ({ ...current, acl: settings.acl ?? null }) as Bucket)
  }
  return { status: 200, headers: { location: `/${bucket}` }, body: new Uint8Array(0) }
}
