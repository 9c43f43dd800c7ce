// Writes into blocks that are damaged at rest. They succeed, and the rest of the block stays unreadable until all of it is overwritten.
import { expect, test } from 'vitest'
import { hashPieces, noteSums } from '../../../src/base/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { mkfsBlockStore, type ObjectKey, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'

const path = '/osd'
const cid = '1.0'
const oid: ObjectKey = { hash: 1, namespace: '', name: 'a', snap: 0 }
const BLOCK = 4096
const write = (offset: number, length: number, value: number): StoreOp => ({
  op: 'write',
  cid,
  oid,
  offset,
  data: [new Uint8Array(length).fill(value)],
})

/** [what is written over the damaged second block of three, whether that leaves something of it] */
const writes: readonly (readonly [string, readonly StoreOp[], boolean])[] = [
  ['its middle', [write(BLOCK + 100, 50, 7)], true],
  ['its end and what follows', [write(2 * BLOCK - 10, 500, 7)], true],
  ['its beginning, with all before', [write(0, BLOCK + 10, 7)], true],
  ['twice in a transaction', [write(BLOCK + 1, 5, 7), write(BLOCK + 9, 5, 7)], true],
  ['a long one beside the log', [write(BLOCK + 100, 100_000, 7)], true],
  ['zeros', [{ op: 'zero', cid, oid, offset: BLOCK + 100, length: 500 }], true],
  ['a cut within it', [{ op: 'truncate', cid, oid, size: BLOCK + 5 }], true],
  ['all of it', [write(BLOCK, BLOCK, 7)], false],
  ['all of it, then a part', [write(BLOCK, BLOCK, 7), write(BLOCK + 5, 9, 8)], false],
  ['a part, then all of it', [write(BLOCK + 5, 9, 8), write(BLOCK, BLOCK, 7)], false],
]
test.each(writes)('%s', async (_what, ops, stays) => {
  const world = new SimWorld({ seed: 1 })
  const story = async (): Promise<void> => {
    const env = world.process('osd')
    await mkfsBlockStore(env, path, { sizeBytes: 4 << 20, logBytes: 512 << 10 })
    let store = await openBlockStore(env, path)
    await store.queueTransaction([{ op: 'createCollection', cid }])
    await store.queueTransaction([write(0, BLOCK, 1), write(BLOCK, BLOCK, 2), write(2 * BLOCK, BLOCK, 3)])
    await store.close()
    const inode = world.machine('osd').storage.inode(`${path}/block`)
    const at = Buffer.from(inode.read(0, inode.size)).indexOf(Buffer.alloc(BLOCK, 2))
    expect(at).toBeGreaterThan(0)
    inode.corrupt(at + 3000)
    store = await openBlockStore(env, path)
    await store.queueTransaction(ops)
    for (let life = 0; life < 3; life++) {
      const read = store.read(cid, oid, BLOCK, 8).then(
        () => 'read',
        (error: { code: string }) => error.code,
      )
      expect(await read).toBe(stays ? 'EIO' : 'read')
      expect((await store.read(cid, oid, 0, 8))[0]).toBe(ops.some((op) => op.op === 'write' && op.offset === 0) ? 7 : 1)
      await store.close()
      store = await openBlockStore(env, path)
      // Another write in part changes nothing of that.
      await store.queueTransaction([write(BLOCK + 2000, 3, 9)])
    }
    await store.queueTransaction([write(BLOCK, BLOCK, 5)])
    expect([...new Set(await store.read(cid, oid, BLOCK, BLOCK))]).toEqual([5])
    await store.close()
  }
  await world.run(story(), 60_000)
})

test('a disk that cannot be read for a moment damages nothing: the write into a part of a block is refused', async () => {
  const world = new SimWorld({ seed: 1 })
  const story = async (): Promise<void> => {
    const env = world.process('osd')
    await mkfsBlockStore(env, path, { sizeBytes: 4 << 20, logBytes: 512 << 10 })
    let store = await openBlockStore(env, path)
    await store.queueTransaction([{ op: 'createCollection', cid }, write(0, BLOCK, 1)])
    await store.close()
    store = await openBlockStore(env, path)
    await store.stat(cid, oid)
    const { errorChance } = world.machine('osd')
    errorChance.set('read', 1)
    await expect(store.queueTransaction([write(100, 50, 7)])).rejects.toMatchObject({ code: 'EIO' })
    errorChance.clear()
    expect([...new Set(await store.read(cid, oid, 0, BLOCK))]).toEqual([1])
    await store.queueTransaction([write(100, 50, 7)])
    expect([...new Set(await store.read(cid, oid, 0, BLOCK))]).toEqual([1, 7])
    await store.close()
  }
  await world.run(story(), 60_000)
})

test('data that has changed in memory since it came in is found to be damaged', async () => {
  const world = new SimWorld({ seed: 2 })
  const story = async (): Promise<void> => {
    const env = world.process('osd')
    await mkfsBlockStore(env, path, { sizeBytes: 4 << 20, logBytes: 512 << 10 })
    const store = await openBlockStore(env, path)
    await store.queueTransaction([{ op: 'createCollection', cid }])
    const data = new Uint8Array(20 * BLOCK).fill(5)
    noteSums(data, hashPieces(data))
    data[3 * BLOCK] = 6
    await store.queueTransaction([{ op: 'write', cid, oid, offset: 0, data: [data] }])
    await expect(store.read(cid, oid, 0, data.length)).rejects.toMatchObject({ code: 'EIO' })
    expect(await store.read(cid, oid, 4 * BLOCK, 16 * BLOCK)).toEqual(data.subarray(4 * BLOCK))
    await store.close()
  }
  await world.run(story(), 60_000)
})
