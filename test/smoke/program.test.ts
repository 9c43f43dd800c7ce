// The built program's daemons and commands, with AWS's and MinIO's SDKs and Ceph's `rados`, once each, on one cluster.
import { createHash, randomBytes } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  CopyObjectCommand,
  CreateBucketCommand,
  DeleteBucketCommand,
  DeleteObjectsCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  PutObjectCommand,
  S3Client,
} from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { Client as MinioClient } from 'minio'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { CephPrograms, lacks } from '../support/ceph-programs.ts'
import { UpCluster } from '../support/program.ts'

let cluster: UpCluster
let dir: string
const big = randomBytes(20 * 1024 * 1024)
const md5 = (data: Uint8Array): string => createHash('md5').update(data).digest('hex')

beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--mds', '1'])
  dir = mkdtempSync(join(tmpdir(), 'sepiola-clients-'))
  writeFileSync(join(dir, 'big.bin'), big)
  writeFileSync(join(dir, 'small.txt'), 'hello')
  await cluster.ok('osd', 'pool', 'create', 'rbd', '1')
})
afterAll(async () => {
  rmSync(dir, { recursive: true, force: true })
  await cluster?.stop()
})

test('@aws-sdk/client-s3', async () => {
  const s3 = new S3Client({ endpoint: cluster.s3.endpoint, region: cluster.s3.region, forcePathStyle: true, credentials: cluster.s3 })
  const Bucket = 'sdk-bucket'
  await s3.send(new CreateBucketCommand({ Bucket }))
  await s3.send(
    new PutObjectCommand({ Bucket, Key: 'dir/small file.txt', Body: 'hello', Metadata: { colour: 'green' }, ContentType: 'text/plain' }),
  )
  const got = await s3.send(new GetObjectCommand({ Bucket, Key: 'dir/small file.txt' }))
  expect(await got.Body?.transformToString()).toBe('hello')
  expect(got.Metadata).toEqual({ colour: 'green' })
  expect(got.ETag).toBe(`"${md5(Buffer.from('hello'))}"`)
  const range = await s3.send(new GetObjectCommand({ Bucket, Key: 'dir/small file.txt', Range: 'bytes=1-3' }))
  expect(await range.Body?.transformToString()).toBe('ell')
  expect(range.ContentRange).toBe('bytes 1-3/5')
  await new Upload({ client: s3, params: { Bucket, Key: 'big', Body: big }, partSize: 5 << 20 }).done()
  const whole = await s3.send(new GetObjectCommand({ Bucket, Key: 'big' }))
  expect(md5((await whole.Body?.transformToByteArray()) as Uint8Array)).toBe(md5(big))
  expect((await s3.send(new HeadObjectCommand({ Bucket, Key: 'big' }))).ETag).toMatch(/^"[0-9a-f]{32}-4"$/)
  await s3.send(new CopyObjectCommand({ Bucket, Key: 'copy', CopySource: `${Bucket}/big` }))
  const listed = await s3.send(new ListObjectsV2Command({ Bucket, Delimiter: '/' }))
  expect(listed.Contents?.map((o) => o.Key)).toEqual(['big', 'copy'])
  expect(listed.CommonPrefixes).toEqual([{ Prefix: 'dir/' }])
  const url = await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'copy' }), { expiresIn: 60 })
  const fetched = await fetch(url)
  expect(md5(new Uint8Array(await fetched.arrayBuffer()))).toBe(md5(big))
  expect((await fetch(url.replace(/Signature=./, (s) => (s.endsWith('0') ? 'Signature=1' : 'Signature=0')))).status).toBe(403)
  await s3.send(new DeleteObjectsCommand({ Bucket, Delete: { Objects: [{ Key: 'big' }, { Key: 'copy' }, { Key: 'dir/small file.txt' }] } }))
  await s3.send(new DeleteBucketCommand({ Bucket }))
  const wrong = new S3Client({
    endpoint: cluster.s3.endpoint,
    region: cluster.s3.region,
    forcePathStyle: true,
    credentials: { ...cluster.s3, secretAccessKey: 'wrong' },
  })
  await expect(wrong.send(new CreateBucketCommand({ Bucket }))).rejects.toThrow(/signature/i)
  s3.destroy()
  wrong.destroy()
})

test('minio (npm)', async () => {
  const { hostname, port } = new URL(cluster.s3.endpoint)
  const client = new MinioClient({
    endPoint: hostname,
    port: Number(port),
    useSSL: false,
    accessKey: cluster.s3.accessKeyId,
    secretKey: cluster.s3.secretAccessKey,
    region: cluster.s3.region,
  })
  await client.makeBucket('minio-bucket')
  expect(await client.bucketExists('minio-bucket')).toBe(true)
  await client.fPutObject('minio-bucket', 'big', join(dir, 'big.bin'))
  await client.fGetObject('minio-bucket', 'big', join(dir, 'minio-back.bin'))
  expect(md5(readFileSync(join(dir, 'minio-back.bin')))).toBe(md5(big))
  const part = await client.getPartialObject('minio-bucket', 'big', 5_000_000, 100)
  const chunks: Uint8Array[] = []
  for await (const chunk of part) chunks.push(chunk as Uint8Array)
  expect(Buffer.concat(chunks).equals(big.subarray(5_000_000, 5_000_100))).toBe(true)
  await client.copyObject('minio-bucket', 'copy', '/minio-bucket/big')
  const names: string[] = []
  for await (const item of client.listObjectsV2('minio-bucket', '', true)) names.push((item as { name: string }).name)
  expect(names).toEqual(['big', 'copy'])
  const url = await client.presignedGetObject('minio-bucket', 'copy', 60)
  expect(md5(new Uint8Array(await (await fetch(url)).arrayBuffer()))).toBe(md5(big))
  await client.removeObjects('minio-bucket', ['big', 'copy'])
  await client.removeBucket('minio-bucket')
})

test('the command line stores and returns an object, an image and a file', async () => {
  const file = join(dir, 'small.txt')
  await cluster.ok('rados', '-p', 'rbd', 'put', 'object', file)
  expect(await cluster.ok('rados', '-p', 'rbd', 'get', 'object', '-')).toBe('hello')
  await cluster.ok('rbd', 'import', file, 'image')
  expect(await cluster.ok('rbd', 'export', 'image', '-')).toBe('hello')
  await cluster.ok('fs', 'put', file, '/file')
  expect(await cluster.ok('fs', 'cat', '/file')).toBe('hello')
})

test.skipIf(await lacks('rados'))("Ceph's rados stores and returns an object", async () => {
  const ceph = new CephPrograms(cluster.dir)
  await ceph.ok('rados', '-p', 'rbd', 'put', 'by-ceph', join(dir, 'small.txt'))
  expect(await ceph.ok('rados', '-p', 'rbd', 'get', 'by-ceph', '-')).toBe('hello')
})
