// ListMultipartUploads after a gateway was killed while it created or ended an upload.
import { expect, onTestFinished, test } from 'vitest'
import { openTestStore, startFixture } from '../harness.ts'

test('an upload is listed if and only if it exists, after a kill at any write', async () => {
  const { s3, rados, rgw, stop } = await startFixture()
  onTestFinished(stop)
  let write = 0
  for (let isKilled = true; isKilled; ) {
    const Bucket = `bucket-${++write}`
    await s3.createBucket({ Bucket })
    const bucket = await rgw.store.buckets.get(Bucket)
    const client = rados.another()
    const { multipart } = await openTestStore(client)
    client.crashAtWrite(write, true)
    const ended = multipart.create(bucket, 'key', { metadata: {}, owner: 'tester' }).then((id) => multipart.abort(bucket, 'key', id))
    isKilled = (await Promise.allSettled([ended]))[0].status === 'rejected'
    const records = await Array.fromAsync(rgw.store.context.pools.nonEc.list())
    const { Uploads = [] } = await s3.listMultipartUploads({ Bucket })
    expect(Uploads, `write ${write}`).toHaveLength(records.filter(({ oid }) => oid.startsWith(bucket.id)).length)
  }
  expect(write).toBeGreaterThan(3)
})
