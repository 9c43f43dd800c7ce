// `objectstore fsck --repair` on the real files of a cluster with one OSD. Afterwards the cluster serves what has survived.
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { SepiolaError } from '../../../src/base/mod.ts'
import { blocksOfTable, entriesOfBlock } from '../../../src/env/node/leveldb/table.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { STATS_KEY } from '../../../src/store/block/keys.ts'
import { mkfsBlockStore, openBlockStore } from '../../../src/store/mod.ts'
import { contentsOf } from '../../support/folder-contents.ts'
import { runCommandInside } from '../../support/run-command.ts'
import { damageSector } from '../../support/sector-damage.ts'
import { seedsFor } from '../../support/seeds.ts'

const root = fs.mkdtempSync(join(tmpdir(), 'sepiola-osd-repair-'))
afterAll(() => fs.rmSync(root, { recursive: true }))
const [dir, saved] = [join(root, 'data'), join(root, 'saved')]
const osd = join(dir, 'osd.0')
const db = join(osd, 'db')
const env = createNodeEnv()
const names = Array.from({ length: 200 }, (_, i) => `object-${i}`)
const isDeleted = (name: string): boolean => name.endsWith('7')
const versionOf = (name: string): number => (name.endsWith('3') ? 2 : 1)
const content = (name: string, version: number): string => `${name} version ${version} `.repeat(name.endsWith('00') ? 40_000 : 3)
/** The records of the objects before some of them were replaced and deleted. */
const earlier: [Uint8Array, Uint8Array][] = []

type Matcher = (key: string) => boolean
async function records(matches: Matcher): Promise<[Uint8Array, Uint8Array][]> {
  const kv = await env.kv.open(db)
  const all = await Array.fromAsync(kv.iterate({}))
  await kv.close()
  return all.filter(([key]) => matches(Buffer.from(key).toString('latin1')))
}
async function change(removed: Matcher, added: readonly [Uint8Array, Uint8Array][] = []): Promise<void> {
  const dels = (await records(removed)).map(([key]) => ({ type: 'del', key }) as const)
  const kv = await env.kv.open(db)
  await kv.batch([...dels, ...added.map(([key, value]) => ({ type: 'put', key, value }) as const)], { sync: true })
  await kv.close()
}

// The pool splits, so that its collections share parts, and the cluster has more maps than one message carries.
beforeAll(async () => {
  for (const session of [1, 2]) {
    const cluster = await Cluster.start({ dir, mons: 1, osds: 1, mds: 0, rgw: 0, mode: 'inline', store: 'block' })
    const rados = await cluster.connect()
    if (session === 1) await rados.createPool('data', { pgNum: 2 })
    const io = await rados.openPool('data')
    const changed = names.filter((name) => versionOf(name) === session || session === 1)
    await Promise.all(changed.map((name) => io.writeFull(name, Buffer.from(content(name, session)))))
    if (session === 1) await rados.monCommand({ prefix: 'osd pool set', pool: 'data', var: 'pg_num', val: '4' })
    else await Promise.all(names.filter(isDeleted).map((name) => io.remove(name)))
    for (let i = 0; i < 22; i++) await rados.monCommand({ prefix: i % 2 === 0 ? 'osd set' : 'osd unset', key: 'noout' })
    await cluster.waitForClean()
    await rados.close()
    await cluster.stop()
    const objects = await records((key) => key.startsWith('O') && /object-\d*[37]\0/.test(key))
    if (session === 1) earlier.push(...objects)
  }
  execFileSync('cp', ['-a', dir, saved])
})

function restore(): void {
  fs.rmSync(dir, { recursive: true })
  execFileSync('cp', ['-a', saved, dir])
}

