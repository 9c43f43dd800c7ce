// Following a byte, against simulated OSDs: the table of lost copies, the stages of an operation, and the bounds of a drawn trace.
import { describe, expect, test } from 'vitest'
import { losses } from '../../../dashboard/contract/follow.ts'
import { crushTrace, placesFor } from '../../../dashboard/server/follow/crush.ts'
import { poolNamed } from '../../../dashboard/server/follow/placement.ts'
import { stagesOf } from '../../../dashboard/server/follow/stages.ts'
import { cleanCluster, codeOf, TestCluster } from '../osd/harness.ts'

const WAIT_MS = 8000

describe.each([
  { size: 3, minSize: 2, needed: 1 },
  { size: 2, minSize: 1, needed: 1 },
  { size: 2, minSize: 2, needed: 1 },
  { size: 4, minSize: 3, needed: 2 },
  { size: 3, minSize: 2, needed: 2 },
])('with size $size and min_size $minSize, of which $needed give an object,', (pool) => {
  const { size, minSize, needed } = pool
  test.each(losses(pool).slice(1))('the loss of $lost costs what the table says', async ({ lost, serves, keepsData }) => {
    const cluster = await cleanCluster({
      osds: size + lost,
      pool: { size, minSize },
      code: needed > 1 ? [needed, size - needed] : undefined,
    })
    const { world, mon } = cluster
    const client = cluster.client()
    await world.run(client.write('a', 'acknowledged'))
    const gone = cluster.acting().slice(0, lost)
    for (const osd of gone) {
      cluster.kill(osd)
      mon.markDown(osd, true)
    }
    const outcomes = await world.run(Promise.all([client.read('a', WAIT_MS), client.write('b', 'more', WAIT_MS)].map(codeOf)))
    expect(outcomes).toEqual(serves ? ['ok', 'ok'] : ['ETIMEDOUT', 'ETIMEDOUT'])

    for (const osd of gone) mon.markOut(osd)
    expect(await world.run(client.read('a', WAIT_MS).catch(() => 'lost'))).toBe(keepsData ? 'acknowledged' : 'lost')
  })
})

test('the stages of a write are of that write alone, and end with the last commit', async () => {
  const cluster = await cleanCluster()
  const [client, other] = [cluster.client(), cluster.client('client.other')]
  const osds = cluster.acting()
  for (const osd of osds) cluster.osd(osd).stopwatch.start('a', client.objecter.incarnation)
  await cluster.world.run(Promise.all([other.read('a'), client.read('b')]))
  const began = client.env.clock.monotonic()
  await cluster.world.run(client.write('a', 'timed'))
  const totalMs = client.env.clock.monotonic() - began
  await cluster.world.run(client.write('a', 'later'))

  const stages = stagesOf(totalMs, new Map(osds.map((osd) => [osd, cluster.osd(osd).stopwatch.stop()])))
  const lanes = [undefined, ...osds].map((osd) => stages.flatMap((stage) => (stage.osd === osd ? [stage.what] : [])).join(' '))
  expect(lanes).toEqual(['request reply', 'queue prepare commit', 'forward commit ack', 'forward commit ack'])
  const ends = stages.map(({ fromMs, ms }) => fromMs + ms)
  expect(ends.pop()).toBeCloseTo(totalMs)
  expect(Math.max(...ends)).toBeCloseTo(stages.at(-1)?.fromMs as number)
})

describe('a drawn trace', () => {
  async function traced(osds: number) {
    const { mon, world } = new TestCluster(1, osds)
    mon.createPool()
    for (let osd = 0; osd < osds; osd++) mon.markIn(osd)
    await world.run(() => mon.map.pools.size > 0)
    const pool = poolNamed(mon.map, 'data')
    return { ...crushTrace(mon.map, pool, 0), places: placesFor(mon.map, pool) }
  }
  test('shows a few children of a wide bucket, with every winner', async () => {
    const {
      roots: [root],
      descents,
    } = await traced(100)
    expect(root?.more).toBe(94)
    expect(root?.children.map(({ id }) => id)).toEqual(expect.arrayContaining(descents.map(({ draws }) => draws[0]?.winner)))
  })
  test('shows a few tries of a copy that finds no place', async () => {
    const { descents, omitted, places } = await traced(2)
    expect(descents.filter(({ slot }) => slot === 2).map(({ verdict }) => verdict)).toEqual(['collision', 'collision', 'collision'])
    expect(omitted).toBeGreaterThanOrEqual(48)
    expect(places).toBe(2)
  })
})
