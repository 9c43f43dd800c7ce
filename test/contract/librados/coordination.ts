// The contract of watches, notifications, locks and the blocklist.
import { expect, test, vi } from 'vitest'
import { fromUtf8, utf8 } from '../../../src/base/mod.ts'
import type { Locker } from '../../../src/librados/mod.ts'
import { codeOf, type Scene } from './scene.ts'

export function coordinationContract(scene: Scene): void {
  test('a watcher receives notifications and answers them until it is closed', async () => {
    const { io, otherIo } = scene
    await io.writeFull('a', [])
    const watch = await io.watch('a', { onNotify: async (payload) => utf8(`got ${fromUtf8(payload)}`) }, { timeoutMs: 20_000 })
    const [watcher] = await otherIo.listWatchers('a')
    expect(watcher).toMatchObject({ cookie: watch.cookie, timeoutMs: 20_000 })
    const { acks, timeouts } = await otherIo.notify('a', utf8('news'))
    expect([acks, timeouts]).toMatchObject([[{ client: watcher?.client, cookie: watch.cookie }], []])
    expect(acks.map(({ payload }) => fromUtf8(payload))).toEqual(['got news'])
    expect(watch.check()).toBeGreaterThanOrEqual(0)
    await scene.rados.watchFlush()
    await io.close()
    expect([await otherIo.listWatchers('a'), await otherIo.notify('a')]).toEqual([[], { acks: [], timeouts: [] }])
  })

  test('an IoCtx forgets a closed watch, and with it everything that its handlers refer to', async () => {
    const { io } = scene
    await io.writeFull('a', [])
    const closed = await io.watch('a', { onNotify() {} })
    await closed.close()
    const open = await io.watch('a', { onNotify() {} })
    const closings = [closed, open].map((watch) => vi.spyOn(watch, 'close'))
    await io.close()
    expect(closings.map(({ mock }) => mock.calls.length)).toEqual([0, 1])
  })

  test('a watcher that does not answer is reported as a timeout', async () => {
    const { io, otherIo } = scene
    await io.writeFull('a', [])
    const answer = Promise.withResolvers<void>()
    await using watch = await io.watch('a', { onNotify: () => answer.promise })
    const result = await otherIo.notify('a', undefined, { timeoutMs: 1000 }).finally(answer.resolve)
    expect(result).toMatchObject({ acks: [], timeouts: [{ cookie: watch.cookie }] })
  })

  test('a watch needs its object, and is lost when the object is removed', async () => {
    const { io, otherIo } = scene
    expect(await codeOf(io.watch('a', { onNotify() {} }))).toBe('ENOENT')
    await io.writeFull('a', [])
    const lost = Promise.withResolvers<unknown>()
    const watch = await io.watch('a', { onNotify() {}, onError: lost.resolve })
    await otherIo.remove('a')
    expect(await lost.promise).toMatchObject({ code: 'ENOENT' })
    expect(() => watch.check()).toThrow()
    await watch.close()
  })

  test('an exclusive lock has one holder, who renews and releases it', async () => {
    const { io, otherIo } = scene
    expect(await codeOf(io.lockExclusive('a', 'l', { renew: 'must' }))).toBe('ENOENT')
    await io.lockExclusive('a', 'l', { cookie: 'c', description: 'mine' })
    const attempts = [
      io.lockExclusive('a', 'l', { cookie: 'c' }),
      io.lockExclusive('a', 'l', { cookie: 'c', description: 'mine', renew: true }),
      otherIo.lockExclusive('a', 'l', { cookie: 'c' }),
      otherIo.lockShared('a', 'l'),
      otherIo.unlock('a', 'l', 'c'),
    ]
    expect(await Promise.all(attempts.map(codeOf))).toEqual(['EEXIST', 'ok', 'EBUSY', 'EBUSY', 'ENOENT'])
    expect(await otherIo.lockInfo('a', 'l')).toMatchObject({
      type: 'exclusive',
      lockers: [{ cookie: 'c', description: 'mine', expiresMs: 0 }],
    })
    await io.unlock('a', 'l', 'c')
    expect(await io.lockInfo('a', 'l')).toMatchObject({ type: 'none', lockers: [] })
  })

  test('a shared lock has holders with one tag, and a lock with a duration expires', async () => {
    const { io, otherIo } = scene
    await io.lockShared('a', 'l', { tag: 't', durationMs: 3_600_000 })
    expect(await codeOf(otherIo.lockShared('a', 'l', { tag: 'other' }))).toBe('EBUSY')
    await otherIo.lockShared('a', 'l', { tag: 't' })
    const { type, tag, lockers } = await io.lockInfo('a', 'l')
    expect([type, tag, lockers.map(({ expiresMs }) => expiresMs > Date.now()).sort()]).toEqual(['shared', 't', [false, true]])
    await io.lockExclusive('a', 'brief', { durationMs: 50 })
    await expect.poll(() => codeOf(otherIo.lockExclusive('a', 'brief'))).toBe('ok')
  })

  test('a blocklisted holder loses its lock and can no longer write', async () => {
    const { rados, io } = scene
    await using holder = await scene.connect()
    const held = await holder.openPool(io.poolName, { namespace: io.namespace })
    await held.lockExclusive('a', 'l')
    const [locker] = (await io.lockInfo('a', 'l')).lockers as [Locker]
    expect(locker.addr.split('/')[1]).toBe(holder.addr.split('/')[1])
    await rados.blocklistAdd(locker.addr, 600)
    await io.breakLock('a', 'l', locker)
    expect(await codeOf(io.breakLock('a', 'l', locker))).toBe('ENOENT')
    await io.lockExclusive('a', 'l')
    expect(await codeOf(held.writeFull('a', utf8('late')))).toBe('ESHUTDOWN')
    await rados.blocklistRm(locker.addr)
    expect([...(await io.read('a')), rados.osdMap.blocklist.size]).toEqual([0])
  })
}
