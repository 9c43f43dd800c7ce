// XXH64 of data that is copied into WebAssembly's memory in batches.
import { expect, test } from 'vitest'
import reference from 'xxhash-wasm'
import { createXxh64, xxh64 } from '../../../../src/base/mod.ts'
import { seededRandom } from '../../msg/memory-network.ts'

test('large data has the same sum as the package computes, in one piece and in chunks', async () => {
  const { h64Raw } = await reference()
  for (const length of [0, 65_536, 65_537, 300_007]) {
    const data = seededRandom(length).bytes(length)
    const running = createXxh64(7n)
    running.update(data.subarray(0, 13))
    running.update(data.subarray(13))
    expect([xxh64(data, 7n), running.digest()]).toEqual([h64Raw(data, 7n), h64Raw(data, 7n)])
  }
})
