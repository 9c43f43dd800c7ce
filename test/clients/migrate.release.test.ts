// `sepiola migrate` against real MinIO, radosgw, Garage and SeaweedFS: versions agree after a kill halfway, and old keys are allowed and refused as before.
// Replication to MinIO is tested here too, because it needs the same servers.
import { hash, randomBytes } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import { BucketReader } from '../../src/migrate/s3/reader.ts'
import type { Job } from '../../src/migrate/s3/types.ts'
import { S3Client } from '../../src/s3/client/mod.ts'
import { garage } from '../bench/sides/garage.ts'
import { seaweedfs } from '../bench/sides/seaweedfs.ts'
import { lacks } from '../support/ceph-programs.ts'
import { exited, program, root, type S3Keys, sepiola, spawn, UpCluster } from '../support/program.ts'
import { CEPH_PROGRAMS, hasMinio, type Peer, startMinio, startRadosgw } from '../support/s3-peers.ts'
import { contentsOf, putParts, versionsOf } from '../support/s3-versions.ts'

let cluster: UpCluster
const clients: S3[] = []
/** The SDK warns of every empty body. */
const logger = { debug() {}, info() {}, warn() {}, error() {} }
function clientOf({ endpoint, region }: S3Keys, accessKeyId: string, secretAccessKey: string): S3 {
  const credentials = { accessKeyId, secretAccessKey }
  clients.push(new S3({ endpoint, region, credentials, forcePathStyle: true, requestChecksumCalculation: 'WHEN_REQUIRED', logger }))
  return clients.at(-1) as S3
}
const rootOf = (keys: S3Keys): S3 => clientOf(keys, keys.accessKeyId, keys.secretAccessKey)
const envOf = ({ s3 }: Pick<Peer, 's3'>) => ({
  AWS_ACCESS_KEY_ID: s3.accessKeyId,
  AWS_SECRET_ACCESS_KEY: s3.secretAccessKey,
  AWS_SESSION_TOKEN: undefined,
})

beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1'])
})
afterAll(async () => {
  for (const client of clients) client.destroy()
  await cluster?.stop()
})

async function migrate(peer: Pick<Peer, 's3'>, ...args: string[]) {
  const { code, stdout, stderr } = await sepiola(['migrate', ...args, '--dir', cluster.dir, '--format', 'json'], { env: envOf(peer) })
  expect(stderr).toBe('')
  return {
    code,
    ...(JSON.parse(stdout) as { left_behind: { name: string; reason: string }[]; copied: number; equal: number; notes: string[] }),
  }
}

/** Starts a slow migration, and kills it once the target has some of the versions. */
async function killHalfway(peer: Peer, args: readonly string[], target: S3, Bucket: string): Promise<void> {
  const slowly = ['--rate', '1M', '--concurrency', '4', '--dir', cluster.dir]
  const child = spawn(process.execPath, [program, 'migrate', ...args, ...slowly], {
    env: { ...process.env, ...envOf(peer) },
    stdio: 'ignore',
  })
  cluster.endWith(child)
  await vi.waitFor(async () => expect((await versionsOf(target, Bucket)).length).toBeGreaterThan(10), { timeout: 60_000, interval: 100 })
  child.kill('SIGKILL')
  expect(await exited(child)).toBe(null)
}

