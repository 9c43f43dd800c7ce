// radosgw-admin's commands on buckets and objects: their effects, and JSON with the fields of Ceph's.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { CreateMultipartUploadCommand, PutObjectCommand, UploadPartCommand } from '@aws-sdk/client-s3'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { type ErrorCode, SepiolaError } from '../../../../src/base/mod.ts'
import { S3Error } from '../../../../src/rgw/common/errors.ts'
import { uploadUsage } from '../../../../src/rgw/service/admin/usage.ts'
import { entryKey, HEAD_XATTR, headName, uploadName } from '../../../../src/rgw/storage/buckets/layout.ts'
import { type CommandLine, commandLine } from '../command-line.ts'
import { type Fixture, openTestStore, startFixture } from '../harness.ts'

const ceph = JSON.parse(readFileSync(join(import.meta.dirname, '../../../corpus/rgw/radosgw-admin.json'), 'utf8')) as Record<
  string,
  unknown
>

let fixture: Fixture | undefined
afterEach(async () => {
  await fixture?.stop()
  fixture = undefined
})

const names = ['small', 'a b/ü%20', '_under', '%2F', 'ゆき ☃ 100%.txt']
/** Creates a bucket like the bucket in Ceph's recorded responses. */
async function photos(): Promise<CommandLine & { readonly s3: Fixture['s3']; readonly uploadId: string }> {
  fixture = await startFixture({ options: { rgw_obj_stripe_size_bytes: 64 << 10 } })
  const { s3, rgw } = fixture
  await rgw.store.buckets.create('photos', 'tester', 0)
  for (const Key of names)
    await s3.send(
      new PutObjectCommand({ Bucket: 'photos', Key, Body: 'ten bytes.', Metadata: { colour: 'red' }, ContentType: 'text/plain' }),
    )
  await s3.send(new PutObjectCommand({ Bucket: 'photos', Key: 'mid', Body: Buffer.alloc(150_000) }))
  const { UploadId: uploadId = '' } = await s3.send(new CreateMultipartUploadCommand({ Bucket: 'photos', Key: 'open' }))
  await s3.send(new UploadPartCommand({ Bucket: 'photos', Key: 'open', UploadId: uploadId, PartNumber: 1, Body: Buffer.alloc(100_000) }))
  await rgw.store.index.flush()
  return { ...commandLine(fixture.rados), s3, uploadId }
}

/** Every field's path, list items as one. */
function pathsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => pathsOf(item, `${path}[]`))
  if (typeof value !== 'object' || value === null) return [path]
  return [path, ...Object.entries(value).flatMap(([name, inner]) => pathsOf(inner, `${path}.${name}`))]
}

describe("the fields of Ceph's answers are here", () => {
  test.each<[command: string, typed: string, without: RegExp]>([
    ['user info --uid test', 'user info --uid tester', /^$/],
    ['user stats --uid test', 'user stats --uid tester', /^$/],
    ['user list', 'user list', /^$/],
    ['bucket list', 'bucket list', /^$/],
    // The index has neither of these.
    ['bucket list --bucket photos', 'bucket list --bucket photos', /\.(ver|tag|content_type)\b/],
    ['bucket stats --bucket photos', 'bucket stats --bucket photos', /^$/],
    ['bucket check --bucket photos', 'bucket check --bucket photos', /^$/],
    ['bucket limit check', 'bucket limit check', /^$/],
    // How Ceph's own iterators stand, and what its requests had in their headers.
    ['object stat --bucket photos --object small', 'object stat --bucket photos --object small', /_iter|attrs\.|rules/],
    ['object stat --bucket photos --object mid', 'object stat --bucket photos --object mid', /_iter|attrs\./],
    ['policy --bucket photos', 'policy --bucket photos', /^$/],
    ['policy --bucket photos --object small', 'policy --bucket photos --object small', /^$/],
    ['metadata get user:test', 'metadata get user:tester', /^$/],
    ['metadata get bucket:photos', 'metadata get bucket:photos', /^$/],
    ['zone list', 'zone list', /^$/],
    // Pools for what there is not.
    ['zone get', 'zone get', /\.(control|lc|intent_log|usage_log|roles|reshard|user_email|user_swift|otp|notif)_pool/],
    ['zonegroup list', 'zonegroup list', /^$/],
    ['zonegroup get', 'zonegroup get', /redirect_zone|max_shards/],
    ['realm list', 'realm list', /^$/],
    ['period list', 'period list', /^$/],
    ['zone placement list', 'zone placement list', /^$/],
    ['zonegroup placement list', 'zonegroup placement list', /^$/],
  ])('%s', async (command, typed, without) => {
    const { run } = await photos()
    const ours = new Set(pathsOf(await run(typed)))
    expect(ceph[command], command).toBeDefined()
    expect(pathsOf(ceph[command]).filter((path) => !ours.has(path) && !without.test(path))).toEqual([])
  })
})

