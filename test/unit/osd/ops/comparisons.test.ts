// Checksums, comparisons that report the offset of a mismatch, and hints on a cluster of OSDs, and the limit on what one operation may
// request.
import { expect, test } from 'vitest'
import { crc32c, utf8, xxh32, xxh64 } from '../../../../src/base/mod.ts'
import { cleanCluster, codeOf, text } from '../harness.ts'

test('checksums, comparisons and hints', async () => {
  const cluster = await cleanCluster({ seed: 11 })
  const io = cluster.client().ioctx()
  const story = async (): Promise<void> => {
    const data = Buffer.from(Array.from({ length: 64 }, (_, i) => i * 7))
    await io.writeFull('a', data)
    const part = (i: number): Buffer => data.subarray(i * 16, i * 16 + 16)
    const parts = [0, 1, 2, 3]
    expect(await io.checksum('a', 'xxhash32', { chunkSize: 16 })).toEqual(parts.map((i) => BigInt(xxh32(part(i)))))
    expect(await io.checksum('a', 'xxhash64', { chunkSize: 16, init: 5 })).toEqual(parts.map((i) => xxh64(part(i), 5n)))
    // The common CRC-32C inverts what Ceph's hands out.
    expect(await io.checksum('a', 'crc32c', { offset: 16, length: 16 })).toEqual([BigInt(~crc32c(part(1)) >>> 0)])
    expect(await io.checksum('a', 'crc32c')).toEqual([BigInt(~crc32c(data) >>> 0)])
    expect(await codeOf(io.checksum('a', 'crc32c', { chunkSize: 15 }))).toBe('EINVAL')
    expect(await codeOf(io.checksum('a', 'crc32c', { offset: 60, length: 5 }))).toBe('EOVERFLOW')
    expect(await codeOf(io.checksum('b', 'crc32c'))).toBe('ENOENT')

    const other = Buffer.from(data.subarray(8, 24))
    await io.cmpExt('a', other, 8)
    other[11] = 0xff
    await expect(io.cmpExt('a', other, 8)).rejects.toMatchObject({ code: 'ECANCELED', mismatchOffset: 11 })
    const guarded = io.operate('a', (op) => op.cmpExt(other, 8).writeFull(utf8('never')))
    await expect(guarded).rejects.toMatchObject({ code: 'ECANCELED', mismatchOffset: 11 })
    await expect(io.cmpExt('a', Buffer.from([0, 0, 1]), 64)).rejects.toMatchObject({ mismatchOffset: 2 })

    await io.setXattr('a', 'n', '9')
    const guard = (...[comparison, value]: ['gt' | 'lt' | 'eq' | 'gte', number | bigint | string]) =>
      codeOf(io.operate('a', (op) => op.cmpXattr('n', comparison, value).setXattr('seen', '1')))
    expect(await guard('lt', 10)).toBe('ok')
    expect(await guard('lt', '10')).toBe('ECANCELED') // as bytes
    expect(await guard('eq', 9n)).toBe('ok')
    expect(await codeOf(io.operate('a', (op) => op.cmpXattr('absent', 'eq', 0)))).toBe('ok')
    await io.setXattr('a', 'n', String(2n ** 64n - 1n))
    expect(await guard('gte', 2n ** 64n - 1n)).toBe('ok')
    await io.setXattr('a', 'n', 'many')
    expect(await guard('eq', 9)).toBe('EINVAL')

    await io.setAllocHint('a', { expectedObjectSize: 4 << 20, expectedWriteSize: 4096, flags: 5 })
    await io.append('a', utf8('!'))
    expect((await io.stat('a')).allocHint).toEqual({ expectedObjectSize: 4 << 20, expectedWriteSize: 4096, flags: 5 })
    await io.setAllocHint('new', { expectedObjectSize: 1, expectedWriteSize: 1 })
    expect((await io.stat('new')).size).toBe(0)
    await io.remove('a')
    await io.writeFull('a', utf8('x'))
    expect((await io.stat('a')).allocHint).toBeUndefined()

    // A step that may fail, and flags that are hints.
    await io.operate('a', (op) => op.create().flags('excl', 'failok').write(utf8('y')).flags('fadvise_dontneed', 'fadvise_nocache'), {
      flags: ['ignore_cache', 'balance_reads'],
    })
    expect(text(await io.read('a', { flags: ['localize_reads'] }))).toBe('y')
    expect(io.lastVersion).toBe((await io.stat('a')).version)
    await expect(io.operate('a', (op) => op.flags('failok'))).rejects.toThrow(RangeError)
    const [absent, { size }] = await io.operateRead('a', (op) => op.getXattr('absent').flags('failok').stat())
    expect(absent).toMatchObject({ name: 'RadosError', code: 'ENODATA' })
    expect(size).toBe(1)
  }
  await cluster.world.run(story(), 60_000)
  expect(await cluster.differences()).toEqual([])
})

test('one operation cannot make an OSD gather more than it has memory for, nor count for minutes', async () => {
  const cluster = await cleanCluster({ seed: 11 })
  const io = cluster.client().ioctx()
  const story = async (): Promise<void> => {
    await io.writeFull('o', new Uint8Array(16 << 20))
    const all = io.operateRead('o', (op) => {
      let steps = op as ReturnType<typeof op.read>
      for (let i = 0; i < 1000; i++) steps = steps.read() as never
      return steps
    })
    expect(await codeOf(all)).toBe('E2BIG')
    expect(await codeOf(io.checksum('o', 'crc32c', { chunkSize: 1 }))).toBe('E2BIG')
    expect(await io.checksum('o', 'crc32c', { chunkSize: 4096 })).toHaveLength(4096)
    expect((await io.read('o')).length).toBe(16 << 20)
  }
  await cluster.world.run(story(), 60_000)
})
