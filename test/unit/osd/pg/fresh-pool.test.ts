// The basic behaviour of a cluster of OSDs with a new pool.
import { expect, test } from 'vitest'
import { cleanCluster } from '../harness.ts'

test('a fresh pool becomes clean and takes writes', async () => {
  const cluster = await cleanCluster({ seed: 1, pgNum: 4 })
  const client = cluster.client()
  const { world } = cluster
  expect(await world.run(client.write('a', 'hello'))).toBe(0)
  expect(await world.run(client.read('a'))).toBe('hello')
  expect(await world.run(client.read('b'))).toBe(-2)
  expect(await cluster.differences()).toEqual([])
})