test('an upload whose parts cannot be reached does not count as empty, unlike an upload that has ended or is damaged', async () => {
  await photos()
  const { store } = (fixture as Fixture).rgw
  const bucket = await store.buckets.get('photos')
  const usageAfter = (code: ErrorCode) => {
    vi.spyOn(store.multipart, 'listParts').mockRejectedValueOnce(
      code === 'ENOENT' ? new S3Error('NoSuchUpload') : new SepiolaError(code, 'injected'),
    )
    return uploadUsage(store, bucket)
  }
  for (const code of ['ETIMEDOUT', 'EPERM'] as const) await expect(usageAfter(code)).rejects.toMatchObject({ code })
  for (const code of ['ENOENT', 'EIO'] as const) expect(await usageAfter(code)).toMatchObject({ bytes: 0 })
})

test('stats count what is there, rounded up to blocks, and what unfinished uploads hold', async () => {
  const { run } = await photos()
  const main = { size: 150_050, size_actual: 151_552 + 5 * 4096, num_objects: 6 }
  expect(await run('bucket stats --bucket photos')).toMatchObject({
    owner: 'tester',
    usage: { 'rgw.main': { ...main, size_kb: 147 }, 'rgw.multimeta': { size: 100_000, num_objects: 1 } },
  })
  expect(await run('user stats --uid tester')).toMatchObject({ stats: main })
  expect(await run('bucket limit check --warnings-only')).toEqual([{ user_id: 'tester', buckets: [] }])
  await expect(run('bucket stats --bucket none')).rejects.toMatchObject({ code: 'ENOENT', message: "bucket 'none' does not exist" })
  await expect(run('user stats --uid none')).rejects.toMatchObject({ code: 'ENOENT' })
})

test('objects of any name are shown, written and removed', async () => {
  const { run, text, files, said } = await photos()
  for (const name of names) {
    expect(await run('object', 'stat', '--bucket', 'photos', '--object', name)).toMatchObject({
      name,
      size: 10,
      attrs: { 'user.rgw.content_type': 'text/plain', 'user.rgw.x-amz-meta-colour': 'red' },
    })
    await run('object', 'rm', '--bucket', 'photos', '--object', name)
    const again = run('object', 'rm', '--bucket', 'photos', '--object', name)
    await expect(again).rejects.toMatchObject({ code: 'ENOENT', message: `object '${name}' does not exist in bucket 'photos'` })
    files.set('f', Buffer.from(name))
    await run('object', 'put', '--bucket', 'photos', '--object', name, '--infile', 'f')
  }
  const all = (await run('bucket list --bucket photos')) as { name: string }[]
  expect(all.map(({ name }) => name)).toEqual([...names, 'mid'].sort((a, b) => Buffer.compare(Buffer.from(a), Buffer.from(b))))
  const first = (await run('bucket list --bucket photos --max-entries 2')) as { name: string }[]
  expect(first).toHaveLength(2)
  expect(said).toEqual([`the listing is truncated; continue with --marker='${first[1]?.name}'`])
  expect(await run('bucket', 'list', '--bucket', 'photos', '--marker', first[1]?.name ?? '')).toHaveLength(4)
  const { objects } = await run('object manifest --bucket photos --object mid')
  expect(objects.map(({ offset, size }: { offset: number; size: number }) => [offset, size])).toEqual([
    [0, 65_536],
    [65_536, 65_536],
    [131_072, 18_928],
  ])
  expect((await text('bucket radoslist --bucket photos')).trim().split('\n')).toHaveLength(5 + 3)
  expect(await text('bucket radoslist')).toContain(objects[2].raw_obj.oid)
  await expect(run('object put --bucket none --object a --infile f')).rejects.toMatchObject({ code: 'ENOENT' })
  await expect(run('object', 'put', '--bucket', 'photos', '--object', 'x'.repeat(1025), '--infile', 'f')).rejects.toMatchObject({
    code: 'EINVAL',
  })
})

