// Generates policies in MinIO's dialect, and the callers that they apply to. MinIO accepts every policy that is generated here.
import type { SimRandom } from '../../../src/env/sim/mod.ts'

export interface Statement {
  readonly Effect: 'Allow' | 'Deny'
  readonly Principal?: object
  readonly Action?: readonly string[]
  readonly NotAction?: readonly string[]
  readonly Resource?: readonly string[]
  readonly NotResource?: readonly string[]
  readonly Condition?: object
}
export const HOLDERS = ['user', 'group', 'service account', 'session', 'bucket, anonymous', 'bucket, signed'] as const

export interface Case {
  /** The name of the bucket, and of the user. */
  readonly name: string
  readonly holder: (typeof HOLDERS)[number]
  /** Whether the bucket and its user are created in MinIO and then migrated, or created in both servers. */
  readonly isMigrated: boolean
  /** For a bucket that is not migrated it is empty, and `mc anonymous set` writes the policy. */
  readonly policy: readonly Statement[]
  /** The permission and the path for `mc anonymous set`. */
  readonly anonymous?: readonly [string, string]
  /** The user's own policy, if `policy` belongs to something else. */
  readonly ofUser: readonly Statement[]
  /** The folder of the objects. */
  readonly folder: string
}

const s3 = (names: string): string[] => names.split(' ').map((name) => `s3:${name}`)
const COMMON = s3('GetObject PutObject DeleteObject')
const ON_OBJECTS = s3(
  'GetObjectVersion DeleteObjectVersion GetObjectTagging PutObjectTagging DeleteObjectTagging GetObjectVersionTagging ' +
    'PutObjectVersionTagging DeleteObjectVersionTagging GetObjectAttributes GetObjectVersionAttributes AbortMultipartUpload ' +
    'ListMultipartUploadParts GetObjectRetention PutObjectRetention GetObjectLegalHold PutObjectLegalHold BypassGovernanceRetention',
)
const ON_BUCKETS = s3(
  'ListBucket ListBucket ListBucketVersions ListBucketMultipartUploads GetBucketLocation GetBucketPolicy PutBucketPolicy DeleteBucketPolicy ' +
    'GetBucketTagging PutBucketTagging GetBucketVersioning PutBucketVersioning GetLifecycleConfiguration PutLifecycleConfiguration ' +
    'GetEncryptionConfiguration PutEncryptionConfiguration GetBucketObjectLockConfiguration PutBucketObjectLockConfiguration ' +
    'GetBucketNotification GetBucketPolicyStatus CreateBucket DeleteBucket ListAllMyBuckets HeadBucket ForceDeleteBucket ListenBucketNotification',
)
const WILDCARDS = s3('* Get* Put* List* Delete* *Object GetObject* PutObject* *Tagging GetBucket*')
export const arn = (resource: string): string => `arn:aws:s3:::${resource}`
const USER_NAME = `\${aws:username}`

const some = <T>(random: SimRandom, max: number, next: () => T): T[] => [...new Set(Array.from({ length: 1 + random.below(max) }, next))]

/** A statement whose condition fits only some actions. */
function narrowStatement(random: SimRandom, name: string): Omit<Statement, 'Effect'> {
  const on = (resource: string, actions: string, ...conditions: object[]): Omit<Statement, 'Effect'> => ({
    Action: s3(actions),
    Resource: [arn(resource)],
    Condition: random.pick(conditions),
  })
  const [prefix, version, tag] = ['s3:prefix', 's3:versionid', 's3:ExistingObjectTag/kind']
  const objects = `${name}/*`
  return random.pick([
    on(name, 'ListBucket', { StringLike: { [prefix]: ['a/*', `${USER_NAME}/*`] } }, { StringEquals: { [prefix]: ['', 'a/'] } }),
    on(name, 'ListBucket', { StringNotLike: { [prefix]: ['b/*'] } }, { StringEquals: { 's3:delimiter': ['/'] } }),
    on(objects, 'DeleteObject', { StringEquals: { [version]: [''] } }, { StringNotEquals: { [version]: [''] } }),
    on(
      objects,
      'DeleteObject',
      { Null: { [version]: ['true'] } },
      { Null: { [version]: ['false'] } },
      { StringLike: { [version]: ['?*'] } },
    ),
    on(objects, 'GetObject', { StringEquals: { [tag]: ['log'] } }, { StringEquals: { [tag]: ['other'] } }),
    on(
      objects,
      'PutObject',
      { StringEquals: { 's3:RequestObjectTag/kind': ['log'] } },
      { Null: { 's3:x-amz-server-side-encryption': ['true'] } },
    ),
    on(objects, 'PutObject', { StringLike: { 's3:x-amz-copy-source': [`${name}/a/*`] } }),
  ])
}

