// The buffers of uploads return to the pool while requests are running. A buffer that returned too early would show as wrong data.
import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { allocateBytes, markReceived } from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { ReceivedBuffers } from '../../../../src/rgw/storage/buckets/received-buffers.ts'
import { startFixture } from '../harness.ts'

const BUFFER_BYTES = 64 << 10

test('a buffer is released exactly when the body has moved on and all its parts are written, in any order', () => {
  for (let seed = 1; seed <= 100; seed++) {
    const random = new SimRandom(seed)
    const tracked = new ReceivedBuffers()
    const buffers = Array.from({ length: 4 }, () => allocateBytes(BUFFER_BYTES))
    const unwritten: { index: number; part: Uint8Array }[] = []
    const check = (current: number): void =>
      expect(buffers.map(({ length }) => length === 0)).toEqual(
        buffers.map((_, index) => index < current && !unwritten.some((one) => one.index === index)),
      )
    const writeOne = (): void => tracked.written(unwritten.splice(random.below(unwritten.length), 1).map(({ part }) => part))
    for (const [index, buffer] of buffers.entries()) {
      markReceived(buffer)
      for (let at = 0; at < BUFFER_BYTES; at += BUFFER_BYTES / 4) {
        const part = buffer.subarray(at + random.below(100), at + BUFFER_BYTES / 4)
        tracked.next(part)
        if (random.chance(0.8)) {
          tracked.hold(part)
          unwritten.push({ index, part })
        }
        if (random.chance(0.3)) tracked.next(new Uint8Array(10))
        while (unwritten.length > 0 && random.chance(0.4)) writeOne()
        check(index)
      }
    }
    tracked.next(undefined)
    for (check(buffers.length); unwritten.length > 0; check(buffers.length)) writeOne()
  }
})

test.each([2, 40])('concurrent uploads of all sizes and encodings are stored intact, with a budget of %i MiB', async (mib) => {
  const fixture = await startFixture({ limits: { memoryBytesMax: mib << 20 }, options: { rgw_obj_stripe_size_bytes: 256 << 10 } })
  onTestFinished(() => fixture.stop())
  const { s3 } = fixture
  const Bucket = 'bodies'
  await s3.createBucket({ Bucket })
  const md5 = (bytes: Uint8Array): string => createHash('md5').update(bytes).digest('hex')
  const client = async (lane: number): Promise<void> => {
    const random = new SimRandom(lane)
    for (const size of [40_000, 65_536, 300_001, 1_500_000]) {
      const data = Buffer.alloc(size, random.bytes(4099))
      const pieces: Buffer[] = []
      for (let at = 0; at < size; at += pieces.at(-1)?.length ?? 0) pieces.push(data.subarray(at, at + random.pick([8192, 9001, 200_000])))
      const Key = `${lane}-${size}`
      // The SDK sends a stream with the aws-chunked encoding.
      await s3.putObject({ Bucket, Key, Body: lane % 2 === 0 ? data : Readable.from(pieces), ContentLength: size })
      const stored = await (await s3.getObject({ Bucket, Key })).Body?.transformToByteArray()
      expect(md5(stored ?? new Uint8Array())).toBe(md5(data))
    }
  }
  await Promise.all([1, 2, 3, 4].map(client))
})