const KEYS = ['a', 'dir/', 'dir/b c+d%2F&<é>', 'dir-e', 'z']
/** Versions of every kind: a null version, several of a key, delete markers, parts of unequal sizes, metadata, tags and a lock. */
async function fill(s3: S3, Bucket: string): Promise<void> {
  await s3.createBucket({ Bucket })
  await s3.putObject({ Bucket, Key: 'a', Body: 'before versioning' })
  await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
  for (let n = 0; n < 5; n++) {
    const attributes = { Metadata: { round: String(n) }, ContentType: 'text/x-round', Tagging: n % 2 ? `n=${n}&b=c` : undefined }
    const write = (Key: string) => s3.putObject({ Bucket, Key, Body: randomBytes(Key === 'dir/' ? 0 : 20_000 * n), ...attributes })
    await Promise.all(KEYS.map((Key, at) => (at === n && Key !== 'dir/' ? s3.deleteObject({ Bucket, Key }) : write(Key))))
  }
  await putParts(s3, Bucket, 'parts', [randomBytes(6 << 20), randomBytes(5 << 20), randomBytes(100)])
  const Rules = [{ ID: 'old', Status: 'Enabled' as const, Filter: { Prefix: 'tmp/' }, Expiration: { Days: 30 } }]
  await s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules } })
  await s3.putBucketTagging({ Bucket, Tagging: { TagSet: [{ Key: 'team', Value: 'a' }] } })
  const locked = { Bucket: `${Bucket}-locked`, Key: 'k' }
  await s3.createBucket({ Bucket: locked.Bucket, ObjectLockEnabledForBucket: true })
  const retention = { ObjectLockMode: 'COMPLIANCE', ObjectLockRetainUntilDate: new Date('2090-01-02T03:04:05Z') } as const
  const body = { Body: 'x', ContentMD5: hash('md5', 'x', 'base64') }
  await s3.putObject({ ...locked, ...body, ...retention, ObjectLockLegalHoldStatus: 'ON' })
  await s3.putObject({ ...locked, ...body })
  const Rule = { DefaultRetention: { Mode: 'GOVERNANCE' as const, Days: 2 } }
  await s3.putObjectLockConfiguration({ Bucket: locked.Bucket, ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule } })
}

async function expectSame(from: S3, to: S3, Bucket: string, toBucket = Bucket, keepsIds = true): Promise<void> {
  for (const suffix of ['', '-locked']) {
    if (keepsIds) expect(await versionsOf(to, toBucket + suffix)).toEqual(await versionsOf(from, Bucket + suffix))
    expect(await contentsOf(to, toBucket + suffix)).toEqual(await contentsOf(from, Bucket + suffix))
  }
  // The gateway caches each bucket's settings for a few seconds.
  await expect
    .poll(() => to.getBucketLifecycleConfiguration({ Bucket: toBucket }))
    .toMatchObject({ Rules: [{ ID: 'old', Expiration: { Days: 30 } }] })
  expect((await to.getBucketTagging({ Bucket: toBucket })).TagSet).toEqual([{ Key: 'team', Value: 'a' }])
  await expect
    .poll(() => to.getObjectLockConfiguration({ Bucket: `${toBucket}-locked` }))
    .toMatchObject({ ObjectLockConfiguration: { Rule: { DefaultRetention: { Days: 2 } } } })
}

/** Tries reading, listing and writing with each key. The secret of a key is its name followed by '-secret'. */
async function decisions(server: S3Keys, keys: readonly string[], buckets: readonly string[]): Promise<string[]> {
  const lines: string[] = []
  for (const key of keys) {
    const s3 = clientOf(server, key, `${key}-secret`)
    for (const Bucket of buckets) {
      const calls = {
        get: () => s3.getObject({ Bucket, Key: 'a' }).then(({ Body }) => Body?.transformToByteArray()),
        list: () => s3.listObjectsV2({ Bucket }),
        put: () => s3.putObject({ Bucket, Key: 'probe', Body: 'x' }),
      }
      for (const [name, call] of Object.entries(calls))
        lines.push(
          `${key} ${name} ${Bucket} ${await call().then(
            () => 200,
            (error) => error.$metadata?.httpStatusCode,
          )}`,
        )
    }
  }
  return lines
}

/** Small pages add up to the whole listing, and every listed version can be looked up. A catch-up pass relies on both. */
async function expectReadable({ s3 }: Peer, bucket: string, accessKey = s3.accessKeyId, secretKey = s3.secretAccessKey): Promise<void> {
  const client = new S3Client(createNodeEnv(), { url: s3.endpoint, accessKey, secretKey })
  const readerOf = (pageSize: number) => Object.assign(new BucketReader({ pageSize } as Job, { client, bucket }), { withVersions: true })
  const list = async (pageSize: number) => (await Array.fromAsync(readerOf(pageSize).versions(''))).flat()
  const [versions, reader] = [await list(1000), readerOf(1)]
  for (const pageSize of [1, 4]) expect(await list(pageSize)).toEqual(versions)
  for (const version of versions) expect(await reader.head(version)).toMatchObject({ isMarker: version.isMarker, etag: version.etag })
  client.close()
}

