// A cluster for this file, with a file system beside S3. What a test changes is undone after it.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { S3 } from '@aws-sdk/client-s3'
import { FileSystem } from 'sepiola/cephfs'
import { useCluster } from 'sepiola/node-test'

const cluster = await useCluster({ mds: 1, buckets: ['archive'] })
const s3 = new S3(cluster.s3.client)
const fs = await FileSystem.mount(await cluster.connect())

/** The code under test: moves every note to a bucket. */
async function archive() {
  for (const name of await fs.readdir('/')) {
    await s3.putObject({ Bucket: 'archive', Key: name, Body: await fs.readFile(`/${name}`) })
    await fs.rm(`/${name}`)
  }
}
const archived = async () => (await s3.listObjectsV2({ Bucket: 'archive' })).KeyCount

test('a note stays where it is when S3 refuses it', async () => {
  await fs.writeFile('/monday', 'rain')
  await cluster.inject('rgw.a', { s3: [{ on: 'PutObject', status: 403 }] })
  await assert.rejects(archive())
  assert.deepEqual(await fs.readdir('/'), ['monday'])
})

test('archived notes expire after 30 days', async () => {
  const Rules = [{ Status: 'Enabled', Filter: {}, Expiration: { Days: 30 } }]
  await s3.putBucketLifecycleConfiguration({ Bucket: 'archive', LifecycleConfiguration: { Rules } })
  await fs.writeFile('/tuesday', 'sun')
  await archive()
  assert.equal(await archived(), 1)
  await cluster.clock.advance(31 * 86_400_000)
  assert.equal(await archived(), 0)
})
