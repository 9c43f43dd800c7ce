// CRC-64/NVME against its definition, one bit at a time.
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { crc64nvme } from '../../../../src/base/mod.ts'

test('every length has the checksum of the definition, in one piece and in two', () => {
  expect(crc64nvme(Buffer.from('123456789'))).toBe(0xae8b14860a799888n)
  const data = randomBytes(34_000)
  const ones = 2n ** 64n - 1n
  let register = ones
  for (let length = 0; length < data.length; length++) {
    if (length < 1500 || length % 257 === 0) {
      const [whole, cut] = [data.subarray(0, length), length >> 2]
      if (crc64nvme(whole) !== (register ^ ones) || crc64nvme(whole.subarray(cut), crc64nvme(whole.subarray(0, cut))) !== (register ^ ones))
        expect.fail(`${length} bytes`)
    }
    register ^= BigInt(data[length] as number)
    for (let bit = 0; bit < 8; bit++) register = (register >> 1n) ^ (register & 1n ? 0x9a6c9329ac4bc9b5n : 0n)
  }
})
