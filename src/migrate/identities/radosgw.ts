// Reads what `radosgw-admin metadata get user:UID` and `radosgw-admin user info` print, for any number of users. Only the first includes a
// user's policies, in an attribute in Ceph's encoding. The output of `role list`, `topic list` and `bucket stats` can follow.

import { rethrowUnless } from '../../base/mod.ts'
import { parseOpMask, type Quota, withCaps } from '../../rgw/for-migration.ts'
import { badExport, type ExportedUser, type Identities, type Json, listOf, objectOf, parseJson, stringOf } from './types.ts'

const PERMISSIONS = new Map([
  ['read', 'read'],
  ['write', 'write'],
  ['read-write', 'readwrite'],
  ['full-control', 'full'],
])

/** Splits JSON objects or arrays that follow each other, as a loop over a command writes them. */
function documentsIn(text: string): unknown[] {
  const documents: unknown[] = []
  let [start, depth, isInString] = [0, 0, false]
  for (let at = 0; at < text.length; at++) {
    const c = text[at]
    if (c === '"') isInString = !isInString
    else if (isInString) at += c === '\\' ? 1 : 0
    else if (c === '{' || c === '[') depth++
    else if ((c === '}' || c === ']') && --depth === 0) {
      documents.push(parseJson(text.slice(start, at + 1), 'the file'))
      start = at + 1
    }
  }
  if (documents.length === 0 || text.slice(start).trim() !== '') throw badExport('the file is not valid JSON')
  return documents.flat()
}

/** Decodes Ceph's map of strings: a count, and then each name and value after its length. */
function policiesIn(base64: string): { name: string; value: string }[] {
  const bytes = Buffer.from(base64, 'base64')
  let at = 0
  const take = (length: number): Buffer => {
    if (at + length > bytes.length) throw badExport("the attribute with a user's policies is damaged")
    at += length
    return bytes.subarray(at - length, at)
  }
  const text = (): string => take(take(4).readUInt32LE()).toString()
  const policies: { name: string; value: string }[] = []
  for (let count = take(4).readUInt32LE(); count > 0; count--) policies.push({ name: text(), value: text() })
  return policies
}

/** An unknown value is refused, because taking it for false could revive a suspended user. */
function isTrue(value: unknown, what: string): boolean {
  const text = typeof value === 'object' ? JSON.stringify(value ?? false) : String(value ?? false).toLowerCase()
  if (!['true', '1', 'false', '0'].includes(text)) throw badExport(`the field ${what} is neither true nor false`)
  return text === 'true' || text === '1'
}
function integerOf(value: unknown, what: string, fallback: number): number {
  if (!Number.isSafeInteger(value ?? fallback)) throw badExport(`${what} is not an integer`)
  return (value ?? fallback) as number
}
function quotaOf(value: unknown): Quota | undefined {
  const { enabled, max_size, max_objects } = objectOf(value, 'a quota')
  const [maxSize = -1, maxObjects = -1] = [max_size, max_objects].map((limit) => Math.max(-1, integerOf(limit, 'a quota', -1)))
  const isEnabled = isTrue(enabled, 'enabled')
  return isEnabled || maxSize >= 0 || maxObjects >= 0 ? { enabled: isEnabled, maxSize, maxObjects } : undefined
}

