// The readers of striped objects, pools and files, and backups, against everything that can disappear beneath them. A reader
// returns what was written, or fails.

import { beforeAll, describe, expect, test } from 'vitest'
import { imagesKind } from '../../../src/backup/images/mod.ts'
import { createBackup, Repository } from '../../../src/backup/mod.ts'
import { poolsKind } from '../../../src/backup/pools/mod.ts'
import { type FileHandle, FileSystem } from '../../../src/cephfs/mod.ts'
import { exportObjects, type Protocol, type Rados, type RadosIoCtx, striped } from '../../../src/librados/mod.ts'
import { RBD } from '../../../src/rbd/mod.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import { command, withImage } from '../../support/migration-world.ts'
import { sampled } from '../../support/size.ts'
import { drained, inPieces, MOMENTS, PROTOCOLS, sparseContent, useSite } from './site.ts'

const OBJECT = 65_536
const { bytes: CONTENT, written } = sparseContent(OBJECT)
const SIZE = CONTENT.length
const pieceAt = (at: number): Buffer => CONTENT.subarray(at, at + OBJECT)

const site = useSite({ mds: 1 })
const clients = {} as Record<Protocol, Rados>
beforeAll(async () => {
  for (const protocol of PROTOCOLS) clients[protocol] = await site.connect(protocol)
})

/** Returns every combination of a reader, a scenario and a moment. */
const table = <R, S>(readers: Record<string, R>, scenarios: Record<string, S>) =>
  Object.entries(readers).flatMap(([reader, read]) =>
    Object.entries(scenarios).flatMap(([what, scenario]) => MOMENTS.map((moment) => ({ reader, read, what, scenario, moment }))),
  )

describe('striped objects', () => {
  const LATER_OBJECTS = /^film\.0+[1-7]$/
  const readers: Record<string, (io: RadosIoCtx) => Promise<Buffer>> = {
    'one read': async (io) => Buffer.from(await striped(io).read('film')),
    'a stream': (io) => drained(striped(io).readable('film')),
  }
  const scenarios: Record<string, (io: RadosIoCtx) => Promise<unknown>> = {
    'the pool': (io) => site.admin.deletePool(io.poolName),
    'the object, after its lock was broken,': async (io) => {
      const first = 'film.0000000000000000'
      for (const locker of (await io.lockInfo(first, 'striper.lock')).lockers) await io.breakLock(first, 'striper.lock', locker)
      await striped(io).remove('film')
    },
  }
  async function filled(protocol: Protocol): Promise<[admin: RadosIoCtx, reader: RadosIoCtx]> {
    const io = await site.admin.openPool(await site.newPool())
    const films = striped(io, { objectSize: OBJECT, stripeUnit: OBJECT })
    for (const at of written) await films.write('film', pieceAt(at), at)
    await films.truncate('film', SIZE)
    await clients[protocol].waitForLatestOsdMap()
    return [io, await clients[protocol].openPool(io.poolName)]
  }

  const rows = table(readers, scenarios).flatMap((row) => PROTOCOLS.map((protocol) => ({ ...row, protocol })))
  test.each(sampled(rows, 3))('$reader ($protocol): $what disappears $moment', async ({ read, scenario, moment, protocol }) => {
    const [admin, io] = await filled(protocol)
    expect(await read(io)).toEqual(CONTENT)
    const outcome = await site.outcome(
      moment,
      LATER_OBJECTS,
      () => read(io),
      () => scenario(admin),
    )
    if (outcome !== undefined) expect(outcome.equals(CONTENT)).toBe(true)
  })
  test.each(PROTOCOLS)('the export of a pool (%s) fails if the pool disappears', async (protocol) => {
    const [admin, io] = await filled(protocol)
    const deletePool = () => site.admin.deletePool(admin.poolName)
    const outcome = await site.outcome('between its pieces', LATER_OBJECTS, () => drained(exportObjects(io)), deletePool)
    expect(outcome?.length).toBeUndefined()
  })
})

