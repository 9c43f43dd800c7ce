import { randomFillSync } from 'node:crypto'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import {
  ARENA_BYTES_MIN,
  allocateForDisk,
  allowArenas,
  arenaOf,
  forbidArenas,
  hashPieces,
  limitArenas,
  markExclusive,
  noteSums,
  pieceSums,
  releaseBuffer,
  xxh64,
} from '../../../../src/base/mod.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'

const MIB = 1 << 20
const isArena = (length: number): boolean => arenaOf(allocateForDisk(length)) !== undefined

beforeEach(() => {
  forbidArenas()
  allowArenas(Number.POSITIVE_INFINITY)
})

test('data in an arena has the sums that it has elsewhere, at any place and of any length', () => {
  for (const length of [ARENA_BYTES_MIN + 40, 16 * MIB]) {
    const data = randomFillSync(allocateForDisk(length))
    expect(arenaOf(data)).toBeDefined()
    for (let cut = 0; cut <= (length < MIB ? 40 : 0); cut++) {
      const part = data.subarray(cut * 7, length - cut * 8)
      const copy = part.slice()
      expect([xxh64(part), xxh64(part, 5n)]).toEqual([xxh64(copy), xxh64(copy, 5n)])
      expect(hashPieces(part)).toEqual(hashPieces(copy))
    }
  }
})

test('a released buffer is reused, without its old views and sums', () => {
  const first = markExclusive(allocateForDisk(MIB).fill(1))
  const arena = arenaOf(first)
  noteSums(first, hashPieces(first))
  releaseBuffer(first)
  releaseBuffer(first)
  const second = allocateForDisk(MIB).fill(2)
  expect([first.length, arenaOf(first)]).toEqual([0, undefined])
  expect(arenaOf(second)).toBe(arena)
  expect(arenaOf(allocateForDisk(MIB))).not.toBe(arena)
  expect(pieceSums([second])).toEqual(hashPieces(second.slice()))
})

test('no more are made than are allowed, and none for data that is small or huge', () => {
  expect([ARENA_BYTES_MIN - 1, 16 * MIB + 1].map(isArena)).toEqual([false, false])
  const kept = markExclusive(allocateForDisk(MIB))
  forbidArenas()
  releaseBuffer(kept)
  expect(isArena(MIB)).toBe(false)
  allowArenas(2 * MIB)
  expect([MIB, MIB, MIB].map(isArena)).toEqual([true, true, false])
})

test('a released arena serves data of any size, so that no arena is created while one is spare', () => {
  const first = markExclusive(allocateForDisk(MIB))
  const arena = arenaOf(first)
  releaseBuffer(first)
  for (const length of [4 * MIB, ARENA_BYTES_MIN, 5 * MIB + 1]) {
    const data = markExclusive(randomFillSync(allocateForDisk(length)))
    expect([arenaOf(data) === arena, data.length]).toEqual([true, length])
    expect(hashPieces(data)).toEqual(hashPieces(data.slice()))
    releaseBuffer(data)
  }
})

test('the arenas never exceed their limit, however many are in use and however they are enlarged', () => {
  const random = new SimRandom(1)
  let livingBytes = 0
  const held: Uint8Array[] = []
  onTestFinished(() => limitArenas(80 * MIB))
  limitArenas(12 * MIB)
  for (let step = 0; step < 200; step++) {
    allowArenas(MIB, (_, bytes) => void (livingBytes += bytes), livingBytes)
    if (random.chance(0.55)) held.push(markExclusive(allocateForDisk(random.pick([MIB / 2, MIB, 4 * MIB]))))
    else for (const data of held.splice(random.below(held.length + 1), 1)) releaseBuffer(data)
    const inUseBytes = held.reduce((sum, data) => sum + (arenaOf(data) ? data.length : 0), 0)
    expect(inUseBytes).toBeLessThanOrEqual(livingBytes)
  }
  expect(livingBytes).toBeLessThanOrEqual(12 * MIB)
  expect(livingBytes).toBeGreaterThan(8 * MIB)
})
