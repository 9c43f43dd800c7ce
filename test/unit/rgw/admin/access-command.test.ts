// `bucket policy test` and `policy`: access decisions and their explanations.
import { expect, test } from 'vitest'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { commandLine } from '../command-line.ts'
import { openTestStore } from '../harness.ts'

const statement = (rule: object) => ({
  Effect: 'Allow',
  Principal: '*',
  Action: 's3:GetObject',
  Resource: 'arn:aws:s3:::photos/*',
  ...rule,
})
const bytes = (...rules: object[]) => Buffer.from(JSON.stringify({ Version: '2012-10-17', Statement: rules.map(statement) }))

test('a decision is explained: who, what, by which statement', async () => {
  const { run, rados, files } = commandLine()
  await run('user create --uid alice --display-name Alice')
  await run('user create --uid bob --display-name Bob')
  const store = await openTestStore(rados)
  await store.buckets.create('photos', 'alice', 0)
  const document = bytes(
    { Sid: 'office', Condition: { IpAddress: { 'aws:SourceIp': '192.0.2.0/24' } } },
    { Effect: 'Deny', Resource: 'arn:aws:s3:::photos/x*' },
  )
  await store.buckets.update('photos', (bucket) => withSetting(bucket, 'policy', document))
  await store.stop()

  const ask = (rest: string) => run(`bucket policy test --bucket photos ${rest}`)
  expect(await ask('--action s3:GetObject --object a --uid bob')).toEqual({
    allowed: false,
    reason: 'no policy allows it, and the object does not exist',
    principal: 'arn:aws:iam:::user/bob',
    action: 's3:GetObject',
    resource: 'arn:aws:s3:::photos/a',
    statement: null,
    statements: [
      { statement: 'office', effect: 'Allow', applies: false, because: 'the condition IpAddress on aws:sourceip is not met' },
      { statement: '2', effect: 'Deny', applies: false, because: 'the resource does not match' },
    ],
  })
  expect(await ask('--action GetObject --object a --condition aws:SourceIp=192.0.2.7')).toMatchObject({
    allowed: true,
    reason: 'the bucket policy allows it in statement office',
    principal: 'anonymous',
    statement: { Sid: 'office' },
  })
  expect(await ask('--action s3:GetObject --object xy --uid alice')).toMatchObject({
    allowed: false,
    reason: 'the bucket policy denies it in statement 2',
  })
  expect(await ask('--action s3:ListBucket --uid alice')).toMatchObject({ allowed: true, reason: 'the requester owns the bucket' })
  files.set('new.json', bytes({ Principal: { AWS: 'arn:aws:iam:::user/bob' } }))
  expect(await ask('--action s3:GetObject --object xy --uid bob --infile new.json')).toMatchObject({
    allowed: true,
    reason: 'the policy allows it in statement 1',
  })
  const trust = '{"Statement":{"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole"}}'
  await run('role', 'create', '--role-name', 'reader', '--assume-role-policy-doc', trust)
  await run('role policy attach --role-name reader --policy-arn arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess')
  expect(await ask('--action s3:GetObject --object a --role-name reader')).toMatchObject({
    allowed: true,
    principal: 'arn:aws:sts:::assumed-role/reader/test',
    reason: 'policy AmazonS3ReadOnlyAccess of role reader allows it in statement 1',
  })
  await expect(ask('--action s3:Nonsense')).rejects.toMatchObject({ code: 'EINVAL' })
  await expect(ask('--action s3:GetObject --condition nonsense')).rejects.toMatchObject({ code: 'EINVAL' })
  await expect(ask('--action s3:GetObject --uid nobody')).rejects.toMatchObject({ code: 'ENOENT' })
  expect(await run('policy --bucket photos')).toMatchObject({ acl: { acl_user_map: [{ user: 'alice', acl: 15 }] }, owner: { id: 'alice' } })
})

test('an ACL goes along when a bucket changes hands', async () => {
  const { run, rados } = commandLine()
  await run('user create --uid alice --display-name Alice')
  await run('user create --uid bob --display-name Bob')
  const store = await openTestStore(rados)
  const grants = [
    { id: 'alice', permission: 'FULL_CONTROL' },
    { group: 'AllUsers', permission: 'READ' },
  ]
  await store.buckets.create('photos', 'alice', 0, '', { acl: { grants } })
  await store.stop()
  await run('bucket chown --bucket photos --uid bob')
  expect(await run('policy --bucket photos')).toMatchObject({
    acl: { acl_user_map: [{ user: 'bob', acl: 15 }], acl_group_map: [{ group: 1, acl: 1 }] },
    owner: { id: 'bob', display_name: 'Bob' },
  })
})

test('a policy file is read in UTF-16, and a syntax error names its line and cause', async () => {
  const { run, rados, files } = commandLine()
  await run('user create --uid alice --display-name Alice')
  const store = await openTestStore(rados)
  await store.buckets.create('photos', 'alice', 0)
  await store.stop()
  const ask = () => run('bucket policy test --bucket photos --action s3:GetObject --object a --infile policy.json')
  files.set('policy.json', Buffer.from(`\ufeff${bytes({})}\r\n`, 'utf16le'))
  expect(await ask()).toMatchObject({ allowed: true })
  files.set('policy.json', Buffer.from('{\n"Statement": [],\n}'))
  await expect(ask()).rejects.toThrow('line 2, column 16: JSON does not allow a trailing comma')
})

test("a role's policy may begin with a byte order mark, and a syntax error names its line and cause", async () => {
  const { run } = commandLine()
  const trust = '\ufeff{"Statement":{"Effect":"Allow","Principal":"*","Action":"sts:AssumeRole"}}\r'
  expect(await run('role', 'create', '--role-name', 'reader', '--assume-role-policy-doc', trust)).toMatchObject({ RoleName: 'reader' })
  const put = run('role-policy', 'put', '--role-name', 'reader', '--policy-name', 'p', '--policy-doc', '{\n"Statement": [],\n}')
  await expect(put).rejects.toThrow('line 2, column 16: JSON does not allow a trailing comma')
})
