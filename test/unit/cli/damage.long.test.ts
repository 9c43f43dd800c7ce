// Damage on the only disk, from the first failed read to its removal: the health, the routes, and the list by the users' names. The tests
// follow one cluster, in order.
import { rmSync } from 'node:fs'
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  PutBucketVersioningCommand,
  PutObjectCommand,
  S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { availabilityCheck } from '../../../cluster/daemons/availability.ts'
import { Cluster } from '../../../cluster/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { readLayout } from '../../../src/datadir/layout.ts'
import type { IoCtx, Rados } from '../../../src/librados/mod.ts'
import type { DamageList } from '../../../src/locate/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { damageMarked, marked } from '../../support/marked-data.ts'
import { runCommandInside } from '../../support/run-command.ts'

const MiB = 1 << 20
const patience = { timeout: 60_000, interval: 200 }
const slow = { timeout: 120_000 }
const ODD_KEY = '_odd\n\u001b[31m key'
let cluster: Cluster
let rados: Rados
let disks: IoCtx
let s3: S3Client
const ids = { old: '', oldLarge: '', upload: '' }

const sepiola = (...words: string[]) => runCommandInside(['--dir', cluster.dir, ...words])
const listed = async (verb = 'ls'): Promise<DamageList> => JSON.parse((await sepiola('damage', verb, '--format', 'json')).stdout)
const names = async (): Promise<string[]> => (await listed()).damage.map(({ name }) => name)
const codes = async (): Promise<string[]> => Object.keys((await cluster.status()).health.checks)
const put = async (Bucket: string, Key: string, Body: Buffer) =>
  (await s3.send(new PutObjectCommand({ Bucket, Key, Body }))).VersionId ?? ''
const remove = (Bucket: string, Key: string, VersionId?: string) => s3.send(new DeleteObjectCommand({ Bucket, Key, VersionId }))
async function routes(): Promise<Record<string, number>> {
  const statuses: Record<string, number> = {}
  for (const route of ['live', 'ready', 'machine', 'cluster', 'cluster/read'])
    statuses[route] = (await fetch(`${cluster.s3.endpoint}/minio/health/${route}`)).status
  return statuses
}
const SERVING = { live: 200, ready: 200, machine: 200, cluster: 200, 'cluster/read': 200 }

async function upload(Key: string, Body: Buffer, isCompleted: boolean): Promise<string> {
  const { UploadId = '' } = await s3.send(new CreateMultipartUploadCommand({ Bucket: 'plain', Key }))
  const target = { Bucket: 'plain', Key, UploadId }
  const { ETag = '' } = await s3.send(new UploadPartCommand({ ...target, PartNumber: 1, Body }))
  if (isCompleted) await s3.send(new CompleteMultipartUploadCommand({ ...target, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } }))
  return UploadId
}

beforeAll(async () => {
  cluster = await Cluster.start({ mons: 1, osds: 1, mds: 1, rgw: 1, store: 'block' })
  rados = await cluster.connect()
  s3 = new S3Client({ ...cluster.s3.client, maxAttempts: 1 })
  for (const Bucket of ['plain', 'kept']) await s3.send(new CreateBucketCommand({ Bucket }))
  await put('kept', 'first', marked('mark:first', 9000))
  await s3.send(new PutBucketVersioningCommand({ Bucket: 'kept', VersioningConfiguration: { Status: 'Enabled' } }))
  ids.old = await put('kept', 'doc', marked('mark:old', 9000))
  ids.oldLarge = await put('kept', 'doc', marked('mark:version', 5 * MiB, 4 * MiB))
  await put('kept', 'doc', marked('intact', 9000))
  await put('plain', 'intact', marked('intact', 9000))
  await put('plain', ODD_KEY, marked('mark:odd', 9000))
  await put('plain', 'large', Buffer.concat([marked('mark:large', 8 * MiB, 5 * MiB), marked('mark:large', MiB)]))
  await upload('parts', marked('mark:parts', 20_000, 8192), true)
  await upload('manifest', marked('intact', 20_000), true)
  ids.upload = await upload('unfinished', marked('mark:unfinished', 20_000), false)

  await rados.createPool('disks', { pgNum: 2 })
  disks = await rados.openPool('disks')
  await disks.writeFull('bare', marked('mark:bare', 9000, 4096))
  await RBD.create(disks, 'vm', 16 * MiB)
  {
    await using image = await Image.open(disks, 'vm')
    await image.write(0, marked('mark:snapshot', 4096))
    await image.createSnapshot('monday')
    await image.write(0, marked('intact', 4096))
    await image.write(9 * MiB, marked('mark:image', 4096))
  }
  {
    await using fs = await FileSystem.mount(rados)
    await fs.mkdir('/home/ann', { recursive: true })
    await fs.writeFile('/home/ann/notes', marked('mark:file', 5 * MiB, 4 * MiB + 8192))
    await fs.writeFile('/home/gone', marked('mark:gone', 9000))
    await fs.mkdir('/home/.snap/friday')
    await fs.rm('/home/gone')
    await fs.writeFile('/home/ann/later', marked('mark:later', 9000))
  }
  const marks = 'first old version odd large parts unfinished bare snapshot image file gone later'.split(' ')
  await damageMarked(
    cluster,
    marks.map((mark) => `mark:${mark}`),
  )
})
afterAll(async () => {
  s3?.destroy()
  await rados?.close()
  await cluster?.stop()
})

