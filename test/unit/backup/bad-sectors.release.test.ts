// Images and objects with bad sectors in the only OSD's block file: what a backup keeps of them, and their repair in place.
import { S3 } from '@aws-sdk/client-s3'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { imagesKind } from '../../../src/backup/images/mod.ts'
import { createBackup, Repository, repairFromBackups, restoreBackup, type Unreadable } from '../../../src/backup/mod.ts'
import { poolsKind } from '../../../src/backup/pools/mod.ts'
import { takeCut } from '../../../src/backup/s3/cut.ts'
import { s3Kind } from '../../../src/backup/s3/mod.ts'
import type { IoCtx } from '../../../src/librados/mod.ts'
import { RadosPoolIoCtx } from '../../../src/librados/pool/rados-ioctx.ts'
import { listDamage } from '../../../src/locate/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { damageMarked, marked } from '../../support/marked-data.ts'
import { memoryTarget } from '../../support/memory-target.ts'

const [BLOCK, OBJECT] = [4096, 1 << 18]
const SLOW = { timeout: 180_000 }

async function start({ rgw = 0 } = {}) {
  const cluster = await Cluster.start({ mode: 'inline', mons: 1, osds: 1, mds: 0, rgw, store: 'block' })
  onTestFinished(() => cluster.stop())
  const rados = await cluster.connect()
  await rados.createPool('p', { pgNum: 1 })
  const repository = await Repository.create(rados.env, memoryTarget(new Map()), 'test', 4)
  const notes: string[] = []
  const kinds = rgw > 0 ? [s3Kind] : [poolsKind, imagesKind]
  const call = { kinds, signal: new AbortController().signal, onNote: (note: string) => void notes.push(note) }
  return {
    cluster,
    rados,
    repository,
    notes,
    io: await rados.openPool('p'),
    /** @returns what the backup has of each item that it lacks in its current state. */
    async backUp() {
      const items: Unreadable[] = []
      await createBackup(repository, rados, { ...call, onUnreadable: (item) => items.push(item) })
      return Object.fromEntries(items.flatMap(({ name, copy }) => (copy === 'current' ? [] : [[name, copy]])))
    },
    repairAll: () => repairFromBackups(repository, rados, call),
    restore: (as: string) => restoreBackup(repository, rados, { ...call, selection: { type: 'pool', name: 'p', as } }),
    async repair(allowOlder = false) {
      await listDamage(rados, { scan: true })
      const { repaired, left } = await repairFromBackups(repository, rados, { ...call, allowOlder })
      return { repaired: repaired.map(({ name }) => name).sort(), left: left.map(({ name }) => name) }
    },
    healthy: () => vi.waitFor(async () => expect((await cluster.status()).health.checks).not.toHaveProperty('OBJECT_UNREADABLE'), 60_000),
  }
}
async function contentOf(io: IoCtx, name: string, snapshot?: string) {
  await using image = await Image.open(io, name, { snapshot, readOnly: true })
  return Buffer.from(await image.read(0, image.size))
}

