// The journal in isolation, on an in-memory pool.
import { expect, test, vi } from 'vitest'
import { pb } from '../../../proto/mod.ts'
import { silentLogger } from '../../../src/base/mod.ts'
import { Journaler } from '../../../src/mds/journaler.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'

test.each([65_536, 70_001])('appends begin on a block, and are replayed across objects of %i bytes and a take-over', async (objectSize) => {
  const memory = new MemoryRados()
  await memory.createPool('meta')
  const io = await memory.openPool('meta')
  const writes = vi.spyOn(io, 'write')
  const onError = vi.fn()
  const options = { env: memory.env, io, log: silentLogger, onDurable: () => {}, onFull: () => {}, onError }
  const appended: string[] = []
  const append = async (journal: Journaler, sizes: readonly number[]): Promise<void> => {
    for (const size of sizes) {
      const op = String(appended.length % 10).repeat(size)
      const seq = appended.push(op)
      journal.append(seq, pb.MdsEvent.encode({ seq, op }))
      await journal.drained()
    }
  }
  const takeOver = async (incarnation: number): Promise<Journaler> => {
    const journal = (await Journaler.open(options)) as Journaler
    const replayed: string[] = []
    await journal.replay(({ op }) => replayed.push(op))
    expect(replayed).toEqual(appended)
    await journal.takeOver(incarnation)
    return journal
  }
  const sizes = [10, 10, 5000, 300, 150_000, 1, 4096, 60_000, 7]
  await append(await Journaler.create(options, objectSize, 1), sizes)
  expect(new Set(writes.mock.calls.map(([, , offset = 0]) => offset % 4096))).toEqual(new Set([0]))
  await append(await takeOver(2), sizes)
  await takeOver(3)
  expect(onError).not.toHaveBeenCalled()
})
