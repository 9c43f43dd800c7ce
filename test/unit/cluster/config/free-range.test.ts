// The range from which free ports are drawn.
import { expect, test } from 'vitest'
import { freePorts, freeRange } from '../../../../cluster/config/ports.ts'

test('free ports are in the range that the environment specifies', async () => {
  const [first, last] = freeRange()
  expect(`${first}-${last}`).toBe(process.env['SEPIOLA_FREE_PORTS'])
  expect((await freePorts('127.0.0.1', 30)).filter((port) => port < first || port > last)).toEqual([])
})

test.each(['20000', '3-2', '0-10', '1-65536', 'a-b'])('%s is no range', (text) => {
  expect(() => freeRange(text)).toThrow(/SEPIOLA_FREE_PORTS must be a range/)
})
