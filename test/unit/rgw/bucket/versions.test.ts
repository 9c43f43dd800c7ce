// Object versioning as S3 clients see it.
import {
  CompleteMultipartUploadCommand,
  CopyObjectCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteBucketCommand,
  DeleteObjectCommand,
  DeleteObjectsCommand,
  GetBucketVersioningCommand,
  GetObjectAttributesCommand,
  GetObjectCommand,
  GetObjectTaggingCommand,
  HeadObjectCommand,
  ListObjectsV2Command,
  ListObjectVersionsCommand,
  type ListObjectVersionsCommandInput,
  PutBucketVersioningCommand,
  PutObjectCommand,
  PutObjectTaggingCommand,
  UploadPartCommand,
  UploadPartCopyCommand,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'

let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
})
afterAll(() => fixture.stop())

let buckets = 0
async function newBucket(status?: 'Enabled' | 'Suspended'): Promise<string> {
  const Bucket = `versions-${++buckets}`
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
  if (status) await setVersioning(Bucket, status)
  return Bucket
}
const setVersioning = (Bucket: string, Status: 'Enabled' | 'Suspended') =>
  fixture.s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status } }))
const put = async (Bucket: string, Key: string, Body: string): Promise<string | undefined> =>
  (await fixture.s3.send(new PutObjectCommand({ Bucket, Key, Body }))).VersionId
const text = async (Bucket: string, Key: string, VersionId?: string): Promise<string | undefined> =>
  (await fixture.s3.send(new GetObjectCommand({ Bucket, Key, VersionId }))).Body?.transformToString()
const remove = (Bucket: string, Key: string, VersionId?: string) => fixture.s3.send(new DeleteObjectCommand({ Bucket, Key, VersionId }))
const list = (Bucket: string, more: Partial<ListObjectVersionsCommandInput> = {}) =>
  fixture.s3.send(new ListObjectVersionsCommand({ Bucket, ...more }))
/** KEY:ID, newest first, with a * behind the latest and a - before delete markers. */
async function shown(Bucket: string, more: Partial<ListObjectVersionsCommandInput> = {}): Promise<string[]> {
  const { Versions = [], DeleteMarkers = [] } = await list(Bucket, more)
  const text = (one: { Key?: string; VersionId?: string; IsLatest?: boolean }): string =>
    `${one.Key}:${one.VersionId}${one.IsLatest ? '*' : ''}`
  return [...Versions.map(text), ...DeleteMarkers.map((one) => `-${text(one)}`)]
}

test('a bucket is told to keep versions, and to stop', async () => {
  const Bucket = await newBucket()
  const status = async () => (await fixture.s3.send(new GetBucketVersioningCommand({ Bucket }))).Status
  expect(await status()).toBeUndefined()
  for (const one of ['Suspended', 'Enabled', 'Suspended'] as const) {
    await setVersioning(Bucket, one)
    expect(await status()).toBe(one)
  }
  const VersioningConfiguration = { Status: 'Enabled', MFADelete: 'Enabled' } as const
  expect(await refusal(fixture.s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration })))).toMatchObject({
    name: 'NotImplemented',
  })
  const wrong = { Bucket, VersioningConfiguration: {} }
  expect(await refusal(fixture.s3.send(new PutBucketVersioningCommand(wrong)))).toMatchObject({
    name: 'IllegalVersioningConfigurationException',
  })
})

test('every PUT makes a version, and the object of before is version null', async () => {
  const Bucket = await newBucket()
  expect(await put(Bucket, 'k', 'before')).toBeUndefined()
  await setVersioning(Bucket, 'Enabled')
  expect(await text(Bucket, 'k')).toBe('before')
  expect(await shown(Bucket)).toEqual(['k:null*'])
  const [a, b] = [await put(Bucket, 'k', 'a'), await put(Bucket, 'k', 'b')]
  expect(new Set([a, b, undefined]).size).toBe(3)
  expect(await shown(Bucket)).toEqual([`k:${b}*`, `k:${a}`, 'k:null'])
  expect(await text(Bucket, 'k')).toBe('b')
  expect(await text(Bucket, 'k', a)).toBe('a')
  expect(await text(Bucket, 'k', 'null')).toBe('before')
  expect((await fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'k' }))).VersionId).toBe(b)
  expect((await fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'k', VersionId: 'null' }))).VersionId).toBe('null')
  const { Contents } = await fixture.s3.send(new ListObjectsV2Command({ Bucket }))
  expect(Contents).toMatchObject([{ Key: 'k', Size: 1 }])

  const [copied] = [await fixture.s3.send(new CopyObjectCommand({ Bucket, Key: 'k', CopySource: `${Bucket}/k?versionId=${a}` }))]
  expect(copied.CopySourceVersionId).toBe(a)
  expect(copied.VersionId).toMatch(/^[0-9a-f]{38}$/)
  expect(await text(Bucket, 'k')).toBe('a')
  await remove(Bucket, 'k', copied.VersionId)
  expect(await text(Bucket, 'k')).toBe('b')
})

