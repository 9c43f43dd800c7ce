// `sepiola salvage` on the real files of stopped clusters, intact and damaged.
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { Output } from '../../../src/cli/salvage/output.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { runCommandInside } from '../../support/run-command.ts'
import { damageSector } from '../../support/sector-damage.ts'
import { seedsFor } from '../../support/seeds.ts'

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-salvage-test-'))
afterAll(() => fs.rmSync(root, { recursive: true }))
let folders = 0
const newPath = (): string => join(root, String(folders++))
const random = new SimRandom(1)
const bytes = (length: number): Buffer => Buffer.concat([random.bytes(Math.min(length, 1001))], 1001).subarray(0, length)
const large = (length: number): Buffer => Buffer.alloc(length, bytes(1001))
const clientKey = Buffer.alloc(32, 7)

const ODD_KEYS = [
  'a',
  'a/b',
  'A',
  '../up',
  'x/../../up',
  '/lead',
  'x//y',
  '.',
  'dir/',
  '_under',
  'tab\tname',
  'é'.repeat(400),
  'back\\slash',
]

interface Line {
  bucket: string
  key: string
  version_id?: string
  current: boolean
  status: string
  file?: string
  reason?: string
  holes?: [number, number][]
}
/** The content of each version, by bucket, key and version ID. */
type Model = Map<string, Buffer>
const idOf = (bucket: string, key: string, version?: string): string => JSON.stringify([bucket, key, version])

function treeOf(folder: string): string[] {
  return fs.readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => {
    const stat = fs.statSync(join(folder, name))
    return `${name} ${stat.mtimeMs} ${stat.ctimeMs} ${stat.isFile() ? hash('md5', fs.readFileSync(join(folder, name))) : ''}`
  })
}

/** Runs the command, and checks that the source is unchanged and that every file that is called complete is right. */
async function salvage(dir: string, model: Model, ...options: string[]) {
  const [parent, before] = [newPath(), treeOf(dir)]
  const out = join(parent, 'out')
  const { code, stderr } = await runCommandInside(['salvage', dir, out, ...options])
  expect([0, 3], stderr).toContain(code)
  expect([treeOf(dir), fs.readdirSync(parent)]).toEqual([before, ['out']])
  const text = fs.readFileSync(join(out, '_salvage/objects.jsonl'), 'utf8')
  const lines = text.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as Line)))
  const complete = lines.filter(({ status }) => status === 'complete')
  for (const { bucket, key, version_id: version, file } of complete) {
    const known = [...model].filter(([id]) => id === idOf(bucket, key, version) || id.includes(JSON.stringify(key)))
    const expected = model.has(idOf(bucket, key, version)) ? [model.get(idOf(bucket, key, version))] : known.map(([, data]) => data)
    expect(
      expected.some((data) => data?.equals(fs.readFileSync(join(out, file as string)))),
      key,
    ).toBe(true)
  }
  if (code === 0) expect(complete.length).toBe(model.size)
  return { code, stderr, out, complete, problems: lines.filter(({ status }) => status !== 'complete') }
}

function copyOf(dir: string): string {
  const copy = newPath()
  execFileSync('cp', ['-a', dir, copy])
  return copy
}
async function removeRecords(dir: string, pattern: RegExp): Promise<void> {
  const kv = await createNodeEnv().kv.open(join(dir, 'osd.0/db'))
  const keys = (await Array.fromAsync(kv.iterate({}))).filter(([key]) => pattern.test(Buffer.from(key).toString('latin1')))
  expect(keys.length).toBeGreaterThan(0)
  await kv.batch(
    keys.map(([key]) => ({ type: 'del', key })),
    { sync: true },
  )
  await kv.close()
}

