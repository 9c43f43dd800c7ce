// Replication through a proxy that answers wrongly. An outage is never taken for a refusal, a delivery or an absence.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import { replicationStatus, resyncBucket } from '../../../../src/rgw/service/admin/replication.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { olderVersions } from '../../../../src/rgw/storage/buckets/history.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { withSetting } from '../../../../src/rgw/storage/buckets/settings.ts'
import { afterChange } from '../../../../src/rgw/workers/replication/states.ts'
import { sweep, WrongAnswers } from '../../../support/wrong-answers.ts'
import { addTarget, type Site, startSites } from './harness.ts'

const KEY = 'key'
/** A lasting fault ends after this many wrong answers. */
const HITS_MAX = 4

const wrong = new WrongAnswers()
let sites: [Site, Site]
let proxy: Awaited<ReturnType<WrongAnswers['proxy']>>
let [near, far] = [] as unknown as [Store, Store]
beforeAll(async () => {
  sites = await startSites()
  ;[near, far] = [sites[0].rgw.store, sites[1].rgw.store]
  proxy = await wrong.proxy(sites[1].rgw.endpoint)
  for (const type of ['sepiola', 's3']) await addTarget(sites[0], type, type, proxy.url)
})
afterAll(() => Promise.all([proxy.close(), ...sites.map((site) => site.stop())]))

let pairs = 0
async function bucketsFor(target: string): Promise<[source: Bucket, copy: Bucket]> {
  const name = `sweep-${++pairs}`
  const markers = '<DeleteMarkerReplication><Status>Enabled</Status></DeleteMarkerReplication>'
  const rule = `<Rule><Status>Enabled</Status>${markers}<Destination><Bucket>arn:aws:s3:::${target}/${name}</Bucket></Destination></Rule>`
  const document = Buffer.from(`<ReplicationConfiguration>${rule}</ReplicationConfiguration>`)
  for (const store of [near, far]) await store.buckets.create(name, 'tester', 0, '', { versioning: 'Enabled' })
  return [await near.buckets.update(name, (now) => withSetting(now, 'replication', document)), await far.buckets.get(name)]
}

/** Waits until nothing is pending, or until a lasting fault has had its effect. */
async function drain({ name }: Bucket): Promise<void> {
  const isOver = async () => wrong.hits >= HITS_MAX || (await replicationStatus(near, name)).every((row) => !row.pending && !row.scanning)
  await expect.poll(isOver, { interval: 2, timeout: 20_000 }).toBe(true)
}

const tagged = (value: string) => ({ contentType: 'text/plain', tags: [{ name: 't', value }] })
const put = async (bucket: Bucket, data: string): Promise<string> =>
  (await near.objects.put(bucket, KEY, uploadOfBytes(Buffer.from(data)), { metadata: tagged('first'), owner: 'tester' })).versionId ?? ''
const retag = (store: Store, bucket: Bucket, id?: string) =>
  store.objects.updateHead(bucket, KEY, (head) => ({ ...head, metadata: tagged('second') }), id)
const versionsOf = async (store: Store, bucket: Bucket) => (await olderVersions(store.context, bucket.id, KEY, '', 100)).versions
async function contentOf(store: Store, bucket: Bucket): Promise<string[]> {
  const describe = async (id: string): Promise<string> => {
    const { head } = await store.objects.open(bucket, KEY, undefined, undefined, id)
    return `${head.etag} ${head.metadata?.tags?.[0]?.value}`
  }
  return Promise.all((await versionsOf(store, bucket)).map(({ id, marker }) => (marker ? 'marker' : describe(id))))
}

/** Each prepares a source bucket and its copy, and returns the change whose replication is disturbed. */
const SCENARIOS: Record<string, (source: Bucket, copy: Bucket) => Promise<() => Promise<unknown>>> = {
  async 'an object'(source) {
    await put(source, 'same')
    return () => put(source, 'same')
  },
  async 'a multipart object'(source) {
    const uploadId = await near.multipart.create(source, KEY, { metadata: tagged('first'), owner: 'tester' })
    const { etag } = await near.multipart.putPart(source, KEY, uploadId, 1, uploadOfBytes(Buffer.from('part')))
    return () => near.multipart.complete(source, KEY, uploadId, [{ number: 1, etag, checksums: new Map() }], {})
  },
  async 'a change of tags'(source) {
    const id = await put(source, 'data')
    return () => retag(near, source, id).then(() => near.versions.amend(source, KEY, id, afterChange))
  },
  async 'a marker'(source) {
    await put(source, 'data')
    return () => near.objects.remove(source, KEY)
  },
  async 'the removal of a marker'(source) {
    for (const data of ['old', 'new']) await put(source, data)
    const { versionId } = await near.objects.remove(source, KEY)
    return () => near.objects.remove(source, KEY, undefined, { versionId })
  },
  async 'a resync'(source, copy) {
    await put(source, 'old')
    await near.objects.remove(source, KEY)
    await put(source, 'new')
    await drain(source)
    const [newest, , oldest] = await versionsOf(far, copy)
    await far.objects.remove(copy, KEY, undefined, { versionId: newest?.id })
    await retag(far, copy, oldest?.id)
    return () => resyncBucket(near, source.name)
  },
}

describe.each(['sepiola', 's3'])('to a target of the type %s', (target) => {
  test.for(Object.entries(SCENARIOS))(
    '%s is replicated exactly, whichever request is answered wrongly',
    async ([, scenario], { annotate }) => {
      const { runs, failures } = await sweep(wrong, {
        async prepare() {
          const [source, copy] = await bucketsFor(target)
          const change = await scenario(source, copy)
          await drain(source)
          return { source, copy, change }
        },
        act: ({ source, change }) => change().then(() => drain(source)),
        async check({ source, copy }, { error }) {
          try {
            expect(error).toBeUndefined()
            await drain(source)
            expect(await replicationStatus(near, source.name)).toMatchObject([{ failed: 0 }])
            expect(await contentOf(far, copy)).toEqual(await contentOf(near, source))
          } finally {
            // Each sweep of the gateway reads the queues of all buckets.
            await near.replication.queuesOf(source).unregister()
          }
        },
      })
      await annotate(`${runs} runs, ${failures.length} failures`)
      expect([runs > 0, failures]).toEqual([true, []])
    },
  )
})
