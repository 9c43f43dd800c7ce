// The S3 endpoint of a cluster of processes: configured as requested, kept across restarts, changed by a later start, and with injected
// faults.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ListBucketsCommand, PutObjectCommand, S3Client } from '@aws-sdk/client-s3'
import { expect, test } from 'vitest'
import type { ClusterOptions } from '../../cluster/mod.ts'
import { Cluster } from '../support/shipped.ts'

const bucketsOf = async (s3: S3Client): Promise<(string | undefined)[]> =>
  ((await s3.send(new ListBucketsCommand())).Buckets ?? []).map(({ Name }) => Name)

test('address, region, TLS, buckets and users outlive a restart, and change with the next', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  const start = (options: ClusterOptions): Promise<Cluster> => Cluster.start({ dir, mode: 'processes', ...options })
  const stock: ClusterOptions = { mons: 1, osds: 1, s3Host: '::1', s3Region: 'eu-west-1', s3Tls: true, buckets: ['photos'] }
  try {
    const first = await start({ ...stock, users: [{ uid: 'zoe', accessKey: 'ZOE', secretKey: 'secret' }] })
    const { s3 } = first
    try {
      expect([s3.endpoint.startsWith('https://[::1]:'), s3.region]).toEqual([true, 'eu-west-1'])
      await new S3Client({ ...s3 }).send(new PutObjectCommand({ Bucket: 'photos', Key: 'k', Body: 'x' }))
      const zoe = new S3Client({ ...s3, credentials: { accessKeyId: 'ZOE', secretAccessKey: 'secret' } })
      expect(await bucketsOf(zoe)).toEqual([])
    } finally {
      await first.stop()
    }
    const second = await start({ buckets: ['logs'] })
    try {
      const { endpoint, region, accessKeyId, caFile } = s3
      expect(second.s3).toMatchObject({ endpoint, region, accessKeyId, caFile })
      expect(await bucketsOf(new S3Client({ ...second.s3 }))).toEqual(['logs', 'photos'])
    } finally {
      await second.stop()
    }
    const third = await start({ s3Tls: false, s3Host: '127.0.0.1', s3Anonymous: true })
    try {
      expect(third.s3.endpoint).toMatch(/^http:\/\/127\.0\.0\.1:/)
      const get = async (): Promise<number> => (await fetch(`${third.s3.endpoint}/photos/k`)).status
      expect(await get()).toBe(200)
      // Options reach a gateway while it runs.
      await using rados = await third.connect()
      await rados.monCommand({ prefix: 'config set', who: 'client.rgw', name: 'rgw_max_put_size_bytes', value: '1' })
      const put = async (): Promise<number> => (await fetch(`${third.s3.endpoint}/photos/big`, { method: 'PUT', body: 'xx' })).status
      await expect.poll(put, { timeout: 30_000 }).toBe(400)
      // Errors on demand count on over a restart of the gateway.
      await third.inject('rgw.a', { s3: [{ on: 'GetObject photos/*', status: 503, times: 2 }] })
      expect(await get()).toBe(503)
      await third.kill('rgw.a')
      await third.start('rgw.a')
      expect([await get(), await get()]).toEqual([503, 200])
      await expect(third.inject('osd.0', { s3: [{ on: 'GetObject', status: 503 }] })).rejects.toThrow(/cannot inject S3 faults into osd\.0/)
    } finally {
      await third.stop()
    }
  } finally {
    rmSync(dir, { recursive: true, force: true })
  }
})