describe('one OSD', () => {
  const dir = newPath()
  const model: Model = new Map()
  const keyFile = newPath()
  const withKey = ['--client-key', keyFile]
  /** A copy that was made while the cluster ran, so that its newest object is only in the write-ahead log. */
  let killed = ''

  beforeAll(async () => {
    fs.writeFileSync(keyFile, clientKey)
    await using cluster = await Cluster.start({ dir, mons: 1, osds: 1, mds: 0, rgw: 1, mode: 'inline', store: 'block' })
    const s3 = new S3(cluster.s3.client)
    const put = async (Bucket: string, Key: string, Body: Buffer, more = {}, client = s3, stored = Bucket): Promise<void> => {
      model.set(idOf(stored, Key, (await client.putObject({ Bucket, Key, Body, ...more })).VersionId), Body)
    }
    for (const Bucket of ['plain', 'versioned', 'empty']) await s3.createBucket({ Bucket })
    for (const key of [...ODD_KEYS, ...Array.from({ length: 60 }, (_, i) => `many/${i}`)]) await put('plain', key, bytes(300))
    await put('plain', 'nothing', bytes(0))
    await put('plain', 'striped', large(5_000_000))
    await put('plain', 'client', bytes(500), { SSECustomerAlgorithm: 'AES256', SSECustomerKey: clientKey })
    await s3.putObject({ Bucket: 'plain', Key: 'deleted', Body: 'x' })
    await s3.deleteObject({ Bucket: 'plain', Key: 'deleted' })
    const where = { Bucket: 'plain', Key: 'parts' }
    const { UploadId } = await s3.createMultipartUpload({ ...where, ServerSideEncryption: 'AES256' })
    const parts = [large(5_300_000), bytes(777)]
    const Parts = await Promise.all(
      parts.map(async (Body, i) => ({
        PartNumber: i + 1,
        ETag: (await s3.uploadPart({ ...where, UploadId, PartNumber: i + 1, Body })).ETag,
      })),
    )
    await s3.completeMultipartUpload({ ...where, UploadId, MultipartUpload: { Parts } })
    model.set(idOf('plain', 'parts'), Buffer.concat(parts))

    model.set(idOf('versioned', 'doc', 'null'), Buffer.from('first'))
    await s3.putObject({ Bucket: 'versioned', Key: 'doc', Body: 'first' })
    await s3.putBucketVersioning({ Bucket: 'versioned', VersioningConfiguration: { Status: 'Enabled' } })
    for (const key of ['doc', 'doc', 'hidden']) await put('versioned', key, bytes(200))
    await s3.deleteObject({ Bucket: 'versioned', Key: 'hidden' })
    const { VersionId } = await s3.putObject({ Bucket: 'versioned', Key: 'doc', Body: 'removed' })
    await s3.deleteObject({ Bucket: 'versioned', Key: 'doc', VersionId })

    const credentials = { accessKeyId: 'tenantkey', secretAccessKey: 'tenantsecret' }
    const user = ['--tenant', 'acme', '--uid', 'ann', '--display-name', 'Ann', '--access-key', 'tenantkey', '--secret-key', 'tenantsecret']
    await runCommandInside(['--dir', dir, 'user', 'create', ...user])
    const tenant = new S3({ ...cluster.s3.client, credentials })
    await tenant.createBucket({ Bucket: 'plain' })
    await put('plain', 'own', bytes(100), {}, tenant, 'acme/plain')
    killed = copyOf(dir)
    const refused = await runCommandInside(['salvage', dir, newPath()])
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('is in use') })
  })

  test('every object and version is written, under its own name wherever that is possible', async () => {
    const { code, out, complete } = await salvage(dir, model, ...withKey)
    expect(code).toBe(0)
    expect(fs.readdirSync(out).sort()).toEqual(['_salvage', 'empty', 'plain', 'plain@acme', 'versioned'])
    expect(new Set(complete.map(({ file }) => file)).size).toBe(model.size)
    const files = complete.map(({ file }) => file)
    expect(files).toEqual(
      expect.arrayContaining(['plain/a', 'plain/A', 'plain/many/7', 'versioned/doc', '_salvage/versions/versioned/doc@null']),
    )
    expect(fs.readdirSync(join(out, 'versioned'))).toEqual(['doc'])
    expect(fs.readFileSync(join(out, '_salvage/problems.jsonl'), 'utf8')).toBe('')
  })

  test('the write-ahead log of a killed cluster is replayed in memory', async () => {
    expect((await salvage(killed, model, ...withKey)).code).toBe(0)
  })

  test('without a monitor and cluster.json, only the objects whose keys are gone are unreadable', async () => {
    const copy = copyOf(dir)
    for (const name of fs.readdirSync(copy)) if (name !== 'osd.0') fs.rmSync(join(copy, name), { recursive: true })
    const { code, problems } = await salvage(copy, model)
    expect([code, problems.map(({ key, status }) => `${key} ${status}`)]).toEqual([3, ['client unreadable', 'parts unreadable']])
  })

  test('without a monitor, the copy of the master keys decrypts the objects', async () => {
    const copy = copyOf(dir)
    fs.rmSync(join(copy, 'mon.a'), { recursive: true })
    expect(await salvage(copy, model, ...withKey)).toMatchObject({ code: 0, problems: [] })
  })

  test('a bad block costs its range, and the file is kept apart', async () => {
    const copy = copyOf(dir)
    const [block, data] = [join(copy, 'osd.0/block'), model.get(idOf('plain', 'striped')) as Buffer]
    damageSector(block, fs.readFileSync(block).lastIndexOf(data.subarray(0, 4096)) - 8192, 1, 'flip', random)
    const { code, out, problems } = await salvage(copy, model, ...withKey)
    expect([code, problems]).toMatchObject([3, [{ key: 'striped', status: 'partial', file: '_salvage/partial/plain/striped' }]])
    const [offset, length] = problems[0]?.holes?.[0] ?? [0, 0]
    expect(length).toBe(4096)
    expect(fs.readFileSync(join(out, '_salvage/partial/plain/striped')).equals(Buffer.from(data).fill(0, offset, offset + length))).toBe(
      true,
    )
  })

  test.each([
    ['the bucket indexes', /^O.*\.dir\./s],
    ['the records of the buckets', /^O.*root\0\0/s],
    ['all collections, maps, PG records and omaps', /^[CMPS]/],
  ])('the loss of %s costs no current object', async (_, pattern) => {
    const copy = copyOf(dir)
    await removeRecords(copy, pattern)
    const { code, complete } = await salvage(copy, model, ...withKey)
    expect([code, complete.filter(({ bucket }) => bucket === 'plain').length]).toEqual([
      3,
      [...model.keys()].filter((id) => id.startsWith('["plain"')).length,
    ])
  })

  test('a lost head is listed by its key', async () => {
    const copy = copyOf(dir)
    await removeRecords(copy, /^O.*_many\/33\0/s)
    expect((await salvage(copy, model, ...withKey)).problems.filter(({ status }) => status === 'unreadable')).toMatchObject([
      { bucket: 'plain', key: 'many/33', status: 'unreadable' },
    ])
  })

  test('whatever happens to the files, no wrong file is called complete', async () => {
    for (const seed of seedsFor({ release: 1, campaign: 40 })) {
      const [copy, dice] = [copyOf(dir), new SimRandom(seed)]
      await removeRecords(copy, /^Mwhoami/)
      fs.rmSync(join(copy, 'osd.0/db/recovery'), { recursive: true })
      for (const name of [...fs.readdirSync(join(copy, 'osd.0/db')).map((file) => `db/${file}`), 'block']) {
        const path = join(copy, 'osd.0', name)
        const at = dice.below(fs.statSync(path).size + 1)
        if (dice.chance(0.3)) fs.truncateSync(path, at)
        else if (dice.chance(0.7)) damageSector(path, at, 5000, 'garbage', dice)
      }
      await salvage(copy, model, ...withKey)
    }
  })

  test('an output folder inside the source, or with content, is refused', async () => {
    fs.symlinkSync(dir, join(root, 'link'))
    for (const out of [dir, join(dir, 'new/out'), join(root, 'link/out'), root, keyFile])
      expect(await runCommandInside(['salvage', dir, out])).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(/is inside|not an empty folder/),
      })
    expect((await runCommandInside(['salvage', dir])).code).toBe(2)
    expect((await runCommandInside(['salvage', newPath(), newPath()])).stderr).toContain('no OSD')
  })

  test('a lost block file and a full disk are named', async () => {
    const copy = copyOf(dir)
    fs.rmSync(join(copy, 'osd.0/block'))
    expect((await runCommandInside(['salvage', copy, newPath()])).stderr).toContain('restore a backup')
    using _full = vi.spyOn(Output.prototype, 'receive').mockRejectedValue(Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' }))
    const out = newPath()
    expect(await runCommandInside(['salvage', dir, out])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`full: ${out} must hold`),
    })
  })
})

