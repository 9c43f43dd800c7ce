// An OSD's log and objects must not continue without a refused transaction. With `failStop`, no transaction queued after it is applied.
import { expect, test } from 'vitest'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { MemoryStore, mkfsBlockStore, type ObjectKey, type ObjectStore, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'

const path = '/osd'
const cid = '1.0'
const TOTAL = 4 << 20
const write = (name: string, length: number): StoreOp => ({
  op: 'write',
  cid,
  oid: { hash: 1, namespace: '', name, snap: 0 },
  offset: 0,
  data: [new Uint8Array(length).fill(1)],
})
const nameOf = ({ name }: ObjectKey): string => name

/** Queues three transactions together: a valid one, one larger than the store, and another valid one. @returns which were applied. */
async function queueThree(store: ObjectStore): Promise<boolean[]> {
  await store.queueTransaction([{ op: 'createCollection', cid }])
  const queued = [write('before', 10), write('too large', 2 * TOTAL), write('behind', 10)].map((op) => store.queueTransaction([op]))
  return (await Promise.allSettled(queued)).map(({ status }) => status === 'fulfilled')
}

test.each([false, true])('a store on a disk, failStop %s', async (failStop) => {
  const world = new SimWorld({ seed: 1 })
  const story = async (): Promise<void> => {
    const env = world.process('osd')
    await mkfsBlockStore(env, path, { sizeBytes: TOTAL, logBytes: 512 << 10 })
    const store = await openBlockStore(env, path, { failStop })
    expect(await queueThree(store)).toEqual([true, false, !failStop])
    expect(store.failure !== undefined).toBe(failStop)
    await store.close().catch(() => {})
    const again = await openBlockStore(env, path)
    const names = (await again.listObjects(cid, { max: 9 })).objects.map(nameOf)
    expect(names.includes('behind')).toBe(!failStop)
    await again.close()
  }
  await world.run(story(), 60_000)
})

test.each([false, true])('a store in memory, failStop %s', async (failStop) => {
  const store = new MemoryStore({ totalBytes: TOTAL, failStop })
  expect(await queueThree(store)).toEqual([true, false, !failStop])
  await store.close()
  const again = new MemoryStore({ disk: store.disk })
  expect((await again.listObjects(cid, { max: 9 })).objects.map(nameOf)).toEqual(failStop ? ['before'] : ['before', 'behind'])
})
