// What the protection of a real LevelDB does when nothing is damaged: at a start, while the store is idle, and across releases.
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import timers from 'node:timers'
import { pathToFileURL } from 'node:url'
import { afterAll, afterEach, expect, test, vi } from 'vitest'
import type { Kv, KvProvider } from '../../../src/env/mod.ts'
import { nodeKv } from '../../../src/env/node/kv.ts'
import { StoreFolder } from '../../../src/env/node/leveldb/protection/folder.ts'
import { inspectStore } from '../../../src/env/node/leveldb/protection/repair.ts'
import { copyFolder, filesOf, flushLog, RecordWriter, readBack } from '../../support/kv-folders.ts'
import { previousRelease } from '../../support/previous-release.ts'

const RELEASE_0_2_0 = 'd095e63e'

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-kv-upkeep-'))
afterAll(() => fs.rmSync(root, { recursive: true }))
afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})
let folders = 0
const newPath = (): string => join(root, String(folders++))
const tablesOf = (path: string): string[] => filesOf(path).filter((name) => /^\d+\.ldb$/.test(name))
function zero(file: string, from: number, length: number): void {
  fs.writeFileSync(file, fs.readFileSync(file).fill(0, from, from + length))
}

/** Leaves a closed store whose first table has about 400 KiB. */
async function fill(path: string, writer: RecordWriter, provider = nodeKv): Promise<void> {
  for (const records of [200, 10]) {
    const kv = await provider.open(path)
    await writer.write(kv, 2, records)
    await kv.close()
  }
}

test('a start reads each table once', async () => {
  const path = newPath()
  const writer = new RecordWriter()
  await fill(path, writer)
  const kv = await nodeKv.open(path)
  await writer.write(kv, 1, 10)
  await flushLog(kv)
  const killed = copyFolder(path, newPath())
  await kv.close()
  for (const folder of [path, killed]) {
    const opened = vi.spyOn(fs, 'openSync').mockClear()
    syncBuiltinESMExports()
    expect(inspectStore(new StoreFolder(folder)).changes.repairs).toEqual([])
    const read = opened.mock.calls.map(([file]) => String(file)).filter((file) => file.endsWith('.ldb'))
    expect(read.sort()).toEqual(tablesOf(folder).map((name) => `${folder}/${name}`))
  }
})

test.each<[string, (kv: Kv) => unknown]>([
  ['read', (kv) => kv.getMany([Buffer.from('absent')])],
  ['written', (kv) => kv.batch([], { sync: true })],
])('an idle store has no timer, and finds a damaged table once it is %s again', async (_, use) => {
  const path = newPath()
  const writer = new RecordWriter()
  await fill(path, writer)
  const pending = new Set<object>()
  const { setInterval, setTimeout } = timers
  // Test files share their process, so earlier files may have left timers of their own.
  const isOfStore = (): boolean => /env[\\/]node[\\/](?:kv\.ts|leveldb)/.test(new Error().stack ?? '')
  const started = { timeouts: 0, intervals: 0 }
  vi.spyOn(timers, 'setInterval').mockImplementation(((run: () => void, ms: number) => {
    if (isOfStore()) started.intervals++
    return setInterval(run, ms)
  }) as typeof setInterval)
  vi.spyOn(timers, 'setTimeout').mockImplementation(((run: () => void, ms: number) => {
    if (!isOfStore()) return setTimeout(run, ms)
    started.timeouts++
    const timer = setTimeout(() => {
      run()
      // A tick decides about the next tick when its work is done.
      setTimeout(() => pending.delete(timer), ms)
    }, ms)
    pending.add(timer)
    return timer
  }) as typeof setTimeout)
  syncBuiltinESMExports()
  const told: Error[] = []
  const kv = await nodeKv.open(path, { onNeedsRepair: (error) => told.push(error) })
  await writer.write(kv, 1, 10)
  await flushLog(kv)
  expect(started.timeouts).toBeGreaterThan(0)
  await expect.poll(() => pending.size, { timeout: 60_000 }).toBe(0)
  expect(started.intervals).toBe(0)
  // The store has finished its work before it went to sleep.
  const hasParity = (table: string): boolean => fs.existsSync(join(path, 'recovery', table.replace('.ldb', '.parity')))
  await expect.poll(() => tablesOf(path).every(hasParity), { timeout: 60_000 }).toBe(true)
  zero(join(path, tablesOf(path)[0] as string), 8192, 4096)
  const toldAfterUse = async (): Promise<number> => {
    await Promise.allSettled([use(kv)])
    return told.length
  }
  await expect.poll(toldAfterUse, { timeout: 60_000 }).toBe(1)
  await kv.close()
  expect((await readBack(path, writer.model)).isWhole).toBe(true)
})

const previous = await previousRelease(RELEASE_0_2_0)
test.skipIf(previous.whyNot)('release 0.2.0 and this release take turns on a store, and its parity is upgraded', async () => {
  const library = await import(pathToFileURL(join(previous.folder, 'dist/env-node.js')).href)
  const earlier: KvProvider = library.createNodeEnv().kv
  const path = newPath()
  const writer = new RecordWriter()
  const whole = { isWhole: true, repairs: [] }
  await fill(path, writer, earlier)
  const [table] = tablesOf(path) as [string]

  // The point, the parity and the copy of release 0.2.0 repair their store.
  const damaged = copyFolder(path, newPath())
  for (const name of filesOf(damaged)) if (name === table || /^\d+\.log$/.test(name)) zero(join(damaged, name), 4096, 4096)
  fs.rmSync(join(damaged, 'CURRENT'))
  expect((await readBack(damaged, writer.model)).isWhole).toBe(true)

  expect(await readBack(path, writer.model)).toEqual(whole)
  zero(join(path, table), 512, 128 << 10)
  expect(await readBack(path, writer.model)).toEqual({ isWhole: true, repairs: [`the table ${path}/${table}`] })

  const kv = await nodeKv.open(path)
  await writer.write(kv, 1, 10)
  const killed = copyFolder(path, newPath())
  await kv.close()
  for (const folder of [path, killed]) {
    expect(await readBack(folder, writer.model, {}, earlier)).toEqual(whole)
    expect(filesOf(folder).filter((name) => name.includes('000000'))).toEqual([])
    expect(await readBack(folder, writer.model)).toEqual(whole)
  }
})
