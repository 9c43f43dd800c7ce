// The daemons of a server look for work less often while nothing uses it, and any use wakes all of them.
import { expect, test } from 'vitest'
import { withResting } from '../../../cluster/daemons/resting.ts'
import { newNotice, writeNotice } from '../../../cluster/daemons/server-notice.ts'
import { killable } from '../../../cluster/faults/killable.ts'
import { type Env, everyUnlessResting } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'

const BYTES = Uint8Array.of(1)
type Use = (osd: Env, world: SimWorld, notice: SharedArrayBuffer) => Promise<unknown>

/** @returns the ticks of the gateway in 20 seconds: while the server rests, and after the OSD has done something. */
async function ticksAround(use: Use): Promise<number[]> {
  const world = new SimWorld({ seed: 1 })
  const notice = newNotice()
  const [osd, gateway] = ['osd', 'gateway'].map((name) => withResting(killable(world.process(name)).env, notice)) as [Env, Env]
  let ticks = 0
  everyUnlessResting(gateway, 1000, () => ticks++)
  const count = async (): Promise<number> => {
    ticks = 0
    await world.run(20_000)
    return ticks
  }
  await world.run(60_500)
  const resting = await count()
  await world.run(use(osd, world, notice))
  return [resting, await count()]
}

const uses: Record<string, Use> = {
  'a write of a file': async ({ disk }) => (await disk.open('/file', 'create')).write(0, [BYTES]),
  'a read of a file': async ({ disk }) => (await disk.open('/file', 'create')).read(0, 1),
  'a change of a store': async ({ kv }) => (await kv.open('/db')).batch([{ type: 'del', key: BYTES }], { sync: true }),
  'an answer to another process': async ({ network }, world) => {
    const answered = Promise.withResolvers<unknown>()
    const { endpoint } = await network.listen({ host: '10.1.0.1', port: 6800 }, (connection) => answered.resolve(connection.write([BYTES])))
    await world.process('client').network.connect(endpoint)
    await answered.promise
  },
  'a daemon that is not working': async (_osd, _world, notice) => writeNotice(notice, [{ kind: 'osd-down', osd: 0 }]),
}

test.each(Object.entries(uses))('%s ends the rest', async (_name, use) => {
  expect(await ticksAround(use)).toEqual([2, 20])
})

test('a look at the free space does not end the rest', async () => {
  expect(await ticksAround(({ disk }) => disk.space('/'))).toEqual([2, 2])
})
