// Changes that get an early reply, before they are in the journal. Whether the MDS or the client dies in between, no other client sees a
// state that later vanishes.
import { afterEach, beforeEach, expect, test } from 'vitest'
import { VOUCHER_XATTR } from '../../../../proto/mod.ts'
import type { ClusterPort } from '../../../../src/cephfs/client/cluster-port.ts'
import { type FileHandle, FileSystem } from '../../../../src/cephfs/mod.ts'
import type { FSMap } from '../../../../src/maps/mod.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'

let mds: MdsHarness
beforeEach(async () => {
  mds = await MdsHarness.create({ mds_reconnect_timeout_ms: 200 })
})
afterEach(async () => {
  expect(mds.failures).toEqual([])
  await mds.stop()
})
const mount = (name: string): Promise<FileSystem> => FileSystem.mountOn(mds.port(name))

/** A client that hears of no other MDS once it is told to be gone. */
async function mortal(name: string): Promise<{ fs: FileSystem; die: () => void }> {
  const port = mds.port(name)
  let alive = true
  const subscribeFsMap = (listener: (map: FSMap) => void): (() => void) =>
    port.subscribeFsMap((map) => {
      if (alive) listener(map)
    })
  const fs = await FileSystem.mountOn({ ...port, subscribeFsMap } satisfies ClusterPort)
  const die = (): void => {
    alive = false
  }
  return { fs, die }
}
/** `dyingAtWrite`: this one does not live long either. */
async function takeOver(dyingAtWrite = 0): Promise<void> {
  const ticking = setInterval(() => mds.tick(), 20)
  mds.kill()
  const started = mds.start()
  if (dyingAtWrite > 0) mds.life?.memory.crashAtWrite(dyingAtWrite, dyingAtWrite % 2 === 0)
  await started
  clearInterval(ticking)
}

test('the next MDS does what its predecessor had answered and not journaled, and it comes out the same', async () => {
  const a = await mount('client.a')
  await a.mkdir('/d')
  const file = await a.open('/d/f', 'w', 0o640)
  await file.write('one')
  await a.rename('/d/f', '/d/g')
  await a.symlink('g', '/d/s')
  await a.mkdir('/d/gone')
  await a.rmdir('/d/gone')
  await a.writeFile('/d/h', 'two')
  await a.rename('/d/h', '/d/i')
  await a.unlink('/d/s')
  const stats = async (fs: FileSystem): Promise<unknown[]> =>
    Promise.all(
      ['/d', '/d/g', '/d/i'].map(async (path) => {
        const { ino, mode, size, mtimeMs, birthtimeMs } = await fs.lstat(path)
        return { path, ino, mode, size, birthtimeMs, ...(path !== '/d' && { mtimeMs }) }
      }),
    )
  const before = await stats(a)
  await mds.restart()
  await file.write('+')
  await file.close()
  const b = await mount('client.b')
  expect((await b.readdir('/d')).sort()).toEqual(['g', 'i'])
  expect(await b.readFile('/d/g', 'utf8')).toBe('one+')
  expect(await b.readFile('/d/i', 'utf8')).toBe('two')
  const after = await stats(b)
  for (const [i, stat] of before.entries()) {
    const { size: _, mtimeMs: __, ...same } = stat as Record<string, unknown>
    expect(after[i]).toMatchObject(same)
  }
  await a.rm('/d', { recursive: true })
  for (const fs of [a, b]) await fs.unmount()
  expect(await mds.findings()).toEqual([])
})

test('who has a file open that is made again may write to it as before, and others see what is written', async () => {
  const [a, b] = [await mount('client.a'), await mount('client.b')]
  const file = await a.open('/f', 'w')
  await mds.restart()
  expect(await b.readFile('/f', 'utf8')).toBe('')
  await file.write('one')
  expect(await b.readFile('/f', 'utf8')).toBe('one')
  await file.close()
})

