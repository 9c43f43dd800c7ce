// Versions that are imported with the IDs, dates and ETags of another store.
import { hash, randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { versionId as sepiolaId } from '../../../../src/rgw/storage/buckets/history.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import type { ImportedVersion } from '../../../../src/rgw/storage/buckets/objects/imports.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { atEveryWrite, put, readWhole, type Scene, STRIPE, scene, stripes, uploadOf } from '../crashes.ts'
import { refusal } from '../harness.ts'
import { status, swiftGateway, text } from '../swift/harness.ts'

const { fixture, owner } = swiftGateway()
const atFormat = (format: number) => ({ osdMap: { format }, waitForLatestOsdMap: async () => {} })
const DATE = Date.UTC(2001, 1, 3, 4, 5, 6, 789)

function version(
  versionId: string,
  data: Buffer | string | undefined,
  more: Partial<ImportedVersion> = {},
  cuts?: number[],
): ImportedVersion {
  if (data === undefined) return { key: 'k', versionId, mtimeMs: DATE, ...more }
  const bytes = Buffer.from(data)
  const parts = cuts?.map((from, n) => bytes.subarray(from, cuts[n + 1]))
  const etag = parts
    ? `${hash('md5', Buffer.concat(parts.map((part) => hash('md5', part, 'buffer'))))}-${parts.length}`
    : hash('md5', bytes)
  const content = { size: bytes.length, etag, body: [bytes], metadata: {}, verifyEtag: true }
  return { key: 'k', versionId, mtimeMs: DATE, content: { ...content, parts: parts?.map(({ length }) => ({ size: length })) }, ...more }
}
const versioned = async (store: Store, name: string): Promise<Bucket> =>
  store.imports.allowForeignIds(atFormat(3), await store.buckets.setVersioning(name, 'Enabled'))
const ids = async ({ store, bucket }: Pick<Scene, 'store' | 'bucket'>): Promise<string[]> =>
  (await Array.fromAsync(allVersions(store.context, store.index, bucket))).map(({ id }) => id)

test('foreign IDs work in every S3 and Swift operation that names a version, and as listing markers', async () => {
  const { s3, rgw } = fixture()
  const [Bucket, Key] = ['moved', 'k']
  await s3.createBucket({ Bucket, ObjectLockEnabledForBucket: true })
  const bucket = await versioned(rgw.store, Bucket)
  const all = ['8a2f1c3e-77aa-4b21-9c55-0123456789ab', '3/L4kq+rmSpXd3dIbrHY=', '.Nk-9_x', 'null']
  for (const [n, id] of all.entries())
    await rgw.store.imports.put(
      bucket,
      version(id, n === 2 ? undefined : `data ${n}`, { olderThan: all[n - 1], origin: 'o' }, n === 1 ? [0, 4] : undefined),
    )
  const paged: unknown[] = []
  for (let page = await s3.listObjectVersions({ Bucket, MaxKeys: 1 }); ; ) {
    paged.push(
      ...[...(page.Versions ?? []), ...(page.DeleteMarkers ?? [])].map((v) => [v.VersionId, v.IsLatest, v.LastModified?.getTime()]),
    )
    if (!page.IsTruncated) break
    page = await s3.listObjectVersions({ Bucket, MaxKeys: 1, KeyMarker: page.NextKeyMarker, VersionIdMarker: page.NextVersionIdMarker })
  }
  expect(paged).toEqual(all.map((id, n) => [id, n === 0, DATE]))
  const VersionId = all[1] as string
  const named = { Bucket, Key, VersionId }
  expect(await s3.headObject({ Bucket, Key })).toMatchObject({ VersionId: all[0] })
  const part = await s3.getObject({ ...named, PartNumber: 2 })
  expect([await part.Body?.transformToString(), part.PartsCount, part.VersionId]).toEqual([' 1', 2, VersionId])
  await s3.putObjectTagging({ ...named, Tagging: { TagSet: [{ Key: 'a', Value: 'b' }] } })
  expect(await s3.getObjectTagging(named)).toMatchObject({ VersionId, TagSet: [{ Key: 'a' }] })
  await s3.putObjectAcl({ ...named, ACL: 'private' })
  expect(await s3.getObjectAttributes({ ...named, ObjectAttributes: ['ObjectSize'] })).toMatchObject({ VersionId, ObjectSize: 6 })
  const copy = await s3.copyObject({ Bucket, Key: 'copy', CopySource: `moved/k?versionId=${encodeURIComponent(VersionId)}` })
  expect(copy.CopySourceVersionId).toBe(VersionId)
  await s3.putObjectLegalHold({ ...named, LegalHold: { Status: 'ON' } })
  expect((await refusal(s3.deleteObject(named))).name).toBe('AccessDenied')
  await s3.putObjectLegalHold({ ...named, LegalHold: { Status: 'OFF' } })
  expect(await text(owner(`GET moved/k?version-id=${encodeURIComponent(VersionId)}`))).toBe('data 1')
  const rest = JSON.parse(await text(owner(`GET moved?versions&format=json&marker=k&version_marker=${all[0]}`))) as { version_id: string }[]
  expect(rest.map((row) => row.version_id)).toEqual(all.slice(1))
  expect(await status(owner(`DELETE moved/k?version-id=${all[0]}`))).toBe(204)
  expect(await s3.deleteObject(named)).toMatchObject({ VersionId })
  expect((await refusal(s3.getObject(named))).name).toBe('NoSuchVersion')
  const afterDeleted = await s3.listObjectVersions({ Bucket, KeyMarker: Key, VersionIdMarker: VersionId })
  expect([afterDeleted.DeleteMarkers?.length, afterDeleted.Versions?.length]).toEqual([1, 1])
  const { Deleted } = await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key, VersionId: all[2] }] } })
  expect(Deleted).toMatchObject([{ DeleteMarker: true, DeleteMarkerVersionId: all[2] }])
  await s3.createBucket({ Bucket: 'native' })
  for (const call of [s3.getObjectTagging, s3.deleteObject] as ((input: typeof named) => Promise<unknown>)[])
    expect((await refusal(call.call(s3, { ...named, Bucket: 'native' }))).name).toBe('InvalidArgument')
})