/** Migrates a bucket with default settings in both directions. Its objects have checksums of each type. */
async function expectPlainBucket(peer: Pick<Peer, 's3'>, Bucket: string): Promise<void> {
  const [here, there] = [rootOf(cluster.s3), rootOf(peer.s3)]
  await there.createBucket({ Bucket })
  for (const Key of ['a', 'dir/b c+d%2F&<é>', 'dir/sub/f', 'dir-e', 'dir.e', 'empty'])
    await there.putObject({ Bucket, Key, Body: Key === 'empty' ? '' : Key, Metadata: { note: 'x' }, ChecksumAlgorithm: 'SHA256' })
  for (const ChecksumType of ['COMPOSITE', 'FULL_OBJECT'] as const) {
    const upload = { Bucket, Key: ChecksumType, ChecksumAlgorithm: 'CRC32' } as const
    const { UploadId } = await there.createMultipartUpload({ ...upload, ChecksumType })
    const Parts = []
    for (const [n, Body] of [randomBytes(5 << 20), randomBytes(100)].entries()) {
      const { ETag, ChecksumCRC32 } = await there.uploadPart({ ...upload, UploadId, PartNumber: n + 1, Body })
      Parts.push({ PartNumber: n + 1, ETag, ChecksumCRC32 })
    }
    await there.completeMultipartUpload({ ...upload, UploadId, MultipartUpload: { Parts } })
  }
  const directions = [
    [`${peer.s3.endpoint}/${Bucket}`, 's3://'],
    [`s3://${Bucket}`, `${peer.s3.endpoint}/${Bucket}-back`],
  ]
  for (const args of directions) expect(await migrate(peer, ...args)).toMatchObject({ code: 0, left_behind: [], copied: 8, equal: 8 })
  for (const Key of ['COMPOSITE', 'FULL_OBJECT']) {
    const [original, copy] = await Promise.all([there, here].map((s3) => s3.headObject({ Bucket, Key, ChecksumMode: 'ENABLED' })))
    expect(copy?.ChecksumCRC32?.split('-')[0]).toBe(original?.ChecksumCRC32?.split('-')[0])
    if (original?.ChecksumCRC32) expect(copy?.ChecksumType).toBe(Key)
  }
  await there.deleteObject({ Bucket, Key: 'a' })
  for (const args of directions) {
    expect(await migrate(peer, ...args)).toMatchObject({ code: 0, left_behind: [], copied: 0, deleted: 1, settings: 0 })
    expect(await migrate(peer, ...args, '--compare', '--recheck', '--trust-listing')).toMatchObject({ code: 0, left_behind: [], equal: 7 })
  }
}

async function expectPush(peer: Peer, Bucket: string): Promise<void> {
  const [here, there] = [rootOf(cluster.s3), rootOf(peer.s3)]
  const args = (suffix: string): string[] => [`s3://${Bucket}${suffix}`, `${peer.s3.endpoint}/back${suffix}`]
  await killHalfway(peer, args(''), there, 'back')
  const pushed = await migrate(peer, ...args(''))
  expect(pushed).toMatchObject({ code: 0, left_behind: [], notes: expect.arrayContaining([expect.stringContaining('cannot keep dates')]) })
  expect(await migrate(peer, ...args('-locked'))).toMatchObject({ code: 0, left_behind: [] })
  await expectSame(here, there, Bucket, 'back', false)
  expect(await migrate(peer, ...args(''))).toMatchObject({ code: 0, copied: 0, settings: 0, equal: pushed.equal })
  const marker = (await versionsOf(here, Bucket)).find(({ etag }) => etag === undefined)
  await here.deleteObject({ Bucket, Key: marker?.key, VersionId: marker?.id })
  expect(await migrate(peer, ...args(''))).toMatchObject({ code: 0, deleted: 1 })
  expect(await versionsOf(there, 'back')).toHaveLength(pushed.equal - 1)
}