test('a bucket goes with all that is in it when that is asked for, and leaves nothing behind', async () => {
  const { run, rados } = await photos()
  await expect(run('bucket rm --bucket photos')).rejects.toMatchObject({
    code: 'ENOTEMPTY',
    message: expect.stringContaining('use --purge-objects to delete'),
  })
  expect(await run('bucket list --bucket photos')).toHaveLength(6)
  await run('bucket rm --bucket photos --purge-objects --bypass-gc')
  expect(await run('bucket list')).toEqual([])
  expect(await run('gc list --include-all')).toEqual([])
  for (const pool of ['default.rgw.buckets.data', 'default.rgw.buckets.index', 'default.rgw.buckets.non-ec'])
    expect(rados.names(pool)).toEqual([])
  await expect(run('bucket rm --bucket photos --purge-objects')).rejects.toMatchObject({ code: 'ENOENT' })
})

test('buckets change hands and names; their owners may use them, and others not any more', async () => {
  const { run, rados } = await photos()
  await run('user create --uid bob --display-name Bob')
  const listOf = (uid: string): Promise<string[]> => run(`bucket list --uid ${uid}`)
  await run('bucket link --bucket photos --uid bob')
  expect([await listOf('tester'), await listOf('bob')]).toEqual([[], ['photos']])
  expect(await run('policy --bucket photos')).toMatchObject({ owner: { id: 'bob', display_name: 'Bob' } })
  expect(await run('policy --bucket photos --object mid')).toMatchObject({ owner: { id: 'tester' } })
  const chown = commandLine(rados)
  await chown.run('bucket chown --bucket photos --uid bob')
  expect(chown.said).toEqual(['6 objects processed in photos'])
  expect(await run('policy --bucket photos --object mid')).toMatchObject({ owner: { id: 'bob' } })
  for (const { meta } of await run('bucket list --bucket photos')) expect(meta).toMatchObject({ owner: 'bob', owner_display_name: 'Bob' })

  await run('bucket link --bucket photos --uid tester --bucket-new-name pics')
  expect([await run('bucket list'), await listOf('tester'), await listOf('bob')]).toEqual([['pics'], ['pics'], []])
  expect(await run('object stat --bucket pics --object mid')).toMatchObject({ size: 150_000 })
  await fixture?.rgw.store.buckets.create('other', 'bob', 0)
  const taken = run('bucket link --bucket pics --uid tester --bucket-new-name other')
  await expect(taken).rejects.toMatchObject({ code: 'EEXIST', message: "bucket 'other' already exists" })
  await expect(run('bucket link --bucket pics --uid tester --bucket-new-name A')).rejects.toMatchObject({ code: 'EINVAL' })
  await expect(run('bucket link --bucket pics --uid none')).rejects.toMatchObject({ code: 'ENOENT' })

  await expect(run('bucket unlink --bucket pics --uid bob')).rejects.toMatchObject({ code: 'EINVAL' })
  await run('bucket unlink --bucket pics --uid tester')
  expect([await listOf('tester'), await run('bucket list')]).toEqual([[], ['other', 'pics']])
  const line = commandLine(rados)
  await line.run('user check --uid tester')
  expect(line.said).toEqual(["bucket 'pics' is not listed; use --fix to repair the list"])
  await line.run('user check --uid tester --fix')
  expect(await listOf('tester')).toEqual(['pics'])
})

test('a user goes with all its buckets when that is asked for', async () => {
  const { run } = await photos()
  await expect(run('user rm --uid tester')).rejects.toMatchObject({ code: 'ENOTEMPTY' })
  await run('user rm --uid tester --purge-data')
  expect([await run('user ls'), await run('bucket list')]).toEqual([[], []])
})