const generalCondition = (random: SimRandom, name: string): object =>
  random.pick([
    { [random.pick(['IpAddress', 'NotIpAddress'])]: { 'aws:SourceIp': [random.pick(['127.0.0.0/8', '192.0.2.0/24'])] } },
    { Bool: { 'aws:SecureTransport': [random.pick(['true', 'false'])] } },
    { [random.pick(['DateLessThan', 'DateGreaterThan'])]: { 'aws:CurrentTime': ['2020-01-01T00:00:00Z'] } },
    {
      [random.pick(['StringEquals', 'StringNotEquals'])]: { [random.pick(['aws:username', 'aws:userid'])]: [random.pick([name, 'other'])] },
    },
    { [random.pick(['StringLike', 'StringNotLike'])]: { 'aws:Referer': [random.pick(['*', 'https://app.example/*'])] } },
  ])

function statementOf(random: SimRandom, name: string, holder: Case['holder'], Effect: Statement['Effect']): Statement {
  const isOfBucket = holder.startsWith('bucket')
  const head = { Effect, ...(isOfBucket && { Principal: { AWS: ['*'] } }) }
  if (random.chance(0.2)) return { ...head, ...narrowStatement(random, name) }
  const actions = some(random, 5, () => random.pick(random.pick([COMMON, ON_OBJECTS, ON_BUCKETS, WILDCARDS])))
  const objects = ['*', '*', '**', 'a/*', 'b*', '*/doc', '?/*', `${USER_NAME}/*`].map((pattern) => `${name}/${pattern}`)
  const others = [name, `${name}/`, `${name}*`, `${name.slice(0, -1)}*`, `*${name.slice(1)}`, '*', USER_NAME, `${USER_NAME}/*`]
  // MinIO demands of a bucket policy that it names the bucket and its objects, if it has actions on both.
  const isOnObjects = actions.every((action) => [...COMMON, ...ON_OBJECTS].includes(action))
  const needed = isOfBucket ? [random.pick(objects), ...(isOnObjects ? [] : [name])] : []
  const resources = isOfBucket ? needed : some(random, 2, () => random.pick(random.pick([objects, others])))
  return {
    ...head,
    // MinIO can store NotAction only for users and groups.
    [(holder === 'user' || holder === 'group') && random.chance(0.15) ? 'NotAction' : 'Action']: actions,
    [random.chance(0.1) ? 'NotResource' : 'Resource']: resources.map(arn),
    ...(random.chance(0.2) && { Condition: generalCondition(random, name) }),
  }
}

export const everything = (name: string): Statement => ({ Effect: 'Allow', Action: ['s3:*'], Resource: [arn(name), arn(`${name}/*`)] })

function policyOf(random: SimRandom, name: string, holder: Case['holder']): Statement[] {
  const isOfBucket = holder.startsWith('bucket')
  const next = (effect: Statement['Effect']) => (): Statement => statementOf(random, name, holder, effect)
  if (random.chance(0.35))
    return [{ ...everything(name), ...(isOfBucket && { Principal: { AWS: ['*'] } }) }, ...some(random, 2, next('Deny'))]
  return [...some(random, 4, next('Allow')), ...(random.chance(0.3) ? [next('Deny')()] : [])]
}

export function caseOf(random: SimRandom, name: string, holder: Case['holder']): Case {
  const policy = policyOf(random, name, holder)
  const isLimit = holder === 'session' || holder === 'service account'
  const hasOwn = holder !== 'user' && holder !== 'bucket, anonymous' && random.chance(0.5)
  const ofUser = hasOwn ? policyOf(random, name, 'user') : isLimit ? [everything(name)] : []
  // MinIO cannot export a policy with NotAction.
  const isMigrated = random.chance(0.6) && ![...policy, ...ofUser].some(({ NotAction }) => NotAction)
  const one = { name, holder, isMigrated, policy, ofUser, folder: random.pick(['a', 'a', 'b', name]) }
  if (isMigrated || !holder.startsWith('bucket')) return one
  return { ...one, policy: [], anonymous: [random.pick(['download', 'upload', 'public']), random.pick([name, `${name}/a/`])] }
}
