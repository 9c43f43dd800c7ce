// A data directory into which parts of an archive were put back starts with one consistent state, or is refused without being changed.
import { createHash } from 'node:crypto'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'
import { readLayout } from '../../../../src/datadir/layout.ts'
import { mayBeReplaced, recordStores } from '../../../../src/datadir/store-stamps.ts'
import { runCommandInside } from '../../../support/run-command.ts'

const parent = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
const dir = join(parent, '.sepiola')
const archive = (name: string): string => join(parent, name)
afterAll(() => rmSync(parent, { recursive: true, force: true }))

const contentOf = (name: string): Buffer => Buffer.alloc(name.endsWith('0') ? 200_000 : 6000, name)
const namesOf = (state: string): string[] => [0, 1, 2].map((n) => `${state}-${n}`)
const start = (onWarning = (_text: string): void => {}): Promise<Cluster> =>
  Cluster.start({ dir, osds: 1, rgw: 0, store: 'block', timeoutMs: 30_000, onWarning })
function copy(from: string, to: string): void {
  try {
    cpSync(from, to, { recursive: true, filter: (path) => !path.endsWith('reserve') })
  } catch (error) {
    // A running store may rename a file during the copy.
    if (from !== dir || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    rmSync(to, { recursive: true })
    copy(from, to)
  }
}

/** Runs the cluster once, and replaces its objects with those of each state in turn. The first state is also archived while it runs. */
async function run(...states: string[]): Promise<void> {
  {
    await using cluster = await start()
    await using rados = await cluster.connect()
    if (!rados.listPools().some(({ name }) => name === 'data')) await rados.createPool('data')
    const io = await rados.openPool('data')
    for (const state of states) {
      const before = await Array.fromAsync(io.list())
      for (const name of namesOf(state)) await io.writeFull(name, contentOf(name))
      for (const { oid } of before) await io.remove(oid)
      if (state !== states.at(-1)) copy(dir, archive(state))
    }
  }
  copy(dir, archive(states.at(-1) as string))
}

beforeAll(async () => {
  await run('other')
  rmSync(dir, { recursive: true })
  await run('running', 'first')
  await run('second')
  for (const state of ['third', 'fourth', 'last']) await run(state)
})

/** Leaves out what every start writes in order to lock the directory. */
function fingerprint(): Record<string, string> {
  const files = readdirSync(dir, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile() && entry.name !== 'starting')
  const hashOf = (path: string): string => createHash('md5').update(readFileSync(path)).digest('hex')
  return Object.fromEntries(files.map(({ parentPath, name }) => [join(parentPath, name), hashOf(join(parentPath, name))]))
}

async function readAll(cluster: Cluster): Promise<Map<string, boolean>> {
  await using rados = await cluster.connect()
  const io = await rados.openPool('data')
  const isIntact = (name: string): Promise<boolean> => io.read(name).then((bytes) => contentOf(name).equals(bytes))
  const found = new Map<string, boolean>()
  for await (const { oid } of io.list()) found.set(oid, await isIntact(oid))
  return found
}

function mix(files: string, from: string, part: string): void {
  rmSync(dir, { recursive: true, force: true })
  copy(archive(files), dir)
  if (part.endsWith('/')) rmSync(join(dir, part), { recursive: true })
  copy(join(archive(from), part), join(dir, part))
}

/** A name that ends in a slash replaces its folder. Any other name is unpacked over the existing files. */
const PARTS = ['.', 'mon.a', 'mon.a/', 'osd.0', 'osd.0/', 'osd.0/block', 'osd.0/db', 'osd.0/db/', 'mon.a/store.db/']
const PAIRS = [
  ['last', 'first'],
  ['first', 'running'],
  ['second', 'first'],
  ['first', 'last'],
  ['last', 'other'],
  ['last', 'running'],
  ['first', 'second'],
] as const
const rows = PAIRS.flatMap(([files, from]) => PARTS.map((part) => ({ files, from, part })))

test.each(rows)('$part of the archive $from over the files $files', async ({ files, from, part }) => {
  mix(files, from, part)
  const before = fingerprint()
  const outcome = await start().catch((error: Error) => error)
  if (outcome instanceof Error) {
    expect(outcome).toMatchObject({ code: 'EINVAL', message: expect.stringMatching(/mixes files.*hidden.*sepiola salvage/s) })
    expect(fingerprint()).toEqual(before)
    return
  }
  await using cluster = outcome
  const states = [files, from].map((state) => new Map(namesOf(state).map((name) => [name, true])))
  const all = await readAll(cluster)
  expect(states).toContainEqual(all)
})

describe.each(['.', 'mon.a/', 'osd.0/block', 'osd.0/db/'])('after %s was put back', (part) => {
  test('the commands in the refusal lead to a cluster that starts and stores new objects', async () => {
    mix('last', 'first', part)
    for (let refusals = 0; ; refusals++) {
      const outcome = await start().catch((error: Error) => error)
      if (!(outcome instanceof Error)) {
        await using cluster = outcome
        // The block file is the archive's, so all objects of the archive can be recovered.
        if (part === '.') expect(await readAll(cluster)).toEqual(new Map(namesOf('first').map((name) => [name, true])))
        await using rados = await cluster.connect()
        const io = await rados.openPool('data')
        await io.writeFull('new', contentOf('new'))
        expect([refusals > 0, contentOf('new').equals(await io.read('new'))]).toEqual([true, true])
        return
      }
      expect(refusals, outcome.message).toBeLessThan(2)
      for (const [, command = ''] of outcome.message.matchAll(/'sepiola (objectstore [^']*)'/g)) await runCommandInside(command.split(' '))
    }
  })
})

test.each([
  ['second', 'first', 1],
  ['last', 'running', 1],
  ['last', 'last', 0],
  ['running', 'running', 0],
])('the files %s with the OSD of the archive %s start with %i warnings about an earlier copy', async (files, from, count) => {
  mix(files, from, 'osd.0/')
  const warnings: string[] = []
  await using cluster = await start((text) => void warnings.push(text))
  expect(warnings.filter((text) => text.includes('osd.0 appears to be an earlier copy'))).toHaveLength(count)
  expect([...(await readAll(cluster)).keys()].sort()).toEqual(namesOf(from))
})

test.each([
  ['emptied', () => Buffer.alloc(0), /both superblocks/],
  ['overwritten with that of another cluster', () => readFileSync(join(archive('other'), 'osd.0', 'block')), /belong to different stores/],
])('a block file that was %s after a crash is refused before anything changes', async (_how, content, refusal) => {
  mix('running', 'running', '.')
  // These are the stamps that the crashed cluster would have left in its own folder.
  recordStores(dir, readLayout(dir))
  expect(mayBeReplaced(dir, readLayout(dir))).toBe(false)
  writeFileSync(join(dir, 'osd.0', 'block'), content())
  const before = fingerprint()
  await expect(start()).rejects.toThrow(refusal)
  expect(fingerprint()).toEqual(before)
})

test('the stores are examined only after their files were replaced', async () => {
  mix('last', 'last', '.')
  const isSuspected = (): boolean => mayBeReplaced(dir, readLayout(dir))
  expect(isSuspected()).toBe(true)
  await (await start()).stop()
  expect(isSuspected()).toBe(false)
  const [store, block] = [join(dir, 'osd.0', 'db'), join(dir, 'osd.0', 'block')]
  // File times are coarse, so the write is repeated until its time differs.
  await expect.poll(() => writeFileSync(block, readFileSync(join(archive('first'), 'osd.0', 'block'))) ?? isSuspected()).toBe(true)
  await expect(start()).rejects.toThrow(`${block} is older than ${store}`)
})
