// Disk space: how much a write may still use, on this OSD's disk and on its peers' disks.
import { expect, test } from 'vitest'
import { type OSDMap, PoolFlag } from '../../../../src/maps/mod.ts'
import { DiskSpace, type SpacePolicy, transactionBytes } from '../../../../src/osd/disk/disk-space.ts'
import type { StoreOp, StoreSpace } from '../../../../src/store/types.ts'

const MIB = 1 << 20
const space = (usedBytes: number, totalBytes = 100 * MIB): StoreSpace => ({
  totalBytes,
  usedBytes,
  availBytes: totalBytes - usedBytes,
  dataBytes: usedBytes,
  omapBytes: 0,
  metaBytes: 0,
})
const oid = { hash: 1, namespace: '', name: 'a', snap: 0 }
const write = (bytes: number, offset = 0): StoreOp[] => [{ op: 'write', cid: '1.0', oid, offset, data: [new Uint8Array(bytes)] }]

function diskAt(usedMib: number) {
  const at = { used: usedMib * MIB }
  const map = { fullRatio: 0.95, backfillfullRatio: 0.9, nearfullRatio: 0.85 } as OSDMap
  const disk = new DiskSpace({ space: async () => space(at.used), map: () => map, failsafeRatio: () => 0.97 })
  return { at, disk }
}
const ask = (disk: DiskSpace, need: SpacePolicy, bytes: number, flags = 0, members = [0]) => disk.refusal(need, bytes, flags, members, 0)

test('what is queued counts before the store is looked at again', async () => {
  const { at, disk } = diskAt(94)
  await disk.look()
  expect(ask(disk, 'room', MIB)).toBe(undefined)
  expect(disk.backfillFull).toBe(true)
  expect(disk.full).toBe(false)
  disk.note(write(MIB))
  expect(disk.full).toBe(true)
  expect(ask(disk, 'room', 1)).toBe('ENOSPC')
  expect(ask(disk, 'try', MIB)).toBe(undefined)
  expect(disk.note(write(2 * MIB))).toBe(true)
  expect(ask(disk, 'try', MIB)).toBe('ENOSPC')
  expect(ask(disk, 'frees', MIB)).toBe(undefined)
  at.used = 60 * MIB
  await disk.look()
  expect(ask(disk, 'room', 30 * MIB)).toBe(undefined)
  expect(disk.left).toBe(37 * MIB)
})

test('what is queued while the store is being looked at is not forgotten', async () => {
  const { disk } = diskAt(90)
  const look = disk.look()
  disk.note(write(6 * MIB))
  await look
  expect(disk.full).toBe(true)
})

test('a write that another member has no space for is refused, and a refusal by a full pool or quota gives the reason', async () => {
  const { disk } = diskAt(10)
  await disk.look()
  expect(ask(disk, 'room', MIB, 0, [0, 1])).toBe(undefined)
  disk.heard(1, 2 * MIB)
  disk.sending(1, MIB + 1)
  expect(ask(disk, 'room', MIB, 0, [0, 1])).toBe('ENOSPC')
  expect(ask(disk, 'try', MIB, 0, [0, 1])).toBe('ENOSPC')
  expect(ask(disk, 'room', MIB, 0, [0, 2])).toBe(undefined)
  disk.heard(1, 2 * MIB)
  expect(ask(disk, 'room', MIB, 0, [0, 1])).toBe(undefined)
  disk.heard(1, 0)
  disk.keepOnly((osd) => osd !== 1)
  expect(ask(disk, 'room', MIB, 0, [0, 1])).toBe(undefined)
  expect(ask(disk, 'room', 1, PoolFlag.full)).toBe('ENOSPC')
  expect(ask(disk, 'room', 1, PoolFlag.full | PoolFlag.fullQuota)).toBe('EDQUOT')
  expect(ask(disk, 'try', 1, PoolFlag.full)).toBe(undefined)
})

test('blocks count whole, and nothing is known before the first look', () => {
  expect(transactionBytes(write(1, 4095))).toBe(512 + 4096)
  expect(transactionBytes(write(2, 4095))).toBe(512 + 8192)
  const { disk } = diskAt(99)
  expect(disk.left).toBe(undefined)
  expect(ask(disk, 'try', MIB)).toBe(undefined)
})

