import { expect, onTestFinished, test, vi } from 'vitest'
import { ARENA_BYTES_MIN, allocateForDisk, arenaOf, forbidArenas } from '../../../src/base/mod.ts'
import { ArenaAllowance, hasAmpleAddresses } from '../../../src/env/node/disk/arena-allowance.ts'

test('arenas are not allowed where they could use up the addresses', () => {
  const limits = (soft: string): string =>
    `Max file locks            unlimited\nMax address space         ${soft}            unlimited            bytes\n`
  const maps = (stack: string): string =>
    `00400000-00c00000 r--p 00000000 fe:00 7 /bin/node\n${stack}-${stack}f rw-p 00000000 00:00 0    [stack]\n`
  expect(hasAmpleAddresses(limits('unlimited'), maps('7ffc0a1d2000'))).toBe(true)
  expect(hasAmpleAddresses(limits('92160000000'), maps('7ffc0a1d2000'))).toBe(false)
  expect(hasAmpleAddresses(limits('unlimited'), maps('7fe3b41000'))).toBe(false)
})

test('arenas that are never released count against the limit, and none is created after a rest', ({ skip }) => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  onTestFinished(() => void vi.useRealTimers())
  const isArena = (data: Uint8Array): boolean => arenaOf(data) !== undefined
  forbidArenas()
  const allowance = new ArenaAllowance(globalThis)
  allowance.noteLargeData()
  const held = [allocateForDisk(ARENA_BYTES_MIN)]
  if (!held.every(isArena)) skip('this system has too few addresses')
  vi.advanceTimersByTime(100_000)
  expect(isArena(allocateForDisk(ARENA_BYTES_MIN))).toBe(false)
  for (let second = 0; second < 60; second++) {
    allowance.noteLargeData()
    for (let data = allocateForDisk(ARENA_BYTES_MIN); isArena(data); data = allocateForDisk(ARENA_BYTES_MIN)) held.push(data)
    vi.advanceTimersByTime(1000)
  }
  expect(held.length).toBe((80 << 20) / ARENA_BYTES_MIN)
})
