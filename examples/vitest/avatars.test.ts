// A cluster for this file. What a test changes is undone after it.
import { useCluster } from 'sepiola/vitest'
import { beforeAll, expect, test, vi } from 'vitest'
import { Avatars } from './avatars.ts'

const cluster = await useCluster({ buckets: ['avatars'] })
const avatars = new Avatars()
beforeAll(() => avatars.save('ada', 'a picture'))

test('an avatar is saved while an OSD is down', async () => {
  await cluster.kill('osd.1')
  await avatars.save('bob', 'another')
  expect(await avatars.users()).toEqual(['ada', 'bob'])
})

test('the next test has what beforeAll made, and every daemon', async () => {
  expect(await avatars.users()).toEqual(['ada'])
  expect((await cluster.status()).health.status).toBe('HEALTH_OK')
})

test('a link ends after an hour', async ({ onTestFinished }) => {
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const link = await avatars.link('ada')
  expect((await fetch(link)).status).toBe(200)
  vi.advanceTimersByTime(61 * 60_000)
  expect((await fetch(link)).status).toBe(403)
})
