// A real LevelDB repairs any one damaged file by itself: while it is closed, after a kill, and while it is open.
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ClassicLevel } from 'classic-level'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { type Kv, type KvOpenOptions, MixedFiles, needsRepair } from '../../../src/env/mod.ts'
import { nodeKv } from '../../../src/env/node/kv.ts'
import { POINT, StoreFolder } from '../../../src/env/node/leveldb/protection/folder.ts'
import { encodeLogSums } from '../../../src/env/node/leveldb/protection/log-sums.ts'
import { decodeParity, encodeParity, rebuildPages } from '../../../src/env/node/leveldb/protection/parity.ts'
import { encodePoint, type Point, readPoint, writePoint } from '../../../src/env/node/leveldb/protection/point.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { damageSector, SECTOR_DAMAGES } from '../../support/sector-damage.ts'
import { atLeast, sized } from '../../support/size.ts'

const faults = {
  /** The sector whose reads fail. A repair writes a new file, which is another file even if it gets the same inode. */
  unreadable: undefined as { ino: number; birthtimeMs: number; offset: number } | undefined,
  hasNoLinks: false,
  isFull: false,
  /** Whether the syncs of parity files and recovery points take much longer than those of logs. */
  syncsSlowly: false,
  /** The number of listings of a recovery folder that will fail. */
  failingListings: 0,
  /** The file that cannot be examined. */
  unexaminable: undefined as string | undefined,
}
const { readSync, readdirSync, linkSync, writeFileSync, statSync, existsSync, fsync } = fs
const real = { readSync, readdirSync, linkSync, writeFileSync, statSync, existsSync, fsync }
const fail = (code: string): never => {
  throw Object.assign(new Error(`${code}: injected`), { code })
}
const faulty = {
  readSync(fd: number, into: Buffer, at: number, length: number, position: number) {
    const { ino, birthtimeMs } = fs.fstatSync(fd)
    const bad = faults.unreadable
    if (bad?.ino === ino && bad.birthtimeMs === birthtimeMs && position <= bad.offset && bad.offset < position + length) fail('EIO')
    return real.readSync(fd, into, at, length, position)
  },
  readdirSync(...all: Parameters<typeof fs.readdirSync>) {
    if (faults.failingListings === 0 || !String(all[0]).endsWith('recovery')) return real.readdirSync(...all)
    faults.failingListings--
    return fail('EMFILE')
  },
  statSync: (...all: Parameters<typeof fs.statSync>) => (all[0] === faults.unexaminable ? fail('EIO') : real.statSync(...all)),
  existsSync: (path: string) => path !== faults.unexaminable && real.existsSync(path),
  linkSync: (from: string, to: string) => (faults.hasNoLinks ? fail('EPERM') : real.linkSync(from, to)),
  writeFileSync: (...all: Parameters<typeof fs.writeFileSync>) => (faults.isFull ? fail('ENOSPC') : real.writeFileSync(...all)),
  fsync: (fd: number, done: fs.NoParamCallback) => (faults.syncsSlowly ? setTimeout(real.fsync, 200, fd, done) : real.fsync(fd, done)),
}
function install(functions: object): void {
  Object.assign(fs, functions)
  syncBuiltinESMExports()
}
beforeAll(() => install(faulty))
afterAll(() => install(real))

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-kv-repair-'))
afterAll(() => fs.rmSync(root, { recursive: true }))
const NO_FAULTS = { ...faults }
afterEach(() => Object.assign(faults, NO_FAULTS))
let stores = 0
const newPath = (): string => join(root, String(stores++))
/** Keeps hard links. The copy of an open store that is idle is what a kill would leave. */
function copyOf(path: string, copy = newPath()): string {
  execFileSync('cp', ['-a', `${path}/.`, copy])
  return copy
}
/** Nothing of ours runs during the copy, and the recovery folder does not depend on LevelDB's own threads. */
function copyOfRecovery(path: string): string {
  const copy = newPath()
  fs.mkdirSync(copy)
  copyOf(join(path, 'recovery'), join(copy, 'recovery'))
  fs.copyFileSync(join(path, 'CURRENT'), join(copy, 'CURRENT'))
  return copy
}

type Model = Map<string, string>
const ALL = { gte: Uint8Array.of(1), lt: Uint8Array.of(255) }

