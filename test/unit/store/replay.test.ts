// Mounting a store whose log has damaged frames or data, or whose disk is full.
import { expect, test } from 'vitest'
import type { Env } from '../../../src/env/mod.ts'
import { atEveryWritePoint, SimWorld } from '../../../src/env/sim/mod.ts'
import { type BlockStore, fsckBlockStore, mkfsBlockStore, type ObjectKey, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'

const path = '/osd'
const cid = '1.0'
const BLOCK = 4096
const LARGE = 20 * BLOCK
const sizes = { sizeBytes: 64 << 20, logBytes: 256 << 10 }
const unhurried = { tunables: { applyDelayMs: 1e8, checkpointIdleMs: 1e8 } }
const oid = (name: string): ObjectKey => ({ hash: 1, namespace: '', name, snap: 0 })
const write = (name: string, length: number, value: number, offset = 0): StoreOp => ({
  op: 'write',
  cid,
  oid: oid(name),
  offset,
  data: [new Uint8Array(length).fill(value)],
})
/** The values of its bytes, or why there are none. */
const valuesOf = (store: BlockStore, name: string): Promise<number[] | string> =>
  store.read(cid, oid(name), 0, LARGE).then(
    (bytes) => [...new Set(bytes)],
    (error: { code: string }) => error.code,
  )

async function made(env: Env): Promise<void> {
  await mkfsBlockStore(env, path, sizes)
  const store = await openBlockStore(env, path)
  await store.queueTransaction([{ op: 'createCollection', cid }])
  await store.close()
}

/** A store with a frame for each transaction, whose last frame has no receipt, and in which the bytes of one value have changed. */
async function killed(frames: StoreOp[][], value: number, change: 'none' | 'missing' | 'torn'): Promise<SimWorld> {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('osd')
  await world.run(made(env))
  const store = await world.run(openBlockStore(env, path, unhurried))
  for (const ops of frames) await world.run(store.queueTransaction(ops))
  world.kill('osd', { powerLoss: false })
  const { storage } = world.machine('osd')
  const inode = storage.inode(`${path}/block`)
  const at = Buffer.from(inode.read(0, inode.size)).indexOf(Buffer.alloc(BLOCK, value))
  expect(at).toBeGreaterThan(0)
  if (change !== 'none') inode.write(at + 512, [new Uint8Array(change === 'torn' ? 512 : BLOCK - 512)])
  const receipt = Buffer.from(inode.read(0, inode.size)).indexOf('SLR1')
  expect(receipt).toBeGreaterThan(0)
  inode.write(receipt, [new Uint8Array(BLOCK)])
  storage.settle()
  return world
}

for (const [where, length] of [
  ['beside the log', LARGE],
  ['in the log', BLOCK],
] as const) {
  test.each(['none', 'missing', 'torn'] as const)(`the last frame counts only with all its data ${where}: %s`, async (change) => {
    const world = await killed([[write('a', length, 7)], [write('a', length, 8), write('b', BLOCK, 9)]], 8, change)
    for (let life = 0; life < 2; life++) {
      const env = world.process('osd')
      expect((await world.run(fsckBlockStore(env, path))).errors).toEqual([])
      const store = await world.run(openBlockStore(env, path, unhurried))
      expect(await world.run(valuesOf(store, 'a'))).toEqual(change === 'none' ? [8] : [7])
      expect(await world.run(valuesOf(store, 'b'))).toEqual(change === 'none' ? [9] : 'ENOENT')
      // The same bytes come to the same blocks again, as when a client tries again: the void frame must not come to life by that.
      await world.run(store.queueTransaction([write(`again${life}`, length, 8)]))
      world.kill('osd')
    }
  })

  test(`an earlier frame with damaged data ${where} counts, and the damage is told`, async () => {
    const world = await killed([[write('a', length, 7), write('b', BLOCK, 9)], [write('c', length, 8)]], 7, 'torn')
    const env = world.process('osd')
    expect((await world.run(fsckBlockStore(env, path))).errors).toMatchObject([{ kind: 'data', object: `${cid}/a` }])
    const store = await world.run(openBlockStore(env, path))
    expect(await world.run(Promise.all(['a', 'b', 'c'].map((name) => valuesOf(store, name))))).toEqual(['EIO', [9], [8]])
  })
}

test('a write into a part of a damaged block is replayed as it was computed', async () => {
  const world = await killed([[write('a', LARGE, 7)], [write('b', BLOCK, 1)]], 7, 'torn')
  const store = await world.run(openBlockStore(world.process('osd'), path, unhurried))
  await world.run(store.queueTransaction([write('a', 10, 8, 5), write('a', 10, 8, BLOCK + 5)]))
  world.kill('osd')
  const again = await world.run(openBlockStore(world.process('osd'), path))
  await expect(world.run(again.read(cid, oid('a'), 5, 10))).rejects.toMatchObject({ code: 'EIO' })
  expect([...(await world.run(again.read(cid, oid('a'), BLOCK + 4, 2)))]).toEqual([7, 8])
})

test.each([
  ['in part, twice', [[write('a', 10, 2, 100)], [write('a', 10, 3, 200)]], [1, 2, 3]],
  [
    'a copy of it, then itself',
    [[{ op: 'cloneRange', cid, oid: oid('a'), to: oid('b'), offset: 0, length: 9, toOffset: 0 }], [write('a', BLOCK, 2)]],
    [2, 1],
  ],
  ['anew, then over that in the same frame', [[write('a', LARGE, 2), write('a', BLOCK, 3)]], [3, 2]],
] satisfies [string, StoreOp[][], number[]][])(
  'blocks that are newer than the KV store: an object is written %s',
  async (_, frames, values) => {
    for (const seed of [100, 200, 300]) {
      await atEveryWritePoint<true>({
        seed,
        async prepare(env) {
          await made(env)
          const store = await openBlockStore(env, path)
          await store.queueTransaction([write('a', LARGE, 1), write('b', 9, 1)])
          await store.close()
        },
        async workload(env, note) {
          const store = await openBlockStore(env, path, unhurried)
          for (const ops of frames) await store.queueTransaction(ops)
          note(true)
          await store.close()
        },
        async check(env, noted) {
          if (noted.length === 0) return
          const store = await openBlockStore(env, path)
          expect([await valuesOf(store, 'a'), await valuesOf(store, 'b')]).toEqual([values, [1]])
        },
      })
    }
  },
)

test('a frame that a killed process had not synced is made durable before a replay writes over blocks for it', async () => {
  for (let seed = 1; seed <= 40; seed++) {
    const world = new SimWorld({ seed })
    const machine = world.machine('osd')
    const first = async (env: Env): Promise<void> => {
      await made(env)
      const before = await openBlockStore(env, path)
      await before.queueTransaction([write('a', BLOCK, 1)])
      await before.close()
      const store = await openBlockStore(env, path, unhurried)
      machine.crashAt(2, { powerLoss: false })
      await store.queueTransaction([write('a', BLOCK, 2)])
    }
    void first(world.process('osd'))
    await world.run(() => !world.alive('osd'))
    expect(machine.lastWritePoint).toBe('sync')
    const second = world.process('osd')
    machine.crashAt(1 + (seed % 3))
    void openBlockStore(second, path)
    await world.run(() => !world.alive('osd'))
    const store = await world.run(openBlockStore(world.process('osd'), path))
    expect([[1], [2]]).toContainEqual(await world.run(valuesOf(store, 'a')))
  }
})

test('a disk that others fill while records wait refuses none of them later', async () => {
  const world = new SimWorld({ seed: 2, disk: { capacityBytes: 64 << 20 } })
  const env = world.process('osd')
  const story = async (): Promise<void> => {
    await mkfsBlockStore(env, path, { sizeBytes: 1 << 30, logBytes: 8 << 20 })
    const store = await openBlockStore(env, path, unhurried)
    await store.queueTransaction([{ op: 'createCollection', cid }])
    const names = Array.from({ length: 100 }, (_, i) => `o${i}`)
    for (const [i, name] of names.entries()) await store.queueTransaction([write(name, 4 * BLOCK, i + 1)])
    await world.sleep(100)
    // A fiftieth of what the data takes is left, for the metadata.
    const other = await env.disk.open('/other', 'create')
    await other.write(0, [new Uint8Array((await env.disk.space(path)).freeBytes - 8 * BLOCK)])
    await expect(store.queueTransaction([write('more', 40 << 20, 1)])).rejects.toMatchObject({ code: 'ENOSPC' })
    await store.close()
    const again = await openBlockStore(env, path)
    for (const [i, name] of names.entries()) expect(await valuesOf(again, name)).toEqual([i + 1])
  }
  await world.run(story())
})

test('a full store takes a small write only while it has a block for it and for all that wait', async () => {
  const world = new SimWorld({ seed: 3 })
  const env = world.process('osd')
  const story = async (): Promise<void> => {
    await mkfsBlockStore(env, path, { sizeBytes: 1 << 20, logBytes: 4 << 20 })
    const store = await openBlockStore(env, path, { tunables: { ...unhurried.tunables, sliceRecords: 1000 } })
    await store.queueTransaction([{ op: 'createCollection', cid }])
    const sent = Array.from({ length: 300 }, (_, i) => store.queueTransaction([write(`o${i}`, i === 230 ? 10 * BLOCK : BLOCK, 1)]))
    const outcomes = (await Promise.allSettled(sent)).map((one) => (one.status === 'fulfilled' ? 'durable' : one.reason.code))
    expect([outcomes.lastIndexOf('durable'), outcomes.indexOf('ENOSPC')]).toEqual([230, 231])
    await store.close()
    expect(await fsckBlockStore(env, path)).toMatchObject({ errors: [], objects: 231, blocks: 240 })
  }
  await world.run(story())
})

test('a record that goes bad under a write that waits ends the store; the next start has all else, and says what it has not', async () => {
  const world = await killed([[write('a', BLOCK, 7)]], 7, 'none')
  const env = world.process('osd')
  let isBad = false
  const open: Env['kv']['open'] = async (...args) => {
    const kv = await env.kv.open(...args)
    const get = kv.get.bind(kv)
    const flipped = (key: Uint8Array): Uint8Array | undefined => get(key)?.map((byte, i) => (i === 3 ? byte ^ 1 : byte))
    return Object.assign(kv, { get: (key: Uint8Array) => (isBad && Buffer.from(key).includes('a\0\0') ? flipped(key) : get(key)) })
  }
  const story = async (): Promise<void> => {
    await (await openBlockStore(env, path)).close()
    const store = await openBlockStore({ ...env, kv: { open } }, path)
    await store.queueTransaction([write('a', BLOCK, 8)])
    await store.queueTransaction([write('b', BLOCK, 9)])
    isBad = true
    expect(await valuesOf(store, 'b')).toBe('EIO')
    expect(store.failure).toBeDefined()
    await store.close()
    const again = await openBlockStore({ ...env, kv: { open } }, path)
    expect(again.flaws).toEqual([expect.stringMatching(/^1 logged changes could not be replayed: checksum mismatch/)])
    expect([await valuesOf(again, 'a'), await valuesOf(again, 'b')]).toEqual(['EIO', [9]])
  }
  await world.run(story())
})

test('the file grows by written zeros, ahead of small writes, and has no holes', async () => {
  const world = new SimWorld({ seed: 4 })
  const env = world.process('osd')
  const story = async (): Promise<void> => {
    await mkfsBlockStore(env, path, { sizeBytes: 1 << 30, logBytes: 4 << 20 })
    const inode = world.machine('osd').storage.inode(`${path}/block`)
    const store = await openBlockStore(env, path)
    await store.queueTransaction([{ op: 'createCollection', cid }])
    let grown = 0
    for (let i = 0; i < 200; i++) {
      const { size } = inode
      await store.queueTransaction([write(`o${i}`, 16 * BLOCK, 1)])
      if (((await store.diskOffset(cid, oid(`o${i}`), 16 * BLOCK - 1)) as number) >= size) grown++
      await world.sleep(1)
    }
    await store.close()
    expect([grown, inode.allocatedBytes]).toEqual([0, inode.size])
  }
  await world.run(story())
})
