// Lifecycle rules delete exactly the versions that are due.

import {
  type BucketLifecycleConfiguration,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteBucketLifecycleCommand,
  GetBucketLifecycleConfigurationCommand,
  HeadObjectCommand,
  type LifecycleRule,
  ListMultipartUploadsCommand,
  ListObjectVersionsCommand,
  PutBucketLifecycleConfigurationCommand,
  PutBucketVersioningCommand,
  PutObjectCommand,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { parseXml } from '../../../../src/rgw/http/xml/mod.ts'
import { lifecycleProcess } from '../../../../src/rgw/mod.ts'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { allVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { LIFECYCLE_DOCUMENT, rulesOf } from '../../../../src/rgw/workers/lifecycle/rules.ts'
import { put, type Scene, scene, uploadOf } from '../crashes.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { tester } from '../owners/tester.ts'

const DAY_MS = 86_400_000
const START = Date.UTC(2030, 0, 1, 12)

/** A bucket with rules, in XML. */
async function withRules(rules: string, versioning?: 'Enabled' | 'Suspended'): Promise<Scene> {
  const at = await scene(undefined, START)
  if (versioning) await at.store.buckets.setVersioning('b', versioning)
  const document = Buffer.from(`<LifecycleConfiguration>${rules}</LifecycleConfiguration>`)
  rulesOf(parseXml(document, LIFECYCLE_DOCUMENT))
  at.bucket = await at.store.buckets.update('b', (bucket) => withSetting(bucket, 'lifecycle', document))
  return at
}
const rule = (filter: string, actions: string): string => `<Rule><Status>Enabled</Status><Filter>${filter}</Filter>${actions}</Rule>`
const days = (n: number): string => `<Expiration><Days>${n}</Days></Expiration>`
const write = (at: Scene, key: string, size = 1, tags: { name: string; value: string }[] = []) =>
  at.store.objects.put(at.bucket, key, uploadOf(Buffer.alloc(size)), { ...put, metadata: { tags } })
async function keys({ store, bucket }: Scene): Promise<string[]> {
  const found: string[] = []
  for await (const { key, marker } of allVersions(store.context, store.index, bucket)) found.push(`${marker ? '-' : ''}${key}`)
  return found
}
const run = (at: Scene, day: number) => at.store.lifecycle.process(at.bucket, START + day * DAY_MS)

test('objects expire at the midnight after their days, by prefix, size and tag', async () => {
  const old = { name: 'keep', value: 'no' }
  const at = await withRules(
    rule('<Prefix>logs/</Prefix>', days(1)) +
      rule(
        '<And><Prefix>big/</Prefix><ObjectSizeGreaterThan>10</ObjectSizeGreaterThan><ObjectSizeLessThan>20</ObjectSizeLessThan></And>',
        days(1),
      ) +
      rule('<Tag><Key>keep</Key><Value>no</Value></Tag>', days(1)),
  )
  for (const key of ['logs/a', 'logs/b', 'other']) await write(at, key)
  for (const size of [10, 11, 19, 20]) await write(at, `big/${size}`, size)
  await write(at, 'tagged', 1, [old])
  await write(at, 'tagged otherwise', 1, [{ ...old, value: 'yes' }])
  expect(await run(at, 1.49)).toMatchObject({ objects: 0 })
  expect(await run(at, 1.5)).toMatchObject({ objects: 5 })
  expect(await keys(at)).toEqual(['big/10', 'big/20', 'other', 'tagged otherwise'])
  await at.store.stop()
})

test('old versions go after their days, but for the newest of them, and a delete marker when it is alone', async () => {
  const old =
    '<NoncurrentVersionExpiration><NoncurrentDays>2</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions></NoncurrentVersionExpiration>'
  const alone = '<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>'
  const at = await withRules(rule('<Prefix>k</Prefix>', old) + rule('<Prefix/>', alone), 'Enabled')
  for (let n = 0; n < 4; n++) {
    await write(at, 'k')
    at.now += DAY_MS
  }
  await at.store.objects.remove(at.bucket, 'gone')
  await at.store.objects.remove(at.bucket, 'k')
  // Superseded on days 1, 2, 3 and 4. The newest of the due versions is kept.
  expect(await run(at, 4.5)).toEqual({ objects: 0, versions: 2, markers: 1, uploads: 0, moved: 0 })
  expect(await keys(at)).toEqual(['-k', 'k', 'k'])
  expect(await run(at, 100)).toMatchObject({ versions: 1, markers: 0 })
  expect(await keys(at)).toEqual(['-k', 'k'])
  await at.store.stop()
})

test('what is current becomes a delete marker where versions are kept, and what is locked stays', async () => {
  const old = '<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>'
  const at = await withRules(rule('<Prefix/>', days(1) + old), 'Enabled')
  await write(at, 'a')
  await write(at, 'held')
  await at.store.versions.amend(at.bucket, 'held', (await at.store.objects.open(at.bucket, 'held', undefined)).versionId ?? '', (version) =>
    Object.assign(version, { lock: { legalHold: true } }),
  )
  at.now += 2 * DAY_MS
  expect(await run(at, 2)).toMatchObject({ objects: 2, versions: 0 })
  expect(await keys(at)).toEqual(['-a', 'a', '-held', 'held'])
  expect(await run(at, 4)).toMatchObject({ objects: 0, versions: 1 })
  expect(await run(at, 4)).toMatchObject({ markers: 1 })
  expect(await keys(at)).toEqual(['-held', 'held'])
  await at.store.stop()
})

test('an object that is written while the rules are carried out stays', async () => {
  const at = await withRules(rule('<Prefix/>', days(1)))
  await write(at, 'k')
  at.now += 3 * DAY_MS
  let written: Promise<unknown> | undefined
  // Just before the collector of the rules looks at the head that it is about to remove.
  at.rados.fault = ({ oid, kind }) => {
    if (!written && kind === 'read' && oid.endsWith('_k')) written = write(at, 'k', 5)
    return undefined
  }
  at.rados.delay = async ({ oid, kind }) => {
    if (written && kind === 'write' && oid.endsWith('_k')) await new Promise((resolve) => setTimeout(resolve, 5))
  }
  await run(at, 3)
  await written
  at.rados.fault = at.rados.delay = undefined
  expect((await at.store.objects.open(at.bucket, 'k', undefined)).head.size).toBe(5)
  await at.store.stop()
})

/** Does something when a run has listed all, and is about to begin its first change. */
function beforeFirstChange(at: Scene, act: (other: Scene) => Promise<unknown>): void {
  at.rados.delay = async ({ kind }) => {
    if (kind !== 'write') return
    at.rados.delay = undefined
    const other = await scene(at.rados, at.now + 1)
    await act(other)
    await other.store.stop()
  }
}
const oldAfterADay = rule('', '<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration>')

test('a null version that is written while the one before it expires stays', async () => {
  const at = await withRules(oldAfterADay)
  await write(at, 'k')
  at.bucket = await at.store.buckets.setVersioning('b', 'Enabled')
  await write(at, 'k')
  at.bucket = await at.store.buckets.setVersioning('b', 'Suspended')
  await at.store.index.flush()
  beforeFirstChange(at, (other) => write(other, 'k', 5))
  expect(await run(at, 3)).toMatchObject({ versions: 0 })
  expect((await at.store.objects.open(at.bucket, 'k', undefined)).head.size).toBe(5)
  await at.store.stop()
})

test('an old version that is brought back while it expires stays', async () => {
  const at = await withRules(oldAfterADay, 'Enabled')
  await write(at, 'k')
  const { versionId } = await at.store.objects.remove(at.bucket, 'k')
  await at.store.index.flush()
  beforeFirstChange(at, ({ store, bucket }) => store.objects.remove(bucket, 'k', undefined, { versionId }))
  expect(await run(at, 3)).toMatchObject({ versions: 0 })
  expect(await keys(at)).toEqual(['k'])
  await at.store.stop()
})

test('a day is the work of one gateway, and lasts as long as it is told to', async () => {
  const limits = { completeLingerMs: 5 }
  const first = await startFixture({ limits, options: { rgw_lc_debug_interval: 1 } })
  const second = await startFixture({ limits, rados: first.rados, options: { rgw_lc_debug_interval: 1 } })
  const Bucket = 'short-days'
  await first.s3.send(new CreateBucketCommand({ Bucket }))
  await first.s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status: 'Enabled' } }))
  const Rules: LifecycleRule[] = [{ Status: 'Enabled', Filter: { Prefix: '' }, Expiration: { Days: 1 } }]
  await first.s3.send(new PutBucketLifecycleConfigurationCommand({ Bucket, LifecycleConfiguration: { Rules } }))
  for (const Key of ['a', 'b']) await first.s3.send(new PutObjectCommand({ Bucket, Key, Body: 'x' }))
  const markers = async () => (await first.s3.send(new ListObjectVersionsCommand({ Bucket }))).DeleteMarkers ?? []
  await expect.poll(markers, { timeout: 20_000 }).toHaveLength(2)
  await Promise.all([first.stop(), second.stop()])
})