/** @param leave receives the parts of the user that are not migrated. */
function userOf(uid: string, info: Json, leave: (reason: string) => void): ExportedUser {
  const list = (name: string): Json[] =>
    listOf(info[name], `the ${name} of a user`).map((one) => objectOf(one, `one of the ${name} of a user`))
  const text = (from: Json, name: string): string => stringOf(from[name], `the field ${name}`)
  const subuserIn = (from: Json, name: string): string => text(from, name).slice(uid.length + 1)
  const attribute = (name: string): Json | undefined => list('attrs').find((one) => one['key'] === `user.rgw.${name}`)
  const policies = attribute('user-policy')
  if (attribute('managed-policy')) leave('its managed policies are not migrated')
  if (list('temp_url_keys').length > 0) leave("its TempURL keys are not migrated; set them with 'swift post'")
  if (listOf(info['mfa_ids'], 'mfa_ids').length > 0) leave('its MFA tokens are not migrated')
  if (text(info, 'default_placement') || text(info, 'default_storage_class')) leave('its default placement is not migrated')
  const caps = list('caps').map((cap) => `${text(cap, 'type')}=${text(cap, 'perm')}`)
  const withCap = (known: NonNullable<ExportedUser['caps']>, cap: string): typeof known => {
    try {
      return withCaps(known, cap, true)
    } catch (error) {
      rethrowUnless(error, 'EINVAL')
      leave(`its capability ${cap} does not exist here`)
      return known
    }
  }
  return {
    uid,
    isMember: false,
    displayName: text(info, 'display_name') || uid,
    email: text(info, 'email'),
    suspended: isTrue(info['suspended'], 'suspended'),
    admin: isTrue(info['admin'], 'admin') || isTrue(info['system'], 'system'),
    maxBuckets: Math.max(-1, integerOf(info['max_buckets'], 'max_buckets', 1000)),
    keys: list('keys').map((key) => ({
      accessKey: text(key, 'access_key'),
      secretKey: text(key, 'secret_key'),
      subuser: subuserIn(key, 'user') || undefined,
      inactive: !isTrue(key['active'] ?? true, 'active'),
    })),
    subusers: list('subusers').map((one) => ({ name: subuserIn(one, 'id'), value: PERMISSIONS.get(text(one, 'permissions')) ?? '' })),
    swiftKeys: list('swift_keys').flatMap((key) =>
      !isTrue(key['active'] ?? true, 'active') ? [] : { name: subuserIn(key, 'user'), value: text(key, 'secret_key') },
    ),
    caps: caps.reduce(withCap, []),
    deniedOps: parseOpMask(text(info, 'op_mask') || '*'),
    quota: quotaOf(info['user_quota']),
    bucketQuota: quotaOf(info['bucket_quota']),
    policies: policies ? policiesIn(text(policies, 'val')) : [],
    policyNames: [],
    groupNames: [],
  }
}

/** Returns NAME, or TENANT$NAME. */
function nameIn(arn: unknown): string {
  const [, , , , tenant, resource] = stringOf(arn, 'an ARN').split(':')
  if (!resource) throw badExport('a role or a topic has no ARN')
  return (tenant && `${tenant}$`) + resource.slice(resource.lastIndexOf('/') + 1)
}

/** @throws SepiolaError EINVAL. */
export function readRadosgwExport(text: string): Identities {
  const users: ExportedUser[] = []
  const unsupported: Identities['unsupported'][number][] = []
  const [roles, topics, bucketQuotas] = [new Set<string>(), new Set<string>(), new Map<string, Quota | undefined>()]
  const addUser = (outer: Json): void => {
    const info = objectOf(outer['data'] ?? outer, 'the field data')
    const [id, tenant] = [stringOf(info['user_id'], 'user_id'), stringOf(info['tenant'], 'tenant')]
    const uid = tenant && !id.includes('$') ? `${tenant}$${id}` : id
    if (uid === '') throw badExport('an entry of the file has no user_id')
    const leave = (reason: string): void => void unsupported.push({ name: `user ${uid}`, reason })
    // Outside its account, the user would have other permissions.
    if (info['account_id']) leave('it belongs to an account, and accounts are not migrated')
    else users.push(userOf(uid, info, leave))
  }
  for (const document of documentsIn(text)) {
    const entry = objectOf(document, 'an entry of the file')
    if ('RoleName' in entry) roles.add(nameIn(entry['Arn']))
    else if ('topics' in entry)
      for (const one of listOf(entry['topics'], 'the field topics').map((topic) => objectOf(topic, 'a topic')))
        topics.add(nameIn(objectOf(one['topic'] ?? one, 'a topic')['arn']))
    else if ('bucket' in entry)
      bucketQuotas.set(
        `${stringOf(entry['owner'], 'the field owner')}/${stringOf(entry['bucket'], 'the field bucket')}`,
        quotaOf(entry['bucket_quota']),
      )
    else addUser(entry)
  }
  const listedOnly = [
    ...[...roles].map((name) => ({ kind: 'role', name }) as const),
    ...[...topics].map((name) => ({ kind: 'topic', name }) as const),
  ]
  return { policies: new Map(), groups: [], users, serviceAccounts: [], listedOnly, bucketQuotas, unsupported }
}
