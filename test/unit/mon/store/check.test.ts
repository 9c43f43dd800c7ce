// A monitor with a damaged store reports that at startup, with the steps to recover.
import { describe, expect, it } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import { SimWorld } from '../../../../src/env/sim/mod.ts'
import { checkMonitorStore, isMonitorFolder, mkfsMonitor } from '../../../../src/mon/mod.ts'
import { encodeTransaction, MonStore, storePath } from '../../../../src/mon/store/store.ts'
import { parseKeyring } from '../../../../src/msg/mod.ts'

const value = (n: number): Uint8Array => encodeTransaction([{ op: 'put', prefix: 's', key: `k${n}`, value: utf8(String(n)) }])
const fatal = (error: Error): never => expect.fail(error.message)

/** Committed versions 1 to 5, of which the third is gone. */
async function damaged(names: readonly string[]) {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('mon')
  const key = 'AQCVSzVlAAAAABAAMJ7Kx4s3HPH2ELdx5vk4UA=='
  await world.run(
    (async () => {
      const mons = names.map((name, i) => ({ name, addr: { host: '127.0.0.1', port: 7000 + i } }))
      const keyring = parseKeyring(`[mon.]\n\tkey = ${key}\n[client.admin]\n\tkey = ${key}\n\tcaps mon = "allow *"\n`)
      await mkfsMonitor({ env, dataDir: '/mon', name: 'a', monmap: { fsid: 'f', mons }, keyring })
      const store = await MonStore.open(env, storePath('/mon'), fatal)
      for (let version = 1; version <= 5; version++)
        await store.persist({ commits: [{ version, value: value(version) }], firstCommitted: 1, acceptedPn: 100, electionEpoch: 6 }, true)
      await store.close()
      const kv = await env.kv.open(storePath('/mon'))
      await kv.batch([{ type: 'del', key: utf8('%value\x000000000000000003') }], { sync: true })
      await kv.close()
    })(),
  )
  const open = (): Promise<MonStore> => MonStore.open(env, storePath('/mon'), fatal)
  return { world, env, open }
}

describe('a damaged monitor', () => {
  it('among others forgets what they know, and says that it must learn it again', async () => {
    const { world, env, open } = await damaged(['a', 'b', 'c'])
    expect(await world.run(isMonitorFolder(env, '/mon'))).toBe(true)
    await expect(world.run(open())).rejects.toMatchObject({ code: 'EIO', message: expect.stringContaining('version 3 is missing') })
    expect(await world.run(checkMonitorStore(env, '/mon'))).toEqual({ problems: ['committed version 3 is missing'], repaired: false })
    expect(await world.run(checkMonitorStore(env, '/mon', { repair: true }))).toMatchObject({ repaired: true })
    const store = await world.run(open())
    expect(store.paxosState()).toMatchObject({ forgot: true, lastCommitted: 0, electionEpoch: 6, acceptedPn: 100 })
    expect(store.keys('s')).toEqual([])
    // The copy that it gets from the others ends it.
    const entries = [{ prefix: 's', key: 'k9', value: utf8('9') }]
    await world.run(store.persist({ electionEpoch: 1010, forgot: false, replace: { entries, valuesFrom: 9, values: [value(9)] } }, true))
    expect(store.paxosState()).toMatchObject({ forgot: false, lastCommitted: 9, electionEpoch: 1010 })
  })

  it('alone continues with the remaining data', async () => {
    const { world, env, open } = await damaged(['a'])
    expect(await world.run(checkMonitorStore(env, '/mon', { repair: true }))).toMatchObject({ repaired: true })
    const store = await world.run(open())
    expect(store.paxosState()).toMatchObject({ forgot: false, firstCommitted: 7, lastCommitted: 7 })
    expect(store.keys('s')).toEqual(['k1', 'k2', 'k3', 'k4', 'k5'])
    await world.run(store.close())
    expect(await world.run(checkMonitorStore(env, '/mon'))).toEqual({ problems: [], repaired: false })
  })
})