/** @returns the output of the repair, and the names of the objects that the cluster no longer serves as they were. */
async function afterRepair(damage: () => unknown): Promise<{ output: string; lost: string[]; outdated: string[] }> {
  restore()
  await damage()
  const { code, stdout: output, stderr } = await runCommandInside(['objectstore', 'fsck', dir, '--repair'])
  expect(stderr).toBe('')
  await using cluster = await Cluster.start({ dir, onWarning: () => {} })
  await cluster.waitForClean()
  const rados = await cluster.connect()
  const io = await rados.openPool('data')
  const [lost, outdated]: [string[], string[]] = [[], []]
  const check = async (name: string): Promise<void> => {
    const found = await io.read(name).then(
      (bytes) => Buffer.from(bytes).toString(),
      () => undefined,
    )
    if (found === (isDeleted(name) ? undefined : content(name, versionOf(name)))) return
    expect([undefined, content(name, 1)]).toContain(found)
    ;(found === undefined ? lost : outdated).push(name)
  }
  await Promise.all(names.map(check))
  await Promise.all(names.slice(1, 20).map((name) => io.writeFull(`new ${name}`, Buffer.from(name))))
  await rados.close()
  if (lost.length + outdated.length > 0) expect(code, `${output}`).toBeOneOf([1, 3])
  return { output: `${output}`, lost, outdated }
}

const tables = (): string[] => fs.readdirSync(db).flatMap((name) => (name.endsWith('.ldb') ? join(db, name) : []))
const dropRecovery = (): void => fs.rmSync(join(db, 'recovery'), { recursive: true })
const startsWith =
  (prefixes: string): Matcher =>
  (key) =>
    prefixes.includes(key[0] as string)

const HARMLESS: Record<string, () => unknown> = {
  "the store's identity, totals and checkpoint, and the OSD's identity": () => change(startsWith('SM')),
  'the records of all collections': () => change(startsWith('C')),
  'the record of a collection that has split': () => change((key) => /^C\d+\.1$/.test(key)),
  'the records and logs of all PGs, and all maps': () => change(startsWith('P')),
  'the records of all PGs, after a start without a repair': async () => {
    await change((key) => key.startsWith('P') && key.endsWith('record'))
    const osdAlone = await Cluster.start({ dir, signal: AbortSignal.timeout(1500) }).catch(() => undefined)
    await osdAlone?.stop()
  },
  'both superblocks, CURRENT and the manifest': () => {
    damageSector(join(osd, 'block'), 0, 8192, 'garbage', new SimRandom(1))
    dropRecovery()
    for (const name of fs.readdirSync(db)) if (/^(CURRENT|MANIFEST)/.test(name)) fs.rmSync(join(db, name))
  },
}
test.each(Object.keys(HARMLESS))('every object is served after the loss of %s', async (what) => {
  expect(await afterRepair(HARMLESS[what] as () => unknown)).toEqual({
    output: expect.stringContaining('(repaired)'),
    lost: [],
    outdated: [],
  })
})

test('an object whose record is lost is named, and does not hang', async () => {
  const { output, ...found } = await afterRepair(() => change((key) => key.startsWith('O') && key.includes('object-55\0')))
  expect(found).toEqual({ lost: ['object-55'], outdated: [] })
  expect(output).toMatch(/^lost: \S+\/object-55: its record is lost/m)
})

async function repairAfter(damage: () => unknown): Promise<Record<string, unknown>> {
  restore()
  await damage()
  const { code, stdout } = await runCommandInside(['objectstore', 'fsck', osd, '--repair', '--format', 'json'])
  const { lost, isLossListIncomplete = false } = JSON.parse(`${stdout}`)
  return { code, ...lost, isLossListIncomplete }
}
const isObject =
  (pattern: RegExp): Matcher =>
  (key) =>
    key.startsWith('O') && pattern.test(key)

