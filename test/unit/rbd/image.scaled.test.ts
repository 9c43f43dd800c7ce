// Images as their users see them, on pools in memory.

import { expect, test, vi } from 'vitest'
import { mapExtent, objectBytes, objectCount, objectToFile } from '../../../src/librados/mod.ts'
import { View } from '../../../src/rbd/image/view.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { loadStates } from '../../../src/rbd/records/object-map.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'
import { sized } from '../../support/size.ts'

const MiB = 1 << 20
const bytes = (length: number, fill: number): Uint8Array => new Uint8Array(length).map((_, i) => (fill + i * 7) & 0xff)

async function pool(name = 'rbd') {
  const rados = new MemoryRados()
  await rados.createPool(name)
  return { rados, io: await rados.openPool(name) }
}

test('written data reads back, across objects and stripes, and after reopening', async () => {
  const { io } = await pool()
  for (const options of [{ order: 16 }, { order: 16, stripeUnit: 4096, stripeCount: 3 }, { order: 16, features: ['layering'] as const }]) {
    const name = `image-${JSON.stringify(options)}`.replace(/[/@]/g, '')
    await RBD.create(io, name, 1 * MiB + 1234, options)
    const image = await Image.open(io, name)
    expect(image.size).toBe(MiB + 1234)
    const data = bytes(300_000, 3)
    await image.write(50_001, data)
    await image.write(MiB, [bytes(1000, 1), bytes(234, 2)])
    await image.discard(70_000, 100_000)
    await image.writeZeroes(MiB, 10, { noHole: true })
    const model = new Uint8Array(image.size)
    model.set(data, 50_001)
    model.set(bytes(1000, 1), MiB)
    model.set(bytes(234, 2), MiB + 1000)
    model.fill(0, 70_000, 170_000).fill(0, MiB, MiB + 10)
    expect(Buffer.compare(await image.read(0, image.size), model)).toBe(0)
    await image.flush()
    await image.close()
    const again = await Image.open(io, name, { readOnly: true })
    expect(Buffer.compare(await again.read(0, again.size), model)).toBe(0)
    const status = await again.blockStatus(0, again.size)
    expect(status.reduce((at, e) => (e.offset === at ? at + e.length : -1), 0)).toBe(again.size)
    for (const { offset, length, allocated } of status) {
      if (!allocated) expect(model.subarray(offset, offset + length).every((b) => b === 0)).toBe(true)
    }
    await expect(again.write(0, data)).rejects.toMatchObject({ code: 'EROFS' })
    await expect(again.read(again.size - 1, 2)).rejects.toMatchObject({ code: 'EINVAL' })
    await again.close()
  }
})

test("the block status and a discard of a huge image skip the ranges that the lock owner's object map shows as empty", async () => {
  const { io } = await pool()
  const [size, at] = [10 * 2 ** 40, 2 ** 42]
  await RBD.create(io, 'huge', size)
  await using image = await Image.open(io, 'huge')
  await image.write(at, bytes(100, 1))
  const visits = vi.spyOn(View.prototype, 'mayExist')
  expect(await image.blockStatus(0, size)).toEqual([
    { offset: 0, length: at, allocated: false },
    { offset: at, length: 100, allocated: true },
    { offset: at + 100, length: size - at - 100, allocated: false },
  ])
  await image.discard(0, size)
  expect(await image.blockStatus(0, size)).toEqual([{ offset: 0, length: size, allocated: false }])
  expect(visits.mock.calls.length).toBeLessThan(3000)
  visits.mockRestore()
})

test('names that would be kept as others are refused, and a byte-order mark is a part of one', async () => {
  const { io } = await pool()
  const refused = { code: 'EINVAL', message: expect.stringMatching(/well-formed/) }
  await expect(RBD.create(io, 'r\ud83d', MiB)).rejects.toMatchObject(refused)
  await RBD.create(io, '\ufeffi', MiB)
  const image = await Image.open(io, '\ufeffi')
  await expect(image.createSnapshot('s\udc00')).rejects.toMatchObject(refused)
  await expect(image.setMetadata('m\udc00', 'x')).rejects.toMatchObject(refused)
  await image.createSnapshot('\ufeffs')
  await image.close()
  const again = await Image.open(io, '\ufeffi')
  expect(again.snapshots().map(({ name }) => name)).toEqual(['\ufeffs'])
  await again.close()
})

test('layouts map every byte to one place and back, as a walk by the byte does', () => {
  for (const layout of [
    { objectSize: 64, stripeUnit: 64, stripeCount: 1 },
    { objectSize: 64, stripeUnit: 16, stripeCount: 3 },
    { objectSize: 64, stripeUnit: 8, stripeCount: 2 },
    { objectSize: 64, stripeUnit: 64, stripeCount: 4 },
  ]) {
    const size = 1000
    const used = new Map<number, number>()
    for (let at = 0; at < size; at++) {
      const stripe = Math.floor(at / layout.stripeUnit / layout.stripeCount)
      const perObject = layout.objectSize / layout.stripeUnit
      const objectNo = Math.floor(stripe / perObject) * layout.stripeCount + (Math.floor(at / layout.stripeUnit) % layout.stripeCount)
      const offset = (stripe % perObject) * layout.stripeUnit + (at % layout.stripeUnit)
      expect(mapExtent(layout, at, 1)).toEqual([{ objectNo, pieces: [{ offset, length: 1, at: 0 }] }])
      expect(objectToFile(layout, objectNo, offset, 1)).toEqual([{ offset: at, length: 1, at: 0 }])
      used.set(objectNo, Math.max(used.get(objectNo) ?? 0, offset + 1))
      expect([...used].every(([n, bytes]) => objectBytes(layout, n, at + 1) === bytes)).toBe(true)
      expect(objectCount(layout, at + 1)).toBe(Math.max(...used.keys()) + 1)
    }
    const whole = mapExtent(layout, 0, size)
    expect(whole.flatMap(({ pieces }) => pieces).reduce((sum, { length }) => sum + length, 0)).toBe(size)
  }
})

