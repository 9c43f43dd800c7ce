// The pieces in which an upload is written, alone and among other uploads.
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { type Chunks, chunksLength } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { ByteBudget } from '../../../../src/rgw/common/byte-budget.ts'
import { MemoryBudget } from '../../../../src/rgw/common/memory-budget.ts'
import { stripeName } from '../../../../src/rgw/storage/buckets/layout.ts'
import { SlowUploads } from '../../../../src/rgw/storage/buckets/stripes/slow-uploads.ts'
import { StripeWriter } from '../../../../src/rgw/storage/buckets/stripes/writer.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { openTestStore } from '../harness.ts'

const MIB = 1 << 20
const STRIPE = 4 * MIB
const source = randomBytes(10 * MIB)

/** Uploads `size` bytes, and checks what is stored. @param others returns the number of other uploads before each chunk. */
async function upload(size: number, others: () => number, seed = 1): Promise<{ headBytes: number; writes: number[] }> {
  const { context } = await openTestStore(new MemoryRados())
  const { env, pools } = context
  const slow = new SlowUploads(env.timers, Number.MAX_SAFE_INTEGER, new MemoryBudget(env, 40 * MIB))
  const writes: number[] = []
  const budget = new (class extends ByteBudget {
    override take(bytes: number): Promise<void> {
      writes.push(bytes)
      return super.take(bytes)
    }
  })(16 * MIB)
  const idle = Array.from({ length: 20 }, () => ({ tick() {} }))
  const names = { bucketId: 'bucket', tag: 'tag' }
  const sizes = { stripeSize: STRIPE, headSize: STRIPE, expectedBytes: size }
  using writer = new StripeWriter(context, { ...names, ...sizes, budget, slow, beforeStripes: async () => {}, signal: undefined })
  const random = new SimRandom(seed)
  while (writer.size < size) {
    const count = others()
    for (const [n, other] of idle.entries()) n < count ? slow.add(other) : slow.delete(other)
    await writer.write(source.subarray(writer.size, Math.min(size, writer.size + random.pick([70_001, 300_000, 2 * MIB]))))
  }
  await writer.finish()
  for (const other of idle) slow.delete(other)
  const head = writer.head as Chunks
  const headBytes = chunksLength(head)
  const stripes = Array.from({ length: Math.ceil((size - headBytes) / STRIPE) }, (_, n) => pools.data.read(stripeName('bucket', 'tag', n)))
  expect(Buffer.concat([...head, ...(await Promise.all(stripes))]).equals(source.subarray(0, size))).toBe(true)
  expect(headBytes).toBe(Math.min(size, writer.headSize))
  return { headBytes, writes }
}

test.each([
  [0, STRIPE, [STRIPE, 5]],
  [15, 0, [...Array(4).fill(2 * MIB), 5]],
  [19, 0, [...Array(8).fill(MIB), 5]],
])(
  'beside %i other uploads, a large upload keeps a head of %i bytes and is written in aligned pieces',
  async (others, headBytes, writes) => {
    expect(await upload(8 * MIB + 5, () => others)).toEqual({ headBytes, writes })
  },
)

test('an object that fits into its head stays there among many uploads', async () => {
  expect(await upload(STRIPE, () => 19)).toEqual({ headBytes: STRIPE, writes: [] })
})

test.each([1, 2, 3, 4])('the bytes are stored intact while other uploads come and go (seed %i)', async (seed) => {
  const random = new SimRandom(seed, 'others')
  const size = STRIPE + 1 + random.below(6 * MIB)
  const { headBytes, writes } = await upload(size, () => random.pick([0, 0, 0, 15, 19]), seed)
  expect(writes.reduce((sum, bytes) => sum + bytes, headBytes)).toBe(size)
})

test('many fast uploads together process one piece in each turn of the event loop, so they cannot starve other clients', async () => {
  const { context, memory } = await openTestStore(new MemoryRados())
  const slow = new SlowUploads(context.env.timers, Number.MAX_SAFE_INTEGER, memory)
  const sizes = { stripeSize: STRIPE, headSize: STRIPE, expectedBytes: 2 * MIB }
  const options = { ...sizes, bucketId: 'bucket', budget: new ByteBudget(MIB), slow, beforeStripes: async () => {}, signal: undefined }
  using stack = new DisposableStack()
  const writers = Array.from({ length: 10 }, (_, n) => stack.use(new StripeWriter(context, { ...options, tag: `tag${n}` })))
  const done = Promise.all(writers.map((writer) => writer.write(source.subarray(0, 2 * MIB))))
  for (let turn = 0; turn <= 20; turn++, await new Promise(setImmediate))
    expect(writers.reduce((sum, { size }) => sum + size, 0)).toBe(turn * MIB)
  await done
})
