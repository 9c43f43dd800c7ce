// Decides whether a request may do what it asks for. In this order, as AWS decides:
//
//   1. a policy denies it, the bucket's or the requester's own     refused, whoever asks
//   2. the bucket's policy allows it, or one of the requester's    allowed
//   3. the requester owns the bucket or the object, or an ACL has  allowed
//      a grant for it
//   4. else                                                        refused
//
// Pure and synchronous: whoever asks has the bucket's record and the object's head at hand.
import { type AclRule, aclRuleOf, type Grant, grants } from './acl.ts'
import { type AccessQuery, explain, findStatement, type Policy, type StatementMatch, supportedPart } from './policy.ts'
import type { Requester } from './principals.ts'

export type Ownership = 'ObjectWriter' | 'BucketOwnerPreferred' | 'BucketOwnerEnforced'

/** What a bucket's record says about access. */
export interface BucketAccess {
  readonly owner: string
  readonly policy: Policy | undefined
  /** The policy lets in people whom it does not name. */
  readonly isPolicyPublic: boolean
  /** Its owner has confirmed that the policy may keep it from changing the policy. */
  readonly bindsOwner?: boolean
  /** Undefined: the owner's alone. */
  readonly acl: readonly Grant[] | undefined
  readonly ownership: Ownership
  readonly ignorePublicAcls: boolean
  readonly restrictPublicBuckets: boolean
}
export interface ObjectAccess {
  readonly owner: string
  /** Undefined: open to its owner and to the bucket's. */
  readonly acl: readonly Grant[] | undefined
}

/** The requester is creating the object in question, initiated the multipart upload in question, or writes to another user's upload. */
export type Relation = 'creator' | 'initiator' | 'stranger'

export interface Decision {
  readonly allowed: boolean
  /** For people. */
  readonly reason: string
  readonly by?: StatementMatch | undefined
}

const isOwner: Decision = { allowed: true, reason: 'the requester owns the bucket' }
const isObjectOwner: Decision = { allowed: true, reason: 'the requester owns the object' }
const isAdmin: Decision = { allowed: true, reason: 'the requester is an admin' }

const owns = ({ uid, role }: Requester, owner: string): boolean => uid !== undefined && !role && uid === owner
/** Whoever locks itself out by a policy can still take the policy away, unless it has confirmed that. Then another user who is an admin can. */
const policyActions = new Set(['s3:GetBucketPolicy', 's3:PutBucketPolicy', 's3:DeleteBucketPolicy'])

const statementDecision = (allowed: boolean, found: StatementMatch): Decision => ({
  allowed,
  reason: explain(found),
  by: found,
})

/** @param object undefined: there is none yet, or the bucket itself is meant. */
export function decide(question: AccessQuery, bucket: BucketAccess | undefined, object?: ObjectAccess, relation?: Relation): Decision {
  const { who, action } = question
  const ownsBucket = bucket !== undefined && owns(who, bucket.owner)
  if (ownsBucket && !bucket.policy && !bucket.acl && !object?.acl && who.policies.length === 0 && !who.sessionPolicies) return isOwner
  const own = [...who.policies, ...(who.sessionPolicies ?? [])]
  const ofBucket = bucket?.policy ? [bucket.policy] : []
  const mayMend = bucket?.bindsOwner ? who.admin && !ownsBucket : ownsBucket
  // The owner has not confirmed the wider effect that an unsupported statement has now.
  const binding = !policyActions.has(action) ? ofBucket : mayMend ? [] : ownsBucket ? ofBucket.map(supportedPart) : ofBucket
  const denied = findStatement(own, 'Deny', question) ?? findStatement(binding, 'Deny', question)
  if (denied) return statementDecision(false, denied)
  for (const policy of who.sessionPolicies ?? []) {
    if (!findStatement([policy], 'Allow', question)) return { allowed: false, reason: `${policy.name} does not allow it` }
  }
  const allowed = findStatement(who.policies, 'Allow', question)
  if (allowed) return statementDecision(true, allowed)
  const open = findStatement(ofBucket, 'Allow', question)
  const restricted = open !== undefined && bucket?.restrictPublicBuckets === true && bucket.isPolicyPublic && who.uid !== bucket.owner
  if (open && !restricted) return statementDecision(true, open)
  const rest = byOwnerOrAcl(who, action, bucket, object, relation)
  if (rest.allowed || !restricted) return rest
  return { allowed: false, reason: "the bucket's policy is public, which its public access block restricts to the owner" }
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
    // The service itself: making buckets, listing one's own.
    if (who.uid === undefined) return { allowed: false, reason: 'the request is not signed' }
    return who.role ? { allowed: false, reason: 'no policy of the role allows it' } : { allowed: true, reason: 'every user may' }
  }
  const ownsBucket = owns(who, bucket.owner)
  // In buckets of its own an admin is a user like others: what ACLs and policies do can be tried out there.
  if (who.admin && !who.role && !ownsBucket) return isAdmin
  if (relation === 'initiator') return { allowed: true, reason: 'the requester initiated the upload' }
  if (relation === 'stranger' && !ownsBucket) return implicitDeny(who, "an ACL grants nothing on another user's upload")
  const rule = aclRuleOf(grantedWith(action, ownsBucket, relation))
  if (!rule) return ownsBucket ? isOwner : implicitDeny(who, 'only the owner of the bucket may do it')
  const [of, permission] = rule
  if (of === 'object' && !object) return ownsBucket ? isOwner : implicitDeny(who, 'there is no such object')
  const owner = of === 'object' ? (object as ObjectAccess).owner : bucket.owner
  const list = of === 'object' ? (object as ObjectAccess).acl : bucket.acl
  if (bucket.ownership === 'BucketOwnerEnforced') return ownsBucket ? isOwner : implicitDeny(who, 'the bucket has no ACLs')
  // What an ACL lets nobody do any more, its owner can still let somebody do.
  if (owns(who, owner) && (!list || permission.endsWith('_ACP'))) return of === 'object' && !ownsBucket ? isObjectOwner : isOwner
  if (of === 'object' && !list && ownsBucket) return isOwner
  if (action === 's3:GetObject' && readsContainer(who, bucket, list)) return { allowed: true, reason: 'X-Container-Read grants it' }
  return grants(list ?? [], permission, who, bucket.ignorePublicAcls)
    ? { allowed: true, reason: `the ACL of the ${of} grants ${permission}` }
    : implicitDeny(who, `the ACL of the ${of} does not grant ${permission}`)
}

/** A container's readers get the objects that its owner may read: nobody passes on more than they have. */
const readsContainer = (
  who: Requester,
  { acl, owner, ignorePublicAcls, restrictPublicBuckets }: BucketAccess,
  ofObject: ObjectAccess['acl'],
): boolean =>
  acl !== undefined &&
  grants(acl, 'READ_OBJECTS', who, ignorePublicAcls || restrictPublicBuckets) &&
  (!ofObject || grants(ofObject, 'READ', { uid: owner, admin: false, policies: [] }, ignorePublicAcls))

const implicitDeny = ({ role }: Requester, reason: string): Decision => ({
  allowed: false,
  reason: `no policy allows it, and ${role ? 'a role has nothing but its policies' : reason}`,
})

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