test.for<[string, () => unknown, object]>([
  ['nothing', () => {}, { code: 0, objects: 0, records: 0, damagedObjects: 0 }],
  ['a file that has a copy', () => fs.rmSync(join(db, 'CURRENT')), { code: 0, objects: 0, records: 0, damagedObjects: 0 }],
  [
    'the records of 20 objects',
    () => change(isObject(/object-\d*5\0/)),
    { code: 3, objects: 20, records: 20, isLossListIncomplete: false },
  ],
  [
    'the records of 20 objects, and the totals that count them',
    () => change((key) => isObject(/object-\d*5\0/)(key) || key === STATS_KEY),
    { code: 3, objects: 20, records: 21 },
  ],
  [
    'the records of 20 objects, and the logs that name them',
    () => change((key) => isObject(/object-\d*5\0/)(key) || key.startsWith('P')),
    { code: 3, objects: 20, isLossListIncomplete: true },
  ],
  ['a part of a block map', () => change(startsWith('X')), { code: 1, objects: 0, damagedObjects: 1 }],
])('a repair after the loss of %s says so in its counts and its exit code', async ([, damage, expected]) => {
  expect(await repairAfter(damage)).toMatchObject(expected)
})

test('a repeated repair counts the same objects, until the OSD has started', async () => {
  const repair = ['objectstore', 'fsck', osd, '--repair', '--format', 'json']
  const repeated = async (): Promise<number> => JSON.parse(`${(await runCommandInside(repair)).stdout}`).lost.objects
  const first = await repairAfter(() => change((key) => isObject(/object-\d*5\0/)(key) || key.startsWith('P')))
  expect([first['objects'], await repeated(), await repeated()]).toEqual([20, 20, 20])
  {
    await using cluster = await Cluster.start({ dir, onWarning: () => {} })
    await cluster.waitForClean()
  }
  expect(await repeated()).toBe(0)
})

test('a repair counts the objects that the salvage of a table has lost', async () => {
  const { output, lost } = await afterRepair(async () => {
    const kv = await env.kv.open(db)
    await kv.compact?.({ gte: Uint8Array.of(0), lt: Uint8Array.of(255) })
    await kv.close()
    dropRecovery()
    const [table] = tables().sort((a, b) => fs.statSync(b).size - fs.statSync(a).size) as [string]
    const { data } = blocksOfTable(fs.readFileSync(table))
    const holdsObjects = (block: (typeof data)[number]): boolean =>
      entriesOfBlock(fs.readFileSync(table), block).every(([key]) => isObject(/object-/)(key.toString('latin1')))
    for (const { offset } of data.filter(holdsObjects).slice(0, 2)) damageSector(table, offset, 16, 'garbage', new SimRandom(1))
  })
  expect(lost.length).toBeGreaterThan(2)
  expect(output).toContain(`losses: at least ${lost.length} lost objects, at least ${lost.length} lost records\n`)
  expect(output).toMatch(/fsck repaired osd\.0, with possible losses in osd\.0\n$/)
})

const loseTable = (): void => {
  dropRecovery()
  fs.truncateSync(tables().at(-1) as string, 10)
}

test('a repair that would salvage the metadata, and then fail, changes nothing', async () => {
  restore()
  const other = join(root, 'other')
  await mkfsBlockStore(env, other, { sizeBytes: 64 << 20, logBytes: 256 << 10 })
  fs.copyFileSync(join(other, 'block'), join(osd, 'block'))
  dropRecovery()
  fs.rmSync(join(db, 'CURRENT'))
  const before = contentsOf(dir)
  const { code, stdout } = await runCommandInside(['objectstore', 'fsck', dir, '--repair'])
  expect([code, `${stdout}`]).toEqual([1, expect.stringContaining(`${osd}/block and ${db} belong to different stores`)])
  expect(contentsOf(dir)).toEqual(before)
})

test('a repair that lacks space for its rehearsal or for the new metadata changes nothing', async () => {
  restore()
  loseTable()
  const before = contentsOf(dir)
  const repair = async (): Promise<unknown[]> => {
    const { code, stderr } = await runCommandInside(['objectstore', 'fsck', dir, '--repair'])
    return [code, stderr, contentsOf(dir)]
  }
  const space = vi.spyOn(env.disk, 'space')
  space.mockImplementation(async (path) => ({ totalBytes: 1 << 30, freeBytes: path.startsWith(dir) ? 100 : 1 << 30 }))
  expect(await repair().finally(() => space.mockRestore())).toEqual([1, expect.stringContaining('its disk has 100 free'), before])
  vi.stubEnv('TMPDIR', join(root, 'absent'))
  expect(await repair().finally(() => vi.unstubAllEnvs())).toEqual([1, expect.stringContaining('set TMPDIR'), before])
})