test('versions with one date keep their order, newest or oldest first, and stay below what a client wrote later', async () => {
  const at = await scene()
  const { store } = at
  const bucket = await versioned(store, 'b')
  for (const [id, olderThan] of [['c'], ['b', 'c'], ['a', 'b'], ['f'], ['e', 'f'], ['d', 'e'], ['g'], ['h']])
    await store.imports.put(bucket, version(id as string, 'x', { olderThan }))
  const { versionId } = await store.objects.put(bucket, 'k', uploadOf(Buffer.from('own')), put)
  await store.imports.put(bucket, version('i', 'x', { mtimeMs: DATE + 1000 }))
  await store.imports.put(bucket, version('old', undefined, { mtimeMs: 0 }))
  expect(await ids({ store, bucket })).toEqual([versionId, ...'ihgfedcba', 'old'])
  await store.stop()
})

test("a null version with a date in whole seconds keeps its place between another Sepiola's versions of that second", async () => {
  const { store } = await scene()
  const bucket = await versioned(store, 'b')
  const mtimeMs = DATE - 789
  const [older, newer] = [100, 300].map((ms) => sepiolaId((mtimeMs + ms) * 1000, 'a'.repeat(24))) as [string, string]
  for (const [id, olderThan] of [[older], [newer], ['null', newer]])
    await store.imports.put(bucket, version(id as string, 'x', { mtimeMs, olderThan }))
  expect(await ids({ store, bucket })).toEqual([newer, 'null', older])
  await store.stop()
})

test.each(['', 'Enabled'])(
  'an import replaces nothing without consent, and refused data leaves nothing behind (versioning: %j)',
  async (kind) => {
    const { store, rados, bucket: plain } = await scene()
    const bucket = kind ? await versioned(store, 'b') : plain
    const [first, second] = [randomBytes(3 * STRIPE), randomBytes(3 * STRIPE)]
    const imported = (one: ImportedVersion): Promise<string> => store.imports.put(bucket, one).catch(({ code }) => code)
    const damaged = (body: Buffer): ImportedVersion => {
      const whole = version('null', second, { replaces: () => true })
      return { ...whole, content: whole.content && { ...whole.content, body: [body] } }
    }
    expect(await imported(version('null', first, { origin: 'o1' }))).toBe('imported')
    expect(await imported(version('null', first))).toBe('present')
    expect(await imported(version('null', second))).toBe('conflict')
    expect(await imported(damaged(first))).toBe('BadDigest')
    for (const body of [second.subarray(1), Buffer.concat([second, first])]) expect(await imported(damaged(body))).toBe('IncompleteBody')
    expect([await readWhole(store, bucket, 'k'), stripes(rados).length]).toEqual([first, 2])
    expect(await imported(version('null', second, { replaces: ({ origin }) => origin === 'o1' }))).toBe('imported')
    expect([await readWhole(store, bucket, 'k'), await ids({ store, bucket })]).toEqual([second, ['null']])
    await store.stop()
  },
)

test('foreign IDs need format 3', async () => {
  const { store } = await scene()
  const bucket = await store.buckets.setVersioning('b', 'Enabled')
  await expect(store.imports.allowForeignIds(atFormat(2), bucket)).rejects.toThrow('upgrade finalize')
  await expect(store.imports.put(bucket, version('a', 'x'))).rejects.toThrow('does not accept')
  await store.stop()
})

test('after a crash at any write, repeating an import yields one intact version and no garbage', async () => {
  const data = randomBytes(STRIPE + 5)
  const act = ({ store, bucket }: Scene) => store.imports.put(bucket, version('id', data, {}, [0, 1000]))
  await atEveryWrite(
    async (at) => {
      at.bucket = await versioned(at.store, 'b')
    },
    act,
    async (at) => {
      await act(at)
      expect([await ids(at), (await readWhole(at.store, at.bucket, 'k', 'id'))?.equals(data)]).toEqual([['id'], true])
    },
    async ({ rados }) => expect(rados.names('default.rgw.buckets.data')).toHaveLength(3),
  )
})
