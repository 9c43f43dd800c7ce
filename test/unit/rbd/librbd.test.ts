// The behaviour that librbd expects of another client, at moments that its real programs cannot be made to hit. On in-memory pools.
import { expect, test } from 'vitest'
import { clientOfGlobalId } from '../../../src/base/mod.ts'
import { ImageFeature, ObjectState } from '../../../src/ceph/encoding/mod.ts'
import { RadosError } from '../../../src/librados/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { setDirectoryState } from '../../../src/rbd/records/directory.ts'
import { encodeU64 } from '../../../src/rbd/records/encoding.ts'
import { objectMapObject } from '../../../src/rbd/records/names.ts'
import { decodeNotify, encodeAnswer, encodeNotify } from '../../../src/rbd/records/notify.ts'
import { loadStates } from '../../../src/rbd/records/object-map.ts'
import { lookUpTrashed, setTrashed } from '../../../src/rbd/records/trash.ts'
import { MemoryRados } from '../../support/memory-ioctx.ts'
import { askOwner } from '../../support/owner-requests.ts'

const DATA = new Uint8Array(100).fill(7)

/** An image whose lock we own, with a snapshot `s`; `theirs` is a client with a name of Ceph's kind. */
async function setUp() {
  const rados = new MemoryRados()
  await rados.createPool('rbd')
  const io = await rados.openPool('rbd')
  const theirs = await Object.assign(rados.another(), { client: clientOfGlobalId(2 ** 48 + 1) }).openPool('rbd')
  await RBD.create(io, 'image', 1 << 16, { order: 12 })
  const image = await Image.open(io, 'image')
  await image.write(0, DATA)
  await image.createSnapshot('s')
  const clone = async (): Promise<Image> => {
    await RBD.clone(io, 'image', 's', io, 'clone', { cloneFormat: 2 })
    return Image.open(io, 'clone')
  }
  return { rados, io, theirs, image, oid: image.session.oid, clone }
}

test('only the owner answers a request, and carries it out once however often it comes', async () => {
  const { theirs, image, oid } = await setUp()
  expect(await askOwner(theirs, oid, 1, 'resize', { size: 4096, allowShrink: false })).toBe(-22)
  expect(await askOwner(theirs, oid, 2, 'resize', { size: 4096, allowShrink: true })).toBe(0)
  await image.resize(8192)
  expect(await askOwner(theirs, oid, 2, 'resize', { size: 4096, allowShrink: true })).toBe(0)
  expect(await askOwner(theirs, oid, 3, 'createSnapshot', { name: 'of a group', namespace: { kind: 1 } })).toBe(-95)
  await image.session.releaseLock()
  expect(await askOwner(theirs, oid, 4, 'resize', { size: 0, allowShrink: true })).toBeUndefined()
  expect(image.size).toBe(8192)
})

test('a request is dropped when the lock goes before it has begun', async () => {
  const { theirs, image, oid } = await setUp()
  await theirs.watch(oid, { onNotify: (bytes) => (decodeNotify(bytes).op === 'quiesce' ? image.session.releaseLock() : undefined) })
  expect(await askOwner(theirs, oid, 1, 'createSnapshot', { name: 'late' })).toBe(-85)
  expect(image.snapshots()).toHaveLength(1)
})

test('users of librbd are quiesced around a snapshot, and may refuse', async () => {
  const { theirs, image, oid } = await setUp()
  const heard: string[] = []
  await theirs.watch(oid, { onNotify: (bytes) => heard.push(decodeNotify(bytes).op) && encodeAnswer(-16) })
  await expect(image.createSnapshot('a')).rejects.toThrow(/cannot quiesce a client/)
  await image.createSnapshot('a', { ignoreQuiesceError: true })
  await image.createSnapshot('b', { skipQuiesce: true })
  expect(heard.join(' ')).toBe('quiesce unquiesce quiesce headerUpdate unquiesce headerUpdate')
})