test('writes that would fill the disk wait until a check finds space, and delay no write that fits', async () => {
  const { at, disk } = diskAt(98)
  await disk.look()
  const done: string[] = []
  const put = (name: string, bytes: number): void =>
    disk.whenTakes(
      bytes,
      () => {
        disk.note(write(bytes))
        done.push(name)
      },
      () => name !== 'cancelled',
    )
  put('fits', MIB / 2)
  put('too large', 2 * MIB)
  put('cancelled', 2 * MIB)
  put('behind it', 1)
  expect(done).toEqual(['fits', 'behind it'])
  await disk.look()
  expect(done).toEqual(['fits', 'behind it'])
  at.used = 70 * MIB
  await disk.look()
  expect(done).toEqual(['fits', 'behind it', 'too large'])
  put('at once', 1)
  expect(done.slice(3)).toEqual(['at once'])
})

test('what is being staged counts before any transaction speaks of it', async () => {
  const { at, disk } = diskAt(99)
  await disk.look()
  const done: string[] = []
  const staged: (() => void)[] = []
  for (const name of ['a', 'b', 'c']) {
    disk.whenTakes(
      2 * MIB,
      () => {
        done.push(name)
        staged.push(disk.staging(2 * MIB))
      },
      () => true,
    )
  }
  at.used = 96 * MIB
  await disk.look()
  expect(done).toEqual(['a'])
  // It is queued, and counts as that.
  staged[0]?.()
  disk.note(write(2 * MIB))
  at.used = 70 * MIB
  await disk.look()
  expect(done).toEqual(['a', 'b', 'c'])
})

test('OSDs on one file system each count an equal share of its free space', async () => {
  const shared = { fileSystem: 'one', freeBytes: 90 * MIB, claimBytes: 90 * MIB }
  const disk = new DiskSpace({ space: async () => ({ ...space(10 * MIB), shared }), map: () => undefined, failsafeRatio: () => 1 })
  await disk.look()
  for (const [osd, fileSystem] of ['one', 'one', 'another'].entries()) disk.heard(osd + 1, 0, { fileSystem })
  expect(disk.left).toBe(30 * MIB)
})

test('a refused write of ordinary size makes the disk full until such a write fits again', async () => {
  const { at, disk } = diskAt(90)
  await disk.look()
  expect([ask(disk, 'room', 50 * MIB), disk.full]).toEqual(['ENOSPC', false])
  expect([ask(disk, 'room', 8 * MIB), disk.full]).toEqual(['ENOSPC', true])
  at.used = 88 * MIB
  await disk.look()
  expect([ask(disk, 'room', 8 * MIB), disk.full]).toEqual([undefined, false])
})

test('a nearly empty store on a file system that others have filled reports itself full after a refused write', async () => {
  let freeBytes = 0
  const shared = () => ({ fileSystem: 'a', freeBytes, claimBytes: freeBytes })
  const disk = new DiskSpace({
    space: async () => ({ ...space(17 * MIB, 18 * MIB + freeBytes), shared: shared() }),
    map: () => ({ fullRatio: 0.95 }) as OSDMap,
    failsafeRatio: () => 0.97,
  })
  await disk.look()
  expect([disk.full, ask(disk, 'room', 4 * MIB), disk.full]).toEqual([false, 'ENOSPC', true])
  freeBytes = 4 * MIB
  await disk.look()
  expect(disk.full).toBe(false)
})

test('the small records of a deletion pass the failsafe ratio, until a member has no block left', async () => {
  const { disk } = diskAt(98)
  await disk.look()
  expect([ask(disk, 'try', 4096), ask(disk, 'cleanup', 4096), ask(disk, 'cleanup', MIB + 1)]).toEqual(['ENOSPC', undefined, 'ENOSPC'])
  disk.heard(1, 0, { cleanupBytes: MIB })
  disk.heard(2, 0, { cleanupBytes: 0 })
  expect([ask(disk, 'cleanup', 4096, 0, [0, 1]), ask(disk, 'cleanup', 4096, 0, [0, 2])]).toEqual([undefined, 'ENOSPC'])
})

test("a primary delays a write that exceeds its share of the members' space until one of its own has ended", async () => {
  const { disk } = diskAt(77)
  await disk.look()
  expect(disk.delay('room', 8 * MIB, [0, 1, 2], 0)).toBeUndefined()
  disk.ordered(4 * MIB)
  expect(disk.delay('room', MIB, [0, 1, 2], 0)).toBeUndefined()
  const delayed = disk.delay('room', 4 * MIB, [0, 1, 2], 0)
  expect(delayed).toBeDefined()
  expect(disk.delay('frees', 4 * MIB, [0, 1, 2], 0)).toBeUndefined()
  disk.ended(4 * MIB)
  await delayed
})
