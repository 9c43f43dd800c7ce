// A change of rights applies at every monitor once it has been acknowledged, also at a peon that has not heard of the commit yet.
import { describe, expect, test } from 'vitest'
import { entity, errno, fromUtf8, Options, silentLogger } from '../../../../src/base/mod.ts'
import { MonClient, parseKey } from '../../../../src/msg/mod.ts'
import { hosts, started } from '../sim-monitors.ts'

const USER = entity('client.user')
const SEEDS = [1, 2, 3, 4, 5]

/** Connects a client to a peon that hears the leader late. */
async function behindLatePeon(seed: number, monCaps: string) {
  const cluster = await started(seed)
  const { world } = cluster
  await world.run(3000)
  const leader = cluster.monitors.get('a')!
  expect(leader.isLeader).toBe(true)
  const admin = async (args: object): Promise<string> => {
    const { rc, outs, out } = await leader.command(args)
    expect(rc, outs).toBe(0)
    return fromUtf8(out)
  }
  const key = await world.run(admin({ prefix: 'auth get-or-create-key', entity: USER, caps: ['mon', monCaps] }))
  await world.run(1000)
  world.network.links.add({ from: ['client'], to: ['mon.a', 'mon.b'], loss: 1 })
  const env = world.process('client')
  const client = new MonClient({ env, monHosts: [hosts[2]!], name: USER, secret: parseKey(key), options: new Options(), log: silentLogger })
  await world.run(client.start(), 5000)
  world.network.links.add({ from: ['mon.a'], to: ['mon.c'], delayMs: 100 })
  const setCaps = (caps: string) => admin({ prefix: 'auth caps', entity: USER, caps: ['mon', caps] })
  return { world, client, admin, setCaps }
}

describe.each([
  ['a read', { prefix: 'auth ls' }],
  ['a write', { prefix: 'config-key set', key: 'k', val: 'v' }],
])('%s', (_, command) => {
  test.each(SEEDS)('is allowed by a capability that has just been granted (seed %i)', async (seed) => {
    const { world, client, setCaps } = await behindLatePeon(seed, 'allow r')
    expect(await world.run(setCaps('allow *').then(() => client.command(command)))).toMatchObject({ rc: 0 })
  })

  test.each(SEEDS)('is refused if the capability has just been withdrawn (seed %i)', async (seed) => {
    const { world, client, setCaps } = await behindLatePeon(seed, 'allow *')
    expect(await world.run(setCaps('allow r').then(() => client.command(command)))).toMatchObject({ rc: -errno.EACCES })
  })

  test.each(SEEDS)('is not run with a key that has just been replaced (seed %i)', async (seed) => {
    const { world, client, admin } = await behindLatePeon(seed, 'allow *')
    const reply = admin({ prefix: 'auth rotate', entity: USER }).then(() => client.command(command, undefined, { timeoutMs: 5000 }))
    await expect(world.run(reply)).rejects.toThrow()
    expect(await world.run(admin({ prefix: 'config-key ls' }))).not.toContain('"k"')
  })
})

test.each([
  ['allow command fsid', 'allow r', true],
  ['allow r', 'allow command fsid', false],
])("a subscription follows a change from '%s' to '%s'", async (before, after, isServed) => {
  const { world, client, setCaps } = await behindLatePeon(1, before)
  let hasMaps = false
  client.onOsdMaps = () => {
    hasMaps = true
  }
  await world.run(setCaps(after).then(() => client.subscribe('osdmap', 0)))
  await world.run(3000)
  expect(hasMaps).toBe(isServed)
})
