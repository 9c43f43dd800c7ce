// Lifecycle rules in forms that AWS refuses and whose meaning is clear. release-18c0c630.json holds the documents as that release stored
// them, and the objects that its `lc process` kept.
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { lifecycleList, lifecycleProcess } from '../../../../src/rgw/service/admin/lifecycle.ts'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { sendSigned } from '../wire.ts'

const { objects, rules } = JSON.parse(readFileSync(new URL('release-18c0c630.json', import.meta.url), 'utf8')) as {
  objects: Record<string, [size: number, tags: string]>
  rules: Record<string, { stored: string; kept: string[] }>
}

let fixture: Fixture
let buckets = 0
beforeAll(async () => {
  fixture = await startFixture()
})
afterAll(() => fixture.stop())

/** Several tags are returned inside And. */
const shown = (document: string): string =>
  document.includes('<And>') ? document : document.replace(/<Filter>(.*<Tag>.*<Tag>.*)<\/Filter>/, '<Filter><And>$1</And></Filter>')

describe.each(Object.entries(rules))('a rule with %s', (_name, { stored, kept }) => {
  async function expectToRun(set: (bucket: string) => Promise<unknown>): Promise<string> {
    const { s3, rgw } = fixture
    const Bucket = `rules-${buckets++}`
    await s3.createBucket({ Bucket })
    await set(Bucket)
    const announced: string[] = []
    for (const [Key, [size, Tagging]] of Object.entries(objects))
      if ((await s3.putObject({ Bucket, Key, Body: 'x'.repeat(size), Tagging })).Expiration) announced.push(Key)
    expect(announced).toEqual(Object.keys(objects).filter((key) => !kept.includes(key)))
    expect(await lifecycleList(rgw.store)).toContainEqual({ bucket: Bucket, rules: 1 })
    await lifecycleProcess(rgw.store, Bucket)
    expect((await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key) ?? []).toEqual(kept)
    return (await sendSigned(fixture, 'GET', `/${Bucket}?lifecycle`)).body
  }

  test('runs as it was stored', async () => {
    const store = (name: string) =>
      fixture.rgw.store.buckets.update(name, (bucket) => withSetting(bucket, 'lifecycle', Buffer.from(stored)))
    expect(await expectToRun(store)).toContain(shown(stored))
  })

  test('can be set, and is returned as it was sent, with its date in ISO 8601', async () => {
    const request = { body: stored, headers: { 'content-md5': hash('md5', stored, 'base64') } }
    const returned = await expectToRun((bucket) => sendSigned(fixture, 'PUT', `/${bucket}?lifecycle`, request))
    const [date = ''] = /<Date>2020-01-01T00:00:00(Z|\+00:00)</.exec(returned) ?? []
    expect(returned).toContain(shown(stored).replace(/<Date>.*?</, date))
  })

  if (!stored.includes('<Tag>')) return
  test('selects the same objects after an SDK has read it and set it again', () =>
    expectToRun(async (Bucket) => {
      await fixture.rgw.store.buckets.update(Bucket, (bucket) => withSetting(bucket, 'lifecycle', Buffer.from(stored)))
      const { Rules } = await fixture.s3.getBucketLifecycleConfiguration({ Bucket })
      await fixture.s3.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules } })
    }))
})
