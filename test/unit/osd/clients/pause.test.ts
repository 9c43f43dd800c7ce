// A paused cluster: clients hold back their operations, and OSDs do not serve a client that has not yet seen the flag.
import { expect, test } from 'vitest'
import { MapFlag } from '../../../../src/maps/mod.ts'
import { cleanCluster } from '../harness.ts'

test.each(['pausewr', 'pauserd'] as const)('%s holds its own kind until it is lifted', async (flag) => {
  const cluster = await cleanCluster({ seed: 3 })
  const { world, mon } = cluster
  const [knows, stale] = [cluster.client('client.knows'), cluster.client('client.stale')]
  await world.run(knows.write('a', 'old'))
  expect(await world.run(stale.read('a'))).toBe('old')
  stale.frozen = true
  const setFlags = (newFlags: number): void => mon.edit((inc) => Object.assign(inc, { newFlags }))
  setFlags(mon.map.flags | MapFlag[flag])
  await world.run(2000)
  const done: string[] = []
  const held = [
    (flag === 'pausewr' ? knows.write('a', 'new') : knows.read('a')).then(() => done.push('knows')),
    (flag === 'pausewr' ? stale.write('b', 'new') : stale.read('a')).then(() => done.push('stale')),
  ]
  const other = flag === 'pausewr' ? await world.run(knows.read('a')) : await world.run(knows.write('c', 'x'))
  expect(other).toBe(flag === 'pausewr' ? 'old' : 0)
  await world.run(10_000)
  expect(done).toEqual([])
  setFlags(mon.map.flags & ~MapFlag[flag])
  stale.frozen = false
  await world.run(Promise.all(held), 10_000)
  expect(await world.run(knows.read('a'))).toBe(flag === 'pausewr' ? 'new' : 'old')
})
