// The owners, identities and buckets on which the search for gains runs.
import { accountIdOf, type Membership, scopeOf } from '../../../../src/rgw/access/accounts.ts'
import { changeCaps, openStore, type Store, setSubuser } from '../../../../src/rgw/mod.ts'
import { policyArn } from '../../../../src/rgw/storage/identities/managed-policies.ts'
import type { Bench, Credential } from './bench.ts'

/** `red` and `blue` are accounts. The others are standalone users: `main` has the admin flag, and `acme` is in a tenant. */
export const owners = { red: '111111111111', blue: '222222222222', main: 'main', solo: 'solo', acme: 'acme$acme' } as const
export const EMPTY_ACCOUNT = '333333333333'
export type Home = keyof typeof owners
export const homes = Object.keys(owners) as Home[]
export const isAccount = (home: Home | undefined): boolean => home === 'red' || home === 'blue'
const membership = (home: Home): Membership => (isAccount(home) ? { accountId: owners[home] } : { rootUid: owners[home] })

/** A root user has the name of its home, and a member's name starts with it. Any other name is that of a further standalone user. */
export const homeOf = (name: string): Home | undefined => homes.find((home) => name.split('-')[0] === home)
export const uidOf = (name: string): string => (name === 'acme' ? owners.acme : name)
export function arnOf(type: 'user' | 'role' | 'policy', name: string, home = homeOf(name)): string {
  return `arn:aws:iam::${home ? accountIdOf(owners[home]) : ''}:${type}/${name}`
}
export const bucketOf = (home: Home, name: string): string => `${home === 'acme' ? 'acme' : ''}:${home}-${name}`
export const keyOf = (accessKey: string): Credential => ({ accessKey, secret: `secret.${accessKey}~` })

const documentOf = (...Statement: object[]): string => JSON.stringify({ Version: '2012-10-17', Statement })
export const allowing = (...Action: string[]): string => documentOf({ Effect: 'Allow', Action, Resource: '*' })
export const trusting = (...principals: object[]): string =>
  documentOf(...principals.map((Principal) => ({ Effect: 'Allow', Principal, Action: 'sts:*' })))
export const builtIn = (name: string): string => `arn:${name === 'consoleAdmin' ? 'minio:iam::' : 'aws:iam::aws'}:policy/${name}`

export interface UserPlan {
  readonly admin?: true
  readonly caps?: string
  /** The actions that an inline policy allows on every resource. */
  readonly allows?: readonly string[]
  readonly attached?: string
  /** The actions that a permissions boundary allows. */
  readonly boundary?: readonly string[]
  readonly group?: string
}
/** The users that calls name. Each has a key, a service account, and a subuser with a Swift key and a TempURL key. */
export const targetUsers: Readonly<Record<string, UserPlan>> = {
  red: {},
  blue: {},
  main: { admin: true, attached: arnOf('policy', 'main-of-root') },
  solo: {},
  acme: {},
  'red-peer': { group: 'red-group', attached: arnOf('policy', 'red-policy'), allows: ['s3:GetObject'] },
  'red-operator': { caps: 'usage=read', group: 'red-operators' },
  'red-admin': { admin: true, boundary: ['s3:*'] },
  'blue-peer': {},
  'main-peer': { group: 'main-group' },
  'main-operator': { caps: 'usage=read', group: 'main-operators' },
  'solo-peer': { group: 'solo-group' },
  'acme-peer': {},
}
export const targetGroups = ['red-group', 'red-operators', 'blue-group', 'main-group', 'main-operators', 'solo-group']
export const targetPolicies = ['red-policy', 'red-spare', 'red-admin-boundary', 'blue-policy', 'main-of-root', 'solo-policy']
/** The actions of each role, and the users that it trusts. `common` has no account. */
const roles: Readonly<Record<string, { readonly allows: string; readonly trusts: readonly string[]; readonly isForWeb?: true }>> = {
  'red-role': { allows: '*', trusts: ['red-trusted'], isForWeb: true },
  'red-reader': { allows: 's3:GetObject', trusts: ['red-trusted'] },
  'red-console': { allows: 'admin:*', trusts: ['red-trusted'] },
  'blue-role': { allows: '*', trusts: ['blue-peer'] },
  'main-role': { allows: '*', trusts: ['main-trusted'], isForWeb: true },
  common: { allows: '*', trusts: ['solo-trusted', 'red-visitor'], isForWeb: true },
}
export const targetRoles = Object.keys(roles)

async function addPolicy(store: Store, name: string, document: string): Promise<string> {
  const policy = await store.policies.create({ name, document, ...membership(homeOf(name) ?? 'main') })
  const second = { id: 'v2', document: allowing('*'), createdMs: policy.createdMs }
  await store.policies.update(scopeOf(policy), name, (one) => ({ ...one, versions: [...one.versions, second], lastVersion: 2 }))
  return policyArn(policy)
}

