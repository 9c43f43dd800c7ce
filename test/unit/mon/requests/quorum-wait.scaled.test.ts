// Commands that count the quorum, in simulation, while mon.c is outside it.
import { describe, expect, test } from 'vitest'
import { errno } from '../../../../src/base/mod.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { hosts, started } from '../sim-monitors.ts'

const commands = [
  { prefix: 'mon add', name: 'd', addr: '10.0.0.4:6789' },
  { prefix: 'mon rm', name: 'a' },
  { prefix: 'mon remove', name: 'b' },
  { prefix: 'mon ok-to-rm', id: 'a' },
  { prefix: 'mon ok-to-add-offline' },
  { prefix: 'mon ok-to-stop', ids: ['b'] },
]
const seeds = seedsFor({ short: 1, long: 5 })

/** Starts three monitors and a client of mon.a or mon.b, injects the fault, and waits for a quorum without mon.c. */
async function withoutThirdMonitor(seed: number, fault: 'pause' | 'kill') {
  const cluster = await started(seed)
  const { world } = cluster
  const client = cluster.client('client', hosts.slice(0, 2))
  await world.run(client.start(), 60_000)
  world[fault]('mon.c')
  while (cluster.monitors.get('a')?.quorum.join() !== 'a,b') await world.run(world.sleep(50))
  return { world, run: (args: (typeof commands)[number]) => client.command(args, undefined, { timeoutMs: 30_000 }) }
}

describe.each(commands)('$prefix', (args) => {
  test.each(seeds)('succeeds if the monitor returns soon (seed %i)', async (seed) => {
    const { world, run } = await withoutThirdMonitor(seed, 'pause')
    const reply = run(args)
    await world.run(world.sleep(500 + world.random.below(2500)))
    world.resume('mon.c')
    expect(await world.run(reply)).toMatchObject({ rc: 0 })
  })

  test('is refused if the monitor stays silent', async () => {
    const { world, run } = await withoutThirdMonitor(1, 'pause')
    expect(await world.run(run(args))).toMatchObject({ rc: -errno.EBUSY })
  })

  test('is refused without a wait if the monitor has ended', async () => {
    const { world, run } = await withoutThirdMonitor(1, 'kill')
    expect(await world.run(Promise.race([run(args), world.sleep(1000)]))).toMatchObject({ rc: -errno.EBUSY })
  })
})