test('of several OSDs, the newest replica counts, and erasure-coded data is decoded', async () => {
  const [dir, model]: [string, Model] = [newPath(), new Map()]
  const cluster = await Cluster.start({ dir, mons: 1, osds: 3, mds: 0, rgw: 1, mode: 'inline', store: 'block' })
  for (const command of [
    'osd erasure-code-profile set two k=2 m=1 crush-failure-domain=osd',
    'osd pool create cold 2 2 erasure two',
    'radosgw-admin zonegroup placement add --placement-id default-placement --storage-class COLD',
    'radosgw-admin zone placement add --placement-id default-placement --storage-class COLD --data-pool cold',
  ])
    expect(await runCommandInside(['--dir', dir, ...command.split(' ')])).toMatchObject({ code: 0 })
  const s3 = new S3(cluster.s3.client)
  const put = async (Key: string, Body: Buffer, StorageClass?: string): Promise<void> => {
    await s3.putObject({ Bucket: 'files', Key, Body, StorageClass: StorageClass as undefined })
    model.set(idOf('files', Key), Body)
  }
  await s3.createBucket({ Bucket: 'files' })
  await put('coded', large(1_234_567), 'COLD')
  for (const key of ['replaced', 'deleted']) await put(key, bytes(100))
  await cluster.stopDaemon('osd.0')
  await put('replaced', bytes(200))
  await s3.deleteObject({ Bucket: 'files', Key: 'deleted' })
  model.delete(idOf('files', 'deleted'))
  await cluster.stop()
  expect(await salvage(dir, model)).toMatchObject({ code: 0, stderr: '' })
  fs.rmSync(join(dir, 'osd.1'), { recursive: true })
  expect((await salvage(dir, model)).complete.map(({ key }) => key)).toEqual(['coded', 'replaced'])
})