test('a delete marker hides a key, and the key comes back when it is deleted', async () => {
  const Bucket = await newBucket('Enabled')
  const a = await put(Bucket, 'k', 'a')
  const marker = await remove(Bucket, 'k')
  expect(marker).toMatchObject({ DeleteMarker: true })
  expect(await shown(Bucket)).toEqual([`k:${a}`, `-k:${marker.VersionId}*`])
  expect((await fixture.s3.send(new ListObjectsV2Command({ Bucket }))).KeyCount).toBe(0)
  expect((await fixture.s3.send(new ListObjectsV2Command({ Bucket, Delimiter: '/' }))).KeyCount).toBe(0)

  const answers: Record<string, unknown>[] = []
  for (const VersionId of [undefined, marker.VersionId]) {
    const error = await fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'k', VersionId })).catch((e: unknown) => e)
    const { statusCode, headers } = (error as { $response: { statusCode: number; headers: Record<string, string> } }).$response
    answers.push({ statusCode, ...headers })
  }
  expect(answers[0]).toMatchObject({ statusCode: 404, 'x-amz-delete-marker': 'true', 'x-amz-version-id': marker.VersionId })
  expect(answers[1]).toMatchObject({ statusCode: 405, 'x-amz-delete-marker': 'true', allow: 'DELETE' })
  expect(Date.parse(String(answers[1]?.['last-modified']))).toBeGreaterThan(0)
  expect(await refusal(text(Bucket, 'k'))).toEqual({ name: 'NoSuchKey', status: 404 })
  expect(await refusal(text(Bucket, 'k', marker.VersionId))).toEqual({ name: 'MethodNotAllowed', status: 405 })

  expect(await remove(Bucket, 'k', marker.VersionId)).toMatchObject({ DeleteMarker: true, VersionId: marker.VersionId })
  expect(await text(Bucket, 'k')).toBe('a')
  // Also where nothing is.
  const another = await remove(Bucket, 'nothing')
  expect(await shown(Bucket, { Prefix: 'n' })).toEqual([`-nothing:${another.VersionId}*`])
})

test('while versioning is suspended there is one null version at most', async () => {
  const Bucket = await newBucket('Enabled')
  const a = await put(Bucket, 'k', 'a')
  await setVersioning(Bucket, 'Suspended')
  for (const body of ['n1', 'n2']) {
    expect(await put(Bucket, 'k', body)).toBeUndefined()
    expect(await text(Bucket, 'k')).toBe(body)
    expect(await shown(Bucket)).toEqual(['k:null*', `k:${a}`])
  }
  expect(await remove(Bucket, 'k')).toMatchObject({ DeleteMarker: true, VersionId: 'null' })
  expect(await shown(Bucket)).toEqual([`k:${a}`, '-k:null*'])
  await remove(Bucket, 'k')
  expect(await shown(Bucket)).toEqual([`k:${a}`, '-k:null*'])
  await put(Bucket, 'k', 'n3')
  await setVersioning(Bucket, 'Enabled')
  const b = await put(Bucket, 'k', 'b')
  expect(await shown(Bucket)).toEqual([`k:${b}*`, 'k:null', `k:${a}`])
  expect(await remove(Bucket, 'k', 'null')).toMatchObject({ VersionId: 'null' })
  expect(await shown(Bucket)).toEqual([`k:${b}*`, `k:${a}`])
})

