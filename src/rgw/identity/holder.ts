// Whose an access key is: a user's, one of its subusers', or a session's.
import { subuserBound } from '../access/identity.ts'
import { parsePolicy } from '../access/policy.ts'
import type { Requester } from '../access/principals.ts'
import { S3Error } from '../errors.ts'
import type { SignedHead } from '../sigv4/canonical.ts'
import type { Store } from '../store.ts'
import { anonymous, requesterOf, type User } from '../users.ts'

export interface Holder {
  readonly user: User
  readonly secret: string
  readonly requester: Requester
}

/** Before the id of somebody whom a provider of web identities vouches for: no user's id has a '$'. */
export const WEB_IDENTITY = 'oidc$'

const TOKEN = 'x-amz-security-token'
/** The session token that comes with a signature, if any. */
export const tokenOf = ({ headers, query }: Pick<SignedHead, 'headers' | 'query'>): string | undefined =>
  headers.get(TOKEN) ?? query.find(([name]) => name.toLowerCase() === TOKEN)?.[1]

const unknown = (accessKey: string): S3Error => new S3Error('InvalidAccessKeyId', undefined, { AWSAccessKeyId: accessKey })

/** @throws S3Error InvalidAccessKeyId, InvalidToken, ExpiredToken, AccessDenied for one who is suspended. */
export async function holderOf(store: Store, accessKey: string, token: string | undefined): Promise<Holder> {
  // Test setups leave a made-up token beside a user's own key.
  const holder =
    token === undefined || (await store.users.byAccessKey(accessKey))
      ? await ofUser(store, accessKey)
      : await ofSession(store, accessKey, token)
  if (holder.user.suspended) throw new S3Error('AccessDenied', 'This user is suspended.')
  return holder
}

async function ofUser({ users }: Store, accessKey: string): Promise<Holder> {
  const user = await users.byAccessKey(accessKey)
  const key = user?.keys.find((one) => one.accessKey === accessKey)
  if (!user || !key || key.inactive) throw unknown(accessKey)
  const { subuser } = key
  return { user, secret: key.secretKey, requester: subuser === undefined ? requesterOf(user) : subuserRequester(user, subuser) }
}

/** A subuser may do what its user may, as far as its permission goes. */
export function subuserRequester(user: User, subuser: string): Requester {
  const permission = user.subusers.find(({ name }) => name === subuser)?.value ?? ''
  return { ...requesterOf(user), subuser, sessionPolicies: [subuserBound(permission)] }
}

async function ofSession({ users, roles, sessions }: Store, accessKey: string, token: string): Promise<Holder> {
  const { session, secretKey } = await sessions.open(token, accessKey)
  const { uid, role: roleName, name = '' } = session
  const user = uid.startsWith(WEB_IDENTITY)
    ? { ...anonymous, uid, displayName: uid.slice(WEB_IDENTITY.length), maxBuckets: 1000 }
    : await users.byUid(uid)
  if (!user) throw unknown(accessKey)
  if (roleName === undefined) return { user, secret: secretKey, requester: requesterOf(user) }
  const role = await roles.brief(roleName)
  if (!role) throw new S3Error('AccessDenied', 'The role of this session is gone.')
  const sessionPolicies = session.policies?.map((text) => parsePolicy(text, { kind: 'identity' }, 'the policy of the session'))
  const requester = {
    uid,
    admin: false,
    role: { name: role.name, id: role.id, session: name },
    policies: roles.policiesOf(role),
    sessionPolicies,
  }
  return { user, secret: secretKey, requester }
}