test('a repair that cannot write the block file changes nothing', async () => {
  restore()
  loseTable()
  const before = contentsOf(dir)
  // The tests may run as root, whom no mode refuses.
  const { open } = env.disk
  const refusing = vi.spyOn(env.disk, 'open').mockImplementation(async (path, mode) => {
    if (path === join(osd, 'block') && mode !== 'r') throw new SepiolaError('EACCES', `cannot open ${path}`)
    return open(path, mode)
  })
  const { code, stderr } = await runCommandInside(['objectstore', 'fsck', dir, '--repair']).finally(() => refusing.mockRestore())
  expect([code, stderr, contentsOf(dir)]).toEqual([1, expect.stringContaining(join(osd, 'block')), before])
})

test('deleting the objects that have lost a part of their block maps leaves a sound store', async () => {
  const { output, lost } = await afterRepair(() => change(startsWith('X')))
  expect(lost).toEqual(['object-100'])
  expect(output).toMatch(/object-100: the object has 128 blocks in its block map.*fsck failed: errors remain in osd.0\n$/s)
  const flaws = async (): Promise<readonly string[]> => {
    const store = await openBlockStore(env, osd)
    await store.close()
    return store.flaws
  }
  expect(await flaws()).toEqual([])
  {
    await using cluster = await Cluster.start({ dir, onWarning: () => {} })
    const rados = await cluster.connect()
    await (await rados.openPool('data')).remove('object-100')
    await rados.close()
  }
  expect(await flaws()).toEqual([])
  expect(await runCommandInside(['objectstore', 'fsck', osd])).toMatchObject({ code: 0, stdout: expect.stringContaining('fsck success') })
})

test('a repair that finds no lost record does not claim a loss', async () => {
  const { output, lost } = await afterRepair(() => {
    dropRecovery()
    for (const name of fs.readdirSync(db)) if (/^(CURRENT|MANIFEST)/.test(name)) fs.rmSync(join(db, name))
  })
  expect(lost).toEqual([])
  expect(output).toContain('Records may have been lost.')
})

test('the earlier records of replaced and deleted objects are not served', async () => {
  const { output, lost, outdated } = await afterRepair(() => change(() => false, earlier))
  expect([lost.sort(), outdated]).toEqual([names.filter((name) => versionOf(name) === 2).sort(), []])
  for (const name of lost) expect(output).toContain(`/${name}: `)
})

test('after damage to a table, each outdated object that is served has been named', async () => {
  for (const seed of seedsFor({ release: 2, campaign: 40 })) {
    const random = new SimRandom(seed)
    const { output, outdated } = await afterRepair(() => {
      dropRecovery()
      const table = tables().at(-1 - (seed % tables().length)) as string
      const at = random.below(fs.statSync(table).size)
      if (seed % 3 === 0) fs.truncateSync(table, at)
      else if (seed % 3 === 1) damageSector(table, at, 9000, 'garbage', random)
      else fs.rmSync(table)
    })
    expect(output).toContain(`the damaged files are in ${db}.damaged-1`)
    for (const name of outdated) expect(output).toContain(`/${name}: a newer version or a deletion may have been lost`)
  }
})

test.each(['db', 'block'])('the cluster starts and accepts writes after the loss of %s', async (name) => {
  const { output, outdated } = await afterRepair(() => fs.rmSync(join(osd, name), { recursive: true }))
  expect(outdated).toEqual([])
  expect(output).toMatch(/of all objects (is|are) lost/)
  expect(fs.existsSync(join(osd, 'block.damaged-1'))).toBe(name === 'db')
})
