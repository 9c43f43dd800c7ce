// Resolves an access key to its holder: a user, a subuser or a session.
import { claimKeys } from '../access/condition-keys.ts'
import { subuserBound } from '../access/identity.ts'
import { parseStoredPolicy } from '../access/parse-policy.ts'
import type { Requester } from '../access/policy.ts'
import { PROVIDER_ARN, type TokenInfo } from '../access/principals.ts'
import { S3Error } from '../common/errors.ts'
import type { IssuedSession } from '../identity/sessions.ts'
import { anonymous, requesterOf, type User, uniqueIdOf } from '../identity/users.ts'
import type { SignedHead } from '../signatures/canonical.ts'
import type { Store } from '../store.ts'

export interface KeyHolder {
  readonly user: User
  readonly secret: string
  readonly requester: Requester
}

/** The prefix of the user ID of a web identity. The ID of a regular user cannot contain '$'. */
export const WEB_IDENTITY = 'oidc$'

const TOKEN = 'x-amz-security-token'
/** The session token that comes with a signature, if any. */
export const tokenOf = ({ headers, query }: Pick<SignedHead, 'headers' | 'query'>): string | undefined =>
  headers.get(TOKEN) ?? query.find(([name]) => name.toLowerCase() === TOKEN)?.[1]

const unknown = (accessKey: string): S3Error => new S3Error('InvalidAccessKeyId', undefined, { AWSAccessKeyId: accessKey })

/** @throws S3Error InvalidAccessKeyId, InvalidToken, ExpiredToken, or AccessDenied for a suspended user. */
export async function holderOf(store: Store, accessKey: string, token: string | undefined): Promise<KeyHolder> {
  // Test setups often send a dummy session token with a user's long-term key.
  const holder =
    token === undefined || (await store.users.byAccessKey(accessKey))
      ? await ofUser(store, accessKey)
      : await ofSession(store, accessKey, token)
  if (holder.user.suspended) throw new S3Error('AccessDenied', 'This user is suspended.')
  return holder
}

async function ofUser({ users }: Store, accessKey: string): Promise<KeyHolder> {
  const user = await users.byAccessKey(accessKey)
  const key = user?.keys.find((one) => one.accessKey === accessKey)
  if (!user || !key || key.inactive) throw unknown(accessKey)
  const { subuser } = key
  const requester = subuser === undefined ? requesterOf(user) : { ...subuserRequester(user, subuser), subuserKey: accessKey }
  return { user, secret: key.secretKey, requester }
}

/** A subuser has its user's permissions, limited by its access level. */
export function subuserRequester(user: User, subuser: string): Requester {
  const permission = user.subusers.find(({ name }) => name === subuser)?.value ?? ''
  return { ...requesterOf(user), subuser, sessionPolicies: [subuserBound(permission)] }
}

function factsOf({ issuedMs, provider, claims = {} }: IssuedSession): TokenInfo {
  return provider === undefined ? { issuedMs } : { issuedMs, provider: `${PROVIDER_ARN}${provider}`, claims: claimKeys(provider, claims) }
}

async function ofSession({ users, roles, sessions }: Store, accessKey: string, text: string): Promise<KeyHolder> {
  const { session, secretKey: secret } = await sessions.open(text, accessKey)
  const { uid, userId, subuser, role: roleName, roleId, name = '' } = session
  const user = uid.startsWith(WEB_IDENTITY)
    ? { ...anonymous, uid, displayName: uid.slice(WEB_IDENTITY.length), maxBuckets: 1000 }
    : await users.byUid(uid)
  if (!user || (userId !== undefined && userId !== uniqueIdOf(user))) throw unknown(accessKey)
  if (subuser !== undefined && !user.keys.some((key) => key.subuser === subuser && key.accessKey === session.subuserKey))
    throw new S3Error('AccessDenied', 'The subuser key that created this session has been removed.')
  const token = factsOf(session)
  if (roleName === undefined)
    return { user, secret, requester: { ...(subuser === undefined ? requesterOf(user) : subuserRequester(user, subuser)), token } }
  const role = await roles.brief(roleName)
  if (!role || (roleId !== undefined && roleId !== role.id)) throw new S3Error('AccessDenied', 'The role of this session has been deleted.')
  const sessionPolicies = session.policies?.map((policy) => parseStoredPolicy(policy, 'identity', 'the session policy'))
  return { user, secret, requester: { ...roles.requesterOf(role, uid, name), token, sessionPolicies } }
}
