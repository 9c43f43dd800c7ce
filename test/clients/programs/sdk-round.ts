// Uses AWS's SDK for JavaScript with its default settings on a new bucket, named as the argument. Endpoint and keys come from the environment.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { createReadStream, writeFileSync } from 'node:fs'
import * as sdk from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { createPresignedPost } from '@aws-sdk/s3-presigned-post'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'

const Bucket = process.argv[2] as string
const client = new sdk.S3({ forcePathStyle: true })
const waiter = { client, maxWaitTime: 60 }

const read = async (Key: string): Promise<Buffer> =>
  Buffer.from((await (await client.getObject({ Bucket, Key })).Body?.transformToByteArray()) ?? [])

async function streams(): Promise<void> {
  for (const size of [0, 70_000, 6 << 20]) {
    const data = randomBytes(size)
    writeFileSync('upload.bin', data)
    await client.putObject({ Bucket, Key: 'file', Body: createReadStream('upload.bin') })
    await new Upload({ client, params: { Bucket, Key: 'of unknown length', Body: new Blob([data]).stream() } }).done()
    for (const Key of ['file', 'of unknown length']) {
      await sdk.waitUntilObjectExists(waiter, { Bucket, Key })
      assert.ok(data.equals(await read(Key)), `${Key}, ${size} bytes`)
    }
  }
}

async function paginators(): Promise<void> {
  const paging = { client, pageSize: 2 }
  const keys = ['page/a b', 'page/a+b', 'page/é']
  const upload = { Bucket, Key: 'parts', UploadId: (await client.createMultipartUpload({ Bucket, Key: 'parts' })).UploadId }
  const parts = async (): Promise<unknown[]> => {
    const pages = await Array.fromAsync(sdk.paginateListParts(paging, { ...upload }))
    return pages.flatMap(({ Parts = [] }) => Parts.map(({ PartNumber }) => PartNumber))
  }
  assert.deepEqual(await parts(), [])
  for (const [i, Key] of keys.entries()) {
    await client.putObject({ Bucket, Key, Body: Key })
    await client.uploadPart({ ...upload, PartNumber: i + 1, Body: Key })
  }
  const buckets = await Array.fromAsync(sdk.paginateListBuckets({ client, pageSize: 1 }, {}), (page) => page.Buckets?.[0]?.Name)
  assert.ok(buckets.includes(Bucket))
  const objects = sdk.paginateListObjectsV2(paging, { Bucket, Prefix: 'page/' })
  assert.deepEqual(await Array.fromAsync(objects, (page) => page.Contents?.map(({ Key }) => Key)), [keys.slice(0, 2), keys.slice(2)])
  assert.deepEqual(await parts(), [1, 2, 3])
}

async function presigned(): Promise<void> {
  const target = { Bucket, Key: 'signed/a b+é' }
  const put = await getSignedUrl(client, new sdk.PutObjectCommand({ ...target, Metadata: { colour: 'green' } }))
  assert.equal((await fetch(put, { method: 'PUT', body: 'put' })).status, 200)
  const got = await fetch(await getSignedUrl(client, new sdk.GetObjectCommand(target)))
  assert.deepEqual([await got.text(), got.headers.get('x-amz-meta-colour')], ['put', 'green'])
  const { url, fields } = await createPresignedPost(client, target)
  const form = new FormData()
  for (const [name, value] of Object.entries({ ...fields, file: new Blob(['posted']) })) form.append(name, value)
  assert.equal((await fetch(url, { method: 'POST', body: form })).status, 204)
  assert.equal(String(await read(target.Key)), 'posted')
}

await client.createBucket({ Bucket })
await sdk.waitUntilBucketExists(waiter, { Bucket })
await streams()
await paginators()
await presigned()
const { Contents = [] } = await client.listObjectsV2({ Bucket })
await client.deleteObjects({ Bucket, Delete: { Objects: Contents.map(({ Key }) => ({ Key })) } })
await sdk.waitUntilObjectNotExists(waiter, { Bucket, Key: 'file' })
await client.deleteBucket({ Bucket })
await sdk.waitUntilBucketNotExists(waiter, { Bucket })
console.log('done')
