// Striped objects: against a model of plain bytes, in libradosstriper's layout, with streams, locks and concurrent writers.
import { expect, test, vi } from 'vitest'
import { fromUtf8, utf8 } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { striped } from '../../../../src/librados/pool/striped.ts'
import { cleanCluster, codeOf, type TestCluster } from '../harness.ts'

async function withPool(): Promise<TestCluster> {
  const cluster = await cleanCluster({ seed: 13, pgNum: 4 })
  return cluster
}
const LAYOUT = { objectSize: 64, stripeUnit: 16, stripeCount: 3 }

test('random changes are those of plain bytes', async () => {
  const cluster = await withPool()
  const io = cluster.client().ioctx()
  const random = new SimRandom(3, 'striped')
  const objects = striped(io, LAYOUT)
  const story = async (): Promise<void> => {
    let model = Buffer.alloc(0)
    for (let i = 0; i < 120; i++) {
      const data = Buffer.from(random.bytes(1 + random.below(150)))
      const kind = random.pick(['write', 'append', 'truncate', 'read'] as const)
      const offset = random.below(600)
      if (kind === 'write') {
        await objects.write('big', data, offset)
        const grown = Buffer.alloc(Math.max(model.length, offset + data.length))
        model.copy(grown)
        data.copy(grown, offset)
        model = grown
      } else if (kind === 'append') {
        expect(await objects.append('big', data)).toBe(model.length)
        model = Buffer.concat([model, data])
      } else if (kind === 'truncate' && model.length > 0) {
        await objects.truncate('big', offset)
        const cut = Buffer.alloc(offset)
        model.copy(cut)
        model = cut
      } else if (model.length > 0) {
        const length = random.below(300)
        const found = await objects.read('big', { offset, length })
        expect(Buffer.compare(found, model.subarray(offset, offset + length))).toBe(0)
      }
    }
    expect(Buffer.compare(await objects.read('big'), model)).toBe(0)
    expect((await objects.stat('big')).size).toBe(model.length)
  }
  await cluster.world.run(story(), 120_000)
})

test('names, xattrs and locks are libradosstriper’s; the layout of what is there stays', async () => {
  const cluster = await withPool()
  const io = cluster.client().ioctx()
  const objects = striped(io, LAYOUT)
  const story = async (): Promise<void> => {
    await objects.write('a', Buffer.alloc(200, 'x'), 0)
    const names: string[] = []
    for await (const { oid } of io.list()) names.push(oid)
    expect(names.sort()).toEqual([0, 1, 2, 3].map((n) => `a.${String(n).padStart(16, '0')}`))
    const xattrs = await io.getXattrs('a.0000000000000000')
    const text = (name: string) => fromUtf8(xattrs.get(name) as Uint8Array)
    expect(['striper.layout.object_size', 'striper.layout.stripe_unit', 'striper.layout.stripe_count', 'striper.size'].map(text)).toEqual([
      '64',
      '16',
      '3',
      '200',
    ])
    expect((await io.lockInfo('a.0000000000000000', 'striper.lock')).type).toBe('none')
    const other = striped(io)
    await other.append('a', utf8('!'))
    expect((await other.stat('a')).striping).toEqual(LAYOUT)
    expect(fromUtf8(await other.read('a', { offset: 199 }))).toBe('x!')
    await objects.setXattr('a', 'mine', '1')
    expect([...(await objects.getXattrs('a')).keys()]).toEqual(['mine'])
    const listed: string[] = []
    for await (const name of objects.list()) listed.push(name)
    expect(listed).toEqual(['a'])

    // A truncation waits for those who read or write, and they for it.
    await io.lockShared('a.0000000000000000', 'striper.lock', { cookie: 'somebody' })
    let cut = false
    const cutting = objects.truncate('a', 70).then(() => {
      cut = true
    })
    await objects.write('a', utf8('y'), 0)
    expect(cut).toBe(false)
    await io.unlock('a.0000000000000000', 'striper.lock', 'somebody')
    await cutting
    // What was cut off does not come back.
    await objects.truncate('a', 200)
    expect(Buffer.compare(await objects.read('a', { offset: 70 }), Buffer.alloc(130))).toBe(0)

    const appended = await Promise.all(
      Array.from({ length: 12 }, (_, i) => objects.append('log', utf8(String.fromCharCode(97 + i).repeat(20)))),
    )
    expect([...appended].sort((a, b) => a - b)).toEqual(Array.from({ length: 12 }, (_, i) => i * 20))
    expect(fromUtf8(await objects.read('log'))).toMatch(/^(?:(\w)\1{19}){12}$/)

    expect(await codeOf(objects.read('nosuch'))).toBe('ENOENT')
    expect(await codeOf(objects.truncate('nosuch', 1))).toBe('ENOENT')
    expect(await codeOf(objects.remove('nosuch'))).toBe('ENOENT')
    expect(() => striped(io, { stripeUnit: 3 })).toThrow(/invalid striping layout/)
    for (const name of ['a', 'log']) await objects.remove(name)
    expect((await io.listPage()).objects).toEqual([])
  }
  await cluster.world.run(story(), 120_000)
  expect(await cluster.differences()).toEqual([])
})