test('the first failed read raises an error, and only the routes that report the health fail', slow, async () => {
  await expect.poll(codes, patience).toEqual([])
  expect(await routes()).toEqual(SERVING)
  expect(await sepiola('damage', 'ls')).toMatchObject({ code: 0, stdout: '' })
  await expect(s3.send(new GetObjectCommand({ Bucket: 'plain', Key: ODD_KEY }))).rejects.toThrow('sepiola damage ls')
  await expect.poll(codes, patience).toEqual(['OBJECT_UNREADABLE'])
  expect((await sepiola('health', 'detail')).stdout).toMatch(/^HEALTH_ERR 1 object cannot be read\n.*\n.*sepiola damage ls.*\n.*odd\\n/)
  expect(await routes()).toEqual({ ...SERVING, cluster: 503, 'cluster/read': 503 })
  expect((await sepiola('damage', 'ls')).stdout).toBe('"s3://plain/_odd\\n\\u001b[31m key"  unreadable\n')
})

test('the routes never take silent monitors for a healthy cluster', slow, async () => {
  const check = availabilityCheck(rados, () => readLayout(cluster.dir))
  const ask = (health = true) => check(AbortSignal.timeout(patience.timeout), { hasRejoined: false, health })
  const silence = () => vi.spyOn(rados, 'monCommand').mockRejectedValue(new Error('no quorum'))
  {
    using _silence = silence()
    await expect(ask()).rejects.toThrow('the health is unknown')
    expect(await ask(false)).toMatchObject({ reads: true })
  }
  await expect.poll(() => ask(), patience).toMatchObject({ isDamaged: true })
  using _silence = silence()
  expect(await ask()).toMatchObject({ isDamaged: true })
})

test('the error survives a kill of the OSD and of the monitor', slow, async () => {
  for (const daemon of ['osd.0', 'mon.a']) await cluster.kill(daemon)
  for (const daemon of ['mon.a', 'osd.0']) await cluster.start(daemon)
  await expect.poll(codes, patience).toEqual(['OBJECT_UNREADABLE'])
  expect(await names()).toEqual([`s3://plain/${ODD_KEY}`])
})