let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
})
afterAll(() => fixture.stop())

test('a configuration is kept, responses report the expiration, and unfinished uploads are aborted', async () => {
  const Bucket = 'lifecycle'
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
  const set = (LifecycleConfiguration: BucketLifecycleConfiguration) =>
    fixture.s3.send(new PutBucketLifecycleConfigurationCommand({ Bucket, LifecycleConfiguration }))
  const get = async () => (await fixture.s3.send(new GetBucketLifecycleConfigurationCommand({ Bucket }))).Rules
  expect(await refusal(get())).toEqual({ name: 'NoSuchLifecycleConfiguration', status: 404 })
  const Rules: LifecycleRule[] = [
    { ID: 'soon', Status: 'Enabled', Filter: { Prefix: 'tmp/' }, Expiration: { Days: 3 } },
    { Status: 'Enabled', Filter: { Prefix: '' }, AbortIncompleteMultipartUpload: { DaysAfterInitiation: 1 } },
  ]
  await set({ Rules })
  const kept = (await get()) ?? []
  expect(kept).toMatchObject(Rules)
  expect(kept[1]?.ID).toMatch(/./)
  const { Expiration } = await fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'tmp/a', Body: 'x' }))
  expect(Expiration).toMatch(/^expiry-date="\w{3}, \d\d \w{3} \d{4} 00:00:00 GMT", rule-id="soon"$/)
  expect((await fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'tmp/a' }))).Expiration).toBe(Expiration)
  expect((await fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'a', Body: 'x' }))).Expiration).toBeUndefined()
  expect((await fixture.s3.send(new CreateMultipartUploadCommand({ Bucket, Key: 'a' }))).AbortRuleId).toBe(kept[1]?.ID)
  const at = new Date(Date.now() + 10 * DAY_MS).toISOString().slice(0, 10)
  expect(await lifecycleProcess(fixture.rgw.store, undefined, at)).toEqual([
    { bucket: tester.stored(Bucket), objects: 1, versions: 0, markers: 0, uploads: 1, moved: 0 },
  ])
  expect((await fixture.s3.send(new ListMultipartUploadsCommand({ Bucket }))).Uploads).toBeUndefined()
  await expect(lifecycleProcess(fixture.rgw.store, tester.stored(Bucket), 'soon')).rejects.toMatchObject({ code: 'EINVAL' })

  const wrong: [LifecycleRule[], string][] = [
    [[{ Status: 'Enabled', Filter: { Prefix: '' }, Expiration: { Days: 0 } }], 'InvalidArgument'],
    [[{ Status: 'Enabled', Filter: { Prefix: '' }, Expiration: { Days: 1, ExpiredObjectDeleteMarker: true } }], 'MalformedXML'],
    [[{ Status: 'Enabled', Filter: { Prefix: '' } }], 'InvalidRequest'],
    [[{ Status: 'Enabled', Filter: { Prefix: '' }, Expiration: { Date: new Date(1e12 + 1) } }], 'InvalidArgument'],
    [[{ Status: 'Enabled', Filter: { Prefix: '' }, Transitions: [{ Days: 1, StorageClass: 'WARM' as never }] }], 'InvalidStorageClass'],
    [[kept[0], kept[0]] as LifecycleRule[], 'InvalidArgument'],
  ]
  for (const [rules, name] of wrong) expect((await refusal(set({ Rules: rules }))).name).toBe(name)
  expect(await get()).toEqual(kept)
  await fixture.s3.send(new DeleteBucketLifecycleCommand({ Bucket }))
  expect((await refusal(get())).name).toBe('NoSuchLifecycleConfiguration')
})
