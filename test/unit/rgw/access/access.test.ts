// Access control over HTTP: policies, ACLs, ownership, public access blocks and anonymous requests.

import {
  CopyObjectCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteBucketPolicyCommand,
  DeleteObjectCommand,
  DeleteObjectsCommand,
  DeletePublicAccessBlockCommand,
  GetBucketAclCommand,
  GetBucketOwnershipControlsCommand,
  GetBucketPolicyCommand,
  GetBucketPolicyStatusCommand,
  GetBucketTaggingCommand,
  GetObjectAclCommand,
  GetObjectCommand,
  GetObjectTaggingCommand,
  GetPublicAccessBlockCommand,
  HeadBucketCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  PutBucketAclCommand,
  PutBucketOwnershipControlsCommand,
  PutBucketPolicyCommand,
  PutBucketVersioningCommand,
  PutObjectAclCommand,
  PutObjectCommand,
  type PutObjectCommandInput,
  PutObjectTaggingCommand,
  PutPublicAccessBlockCommand,
  type S3Client,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { isOnCluster } from '../cluster-rados.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { sendSigned } from '../wire.ts'

let fixture: Fixture
/** `owner` owns the bucket, and is the first user, an admin; `alice` and `bob` are users like others. */
let owner: S3Client
let alice: S3Client
let bob: S3Client
let admin: S3Client
let Bucket = ''
let buckets = 0

beforeAll(async () => {
  fixture = await startFixture()
  owner = fixture.s3
  const client = async (uid: string, isAdmin = false): Promise<S3Client> => {
    const email = `${uid}@example.org`
    const { keys } = await fixture.rgw.users.create({ uid, displayName: uid.toUpperCase(), email, admin: isAdmin })
    return fixture.client({ credentials: { accessKeyId: keys[0]?.accessKey ?? '', secretAccessKey: keys[0]?.secretKey ?? '' } })
  }
  ;[alice, bob, admin] = [await client('alice'), await client('bob'), await client('root', true)]
})
afterAll(() => fixture.stop())
beforeEach(async () => {
  Bucket = `access-${++buckets}`
  await owner.send(new CreateBucketCommand({ Bucket }))
})

const put = (who: S3Client, Key: string, more: Partial<PutObjectCommandInput> = {}) =>
  who.send(new PutObjectCommand({ Bucket, Key, Body: `data of ${Key}`, ...more }))
const get = (who: S3Client, Key: string) => who.send(new GetObjectCommand({ Bucket, Key }))
const list = (who: S3Client, Prefix?: string) => who.send(new ListObjectsV2Command({ Bucket, Prefix }))
const remove = (who: S3Client, Key: string) => who.send(new DeleteObjectCommand({ Bucket, Key }))
const outcome = async (call: Promise<unknown>): Promise<string> => (await refusal(call)).name
const anonymous = async (method: string, path: string, headers: Record<string, string> = {}) => {
  const { status, code } = await sendSigned(fixture, method, path, { anonymous: true, headers })
  return code ?? status
}
interface Rule {
  readonly [element: string]: unknown
}
const everything = () => [`arn:aws:s3:::${Bucket}`, `arn:aws:s3:::${Bucket}/*`]
const policy = (...rules: Rule[]) =>
  owner.send(
    new PutBucketPolicyCommand({
      Bucket,
      Policy: JSON.stringify({
        Version: '2012-10-17',
        Statement: rules.map((rule) => ({ Effect: 'Allow', Principal: '*', Resource: everything(), ...rule })),
      }),
    }),
  )
const user = (uid: string) => ({ AWS: `arn:aws:iam:::user/${uid}` })

describe('a bucket that is private', () => {
  test('is open to its owner and to admins, and says nothing of its keys to others', async () => {
    await put(owner, 'k')
    for (const who of [alice, bob]) {
      const refused = [() => get(who, 'k'), () => get(who, 'missing'), () => list(who), () => put(who, 'k'), () => remove(who, 'k')]
      for (const call of refused) expect(await refusal(call())).toEqual({ name: 'AccessDenied', status: 403 })
      expect((await refusal(who.send(new HeadObjectCommand({ Bucket, Key: 'missing' })))).status).toBe(403)
      expect((await refusal(who.send(new HeadBucketCommand({ Bucket })))).status).toBe(403)
      expect(await outcome(who.send(new GetBucketAclCommand({ Bucket })))).toBe('AccessDenied')
      expect(await outcome(who.send(new GetBucketTaggingCommand({ Bucket })))).toBe('AccessDenied')
      expect(await outcome(who.send(new CopyObjectCommand({ Bucket, Key: 'c', CopySource: `${Bucket}/k` })))).toBe('AccessDenied')
    }
    for (const who of [owner, admin]) {
      expect(await outcome(get(who, 'k'))).toBe('accepted')
      expect(await outcome(get(who, 'missing'))).toBe('NoSuchKey')
    }
    expect([await anonymous('GET', `/${Bucket}/k`), await anonymous('GET', `/${Bucket}`)]).toEqual(['AccessDenied', 'AccessDenied'])
    expect(await anonymous('PUT', `/${Bucket}-2`)).toBe('AccessDenied')
    expect(await anonymous('GET', '/')).toBe(200)
  })
  test('keeps what an admin writes for its owner readable', async () => {
    const own = `${Bucket}-alice`
    await alice.send(new CreateBucketCommand({ Bucket: own }))
    await admin.send(new PutObjectCommand({ Bucket: own, Key: 'k', Body: 'x' }))
    expect(await outcome(alice.send(new GetObjectCommand({ Bucket: own, Key: 'k' })))).toBe('accepted')
  })
})

describe('ACLs', () => {
  test('of a bucket let others list, write and delete', async () => {
    await put(owner, 'k')
    await owner.send(new PutBucketAclCommand({ Bucket, ACL: 'public-read' }))
    expect([await outcome(list(alice)), await outcome(put(alice, 'a')), await outcome(get(alice, 'k'))]).toEqual([
      'accepted',
      'AccessDenied',
      'AccessDenied',
    ])
    expect([await anonymous('GET', `/${Bucket}`), await anonymous('GET', `/${Bucket}/missing`)]).toEqual([200, 'NoSuchKey'])
    await owner.send(new PutBucketAclCommand({ Bucket, ACL: 'public-read-write' }))
    expect(await outcome(put(alice, 'a'))).toBe('accepted')
    expect(await anonymous('PUT', `/${Bucket}/b`)).toBe(200)
    // Alice owns her uploads, and the bucket owner owns anonymous uploads.
    expect([await outcome(get(owner, 'a')), await outcome(get(alice, 'a')), await outcome(get(owner, 'b'))]).toEqual([
      'AccessDenied',
      'accepted',
      'accepted',
    ])
    expect(await outcome(remove(bob, 'a'))).toBe('accepted')
    await owner.send(new PutBucketAclCommand({ Bucket, ACL: 'authenticated-read' }))
    expect([await outcome(list(bob)), await anonymous('GET', `/${Bucket}`)]).toEqual(['accepted', 'AccessDenied'])
    expect(await outcome(owner.send(new PutBucketAclCommand({ Bucket, ACL: 'everybody' as 'private' })))).toBe('InvalidArgument')
  })
  test('that grant an owner nothing leave it the ACL itself', async () => {
    const { Owner } = await owner.send(new GetBucketAclCommand({ Bucket }))
    await put(owner, 'k')
    await owner.send(new PutBucketAclCommand({ Bucket, AccessControlPolicy: { Owner, Grants: [] } }))
    expect([await outcome(get(owner, 'k')), await outcome(put(owner, 'a')), await outcome(list(owner))]).toEqual([
      'accepted',
      'AccessDenied',
      'AccessDenied',
    ])
    expect((await owner.send(new GetBucketAclCommand({ Bucket }))).Grants ?? []).toEqual([])
    await owner.send(new PutBucketAclCommand({ Bucket, ACL: 'private' }))
    expect(await outcome(put(owner, 'a'))).toBe('accepted')
  })
  test('make a bucket public, as policies do', async () => {
    const isPublic = async () => (await owner.send(new GetBucketPolicyStatusCommand({ Bucket }))).PolicyStatus?.IsPublic
    expect(await isPublic()).toBe(false)
    await owner.send(new PutBucketAclCommand({ Bucket, ACL: 'authenticated-read' }))
    expect(await isPublic()).toBe(true)
  })
  test('of an object let others read it, and answer as they were set', async () => {
    await put(owner, 'k', { ACL: 'public-read' })
    expect([await anonymous('GET', `/${Bucket}/k`), await outcome(get(alice, 'k'))]).toEqual([200, 'accepted'])
    expect(await anonymous('GET', `/${Bucket}/k?response-content-type=text/html`)).toBe('InvalidRequest')
    const { Owner, Grants } = await owner.send(new GetObjectAclCommand({ Bucket, Key: 'k' }))
    expect(Owner).toEqual({ ID: 'tester', DisplayName: 'Tester' })
    expect(Grants).toEqual([
      { Grantee: { URI: 'http://acs.amazonaws.com/groups/global/AllUsers', Type: 'Group' }, Permission: 'READ' },
      { Grantee: { ID: 'tester', DisplayName: 'Tester', Type: 'CanonicalUser' }, Permission: 'FULL_CONTROL' },
    ])
    await owner.send(new PutObjectAclCommand({ Bucket, Key: 'k', GrantRead: 'id="alice"', GrantReadACP: 'emailAddress=bob@example.org' }))
    expect([await outcome(get(alice, 'k')), await outcome(get(bob, 'k')), await outcome(get(owner, 'k'))]).toEqual([
      'accepted',
      'AccessDenied',
      'AccessDenied',
    ])
    expect((await bob.send(new GetObjectAclCommand({ Bucket, Key: 'k' }))).Grants).toHaveLength(2)
    // Its owner can always repair it.
    const Grants2 = [
      { Grantee: { Type: 'CanonicalUser' as const, ID: 'tester' }, Permission: 'FULL_CONTROL' as const },
      { Grantee: { Type: 'AmazonCustomerByEmail' as const, EmailAddress: 'bob@example.org' }, Permission: 'READ' as const },
    ]
    await owner.send(new PutObjectAclCommand({ Bucket, Key: 'k', AccessControlPolicy: { Owner, Grants: Grants2 } }))
    expect([await outcome(get(bob, 'k')), await outcome(get(owner, 'k'))]).toEqual(['accepted', 'accepted'])
    const refused = (AccessControlPolicy: object) => outcome(owner.send(new PutObjectAclCommand({ Bucket, Key: 'k', AccessControlPolicy })))
    expect(await refused({ Owner, Grants: [{ Grantee: { Type: 'CanonicalUser', ID: 'nobody' }, Permission: 'READ' }] })).toBe(
      'InvalidArgument',
    )
    expect(await refused({ Owner: { ID: 'alice' }, Grants: Grants2 })).toBe('AccessDenied')
    const unknown = { Type: 'AmazonCustomerByEmail', EmailAddress: 'x@example.org' }
    expect(await refused({ Owner, Grants: [{ Grantee: unknown, Permission: 'READ' }] })).toBe('UnresolvableGrantByEmailAddress')
  })
  test('stay with uploads in parts, and not with copies', async () => {
    const { UploadId } = await owner.send(new CreateMultipartUploadCommand({ Bucket, Key: 'parts', ACL: 'public-read' }))
    const path = `/${Bucket}/parts?uploadId=${UploadId}`
    const { headers } = await sendSigned(fixture, 'PUT', `${path}&partNumber=1`, { body: 'x' })
    const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${headers['etag']}</ETag></Part></CompleteMultipartUpload>`
    expect((await sendSigned(fixture, 'POST', path, { body })).status).toBe(200)
    expect(await anonymous('GET', `/${Bucket}/parts`)).toBe(200)
    await owner.send(new CopyObjectCommand({ Bucket, Key: 'copy', CopySource: `${Bucket}/parts` }))
    expect(await anonymous('GET', `/${Bucket}/copy`)).toBe('AccessDenied')
    expect(await outcome(put(owner, 'k', { ACL: 'private', GrantRead: 'id=alice' }))).toBe('InvalidRequest')
  })
})

describe('policies', () => {
  test('allow and deny by principal, action, resource and condition', async () => {
    await put(owner, 'public/a')
    await put(owner, 'secret/a')
    await policy(
      { Principal: user('alice'), Action: 's3:Get*' },
      { Principal: user('alice'), Action: 's3:ListBucket', Condition: { StringLike: { 's3:prefix': 'public/*' } } },
      { Effect: 'Deny', Action: 's3:*', Resource: `arn:aws:s3:::${Bucket}/secret/*` },
    )
    expect([await outcome(get(alice, 'public/a')), await outcome(get(bob, 'public/a')), await outcome(get(alice, 'secret/a'))]).toEqual([
      'accepted',
      'AccessDenied',
      'AccessDenied',
    ])
    expect([await outcome(list(alice)), await outcome(list(alice, 'public/')), await outcome(put(alice, 'public/a'))]).toEqual([
      'AccessDenied',
      'accepted',
      'AccessDenied',
    ])
    // A denial is for everybody: the owner, admins.
    expect([await outcome(get(owner, 'secret/a')), await outcome(get(admin, 'secret/a'))]).toEqual(['AccessDenied', 'AccessDenied'])
    // She learns of missing keys where she may list them.
    expect([await outcome(get(alice, 'public/missing')), await outcome(get(alice, 'missing'))]).toEqual(['NoSuchKey', 'AccessDenied'])
  })
  test('can be read and taken away by an owner whom they deny everything', async () => {
    await policy({ Effect: 'Deny', Action: 's3:*' })
    expect([await outcome(list(owner)), await outcome(owner.send(new GetBucketAclCommand({ Bucket })))]).toEqual([
      'AccessDenied',
      'AccessDenied',
    ])
    expect((await owner.send(new GetBucketPolicyCommand({ Bucket }))).Policy).toContain('"Deny"')
    await owner.send(new DeleteBucketPolicyCommand({ Bucket }))
    expect(await outcome(list(owner))).toBe('accepted')
    expect(await outcome(owner.send(new GetBucketPolicyCommand({ Bucket })))).toBe('NoSuchBucketPolicy')
  })
  test('know addresses, headers, tags and what a request grants', async () => {
    await put(owner, 'open', { Tagging: 'security=public' })
    await put(owner, 'closed', { Tagging: 'security=private' })
    await policy(
      { Action: 's3:GetObject', Condition: { StringEquals: { 's3:ExistingObjectTag/security': 'public' } } },
      { Action: 's3:PutObject', Condition: { StringEquals: { 's3:x-amz-acl': 'bucket-owner-full-control' } } },
      { Action: 's3:PutObjectTagging', Condition: { 'ForAllValues:StringEquals': { 's3:RequestObjectTagKeys': ['colour'] } } },
      { Action: 's3:DeleteObject', Condition: { IpAddress: { 'aws:SourceIp': '127.0.0.0/8' } } },
      { Effect: 'Deny', Action: 's3:DeleteObject', Condition: { StringEquals: { 'aws:Referer': 'http://bad.example/' } } },
    )
    expect([await anonymous('GET', `/${Bucket}/open`), await anonymous('GET', `/${Bucket}/closed`)]).toEqual([200, 'AccessDenied'])
    expect([await outcome(put(alice, 'a')), await outcome(put(alice, 'a', { ACL: 'bucket-owner-full-control' }))]).toEqual([
      'AccessDenied',
      'accepted',
    ])
    expect(await outcome(get(owner, 'a'))).toBe('accepted')
    const tag = (Key: string) => bob.send(new PutObjectTaggingCommand({ Bucket, Key: 'open', Tagging: { TagSet: [{ Key, Value: 'x' }] } }))
    expect([await outcome(tag('security')), await outcome(tag('colour'))]).toEqual(['AccessDenied', 'accepted'])
    expect(await outcome(bob.send(new GetObjectTaggingCommand({ Bucket, Key: 'open' })))).toBe('AccessDenied')
    expect(await anonymous('DELETE', `/${Bucket}/closed`, { referer: 'http://bad.example/' })).toBe('AccessDenied')
    expect(await anonymous('DELETE', `/${Bucket}/closed`)).toBe(204)
  })
  test('are asked for each key that is removed, and for both sides of a copy', async () => {
    await put(owner, 'public/a')
    await put(owner, 'secret/a')
    await policy({ Action: ['s3:DeleteObject', 's3:GetObject'], Resource: `arn:aws:s3:::${Bucket}/public/*` })
    const own = `${Bucket}-alice`
    await alice.send(new CreateBucketCommand({ Bucket: own }))
    const copy = (key: string) => outcome(alice.send(new CopyObjectCommand({ Bucket: own, Key: 'k', CopySource: `${Bucket}/${key}` })))
    expect([await copy('public/a'), await copy('secret/a'), await copy('public/none')]).toEqual([
      'accepted',
      'AccessDenied',
      'AccessDenied',
    ])
    const Objects = ['public/a', 'secret/a'].map((Key) => ({ Key }))
    const { Deleted, Errors } = await alice.send(new DeleteObjectsCommand({ Bucket, Delete: { Objects } }))
    expect(Deleted?.map(({ Key }) => Key)).toEqual(['public/a'])
    expect(Errors?.map(({ Key, Code }) => [Key, Code])).toEqual([['secret/a', 'AccessDenied']])
  })
  test('speak of versions by actions of their own', async () => {
    await owner.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }))
    const { VersionId } = await put(owner, 'k')
    const getVersion = () => outcome(alice.send(new GetObjectCommand({ Bucket, Key: 'k', VersionId })))
    const removeVersion = () => outcome(alice.send(new DeleteObjectCommand({ Bucket, Key: 'k', VersionId })))
    await policy({ Action: ['s3:GetObject', 's3:DeleteObject'] })
    expect([await outcome(get(alice, 'k')), await getVersion(), await removeVersion()]).toEqual([
      'accepted',
      'AccessDenied',
      'AccessDenied',
    ])
    await policy({ Action: 's3:GetObjectVersion', Condition: { StringEquals: { 's3:VersionId': VersionId } } })
    expect([await outcome(get(alice, 'k')), await getVersion(), await removeVersion()]).toEqual([
      'AccessDenied',
      'accepted',
      'AccessDenied',
    ])
    await policy({ Action: ['s3:DeleteObject*', 's3:GetObjectVersion'] })
    expect([await removeVersion(), await getVersion()]).toEqual(['accepted', 'AccessDenied'])
  })
  test('are refused where they make no sense', async () => {
    const refused = async (rule: Rule) => outcome(policy({ Action: 's3:GetObject', ...rule }))
    for (const rule of [
      { Effect: 'Maybe' },
      { Action: 's3:Nonsense' },
      { Action: [] },
      { Resource: 'arn:aws:s3:::another-bucket/*' },
      { Principal: { AWS: 'arn:aws:iam:::nonsense' } },
      { Principal: undefined },
      { NotAction: 's3:*' },
      { Condition: { StringIs: { 's3:prefix': 'a' } } },
      { Condition: { NumericEquals: { 's3:max-keys': 'many' } } },
      { Extra: 1 },
    ]) {
      expect(await refused(rule), JSON.stringify(rule)).toBe('MalformedPolicy')
    }
    expect(await refused({})).toBe('accepted')
  })
})

describe('settings of access', () => {
  test('object ownership decides whose a new object is, and whether ACLs count', async () => {
    const controls = (ObjectOwnership: 'BucketOwnerPreferred' | 'BucketOwnerEnforced') =>
      owner.send(new PutBucketOwnershipControlsCommand({ Bucket, OwnershipControls: { Rules: [{ ObjectOwnership }] } }))
    expect(await outcome(owner.send(new GetBucketOwnershipControlsCommand({ Bucket })))).toBe('OwnershipControlsNotFoundError')
    await put(owner, 'open', { ACL: 'public-read' })
    await policy({ Principal: user('alice'), Action: 's3:PutObject' })
    await controls('BucketOwnerPreferred')
    await put(alice, 'given', { ACL: 'bucket-owner-full-control' })
    await put(alice, 'kept')
    const ownerOf = async (who: S3Client, Key: string) => (await who.send(new GetObjectAclCommand({ Bucket, Key }))).Owner?.ID
    expect([await ownerOf(owner, 'given'), await ownerOf(alice, 'kept')]).toEqual(['tester', 'alice'])
    expect(await outcome(get(owner, 'kept'))).toBe('AccessDenied')
    await controls('BucketOwnerEnforced')
    expect([await outcome(get(owner, 'kept')), await anonymous('GET', `/${Bucket}/open`)]).toEqual(['accepted', 'AccessDenied'])
    expect([
      await outcome(put(owner, 'k', { ACL: 'public-read' })),
      await outcome(put(owner, 'k', { ACL: 'bucket-owner-full-control' })),
    ]).toEqual(['AccessControlListNotSupported', 'accepted'])
    expect(await outcome(owner.send(new PutBucketAclCommand({ Bucket, ACL: 'public-read' })))).toBe('AccessControlListNotSupported')
    const made = `${Bucket}-made`
    await owner.send(new CreateBucketCommand({ Bucket: made, ObjectOwnership: 'BucketOwnerEnforced' }))
    const { OwnershipControls } = await owner.send(new GetBucketOwnershipControlsCommand({ Bucket: made }))
    expect(OwnershipControls?.Rules).toEqual([{ ObjectOwnership: 'BucketOwnerEnforced' }])
  })
  test('a public access block refuses, ignores and restricts what is public', async () => {
    const block = (name: string) =>
      owner.send(new PutPublicAccessBlockCommand({ Bucket, PublicAccessBlockConfiguration: { [name]: true } }))
    await put(owner, 'open', { ACL: 'public-read' })
    await block('BlockPublicAcls')
    expect((await owner.send(new GetPublicAccessBlockCommand({ Bucket }))).PublicAccessBlockConfiguration).toEqual({
      BlockPublicAcls: true,
      IgnorePublicAcls: false,
      BlockPublicPolicy: false,
      RestrictPublicBuckets: false,
    })
    expect([await outcome(put(owner, 'k', { ACL: 'public-read' })), await anonymous('GET', `/${Bucket}/open`)]).toEqual([
      'AccessDenied',
      200,
    ])
    await block('IgnorePublicAcls')
    expect(await anonymous('GET', `/${Bucket}/open`)).toBe('AccessDenied')
    await block('BlockPublicPolicy')
    expect(await outcome(policy({ Action: 's3:GetObject' }))).toBe('AccessDenied')
    expect(await outcome(policy({ Principal: user('alice'), Action: 's3:GetObject' }))).toBe('accepted')
    const isPublic = async () => (await owner.send(new GetBucketPolicyStatusCommand({ Bucket }))).PolicyStatus?.IsPublic
    expect(await isPublic()).toBe(false)
    await owner.send(new DeletePublicAccessBlockCommand({ Bucket }))
    await put(owner, 'k')
    await policy({ Action: 's3:GetObject' })
    expect([await isPublic(), await anonymous('GET', `/${Bucket}/k`)]).toEqual([true, 200])
    await block('RestrictPublicBuckets')
    expect([await anonymous('GET', `/${Bucket}/k`), await outcome(get(alice, 'k')), await outcome(get(owner, 'k'))]).toEqual([
      'AccessDenied',
      'AccessDenied',
      'accepted',
    ])
  })
})

test('a proxy tells of addresses and of TLS only where options say so', async () => {
  const allow = { Effect: 'Allow', Principal: '*', Action: 's3:ListBucket', Resource: 'arn:aws:s3:::proxied' }
  const rules = [{ ...allow, Condition: { IpAddress: { 'aws:SourceIp': '192.0.2.7' }, Bool: { 'aws:SecureTransport': 'true' } } }]
  const headers = { 'x-forwarded-for': '10.0.0.1, 192.0.2.7', 'x-forwarded-proto': 'https' }
  for (const [options, expected] of [
    [{}, 403],
    [{ rgw_remote_addr_param: 'HTTP_X_FORWARDED_FOR', rgw_trust_forwarded_https: true }, 200],
  ] as const) {
    const one = await startFixture({ options })
    await one.s3.send(new CreateBucketCommand({ Bucket: 'proxied' }))
    await one.s3.send(new PutBucketPolicyCommand({ Bucket: 'proxied', Policy: JSON.stringify({ Statement: rules }) }))
    expect((await sendSigned(one, 'GET', '/proxied', { anonymous: true, headers })).status).toBe(expected)
    await one.stop()
  }
})

test("a policy costs an owner's requests no reads or writes", async () => {
  const { rados, rgw } = fixture
  const { id } = await rgw.store.buckets.get(Bucket)
  // On Ceph, the gateway expects overwrites only after several of them.
  for (let n = 0; n < 10; n++) await put(owner, 'k')
  /** On the bucket's own objects: records are read again, and queues looked at, whenever their time has come. */
  const cost = async (call: () => Promise<unknown>): Promise<[reads: number, writes: number]> => {
    await rgw.store.index.flush()
    const counts: [number, number] = [0, 0]
    // On a cluster, the latency decides how many of the updates to the pending log share a write.
    const isCounted = (oid: string): boolean => oid.includes(id) && !(isOnCluster && oid.endsWith('.pending'))
    rados.fault = ({ oid, kind }) => void (isCounted(oid) && counts[kind === 'read' ? 0 : 1]++)
    await call()
    await rgw.store.index.flush()
    rados.fault = undefined
    return counts
  }
  expect(await cost(() => get(owner, 'k'))).toEqual([1, 0])
  const plain = await cost(() => put(owner, 'k'))
  await policy({ Action: 's3:GetObject' }, { Effect: 'Deny', Action: 's3:*', Resource: `arn:aws:s3:::${Bucket}/secret/*` })
  await get(owner, 'k')
  expect(await cost(() => get(owner, 'k'))).toEqual([1, 0])
  expect(await cost(() => put(owner, 'k'))).toEqual(plain)
})
