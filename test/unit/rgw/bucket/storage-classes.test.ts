// Storage classes: data is stored in the pool of its class, and a transition preserves the object's identity.
import { randomBytes } from 'node:crypto'
import type { LifecycleRule, StorageClass } from '@aws-sdk/client-s3'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { whereIsS3Object } from '../../../../src/rgw/mod.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import type { MemoryRados } from '../../../support/memory-ioctx.ts'
import { commandLine } from '../command-line.ts'
import { atEveryWrite, HOUR, options, put, readWhole, type Scene, STRIPE, scene, uploadOf } from '../crashes.ts'
import { type Fixture, holdBefore, refusal, startFixture } from '../harness.ts'

const DAY_MS = 24 * HOUR
const Bucket = 'classes'
const RARE = 'default.rgw.standard_ia.data'
const allStripes = (rados: MemoryRados): string[] =>
  [...rados.pools.keys()]
    .flatMap((pool) =>
      rados
        .names(pool)
        .filter((name) => name.includes('__shadow_'))
        .map((name) => pool + name),
    )
    .sort()

describe('by S3', () => {
  let fixture: Fixture
  let heard: string[]
  beforeEach(async () => {
    heard = []
    fixture = await startFixture({ options, rgw: { onEvent: ({ eventName }) => void heard.push(eventName) } })
    await fixture.s3.createBucket({ Bucket })
  })
  afterEach(() => fixture.stop())

  const read = async (Key: string, more = {}): Promise<Buffer> =>
    Buffer.from((await (await fixture.s3.getObject({ Bucket, Key, ...more })).Body?.transformToByteArray()) ?? [])
  const poolsOf = async (key: string): Promise<string[]> => [
    ...new Set((await whereIsS3Object(fixture.rgw.store, Bucket, key)).extents.map(({ pool }) => pool)),
  ]
  const listed = async () => (await fixture.s3.listObjectVersions({ Bucket })).Versions?.map((version) => version.StorageClass)
  const setRule = (rule: Partial<LifecycleRule>, more = {}) =>
    fixture.s3.putBucketLifecycleConfiguration({
      Bucket,
      LifecycleConfiguration: { Rules: [{ Status: 'Enabled', Filter: {}, ...rule }] },
      ...more,
    })
  const onDay = async (days: number) =>
    fixture.rgw.store.lifecycle.process(await fixture.rgw.store.buckets.get(Bucket), Date.now() + days * DAY_MS)
  async function inParts(Key: string, parts: readonly Buffer[], more: object): Promise<void> {
    const { s3 } = fixture
    const { UploadId } = await s3.createMultipartUpload({ Bucket, Key, ...more })
    const Parts = await Promise.all(
      parts.map(async (Body, n) => ({
        PartNumber: n + 1,
        ETag: (await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: n + 1, Body })).ETag,
      })),
    )
    await s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts } })
  }

  test('uploads, parts and copies go to the pool of the class that they name, and a copy that names none is STANDARD', async () => {
    const { s3 } = fixture
    const Body = randomBytes(STRIPE + 1)
    await s3.putObject({ Bucket, Key: 'a', Body, StorageClass: 'STANDARD_IA' })
    await inParts('b', [Body], { StorageClass: 'STANDARD_IA' })
    await s3.copyObject({ Bucket, Key: 'c', CopySource: `${Bucket}/a` })
    expect(await listed()).toEqual(['STANDARD_IA', 'STANDARD_IA', 'STANDARD'])
    await s3.copyObject({ Bucket, Key: 'c', CopySource: `${Bucket}/c`, StorageClass: 'STANDARD_IA' })
    for (const Key of ['a', 'b', 'c']) {
      expect(await poolsOf(Key)).toEqual([RARE])
      expect((await s3.headObject({ Bucket, Key })).StorageClass).toBe('STANDARD_IA')
      expect((await read(Key)).equals(Body)).toBe(true)
      await s3.deleteObject({ Bucket, Key })
    }
    await fixture.rgw.store.gc.process(Date.now() + DAY_MS)
    expect(allStripes(fixture.rados)).toEqual([])
  })

  test('a class of your own has the pool that it is given, and its objects outlive it', async () => {
    const write = () => fixture.s3.putObject({ Bucket, Key: 'a', Body: 'x', StorageClass: 'COLD' as StorageClass })
    expect((await refusal(write())).name).toBe('InvalidStorageClass')
    const admin = commandLine(fixture.rados)
    await admin.run('zonegroup placement add --rgw-zonegroup default --placement-id default-placement --storage-class COLD')
    await expect(admin.run('zone placement add --storage-class COLD --data-pool default.rgw.meta')).rejects.toThrow(
      "the gateway's metadata",
    )
    const zone = await admin.run('zone placement add --storage-class COLD --data-pool cold')
    expect(zone.placement_pools[0].val.storage_classes.COLD).toEqual({ data_pool: 'cold' })
    await write()
    await admin.run('zone placement rm --storage-class COLD')
    expect([await poolsOf('a'), String(await read('a'))]).toEqual([['cold'], 'x'])
  })

  test.each([false, true])('rules move objects that stay what they were, encrypted parts too; with versions: %s', async (versions) => {
    const { s3 } = fixture
    if (versions) await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    const [first, second] = [randomBytes(5 << 20), randomBytes(STRIPE + 7)]
    await inParts('parts', [first, second], { ServerSideEncryption: 'AES256' })
    await s3.putObject({ Bucket, Key: 'whole', Body: second, ServerSideEncryption: 'AES256' })
    await s3.putObject({ Bucket, Key: 'empty', Body: new Uint8Array(0) })
    const { ETag, LastModified, VersionId } = await s3.headObject({ Bucket, Key: 'parts' })
    await setRule({
      Transitions: [
        { Days: 60, StorageClass: 'GLACIER_IR' },
        { Days: 30, StorageClass: 'STANDARD_IA' },
      ],
    })
    expect([(await onDay(29)).moved, (await onDay(31)).moved, (await onDay(32)).moved]).toEqual([0, 3, 0])
    expect(await poolsOf('whole')).toEqual([RARE])
    expect([(await onDay(61)).moved, (await onDay(31)).moved]).toEqual([3, 0])
    await fixture.rgw.store.gc.process(Date.now() + DAY_MS)
    expect(allStripes(fixture.rados).filter((name) => !name.includes('glacier_ir'))).toEqual([])
    expect(await listed()).toEqual(Array(3).fill('GLACIER_IR'))
    expect(await s3.headObject({ Bucket, Key: 'parts', VersionId })).toMatchObject({ ETag, LastModified })
    expect((await read('parts', { PartNumber: 2 })).equals(second)).toBe(true)
    expect((await read('whole', { Range: 'bytes=5-' })).equals(second.subarray(5))).toBe(true)
    await expect.poll(() => heard.filter((name) => name === 'LifecycleTransition')).toHaveLength(6)
  })

  test('old versions move except for the retained ones, and small ones stay if the client specifies that', async () => {
    const { s3 } = fixture
    await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    for (const Body of ['a', 'b', 'c']) await s3.putObject({ Bucket, Key: 'k', Body })
    const rule: Partial<LifecycleRule> = {
      NoncurrentVersionTransitions: [{ NoncurrentDays: 1, NewerNoncurrentVersions: 1, StorageClass: 'ONEZONE_IA' }],
    }
    const minimum = { TransitionDefaultMinimumObjectSize: 'all_storage_classes_128K' }
    await setRule(rule, minimum)
    expect(await s3.getBucketLifecycleConfiguration({ Bucket })).toMatchObject(minimum)
    expect((await onDay(3)).moved).toBe(0)
    await setRule(rule)
    await onDay(3)
    expect(await listed()).toEqual(['STANDARD', 'STANDARD', 'ONEZONE_IA'])
  })

  test('an archived object is read and copied only while it is restored', async () => {
    const { s3, rgw } = fixture
    await s3.putObject({ Bucket, Key: 'a', Body: 'x', StorageClass: 'GLACIER' })
    const copy = () => s3.copyObject({ Bucket, Key: 'b', CopySource: `${Bucket}/a` })
    const restore = async (Key: string) => (await s3.restoreObject({ Bucket, Key, RestoreRequest: { Days: 1 } })).$metadata.httpStatusCode
    const frozen = { name: 'InvalidObjectState', status: 403 }
    expect([await refusal(read('a')), await refusal(copy())]).toEqual([frozen, frozen])
    expect([await restore('a'), await restore('a')]).toEqual([202, 200])
    expect((await s3.headObject({ Bucket, Key: 'a' })).Restore).toMatch(/^ongoing-request="false", expiry-date=".* 00:00:00 GMT"$/)
    const { Contents } = await s3.listObjectsV2({ Bucket, OptionalObjectAttributes: ['RestoreStatus'] })
    expect(Contents?.[0]?.RestoreStatus?.IsRestoreInProgress).toBe(false)
    await copy()
    expect([String(await read('b')), await refusal(restore('b'))]).toEqual(['x', frozen])
    const bucket = await rgw.store.buckets.get(Bucket)
    await rgw.store.transitions.restore(bucket, await rgw.store.objects.open(bucket, 'a', undefined), Date.now() - 1)
    expect(await refusal(read('a'))).toEqual(frozen)
  })
})