test('after fsck, bucket check restores buckets whose records, lists and indexes are lost', async () => {
  const dir = newPath()
  const first = await Cluster.start({ dir, mons: 1, osds: 1, mds: 0, rgw: 1, mode: 'inline', store: 'block' })
  for (const Bucket of ['without-record', 'without-name', 'without-index']) {
    await new S3(first.s3.client).createBucket({ Bucket })
    await new S3(first.s3.client).putObject({ Bucket, Key: 'old', Body: Bucket })
  }
  await first.stop()
  await removeRecords(dir, /^O.*(root\0\0without-(record|name)|\.pending)\0|^P.{8}(s|kold|without-(name|index))$/s)
  expect(`${(await runCommandInside(['objectstore', 'fsck', dir, '--repair'])).stdout}`).toContain('bucket check --check-objects --fix')
  await using cluster = await Cluster.start({ dir, onWarning: () => {} })
  expect(await runCommandInside(['--dir', dir, 'bucket', 'check', '--check-objects', '--fix'])).toMatchObject({ code: 0, stderr: '' })
  const s3 = new S3(cluster.s3.client)
  const names = (await s3.listBuckets()).Buckets?.map(({ Name }) => Name)
  expect(names).toEqual([expect.stringMatching(/^recovered-/), 'without-index', 'without-record'])
  for (const Bucket of names ?? []) {
    await s3.putObject({ Bucket, Key: 'new', Body: 'new' })
    expect((await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key)).toEqual(['new', 'old'])
  }
})
