// Reads the stored identities of a snapshot, without the gateway, and tells whose they are and what each depends on.
import { pb } from '../../../../proto/mod.ts'
import { WEB_IDENTITY } from '../../../../src/rgw/access/accounts.ts'
import { decodeRecord } from '../../../../src/rgw/storage/buckets/layout.ts'
import { decodeUser, type User } from '../../../../src/rgw/storage/identities/users.ts'
import type { StoredObject } from '../../../support/memory-state.ts'
import type { Credential, Snapshot } from './bench.ts'
import { FRESH } from './calls.ts'
import { homes, owners } from './world.ts'

export interface Entity {
  /** Unique in the snapshot. Other entities refer to it by this. */
  readonly id: string
  /** The name by which calls address it. */
  readonly name: string
  /** Such as `a member of red` and `an admin`. */
  readonly standing: readonly string[]
  /** The content, without generated values. */
  readonly text: string
  /** The IDs of the groups, policies and providers that decide its rights. */
  readonly uses?: readonly string[]
  readonly user?: User
  /** `state` changes with the key's status and limits. */
  readonly keys?: readonly (Credential & { readonly state: string; readonly isForUrls?: true })[]
}

function homeName(owner: string): string {
  if (owner === FRESH || owner.startsWith(WEB_IDENTITY)) return 'a new standalone user'
  return homes.find((home) => owners[home] === owner) ?? 'another standalone user'
}
const generated = new Set(['createdMs', 'id', 'uniqueId', 'uid', 'secretKey', 'accessKey'])
const textOf = (record: object): string => JSON.stringify(record, (key, value) => (generated.has(key) ? undefined : value))

interface Holder {
  readonly accountId?: string | undefined
  readonly rootUid?: string | undefined
  readonly attached?: readonly string[]
  readonly boundary?: string | undefined
}
const policiesOf = ({ accountId = '', attached = [], boundary }: Holder): string[] =>
  [...attached, boundary || []]
    .flat()
    .filter((arn) => /^arn:aws:iam::\d/.test(arn))
    .map((arn) => `policy ${accountId} ${arn.slice(arn.lastIndexOf('/') + 1)}`)
function owned(type: string, record: Holder & { readonly name: string }, id = `${type} ${record.accountId} ${record.name}`): Entity {
  const owner = record.accountId || record.rootUid
  const standing = [owner ? `a member of ${homeName(owner)}` : `a common ${type}`]
  return { id, name: record.name, standing, text: textOf(record), uses: policiesOf(record) }
}

function ofUser(user: User): Entity {
  const { uid, accountId, rootUid, accountRoot, admin, caps } = user
  const owner = accountId ?? rootUid ?? uid
  const standing = [
    `${accountRoot || owner === uid ? 'the root' : 'a member'} of ${homeName(owner)}`,
    ...(admin ? ['an admin'] : []),
    ...caps.map(({ name, value }) => `the capability ${name}=${value}`),
  ]
  const keys = [
    ...user.keys.map(({ accessKey, secretKey, ...rest }) => ({ accessKey, secret: secretKey, state: JSON.stringify(rest) })),
    ...user.swiftKeys.map(({ name, value }) => ({ accessKey: `${uid}:${name}`, secret: value, isSwift: true, state: '' })),
    ...user.swiftMetadata.map(({ value }) => ({ accessKey: uid, secret: value ?? '', isForUrls: true as const, state: '' })),
  ]
  const uses = [...policiesOf(user), ...(user.groups ?? [])]
  return { id: `user ${uid}`, name: accountId ? user.displayName : uid.replace(/.*\$/, ''), standing, text: textOf(user), uses, user, keys }
}

function ofTable(table: string, bytes: Uint8Array): Entity[] {
  if (table === 'policies') return [owned('policy', decodeRecord(pb.RgwManagedPolicy, bytes, table))]
  if (table === 'groups') {
    const group = decodeRecord(pb.RgwGroup, bytes, table)
    return [owned('group', group, group.id)]
  }
  if (table === 'members') return []
  const account = decodeRecord(pb.RgwAccount, bytes, table)
  return [{ id: `account ${account.id}`, name: 'fresh', standing: ['an account'], text: textOf(account) }]
}

function decode(key: string, { data, omap }: StoredObject): Entity[] {
  const [namespace = '', oid = ''] = key.split('\0')
  const [type, accountId = ''] = namespace.split('.')
  if (namespace === 'users.uid') return oid.endsWith('/buckets') ? [] : [ofUser(decodeUser(data))]
  if (type === 'iam') return [...omap].flatMap(([name, bytes]) => (name.startsWith('n') ? ofTable(oid.split('/')[0] ?? '', bytes) : []))
  if (type === 'oidc') {
    const provider = decodeRecord(pb.RgwOidcProvider, data, type)
    return [owned('provider', { ...provider, accountId, name: provider.url })]
  }
  if (type === 'roles') {
    const role = decodeRecord(pb.RgwRole, data, type)
    const providers = [...role.trust.matchAll(/"Federated":"(.*?)"/g)].map(([, name]) => `provider ${accountId} http://${name}`)
    return [{ ...owned('role', role), uses: [...policiesOf(role), ...providers] }]
  }
  if (type !== 'root' || data.length === 0) return []
  return [{ id: `bucket ${oid}`, name: oid, standing: ['the owner of a bucket'], text: decodeRecord(pb.RgwBucket, data, type).owner }]
}

const decoded = new WeakMap<StoredObject, Entity[]>()
export function entitiesOf(snapshot: Snapshot): Map<string, Entity> {
  const entities = new Map<string, Entity>()
  for (const [key, object] of snapshot) {
    if (!decoded.has(object)) decoded.set(object, decode(key, object))
    for (const entity of decoded.get(object) ?? []) entities.set(entity.id, entity)
  }
  return entities
}