describe.each([false, true])('a move; with versions: %s', (versions) => {
  const data = randomBytes(2 * STRIPE + 5)
  const prepare = async (at: Scene): Promise<void> => {
    if (versions) at.bucket = await at.store.buckets.setVersioning('b', 'Suspended')
    await at.store.objects.put(at.bucket, 'k', uploadOf(data), put)
  }
  const move = async ({ store, bucket }: Scene) =>
    store.transitions.move(
      bucket,
      await store.objects.open(bucket, 'k', { offset: 0, length: undefined }),
      await store.classes.placementOf('STANDARD_IA'),
    )
  const expectNoLeak = async ({ store, rados }: Scene): Promise<void> => {
    const { extents } = await whereIsS3Object(store, 'b', 'k')
    expect(allStripes(rados)).toEqual(extents.map(({ pool, oid }) => `${pool}/${oid}`).filter((name) => name.includes('__shadow_')))
  }

  test('loses nothing and leaves nothing when its gateway dies at any write, and the next one finishes it', async () => {
    const check = async ({ store, bucket }: Scene) => expect((await readWhole(store, bucket, 'k'))?.equals(data)).toBe(true)
    const writes = await atEveryWrite(prepare, move, check, async (at) => {
      await expectNoLeak(at)
      await move(at)
      expect((await allVersions(at.store.context, at.store.index, at.bucket).next()).value.entry.storageClass).toBe('STANDARD_IA')
    })
    expect(writes).toBeGreaterThan(6)
  })

  test('gives way to a writer at any step', async () => {
    const newer = randomBytes(STRIPE + 1)
    for (let n = 1, overtaken = true; overtaken; n++) {
      const at = await scene()
      await prepare(at)
      await at.store.index.flush()
      const other = await scene(at.rados)
      const { held, release } = holdBefore(at.rados, n)
      const moving = move(at).catch((error) => expect(error).toMatchObject({ code: 'OperationAborted' }))
      overtaken = await Promise.race([held.then(() => true), moving.then(() => false)])
      at.rados.delay = undefined
      await other.store.objects.put(other.bucket, 'k', uploadOf(newer), put)
      release()
      await moving
      await at.store.gc.process(at.now + DAY_MS)
      expect((await readWhole(at.store, at.bucket, 'k'))?.equals(newer)).toBe(true)
      await expectNoLeak(at)
      await Promise.all([at.store.stop(), other.store.stop()])
    }
  })
})