test('versions are read, tagged and described by their ids', async () => {
  const Bucket = await newBucket('Enabled')
  const a = await put(Bucket, 'k', 'a')
  const b = await put(Bucket, 'k', 'bb')
  const TagSet = [{ Key: 'of', Value: 'a' }]
  expect(await fixture.s3.send(new PutObjectTaggingCommand({ Bucket, Key: 'k', VersionId: a, Tagging: { TagSet } }))).toMatchObject({
    VersionId: a,
  })
  expect((await fixture.s3.send(new GetObjectTaggingCommand({ Bucket, Key: 'k', VersionId: a }))).TagSet).toEqual(TagSet)
  expect(await fixture.s3.send(new GetObjectTaggingCommand({ Bucket, Key: 'k' }))).toMatchObject({ TagSet: [], VersionId: b })
  const attributes = { Bucket, Key: 'k', ObjectAttributes: ['ObjectSize' as const] }
  expect(await fixture.s3.send(new GetObjectAttributesCommand(attributes))).toMatchObject({ ObjectSize: 2, VersionId: b })
  expect(await fixture.s3.send(new GetObjectAttributesCommand({ ...attributes, VersionId: a }))).toMatchObject({ ObjectSize: 1 })
  const gone = `1${'0'.repeat(37)}`
  expect(await refusal(text(Bucket, 'k', gone))).toEqual({ name: 'NoSuchVersion', status: 404 })
  expect(await refusal(text(Bucket, 'k', 'nonsense'))).toEqual({ name: 'InvalidArgument', status: 400 })
  expect((await remove(Bucket, 'k', gone)).$metadata.httpStatusCode).toBe(204)
})

test('several versions are deleted in one request', async () => {
  const Bucket = await newBucket('Enabled')
  const a = await put(Bucket, 'k', 'a')
  const b = await put(Bucket, 'k', 'b')
  const Objects = [{ Key: 'k', VersionId: a }, { Key: 'other' }, { Key: 'k', VersionId: 'nope' }]
  const { Deleted, Errors } = await fixture.s3.send(new DeleteObjectsCommand({ Bucket, Delete: { Objects } }))
  expect(Deleted).toMatchObject([
    { Key: 'k', VersionId: a },
    { Key: 'other', DeleteMarker: true },
  ])
  expect(Deleted?.[1]?.DeleteMarkerVersionId).toMatch(/^[0-9a-f]{38}$/)
  expect(Errors).toMatchObject([{ Key: 'k', Code: 'NoSuchVersion' }])
  expect(await shown(Bucket, { Prefix: 'k' })).toEqual([`k:${b}*`])
})

test('conditions look at the newest version, and a delete marker counts as nothing', async () => {
  const Bucket = await newBucket('Enabled')
  const write = (conditions: { IfMatch?: string; IfNoneMatch?: string }) =>
    fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'k', Body: 'x', ...conditions }))
  await write({ IfNoneMatch: '*' })
  expect(await refusal(write({ IfNoneMatch: '*' }))).toEqual({ name: 'PreconditionFailed', status: 412 })
  const { ETag } = await write({ IfMatch: `"${'9dd4e461268c8034f5c8564e155c67a6'}"` })
  expect(await refusal(write({ IfMatch: '"other"' }))).toEqual({ name: 'PreconditionFailed', status: 412 })
  await remove(Bucket, 'k')
  expect(await refusal(write({ IfMatch: ETag as string }))).toEqual({ name: 'NoSuchKey', status: 404 })
  await write({ IfNoneMatch: '*' })
  expect((await list(Bucket)).Versions).toHaveLength(3)
  const raced = await Promise.allSettled(Array.from({ length: 8 }, () => put(Bucket, 'race', 'x')))
  expect(raced.every(({ status }) => status === 'fulfilled')).toBe(true)
  const once = await Promise.allSettled(
    Array.from({ length: 8 }, () => fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'once', Body: 'x', IfNoneMatch: '*' }))),
  )
  expect(once.filter(({ status }) => status === 'fulfilled')).toHaveLength(1)
  expect((await list(Bucket, { Prefix: 'once' })).Versions).toHaveLength(1)
})

test('an upload in parts becomes a version, and so does a copy of one in parts', async () => {
  const Bucket = await newBucket('Enabled')
  const first = await put(Bucket, 'k', 'a')
  const upload = async (Key: string, part: (UploadId: string) => Promise<string | undefined>) => {
    const { UploadId } = await fixture.s3.send(new CreateMultipartUploadCommand({ Bucket, Key }))
    const MultipartUpload = { Parts: [{ PartNumber: 1, ETag: await part(UploadId as string) }] }
    const complete = () => fixture.s3.send(new CompleteMultipartUploadCommand({ Bucket, Key, UploadId, MultipartUpload }))
    const { VersionId } = await complete()
    await put(Bucket, Key, 'newer')
    // The client that has not heard tries again.
    expect((await complete()).VersionId).toBe(VersionId)
    return VersionId
  }
  const b = await upload(
    'k',
    async (UploadId) => (await fixture.s3.send(new UploadPartCommand({ Bucket, Key: 'k', UploadId, PartNumber: 1, Body: 'parts' }))).ETag,
  )
  expect(await text(Bucket, 'k', b)).toBe('parts')
  expect(await text(Bucket, 'k', first)).toBe('a')
  const c = await upload('copy', async (UploadId) => {
    const CopySource = `${Bucket}/k?versionId=${b}`
    const copy = await fixture.s3.send(new UploadPartCopyCommand({ Bucket, Key: 'copy', UploadId, PartNumber: 1, CopySource }))
    expect(copy.CopySourceVersionId).toBe(b)
    return copy.CopyPartResult?.ETag
  })
  expect(await text(Bucket, 'copy', c)).toBe('parts')
})