test('an owner that closes the image while we look for its watch is not shut out', async () => {
  const { rados, theirs, image } = await setUp()
  const other = await Image.open(theirs, 'image')
  const { io } = other.session
  const listWatchers = io.listWatchers.bind(io)
  io.listWatchers = (oid) => image.close().then(() => listWatchers(oid))
  await other.write(0, DATA)
  expect(rados.blocklist.size).toBe(0)
})

test('a lock that was broken without a blocklist is given up at the news', async () => {
  const { theirs, image, oid } = await setUp()
  for (const locker of (await theirs.lockInfo(oid, 'rbd_lock')).lockers) await theirs.breakLock(oid, 'rbd_lock', locker)
  await theirs.notify(oid, encodeNotify('acquiredLock', {}))
  expect(image.session.lockHeld).toBe(false)
})

test.each(['journaling', 'non-primary', 'dirty-cache'] as const)('an image with %s is read and not changed', async (feature) => {
  const { io, theirs, image, oid } = await setUp()
  await theirs.omapSet(oid, [['features', encodeU64(image.session.header.features | ImageFeature[feature])]])
  await theirs.notify(oid, new Uint8Array(0))
  const refusal = `is read-only for Sepiola because it has the ${feature} feature`
  await expect(image.write(0, DATA)).rejects.toThrow(refusal)
  await expect(RBD.remove(io, 'image')).rejects.toThrow(refusal)
  expect(await (await Image.open(io, 'image', { readOnly: true })).read(0, 100)).toEqual(DATA)
})

test("a copy from the parent that is cut off leaves an entry that librbd's flatten does not pass over", async () => {
  const { rados, io, clone } = await setUp()
  const child = await clone()
  rados.fault = ({ kind, oid }) => {
    if (kind === 'write' && oid.startsWith('rbd_data')) throw new RadosError('ENOSPC', oid)
    return undefined
  }
  await expect(child.write(200, DATA)).rejects.toMatchObject({ code: 'ENOSPC' })
  expect((await loadStates(io, objectMapObject(child.id))).get(0)).toBe(ObjectState.pending)
})

test("the maps of snapshots are kept true while the head's is invalid", async () => {
  const { io, clone } = await setUp()
  const child = await clone()
  const id = await child.createSnapshot('before')
  await child.session.invalidateObjectMap()
  await child.flatten()
  expect((await loadStates(io, objectMapObject(child.id, id))).get(0)).toBe(ObjectState.exists)
})

test.each(['user', 'user_parent'] as const)('a parent in the trash (%s) goes after its clone', async (source) => {
  const { io, image, clone } = await setUp()
  await (await clone()).close()
  await image.removeSnapshot('s')
  await image.close()
  await setTrashed(io, { ...(await lookUpTrashed(io, await RBD.trash.move(io, 'image'))), source })
  await expect(RBD.trash.purge(io)).rejects.toThrow(/clones still depend on/)
  if (source === 'user') await RBD.trash.move(io, 'clone').then(() => RBD.trash.purge(io))
  else await RBD.remove(io, 'clone')
  expect(await RBD.trash.list(io)).toEqual([])
})

test('a removal that librbd began cannot be undone, and is finished by name', async () => {
  const { io } = await setUp()
  await RBD.create(io, 'half', 4096)
  const id = await RBD.trash.move(io, 'half')
  await setTrashed(io, { ...(await lookUpTrashed(io, id)), source: 'removing' })
  await expect(RBD.trash.restore(io, id)).rejects.toThrow(/is being removed/)
  await RBD.remove(io, 'half')
  expect(await RBD.trash.list(io)).toEqual([])
})

test('no image is made in a namespace that is being removed, or over one of format 1', async () => {
  const { io } = await setUp()
  await setDirectoryState(io.withNamespace('going'), 'closed')
  await expect(RBD.create(io.withNamespace('going'), 'late', 4096)).rejects.toThrow(/namespace rbd\/going is being removed/)
  await io.writeFull('old.rbd', DATA)
  await expect(RBD.create(io, 'old', 4096)).rejects.toMatchObject({ code: 'EEXIST' })
  await expect(Image.open(io, 'old')).rejects.toThrow(/has format 1/)
})
