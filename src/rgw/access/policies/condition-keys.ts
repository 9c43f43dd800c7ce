// The condition keys that the gateway evaluates, and the actions that carry each of them (service authorization reference; IAM user guide,
// "Global condition context keys"). A policy with any other key is refused: a Deny on a key that no request carries would have no effect.
// A request carries a key only for these actions, so a client cannot satisfy a condition with a header that the operation ignores.
import { iamActions, knownActions, snsActions, topicActions } from './known-actions.ts'

/** `any`: every action of every service. */
export type KeyActions = readonly string[] | 'any'

const s3 = (names: string): string[] => names.split(' ').map((name) => `s3:${name}`)
const each = (keys: string, actions: KeyActions): [string, KeyActions][] => keys.split(' ').map((key) => [key, actions])

const assumingRole = ['sts:AssumeRole', 'sts:AssumeRoleWithWebIdentity', 'sts:TagSession']
const uploading = s3('PutObject BypassGovernanceRetention')
const settingAcl = [...uploading, ...s3('PutObjectAcl PutObjectVersionAcl')]
const taggingObject = [...uploading, ...s3('PutObjectTagging PutObjectVersionTagging')]
const encrypting = [...uploading, ...s3('ReplicateObject UpdateObjectEncryption')]
const tagging = [
  ...taggingObject,
  ...s3('CreateBucket TagResource'),
  ...assumingRole,
  ...iamActions.filter((action) => /^iam:(?:Create|Tag)(?:User|Role|Policy|OpenIDConnectProvider)$/.test(action)),
  'sns:CreateTopic',
  'sns:TagResource',
]
const onObject = 'GetObject GetObjectAcl GetObjectAttributes GetObjectTagging PutObjectAcl PutObjectTagging DeleteObjectTagging'
const onVersion = onObject.replaceAll('Object', 'ObjectVersion')
/** AWS lists neither the version key nor the tag keys for these actions. The gateway provides both. */
const onLock = 'GetObjectRetention PutObjectRetention GetObjectLegalHold PutObjectLegalHold RestoreObject'
const onNoEntity = /^iam:(?:List(?:Users|Roles|Groups|Policies|OpenIDConnectProviders|VirtualMFADevices|AccountAliases)|GetAccountSummary)$/
const onTaggedEntity = [...iamActions.filter((action) => !onNoEntity.test(action)), ...assumingRole]
/** The actions that set a boundary, and the other actions on a user or role that has one. */
const onBoundedEntity = iamActions.filter((action) => /User|Role/.test(action) && !/Group/.test(action) && !onNoEntity.test(action))

/** Keys that are set only when the gateway acts as a service, for access logs and events. Only resource-based policies see them. */
export const serviceKeys: readonly string[] = [
  'aws:sourcearn',
  'aws:sourceaccount',
  'aws:sourceowner',
  'aws:principalservicename',
  'aws:principalservicenameslist',
]

/** The claims that MinIO's jwt: keys name. */
export const jwtClaims: readonly string[] = [
  ...'sub iss aud jti upn name groups given_name family_name middle_name nickname preferred_username'.split(' '),
  ...'profile picture website email gender birthdate phone_number address scope client_id'.split(' '),
]