test('pages of versions put together are the whole list, whatever their size', async () => {
  const Bucket = await newBucket()
  await put(Bucket, 'a/1', 'null')
  await put(Bucket, 'b', 'null')
  await setVersioning(Bucket, 'Enabled')
  for (const key of ['a/1', 'a/2', 'b', 'c/x', 'd é+']) for (let n = 0; n < 4; n++) await put(Bucket, key, `${n}`)
  await remove(Bucket, 'b')
  await remove(Bucket, 'a/2')
  const order = ({ Versions = [], DeleteMarkers = [] }: Awaited<ReturnType<typeof list>>): string[] =>
    [...Versions, ...DeleteMarkers].map((one) => `${one.Key} ${one.VersionId} ${one.IsLatest}`)
  for (const more of [{}, { Prefix: 'a/' }, { Delimiter: '/' }, { Prefix: 'a', Delimiter: '/' }, { EncodingType: 'url' as const }]) {
    const whole = await list(Bucket, more)
    expect(whole.IsTruncated).toBe(false)
    const count = order(whole).length + (whole.CommonPrefixes?.length ?? 0)
    for (const MaxKeys of [1, 2, 3, 7, count]) {
      const found: string[] = []
      const prefixes: (string | undefined)[] = []
      let marker: Partial<ListObjectVersionsCommandInput> = {}
      for (let pages = 0; ; pages++) {
        expect(pages).toBeLessThanOrEqual(count)
        const page = await list(Bucket, { ...more, ...marker, MaxKeys })
        const size = order(page).length + (page.CommonPrefixes?.length ?? 0)
        expect(size).toBeLessThanOrEqual(MaxKeys)
        found.push(...order(page))
        prefixes.push(...(page.CommonPrefixes ?? []).map(({ Prefix }) => Prefix))
        if (!page.IsTruncated) break
        expect(size).toBe(MaxKeys)
        const KeyMarker = more.EncodingType ? decodeURIComponent(page.NextKeyMarker as string) : page.NextKeyMarker
        marker = { KeyMarker, VersionIdMarker: page.NextVersionIdMarker }
      }
      expect(found.toSorted()).toEqual(order(whole).toSorted())
      expect(prefixes).toEqual((whole.CommonPrefixes ?? []).map(({ Prefix }) => Prefix))
    }
  }
  expect(await refusal(list(Bucket, { VersionIdMarker: 'null' }))).toEqual({ name: 'InvalidArgument', status: 400 })
})

test('a bucket is emptied page by page, and removed when no version is left', async () => {
  const Bucket = await newBucket()
  for (const key of ['a', 'b', 'c']) await put(Bucket, key, 'null')
  await setVersioning(Bucket, 'Enabled')
  for (const key of ['a', 'b']) for (let n = 0; n < 3; n++) await put(Bucket, key, `${n}`)
  await remove(Bucket, 'c')
  expect((await fixture.s3.send(new ListObjectsV2Command({ Bucket }))).KeyCount).toBe(2)
  let marker: Partial<ListObjectVersionsCommandInput> = {}
  for (;;) {
    expect(await refusal(fixture.s3.send(new DeleteBucketCommand({ Bucket })))).toEqual({ name: 'BucketNotEmpty', status: 409 })
    const page = await list(Bucket, { ...marker, MaxKeys: 2 })
    const Objects = [...(page.Versions ?? []), ...(page.DeleteMarkers ?? [])].map(({ Key, VersionId }) => ({ Key, VersionId }))
    await fixture.s3.send(new DeleteObjectsCommand({ Bucket, Delete: { Objects } }))
    if (!page.IsTruncated) break
    marker = { KeyMarker: page.NextKeyMarker, VersionIdMarker: page.NextVersionIdMarker }
  }
  expect(await shown(Bucket)).toEqual([])
  await fixture.s3.send(new DeleteBucketCommand({ Bucket }))
})
