// Exports of identities, in the forms that MinIO 2025-01-20 and radosgw 16 write.
import { crc32, deflateRawSync } from 'node:zlib'

const words = (size: 2 | 4, ...numbers: number[]): Buffer =>
  Buffer.concat(numbers.map((n) => Buffer.from(new Uint32Array([n]).buffer).subarray(0, size)))

/** Returns the archive of `mc admin cluster iam export`. @param tables the text of each JSON file, by its name without the extension. */
export function minioExport(tables: Readonly<Record<string, string>>): Buffer {
  const [files, directory]: Buffer[][] = [[], []]
  let at = 0
  for (const [table, text] of Object.entries(tables)) {
    const [name, data, packed] = [Buffer.from(`iam-assets/${table}.json`), Buffer.from(text), deflateRawSync(text)]
    const fields = [words(2, 20, 0, 8, 0, 0), words(4, crc32(data), packed.length, data.length), words(2, name.length, 0)]
    directory?.push(Buffer.concat([words(4, 0x02014b50), words(2, 20), ...fields, words(2, 0, 0, 0), words(4, 0, at), name]))
    files?.push(Buffer.concat([words(4, 0x04034b50), ...fields, name, packed]))
    at += files?.at(-1)?.length ?? 0
  }
  const [entries, count] = [Buffer.concat(directory ?? []), Object.keys(tables).length]
  return Buffer.concat([
    ...(files ?? []),
    entries,
    words(4, 0x06054b50),
    words(2, 0, 0, count, count),
    words(4, entries.length, at),
    words(2, 0),
  ])
}

const policy = (Effect: string, more: object = {}) => ({
  Version: '2012-10-17',
  Statement: [{ Effect, Action: ['s3:GetObject'], Resource: ['arn:aws:s3:::*'], ...more }],
})
const user = (name: string) => ({ secretKey: `${name}-secret`, status: 'enabled' })
const account = (parent: string) => ({
  parent,
  secretKey: 'service-secret',
  status: 'on',
  sessionPolicy: policy('Allow'),
  expiration: '2090-01-01T00:00:00Z',
})
export const minioTables = {
  policies: { viewer: policy('Allow'), fence: policy('Deny', { Condition: { StringEquals: { 'ldap:user': ['x'] } } }) },
  users: { alice: user('alice'), bob: user('bob'), carol: user('carol'), tester: user('tester') },
  groups: { fenced: { status: 'enabled', members: ['carol'] }, viewers: { status: 'enabled', members: ['alice'] } },
  svcaccts: { app: account('alice'), stranger: account('uid=x,dc=example'), taken: account('tester') },
  user_mappings: { alice: { policy: 'viewer,removed' }, bob: { policy: 'viewer,fence' } },
  group_mappings: { fenced: { policy: 'fence' }, viewers: { policy: 'viewer' } },
  stsuser_mappings: { 'uid=y,dc=example': { policy: 'viewer' } },
}
export const textsOf = (tables: object): Record<string, string> =>
  Object.fromEntries(Object.entries(tables).map(([name, table]) => [name, JSON.stringify(table)]))

const denial = JSON.stringify(policy('Deny'))
const encodedPolicies = Buffer.concat([words(4, 1, 1), Buffer.from('p'), words(4, denial.length), Buffer.from(denial)])
/** The output of `role list`, `topic list` and `bucket stats`. A topic is listed once more for each notification. */
export const radosgwListings = [
  [{ RoleName: 'reader', Arn: 'arn:aws:iam:::role/app/reader' }],
  { topics: ['n_events', 'events'].map((name) => ({ topic: { name, arn: 'arn:aws:sns:default::events' } })) },
  [{ bucket: 'limited', owner: 'tester', bucket_quota: { enabled: true, max_size: -1024, max_objects: 1 } }],
]
export const radosgwUser = {
  key: 'user:acme$erin',
  data: {
    user_id: 'acme$erin',
    display_name: 'Erin "}',
    suspended: 0,
    max_buckets: 7,
    subusers: [{ id: 'acme$erin:swift', permissions: 'read-write' }],
    keys: [{ user: 'acme$erin', access_key: 'ERIN', secret_key: 'erin-secret' }],
    swift_keys: [{ user: 'acme$erin:swift', secret_key: 'swift-secret' }],
    caps: [{ type: 'usage', perm: 'read' }],
    op_mask: 'read, write',
    user_quota: { enabled: true, max_size: 1024, max_objects: -1 },
    attrs: [{ key: 'user.rgw.user-policy', val: encodedPolicies.toString('base64') }],
  },
}
