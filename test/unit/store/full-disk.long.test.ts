// A block store on a file system that fills up.
import { expect, test } from 'vitest'
import type { Env } from '../../../src/env/mod.ts'
import { SimRandom, SimWorld } from '../../../src/env/sim/mod.ts'
import { type BlockStore, fsckBlockStore, mkfsBlockStore, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'

const MIB = 1 << 20
const path = '/osd'
const cid = '1.0'
const oid = (n: number) => ({ hash: n, namespace: '', name: `o${n}`, snap: 0 })
const write = (n: number, bytes: number): StoreOp[] => [{ op: 'write', cid, oid: oid(n), offset: 0, data: [new Uint8Array(bytes)] }]
const remove = (n: number): StoreOp[] => [{ op: 'remove', cid, oid: oid(n) }]

async function onSmallDisk(seed: number, story: (env: Env, store: BlockStore, world: SimWorld) => Promise<void>): Promise<void> {
  const world = new SimWorld({ seed, disk: { capacityBytes: 56 * MIB } })
  const env = world.process('osd')
  const run = async (): Promise<void> => {
    await mkfsBlockStore(env, path, { logBytes: MIB })
    const store = await openBlockStore(env, path)
    await store.queueTransaction([{ op: 'createCollection', cid }])
    await story(env, store, world)
  }
  await world.run(run())
}

test.for([1, 2, 3])('all space that it reports as available takes writes, also right after removals (seed %i)', (seed) =>
  onSmallDisk(seed, async (env, store) => {
    const random = new SimRandom(seed, 'sizes')
    let stored: number[] = []
    for (let cycle = 0, n = 0; cycle < 4; cycle++) {
      for (;;) {
        const bytes = random.pick([4096, 100_000, MIB, 4 * MIB])
        if ((await store.space()).availBytes < bytes + 4096) break
        await store.queueTransaction(write(++n, bytes))
        stored.push(n)
      }
      expect((await store.space()).dataBytes).toBeGreaterThan(24 * MIB)
      stored = random.shuffle(stored)
      for (const gone of stored.splice(0, Math.ceil(stored.length * random.pick([0.2, 0.5, 1])))) await store.queueTransaction(remove(gone))
    }
    await store.close()
    expect(await fsckBlockStore(env, path)).toMatchObject({ errors: [], objects: stored.length })
  }),
)

test('a refused write leaves no blocks behind that count as available', () =>
  onSmallDisk(1, async (_env, store, world) => {
    await store.space()
    await world.sleep(100)
    const { availBytes } = await store.space()
    await expect(store.queueTransaction(write(1, 48 * MIB))).rejects.toMatchObject({ code: 'ENOSPC' })
    expect((await store.space()).availBytes).toBeLessThanOrEqual(availBytes)
  }))

test('after another program has taken all space it opens, removes, and uses the freed blocks', () =>
  onSmallDisk(1, async (env, store, world) => {
    await store.space()
    await store.queueTransaction(write(1, 8 * MIB))
    await store.close()
    world.machine('osd').storage.volume.fill()
    const again = await openBlockStore(env, path)
    await again.queueTransaction(remove(1))
    expect((await again.space()).availBytes).toBeGreaterThanOrEqual(8 * MIB)
    await again.queueTransaction(write(2, 8 * MIB))
    await again.close()
  }))