test("a scan lists exactly the damage, by the users' names", slow, async () => {
  const { steps } = JSON.parse((await sepiola('locate', 's3://plain/manifest', '--format', 'json')).stdout) as {
    steps: Record<string, string>[]
  }
  await rados.tellOsd(0, { prefix: 'injectdataerr', pool: steps.at(-1)?.['pool'], objname: steps.at(-1)?.['oid'] })
  await sepiola('tell', 'mds.a', 'cache', 'drop')
  const { damage, ...rest } = await listed('scan')
  expect(rest).toEqual({ more: false, deleted_objects: 0, warnings: [] })
  const block = (offset: number) => ({ offset, length: 4096 })
  expect(Object.fromEntries(damage.map(({ name, ranges }) => [name, ranges]))).toEqual({
    'cephfs:/home/.snap/friday/gone': [block(0)],
    'cephfs:/home/ann/later': [block(0)],
    'cephfs:/home/ann/notes': [block(4 * MiB + 8192)],
    'rados:disks/bare': [block(4096)],
    'rbd:disks/vm': [block(9 * MiB)],
    'rbd:disks/vm@monday': [block(0)],
    [`s3://kept/doc?versionId=${ids.old}`]: [],
    [`s3://kept/doc?versionId=${ids.oldLarge}`]: [block(4 * MiB)],
    's3://kept/first?versionId=null': [],
    [`s3://plain/${ODD_KEY}`]: [],
    's3://plain/large': [block(5 * MiB), block(8 * MiB)],
    's3://plain/manifest': [],
    's3://plain/parts': [block(8192)],
    [`s3://plain/unfinished?uploadId=${ids.upload}`]: [],
  })
  const large = damage.find(({ name }) => name === 's3://plain/large')
  expect(large).toMatchObject({ type: 's3', bucket: 'plain', key: 'large', state: 'unreadable' })

  // The other commands ask only the PGs that have reported their damage to the monitors.
  await expect.poll(listed, patience).toEqual({ damage, ...rest })
  const { pool, oid } = large?.objects[0] ?? {}
  expect((await sepiola('locate', `rados:${pool}/${oid}`)).stdout).toContain('damaged: s3://plain/large  unreadable')
  expect((await sepiola('locate', 's3://plain/large')).stdout.match(/damaged: /g)).toHaveLength(2)
  expect((await sepiola('locate', 's3://plain/intact')).stdout).not.toContain('damaged')
  const checked = JSON.parse((await sepiola('radosgw-admin', 'bucket', 'check', '--bucket', 'plain', '--check-objects')).stdout)
  const keys = (checked as { damaged_objects: { name: string }[] }).damaged_objects.map(({ name }) => name)
  expect(keys.sort()).toEqual([ODD_KEY, 'large', 'large', 'manifest', 'parts', 'unfinished'])
})

test('an overwrite or a deletion clears an S3 entry at once, before the garbage is due', slow, async () => {
  await put('plain', 'large', marked('intact', 9000))
  expect(await names()).not.toContain('s3://plain/large')
  await remove('plain', 'parts')
  await remove('kept', 'doc', ids.old)
  await remove('kept', 'doc', ids.oldLarge)
  await remove('kept', 'first', 'null')
  await s3.send(new AbortMultipartUploadCommand({ Bucket: 'plain', Key: 'unfinished', UploadId: ids.upload }))
  const ofS3 = async () => (await names()).filter((name) => name.startsWith('s3:'))
  expect(await ofS3()).toEqual([`s3://plain/${ODD_KEY}`, 's3://plain/manifest'])
  await put('plain', ODD_KEY, marked('intact', 9000))
  await remove('plain', 'manifest')
  await expect.poll(ofS3, patience).toEqual([])
})

test('a repair lists a missing stripe and a missing master key, until they are overwritten or restored', slow, async () => {
  const ofS3 = async () => (await sepiola('damage', 'ls')).stdout.split('\n').filter((line) => line.startsWith('s3:'))
  const repair = async () => expect(await sepiola('bucket', 'check', '--check-objects', '--fix')).toMatchObject({ code: 0 })
  const data = await rados.openPool('default.rgw.buckets.data')
  const before = new Set((await Array.fromAsync(data.list())).map(({ oid }) => oid))
  await put('plain', 'holed', marked('intact', 5 * MiB))
  for await (const { oid } of data.list()) if (oid.includes('__shadow_') && !before.has(oid)) await data.remove(oid)
  for (const Key of ['secret', 'small'])
    await s3.send(new PutObjectCommand({ Bucket: 'plain', Key, Body: 'x', ServerSideEncryption: 'AES256' }))
  const key = (await sepiola('config-key', 'get', 'rgw/keys/')).stdout.trim()
  const value = (await sepiola('config-key', 'get', key)).stdout.trim()
  await sepiola('config-key', 'rm', key)
  await repair()
  const lines = ['holed  unreadable: missing data', 'secret  unreadable: missing master key', 'small  unreadable: missing master key']
  await expect.poll(ofS3, patience).toEqual(lines.map((line) => `s3://plain/${line}`))
  await cluster.kill('osd.0')
  await cluster.start('osd.0')
  await expect.poll(async () => (await listed('scan')).damage.filter(({ type }) => type === 's3'), patience).toHaveLength(3)

  for (const name of ['holed', 'small']) await put('plain', name, marked('intact', 9000))
  expect(await ofS3()).toEqual([`s3://plain/${lines[1]}`])
  await expect.poll(async () => (await listed()).deleted_objects, patience).toBe(0)
  await sepiola('config-key', 'set', key, value)
  await repair()
  await expect.poll(ofS3, patience).toEqual([])
})