test('another client sees a change once it is in the journal, and the client that made it sees it earlier', async () => {
  const [a, b] = [await mount('client.a'), await mount('client.b')]
  for (let i = 0; i < 20; i++) {
    await a.mkdir(`/d${i}`)
    const { seq } = mds.core
    await b.stat(`/d${i}`)
    expect(mds.core.durable).toBeGreaterThanOrEqual(seq)
    // It builds on what the other has done: no early answer to that.
    await Promise.all([a.rmdir(`/d${i}`), b.mkdir(`/e${i}`)])
    if (i % 5 === 0) await mds.restart()
    expect((await a.readdir('/')).sort()).toEqual((await b.readdir('/')).sort())
  }
})

test('what was synced, or seen by others, survives client and MDS; the rest is gone without a trace, or whole', async () => {
  const b = await mount('client.b')
  for (let round = 0; round < 6; round++) {
    const { fs: a, die } = await mortal(`client.a${round}`)
    const synced = await a.open(`/synced${round}`, 'w')
    await synced.write(Buffer.alloc(70_000, 'x'))
    await synced.sync()
    const unsynced = await a.open(`/unsynced${round}`, 'w')
    await unsynced.write(Buffer.alloc(5000, 'y'))
    if (round % 2 === 0) expect(await b.readdir('/')).toContain(`unsynced${round}`)
    die()
    await takeOver()
    expect((await b.readFile(`/synced${round}`)).equals(Buffer.alloc(70_000, 'x'))).toBe(true)
    const names = await b.readdir('/')
    if (round % 2 === 0 || names.includes(`unsynced${round}`)) expect((await b.stat(`/unsynced${round}`)).size).toBe(5000)
  }
  for (const name of await b.readdir('/')) await b.unlink(`/${name}`)
  await b.unmount()
  expect(await mds.findings()).toEqual([])
})

const synced = async (fs: FileSystem, path: string, text: string, mode?: number): Promise<void> => {
  await using file = await fs.open(path, 'w', mode)
  await file.write(text)
  await file.sync()
}
/** Nothing of this gets into the journal before the MDS dies. */
async function withoutJournal(fs: FileSystem, work: (fs: FileSystem) => Promise<void>): Promise<void> {
  await synced(fs, `/${await fs.readdir('/').then(({ length }) => length)}`, 'so that it expects to sync more')
  await mds.safe()
  const { memory } = mds.life ?? {}
  if (!memory) throw new Error('there is no MDS')
  memory.delay = ({ kind, oid }) => (kind === 'write' && oid.startsWith('200.') ? new Promise(() => {}) : Promise.resolve())
  await work(fs)
}
async function lostWith(name: string, work: (fs: FileSystem) => Promise<void>, dyingAtWrite = 0): Promise<void> {
  const { fs, die } = await mortal(name)
  await withoutJournal(fs, work)
  die()
  if (dyingAtWrite > 0) await takeOver(dyingAtWrite)
  await takeOver()
}

test('a new file that was synced does not wait for the journal, and is made again from its data', async () => {
  const b = await mount('client.b')
  for (let n = 0; n < 12; n++) {
    const dir = `/d${n}`
    await b.mkdir(dir)
    const work = async (a: FileSystem): Promise<void> => {
      for (let i = 0; i < 5; i++) await synced(a, `${dir}/f${i}`, `text ${i}`, 0o640)
      await a.unlink(`${dir}/f0`)
      await a.writeFile(`${dir}/unsynced`, 'x')
    }
    await lostWith(`client.a${n}`, work, n)
    for (let i = 1; i < 5; i++) {
      expect(await b.readFile(`${dir}/f${i}`, 'utf8')).toBe(`text ${i}`)
      expect((await b.stat(`${dir}/f${i}`)).mode & 0o7777).toBe(0o640)
    }
  }
  for (const name of await b.readdir('/')) await b.rm(`/${name}`, { recursive: true })
  await b.unmount()
  expect(await mds.findings()).toEqual([])
})

test('a file waits for the journal where its name, or its directory, is there through a change that could be lost', async () => {
  const b = await mount('client.b')
  const { fs: a, die } = await mortal('client.a')
  await synced(a, '/f', 'one')
  await a.rename('/f', '/g')
  await synced(a, '/f', 'two')
  await a.mkdir('/d')
  await synced(a, '/d/f', 'three')
  await a.unlink('/d/f')
  await synced(a, '/d/f', 'four')
  die()
  await takeOver()
  const texts = await Promise.all(['/g', '/f', '/d/f'].map((path) => b.readFile(path, 'utf8')))
  expect(texts).toEqual(['one', 'two', 'four'])
})