test('a bad sector costs an image one block, which the backups and a repair supply as far as they can', SLOW, async () => {
  const { cluster, rados, io, backUp, restore, repair, healthy } = await start()
  await RBD.create(io, 'vm', 4 * OBJECT, { order: Math.log2(OBJECT) })
  await using image = await Image.open(io, 'vm', { watchTimeoutMs: 120_000 })
  const model = Buffer.alloc(4 * OBJECT)
  const write = (offset: number, data: Buffer) => image.write(offset, data).then(() => data.copy(model, offset))
  await write(0, marked('mark:same', OBJECT, BLOCK))
  await image.createSnapshot('base')
  const base = Buffer.from(model)
  await RBD.clone(io, 'vm', 'base', io, 'clone', { cloneFormat: 2 })
  await write(OBJECT, marked('mark:beside', OBJECT, BLOCK))
  await backUp()
  await write(OBJECT + 5 * BLOCK, marked('newer', BLOCK))
  await write(2 * OBJECT, marked('mark:new', OBJECT, 2 * BLOCK))
  await damageMarked(cluster, ['mark:same', 'mark:beside', 'mark:new'])

  // An incremental backup does not take the first backup's gaps for data.
  expect([await backUp(), await backUp()]).toEqual([{ 'rbd:p/vm': 'none' }, { 'rbd:p/vm': 'none' }])
  const lostAt = 2 * OBJECT + 2 * BLOCK
  const range = (offset: number): string => `${offset}-${offset + BLOCK - 1}`
  expect((await restore('q')).lost).toEqual([{ name: 'rbd:p/vm', reason: expect.stringContaining(range(lostAt)) }])
  const copy = await rados.openPool('q')
  expect((await contentOf(copy, 'vm')).equals(Buffer.from(model).fill(0, lostAt, lostAt + BLOCK))).toBe(true)
  await using restored = await Image.open(copy, 'vm')
  expect(Object.fromEntries(restored.metadata)).toEqual({ 'sepiola.lost': range(lostAt), 'sepiola.outdated': range(OBJECT + BLOCK) })

  await write(lostAt, marked('written again', BLOCK))
  expect(await repair()).toEqual({ repaired: [], left: ['rbd:p/vm'] })
  // The writer never pauses, and writes to the damaged object.
  let isRepairing = true
  const writer = (async () => {
    for (let n = 0; isRepairing; n++) await write(OBJECT + 8 * BLOCK, marked(`write ${n}`, BLOCK))
  })()
  expect(await repair(true).finally(() => (isRepairing = false))).toEqual({ repaired: ['rbd:p/vm'], left: [] })
  await writer
  expect(Buffer.from(await image.read(0, image.size)).equals(model)).toBe(true)
  for (const content of [await contentOf(io, 'vm', 'base'), await contentOf(io, 'clone')]) expect(content.equals(base)).toBe(true)
  expect((await listDamage(rados, { scan: true })).damage).toEqual([])
  await healthy()
  expect(await backUp()).toEqual({})
})

test('an unreadable object keeps its last good copy, and only its current copy repairs it without consent', SLOW, async () => {
  const { cluster, rados, io, backUp, restore, repair, healthy } = await start()
  const located = io.withNamespace('n').withLocatorKey('key')
  const [same, changed] = [marked('mark:same', 9000, 8200), marked('mark:changed', 200_000, BLOCK)]
  await located.operate('same', (op) => op.writeFull(same).setXattr('a', 'b'), { mtime: new Date(1e12), mtimeNs: 7 })
  await io.writeFull('changed', changed)
  await backUp()
  await io.write('changed', Buffer.from('newer'), 100_000)
  await io.writeFull('new', marked('mark:new', 9000))
  await io.writeFull('intact', Buffer.from('intact'))
  await damageMarked(cluster, ['mark:same', 'mark:changed', 'mark:new'])

  for (const _ of [1, 2]) expect(await backUp()).toEqual({ 'rados:p/changed': 'earlier', 'rados:p/new': 'none' })
  expect((await restore('q')).lost.map(({ name }) => name)).toEqual(['rados:p/changed', 'rados:p/new'])
  const copy = await rados.openPool('q')
  expect([changed.equals(await copy.read('changed')), (await copy.stat('intact')).size]).toEqual([true, 6])

  expect(await repair()).toEqual({ repaired: ['rados:p/same'], left: ['rados:p/changed', 'rados:p/new'] })
  expect(same.equals(await located.read('same'))).toBe(true)
  expect(await located.stat('same')).toMatchObject({ mtime: new Date(1e12), mtimeNs: 7 })
  await io.remove('new')
  expect((await repair(true)).repaired).toEqual(['rados:p/changed'])
  changed.write('newer', 100_000)
  expect(changed.equals(await io.read('changed'))).toBe(true)
  await healthy()
})

test('damage that a repair leaves to a pool snapshot is not blamed on the disk', SLOW, async () => {
  const { cluster, io, backUp, repairAll } = await start()
  const data = marked('mark:shared', 200_000, BLOCK)
  await io.writeFull('o', data)
  await io.snapCreate('s')
  await backUp()
  await damageMarked(cluster, ['mark:shared'])
  await expect(io.read('o')).rejects.toMatchObject({ code: 'EIO' })
  expect(await repairAll()).toMatchObject({
    repaired: [{ name: 'rados:p/o' }],
    left: [{ name: 'rados:p/o', reason: expect.stringContaining('belongs to a snapshot') }],
  })
  expect(data.equals(await io.read('o'))).toBe(true)
})

