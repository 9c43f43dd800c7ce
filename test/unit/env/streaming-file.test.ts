import { randomBytes } from 'node:crypto'
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { describe, expect, onTestFinished, test } from 'vitest'
import { allocateForDisk, allowArenas, chunksLength, markExclusive, releaseBuffer, returnSlot, takeSlot } from '../../../src/base/mod.ts'
import { CachePolicy, LARGE_BYTES } from '../../../src/env/node/disk/cache-policy.ts'
import { CachedFile } from '../../../src/env/node/disk/cached-file.ts'
import { type DirectFile, openDirect, withAlignedBuffer } from '../../../src/env/node/disk/direct-file.ts'
import { GroupLock } from '../../../src/env/node/disk/group-lock.ts'
import { StreamingFile } from '../../../src/env/node/disk/streaming-file.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'

const MIB = 1 << 20
const BLOCK = 4096

/** One for which time stands still, and a stream has begun. */
function streaming(): CachePolicy {
  const choice = new CachePolicy(() => 0)
  choice.bypassesWrite(0, 16 * MIB)
  return choice
}
function emptyFile(): string {
  const folder = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'block'), '')
  return join(folder, 'block')
}
const fileWith = (path: string, direct: DirectFile): StreamingFile =>
  new StreamingFile(new CachedFile(openSync(path, 'r+'), path), direct, streaming())

describe('the choice of the way', () => {
  test('leaves in the cache what comes at 15 MiB a second, and the first 16 MiB of what comes faster', () => {
    let now = 0
    const choice = new CachePolicy(() => now)
    const ways = (count: number, everyMs: number): boolean[] =>
      Array.from({ length: count }, () => {
        now += everyMs
        return choice.bypassesWrite(0, 4 * MIB)
      })
    expect(ways(100, 267)).not.toContain(true)
    now += 1000
    expect(ways(6, 0)).toEqual([false, false, false, false, true, true])
    expect(ways(100, 200)).not.toContain(false)
    expect(ways(1, 4000)).toEqual([false])
  })

  test('sends nothing past it that is small, or not of whole blocks', () => {
    const choice = streaming()
    expect(choice.bypassesWrite(0, LARGE_BYTES)).toBe(true)
    expect([choice.bypassesWrite(0, LARGE_BYTES - BLOCK), choice.bypassesWrite(512, MIB), choice.bypassesWrite(0, MIB + 1)]).not.toContain(
      true,
    )
    expect([choice.bypassesRead(0, BLOCK), choice.bypassesRead(1, MIB)]).not.toContain(true)
  })

  test('reads twice past it what was written past it, each of two neighbours for itself', () => {
    const choice = streaming()
    const [first, second] = [2 ** 33 + BLOCK, 2 ** 33 + BLOCK + LARGE_BYTES]
    for (const offset of [first, second]) choice.bypassesWrite(offset, LARGE_BYTES)
    for (const offset of [first, second]) expect([1, 2, 3].map(() => choice.bypassesRead(offset, LARGE_BYTES))).toEqual([true, true, false])
    expect(choice.bypassesRead(0, MIB)).toBe(false)
  })

  test('caches data at its first read while memory is free, unless direct I/O is forced', () => {
    let isFree = true
    const readsAfterStream = (isAlways: boolean): boolean[] => {
      const choice = new CachePolicy(
        () => 0,
        isAlways,
        () => isFree,
      )
      choice.bypassesWrite(0, 16 * MIB)
      expect(choice.bypassesWrite(0, MIB)).toBe(true)
      return [1, 2, 3].map(() => choice.bypassesRead(0, MIB))
    }
    expect(readsAfterStream(false)).toEqual([false, false, false])
    expect(readsAfterStream(true)).toEqual([true, true, false])
    isFree = false
    expect(readsAfterStream(false)).toEqual([true, true, false])
  })

  test.each([
    [false, true, false],
    [false, false, true],
    [true, true, true],
  ])('with forced direct I/O %s and free memory %s, a stream of only copies bypasses the cache: %s', (isAlways, isFree, bypasses) => {
    const choice = new CachePolicy(
      () => 0,
      isAlways,
      () => isFree,
    )
    choice.bypassesWrite(0, 16 * MIB, true)
    expect(choice.bypassesWrite(0, MIB, true)).toBe(bypasses)
  })

  test('has a region fetched at its second small read, once, and none that is in the cache', () => {
    const choice = streaming()
    choice.bypassesWrite(MIB, MIB)
    expect([1, 2, 3].map((n) => choice.regionToFetch(MIB + n * BLOCK))).toEqual([undefined, MIB, undefined])
    expect([0, 0, 4 * MIB].map((offset) => choice.regionToFetch(offset))).toEqual(Array(3).fill(undefined))
  })

  test.each([
    [1, MIB],
    [2, MIB],
    [3, undefined],
  ])('after %i large reads a small one has a region fetched, unless those have brought it into the cache', (large, fetched) => {
    const choice = streaming()
    choice.bypassesWrite(MIB, MIB)
    for (let i = 0; i < large; i++) choice.bypassesRead(MIB, MIB)
    expect([1, 2].map(() => choice.regionToFetch(MIB))).toEqual([fetched, undefined])
    expect(choice.bypassesRead(MIB, LARGE_BYTES)).toBe(false)
  })
})

