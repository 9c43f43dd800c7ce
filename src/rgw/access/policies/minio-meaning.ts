// The meaning of a statement in MinIO's dialect. A request is put to such a statement as MinIO would put it: with MinIO's action, its name of
// the resource and its values of condition keys. The order of evaluation stays that of IAM, so both dialects can apply to one request.
import type { Keys } from './pattern.ts'
import type { AccessQuery, Meaning, MinioQuestion, Requester, Statement } from './policy.ts'

const each = (names: string, action: string): [string, string][] => names.split(' ').map((name) => [`s3:${name}`, `s3:${action}`])

/** MinIO decides a request for a version like one for the object. */
const ofVersions = new Map(
  ['GetObject', 'DeleteObject', 'GetObjectTagging', 'PutObjectTagging', 'DeleteObjectTagging'].flatMap((name) =>
    each(name.replace('Object', 'ObjectVersion'), name),
  ),
)
/** The actions that MinIO lacks. It decides them by an action on the bucket's policy, and so they cannot get around a Deny for that action. */
const ofPolicy = new Map([
  ...each('GetBucketAcl GetObjectAcl GetObjectVersionAcl GetBucketPublicAccessBlock GetBucketOwnershipControls', 'GetBucketPolicy'),
  ...each('GetBucketWebsite GetBucketLogging GetBucketRequestPayment GetAccelerateConfiguration', 'GetBucketPolicy'),
  ...each('PutBucketAcl PutObjectAcl PutObjectVersionAcl PutBucketPublicAccessBlock PutBucketOwnershipControls', 'PutBucketPolicy'),
])
export const actionInMinio = (action: string): string => ofVersions.get(action) ?? ofPolicy.get(action) ?? action

export const AS_UPLOAD: MinioQuestion = { action: 's3:PutObject' }
export const AS_RETAINED_UPLOAD: MinioQuestion = { action: 's3:PutObjectRetention' }
export const AS_DOWNLOAD: MinioQuestion = { action: 's3:GetObject' }
export const AS_CREATION: MinioQuestion = { action: 's3:CreateBucket' }
/** MinIO refuses a listing of versions only if it also refuses this. */
export const AS_LISTING: MinioQuestion = { action: 's3:ListBucket' }

/** MinIO gives these keys an empty value if the request has none. */
const NEVER_ABSENT = new Set(['s3:versionid', 'aws:referer', 'aws:useragent'])
const EMPTY = ['']
const withMinioValues =
  (keys: Keys): Keys =>
  (name) => {
    const values = keys(name)
    return !values?.length && NEVER_ABSENT.has(name) ? EMPTY : values
  }

/** MinIO compares the source of a copy as the client spells it, so a policy can name it with a leading slash. */
const spellingBothWays =
  (keys: Keys): Keys =>
  (name) =>
    name === 's3:x-amz-copy-source' ? keys(name)?.flatMap((source) => [source, `/${source}`]) : keys(name)

/** MinIO also compares a resource without wildcards with a name that has lost its last slash. */
export const resourcesInMinio = (resources: readonly string[]): string[] =>
  resources.flatMap((one) => (/^arn:aws:s3:[^*?]*[^*?/]$/.test(one) ? [one, `${one}/`] : [one]))

const bucketOf = (resource: string): string => resource.split('/', 1)[0] as string

export class MinioMeaning implements Meaning {
  readonly #matches: Statement['covers']
  /** The entries of Action or NotAction, in lower case. */
  readonly #named: ReadonlySet<string>
  readonly #isNot: boolean
  readonly #isDeny: boolean
  readonly #isOfBucket: boolean

  /** @param matches whether Action or NotAction includes an action, as IAM reads them. */
  constructor(matches: Statement['covers'], actions: readonly string[], is: { not: boolean; deny: boolean; ofBucket: boolean }) {
    this.#matches = matches
    this.#named = new Set(actions.map((action) => action.toLowerCase()))
    this.#isNot = is.not
    this.#isDeny = is.deny
    this.#isOfBucket = is.ofBucket
  }

  /** Whether the statement covers a step that IAM decides by `action`. */
  covers(action: string, instead?: MinioQuestion): boolean {
    if (this.#keepsIamAction(action, instead)) return this.#matches(action)
    if (this.#isDeny && (!instead || instead === AS_LISTING) && this.#alsoDenies(action)) return true
    // MinIO lets an anonymous caller set a retention only with an upload.
    if (this.#isOfBucket && !this.#isDeny && !instead && action === 's3:PutObjectRetention') return false
    return this.#includes(instead?.action ?? actionInMinio(action))
  }

  /** MinIO applies a bucket policy only to anonymous requests. */
  appliesTo({ uid, service }: Requester): boolean {
    return !this.#isOfBucket || (uid === undefined && service === undefined)
  }

  /** Returns the query with MinIO's name of the resource, and with its values of condition keys if the statement has conditions. */
  translate(question: AccessQuery, hasConditions: boolean): AccessQuery {
    const { action, inMinio, resource, synonym } = question
    if (!action.startsWith('s3:')) return question
    const query = hasConditions ? { ...question, keys: withMinioValues(question.keysInMinio ?? spellingBothWays(question.keys)) } : question
    if (inMinio?.resource !== undefined) return { ...query, resource: inMinio.resource, synonym: undefined }
    const isOnBucket = !resource.includes('/') || (!inMinio && ofPolicy.has(action) && !this.#keepsIamAction(action, inMinio))
    if (!isOnBucket) return query
    // To the policy of a user a bucket is BUCKET/, so that BUCKET/* matches it.
    const [bucket, end] = [bucketOf(resource), this.#isOfBucket ? '' : '/']
    return { ...query, resource: bucket + end, synonym: synonym && bucketOf(synonym) + end, alias: bucket }
  }

  /** MinIO refuses a policy that names an action that it lacks. Such a policy was written for this gateway, and means the action itself. */
  #keepsIamAction(action: string, instead: MinioQuestion | undefined): boolean {
    return ofPolicy.has(action) && this.#named.has(action.toLowerCase()) && (!instead || (this.#isDeny && !this.#isNot))
  }

  /** A Deny for versions holds, although MinIO honours it only for a deletion. So does a Deny for listings, which MinIO lets a listing of versions pass. */
  #alsoDenies(action: string): boolean {
    if (action === 's3:DeleteObjectVersion') return this.#matches(action)
    if (this.#isNot) return false
    return action === 's3:ListBucketVersions'
      ? this.#matches(action) || this.#matches('s3:ListBucket')
      : ofVersions.has(action) && this.#matches(action)
  }

  /** In MinIO the entry s3:GetObjectVersion includes s3:GetObject. */
  #includes(action: string): boolean {
    return action === 's3:GetObject' && this.#named.has('s3:getobjectversion') ? !this.#isNot : this.#matches(action)
  }
}

/** Whether a policy of the requester is in MinIO's dialect. */
export const hasMinioPolicy = ({ policies, sessionPolicies = [] }: Requester): boolean =>
  [...policies, ...sessionPolicies].some(({ statements }) => statements.some(({ minio }) => minio !== undefined))
