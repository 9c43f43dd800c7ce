// A nearly full cluster that refuses an upload reports an error, although the failed upload leaves it no more than nearly full.
import { CreateBucketCommand, DeleteObjectCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'

const MiB = 1 << 20
const patience = { timeout: 60_000, interval: 200 }

test('an upload that is refused under nearfull raises an error until space is freed', async () => {
  await using cluster = await Cluster.start({
    mons: 1,
    osds: 1,
    rgw: 1,
    store: 'block',
    options: { bluestore_block_size_bytes: 128 * MiB },
  })
  await using rados = await cluster.connect()
  await rados.monCommand({ prefix: 'osd set-nearfull-ratio', ratio: 0.4 })
  const s3 = new S3Client({ ...cluster.s3.client, maxAttempts: 1 })
  const put = (Key: string, mebibytes: number) =>
    s3.send(new PutObjectCommand({ Bucket: 'big', Key, Body: Buffer.alloc(mebibytes * MiB, 1) }))
  const codes = async (): Promise<string[]> =>
    Object.keys((await cluster.status()).health.checks).filter((code) => !code.startsWith('POOL'))
  const statusOf = async (route: string): Promise<number> => (await fetch(`${cluster.s3.endpoint}/minio/health/${route}`)).status
  await s3.send(new CreateBucketCommand({ Bucket: 'big' }))
  await put('first', 64)
  await expect.poll(codes, patience).toEqual(['OSD_NEARFULL'])
  expect(await statusOf('cluster')).toBe(200)

  await expect(put('second', 64)).rejects.toThrow()
  await expect.poll(codes, patience).toEqual(['OSD_NEARFULL', 'WRITES_REFUSED'])
  expect([await statusOf('cluster'), await statusOf('cluster/read'), await statusOf('ready')]).toEqual([503, 200, 200])

  await s3.send(new DeleteObjectCommand({ Bucket: 'big', Key: 'first' }))
  await expect.poll(codes, patience).toEqual([])
  expect(await statusOf('cluster')).toBe(200)
  s3.destroy()
})