describe('files', () => {
  const DATA = /^[0-9a-f]{11}\.[0-9a-f]{8}$/
  let writer: FileSystem
  beforeAll(async () => {
    writer = await FileSystem.mount(site.admin)
    return () => writer.unmount()
  })
  const fsCommand = (prefix: string, pool: string) => command(site.admin, { prefix, fs_name: 'cephfs', pool })
  async function filled(directory: string, pool?: string): Promise<string> {
    const path = `${directory}/file`
    await writer.mkdir(directory)
    await writer.setxattr(directory, 'ceph.dir.layout', `stripe_unit=${OBJECT} object_size=${OBJECT}`)
    if (pool) await expect.poll(() => writer.setxattr(directory, 'ceph.dir.layout.pool', pool).then(() => true, String)).toBe(true)
    await using file = await writer.open(path, 'w')
    for (const at of written) await file.write(pieceAt(at), 0, OBJECT, at)
    await file.truncate(SIZE)
    return path
  }
  /** Waits until the file's last written object reads as absent. */
  async function untilFreed(ino: number, snapid: number): Promise<void> {
    const io = (await site.admin.openPool(site.poolNamed(/^cephfs.*[._]data$/))).withSnap(snapid)
    const stat = () => site.cluster.clock.advance(1000).then(() => io.stat(`${ino.toString(16)}.00000005`))
    await expect.poll(() => stat().catch((error) => error.code)).toBe('ENOENT')
  }
  const inSnapshot = (change: (path: string) => Promise<unknown>) => async (directory: string) => {
    const head = await filled(directory)
    await writer.mkdir(`${directory}/.snap/s`)
    await change(head)
    const path = `${directory}/.snap/s/file`
    const { ino, dev } = await writer.stat(path)
    return { path, disappear: () => writer.rmdir(`${directory}/.snap/s`).then(() => untilFreed(ino, dev)) }
  }
  type Subject = { path: string; survives?: true; disappear(): Promise<unknown> }
  const scenarios: Record<string, (directory: string) => Promise<Subject>> = {
    'the snapshot of a changed file': inSnapshot((path) => writer.writeFile(path, Buffer.alloc(SIZE, 1))),
    'the snapshot of a removed file': inSnapshot((path) => writer.unlink(path)),
    'the name': async (directory) => {
      const path = await filled(directory)
      return { path, survives: true, disappear: () => writer.unlink(path).then(() => site.cluster.clock.advance(2000)) }
    },
    'the data pool': async (directory) => {
      const pool = await site.newPool()
      await fsCommand('fs add_data_pool', pool)
      return {
        path: await filled(directory, pool),
        disappear: () => fsCommand('fs rm_data_pool', pool).then(() => site.admin.deletePool(pool)),
      }
    },
  }
  const readAt = async (file: FileHandle, at: number, length: number): Promise<Buffer> => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, at)
    return buffer.subarray(0, bytesRead)
  }
  const readers: Record<string, (file: FileHandle) => Promise<Buffer>> = {
    'one read': (file) => readAt(file, 0, SIZE),
    'small reads': (file) => inPieces(SIZE, OBJECT / 2, (at, length) => readAt(file, at, length)),
    readFile: (file) => file.readFile(),
    'a stream': (file) => drained(file.createReadStream({ autoClose: false })),
  }

  test.each(sampled(table(readers, scenarios), 3))('$reader: $what disappears $moment', async ({ read, scenario, moment }) => {
    const { path, survives, disappear } = await scenario(`/${site.newName()}`)
    await clients.sepiola.waitForLatestOsdMap()
    await using fs = await FileSystem.mount(clients.sepiola)
    await using file = await fs.open(path, 'r')
    const outcome = await site.outcome(moment, DATA, () => read(file), disappear)
    if (outcome !== undefined || survives) expect(outcome?.equals(CONTENT)).toBe(true)
  })
  test('the holes of a removed file read as zeros for as long as its snapshot exists, also with a restricted key', async () => {
    const directory = `/${site.newName()}`
    const { path } = await inSnapshot((head) => writer.unlink(head))(directory)
    await using fs = await FileSystem.mount(await site.connect('sepiola', 'allow r', `allow r path=${directory}`), { root: directory })
    expect(await fs.readFile(path.slice(directory.length))).toEqual(CONTENT)
  })
})

describe('backups', () => {
  const subjects = {
    "an image's data pool": async (dataPool: string) => {
      const io = await site.admin.openPool(await site.newPool())
      await RBD.create(io, 'image', SIZE, { order: Math.log2(OBJECT), dataPool })
      await withImage(io, 'image', (image) => image.write(0, CONTENT))
      return { kind: imagesKind, data: /^rbd_data\./ }
    },
    'a pool': async (pool: string) => {
      const io = await site.admin.openPool(pool)
      for (const at of written) await io.writeFull(`plain.${at}`, pieceAt(at))
      return { kind: poolsKind, data: /^plain\./ }
    },
  }
  test.each(Object.entries(subjects))('a backup fails if %s disappears while it is read', async (_, fill) => {
    const [rados, pool] = [clients.sepiola, await site.newPool()]
    const { kind, data } = await fill(pool)
    await rados.waitForLatestOsdMap()
    const repository = await Repository.create(rados.env, memoryTarget(new Map()), 'test', 4)
    const backUp = () => createBackup(repository, rados, { kinds: [kind], signal: new AbortController().signal })
    expect(await site.outcome('between its pieces', data, backUp, () => site.admin.deletePool(pool))).toBeUndefined()
  })
})
