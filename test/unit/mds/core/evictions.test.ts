// The eviction of clients that do not answer, and what becomes of their files and waiting requests.
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { Cap, MdsOp, type pb, ROOT_INO, SetattrMask } from '../../../../proto/mod.ts'
import { errno } from '../../../../src/base/mod.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'
import { Client, create, type Reply } from './direct-client.ts'

let mds: MdsHarness
beforeEach(async () => {
  mds = await MdsHarness.create({ mds_reconnect_timeout_ms: 300 })
})
afterEach(async () => {
  expect(mds.failures).toEqual([])
  await mds.stop()
})
const client = (name = 'client.a'): Promise<Client> => new Client(mds, name).open()

describe('clients that do not answer', () => {
  test('are shut out before others get what they held; their file’s size is found in the objects', async () => {
    await mds.stop()
    mds = await MdsHarness.create()
    mds.sessionTimeoutMs = 100
    mds.sessionAutocloseMs = 200
    await mds.restart()
    const [a, b] = [await client('client.a'), await client('client.b')]
    const ino = (await create(a, 'f', { wanted: Cap.fileWr | Cap.fileBuffer })).target?.ino ?? 0
    // It has written, and died before it could say so.
    await (await mds.memory.openPool('data')).write(`${ino.toString(16)}.00000000`, new Uint8Array(12_345))
    a.deaf = true
    const asked = b.ask({ op: MdsOp.getattr, ino: ROOT_INO, path: 'f', mask: Cap.fileShared })
    let settled: Reply | undefined
    void asked.then((reply) => {
      settled = reply
    })
    await mds.until(() => {
      mds.tick()
      b.send('ClientSession', { op: 5, seq: 1 })
      return settled !== undefined
    })
    expect(settled?.result).toBe(0)
    const again = await b.do({ op: MdsOp.getattr, ino: ROOT_INO, path: 'f', mask: Cap.fileShared })
    await mds.until(() => mds.core.cache.peek(ino)?.data.size === 12_345)
    expect(again.target?.ino).toBe(ino)
    expect(mds.core.sessions.count).toBe(1)
    await expect((await mds.memory.openPool('data')).stat(`${ino.toString(16)}.00000000`)).resolves.toMatchObject({ size: 12_345 })
    expect(mds.isBlocklisted(a.radosAddr)).toBe(true)
  })
  test.each<[string, (ino: number) => pb.ClientRequest.$Properties]>([
    ['mkdir', () => ({ op: MdsOp.mkdir, ino: ROOT_INO, path: 'new', mode: 0o755 })],
    ['unlink', () => ({ op: MdsOp.unlink, ino: ROOT_INO, path: 'f' })],
    ['rename', () => ({ op: MdsOp.rename, ino: ROOT_INO, path: 'new', ino2: ROOT_INO, path2: 'f' })],
    ['truncate', (ino) => ({ op: MdsOp.setattr, ino, mask: SetattrMask.size, size: 5 })],
  ])('a waiting %s does not take effect after its client has been evicted', async (_name, request) => {
    const [holder, victim, other] = [await client('client.a'), await client('client.b'), await client('client.c')]
    const ino = (await create(holder, 'f', { wanted: Cap.fileWr | Cap.fileBuffer })).target?.ino ?? 0
    await holder.do({ op: MdsOp.readdir, ino: ROOT_INO })
    holder.deaf = victim.deaf = true
    const { sessions } = mds.core
    const session = sessions.byId(victim.answer?.clientId ?? 0)
    if (!session) throw new Error('the client has no session')
    void victim.ask(request(ino))
    await mds.until(() => session.requests.size > 0)
    other.send('MdsCommand', { tid: 1, cmd: JSON.stringify({ prefix: 'session evict', id: session.id }) })
    // From now on, `session ls` omits the client. Its session remains until its caches have expired.
    await mds.until(() => sessions.evictions.isFenced(session))
    holder.send('ClientSession', { op: 3 })
    await mds.until(() => sessions.count === 2)
    const lookup = (path: string) => other.ask({ op: MdsOp.getattr, ino: ROOT_INO, path, mask: Cap.fileShared })
    expect((await lookup('new')).result).toBe(-errno.ENOENT)
    expect((await lookup('f')).target).toMatchObject({ ino, size: 0 })
  })
  test('and clients that do not reconnect after a failover are evicted', async () => {
    const a = await client('client.a')
    const ino = (await create(a, 'f', { wanted: Cap.fileWr })).target?.ino ?? 0
    await (await mds.memory.openPool('data')).write(`${ino.toString(16)}.00000000`, new Uint8Array(777))
    await mds.safe()
    mds.kill()
    const ticking = setInterval(() => mds.tick(), 20)
    await mds.start()
    clearInterval(ticking)
    expect(mds.isBlocklisted(a.radosAddr)).toBe(true)
    const b = await client('client.b')
    await mds.until(() => mds.core.cache.peek(ino)?.data.size === 777)
    expect((await b.do({ op: MdsOp.getattr, ino: ROOT_INO, path: 'f', mask: Cap.fileShared })).target?.size).toBe(777)
  })
})
