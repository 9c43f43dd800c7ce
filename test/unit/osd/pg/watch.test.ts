// Watch and notify on three OSDs with librados' own objecter: delivery, timeouts, and the events that end a watch or that it survives.
import { describe, expect, test } from 'vitest'
import { OpCode } from '../../../../proto/mod.ts'
import { errno, fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import type { IoCtx, RadosError, Watch } from '../../../../src/librados/types.ts'
import { POOL, type TestClient, TestCluster } from '../harness.ts'

class TestBed {
  readonly cluster: TestCluster
  constructor(seed: number) {
    this.cluster = new TestCluster(seed)
  }
  async open(): Promise<this> {
    await this.cluster.startAll()
    this.cluster.mon.createPool({ pgNum: 1, pgpNum: 1 })
    await this.cluster.waitClean()
    return this
  }
  run<T>(promise: Promise<T>): Promise<T> {
    return this.cluster.world.run(promise)
  }
  sleep(ms: number): Promise<void> {
    return this.run(this.cluster.world.sleep(ms))
  }
  get primary(): number {
    return this.cluster.mon.map.pgToUpActing({ pool: POOL, seed: 0 }).actingPrimary
  }
}
interface Listener {
  readonly client: TestClient
  readonly io: IoCtx
  readonly heard: string[]
  readonly errors: string[]
  readonly watch: Watch
}
async function listen(
  bed: TestBed,
  name: string,
  oid = 'x',
  timeoutMs = 3000,
  answer = (text: string): unknown => `${name}:${text}`,
): Promise<Listener> {
  const client = bed.cluster.client(name)
  const io = client.ioctx()
  const [heard, errors]: [string[], string[]] = [[], []]
  const handlers = {
    onNotify: (payload: Uint8Array) => {
      heard.push(fromUtf8(payload))
      return answer(fromUtf8(payload))
    },
    onError: (error: RadosError) => errors.push(error.code),
  }
  return { client, io, heard, errors, watch: await bed.run(io.watch(oid, handlers, { timeoutMs })) }
}
const nonceOf = (client: TestClient): number => client.endpoint.addr.nonce
const said = async (bed: TestBed, io: IoCtx, text: string, timeoutMs = 1000): Promise<{ acks: string[]; timeouts: string[] }> => {
  const { acks, timeouts } = await bed.run(io.notify('x', utf8(text), { timeoutMs }))
  return { acks: acks.map(({ payload }) => fromUtf8(payload)).sort(), timeouts: timeouts.map(({ client }) => client).sort() }
}

describe('a notify', () => {
  test('reaches every watcher and gathers their answers', async () => {
    const bed = await new TestBed(1).open()
    const speaker = bed.cluster.client('client.s').ioctx()
    await expect(bed.run(speaker.watch('x', { onNotify: () => {} }))).rejects.toMatchObject({ code: 'ENOENT' })
    await expect(bed.run(speaker.notify('x'))).rejects.toMatchObject({ code: 'ENOENT' })
    await bed.run(speaker.writeFull('x', utf8('1')))
    expect(await said(bed, speaker, 'nobody')).toEqual({ acks: [], timeouts: [] })
    const before = await bed.run(speaker.stat('x'))
    const a = await listen(bed, 'client.a')
    const b = await listen(bed, 'client.b')
    expect(await said(bed, speaker, 'hello')).toEqual({ acks: ['client.a:hello', 'client.b:hello'], timeouts: [] })
    expect([a.heard, b.heard]).toEqual([['hello'], ['hello']])
    // A watch is nothing that users of the object see.
    expect(await bed.run(speaker.stat('x'))).toEqual(before)
    expect(await bed.run(speaker.listWatchers('x'))).toEqual([
      { addr: `127.0.0.1:0/${nonceOf(a.client)}`, client: 'client.a', cookie: a.watch.cookie, timeoutMs: 3000 },
      { addr: `127.0.0.1:0/${nonceOf(b.client)}`, client: 'client.b', cookie: b.watch.cookie, timeoutMs: 3000 },
    ])
    await bed.run(a.watch.close())
    expect(await said(bed, speaker, 'again')).toEqual({ acks: ['client.b:again'], timeouts: [] })
    expect([a.heard, a.errors]).toEqual([['hello'], []])
    await bed.run(b.watch.close())
    expect(await bed.run(speaker.listWatchers('x'))).toEqual([])
    expect(await bed.cluster.differences()).toEqual([])
  })

  test('from within a handler, and many at a time from one client to itself', async () => {
    const bed = await new TestBed(2).open()
    const client = bed.cluster.client('client.a')
    const io = client.ioctx()
    await bed.run(io.writeFull('x', utf8('1')))
    let heard = 0
    await bed.run(
      io.watch('x', {
        onNotify: async (payload) => {
          heard++
          if (fromUtf8(payload) === 'outer') await io.notify('x', utf8('inner'))
          return payload
        },
      }),
    )
    const outer = await bed.run(io.notify('x', utf8('outer')))
    expect([outer.acks.length, outer.timeouts.length, heard]).toEqual([1, 0, 2])
    const many = await bed.run(Promise.all(Array.from({ length: 1000 }, (_, i) => io.notify('x', utf8(`n${i}`)))))
    expect(many.map(({ acks }) => fromUtf8(acks[0]?.payload ?? new Uint8Array()))).toEqual(Array.from({ length: 1000 }, (_, i) => `n${i}`))
  })

  test('names in its timeouts who did not answer in time; a handler that throws answers with nothing', async () => {
    const bed = await new TestBed(3).open()
    const speaker = bed.cluster.client('client.s').ioctx()
    await bed.run(speaker.writeFull('x', utf8('1')))
    await listen(bed, 'client.silent', 'x', 3000, () => new Promise(() => {}))
    await listen(bed, 'client.bad', 'x', 3000, () => {
      throw new Error('no')
    })
    expect(await said(bed, speaker, 'hello')).toEqual({ acks: [''], timeouts: ['client.silent'] })
  })

  test('is bounded, and so are watchers', async () => {
    const bed = await new TestBed(4).open()
    const client = bed.cluster.client('client.a')
    const io = client.ioctx()
    await bed.run(io.writeFull('x', utf8('1')))
    await expect(bed.run(io.notify('x', new Uint8Array((1 << 20) + 1)))).rejects.toMatchObject({ code: 'E2BIG' })
    const watches = await bed.run(Promise.all(Array.from({ length: 256 }, () => io.watch('x', { onNotify: () => 'y' }))))
    await expect(bed.run(io.watch('x', { onNotify: () => 'y' }))).rejects.toMatchObject({ code: 'E2BIG' })
    expect((await bed.run(io.notify('x', utf8('all')))).acks.length).toBe(256)
    await bed.run(watches[0]?.close() as Promise<void>)
    await bed.run(io.watch('x', { onNotify: () => 'y' }))
    const mixed = [
      { code: OpCode.notify, dataLen: 0 },
      { code: OpCode.create, dataLen: 0 },
    ]
    expect((await bed.run(client.op('x', mixed))).result).toBe(-errno.EINVAL)
    expect((await bed.run(client.op('x', [{ code: OpCode.watch, watchOp: 5 }]))).result).toBe(-errno.EINVAL)
    expect((await bed.run(client.op('x', [{ code: OpCode.watch, watchOp: 4, cookie: '12345' }]))).result).toBe(-errno.ENOTCONN)
  })
})

describe('a watch', () => {
  test('ends with its object, and its owner hears of it', async () => {
    const bed = await new TestBed(5).open()
    const speaker = bed.cluster.client('client.s').ioctx()
    await bed.run(speaker.writeFull('x', utf8('1')))
    const a = await listen(bed, 'client.a')
    await bed.run(speaker.remove('x'))
    await bed.sleep(50)
    expect(a.errors).toEqual(['ENOENT'])
    expect(() => a.watch.check()).toThrow(/was lost/)
    await bed.run(a.watch.close())
    await bed.run(speaker.writeFull('x', utf8('2')))
    const b = await listen(bed, 'client.b')
    await bed.run(speaker.operate('x', (op) => op.remove().create()))
    await bed.sleep(50)
    expect(b.errors).toEqual(['ENOENT'])
    expect(await said(bed, speaker, 'hello')).toEqual({ acks: [], timeouts: [] })
  })

  test('is forgotten when nothing is heard of its owner, who is told when it comes back', async () => {
    const bed = await new TestBed(6).open()
    const speaker = bed.cluster.client('client.s').ioctx()
    await bed.run(speaker.writeFull('x', utf8('1')))
    const a = await listen(bed, 'client.a')
    expect(a.watch.check()).toBeLessThan(1000)
    await bed.sleep(60_000)
    expect(a.watch.check()).toBeLessThan(1100)
    expect(a.errors).toEqual([])
    bed.cluster.network.drop = (from, to) => from === 'client.a' || to === 'client.a'
    await bed.sleep(1500)
    expect((await bed.run(speaker.listWatchers('x'))).length).toBe(1)
    const waiting = bed.run(speaker.notify('x', utf8('anyone?'), { timeoutMs: 60_000 }))
    const { acks, timeouts } = await waiting
    expect([acks.length, timeouts.map(({ client }) => client)]).toEqual([0, ['client.a']])
    expect(await bed.run(speaker.listWatchers('x'))).toEqual([])
    bed.cluster.network.drop = () => false
    await bed.sleep(3000)
    expect(a.errors).toEqual(['ENOTCONN'])
    expect(await bed.cluster.differences()).toEqual([])
  })

  test('of a blocklisted instance ends immediately', async () => {
    const bed = await new TestBed(7).open()
    const speaker = bed.cluster.client('client.s').ioctx()
    await bed.run(speaker.writeFull('x', utf8('1')))
    const a = await listen(bed, 'client.a', 'x', 600_000)
    const b = await listen(bed, 'client.b', 'x', 600_000)
    b.client.frozen = true
    bed.cluster.mon.edit((inc) => {
      inc.newBlocklist = [a, b].map(({ client }) => ({ addr: `0.0.0.0:0/${nonceOf(client)}`, untilMs: 1e15 }))
    })
    await bed.sleep(100)
    expect(await bed.run(speaker.listWatchers('x'))).toEqual([])
    expect([a.errors, b.errors]).toEqual([['ESHUTDOWN'], ['ESHUTDOWN']])
    await expect(bed.run(a.io.watch('x', { onNotify: () => {} }))).rejects.toMatchObject({ code: 'ESHUTDOWN' })
    await expect(bed.run(b.io.watch('x', { onNotify: () => {} }))).rejects.toMatchObject({ code: 'ESHUTDOWN' })
  })

  for (const seed of [21, 22, 23, 24]) {
    test(`survives a dead primary: nothing is missed, and a notify in progress completes (seed ${seed})`, async () => {
      const bed = await new TestBed(seed).open()
      const { cluster } = bed
      const speaker = cluster.client('client.s').ioctx()
      await bed.run(speaker.writeFull('x', utf8('1')))
      const a = await listen(bed, 'client.a', 'x', 10_000)
      const b = await listen(bed, 'client.b', 'x', 10_000)
      const dead = bed.primary
      const during = speaker.notify('x', utf8('during'), { timeoutMs: 20_000 })
      await bed.sleep(1)
      cluster.kill(dead)
      cluster.mon.markDown(dead, true)
      const { acks, timeouts } = await bed.run(during)
      expect([acks.length, timeouts.length]).toEqual([2, 0])
      expect(await said(bed, speaker, 'after', 20_000)).toEqual({ acks: ['client.a:after', 'client.b:after'], timeouts: [] })
      for (const { heard, errors } of [a, b]) {
        expect(new Set(heard)).toEqual(new Set(['during', 'after']))
        expect(errors).toEqual([])
      }
      await cluster.start(dead)
      await cluster.waitClean()
      expect(await said(bed, speaker, 'back', 20_000)).toEqual({ acks: ['client.a:back', 'client.b:back'], timeouts: [] })
      expect(await cluster.differences()).toEqual([])
    })
  }

  test('whose owner died with the primary is waited for by the next one, up to its timeout', async () => {
    const bed = await new TestBed(31).open()
    const { cluster } = bed
    const speaker = cluster.client('client.s').ioctx()
    await bed.run(speaker.writeFull('x', utf8('1')))
    const a = await listen(bed, 'client.a', 'x', 2000)
    cluster.network.drop = (from, to) => from === 'client.a' || to === 'client.a'
    const dead = bed.primary
    cluster.kill(dead)
    cluster.mon.markDown(dead, true)
    const { acks, timeouts } = await bed.run(speaker.notify('x', utf8('1'), { timeoutMs: 60_000 }))
    expect([acks.length, timeouts.map(({ cookie }) => cookie)]).toEqual([0, [a.watch.cookie]])
    expect(await bed.run(speaker.listWatchers('x'))).toEqual([])
  })

  test('ends immediately when its connection closes cleanly', async () => {
    const bed = await new TestBed(33).open()
    const speaker = bed.cluster.client('client.s').ioctx()
    await bed.run(speaker.writeFull('x', utf8('1')))
    const a = await listen(bed, 'client.a', 'x', 600_000)
    await bed.run(a.client.objecter.leave())
    expect(() => a.watch.check()).toThrow(/closed/)
    await a.watch.close()
    expect(await bed.run(speaker.listWatchers('x'))).toEqual([])
    const b = await listen(bed, 'client.b', 'x', 600_000)
    bed.cluster.network.drop = (from, to) => from === 'client.b' || to === 'client.b'
    await bed.run(b.client.objecter.leave()) // no watcher replies
    expect(() => b.watch.check()).toThrow(/closed/)
    expect([a.errors, b.errors]).toEqual([[], []])
  })

  test('closed with its connection is an error of that, and another client may take its place', async () => {
    const bed = await new TestBed(32).open()
    const speaker = bed.cluster.client('client.s').ioctx()
    await bed.run(speaker.writeFull('x', utf8('1')))
    const a = await listen(bed, 'client.a')
    a.client.objecter.close()
    expect(() => a.watch.check()).toThrow(/closed/)
    const b = await listen(bed, 'client.b')
    await bed.sleep(4000)
    expect(await said(bed, speaker, 'hello')).toEqual({ acks: ['client.b:hello'], timeouts: [] })
    expect(b.errors).toEqual([])
  })
})
