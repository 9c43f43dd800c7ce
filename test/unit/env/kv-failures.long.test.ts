// A real LevelDB on a disk whose writes and syncs fail. A start or a salvage that fails changes nothing, and the store never relies on data
// whose sync has failed.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, afterEach, describe, expect, test, vi } from 'vitest'
import { nodeKv } from '../../../src/env/node/kv.ts'
import { copyFolder, filesOf, flushLog, RecordWriter, readBack, stateOf } from '../../support/kv-folders.ts'

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-kv-failures-'))
afterAll(() => fs.rmSync(root, { recursive: true }))
let folders = 0
/** A salvage creates a folder beside the store. */
const newPath = (): string => join(root, String(folders++), 'db')

function restoreCalls(): void {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
}
afterEach(restoreCalls)

const failure = (code: string): Error => Object.assign(new Error(`${code}: injected`), { code })
const identityOf = ({ ino, birthtimeMs }: fs.Stats): string => `${ino} ${birthtimeMs}`

/** Calls `before` ahead of each of Sepiola's own syncs of a file or a folder. The sync fails if that throws. */
async function watchSyncs(before: (fd: number) => void): Promise<void> {
  for (const name of ['fsync', 'fdatasync'] as const) {
    const real = fs[name]
    vi.spyOn(fs, name).mockImplementation((fd, done) => {
      try {
        before(fd)
        real(fd, done)
      } catch (error) {
        done(error as Error)
      }
    })
  }
  const handle = await fs.promises.open(import.meta.filename)
  const prototype: fs.promises.FileHandle = Object.getPrototypeOf(handle)
  const { sync } = prototype
  await handle.close()
  vi.spyOn(prototype, 'sync').mockImplementation(async function (this: fs.promises.FileHandle) {
    before(this.fd)
    await sync.call(this)
  })
  syncBuiltinESMExports()
}

/** Returns a closed store. Each session leaves a table, and the last leaves a log. */
async function closedStore(sessions = [100, 10, 10]): Promise<{ path: string; writer: RecordWriter }> {
  const path = newPath()
  const writer = new RecordWriter()
  for (const records of sessions) {
    const kv = await nodeKv.open(path)
    await writer.write(kv, 2, records)
    await kv.close()
  }
  return { path, writer }
}
const firstOf = (path: string, pattern: RegExp): string => join(path, filesOf(path).find((name) => pattern.test(name)) as string)
function zero(file: string, from: number, to?: number): void {
  const bytes = fs.readFileSync(file)
  fs.writeFileSync(file, bytes.fill(0, from, Math.min(to ?? bytes.length, bytes.length)))
}
const TABLE = /^\d+\.ldb$/
const LOG = /^\d+\.log$/

describe('a start that fails', () => {
  test.each(['ENOSPC', 'EIO'])('with %s while it writes its repairs has changed nothing', async (code) => {
    const { path, writer } = await closedStore()
    for (const pattern of [TABLE, LOG, /^MANIFEST/]) zero(firstOf(path, pattern), 0, 4096)
    const before = stateOf(path)
    // The repair writes the table, the log, the manifest and CURRENT.
    for (let failing = 0; failing < 4; failing++) {
      let syncs = 0
      await watchSyncs((fd) => {
        if (fs.fstatSync(fd).isFile() && syncs++ === failing) throw failure(code)
      })
      await expect(readBack(path, writer.model)).rejects.toMatchObject({ code })
      restoreCalls()
      expect(stateOf(path)).toEqual(before)
    }
    expect((await readBack(path, writer.model)).isWhole).toBe(true)
  })

  test("in LevelDB's own open has changed nothing", async () => {
    const { path, writer } = await closedStore()
    const before = stateOf(path)
    // LevelDB writes its table, its log and its manifest, and then cannot create the file that would become CURRENT.
    const obstacles = Array.from({ length: 20 }, (_, number) => join(path, `${String(number).padStart(6, '0')}.dbtmp`))
    for (const obstacle of obstacles) fs.mkdirSync(obstacle)
    await expect(readBack(path, writer.model)).rejects.toThrow('dbtmp')
    expect(stateOf(path)).toEqual(before)
    for (const obstacle of obstacles) fs.rmdirSync(obstacle)
    expect(await readBack(path, writer.model)).toEqual({ isWhole: true, repairs: [] })
  })

  test('because a thin volume is full keeps its recovery point', async () => {
    const { path, writer } = await closedStore()
    const before = stateOf(path)
    vi.spyOn(ClassicLevel.prototype, 'open').mockRejectedValue(new Error(`IO error: ${path}/000011.ldb: No space left on device`))
    await expect(readBack(path, writer.model)).rejects.toMatchObject({ code: 'ENOSPC' })
    expect(stateOf(path)).toEqual(before)
  })

  test('because records are lost leaves every readable record to the salvage', async () => {
    const { path, writer } = await closedStore()
    const kv = await nodeKv.open(path)
    for (let batch = 0; batch < 40; batch++) await writer.put(kv, [`batch${batch}`], 4000)
    await kv.close()
    // Both files lose the same early batches, and each loses later batches that the other has.
    const [log, copy] = [firstOf(path, LOG), firstOf(path, /^recovery.\d+\.log$/)]
    for (const file of [log, copy]) zero(file, 5000, 5100)
    zero(log, 40_000, 80_000)
    zero(copy, 100_000, 140_000)
    const before = stateOf(path)
    await expect(readBack(path, writer.model)).rejects.toThrow('committed changes are missing')
    expect(stateOf(path)).toEqual(before)
    writer.model.delete('batch1')
    expect((await readBack(path, writer.model, { salvage: true, acceptDamage: true })).isWhole).toBe(true)
  })
})

