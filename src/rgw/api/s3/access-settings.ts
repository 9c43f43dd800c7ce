// Bucket settings that control access: ?policy, ?policyStatus, ?ownershipControls and ?publicAccessBlock.

import { plainBucketName } from '../../access/accounts.ts'
import { isPublicAcl } from '../../access/acl.ts'
import type { Ownership } from '../../access/decide.ts'
import { parsePolicy } from '../../access/policies/parse-policy.ts'
import { PolicyError } from '../../access/policies/policy-error.ts'
import { isPublicPolicy } from '../../access/policies/public.ts'
import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { type XmlElement, xmlDocument } from '../../http/xml/mod.ts'
import { updateBucket } from '../../service/buckets/update.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { Operation, Setting } from '../../service/calls/call.ts'
import { checkNotBlocked } from '../../service/calls/refuse.ts'
import { accessOf, accessUnder, BINDS_OWNER, blocks, isBlocked } from '../../storage/buckets/access.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { settingOf, withSetting } from '../../storage/buckets/settings.ts'

const POLICY_MAX_BYTES = 20 << 10

export const getBucketPolicy: Operation = async (call) => {
  const policy = settingOf(await ownBucket(call), 'policy')
  if (!policy) throw new S3Error('NoSuchBucketPolicy', undefined, { BucketName: call.bucket })
  return { status: 200, headers: { 'content-type': 'application/json' }, body: policy }
}

/** As in Ceph's gateway, this also works for a bucket without a policy, because its ACL may make it public. */
export const getBucketPolicyStatus: Operation = async (call) => {
  const { isPolicyPublic, acl, ignorePublicAcls, ownership } = accessUnder(call.options, await ownBucket(call))
  const isAclPublic = acl !== undefined && !ignorePublicAcls && ownership !== 'BucketOwnerEnforced' && isPublicAcl(acl)
  return { status: 200, body: xmlDocument('PolicyStatus', { IsPublic: isPolicyPublic || isAclPublic }) }
}

export const putBucketPolicy: Operation = async (call) => {
  const bucket = await ownBucket(call)
  const { body } = await readDocument(call.body, call.headers, call.verified, POLICY_MAX_BYTES)
  let isPublic: boolean
  try {
    isPublic = isPublicPolicy(
      parsePolicy(new TextDecoder().decode(body), { kind: 'bucket', bucket: plainBucketName(bucket.name) }, 'the policy'),
    )
  } catch (error) {
    if (error instanceof PolicyError) throw new S3Error('MalformedPolicy', error.message)
    throw error
  }
  const binds = call.headers.get('x-amz-confirm-remove-self-bucket-access')?.toLowerCase() === 'true' ? Buffer.from('true') : undefined
  await updateBucket(call, (current) => {
    if (isPublic) checkNotBlocked(call, current, 'BlockPublicPolicy')
    return withSetting(withSetting(current, 'policy', body), BINDS_OWNER, binds)
  })
  return { status: 204 }
}

export const deleteBucketPolicy: Operation = async (call) => {
  await ownBucket(call)
  await updateBucket(call, (current) => withSetting(current, 'policy', undefined))
  return { status: 204 }
}

export const ownerships: readonly Ownership[] = ['ObjectWriter', 'BucketOwnerPreferred', 'BucketOwnerEnforced']

function checkOwnership(document: XmlElement, bucket: Bucket): void {
  const wanted = document.must('Rule').must('ObjectOwnership').text.trim()
  if (!ownerships.some((one) => one === wanted)) throw new S3Error('MalformedXML')
  const others = accessOf(bucket).acl?.some(({ id }) => id !== bucket.owner)
  if (wanted === 'BucketOwnerEnforced' && others) throw new S3Error('InvalidBucketAclWithObjectOwnership')
}
export const ownershipControls: Setting = {
  name: 'ownershipControls',
  root: 'OwnershipControls',
  absent: 'OwnershipControlsNotFoundError',
  check: checkOwnership,
}

/** Returns all four settings, even if only some were specified. */
export const getPublicAccessBlock: Operation = async (call) => {
  const bucket = await ownBucket(call)
  if (!settingOf(bucket, publicAccessBlock.name))
    throw new S3Error('NoSuchPublicAccessBlockConfiguration', undefined, { BucketName: call.bucket })
  const set = Object.fromEntries(blocks.map((name) => [name, isBlocked(bucket, name)]))
  return { status: 200, body: xmlDocument('PublicAccessBlockConfiguration', set) }
}
export const publicAccessBlock: Setting = {
  name: 'publicAccessBlock',
  root: 'PublicAccessBlockConfiguration',
  absent: 'NoSuchPublicAccessBlockConfiguration',
}