/** Writes, overwrites and deletes records, some of which compress and some of which do not. */
async function change(kv: Kv, model: Model, random: SimRandom, batches: number): Promise<void> {
  for (let batch = 0; batch < batches; batch++) {
    const ops = Array.from({ length: 25 }, () => {
      const name = `key${random.below(900)}`
      const value = random.chance(0.5) ? Buffer.from(random.bytes(200)) : Buffer.alloc(300, `${name} ${random.below(1e9)}`)
      if (random.chance(0.15)) {
        model.delete(name)
        return { type: 'del', key: Buffer.from(name) } as const
      }
      model.set(name, value.toString('hex'))
      return { type: 'put', key: Buffer.from(name), value } as const
    })
    await kv.batch(ops, { sync: batch % 5 === 4 || batch === batches - 1 })
  }
}
async function contentOf(kv: Kv): Promise<Model> {
  const found: Model = new Map()
  for await (const [key, value] of kv.iterate({})) {
    found.set(Buffer.from(key).toString(), Buffer.from(value).toString('hex'))
    // Only this call uses the tables' filters.
    if (!kv.get(key)) found.clear()
  }
  return found
}
async function reopened(path: string, options?: KvOpenOptions): Promise<{ content: Model; repairs: string[] }> {
  const repairs: string[] = []
  const kv = await nodeKv.open(path, { onRepair: (what) => repairs.push(what), ...options })
  try {
    return { content: await contentOf(kv), repairs }
  } finally {
    await kv.close()
  }
}
const isSame = (a: Model, b: Model): boolean => a.size === b.size && [...a].every(([key, value]) => b.get(key) === value)

async function closedStore(path: string, model: Model, random = new SimRandom(18)): Promise<void> {
  for (let session = 0; session < 2; session++) {
    const kv = await nodeKv.open(path)
    await change(kv, model, random, 20)
    await kv.close()
  }
}
async function changeAsEarlierRelease(path: string, model: Model): Promise<void> {
  const db = new ClassicLevel(path)
  await db.put('earlier', 'release')
  model.set('earlier', Buffer.from('release').toString('hex'))
  await db.close()
}

/** Returns an open store with tables that have parity, tables that have none yet, replaced tables and several logs. */
async function busyStore(seed: number): Promise<{ path: string; kv: Kv; model: Model }> {
  const [path, random, model] = [newPath(), new SimRandom(seed), new Map() as Model]
  await closedStore(path, model, random)
  const kv = await nodeKv.open(path)
  await change(kv, model, random, 20)
  return { path, kv, model }
}
const filesOf = (path: string): string[] =>
  fs.readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) => fs.statSync(join(path, name)).isFile())
const tablesOf = (path: string): string[] => fs.readdirSync(path).flatMap((name) => (name.endsWith('.ldb') ? join(path, name) : []))

test('parity rebuilds any run of 128 KiB, and any run of pages as long as the number of groups', () => {
  const random = new SimRandom(1)
  for (const size of [1, 4095, 4096, 4097, 8192, 100_001, 135_169, 2 << 20, 8 << 20]) {
    const table = Buffer.from(random.bytes(size))
    const parity = encodeParity(table)
    expect([decodeParity(parity.file, size)?.digest, decodeParity(parity.file, size + 1)]).toEqual([parity.digest, undefined])
    const run = size === 8 << 20 ? 63 * 4096 : 128 << 10
    for (const at of [0, 512, random.below(size), size - 1].filter((offset) => offset < size)) {
      const damaged = Buffer.from(table).fill(0xa5, at, Math.min(size, at + run))
      expect(rebuildPages(damaged, parity).equals(table)).toBe(true)
    }
  }
  expect(encodeParity(Buffer.alloc(2 << 20)).file.length / (2 << 20)).toBeLessThan(0.066)
})

test('the files of the folder `recovery` have the documented bytes', () => {
  const { file } = encodeParity(Buffer.from('abc'))
  expect(file.toString('hex', 0, 24)).toBe('c0ce2447535052320300000000000000ff53d13261626300')
  expect(file.length).toBe(20 + 4096)
  expect(encodeLogSums(new Map([[3, { length: 26, crc: 0x01020304 }]])).toString('hex')).toBe(
    '467694eb53504c310100000003000000000000001a0000000000000004030201',
  )
  const table = { number: 5, level: 0, size: 300, smallest: Buffer.from('a'), largest: Buffer.from('b') }
  const version = { log: 6, nextFile: 7, lastSequence: 8, tables: new Map([[5, table]]) }
  expect(encodePoint({ ...version, manifest: 4, digests: new Map([[5, 1000]]) }).toString('hex')).toBe(
    '137598d82b0001011a6c6576656c64622e4279746577697365436f6d70617261746f72020603070408070005ac02016101620405e80780287225',
  )
})