test('what an interrupted removal or truncation has deleted is an error, until the call is repeated or the content is replaced', async () => {
  const cluster = await withPool()
  const io = cluster.client().ioctx()
  const objects = striped(io, LAYOUT)
  const data = Buffer.alloc(500, 'x')
  /** Interrupts a call once it has deleted the last object. */
  async function interrupt(name: string, call: (signal: AbortSignal) => Promise<void>): Promise<void> {
    await objects.writeFull(name, data)
    const abort = new AbortController()
    const remove = io.remove.bind(io)
    const spy = vi
      .spyOn(io, 'remove')
      .mockImplementation((oid, call) => remove(oid, call).finally(() => abort.abort(new Error('interrupted'))))
    await expect(call(abort.signal)).rejects.toThrow('interrupted')
    spy.mockRestore()
  }
  const repairs: Record<string, (name: string, cutAt: number) => Promise<unknown>> = {
    truncate: (name, cutAt) => objects.truncate(name, cutAt),
    writeFull: (name) => objects.writeFull(name, data),
    stream: (name, cutAt) => {
      const writer = objects.writable(name, { offset: cutAt }).getWriter()
      return writer.write(data.subarray(cutAt)).then(() => writer.close())
    },
    remove: (name) => objects.remove(name).then(() => objects.write(name, utf8('x'))),
  }
  const story = async (how: string, cutAt: number): Promise<void> => {
    const name = `${how}-${cutAt}`
    await interrupt(name, (signal) => (cutAt === 0 ? objects.remove(name, { signal }) : objects.truncate(name, cutAt, { signal })))
    expect(await codeOf(objects.read(name)), name).toBe('EIO')
    expect(Buffer.from(await objects.read(name, { length: cutAt }))).toEqual(data.subarray(0, cutAt))
    // Neither call restores the deleted range.
    await objects.append(name, utf8('y'))
    await objects.truncate(name, 400)
    expect(await codeOf(objects.read(name, { offset: 300 })), name).toBe('EIO')
    await repairs[how]?.(name, cutAt)
    await objects.truncate(name, 600)
    expect(Buffer.from(await objects.read(name, { offset: 500 })), name).toEqual(Buffer.alloc(100))
  }
  for (const how of ['truncate', 'writeFull', 'stream', 'remove'])
    for (const cutAt of [0, 70]) await cluster.world.run(story(how, cutAt), 120_000)
})

test('streams carry what is larger than one piece, and end where they ended', async () => {
  const cluster = await withPool()
  const io = cluster.client().ioctx()
  const objects = striped(io, { objectSize: 1 << 20, stripeUnit: 64 << 10, stripeCount: 4 })
  const story = async (): Promise<void> => {
    const data = Buffer.from(new SimRandom(1, 'data').bytes(19 << 20))
    await objects.writeFull('s', Buffer.alloc(25 << 20, 1))
    const writer = objects.writable('s').getWriter()
    // One buffer for all: it is the writer's again as soon as a write has resolved.
    const buffer = new Uint8Array(1_000_001)
    for (let at = 0; at < data.length; at += buffer.length) {
      const length = data.copy(buffer, 0, at)
      await writer.write(buffer.subarray(0, length))
    }
    await writer.close()
    const chunks: Uint8Array[] = []
    for await (const chunk of objects.readable('s')) chunks.push(chunk)
    expect(chunks.length).toBeGreaterThan(2)
    expect(Buffer.compare(Buffer.concat(chunks), data)).toBe(0)
    const part: Uint8Array[] = []
    for await (const chunk of objects.readable('s', { offset: 5_000_000, length: 9_000_000 })) part.push(chunk)
    expect(Buffer.compare(Buffer.concat(part), data.subarray(5_000_000, 14_000_000))).toBe(0)
    await objects.writable('empty').getWriter().close()
    await expect(
      objects
        .writable('text')
        .getWriter()
        .write('text' as never),
    ).rejects.toThrow(TypeError)
    for (const offset of [-1, Number.NaN]) {
      await expect(objects.write('text', data, offset)).rejects.toThrow(RangeError)
      await expect(objects.read('s', { offset })).rejects.toThrow(RangeError)
    }
    expect(await codeOf(objects.stat('text'))).toBe('ENOENT')
    expect(await codeOf(objects.setXattr('s', 'striper.size', '5'))).toBe('EINVAL')
    expect((await objects.stat('empty')).size).toBe(0)
  }
  await cluster.world.run(story(), 300_000)
})
