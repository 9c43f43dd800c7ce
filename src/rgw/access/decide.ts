// The access decision for an S3 request. The checks run in the same order as in AWS:
//
// 1. If the bucket policy or a policy of the requester denies the action, the request is denied.
// 2. If a session policy or a permissions boundary does not allow the action, the request is denied.
// 3. If the bucket policy or a policy of the requester allows the action, the request is allowed. Across accounts, a user or role needs a
//    policy of its own, and the bucket policy or an ACL must allow the action too.
// 4. If the requester is the root of the account that owns the bucket or the object, or an ACL grants the action, the request is allowed.
// 5. Otherwise the request is denied.
//
// The decision is pure and synchronous. The caller supplies the bucket record and the object's head.
import { type AclRule, aclRuleOf, type Grant, grants } from './acl.ts'
import {
  type AccessQuery,
  explain,
  findStatement,
  type Policy,
  type Requester,
  type StatementMatch,
  supportedPart,
} from './policies/policy.ts'
import { isRoot, ownerIdOf } from './principals.ts'
import { limitOf, ownDenial, type Refusal } from './refusals.ts'

export type Ownership = 'ObjectWriter' | 'BucketOwnerPreferred' | 'BucketOwnerEnforced'

/** The access settings of a bucket. */
export interface BucketAccess {
  readonly owner: string
  /** Whether the owner is an account with a namespace of its own, as opposed to a standalone user. */
  readonly isOwnedByAccount?: boolean
  /** Default: ''. */
  readonly tenant?: string
  readonly policy: Policy | undefined
  /** Whether the policy grants access to principals that it does not name. */
  readonly isPolicyPublic: boolean
  /** Whether the owner has confirmed that the policy may prevent the owner from changing it. */
  readonly bindsOwner?: boolean
  /** Undefined if only the owner has access. */
  readonly acl: readonly Grant[] | undefined
  readonly ownership: Ownership
  readonly ignorePublicAcls: boolean
  readonly restrictPublicBuckets: boolean
}
export interface ObjectAccess {
  readonly owner: string
  /** Undefined if the object owner and the bucket owner have access. */
  readonly acl: readonly Grant[] | undefined
}

/** The requester's relation to the resource: it is creating the object, it initiated the upload, or it writes to another user's upload. */
export type Relation = 'creator' | 'initiator' | 'stranger'

export interface Decision {
  readonly allowed: boolean
  /** A human-readable explanation. */
  readonly reason: string
  readonly by?: StatementMatch | undefined
  /** For a refusal, its cause in the words of AWS's error message. Undefined if the cause is that no identity-based policy allows the action. */
  readonly cause?: string | undefined
  /** Whether only an ACL grant allowed the request. */
  readonly byAcl?: boolean | undefined
}

const isOwner: Decision = { allowed: true, reason: 'the requester owns the bucket' }
const isObjectOwner: Decision = { allowed: true, reason: 'the requester owns the object' }
const isAdmin: Decision = { allowed: true, reason: 'the requester is an admin' }

const owns = (who: Requester, owner: string): boolean => isRoot(who) && ownerIdOf(who) === owner
/** An owner that a policy locks out can still use these actions, unless it confirmed the lockout. In that case another admin user can. */
const policyActions = new Set(['s3:GetBucketPolicy', 's3:PutBucketPolicy', 's3:DeleteBucketPolicy'])

const allowedBy = (found: StatementMatch): Decision => ({ allowed: true, reason: explain(found), by: found })
const refused = (refusal: Refusal): Decision => ({ allowed: false, ...refusal })

/** Within a tenant, standalone users and their users and roles share a namespace, in which either side can allow an action alone. */
const crossesAccounts = (who: Requester, { owner, isOwnedByAccount = false, tenant = '' }: BucketAccess): boolean =>
  who.uid !== undefined &&
  ownerIdOf(who) !== owner &&
  (who.accountId !== undefined || isOwnedByAccount || (who.owner?.tenant ?? '') !== tenant)