test('the parity of release 0.2.0 still rebuilds a page', () => {
  const file = Buffer.alloc(20 + 4096)
  file.write('79c1bd20535052310300000000000000ff53d13261626300', 'hex')
  const parity = decodeParity(file, 3)
  expect(parity?.isWeak).toBe(true)
  expect(parity && String(rebuildPages(Buffer.from('xyz'), parity))).toBe('abc')
})

describe.each([
  { state: 'closed', hasNoLinks: false },
  { state: 'killed', hasNoLinks: false },
  { state: 'killed', hasNoLinks: true },
])('a store that was $state (without hard links: $hasNoLinks)', ({ state, hasNoLinks }) => {
  test('loses nothing when any one file is damaged, unreadable, truncated or deleted', async () => {
    faults.hasNoLinks = hasNoLinks
    const random = new SimRandom(2, state)
    const { path: open, kv, model } = await busyStore(2)
    if (state === 'closed') await kv.close()
    const original = copyOf(open)
    await kv.close()
    expect(await reopened(copyOf(original))).toEqual({ content: model, repairs: [] })
    const wrong: string[] = []
    const kinds = [...SECTOR_DAMAGES, 'unreadable', 'truncated', 'deleted'] as const
    for (const name of filesOf(original)) {
      const { size } = fs.statSync(join(original, name))
      const last = Math.max(0, size - 1)
      for (const how of atLeast('release') ? kinds : random.shuffle([...kinds]).slice(0, 2)) {
        for (const byte of atLeast('release') && how !== 'deleted' ? [0, random.below(size), last] : [random.below(size)]) {
          const [path, offset] = [copyOf(original), byte - (byte % 512)]
          const file = join(path, name)
          let hasChanged = size > 0
          // Parity replaces the end of a table, but not more.
          if (how === 'truncated') fs.truncateSync(file, name.endsWith('.ldb') ? Math.max(0, size - 1 - (byte % 4096)) : byte)
          else if (how === 'deleted') fs.rmSync(file)
          else if (how === 'unreadable') faults.unreadable = { ...fs.statSync(file), offset }
          else hasChanged = damageSector(file, offset, 512, how, random)
          const first = await reopened(path).catch((error: Error) => ({ content: new Map(), repairs: [error.message] }))
          const mustReport = hasChanged && !name.startsWith('recovery') && !/^LO(CK|G)/.test(name)
          if (!isSame(first.content, model) || (mustReport && first.repairs.length === 0))
            wrong.push(`${name} ${how} at ${offset}: ${first.repairs}`)
          else {
            // The repair is complete: nothing is left to report, and the store is protected again.
            fs.rmSync(join(path, 'CURRENT'))
            const second = await reopened(path)
            if (!isSame(second.content, model) || second.repairs.length !== 1) wrong.push(`${name} ${how}, later: ${second.repairs}`)
          }
          faults.unreadable = undefined
          fs.rmSync(path, { recursive: true })
        }
      }
    }
    expect(wrong).toEqual([])
  })
})