/** The actions of each key, by key name in lower case. A name that ends with a slash is followed by a tag key. */
const conditionKeys: ReadonlyMap<string, KeyActions> = new Map([
  ...each('aws:currenttime aws:epochtime aws:sourceip aws:securetransport aws:referer aws:useragent aws:requestedregion', 'any'),
  ...each('aws:username aws:userid aws:principalarn aws:principalaccount aws:principaltype aws:principaltag/', 'any'),
  ...each('aws:principalisawsservice aws:viaawsservice aws:resourceaccount', 'any'),
  // sts:authentication is Ceph's: whether the credentials are temporary.
  ...each('aws:tokenissuetime aws:multifactorauthpresent aws:federatedprovider sts:authentication', 'any'),
  ...each(jwtClaims.map((claim) => `jwt:${claim}`).join(' '), 'any'),
  ...each(serviceKeys.join(' '), ['s3:PutObject', 'sns:Publish']),
  // AWS's default topic policy compares it with the caller's account.
  ['aws:sourceowner', topicActions],
  ['aws:requesttag/', tagging],
  ['aws:tagkeys', [...tagging, 's3:UntagResource', ...[...iamActions, ...snsActions].filter((action) => action.includes(':Untag'))]],
  ['aws:resourcetag/', [...onTaggedEntity, ...topicActions]],
  ['iam:resourcetag/', onTaggedEntity],

  ['iam:policyarn', iamActions.filter((action) => /^iam:(?:At|De)tach/.test(action))],
  ['iam:permissionsboundary', onBoundedEntity],
  ...each('sts:externalid sts:transitivetagkeys', ['sts:AssumeRole', 'sts:TagSession']),
  ['sts:rolesessionname', assumingRole],
  // MinIO's key for the life of the requested credentials.
  ['sts:durationseconds', ['sts:AssumeRoleWithWebIdentity']],

  ...each('s3:authtype s3:signatureversion s3:signatureage s3:tlsversion s3:resourceaccount s3:x-amz-content-sha256', knownActions),
  // Ceph's key for the tags of the object, or of the bucket if the action is not about an existing object.
  ['s3:resourcetag/', knownActions],
  ...each('s3:prefix s3:delimiter', s3('ListBucket ListBucketVersions ListBucketMultipartUploads')),
  ['s3:max-keys', s3('ListBucket ListBucketVersions')],
  ['s3:versionid', s3(`${onVersion} ${onLock} DeleteObjectVersion GetObjectVersionTorrent`)],
  ['s3:existingobjecttag/', s3(`${onObject} ${onVersion} ${onLock} UpdateObjectEncryption`)],
  ...each('s3:requestobjecttag/ s3:requestobjecttagkeys', taggingObject),
  ...each('s3:locationconstraint s3:x-amz-object-ownership s3:x-amz-bucket-namespace', s3('CreateBucket')),
  ...each('s3:objectcreationoperation s3:if-none-match s3:x-amz-object-annotation-directive', s3('PutObject')),
  ['s3:if-match', s3('PutObject DeleteObject DeleteObjectVersion')],
  ...each(
    's3:object-lock-mode s3:object-lock-retain-until-date s3:object-lock-remaining-retention-days',
    s3('PutObject PutObjectRetention'),
  ),
  ['s3:object-lock-legal-hold', s3('PutObject PutObjectLegalHold')],
  ...each(
    's3:x-amz-acl s3:x-amz-grant-full-control s3:x-amz-grant-read s3:x-amz-grant-read-acp s3:x-amz-grant-write s3:x-amz-grant-write-acp',
    [...settingAcl, ...s3('CreateBucket PutBucketAcl')],
  ),
  ...each('s3:x-amz-copy-source s3:x-amz-metadata-directive s3:x-amz-website-redirect-location', uploading),
  ['s3:x-amz-storage-class', settingAcl],
  ...each('s3:x-amz-server-side-encryption s3:x-amz-server-side-encryption-aws-kms-key-id', encrypting),
  ['s3:x-amz-server-side-encryption-customer-algorithm', [...encrypting, ...s3('GetObject GetObjectVersion')]],
])

/** Keys with a list of values. They cannot be policy variables. */
export const multivaluedKeys: readonly string[] = [
  'jwt:groups',
  'aws:tagkeys',
  'sts:transitivetagkeys',
  's3:requestobjecttagkeys',
  'aws:principalservicenameslist',
]

/** The claims of a web identity that are kept in its session. Other claims are available only to the role's trust policy. */
export const sessionClaims: readonly string[] = ['sub', 'aud', 'app_id', 'azp', 'amr', 'email']

/**
 * The prefixes of keys that are not claims (`jwt` and `ldap` are MinIO's). If a port number follows, the prefix is a provider's host name.
 */
const otherPrefix = /^(?:aws|s3|iam|sts|sns|saml|jwt|ldap|https?):(?!\d{1,5}[/:])/

/** Whether a key has the form PROVIDER:CLAIM, where PROVIDER is the URL of an identity provider without its scheme. */
export const isClaimKey = (key: string): boolean => key.includes(':') && !otherPrefix.test(key)

/** The prefixes of a provider's claim keys. Some issuer URLs end with a slash, and policies written for AWS keep that slash. */
export const claimPrefixes = (provider: string): string[] => [':', '/:'].map((end) => `${provider.toLowerCase()}${end}`)

/** A web identity's claims (by name in lower case) as condition keys. */
export const claimKeys = (provider: string, claims: Readonly<Record<string, readonly string[]>>): Map<string, readonly string[]> =>
  new Map(claimPrefixes(provider).flatMap((prefix) => Object.entries(claims).map(([claim, values]) => [`${prefix}${claim}`, values])))

/** The actions whose requests carry a key (in lower case); undefined if the gateway does not evaluate it. */
export function actionsOfKey(key: string): KeyActions | undefined {
  if (isClaimKey(key))
    return sessionClaims.includes(key.slice(key.lastIndexOf(':') + 1)) ? 'any' : ['sts:AssumeRoleWithWebIdentity', 'sts:TagSession']
  const slash = key.indexOf('/')
  if (slash >= 0) return slash < key.length - 1 ? conditionKeys.get(key.slice(0, slash + 1)) : undefined
  // As an extension to AWS, every x-amz- header of an S3 request is a condition key.
  return conditionKeys.get(key) ?? (/^s3:x-amz-[\w.-]+$/.test(key) ? knownActions : undefined)
}

/** Whether requests for an action carry a key (in lower case). */
export function carriesKey(action: string, key: string): boolean {
  const actions = actionsOfKey(key)
  return actions === 'any' || (actions === knownActions ? action.startsWith('s3:') : actions?.includes(action) === true)
}
