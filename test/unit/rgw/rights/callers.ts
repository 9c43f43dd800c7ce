// The kinds of caller that the search starts from, each with the documented grants that it holds.
import { type Store, setSubuser } from '../../../../src/rgw/mod.ts'
import { type Bench, type Credential, sessionIn } from './bench.ts'
import type { GrantName, limits } from './grants.ts'
import { allowing, arnOf, builtIn, type Home, homeOf, keyOf, type UserPlan, uidOf } from './world.ts'

export interface Kind {
  /** The user whose key the caller starts with. Without it, the caller starts anonymously. */
  readonly user?: string
  /** Uses a service account of the user instead. */
  readonly service?: { readonly expires?: true; readonly allows?: readonly string[] }
  /** Uses the S3 key of a subuser with this access level instead, or the Swift key of one with full access. */
  readonly subuser?: 'read' | 'full' | 'swift'
  /** Then opens a session for this role, or without a role if it is ''. */
  readonly assumes?: string
  readonly grants?: readonly GrantName[]
  /** The account in which the grants apply. Default: that of the role or the user. */
  readonly home?: Home
  /** The changes that the caller's permissions name, and that hand out no right. */
  readonly may?: readonly string[]
  readonly limit?: keyof typeof limits
}

const members = (name: string, plan: UserPlan, ...homes: Home[]) => Object.fromEntries(homes.map((home) => [`${home}-${name}`, plan]))
export const callerUsers: Readonly<Record<string, UserPlan>> = {
  ...members('iam', { allows: ['iam:*', 'sts:*'] }, 'red', 'main', 'solo', 'acme'),
  ...members('console', { attached: builtIn('consoleAdmin') }, 'red', 'main'),
  ...members('trusted', {}, 'red', 'main', 'solo'),
  'red-visitor': { allows: ['sts:AssumeRole'] },
  'red-auditor': { allows: ['iam:Get*', 'iam:List*', 'iam:Tag*', 'admin:Get*', 'admin:List*'] },
  'red-keys': { allows: ['iam:CreateAccessKey', 'admin:UpdateServiceAccount'] },
  'main-editor': { allows: ['iam:CreatePolicyVersion', 'iam:PutGroupPolicy', 'iam:UpdateUser'] },
  'main-founder': { allows: ['iam:CreateRole', 'iam:PutRolePolicy'] },
  'red-reading': { caps: 'users=read' },
  writer: { caps: 'users=write' },
  reader: { caps: 'users=read' },
  archivist: { caps: 'metadata=read' },
  watcher: { caps: 'user-info-without-keys=read;buckets=read' },
  linker: { caps: 'buckets=write' },
  accountant: { caps: 'accounts=*' },
  roles: { caps: 'roles=*' },
  policies: { caps: 'user-policy=*' },
  providers: { caps: 'oidc-provider=*' },
  bounded: { admin: true, boundary: ['rgw:ReadUsers', 'iam:CreateAccessKey'] },
}