/** The requester as the other account's ACLs see it. They name accounts, and as in Ceph they can name a user by its ID. */
const asAccount = (who: Requester): Requester => ({ uid: ownerIdOf(who), admin: who.admin, policies: [] })
const asUser = ({ uid }: Requester): Requester => ({ uid, admin: false, policies: [] })

/** Decides a request. @param object undefined if the object does not exist yet, or if the request is for the bucket. */
export function decide(question: AccessQuery, bucket: BucketAccess | undefined, object?: ObjectAccess, relation?: Relation): Decision {
  const { who, action } = question
  const ownsBucket = bucket !== undefined && owns(who, bucket.owner)
  const isUnlimited = who.policies.length === 0 && !who.sessionPolicies && !who.boundary
  if (ownsBucket && isUnlimited && !bucket.policy && !bucket.acl && !object?.acl) return isOwner
  const ofBucket = bucket?.policy ? [bucket.policy] : []
  const mayReplacePolicy = bucket?.bindsOwner ? who.admin && !ownsBucket : ownsBucket
  // An unsupported statement has a wider effect than when it was stored, and the owner has not confirmed that effect.
  const binding = !policyActions.has(action) ? ofBucket : mayReplacePolicy ? [] : ownsBucket ? ofBucket.map(supportedPart) : ofBucket
  const denial = ownDenial(question)
  if (denial) return refused(denial)
  const denied = findStatement(binding, 'Deny', question)
  if (denied) return refused({ reason: explain(denied), by: denied, cause: 'with an explicit deny in a resource-based policy' })

  const isAcross = bucket !== undefined && crossesAccounts(who, bucket)
  const limit = limitOf(question)
  if (limit) {
    // A bucket policy that names the user or the role session itself is not limited by its boundary or its session's policies.
    const isExempt = !isAcross && (who.role !== undefined || !limitOf({ ...question, who: { ...who, boundary: undefined } }))
    const named = isExempt && findStatement(ofBucket, 'Allow', { ...question, isExact: true })
    return named ? allowedBy(named) : refused(limit)
  }
  const own = findStatement(who.policies, 'Allow', question)
  if (own && !isAcross) return allowedBy(own)
  if (isAcross && !own && !isRoot(who)) return noOwnPolicy(who)

  const open = findStatement(ofBucket, 'Allow', own ? { ...question, hasOwnAllow: true } : question)
  const restricted = open && bucket?.restrictPublicBuckets === true && bucket.isPolicyPublic && ownerIdOf(who) !== bucket.owner
  if (open && !restricted) return allowedBy(open)
  const rest = byOwnerOrAcl(isAcross ? asAccount(who) : who, action, bucket, object, relation)
  if (rest.allowed) return rest
  if (isAcross && !who.role && who.uid !== ownerIdOf(who)) {
    const personal = byOwnerOrAcl(asUser(who), action, bucket, object, relation)
    if (personal.allowed) return personal
  }
  if (!restricted) return rest
  return { allowed: false, reason: 'the bucket policy is public, and RestrictPublicBuckets limits access to the bucket owner' }
}

/** The action whose ACL grant also allows `action` in this situation. */
function grantedWith(action: string, ownsBucket: boolean, relation: Relation | undefined): string {
  if (ownsBucket) return action === 's3:DeleteObjectVersion' ? 's3:DeleteObject' : action
  // A grantee of WRITE chooses the ACL and the tags of the objects that it creates, but not their locks.
  return relation === 'creator' && (action === 's3:PutObjectAcl' || action === 's3:PutObjectTagging') ? 's3:PutObject' : action
}