test('turns keep kinds apart, let none starve, and continue after a failure', async () => {
  const turns = new GroupLock<string>()
  const events: string[] = []
  const work = (name: string): Promise<void> =>
    turns.take(name[0] as string, async () => {
      events.push(`+${name}`)
      await nextTurn()
      events.push(`-${name}`)
      if (name === 'b1') throw new Error('no')
    })
  await Promise.allSettled(['a1', 'a2', 'b1', 'a3', 'b2'].map(work))
  expect(events.join(' ')).toBe('+a1 +a2 -a1 -a2 +b1 +b2 -b1 -b2 +a3 -a3')
})

describe('a file with both ways', () => {
  test('reads what was written last, whichever way each took', async ({ skip }) => {
    const path = emptyFile()
    const direct = (await openDirect(path)) ?? skip('this file system has no way past the cache')
    const file = fileWith(path, direct)
    const random = new SimRandom(1)
    const lanes = 4
    const laneBytes = 3 * MIB + BLOCK
    const model = Buffer.alloc(lanes * laneBytes)
    await file.write(0, [model], true)
    allowArenas(MIB)
    expect(await direct.read(0, allocateForDisk(MIB))).toBe(MIB)
    expect(await withAlignedBuffer((buffer) => direct.read(0, buffer))).toBe(MIB)
    const lane = async (from: number): Promise<void> => {
      for (let step = 0; step < 60; step++) {
        const length = BLOCK * (1 + random.below(random.below(2) === 0 ? 8 : laneBytes / BLOCK))
        const offset = from + BLOCK * random.below((laneBytes - length) / BLOCK + 1)
        if (random.below(2) === 0) {
          const data = allocateForDisk(length)
          data.set(randomBytes(length))
          const cut = random.below(2) === 0 ? length : random.below(length)
          await file.write(offset, [data.subarray(0, cut), data.subarray(cut)], random.below(4) > 0)
          model.set(data, offset)
          releaseBuffer(markExclusive(data))
        } else {
          const into = random.below(2) === 0 ? allocateForDisk(length + BLOCK).subarray(BLOCK) : undefined
          const read = await file.read(offset, length, into)
          expect([model.subarray(offset, offset + length).equals(read), read === (into ?? read)]).toEqual([true, true])
        }
      }
    }
    await Promise.all(Array.from({ length: lanes }, (_, i) => lane(i * laneBytes)))
    expect(await file.read(model.length - MIB, 2 * MIB)).toHaveLength(MIB)
    await file.sync()
    await file.close()
    expect(readFileSync(path).equals(model)).toBe(true)
  })

  test.each([0, BLOCK])('goes through the cache where the other way moves %i bytes', async (moved) => {
    const file = fileWith(emptyFile(), { read: async () => moved, write: async () => moved, close: async () => {} })
    const data = randomBytes(2 * MIB)
    await file.write(BLOCK, [data], true)
    expect(data.equals(await file.read(BLOCK, data.length))).toBe(true)
    await file.close()
  })

  test('hands an arena to the disk as it is, but for a last block in part', async () => {
    const handed: Uint8Array[] = []
    const file = fileWith(emptyFile(), {
      read: async () => 0,
      write: async (_, from) => handed.push(...from) && chunksLength(from),
      close: async () => {},
    })
    allowArenas(10 * MIB)
    const data = allocateForDisk(9 * MIB + 1)
    await file.write(0, [data, new Uint8Array(BLOCK - 1)], true)
    expect(handed.map(({ buffer, length }) => [buffer === data.buffer, length])).toEqual([
      [true, 8 * MIB],
      [true, MIB],
      [false, BLOCK],
    ])
    await file.close()
  })

  test('merges the adjacent slots that wait for the disk, up to a limit', async () => {
    const calls: number[][] = []
    const write: DirectFile['write'] = async (offset, from) =>
      calls.push([offset / MIB, ...from.map(([first = -1]) => first)]) && chunksLength(from)
    const file = fileWith(emptyFile(), { read: async () => 0, write, close: async () => {} })
    const places = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 20, 21]
    const slots = places.map((place) => takeSlot(MIB).fill(place))
    await Promise.all(slots.map((slot) => file.write((slot[0] as number) * MIB, [slot], true)))
    slots.forEach(returnSlot)
    expect(calls).toEqual([
      [0, 0],
      [1, 1],
      [2, 2, 3, 4, 5, 6, 7, 8, 9],
      [10, 10],
      [20, 20, 21],
    ])
    await file.close()
  })

  test('tells of a write of bulk data that failed, and takes all else to the cache', async () => {
    const file = fileWith(emptyFile(), { read: async () => 0, write: () => Promise.reject(new Error('full')), close: async () => {} })
    await expect(file.write(0, [new Uint8Array(8 * MIB)], true)).rejects.toThrow('full')
    await file.write(0, [new Uint8Array(8 * MIB)])
    await file.close()
  })

  test('writes nothing into the cache during a write past it, and is closed after all that was begun', async () => {
    const path = emptyFile()
    const events: string[] = []
    const file = fileWith(path, {
      read: async () => 0,
      async write(_, from) {
        const before = readFileSync(path).length
        await nextTurn()
        events.push(readFileSync(path).length === before ? 'alone' : 'overlapped')
        return chunksLength(from)
      },
      close: async () => void events.push('closed'),
    })
    await Promise.all([file.write(MIB, [new Uint8Array(8 * MIB)], true), file.write(0, [new Uint8Array(BLOCK)]), file.close()])
    expect(events).toEqual([...Array(8).fill('alone'), 'closed'])
    expect(readFileSync(path)).toHaveLength(BLOCK)
  })
})
