// The gateway's reads, when the pools beneath them disappear.
import { S3 } from '@aws-sdk/client-s3'
import { expect, test } from 'vitest'
import { useSite } from './site.ts'

const site = useSite({ rgw: 1, options: { rgw_obj_stripe_size_bytes: 1 << 20 } })

test('the gateway returns neither a short object nor an empty listing once its pools are gone', async () => {
  const s3 = new S3({ ...site.cluster.s3.client, maxAttempts: 1 })
  const [object, Body] = [{ Bucket: 'bucket', Key: 'key' }, Buffer.alloc(4 << 20, 7)]
  await s3.createBucket(object)
  await s3.putObject({ ...object, Body })
  const deletePool = (pattern: RegExp) => site.admin.deletePool(site.poolNamed(pattern))
  const get = () =>
    s3
      .getObject(object)
      .then((reply) => reply.Body?.transformToByteArray())
      .catch((error) => Promise.reject(Object.assign(error, { code: 'EIO' })))
  expect(await site.outcome('between its pieces', /./, get, () => deletePool(/buckets\.data$/))).toBeUndefined()
  await deletePool(/buckets\.index$/)
  await expect(s3.listObjectsV2(object)).rejects.toThrow()
})