describe.skipIf(!hasMinio)('MinIO', () => {
  let minio: Peer
  beforeAll(async () => {
    minio = await startMinio()
  })
  afterAll(() => minio?.stop())

  test('versions, settings and keys are as before after a kill halfway, and a second run brings the changes', async () => {
    const [from, to] = [rootOf(minio.s3), rootOf(cluster.s3)]
    await fill(from, 'photos')
    await from.createBucket({ Bucket: 'plain' })
    for (const Key of ['a', 'b']) await from.putObject({ Bucket: 'plain', Key, Body: Key, ServerSideEncryption: 'AES256' })
    const Statement = [{ Effect: 'Allow', Action: ['s3:GetObject', 's3:ListBucket'], Resource: ['arn:aws:s3:::photos/*'] }]
    writeFileSync(join(minio.dir, 'viewer.json'), JSON.stringify({ Version: '2012-10-17', Statement }))
    const account = (parent: string, key: string): string =>
      `admin user svcacct add m ${parent} --access-key ${key} --secret-key ${key}-secret`
    for (const commands of [
      [
        ...['alice', 'bob', 'carol', 'dave'].map((name) => `admin user add m ${name} ${name}-secret`),
        'admin policy create m Büro/viewer viewer.json',
      ],
      ['admin group add m writers bob', 'admin policy attach m Büro/viewer --user alice', 'admin policy attach m readwrite --user carol'],
      [
        'admin policy attach m writeonly --group writers',
        account('alice', 'app'),
        `${account('peerroot', 'limited')} --policy viewer.json`,
      ],
      [account('peerroot', 'off'), 'admin user disable m carol', 'quota set m/plain --size 1GiB', 'anonymous set download m/photos/dir'],
      ['admin user svcacct disable m off'],
      ['admin cluster iam export m'],
    ])
      for (const command of commands) await minio.admin(...command.split(' '))
    const args = [minio.s3.endpoint, 's3://', '--users', join(minio.dir, 'm-iam-info.zip')]
    const total = (await versionsOf(from, 'photos')).length + 4
    expect(await migrate(minio, ...args, '--dry-run')).toMatchObject({ code: 0, copied: total, identities: 9 })
    expect((await to.listBuckets()).Buckets ?? []).toEqual([])
    await killHalfway(minio, args, to, 'photos')
    const resumed = await migrate(minio, ...args)
    expect(resumed).toMatchObject({ code: 0, left_behind: [], equal: total })
    expect(resumed.copied).toBeLessThan(total - 10)
    await expectSame(from, to, 'photos')
    await expectReadable(minio, 'photos')
    expect(await to.headObject({ Bucket: 'photos', Key: 'parts', PartNumber: 2 })).toMatchObject({ ContentLength: 5 << 20, PartsCount: 3 })
    expect(await to.headObject({ Bucket: 'plain', Key: 'a' })).toMatchObject({ ServerSideEncryption: 'AES256' })
    expect(await cluster.json('bucket', 'stats', '--bucket', 'plain')).toMatchObject({ bucket_quota: { enabled: true, max_size: 2 ** 30 } })
    expect((await fetch(`${cluster.s3.endpoint}/photos/dir-e`, { method: 'HEAD' })).status).toBe(200)

    for (const { id } of (await versionsOf(from, 'photos')).filter(({ key }) => key === 'z').slice(0, 2))
      await from.deleteObject({ Bucket: 'photos', Key: 'z', VersionId: id })
    await from.putObject({ Bucket: 'plain', Key: 'a', Body: 'changed' })
    await from.deleteObject({ Bucket: 'plain', Key: 'b' })
    await from.createMultipartUpload({ Bucket: 'plain', Key: 'unfinished' })
    const caughtUp = await migrate(minio, ...args)
    expect(caughtUp).toMatchObject({ copied: 1, deleted: 3, settings: 0, identities: 0, left_behind: [{ name: 'plain/unfinished' }] })
    for (const bucket of ['photos', 'plain']) expect(await versionsOf(to, bucket)).toEqual(await versionsOf(from, bucket))

    const probe = (server: S3Keys) => decisions(server, ['alice', 'bob', 'carol', 'dave', 'app', 'limited', 'off'], ['photos', 'plain'])
    const before = await probe(minio.s3)
    expect(before.filter((line) => line.endsWith('200'))).toHaveLength(8)
    expect(await probe(cluster.s3)).toEqual(before)
  })

  test('a push keeps the order, data, ETags, tags and locks of the versions after a kill halfway', () => expectPush(minio, 'photos'))

  test('a plain bucket migrates in both directions, and public ACLs have no effect in the copy', async () => {
    await expectPlainBucket(minio, 'from-minio')
    await rootOf(cluster.s3).putObject({ Bucket: 'from-minio', Key: 'new', Body: 'x', ACL: 'public-read' })
    expect((await fetch(`${cluster.s3.endpoint}/from-minio/new`, { method: 'HEAD' })).status).toBe(403)
  })

  test('a push lists a key that MinIO would rename', async () => {
    const here = rootOf(cluster.s3)
    await here.createBucket({ Bucket: 'slash' })
    await here.putObject({ Bucket: 'slash', Key: '/x', Body: '' })
    expect(await migrate(minio, 's3://slash', minio.s3.endpoint)).toMatchObject({ copied: 0, left_behind: [{ name: 'slash//x' }] })
  })

  test('replication delivers folders and encrypted parts, and refuses a key that MinIO would rename', async () => {
    const [here, there, Bucket] = [rootOf(cluster.s3), rootOf(minio.s3), 'replicated']
    const { endpoint, accessKeyId, secretAccessKey } = minio.s3
    const keys = ['--access-key', accessKeyId, '--secret-key', secretAccessKey]
    await cluster.json('replication', 'target', 'add', '--target', 'minio', '--uid', 'admin', '--endpoint', endpoint, ...keys)
    for (const s3 of [here, there]) {
      await s3.createBucket({ Bucket })
      await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    }
    const Rules = [{ Status: 'Enabled', Destination: { Bucket: `arn:aws:s3:::minio/${Bucket}` } } as const]
    await here.putBucketReplication({ Bucket, ReplicationConfiguration: { Role: '', Rules } })
    for (const Key of ['dir/', '/x']) await here.putObject({ Bucket, Key, Body: '' })
    const upload = { Bucket, Key: 'parts' }
    const { UploadId } = await here.createMultipartUpload({ ...upload, ServerSideEncryption: 'AES256' })
    const { ETag } = await here.uploadPart({ ...upload, UploadId, PartNumber: 1, Body: 'x' })
    await here.completeMultipartUpload({ ...upload, UploadId, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
    const statuses = () =>
      Promise.all(['dir/', '/x', 'parts'].map(async (Key) => (await here.headObject({ Bucket, Key })).ReplicationStatus))
    await expect.poll(statuses, { timeout: 60_000 }).toEqual(['COMPLETED', 'FAILED', 'COMPLETED'])
    expect((await versionsOf(there, Bucket)).map(({ key }) => key)).toEqual(['dir/', 'parts'])
    expect(await there.headObject(upload)).toMatchObject({ ServerSideEncryption: 'AES256' })
  })
})

for (const [name, path, contender] of [
  ['Garage', 'garage/bin/garage', garage],
  ['SeaweedFS', 'seaweedfs/bin/weed', seaweedfs],
] as const)
  test.skipIf(!existsSync(join(root, '.tmp/clients', path)))(`a plain bucket of ${name} migrates in both directions`, async () => {
    const server = await contender().start()
    onTestFinished(() => server.end())
    await expectPlainBucket({ s3: server.s3 as S3Keys }, `from-${name.toLowerCase()}`)
  })

describe.skipIf(await lacks(...CEPH_PROGRAMS))('radosgw', () => {
  let radosgw: Peer
  beforeAll(async () => {
    radosgw = await startRadosgw()
  })
  afterAll(() => radosgw?.stop())

  test("each user's buckets, versions, ACLs and keys are as before after a kill halfway", async () => {
    const keysOf = (name: string): string => `--access-key=${name} --secret-key=${name}-secret`
    const admin = (...commands: string[]) => Promise.all(commands.map((command) => radosgw.admin(...command.split(' '))))
    const users = ['erin', 'frank', 'grace']
    await admin(...users.map((name) => `user create --uid=${name} --display-name=${name} ${keysOf(name)} --caps=user-policy=*`))
    await admin(
      `subuser create --uid=erin --subuser=erin:r --access=read --key-type=s3 ${keysOf('reader')}`,
      'user modify --uid=frank --op-mask=read',
    )
    const [from, to] = [radosgw.s3, cluster.s3].map((server) => clientOf(server, 'erin', 'erin-secret')) as [S3, S3]
    await fill(from, 'reports')
    await from.putBucketAcl({ Bucket: 'reports', GrantFullControl: 'id=erin,id=frank' })
    await from.putPublicAccessBlock({ Bucket: 'reports', PublicAccessBlockConfiguration: { IgnorePublicAcls: true } })
    await from.createBucket({ Bucket: 'shared' })
    await from.putObject({ Bucket: 'shared', Key: 'a', Body: 'a', GrantRead: 'id=erin,id=grace' })
    const CORSRules = [{ AllowedMethods: ['GET'], AllowedOrigins: ['https://a.example'] }]
    await from.putBucketCors({ Bucket: 'shared', CORSConfiguration: { CORSRules } })
    const Statement = [
      { Effect: 'Allow', Principal: { AWS: 'arn:aws:iam:::user/grace' }, Action: 's3:PutObject', Resource: 'arn:aws:s3:::shared/*' },
    ]
    await from.putBucketPolicy({ Bucket: 'shared', Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
    const listing = { Version: '2012-10-17', Statement: [{ Effect: 'Deny', Action: 's3:ListBucket', Resource: 'arn:aws:s3:::reports' }] }
    await putUserPolicy(radosgw.s3, 'frank', listing)
    const trust = { Version: '2012-10-17', Statement: [{ Effect: 'Allow', Principal: { AWS: '*' }, Action: 'sts:AssumeRole' }] }
    await admin(
      'quota set --quota-scope=bucket --bucket=shared --max-objects=9',
      `role create --role-name=app --assume-role-policy-doc=${JSON.stringify(trust)}`,
    )
    const exports = [...users.map((name) => `metadata get user:${name}`), 'bucket stats', 'role list']
    writeFileSync(join(radosgw.dir, 'users.json'), (await admin(...exports)).join(''))
    const args = [radosgw.s3.endpoint, 's3://', '--users', join(radosgw.dir, 'users.json')]
    await killHalfway(radosgw, args, to, 'reports')
    expect(await migrate(radosgw, ...args)).toMatchObject({ code: 3, left_behind: [{ name: 'role app' }], buckets: 3 })
    await expectSame(from, to, 'reports')
    expect(await cluster.json('bucket', 'stats', '--bucket', 'shared')).toMatchObject({ bucket_quota: { max_objects: 9 } })
    expect(await to.getPublicAccessBlock({ Bucket: 'reports' })).toMatchObject({
      PublicAccessBlockConfiguration: { IgnorePublicAcls: true },
    })
    await expectReadable(radosgw, 'reports', 'erin', 'erin-secret')
    await expect.poll(async () => (await to.getBucketCors({ Bucket: 'shared' })).CORSRules).toEqual(CORSRules)
    expect(await migrate(radosgw, ...args)).toMatchObject({ copied: 0, deleted: 0, settings: 0, identities: 0 })
    const probe = (server: S3Keys) => decisions(server, [...users, 'reader'], ['reports', 'shared'])
    const before = await probe(radosgw.s3)
    expect(before).toEqual(
      expect.arrayContaining(['grace get shared 200', 'grace put shared 200', 'frank list reports 403', 'reader put shared 403']),
    )
    expect(await probe(cluster.s3)).toEqual(before)
  })

  test('a push keeps the order, data, ETags, tags and locks of the versions after a kill halfway', async () => {
    await fill(rootOf(cluster.s3), 'native')
    await expectPush(radosgw, 'native')
  })
})

async function putUserPolicy({ endpoint }: S3Keys, UserName: string, policy: object): Promise<void> {
  const form = new URLSearchParams({ Action: 'PutUserPolicy', UserName, PolicyName: 'p', PolicyDocument: JSON.stringify(policy) })
  const client = new S3Client(createNodeEnv(), { url: endpoint, accessKey: 'erin', secretKey: 'erin-secret' })
  await client.send({ method: 'POST', query: Object.fromEntries(form) }).finally(() => client.close())
}