test('compareAndWrite writes where the bytes are those, and only there', async () => {
  const { io } = await pool()
  await RBD.create(io, 'a', MiB, { order: 16 })
  await using image = await Image.open(io, 'a')
  await image.compareAndWrite(512, new Uint8Array(512), bytes(512, 9))
  await expect(image.compareAndWrite(512, new Uint8Array(512), bytes(512, 1))).rejects.toMatchObject({ code: 'ECANCELED' })
  await image.compareAndWrite(512, bytes(512, 9), bytes(512, 1))
  expect(await image.read(512, 512)).toEqual(bytes(512, 1))
  await expect(image.compareAndWrite(65_535, new Uint8Array(2), new Uint8Array(2))).rejects.toMatchObject({ code: 'EINVAL' })
})

test('a fresh, huge image uses almost no space and opens immediately', async () => {
  const tenth = sized({ short: 2 ** 34, long: 2 ** 40 })
  const { io, rados } = await pool()
  await RBD.create(io, 'big', 10 * tenth)
  const before = rados.reads + rados.writes
  await using image = await Image.open(io, 'big')
  await image.write(5 * tenth + 17, bytes(10, 1))
  expect(await image.read(5 * tenth + 17, 10)).toEqual(bytes(10, 1))
  expect(await image.read(9 * tenth, 4096)).toEqual(new Uint8Array(4096))
  expect(rados.reads + rados.writes - before).toBeLessThan(25)
  // What takes the whole image in hand takes only what is there.
  let data = 0
  for await (const piece of image.sparse()) data += piece.data?.byteLength ?? 0
  expect(data).toBe(27)
  const status = await image.blockStatus(0, image.size)
  expect(status.filter(({ allocated }) => allocated)).toEqual([{ offset: 5 * tenth, length: 27, allocated: true }])
  await image.discard(0, image.size)
  expect(await image.read(5 * tenth, 100)).toEqual(new Uint8Array(100))
  expect(rados.reads + rados.writes - before).toBeLessThan(60)
})

test.each([64, 70_000])('the object map of an image of %i objects is stored as it was changed', async (objects) => {
  const { io } = await pool()
  await RBD.create(io, 'image', objects * 2 ** 22)
  await using image = await Image.open(io, 'image')
  const written = [0, 5, objects - 1]
  await Promise.all(written.map((objectNo) => image.write(objectNo * 2 ** 22, bytes(10, 1))))
  expect([...(await loadStates(io, `rbd_object_map.${image.id}`)).existing()]).toEqual(written)
})

test('flattening a clone changes nothing that a diff would tell', async () => {
  const { io } = await pool()
  const features = ['layering', 'exclusive-lock', 'object-map', 'fast-diff'] as const
  await RBD.create(io, 'parent', 4 * 65_536, { order: 16, features })
  const parent = await Image.open(io, 'parent')
  await parent.write(0, bytes(4 * 65_536, 1))
  await parent.createSnapshot('base')
  await parent.protectSnapshot('base')
  await RBD.clone(io, 'parent', 'base', io, 'clone', { order: 16, features })
  const clone = await Image.open(io, 'clone')
  await clone.write(65_536, bytes(100, 9))
  await clone.createSnapshot('before')
  await clone.flatten()
  const differing: object[] = []
  for await (const { offset, exists } of clone.diffIterate({ fromSnapshot: 'before', wholeObject: true }))
    differing.push({ offset, exists })
  expect(differing).toEqual([])
  await clone.close()
  await parent.close()
})

test('a diff of whole objects reports a removed object as zeros, even if it was only partly filled', async () => {
  const { io } = await pool()
  await RBD.create(io, 'disk', 2 * 65_536, { order: 16, features: ['layering', 'exclusive-lock', 'object-map', 'fast-diff'] })
  await using image = await Image.open(io, 'disk')
  await image.write(0, bytes(100, 1))
  await image.write(65_536, bytes(65_536, 2))
  await image.createSnapshot('before')
  await image.discard(0, 65_536)
  await image.discard(65_536 + 32_768, 32_768)
  expect(await Array.fromAsync(image.diffIterate({ fromSnapshot: 'before', wholeObject: true }))).toEqual([
    { offset: 0, length: 65_536, exists: false },
    { offset: 65_536, length: 65_536, exists: true },
  ])
})

test.each([{}, { stripeUnit: 4096, stripeCount: 2 }])('the diff of a clone omits the holes of its parent (%o)', async (striping) => {
  const { io } = await pool()
  await RBD.create(io, 'parent', 4 * 65_536, { order: 16 })
  await using parent = await Image.open(io, 'parent')
  await parent.write(2 * 65_536, bytes(100, 1))
  await parent.createSnapshot('base')
  await parent.protectSnapshot('base')
  await RBD.clone(io, 'parent', 'base', io, 'clone', { order: 16, ...striping })
  await using clone = await Image.open(io, 'clone')
  expect(await Array.fromAsync(clone.diffIterate())).toEqual([{ offset: 2 * 65_536, length: 100, exists: true }])
  const whole = await Array.fromAsync(clone.diffIterate({ wholeObject: true }))
  expect(whole.reduce((sum, { length }) => sum + length, 0)).toBe(65_536)
})
