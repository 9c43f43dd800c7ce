// radosgw-admin's commands on a real cluster with a running gateway.
import {
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  ListBucketsCommand,
  PutBucketVersioningCommand,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { commandsInside } from '../support/commands-inside.ts'
import { UpCluster } from '../support/program.ts'

let cluster: UpCluster
beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '0', '--size', '1', '--store', 'memory'], commandsInside)
})
afterAll(() => cluster.stop())

test('a bucket changes its owner, and goes with all that it has', async () => {
  const s3 = new S3Client({ ...cluster.s3, forcePathStyle: true, credentials: cluster.s3 })
  const Bucket = 'photos'
  const keys = ['ü %20', ...Array.from({ length: 40 }, (_, n) => `dir/${n}`)]
  try {
    await s3.send(new CreateBucketCommand({ Bucket }))
    for (const Key of keys) await s3.send(new PutObjectCommand({ Bucket, Key, Body: Key }))
    await s3.send(new PutObjectCommand({ Bucket, Key: 'large', Body: Buffer.alloc(9 << 20) }))
    await s3.send(new CreateMultipartUploadCommand({ Bucket, Key: 'open' }))
    await cluster.ok('user', 'create', '--uid', 'zoë', '--display-name', 'Zoë', '--access-key', 'zoe', '--secret-key', 'secret')
    await cluster.ok('radosgw-admin', 'bucket', 'chown', '--bucket', Bucket, '--uid', 'zoë')
    const zoe = new S3Client({ ...cluster.s3, forcePathStyle: true, credentials: { accessKeyId: 'zoe', secretAccessKey: 'secret' } })
    expect((await zoe.send(new ListBucketsCommand({}))).Buckets?.map(({ Name }) => Name)).toEqual([Bucket])
    zoe.destroy()
    expect(await cluster.json('object', 'stat', '--bucket', Bucket, '--object', 'ü %20')).toMatchObject({
      policy: { owner: { id: 'zoë' } },
    })
    const refused = await cluster.run('bucket', 'rm', '--bucket', Bucket)
    expect([refused.code, refused.stderr]).toEqual([39, expect.stringContaining('--purge-objects')])
    await cluster.ok('bucket', 'rm', '--bucket', Bucket, '--purge-objects', '--bypass-gc')
    expect((await cluster.run('bucket', 'stats', '--bucket', Bucket)).code).toBe(2)
    for (const pool of ['data', 'index', 'non-ec']) expect(await cluster.ok('rados', '-p', `default.rgw.buckets.${pool}`, 'ls')).toBe('')
  } finally {
    s3.destroy()
  }
})

test('versions are shown one by one, and go with their bucket', async () => {
  const s3 = new S3Client({ ...cluster.s3, forcePathStyle: true, credentials: cluster.s3 })
  const Bucket = 'versions'
  const write = (Body: string | Buffer) => s3.send(new PutObjectCommand({ Bucket, Key: 'k', Body }))
  try {
    await s3.send(new CreateBucketCommand({ Bucket }))
    await write('before')
    await s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }))
    const { VersionId = '' } = await write(Buffer.alloc(9 << 20))
    await write('after')
    const stat = (...more: string[]) => cluster.json('object', 'stat', '--bucket', Bucket, '--object', 'k', ...more)
    expect(await stat()).toMatchObject({ size: 5 })
    expect(await stat('--object-version', VersionId)).toMatchObject({ size: 9 << 20, version_id: VersionId })
    expect(await stat('--object-version', 'null')).toMatchObject({ size: 6 })
    expect(await cluster.ok('locate', `s3://${Bucket}/k?versionId=${VersionId}`)).toContain(VersionId.slice(14))
    await s3.send(new DeleteObjectCommand({ Bucket, Key: 'k' }))
    expect(await cluster.json('bucket', 'list', '--bucket', Bucket)).toMatchObject([{ exists: 'false' }, {}, { instance: VersionId }, {}])
    // The gateway completes the index a moment after it has answered.
    await expect
      .poll(() => cluster.json('bucket', 'check', '--bucket', Bucket, '--check-objects'), { timeout: 20_000 })
      .toMatchObject({ objects: [] })
    expect(await cluster.json('bucket', 'stats', '--bucket', Bucket)).toMatchObject({ usage: { 'rgw.main': { num_objects: 4 } } })
    expect((await cluster.run('bucket', 'rm', '--bucket', Bucket)).code).toBe(39)
    await cluster.ok('bucket', 'rm', '--bucket', Bucket, '--purge-objects', '--bypass-gc')
    for (const pool of ['data', 'index', 'non-ec']) expect(await cluster.ok('rados', '-p', `default.rgw.buckets.${pool}`, 'ls')).toBe('')
  } finally {
    s3.destroy()
  }
})
