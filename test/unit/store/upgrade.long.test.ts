// Stores of format 1, as the first and the last release with that format left them when they were killed. They open intact, however often
// power is lost during the upgrade.
import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import { describe, expect, test } from 'vitest'
import type { Env } from '../../../src/env/mod.ts'
import { atEveryWritePoint, SimWorld } from '../../../src/env/sim/mod.ts'
import { fsckBlockStore, openBlockStore } from '../../../src/store/mod.ts'
import { dumpStore } from '../../contract/store-model.ts'

interface Stored {
  readonly files: Record<'block' | 'log', string>
  readonly records: [string, string][]
  readonly holds: unknown
}
const corpus = gunzipSync(readFileSync(new URL('../../corpus/store-format-1.json.gz', import.meta.url)))
const stores = JSON.parse(String(corpus)) as Record<'first' | 'last', Stored>
const path = '/osd'
const bytes = (text: string): Uint8Array => Buffer.from(text, 'base64')

async function put(env: Env, { files, records }: Stored): Promise<void> {
  await env.disk.mkdir(path)
  for (const [name, content] of Object.entries(files)) await (await env.disk.open(`${path}/${name}`, 'create')).write(0, [bytes(content)])
  const kv = await env.kv.open(`${path}/db`)
  await kv.batch(
    records.map(([key, value]) => ({ type: 'put', key: bytes(key), value: bytes(value) })),
    { sync: true },
  )
  await kv.close()
}

async function mustHold(env: Env, { holds }: Stored): Promise<void> {
  const store = await openBlockStore(env, path)
  expect([store.flaws, await dumpStore(store)]).toEqual([[], holds])
  await store.close()
  expect(await fsckBlockStore(env, path)).toMatchObject({ errors: [], logFrames: 0 })
  expect(await env.disk.list(path)).toEqual(['block', 'db'])
}

async function worldWith(stored: Stored, seed = 1): Promise<SimWorld> {
  const world = new SimWorld({ seed })
  await world.run(put(world.process('osd'), stored))
  world.machine('osd').storage.settle()
  world.kill('osd')
  return world
}

describe.each(Object.entries(stores))('of the %s release', (_, stored) => {
  test('fsck reads it as it is, and changes nothing', async () => {
    const world = await worldWith(stored)
    const { writePoints } = world.machine('osd')
    const env = world.process('osd')
    const report = await world.run(fsckBlockStore(env, path))
    expect([report.errors, report.logFrames > 5]).toEqual([[], true])
    expect(await world.run(env.disk.list(path))).toContain('log')
    expect(world.machine('osd').writePoints - writePoints).toBeLessThan(2)
    await world.run(mustHold(env, stored))
  })

  test('power goes at every write point of its upgrade, and of the first writes after it', async () => {
    const at = { cid: 'new', oid: { hash: 1, namespace: '', name: 'a', snap: 0 } }
    const points = await atEveryWritePoint({
      seed: 3,
      prepare: (env) => put(env, stored),
      async workload(env) {
        const store = await openBlockStore(env, path)
        await store.queueTransaction([
          { op: 'createCollection', cid: 'new' },
          { op: 'write', ...at, offset: 0, data: [new Uint8Array(600_000).fill(1)] },
          { op: 'removeCollection', cid: 'new' },
        ])
        await store.close()
      },
      check: (env) => mustHold(env, stored),
    })
    expect(points).toBeGreaterThan(15)
  })

  test('its upgrade is cut short again and again', async () => {
    for (let seed = 1; seed <= 6; seed++) {
      const world = await worldWith(stored, seed)
      for (let isOpen = false; !isOpen; world.kill('osd')) {
        const env = world.process('osd')
        world.machine('osd').crashAt(1 + world.random.below(25), { powerLoss: world.random.chance(0.5) })
        void openBlockStore(env, path).then(() => (isOpen = true))
        await world.run(() => isOpen || !world.alive('osd'))
        world.machine('osd').crashAtPoint = undefined
      }
      await world.run(mustHold(world.process('osd'), stored))
    }
  })

  test('a gap in its log is refused until a repair accepts the loss', async () => {
    const world = await worldWith(stored)
    world.machine('osd').corrupt(`${path}/log`, 20)
    const env = world.process('osd')
    await expect(world.run(openBlockStore(env, path))).rejects.toThrow('the log is damaged')
    expect((await world.run(fsckBlockStore(env, path, { repair: true }))).errors[0]).toMatchObject({ kind: 'log', repaired: true })
    await world.run((await world.run(openBlockStore(env, path))).close())
  })
})
