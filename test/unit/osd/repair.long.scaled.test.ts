// `objectstore fsck --repair` on the real files of a cluster with one OSD. Afterwards the cluster serves what has survived.
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { openBlockStore } from '../../../src/store/mod.ts'
import { runCommandInside } from '../../support/run-command.ts'
import { damageSector } from '../../support/sector-damage.ts'
import { sized } from '../../support/size.ts'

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

/** @returns the output of the repair, and the names of the objects that the cluster no longer serves as they were. */
async function afterRepair(damage: () => unknown): Promise<{ output: string; lost: string[]; outdated: string[] }> {
  fs.rmSync(dir, { recursive: true })
  execFileSync('cp', ['-a', saved, dir])
  await damage()
  const { stdout: output, stderr } = await runCommandInside(['objectstore', 'fsck', dir, '--repair'])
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
  for (let seed = 0; seed < sized({ long: 2, release: 40 }); seed++) {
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