test('a salvage that cannot write the new store has changed nothing', async () => {
  const { path, writer } = await closedStore()
  zero(firstOf(path, TABLE), 0)
  const before = stateOf(dirname(path))
  let failing = 0
  for (; ; failing++) {
    let syncs = 0
    await watchSyncs((fd) => {
      if (fs.fstatSync(fd).isFile() && fs.existsSync(join(path, 'salvage')) && syncs++ === failing) throw failure('ENOSPC')
    })
    const outcome = await readBack(path, writer.model, { salvage: true }).catch((error) => error.code)
    restoreCalls()
    if (outcome !== 'ENOSPC') break
    expect([stateOf(dirname(path)), fs.readdirSync(dirname(path))]).toEqual([before, ['db']])
  }
  expect(failing).toBeGreaterThan(1)
  expect(fs.readdirSync(dirname(path))).toEqual(['db', 'db.damaged-1'])
})

describe('after a failed sync', () => {
  /**
   * Fails one sync of a file in the folder `recovery`, and then the given number of syncs of any kind. As on Linux, the bytes that were
   * waiting for the sync stay readable, and later syncs succeed without writing them.
   */
  async function failSync(path: string, index: number, further: number) {
    const contents = new Map<string, Buffer>()
    const unwritten: { identity: string; from: number; to: number }[] = []
    let left = 0
    let syncs = 0
    await watchSyncs((fd) => {
      const identity = identityOf(fs.fstatSync(fd))
      const folder = join(path, 'recovery')
      const name = fs.readdirSync(folder).find((one) => identityOf(fs.statSync(join(folder, one))) === identity)
      if (name !== undefined && syncs++ === index) left = 1 + further
      const synced = contents.get(identity) ?? Buffer.alloc(0)
      const bytes = name === undefined ? synced : fs.readFileSync(join(folder, name))
      contents.set(identity, bytes)
      if (left === 0) return
      left--
      const from = bytes.findIndex((byte, at) => byte !== (synced[at] ?? 0))
      if (from >= 0) unwritten.push({ identity, from, to: bytes.findLastIndex((byte) => byte !== 0) + 1 })
      throw failure('ENOSPC')
    })
    return {
      hasFailed: () => syncs > index,
      recover: () => void (left = 0),
      /** Returns what the folder holds once the page cache has forgotten it. */
      remounted(): string {
        const copy = copyFolder(path, newPath())
        for (const name of filesOf(path))
          for (const { identity, from, to } of unwritten)
            if (identity === identityOf(fs.statSync(join(path, name)))) zero(join(copy, name), from, to)
        return copy
      },
    }
  }

  test.each([0, 1000])('of a copy, and %i more, a store that is opened again is fully protected', async (further) => {
    // A fourth table would start a compaction, which replaces the tables whose parity is in doubt.
    const original = await closedStore([100])
    let index = 0
    for (let hasFailed = true; hasFailed; index++) {
      const path = copyFolder(original.path, newPath())
      const writer = new RecordWriter(index)
      for (const [key, value] of original.writer.model) writer.model.set(key, value)
      const disk = await failSync(path, index, further)
      const session = async (): Promise<void> => {
        const kv = await nodeKv.open(path)
        await writer.put(kv, ['acknowledged'], 5000).finally(() => kv.close())
      }
      await session().catch((error) => expect(error.code).toBe('ENOSPC'))
      hasFailed = disk.hasFailed()
      disk.recover()
      if (hasFailed) await session()
      const remounted = disk.remounted()
      restoreCalls()
      // The return to the point needs the point, the copy of the log and the parity of each table.
      for (const name of filesOf(remounted))
        if (TABLE.test(name) || LOG.test(name) || name === 'CURRENT') zero(join(remounted, name), 0, 4096)
      expect(await readBack(remounted, writer.model), `sync ${index}`).toMatchObject({ isWhole: true })
    }
    expect(index).toBeGreaterThan(4)
  })

  test("of LevelDB's manifest, the point may be ahead of the manifest on the disk, and nothing is lost", async () => {
    const { path, writer } = await closedStore()
    const kv = await nodeKv.open(path)
    await writer.put(kv, ['in the flushed log'], 5000)
    const earlier = copyFolder(path, newPath())
    await flushLog(kv)
    await kv.close()
    // The edit was readable, so the point has moved. But LevelDB removes no file after a failed sync.
    fs.copyFileSync(firstOf(earlier, LOG), firstOf(earlier, LOG).replace(earlier, path))
    zero(firstOf(path, /^MANIFEST/), fs.statSync(firstOf(earlier, /^MANIFEST/)).size)
    expect((await readBack(path, writer.model)).isWhole).toBe(true)
    fs.rmSync(join(path, 'CURRENT'))
    expect((await readBack(path, writer.model)).isWhole).toBe(true)
  })

  test('of the file that records a loss, the loss is recorded again', async () => {
    const { path, writer } = await closedStore()
    for (const pattern of [LOG, /^recovery.\d+\.log$/]) zero(firstOf(path, pattern), 100, 200)
    const before = stateOf(path)
    await watchSyncs(() => {
      throw failure('EIO')
    })
    await expect(readBack(path, writer.model, { onDamage: () => {} })).rejects.toMatchObject({ code: 'EIO' })
    restoreCalls()
    expect(stateOf(path)).toEqual(before)
    await readBack(path, writer.model, { onDamage: () => {} })
    await expect(readBack(path, writer.model)).rejects.toThrow('committed changes are missing')
  })
})
