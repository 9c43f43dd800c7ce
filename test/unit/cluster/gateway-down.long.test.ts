// A gateway that hangs raises RGW_DOWN, and a gateway that was stopped does not.
import { expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'

test('a paused gateway answers nothing and raises RGW_DOWN, unlike a gateway that was stopped earlier', async () => {
  await using cluster = await Cluster.start({ mons: 1, osds: 1, rgw: 2 })
  await using rados = await cluster.connect()
  const { endpoint } = cluster.s3
  const detail = async (): Promise<string> => Buffer.from((await rados.monCommand({ prefix: 'health', detail: 'detail' })).out).toString()
  await cluster.stopDaemon('rgw.b')
  await cluster.pause('rgw.a')
  const answered: number[] = []
  const requests = ['/', '/minio/health/live'].map(async (path) => answered.push((await fetch(endpoint + path)).status))
  await expect.poll(detail, { timeout: 90_000, interval: 500 }).toMatch(/RGW_DOWN: 1 gateway down\n +rgw.a on machine/)
  expect(answered).toEqual([])
  await cluster.resume('rgw.a')
  await Promise.all(requests)
  expect(answered).toEqual([200, 200])
  await expect.poll(detail, { timeout: 30_000 }).toBe('HEALTH_OK')
})