function byOwnerOrAcl(
  who: Requester,
  action: string,
  bucket: BucketAccess | undefined,
  object: ObjectAccess | undefined,
  relation: Relation | undefined,
): Decision {
  if (!bucket) {
    // A request to the service itself: CreateBucket or ListBuckets.
    if (who.uid === undefined) return { allowed: false, reason: 'the request is not signed' }
    return isRoot(who) ? { allowed: true, reason: 'every standalone user and root user is allowed to do this' } : noOwnPolicy(who)
  }
  const ownsBucket = owns(who, bucket.owner)
  // In its own buckets an admin is treated as an ordinary user, so that it can test ACLs and policies there.
  if (who.admin && !who.role && !ownsBucket) return isAdmin
  if (relation === 'initiator') return { allowed: true, reason: 'the requester initiated the upload' }
  if (relation === 'stranger' && !ownsBucket) return implicitDeny(who, "ACL grants do not apply to another user's upload")
  // Within an account, ACLs do not apply to its users and roles.
  if (who.accountId !== undefined && !isRoot(who)) return noOwnPolicy(who)
  const rule = aclRuleOf(grantedWith(action, ownsBucket, relation))
  if (!rule) return ownsBucket ? isOwner : implicitDeny(who, 'only the bucket owner can perform this action')
  const [of, permission] = rule
  if (of === 'object' && !object) return ownsBucket ? isOwner : implicitDeny(who, 'the object does not exist')
  const owner = of === 'object' ? (object as ObjectAccess).owner : bucket.owner
  const list = of === 'object' ? (object as ObjectAccess).acl : bucket.acl
  if (bucket.ownership === 'BucketOwnerEnforced') return ownsBucket ? isOwner : implicitDeny(who, 'ACLs are disabled for the bucket')
  // The owner can always read and change an ACL, even if the ACL grants the owner nothing.
  if (owns(who, owner) && (!list || permission.endsWith('_ACP'))) return of === 'object' && !ownsBucket ? isObjectOwner : isOwner
  if (of === 'object' && !list && ownsBucket) return isOwner
  if (action === 's3:GetObject' && readsContainer(who, bucket, list))
    return { allowed: true, reason: 'X-Container-Read grants it', byAcl: true }
  return grants(list ?? [], permission, who, bucket.ignorePublicAcls)
    ? { allowed: true, reason: `the ACL of the ${of} grants ${permission}`, byAcl: !owns(who, owner) }
    : implicitDeny(who, `the ACL of the ${of} does not grant ${permission}`)
}

/** A container's readers can read only the objects that the container's owner can read. */
const readsContainer = (
  who: Requester,
  { acl, owner, ignorePublicAcls, restrictPublicBuckets }: BucketAccess,
  ofObject: ObjectAccess['acl'],
): boolean =>
  acl !== undefined &&
  grants(acl, 'READ_OBJECTS', who, ignorePublicAcls || restrictPublicBuckets) &&
  (!ofObject || grants(ofObject, 'READ', { uid: owner, admin: false, policies: [] }, ignorePublicAcls))

const implicitDeny = (who: Requester, reason: string): Decision => ({
  allowed: false,
  reason: `no policy allows it, and ${who.uid === undefined || isRoot(who) ? reason : `${who.role ? 'a role' : 'an IAM user'} has only the permissions in its policies`}`,
})
const noOwnPolicy = ({ role }: Requester): Decision => ({ allowed: false, reason: `no policy of the ${role ? 'role' : 'user'} allows it` })

/** Actions on an existing object that no ACL grants. Conditions on the object's tags still apply to them. */
const ungrantedObjectActions = new Set(
  (
    'GetObjectTagging GetObjectVersionTagging PutObjectTagging PutObjectVersionTagging DeleteObjectTagging DeleteObjectVersionTagging ' +
    'GetObjectRetention PutObjectRetention GetObjectLegalHold PutObjectLegalHold RestoreObject'
  )
    .split(' ')
    .map((name) => `s3:${name}`),
)
/** Whether the object's ACL or tags can affect the decision, so that its head must be read first. */
export const needsObject = (action: string): boolean => aclRuleOf(action)?.[0] === 'object' || ungrantedObjectActions.has(action)
export type { AclRule }
