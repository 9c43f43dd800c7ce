// The contract of pools, statistics, commands and the connection itself.
import { expect, test } from 'vitest'
import { fromUtf8, pgIdString, utf8 } from '../../../src/base/mod.ts'
import { codeOf, type Scene } from './scene.ts'

export function clusterContract(scene: Scene): void {
  test('a pool is created, changed and deleted', async () => {
    const { rados, other } = scene
    await rados.createPool('brief', { pgNum: 2, size: 1, minSize: 1 })
    await rados.createPool('brief')
    const io = await other.openPool('brief')
    expect(rados.listPools()).toContainEqual({ id: io.poolId, name: 'brief' })
    expect((await rados.openPool(io.poolId)).poolName).toBe('brief')
    await io.writeFull('a', utf8('x'))
    await rados.setPool('brief', 'size', 2)
    expect([await other.getPool('brief', 'pg_num'), await other.getPool('brief', 'size')]).toEqual([2, 2])
    expect(await codeOf(rados.setPool('brief', 'min_size', 9))).toBe('EINVAL')
    await rados.deletePool('brief')
    expect(await other.waitForOsdMap(rados.counters.epoch)).toBeGreaterThanOrEqual(rados.counters.epoch)
    const calls = [io.read('a'), other.openPool('brief'), rados.getPool('brief', 'size')]
    expect(await Promise.all(calls.map(codeOf))).toEqual(['ENOENT', 'ENOENT', 'ENOENT'])
  })

  test('an application is enabled with its metadata', async () => {
    const io = await scene.newPool('tagged')
    expect(await codeOf(io.applicationMetadataSet('mine', 'k', 'v'))).toBe('ENOENT')
    await io.applicationEnable('mine')
    await io.applicationMetadataSet('mine', 'k', 'v')
    await io.applicationMetadataSet('mine', 'gone', 'v')
    await io.applicationMetadataRemove('mine', 'gone')
    expect([io.applicationList(), [...io.applicationMetadata('mine')]]).toEqual([['mine'], [['k', 'v']]])
  })

  test('statistics count the objects and bytes of a pool', async () => {
    const { rados } = scene
    const io = await scene.newPool('counted')
    await Promise.all([io.writeFull('a', new Uint8Array(8192).fill(1)), io.writeFull('b', new Uint8Array(4096).fill(1))])
    await expect.poll(() => io.poolStat(), { interval: 250 }).toMatchObject({ name: 'counted', objects: 2, storedBytes: 12_288, copies: 2 })
    const { totalBytes, availBytes, objects } = await rados.stats()
    expect([totalBytes >= availBytes, availBytes > 0, objects >= 2]).toEqual([true, true, true])
    expect(await rados.inconsistentPgs('counted')).toEqual([])
  })

  test('the client places an object where the monitors do', async () => {
    const { rados } = scene
    for (const object of ['a', 'b', 'é', 'n'.repeat(100)]) {
      const { out } = await rados.monCommand({ prefix: 'osd map', pool: 'contract', object, nspace: 'n', format: 'json' })
      const { pg, acting, actingPrimary } = rados.locate('contract', object, 'n')
      expect(JSON.parse(fromUtf8(out))).toMatchObject({ pgid: pgIdString(pg), acting, acting_primary: actingPrimary })
    }
  })

  test('monitors, OSDs and PGs answer commands', async () => {
    const { rados, io } = scene
    await rados.monCommand({ prefix: 'config-key set', key: 'contract' }, utf8('value'))
    expect(fromUtf8((await rados.monCommand({ prefix: 'config-key get', key: 'contract' })).out)).toBe('value')
    expect((await rados.monCommand({ prefix: 'config-key get', key: 'absent' })).rc).toBe(-2)
    expect(await rados.pingMonitor()).toMatchObject({ name: 'a', monmap: { fsid: rados.fsid } })
    expect((await rados.tellMon('a', { prefix: 'mon_status' })).json).toMatchObject({ name: 'a' })
    expect((await rados.tellOsd(0, { prefix: 'version' })).json).toHaveProperty('version')
    expect((await rados.tellPg(`${io.poolId}.0`, { prefix: 'query' })).json).toMatchObject({ acting: [0] })
    const refused = [
      rados.tellOsd(0, { prefix: 'absent' }),
      rados.tellOsd(9, { prefix: 'version' }),
      rados.tellPg('99.0', { prefix: 'query' }),
    ]
    expect(await Promise.all(refused.map(codeOf))).toEqual(['EINVAL', 'ENOENT', 'ENOENT'])
  })

  test('the cluster log is streamed', async () => {
    const { rados } = scene
    const stop = new AbortController()
    const texts: string[] = []
    const reading = (async () => {
      for await (const { text } of rados.watchClusterLog({ signal: stop.signal })) texts.push(text)
    })()
    const hasLine = async (): Promise<boolean> => {
      await rados.monCommand({ prefix: 'log', logtext: ['a line of the contract'] })
      return texts.includes('a line of the contract')
    }
    await expect.poll(hasLine, { interval: 250 }).toBe(true)
    stop.abort()
    await reading
  })

  test('an aborted call rejects with the reason, and a closed connection with ESHUTDOWN', async () => {
    const rados = await scene.connect()
    expect(new Set([rados, scene.rados, scene.other].map(({ instanceId }) => instanceId)).size).toBe(3)
    const io = await rados.openPool('contract')
    const stop = new AbortController()
    const aborted = io.read('a', { signal: stop.signal })
    stop.abort(new Error('no longer needed'))
    await expect(aborted).rejects.toThrow('no longer needed')
    await rados.close()
    expect([await codeOf(io.read('a')), await codeOf(rados.monCommand({ prefix: 'status' }))]).toEqual(['ESHUTDOWN', 'ESHUTDOWN'])
  })
}
