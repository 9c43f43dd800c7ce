// A block store returns the space of deleted data to the file system. crash-cycles.long.test.ts mixes this with random transactions.
import { expect, test } from 'vitest'
import type { Env } from '../../../src/env/mod.ts'
import { atEveryWritePoint, SimRandom, SimWorld } from '../../../src/env/sim/mod.ts'
import { type BlockStore, expandBlockStore, fsckBlockStore, mkfsBlockStore, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'

const KIB = 1 << 10
const MIB = 1 << 20
const path = '/osd'
const cid = '1.0'
const logBytes = 128 * KIB
/** The superblock, the blocks before the log, and the log. */
const emptyBytes = MIB + logBytes
const tunables = { shrinkMinBytes: 256 * KIB, shrinkDelayMs: 100, applyDelayMs: 20 }
const at = (n: number) => ({ cid, oid: { hash: n, namespace: '', name: `o${n}`, snap: 0 } })
const write = (n: number, bytes: number, fill = n): StoreOp => ({
  op: 'write',
  ...at(n),
  offset: 0,
  data: [new Uint8Array(bytes).fill(fill)],
})
const remove = (n: number): StoreOp => ({ op: 'remove', ...at(n) })
const clone = (n: number, to: number): StoreOp => ({ op: 'clone', ...at(n), to: at(to).oid })
const fileBytes = async (env: Env): Promise<number | undefined> => (await env.disk.stat(`${path}/block`))?.size
const sleep = (env: Env, ms: number): Promise<void> => new Promise((resolve) => env.timers.after(ms, resolve))

async function create(env: Env, ...ops: StoreOp[]): Promise<BlockStore> {
  await mkfsBlockStore(env, path, { logBytes })
  const store = await openBlockStore(env, path, { tunables })
  for (const op of [{ op: 'createCollection', cid } as const, ...ops]) await store.queueTransaction([op])
  return store
}
async function expectData(store: BlockStore, n: number, bytes: number, fill = n): Promise<void> {
  expect(Buffer.alloc(bytes, fill).equals(await store.read(cid, at(n).oid, 0, 64 * MIB))).toBe(true)
}
/** Runs a story, and then checks the store that it returns with fsck. */
function simulate(story: (env: Env, world: SimWorld) => Promise<BlockStore>, capacityBytes = 2 ** 40): Promise<void> {
  const world = new SimWorld({ seed: 1, disk: { capacityBytes } })
  const env = world.process('osd')
  return world.run(
    story(env, world).then(async (store) => {
      expect(store.failure).toBeUndefined()
      await store.close()
      expect((await fsckBlockStore(env, path)).errors).toEqual([])
    }),
  )
}

test('objects at the end of the file move while they are read, and clones still share their blocks', () =>
  simulate(async (env) => {
    const store = await create(env, write(1, 4 * MIB), write(2, 600 * KIB), clone(2, 3), clone(2, 4), write(5, 64 * KIB), remove(1))
    const { dataBytes } = await store.space()
    for (let i = 0; i < 40; i++) await Promise.all([expectData(store, 3, 600 * KIB, 2), expectData(store, 5, 64 * KIB), sleep(env, 5)])
    await sleep(env, 1000)
    expect(await fileBytes(env)).toBe(emptyBytes)
    expect((await store.space()).dataBytes).toBe(dataBytes)
    await store.queueTransaction([write(2, 4 * KIB, 9)])
    await expectData(store, 4, 600 * KIB, 2)
    return store
  }))

test.for([
  ['overwritten', write(2, 4 * KIB, 9)],
  ['cloned', clone(2, 3)],
] as const)('an object that is %s while its blocks are being copied keeps its data and shares its blocks', ([, change]) =>
  simulate(async (env) => {
    await (await create(env, write(1, MIB), write(2, 512 * KIB), { op: 'truncate', ...at(2), size: 4 * KIB }, remove(1))).close()
    let duringCopy: (() => Promise<void>) | undefined = () => store.queueTransaction([change])
    const open: Env['disk']['open'] = async (...args) => {
      const file = await env.disk.open(...args)
      const write = file.write.bind(file)
      const interrupted: typeof write = async (offset, chunks, isBulk) => {
        const interruption = isBulk ? duringCopy : undefined
        if (interruption) duringCopy = undefined
        await interruption?.()
        return write(offset, chunks)
      }
      return Object.assign(file, { write: interrupted })
    }
    const store = await openBlockStore({ ...env, disk: { ...env.disk, open } }, path, { tunables })
    await sleep(env, 2000)
    expect([duringCopy, await fileBytes(env), (await store.space()).dataBytes]).toEqual([undefined, emptyBytes, 4 * KIB])
    await expectData(store, 2, 4 * KIB, change.op === 'write' ? 9 : 2)
    return store
  }),
)

test('a block that is overwritten without a pause does not keep the file long', () =>
  simulate(async (env) => {
    const store = await create(env, write(1, 4 * MIB), write(2, 512 * KIB), { op: 'truncate', ...at(2), size: 4 * KIB }, remove(1))
    let fill = 0
    for (; fill < 1000 && (await fileBytes(env)) !== emptyBytes; fill++) await store.queueTransaction([write(2, 4 * KIB, fill + 1)])
    expect(await fileBytes(env)).toBe(emptyBytes)
    await expectData(store, 2, 4 * KIB, fill)
    return store
  }))

test('steady overwrites never shrink the file, and deleting a fifth of the data does', () =>
  simulate(async (env) => {
    const store = await create(env, ...Array.from({ length: 50 }, (_, n) => write(n, 128 * KIB)))
    const random = new SimRandom(1, 'objects')
    let longest = 0
    for (let i = 0; i < 150; i++) {
      await store.queueTransaction([write(random.below(50), 128 * KIB)])
      await sleep(env, i % 30 === 29 ? 1000 : 5)
      expect(await fileBytes(env)).toBeGreaterThanOrEqual(longest)
      longest = (await fileBytes(env)) as number
    }
    await store.queueTransaction(Array.from({ length: 10 }, (_, n) => remove(5 * n)))
    await sleep(env, 2000)
    expect(await fileBytes(env)).toBeLessThan(40 * 128 * KIB + 512 * KIB)
    return store
  }))

test('a file system without free space gets the space back', () =>
  simulate(async (env, world) => {
    const store = await create(env)
    await store.space()
    for (const op of [write(1, 6 * MIB), write(2, 512 * KIB)]) await store.queueTransaction([op])
    world.machine('osd').storage.volume.fill()
    await store.queueTransaction([remove(1)])
    await sleep(env, 2000)
    expect(await fileBytes(env)).toBe(emptyBytes)
    await expectData(store, 2, 512 * KIB)
    return store
  }, 40 * MIB))

test('a damaged block stays in place and unreadable until its object is rewritten', () =>
  simulate(async (env) => {
    const store = await create(env, write(1, 2 * MIB), write(2, 512 * KIB))
    const file = await env.disk.open(`${path}/block`, 'rw')
    await file.write((await store.diskOffset(cid, at(2).oid, 0)) as number, [new Uint8Array([0])])
    await store.queueTransaction([remove(1)])
    await sleep(env, 1000)
    await expect(store.read(cid, at(2).oid, 0, 1)).rejects.toMatchObject({ code: 'EIO' })
    await store.queueTransaction([write(2, 512 * KIB)])
    await sleep(env, 10_000)
    expect(await fileBytes(env)).toBe(emptyBytes)
    return store
  }))

test('the KV store is compacted after most objects were removed', () =>
  simulate(async (env, world) => {
    const ids = Array.from({ length: 40 }, (_, n) => n)
    const store = await create(env, ...ids.map((n): StoreOp => ({ op: 'omapSet', ...at(n), pairs: [['k', new Uint8Array(20 * KIB)]] })))
    await sleep(env, 1000)
    const { volume } = world.machine('osd').storage
    const before = volume.freeBytes
    await store.queueTransaction(ids.map(remove))
    await sleep(env, 1000)
    expect(volume.freeBytes - before).toBeGreaterThan(700 * KIB)
    return store
  }))

test('a power cut at any point of a shrink loses nothing, and the shrink finishes after the restart', async () => {
  const points = await atEveryWritePoint<number>({
    seed: 1,
    tear: true,
    prepare: async (env) => (await create(env, write(1, MIB), write(2, 512 * KIB), clone(2, 3), write(4, 256 * KIB), remove(1))).close(),
    async workload(env) {
      await openBlockStore(env, path, { tunables })
      await sleep(env, 1000)
    },
    async check(env) {
      expect((await fsckBlockStore(env, path)).errors).toEqual([])
      const store = await openBlockStore(env, path, { tunables })
      await sleep(env, 1000)
      await Promise.all([expectData(store, 2, 512 * KIB), expectData(store, 3, 512 * KIB, 2), expectData(store, 4, 256 * KIB)])
      expect(await fileBytes(env)).toBe(emptyBytes)
    },
  })
  expect(points).toBeGreaterThan(5)
})

test('a crash while a full store is expanded loses nothing, and the repeated command adds the capacity', async () => {
  const points = await atEveryWritePoint<number>({
    seed: 1,
    tear: true,
    async prepare(env) {
      await mkfsBlockStore(env, path, { logBytes, sizeBytes: MIB })
      const store = await openBlockStore(env, path, { tunables })
      await store.queueTransaction([{ op: 'createCollection', cid }, write(1, 768 * KIB)])
      await expect(store.queueTransaction([write(2, 768 * KIB)])).rejects.toMatchObject({ code: 'ENOSPC' })
      await store.close()
    },
    workload: async (env) => void (await expandBlockStore(env, path)),
    async check(env) {
      await expandBlockStore(env, path)
      expect((await fsckBlockStore(env, path)).errors).toEqual([])
      const store = await openBlockStore(env, path, { tunables })
      await store.queueTransaction([write(2, 768 * KIB)])
      await Promise.all([expectData(store, 1, 768 * KIB), expectData(store, 2, 768 * KIB)])
    },
  })
  expect(points).toBeGreaterThan(1)
})
