// Explains the decision on a request without performing it. The request becomes a call, which passes the checks of authorize.ts.
import type { Options } from '../../../base/mod.ts'
import { formatAmzDate } from '../../../s3/signature.ts'
import { type Decision, needsObject } from '../../access/decide.ts'
import type { Explanation } from '../../access/explanation.ts'
import { isAdmin } from '../../access/ownership.ts'
import { unmarked } from '../../access/policies/minio-statements.ts'
import { explain, type Policy, type Requester, type StatementMatch } from '../../access/policies/policy.ts'
import { unsigned } from '../../access/signatures/version-4.ts'
import { S3Error } from '../../common/errors.ts'
import { type Peer, Query } from '../../http/request.ts'
import { ownerFor } from '../../storage/identities/requesters.ts'
import type { User } from '../../storage/identities/users.ts'
import { decisionOf, expectedBucket } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'
import { checkCallerActive } from '../calls/suspension.ts'
import { checkSignOn } from '../sign-on/validity.ts'
import type { Store } from '../store.ts'

/** A request without optional headers, signed in its Authorization header unless it is anonymous. */
export interface SupposedRequest {
  readonly user: User
  readonly requester: Requester
  readonly action: string
  /** As the store names it. */
  readonly bucket: string
  /** '' for the bucket itself. */
  readonly key: string
  /** Set for the listing of a folder. */
  readonly prefix?: string | undefined
  readonly peer: Peer
  /** The gateway's region and options. */
  readonly region: string
  readonly options: Options
}

export function supposedCall(store: Store, { requester, action, peer, prefix, ...request }: SupposedRequest): S3Call {
  const { claim, key } = unsigned('')
  const amzDate = formatAmzDate(store.context.env.clock.now())
  const call: Omit<S3Call, 'body' | 'memory' | 'keys' | 'logs' | 'signal'> = {
    ...{ ...request, store, id: '', method: '', rawPath: '', headers: new Map() },
    query: new Query(prefix === undefined ? [] : Object.entries({ prefix, delimiter: '/' })),
    owner: ownerFor(request.user, requester),
    access: { requester, action, peer, decided: false },
    verified: { key, claim: requester.uid === undefined ? claim : { ...claim, amzDate, presigned: false } },
  }
  // Only an operation uses the omitted fields.
  return call as S3Call
}

function kindOf(policy: Policy, { policies, sessionPolicies, boundary }: Requester): Explanation['source'] {
  if (policy.isSetting) return 'setting'
  if (policy === boundary) return 'boundary'
  if (sessionPolicies?.includes(policy)) return 'key'
  if (!policies.includes(policy)) return 'bucket'
  // The name is 'policy NAME of group NAME', and a policy's own name has no spaces.
  return policy.name.split(' ')[3] === 'group' ? 'group' : 'user'
}

function sourceOf(decision: Decision, who: Requester): Explanation['source'] {
  const policy = decision.by?.policy ?? decision.limit
  if (policy) return kindOf(policy, who)
  if (!decision.allowed) return decision.overruledBy ?? 'none'
  if (decision === isAdmin) return 'admin'
  return decision.byAcl === undefined ? 'ownership' : 'acl'
}

/** Removes the traces of the stored form of MinIO's dialect: the mark in the Sid, and the twins in the numbering. */
function asWritten({ policy, statement }: StatementMatch): Pick<Explanation, 'reason' | 'statement'> {
  const source = unmarked(statement.source) as { Sid?: string }
  const number = policy.statements.indexOf(statement) + 1
  return { statement: source, reason: explain({ policy, statement: { ...statement, sid: source.Sid, number } }) }
}

/** Explains a refusal that precedes every policy, such as that of a disabled key. Rethrows other errors. */
export function explainRefusal(error: unknown): Explanation {
  if (!(error instanceof S3Error && error.status === 403)) throw error
  const reason = error.code === 'InvalidAccessKeyId' ? 'the access key is disabled or has expired' : error.message
  return { isAllowed: false, source: 'setting', reason }
}

async function decideCall(call: S3Call): Promise<Explanation> {
  const { store, access } = call
  if (call.user.signOn) checkSignOn(store, call.user.signOn)
  await checkCallerActive(store.users, call.user, access.requester)
  const bucket = access.action === 's3:CreateBucket' ? undefined : await expectedBucket(call)
  const readsHead = bucket !== undefined && needsObject(access.action)
  const head = readsHead ? await store.objects.peek(bucket, call.key) : undefined
  const decision = decisionOf(call, bucket, {}, head)
  const { allowed: isAllowed, reason, by } = decision
  const source = sourceOf(decision, access.requester)
  return { isAllowed, source, reason, isMissing: readsHead && !head, ...(by && source !== 'setting' && asWritten(by)) }
}

/** @throws S3Error NoSuchBucket. */
export const explainAccess = (store: Store, request: SupposedRequest): Promise<Explanation> =>
  decideCall(supposedCall(store, request)).catch(explainRefusal)
