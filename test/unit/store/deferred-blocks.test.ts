// Logged blocks wait for their checkpoint in memory that is used again.
import { expect, test } from 'vitest'
import { SimRandom, SimWorld } from '../../../src/env/sim/mod.ts'
import { DeferredBlocks } from '../../../src/store/block/deferred-blocks.ts'
import { mkfsBlockStore, openBlockStore } from '../../../src/store/mod.ts'

const BLOCK = 4096
const block = (value: number) => ({ bytes: new Uint8Array(BLOCK).fill(value), checksum: 2 ** 32 - 1 - value })
const valuesOf = (bytes: Uint8Array): number[] => [...new Set(bytes)]

function filled(count: number, before?: DeferredBlocks): DeferredBlocks {
  const blocks = new DeferredBlocks(before)
  for (let number = 0; number < count; number++) blocks.set(number, block(number % 256))
  return blocks
}
const memoryOf = (blocks: DeferredBlocks): Set<unknown> => new Set([...blocks.keys()].map((number) => blocks.get(number)?.bytes.buffer))

test('each generation holds what a map holds, while the one before is written and gives its memory on', () => {
  const random = new SimRandom(1)
  let closed: { blocks: DeferredBlocks; model: Map<number, number> } | undefined
  for (let generation = 0; generation < 8; generation++) {
    const open = { blocks: new DeferredBlocks(closed?.blocks), model: new Map<number, number>() }
    for (let step = 0; step < 300; step++) {
      const [number, value] = [random.below(100), random.below(256)]
      if (random.below(4) === 0) for (const each of [open.blocks, open.model]) each.delete(number)
      else {
        open.blocks.set(number, block(value))
        open.model.set(number, value)
      }
      if (step !== 100 || !closed) continue
      const { blocks, model } = closed
      const held = [...blocks.keys()].map((key) => [key, valuesOf(blocks.get(key)!.bytes), blocks.get(key)!.checksum])
      expect(held).toEqual([...model].map(([key, one]) => [key, [one], block(one).checksum]))
      blocks.release()
    }
    closed = open
  }
})

test('a steady load needs no new memory, and what a burst took is let go after it', () => {
  const burst = filled(1000)
  const taken = memoryOf(burst)
  const usedAgain = (blocks: DeferredBlocks): number => [...memoryOf(blocks)].filter((page) => taken.has(page)).length
  burst.release()
  const steady = filled(1000, burst)
  expect(usedAgain(steady)).toBe(taken.size)
  steady.release()
  const quiet = filled(1, steady)
  quiet.release()
  expect(usedAgain(filled(1000, quiet))).toBe(2)
})

test('what has been read of a logged block stays as it was, whatever is written afterwards', async () => {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('osd')
  const [cid, oid] = ['1.0', { hash: 1, namespace: '', name: 'a', snap: 0 }]
  await world.run(mkfsBlockStore(env, '/osd', { sizeBytes: 64 << 20, logBytes: 256 << 10 }))
  const store = await world.run(openBlockStore(env, '/osd'))
  await world.run(store.queueTransaction([{ op: 'createCollection', cid }]))
  const read: Uint8Array[] = []
  // Several times around the log, so through several checkpoints.
  for (let value = 0; value < 100; value++) {
    await world.run(store.queueTransaction([{ op: 'write', cid, oid, offset: 0, data: [block(value).bytes] }]))
    read.push(await world.run(store.read(cid, oid, 0, BLOCK)))
  }
  expect(read.map(valuesOf)).toEqual(read.map((_, value) => [value]))
})
