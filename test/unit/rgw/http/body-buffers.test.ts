// The buffers of uploads return to the pool while requests are running. A buffer that returned too early would show as wrong data.
import { createHash } from 'node:crypto'
import { Readable } from 'node:stream'
import { expect, onTestFinished, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { startFixture } from '../harness.ts'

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