describe('an open store', () => {
  test('finds damage in a table, refuses all calls, and is whole when it is opened again', async () => {
    const random = new SimRandom(3)
    for (const how of SECTOR_DAMAGES) {
      const { path, kv: first, model } = await busyStore(3)
      await first.close()
      const told: Error[] = []
      const kv = await nodeKv.open(path, { onNeedsRepair: (error) => told.push(error) })
      await change(kv, model, random, 5)
      // The newest table has no parity yet.
      const table = tablesOf(path).at(how === 'flip' ? -1 : 0) as string
      damageSector(table, 4096, 512, how, random)
      await expect.poll(() => kv.getMany([Buffer.from('key1')]).then(() => false, needsRepair), { timeout: 30_000 }).toBe(true)
      await expect(kv.batch([], { sync: true })).rejects.toBe(told[0])
      expect(told).toHaveLength(1)
      await kv.close()
      expect(await reopened(path)).toEqual({ content: model, repairs: [expect.stringContaining(table)] })
    }
  })

  test('undoes a compaction that has given damaged bytes a valid checksum', async () => {
    const [path, random] = [newPath(), new SimRandom(4)]
    const model: Model = new Map([['secret', Buffer.from(random.bytes(3000)).toString('hex')]])
    const secret = Buffer.from(model.get('secret') as string, 'hex')
    let kv = await nodeKv.open(path)
    await kv.batch([{ type: 'put', key: Buffer.from('secret'), value: secret }], { sync: true })
    await kv.close()
    await reopened(path)
    kv = await nodeKv.open(path)
    await change(kv, model, random, 3)
    await kv.close()
    // LevelDB alone compacts, so that no patrol finds the damage first. Its logs are empty, so the recovery point stays true.
    await reopened(path)
    const [table] = tablesOf(path) as [string]
    damageSector(table, fs.readFileSync(table).indexOf(secret.subarray(100, 120)), 1, 'flip', random)
    const db = new ClassicLevel<Uint8Array, Uint8Array>(path, { keyEncoding: 'view', valueEncoding: 'view' })
    await db.compactRange(ALL.gte, ALL.lt)
    expect(secret.equals((await db.get(Buffer.from('secret'))) as Uint8Array)).toBe(false)
    await db.close()
    const folder = new StoreFolder(path)
    const manifest = Number(fs.readFileSync(join(path, 'CURRENT'), 'utf8').replace('MANIFEST-', ''))
    await writePoint(folder, { ...(readPoint(folder, undefined) as Point), manifest })
    expect(await reopened(path)).toEqual({ content: model, repairs: [`the table ${table}, which a compaction had read`] })
  })

  test('can be rebuilt from its recovery folder alone at any moment of a load with range deletions and compactions', async () => {
    const [path, random, model] = [newPath(), new SimRandom(5), new Map() as Model]
    const kv = await nodeKv.open(path)
    for (let round = 0; round < sized({ long: 6, release: 24 }); round++) {
      const large = Array.from(
        { length: 30 },
        (_, i) => ({ type: 'put', key: Buffer.from(`large${i}`), value: random.bytes(100_000) }) as const,
      )
      await kv.batch(large, { sync: random.chance(0.5) })
      await kv.deleteRange({ gte: Buffer.from('large'), lt: Buffer.from('largf') })
      if (random.chance(0.3)) await kv.compact?.(ALL)
      await change(kv, model, random, 3)
      expect(isSame((await reopened(copyOfRecovery(path))).content, model)).toBe(true)
    }
    await kv.close()
    const replaced = filesOf(join(path, 'recovery')).filter((name) => name.endsWith('.ldb') && !fs.existsSync(join(path, name)))
    await reopened(path)
    expect(replaced.filter((name) => fs.existsSync(join(path, 'recovery', name)))).toEqual([])
  })

  const PASTS: Record<string, (path: string, model: Model) => Promise<unknown>> = {
    'is new': async () => {},
    'was closed': closedStore,
    'has lost its recovery folder': (path, model) =>
      closedStore(path, model).then(() => fs.rmSync(join(path, 'recovery'), { recursive: true })),
    'has a damaged recovery point': (path, model) =>
      closedStore(path, model).then(() => fs.writeFileSync(new StoreFolder(path).kept(POINT), 'damaged')),
    'was changed by an earlier release': (path, model) => closedStore(path, model).then(() => changeAsEarlierRelease(path, model)),
  }
  test.each(Object.entries(PASTS))('that %s protects its first batch, even on a slow disk', async (_, prepare) => {
    const path = newPath()
    const model: Model = new Map()
    await prepare(path, model)
    faults.syncsSlowly = true
    const kv = await nodeKv.open(path)
    await change(kv, model, new SimRandom(17), 1)
    const copy = copyOfRecovery(path)
    faults.syncsSlowly = false
    await kv.close()
    expect((await reopened(copy)).content).toEqual(model)
  })

  test('keeps writing when its copies do not fit, and never returns to a point that lacks those writes', async () => {
    const { path, kv: first, model } = await busyStore(6)
    await first.close()
    const warnings: string[] = []
    const kv = await nodeKv.open(path, { onUnprotected: (cause) => warnings.push(cause) })
    faults.isFull = true
    await change(kv, model, new SimRandom(6), 10)
    faults.isFull = false
    expect(warnings).toEqual(['ENOSPC: injected'])
    const killed = copyOf(path)
    await kv.close()
    fs.rmSync(join(killed, 'CURRENT'))
    await expect(reopened(killed)).rejects.toMatchObject({ code: 'EIO', message: expect.stringContaining('CURRENT is damaged or missing') })
    expect(tablesOf(killed)).not.toEqual([])
    expect(await reopened(path)).toEqual({ content: model, repairs: [] })
  })
})

