// The built libraries, once each, on one embedded cluster.
import { CreateBucketCommand, GetObjectCommand, ListObjectsV2Command, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster, FileSystem, Image, type Rados, RBD } from '../support/shipped.ts'

let cluster: Cluster
let rados: Rados
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const text = (value: Uint8Array): string => new TextDecoder().decode(value)

beforeAll(async () => {
  cluster = await Cluster.start({ mons: 1, osds: 3, mds: 1 })
  rados = await cluster.connect()
})
afterAll(async () => {
  await rados?.close()
  await cluster?.stop()
})

test('an object outlives an OSD that is killed, and the cluster heals', async () => {
  await rados.createPool('data', { pgNum: 8 })
  const io = await rados.openPool('data')
  await io.writeFull('a', bytes('hello'))
  await cluster.kill('osd.1')
  await io.append('a', bytes(', world'))
  await cluster.start('osd.1')
  await cluster.waitForClean({ timeoutMs: 30_000 })
  await cluster.kill('osd.0')
  expect(text(await io.read('a'))).toBe('hello, world')
  await cluster.start('osd.0')
  await cluster.waitForClean({ timeoutMs: 30_000 })
})

test("a bucket returns what AWS's SDK put there", async () => {
  const s3 = new S3Client({ ...cluster.s3 })
  await s3.send(new CreateBucketCommand({ Bucket: 'photos' }))
  await s3.send(new PutObjectCommand({ Bucket: 'photos', Key: 'a/cat.jpg', Body: 'miaow' }))
  const { Body } = await s3.send(new GetObjectCommand({ Bucket: 'photos', Key: 'a/cat.jpg' }))
  expect(await Body?.transformToString()).toBe('miaow')
  const { Contents } = await s3.send(new ListObjectsV2Command({ Bucket: 'photos' }))
  expect(Contents?.map(({ Key }) => Key)).toEqual(['a/cat.jpg'])
  s3.destroy()
})

test('an image goes back to its snapshot', async () => {
  await rados.createPool('rbd', { pgNum: 8 })
  const io = await rados.openPool('rbd')
  await RBD.create(io, 'disk', 1 << 30)
  await using image = await Image.open(io, 'disk')
  await image.write(5 << 20, bytes('before'))
  await image.createSnapshot('s')
  await image.write(5 << 20, bytes('after!'))
  await image.rollback('s')
  expect(text(await image.read(5 << 20, 6))).toBe('before')
})

test('a file written by one client is read by another', async () => {
  await using writer = await FileSystem.mount(rados)
  await using reader = await FileSystem.mount(rados)
  await writer.mkdir('/notes/today', { recursive: true })
  await writer.writeFile('/notes/today/a.txt', 'hello')
  expect(await reader.readFile('/notes/today/a.txt', 'utf8')).toBe('hello')
})