test('a read that misses a stripe or a master key lists the object without a repair', slow, async () => {
  const ofS3 = async () => (await sepiola('damage', 'ls')).stdout.split('\n').filter((line) => line.startsWith('s3:'))
  const data = await rados.openPool('default.rgw.buckets.data')
  const before = new Set((await Array.fromAsync(data.list())).map(({ oid }) => oid))
  const id = await put('kept', 'holed', marked('intact', 5 * MiB))
  for await (const { oid } of data.list()) if (oid.includes('__shadow_') && !before.has(oid)) await data.remove(oid)
  await s3.send(new PutObjectCommand({ Bucket: 'plain', Key: 'locked', Body: 'x', ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'own' }))
  await sepiola('config-key', 'rm', (await sepiola('config-key', 'get', 'rgw/keys/b3du')).stdout.trim())
  // The gateway caches master keys.
  await cluster.stopDaemon('rgw.a')
  await cluster.start('rgw.a')
  const get = async (Bucket: string, Key: string) => (await s3.send(new GetObjectCommand({ Bucket, Key }))).Body?.transformToByteArray()
  await expect(get('kept', 'holed')).rejects.toThrow()
  await expect(get('plain', 'locked')).rejects.toThrow('master encryption key')
  await expect
    .poll(ofS3, patience)
    .toEqual([`s3://kept/holed?versionId=${id}  unreadable: missing data`, 's3://plain/locked  unreadable: missing master key'])
  await remove('kept', 'holed', id)
  await remove('plain', 'locked')
  await expect.poll(ofS3, patience).toEqual([])
})

test('the health returns to OK with the last entry, without scrub errors', slow, async () => {
  await disks.write('bare', marked('intact', 4096), 4096)
  await using image = await Image.open(disks, 'vm')
  await image.write(9 * MiB, marked('intact', 4096))
  await image.removeSnapshot('monday')
  await using fs = await FileSystem.mount(rados)
  await fs.rm('/home/ann/later')
  // The snapshot keeps the damaged block of a file that is replaced.
  await fs.writeFile('/home/ann/notes', 'intact')
  await expect.poll(names, patience).toEqual(['cephfs:/home/.snap/friday/ann/notes', 'cephfs:/home/.snap/friday/gone'])
  await fs.rmdir('/home/.snap/friday')
  await expect.poll(codes, patience).toEqual([])
  expect(await routes()).toEqual(SERVING)
})

test('the damage that fsck has seen raises the error without a read', slow, async () => {
  await put('plain', 'unseen', marked('seen by fsck', 9000))
  await damageMarked(cluster, ['seen by fsck'])
  await cluster.stopDaemon('osd.0')
  expect(await runCommandInside(['objectstore', 'fsck', `${cluster.dir}/osd.0`, '--repair'])).toMatchObject({ code: 1 })
  await cluster.start('osd.0')
  await expect.poll(codes, patience).toEqual(['OBJECT_UNREADABLE'])
  expect(await names()).toEqual(['s3://plain/unseen'])
  await remove('plain', 'unseen')
  await expect.poll(codes, patience).toEqual([])
})

test('a pause, and an only OSD that is out, are errors', slow, async () => {
  for (const [cause, refuse, accept] of [
    ['I/O is paused', 'osd pause', 'osd unpause'],
    ['PGs are inactive', 'osd out 0', 'osd in 0'],
  ] as const) {
    await sepiola(...refuse.split(' '))
    await expect
      .poll(async () => (await sepiola('health')).stdout, patience)
      .toMatch(new RegExp(`^HEALTH_ERR .*Writes are refused: ${cause}`))
    await sepiola(...accept.split(' '))
    await expect.poll(codes, patience).toEqual([])
  }
})

test.each([[[]], [['osd', 'allow r']]])('a scan with the OSD capabilities %j names the capability that it needs', slow, async (caps) => {
  const [name, keyring] = [`client.weak${caps.length}`, `${cluster.dir}/weak${caps.length}.keyring`]
  await sepiola('auth', 'get-or-create', name, 'mon', 'allow r', ...caps, '-o', keyring)
  const { code, stderr } = await sepiola('--name', name, '--keyring', keyring, 'damage', 'scan')
  rmSync(keyring)
  expect(code).not.toBe(0)
  expect(stderr).toContain("a scan needs the capability osd 'allow *'")
})
