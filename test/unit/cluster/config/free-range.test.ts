// The range from which free ports are drawn.
import { expect, test, vi } from 'vitest'
import { freePorts, freeRange } from '../../../../cluster/config/ports.ts'

test('free ports are in the range that the environment specifies', async () => {
  const [first, last] = freeRange()
  expect(`${first}-${last}`).toBe(process.env['SEPIOLA_FREE_PORTS'])
  expect((await freePorts('127.0.0.1', 30)).filter((port) => port < first || port > last)).toEqual([])
})

test('a port that fetch refuses is never chosen', async ({ onTestFinished }) => {
  vi.stubEnv('SEPIOLA_FREE_PORTS', '10080-10080')
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(freePorts('127.0.0.1', 1)).rejects.toThrow('cannot find 1 free ports')
})

test.each(['20000', '3-2', '0-10', '1-65536', 'a-b'])('%s is no range', (text) => {
  expect(() => freeRange(text)).toThrow(/SEPIOLA_FREE_PORTS must be a range/)
})