test('an index that lost entries, or has too many, is made to say what the heads say', async () => {
  const { run, uploadId } = await photos()
  const store = (fixture as Fixture).rgw.store
  const bucket = await store.buckets.get('photos')
  const { index, data, nonEc } = store.context.pools
  const [shard = ''] = await store.index.shardObjects(bucket)
  expect(await run('bucket check --bucket photos --check-objects')).toMatchObject({ invalid_multipart_entries: [], objects: [] })
  for (const key of ['_under', 'small']) await index.omapRmKeys(shard, [entryKey(key)])
  await data.remove(headName(bucket.id, '%2F'))
  await nonEc.remove(uploadName(bucket.id, 'open', uploadId))
  const found = {
    invalid_multipart_entries: [`_multipart_open.${uploadId}.meta`],
    objects: ['%2F', '_under', 'small'],
    check_result: {
      existing_header: { usage: { 'rgw.main': { num_objects: 4 } } },
      calculated_header: { usage: { 'rgw.main': { num_objects: 5 } } },
    },
  }
  expect(await run('bucket check --bucket photos --check-objects')).toMatchObject(found)
  expect(await run('bucket list --bucket photos')).toHaveLength(4)
  await run('object reindex --bucket photos --object small')
  expect(await run('bucket list --bucket photos')).toHaveLength(5)
  await run('bucket check --bucket photos --check-objects --fix')
  expect(await run('bucket check --bucket photos --check-objects')).toMatchObject({ invalid_multipart_entries: [], objects: [] })
  const left = (await run('bucket list --bucket photos')) as { name: string }[]
  expect(left.map(({ name }) => name)).not.toContain('%2F')
  expect(left).toHaveLength(5)
  expect((await data.getXattr(headName(bucket.id, 'small'), HEAD_XATTR)).byteLength).toBeGreaterThan(0)
})

test('records are listed and shown by their keys', async () => {
  const { run } = await photos()
  expect(await run('metadata list')).toEqual(['account', 'bucket', 'bucket.instance', 'user'])
  expect(await run('metadata list user')).toEqual(['tester'])
  const [instance] = await run('metadata list bucket.instance')
  expect(await run(`metadata get bucket.instance:${instance}`)).toMatchObject({
    data: { bucket_info: { owner: 'tester', num_shards: 1 } },
  })
  for (const key of ['bucket:none', 'user:none', 'none', 'bucket.instance:photos:1'])
    await expect(run(`metadata get ${key}`), key).rejects.toMatchObject({ code: 'ENOENT' })
  await expect(run('metadata list none')).rejects.toMatchObject({ code: 'ENOENT' })
})

test('a bucket that is given to another user and renamed is intact after a crash at any point, and the same command resumes', async () => {
  for (let n = 1; ; n++) {
    const { run, rados, files } = commandLine()
    files.set('f', Buffer.from('data'))
    for (const uid of ['alice', 'bob']) await run(`user create --uid ${uid} --display-name ${uid}`)
    const store = await openTestStore(rados)
    await store.buckets.create('old', 'alice', 0)
    await store.stop()
    await run('object put --bucket old --object a --infile f')
    rados.crashAtWrite(n, n % 2 === 0)
    const command = 'bucket link --uid bob --bucket-new-name new --bucket'
    const done = await run(`${command} old`).then(
      () => true,
      () => false,
    )
    rados.fault = undefined
    const names = (await run('bucket list')) as string[]
    // Any reader completes the rename, so the bucket has one name that holds all its objects.
    for (const name of names) await run(`object stat --bucket ${name} --object a`).catch(() => {})
    const [name, ...others] = (await run('bucket list')) as string[]
    expect(others).toEqual([])
    expect(await run(`object stat --bucket ${name} --object a`)).toMatchObject({ size: 4 })
    if (!done) await run(`${command} ${name}`)
    for (const uid of ['alice', 'bob']) await run(`user check --uid ${uid} --fix`)
    expect([await run('bucket list'), await run('bucket list --uid alice'), await run('bucket list --uid bob')]).toEqual([
      ['new'],
      [],
      ['new'],
    ])
    expect(await run('object stat --bucket new --object a')).toMatchObject({ size: 4 })
    if (done) return expect(n).toBeGreaterThan(5)
  }
})

test('bucket create gives the bucket to the named user or to admin, and refuses a name that is invalid or taken', async () => {
  const { run, s3 } = await photos()
  await run('bucket create --bucket made --uid tester')
  await s3.putObject({ Bucket: 'made', Key: 'a', Body: 'a' })
  await expect(run('bucket create --bucket other')).rejects.toThrow('--uid is required')
  await run('user create --uid admin --display-name Admin')
  await run('bucket create --bucket other')
  expect(await run('bucket list --uid admin')).toEqual(['other'])
  for (const [name, code] of Object.entries({ made: 'EEXIST', No_: 'EINVAL', 'tenant/new': 'EINVAL', 'new --uid none': 'ENOENT' }))
    await expect(run(`bucket create --bucket ${name}`)).rejects.toMatchObject({ code })
})