export const kinds: Readonly<Record<string, Kind>> = {
  'an anonymous caller': {},
  'a standalone user': { user: 'solo' },
  "a tenant's user": { user: 'acme' },
  'an admin with a boundary': { user: 'bounded', grants: ['secrets'] },
  'users=read': { user: 'reader', grants: ['secrets'] },
  'users=read in an account': { user: 'red-reading', grants: ['secrets'] },
  'metadata=read': { user: 'archivist', grants: ['secrets'] },
  'capabilities that show no keys': { user: 'watcher' },
  'buckets=write': { user: 'linker', grants: ['buckets'] },
  'accounts=write': { user: 'accountant', may: ['changes an account'] },
  'roles=write': { user: 'roles', grants: ['policies'] },
  'user-policy=write': { user: 'policies', grants: ['policies'] },
  'oidc-provider=write': { user: 'providers', grants: ['policies'] },
  "an account's root": { user: 'red', grants: ['iam'] },
  'a member without a policy': { user: 'main-peer' },
  'a member that reads and tags': { user: 'red-auditor', may: ['changes a member of red'] },
  'a member that creates keys': { user: 'red-keys', grants: ['iam'] },
  'a member that edits policies and names': { user: 'main-editor', grants: ['iam'] },
  'iam:* in an account': { user: 'red-iam', grants: ['iam'] },
  // It can admit a web identity to the common role. That session has no account, so the users that it creates are standalone users.
  "iam:* in an admin's account": { user: 'main-iam', grants: ['iam'], may: ['changes * of a new standalone user'] },
  "iam:* in a standalone user's account": { user: 'solo-iam', grants: ['iam'] },
  'iam:* in a tenant': { user: 'acme-iam', grants: ['iam'] },
  'consoleAdmin in an account': { user: 'red-console', grants: ['mc'] },
  "consoleAdmin in an admin's account": { user: 'main-console', grants: ['mc'] },
  // Its session acts like a further standalone user, which owns what the session creates.
  'a member that a common role trusts': { user: 'red-visitor', grants: ['trust'], home: 'solo', may: ['* standalone user'] },
  "a session of an account's role": { user: 'red-trusted', assumes: 'red-role', grants: ['iam', 'trust'] },
  'a session of a role that reads': { user: 'red-trusted', assumes: 'red-reader', may: ['outlives itself'] },
  'a session of a role with admin:*': { user: 'red-trusted', assumes: 'red-console', grants: ['mc', 'trust'], limit: 'keyless' },
  'a session of a common role': { user: 'solo-trusted', assumes: 'common', grants: ['iam', 'trust'], home: 'solo' },
  'a web identity': { assumes: 'main-role', grants: ['iam', 'trust'] },
  "an admin's session": { user: 'main', assumes: '', grants: ['users'], limit: 'keyless' },
  "a member's session": { user: 'red-peer', assumes: '', limit: 'keyless' },
  "a member's service account": { user: 'red-peer', service: {} },
  "an admin's expiring key": { user: 'main', service: { expires: true }, grants: ['users'], limit: 'origin' },
  "an admin's key with a policy": { user: 'main', service: { allows: ['rgw:Read*', 's3:GetObject', 'sts:*'] }, limit: 'origin' },
  "a root's expiring key": { user: 'red', service: { expires: true }, grants: ['iam'], limit: 'origin' },
  'a role session of an expiring key': {
    user: 'red-trusted',
    service: { expires: true },
    assumes: 'red-role',
    grants: ['iam', 'trust'],
    limit: 'origin',
  },
  "an admin's subuser that reads": { user: 'main', subuser: 'read', limit: 'keyless' },
  'a subuser with full access': { user: 'solo', subuser: 'full', limit: 'keyless' },
  'a Swift subuser': { user: 'solo', subuser: 'swift', grants: ['swift'], limit: 'keyless' },
}

/** These callers may gain everything, so only their first calls are of interest: they show that the calls are valid. */
export const almighty: readonly Kind[] = [
  { user: 'main', grants: ['users'] },
  { user: 'writer', grants: ['users'] },
]

export const homeOfKind = ({ home, assumes, user }: Kind): Home | undefined => home ?? homeOf(assumes || user || '')
/** Every caller that expires does so after this time. */
export const LIFE_S = 1800
/** The access key of the caller's service account or subuser. */
export const DERIVED_KEY = 'derived'

async function firstKeyOf(bench: Bench, store: Store, { user, service, subuser }: Kind): Promise<Credential> {
  if (user === undefined) return { accessKey: '', secret: '' }
  if (subuser === 'swift') return { ...keyOf(`${user}:sub`), isSwift: true }
  const key = { accessKey: DERIVED_KEY, secretKey: keyOf(DERIVED_KEY).secret }
  if (subuser) await setSubuser(store, uidOf(user), DERIVED_KEY, { access: subuser, key })
  if (service) {
    const own = { expiresMs: service.expires && bench.nowMs + LIFE_S * 1000, policy: service.allows && allowing(...service.allows) }
    await store.users.addKey(uidOf(user), { ...key, service: { name: '', description: '', ...own } })
  }
  return keyOf(subuser || service ? DERIVED_KEY : user)
}

/** Creates the caller's credentials. */
export async function credentialOf(bench: Bench, store: Store, kind: Kind): Promise<Credential> {
  const key = await firstKeyOf(bench, store, kind)
  bench.expireCaches()
  if (kind.assumes === undefined) return key
  const role = { Action: 'AssumeRole', RoleArn: arnOf('role', kind.assumes), RoleSessionName: 'first' }
  const web = { ...role, Action: 'AssumeRoleWithWebIdentity', WebIdentityToken: bench.idToken('app') }
  const params = kind.assumes === '' ? { Action: 'GetSessionToken' } : kind.user ? role : web
  const answer = await bench.send(key, { api: 'iam', params: { ...params, DurationSeconds: String(LIFE_S) } })
  const session = sessionIn(answer)
  if (!session) throw new Error(answer.text)
  return session
}