test('a file that was synced stays, also where its client may not make it again', async () => {
  const a = await mount('client.a')
  let written: FileHandle | undefined
  let empty: FileHandle | undefined
  await withoutJournal(a, async (fs) => {
    written = await fs.open('/f', 'w')
    await written.write('one')
    await written.sync()
    empty = await fs.open('/g', 'w')
  })
  mds.caps = 'allow r'
  await takeOver()
  await written?.sync()
  await expect(empty?.sync()).rejects.toMatchObject({ code: 'EIO' })
  const b = await mount('client.b')
  expect(await b.readFile('/f', 'utf8')).toBe('one')
})

test('a client cannot create a file by vouching for it itself', async () => {
  const b = await mount('client.b')
  await lostWith('client.a', async (a) => {
    await synced(a, '/f', 'mine')
    await synced(a, '/g', 'mine')
    const [f, g] = [await a.stat('/f'), await a.stat('/g')]
    const data = await mds.memory.openPool('data')
    const [of, og] = [f, g].map(({ ino }) => `${ino.toString(16)}.00000000`) as [string, string]
    const voucher = await data.getXattr(of, VOUCHER_XATTR)
    await data.setXattr(og, VOUCHER_XATTR, voucher)
    const forged = voucher.slice()
    const at = Buffer.from(forged).indexOf('f')
    forged[at] = 'h'.charCodeAt(0)
    await data.setXattr(of, VOUCHER_XATTR, forged)
  })
  expect(await b.readdir('/')).toEqual(['0'])
  await b.unmount()
  expect(await mds.findings()).toEqual([])
})

test('a server that dies at any write while it does changes again loses nothing that was synced', async () => {
  const b = await mount('client.b')
  let synced = 0
  for (let n = 1; n <= 16; n++) {
    const { fs: a, die } = await mortal(`client.a${n}`)
    const path = `/f${n}`
    const handle = await a.open(path, 'w')
    await handle.write(Buffer.alloc(3000, n))
    mds.kill()
    const started = mds.start()
    mds.life?.memory.crashAtWrite(1 + (n >> 1), n % 2 === 0)
    let isSynced = false
    const syncing = handle.sync().then(
      () => {
        isSynced = true
      },
      () => {},
    )
    await started
    if (mds.isActive) await syncing
    die()
    const wasSynced = isSynced
    await takeOver()
    if (wasSynced) synced++
    const names = await b.readdir('/')
    if (wasSynced || names.includes(path.slice(1))) expect((await b.readFile(path)).equals(Buffer.alloc(3000, n))).toBe(true)
  }
  expect(synced).toBeGreaterThan(0)
  for (const name of await b.readdir('/')) await b.unlink(`/${name}`)
  await b.unmount()
  expect(await mds.findings()).toEqual([])
})

test('files that were written back before the first take-over of a file system are no lost ones', async () => {
  const a = await mount('client.a')
  await a.writeFile('/f', 'kept')
  await a.unmount()
  const { memory } = mds.life ?? {}
  if (!memory) throw new Error('there is no MDS')
  const trimmed = Promise.withResolvers<void>()
  memory.fault = ({ kind, oid }) => (kind === 'write' && oid === '200.00000000' ? { after: trimmed.resolve } : undefined)
  mds.core.writeBack.flush(() => {})
  await trimmed.promise
  await mds.restart()
  await mds.restart()
  expect(await mds.findings()).toEqual([])
  expect(await (await mount('client.b')).readFile('/f', 'utf8')).toBe('kept')
})

test('an unmount leaves nothing behind that is not safe', async () => {
  const a = await mount('client.a')
  await Promise.all(Array.from({ length: 600 }, (_, i) => a.mkdir(`/d${i}`)))
  await a.unmount()
  await mds.restart()
  const b = await mount('client.b')
  expect((await b.readdir('/')).length).toBe(600)
})