describe('an unlucky sequence', () => {
  const put = (name: string, value: Uint8Array = Uint8Array.of(1)) => [{ type: 'put', key: Buffer.from(name), value }] as const
  async function killed(kv: Kv, path: string): Promise<string> {
    // This waits for LevelDB's own threads.
    await kv.compact?.({ gte: Uint8Array.of(254), lt: Uint8Array.of(255) })
    const copy = copyOf(path)
    await kv.close()
    return copy
  }

  test('a repair that does not fit on the disk can be repeated', async () => {
    const { path, kv, model } = await busyStore(11)
    await kv.close()
    fs.rmSync(join(path, 'CURRENT'))
    faults.isFull = true
    await expect(reopened(path)).rejects.toMatchObject({ code: 'ENOSPC' })
    faults.isFull = false
    expect((await reopened(path)).content).toEqual(model)
  })

  test('a store is protected again after a kill that followed logs without a synced batch', async () => {
    const first = await busyStore(12)
    for (let i = 0; i < 14; i++) await first.kv.batch(put(`large${i}`, Buffer.alloc(1 << 20, i)), { sync: false })
    const path = await killed(first.kv, first.path)
    const kv = await nodeKv.open(path)
    await kv.batch(put('last'), { sync: true })
    const again = copyOf(path)
    await kv.close()
    fs.rmSync(join(again, 'CURRENT'))
    const { content, repairs } = await reopened(again)
    expect([content.has('last'), repairs]).toEqual([true, [expect.stringContaining('CURRENT')]])
  })

  test('a kill after the deletion of one record is not reported as damage', async () => {
    const { path, kv } = await busyStore(13)
    await kv.batch(put('only'), { sync: true })
    await kv.deleteRange({ gte: Buffer.from('only'), lt: Buffer.from('onlz') })
    const copy = copyOf(path)
    await kv.close()
    expect((await reopened(copy)).repairs).toEqual([])
  })

  test('a file that cannot be examined never counts as missing', async () => {
    const { path, kv, model } = await busyStore(15)
    await kv.close()
    for (const name of [...filesOf(path), 'recovery']) {
      const copy = copyOf(path)
      faults.unexaminable = join(copy, name)
      const outcome = await reopened(copy).catch((error) => error.code)
      if (outcome !== 'EIO') expect(outcome, name).toEqual({ content: model, repairs: [] })
      faults.unexaminable = undefined
      expect(await reopened(copy), name).toEqual({ content: model, repairs: [] })
    }
  })

  test.each(['unreadable', 'empty'])('a loss stays known while the file that describes it is %s', async (state) => {
    const { path, kv, model } = await busyStore(16)
    await kv.close()
    const note = join(path, 'DAMAGED')
    fs.writeFileSync(note, state === 'empty' ? '' : 'committed changes are missing')
    faults.unreadable = { ...fs.statSync(note), offset: 0 }
    await expect(reopened(path)).rejects.toThrow('records were lost earlier')
    expect((await reopened(path, { onDamage: () => {}, acceptDamage: true })).content).toEqual(model)
    expect((await reopened(path)).content).toEqual(model)
  })

  test('writes continue when the recovery point could not be removed at the first attempt', async () => {
    const { path, kv: first, model } = await busyStore(14)
    await first.close()
    const kv = await nodeKv.open(path)
    Object.assign(faults, { isFull: true, failingListings: 1 })
    await change(kv, model, new SimRandom(14), 10)
    expect(faults.failingListings).toBe(0)
    faults.isFull = false
    await kv.close()
    expect(await reopened(path)).toEqual({ content: model, repairs: [] })
  })
})

describe('a store that another program has changed', () => {
  test('does not return to a point that an earlier release has left behind, and is protected again once it has been opened', async () => {
    const { path, kv, model } = await busyStore(7)
    await kv.close()
    await changeAsEarlierRelease(path, model)
    const damaged = copyOf(path)
    fs.rmSync(join(damaged, 'CURRENT'))
    await expect(reopened(damaged)).rejects.toMatchObject({ code: 'EIO' })
    expect(await reopened(path)).toEqual({ content: model, repairs: [] })
    fs.rmSync(join(path, 'CURRENT'))
    expect((await reopened(path)).content).toEqual(model)
  })

  test("takes nothing from another store's recovery folder", async () => {
    const [one, other] = [await busyStore(8), await busyStore(9)]
    for (const { kv } of [one, other]) await kv.close()
    fs.rmSync(join(one.path, 'recovery'), { recursive: true })
    copyOf(join(other.path, 'recovery'), join(one.path, 'recovery'))
    expect(await reopened(one.path)).toEqual({ content: one.model, repairs: [] })
  })

  test('is refused unchanged if an older copy was unpacked over it', async () => {
    const { path, kv, model } = await busyStore(10)
    await kv.close()
    const archive = copyOf(path)
    const later = await nodeKv.open(path)
    await change(later, model, new SimRandom(10), 5)
    await later.close()
    execFileSync('cp', ['-a', '--remove-destination', `${archive}/.`, path])
    const before = filesOf(path)
    await expect(reopened(path)).rejects.toBeInstanceOf(MixedFiles)
    expect(filesOf(path)).toEqual(before)
  })
})