test("damage that only a killed backup's snapshots hold is gone when a repair returns", SLOW, async () => {
  const { cluster, rados, repository, notes, backUp, repairAll } = await start({ rgw: 1 })
  const s3 = new S3(cluster.s3.client)
  onTestFinished(() => s3.destroy())
  const object = { Bucket: 'plain', Key: 'doc' }
  await s3.createBucket(object)
  await s3.putObject({ ...object, Body: marked('mark:replaced', OBJECT, BLOCK) })
  await backUp()
  await takeCut({
    rados,
    signal: new AbortController().signal,
    prefix: `sepiola-backup-${repository.keys.repositoryId}`,
    poolsOf: async (map) => [...map.pools.values()].filter(({ name }) => name === 'default.rgw.buckets.data'),
    list: async () => {},
  })
  await s3.putObject({ ...object, Body: 'new' })
  await damageMarked(cluster, ['mark:replaced'])
  expect((await listDamage(rados, { scan: true })).damage).toHaveLength(1)
  await expect.poll(async () => (await cluster.status()).health.checks).toHaveProperty('OBJECT_UNREADABLE')

  const other = await Repository.create(rados.env, { ...memoryTarget(new Map()), location: 'other' }, 'test', 4)
  const call = { kinds: [], signal: new AbortController().signal, onNote: (note: string) => void notes.push(note) }
  await createBackup(other, rados, call)
  await repairFromBackups(other, rados, call)
  expect(notes.at(-1)).toContain(`a backup to ${repository.target.location} still hold`)

  notes.length = 0
  expect(await repairAll()).toEqual({ repaired: [], left: [], warnings: [] })
  expect(notes).toEqual(['removed the temporary snapshots of an interrupted backup'])
  expect((await cluster.status()).health.checks).not.toHaveProperty('OBJECT_UNREADABLE')
})

test('damage that a write moves to a snapshot while a list is made stays on that list', SLOW, async () => {
  const { cluster, rados, io } = await start()
  await io.writeFull('o', marked('mark:moved', 200_000, BLOCK))
  await io.snapCreate('s')
  await damageMarked(cluster, ['mark:moved'])
  await expect(io.read('o')).rejects.toMatchObject({ code: 'EIO' })
  const listedSnaps = async () =>
    (await listDamage(rados, { asksAll: true })).damage.flatMap(({ objects }) => objects.map(({ snap }) => snap))
  const tellPg = rados.tellPg.bind(rados)
  vi.spyOn(rados, 'tellPg').mockImplementationOnce(async (...args) => {
    const before = await tellPg(...args)
    await io.writeFull('o', Buffer.from('new'))
    await expect.poll(listedSnaps).toEqual([1])
    return before
  })
  expect(await listedSnaps()).toEqual([1])
})

test('an object that a client deletes at any point of its repair does not end the command', SLOW, async () => {
  const { rados, io, backUp, repairAll } = await start()
  await io.snapCreate('s')
  const { operateRead } = RadosPoolIoCtx.prototype
  for (let reads = 0; ; reads++) {
    for (const oid of ['deleted', 'kept']) await io.writeFull(oid, marked(oid, BLOCK))
    await backUp()
    for (const objname of ['deleted', 'kept']) {
      await rados.tellOsd(0, { prefix: 'injectdataerr', pool: 'p', objname })
      await expect(io.read(objname)).rejects.toMatchObject({ code: 'EIO' })
    }
    let left = reads
    using _spy = vi.spyOn(RadosPoolIoCtx.prototype, 'operateRead').mockImplementation(async function (this: RadosPoolIoCtx, ...args) {
      if (args[0] === 'deleted' && left-- === 0) await io.remove('deleted')
      return operateRead.apply(this, args)
    })
    expect((await repairAll()).repaired.map(({ name }) => name)).toContain('rados:p/kept')
    if (left >= 0) return expect(reads).toBeGreaterThanOrEqual(3)
  }
})