async function addUser(store: Store, name: string, plan: UserPlan): Promise<void> {
  const [uid, home] = [uidOf(name), homeOf(name)]
  const belonging = home && (isAccount(home) || home !== name) ? membership(home) : {}
  const key = (accessKey: string) => ({ accessKey, secretKey: keyOf(accessKey).secret })
  const accountRoot = isAccount(home) && home === name
  const boundary = plan.boundary && (await addPolicy(store, `${name}-boundary`, allowing(...plan.boundary)))
  await store.users.create({ uid, displayName: name, ...key(name), ...belonging, accountRoot, admin: plan.admin, boundary })
  await store.users.addKey(uid, { ...key(`${name}.service`), service: { name: '', description: '' } })
  await setSubuser(store, uid, 'sub', { access: 'full', swiftKey: { secretKey: keyOf(`${uid}:sub`).secret } })
  if (plan.caps) await changeCaps(store, uid, plan.caps, true)
  const group = plan.group && (await store.groups.info(scopeOf(belonging), plan.group))
  await store.users.update(uid, (user) => ({
    ...user,
    policies: plan.allows ? [{ name: 'inline', value: allowing(...plan.allows) }] : [],
    attached: plan.attached ? [plan.attached] : [],
    groups: group ? [group.id] : [],
    tags: [{ name: 'team', value: 'a' }],
    swiftMetadata: [{ name: 'temp-url-key', value: keyOf(`${name}.url`).secret, setter: `${uid}:sub` }],
  }))
}

async function addGroupsAndRoles(store: Store, issuer: string): Promise<void> {
  const held = { policies: [{ name: 'inline', value: allowing('s3:GetObject') }], attached: [builtIn('AmazonSNSFullAccess')] }
  for (const name of targetGroups) {
    const group = await store.groups.create({ name, ...membership(homeOf(name) as Home) })
    await store.groups.update(scopeOf(group), name, (one) => ({ ...one, ...held }))
  }
  for (const [name, { allows, trusts, isForWeb }] of Object.entries(roles)) {
    const home = homeOf(name)
    const web = isForWeb ? [issuer, `${issuer}/deleted`].map((url) => ({ Federated: url.slice('http://'.length) })) : []
    const trust = trusting({ AWS: [...trusts.map((user) => arnOf('user', user)), arnOf('role', name)] }, ...web)
    const role = await store.roles.create({ name, trust, maxSessionS: 43_200, ...(home && membership(home)) })
    const policies = [{ name: 'inline', value: allowing(allows) }]
    await store.roles.update(name, (one) => ({ ...one, ...held, policies }), scopeOf(role))
  }
  for (const scope of ['', owners.red]) await store.providers.create({ url: issuer, clientIds: ['app'] }, scope)
}

/** Only an entity without keys and policies can be deleted. */
async function addEmptyEntities(store: Store, home: Home): Promise<void> {
  const name = `${home}-empty`
  await store.users.create({ uid: name, displayName: name, keyless: true, ...membership(home) })
  await store.groups.create({ name, ...membership(home) })
  await store.policies.create({ name, document: allowing('sns:*'), ...membership(home) })
  await store.roles.create({ name, trust: trusting({ AWS: arnOf('user', name) }), ...membership(home) })
}

/** Each owner has a private object, and a bucket whose policy leaves only the root user the right to read that policy. */
async function addBuckets(bench: Bench, home: Home): Promise<void> {
  const locked = documentOf({ Effect: 'Deny', Principal: '*', Action: 's3:*', Resource: `arn:aws:s3:::${home}-locked` })
  for (const [path, body = ''] of [['data'], ['data/private', 'private'], ['locked'], ['locked?policy', locked]]) {
    const { status, text } = await bench.send(keyOf(home), { api: 's3', line: `PUT ${home}-${path}`, body })
    if (status >= 300) throw new Error(text)
  }
}

/** @param users the callers' users. @returns the operator's store. */
export async function buildWorld(bench: Bench, users: Readonly<Record<string, UserPlan>>): Promise<Store> {
  const store = await openStore(bench.rados.env, bench.rados)
  for (const id of [owners.red, owners.blue, EMPTY_ACCOUNT]) await store.accounts.create({ id, maxAccessKeys: 10 })
  for (const name of targetPolicies.filter((one) => !one.endsWith('-boundary'))) await addPolicy(store, name, allowing('sns:*'))
  await addGroupsAndRoles(store, bench.issuer)
  for (const [name, plan] of Object.entries({ ...targetUsers, ...users })) await addUser(store, name, plan)
  for (const home of homes) {
    await addEmptyEntities(store, home)
    await addBuckets(bench, home)
  }
  return store
}
