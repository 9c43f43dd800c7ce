// A restore that is interrupted at any step leaves either the previous cluster or the restored one, never a mixture.
import fs, { lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { markExistingFolders } from '../../../src/datadir/folder-ownership.ts'
import { type ClusterLayout, daemonsOf, readLayout } from '../../../src/datadir/layout.ts'
import { beginRestore, commitRestore, finishRestore } from '../../../src/datadir/restore-staging.ts'

let parent: string
let dir: string
const layoutOf = (fsid: string, osds: number[]): ClusterLayout =>
  ({
    ...{ formatVersion: 1, fsid, monHosts: [], mdss: [], rgws: [], s3: { accessKeyId: 'A' } },
    mons: [{ id: 'a' }],
    osds: osds.map((id) => ({ id })),
  }) as unknown as ClusterLayout
const [OLD, NEW] = [layoutOf('old', [0, 1]), layoutOf('new', [0, 2])]

/** Every file holds the cluster's fsid. The tables of the two clusters have different names. */
function fill(folder: string, layout: ClusterLayout, dirOf = (_daemon: string): string => folder): void {
  for (const { name, kind } of daemonsOf(layout)) {
    const store = join(dirOf(name), name, kind === 'mon' ? 'store.db' : 'db')
    mkdirSync(store, { recursive: true })
    for (const file of [layout === OLD ? '000001.ldb' : '000002.ldb', 'CURRENT', '../keyring'])
      writeFileSync(join(store, file), layout.fsid)
  }
  writeFileSync(join(folder, 'keyring'), layout.fsid)
  writeFileSync(join(folder, 'cluster.json'), JSON.stringify(layout))
}
function contentsOf(path: string): unknown {
  if (!fs.statSync(path).isDirectory()) return readFileSync(path, 'utf8')
  const names = readdirSync(path).filter((name) => !name.startsWith('directory.id'))
  return Object.fromEntries(names.map((name) => [name, contentsOf(join(path, name))]))
}
function expected(layout: ClusterLayout): unknown {
  const folder = mkdtempSync(join(parent, 'expected-'))
  fill(folder, layout)
  return contentsOf(folder)
}

/** The old cluster has osd.0 on another disk. */
function stage(): void {
  const base = mkdtempSync(join(parent, 'run-'))
  dir = join(base, 'cluster')
  for (const folder of [dir, join(base, 'disk')]) mkdirSync(folder)
  symlinkSync(join(base, 'disk'), join(dir, 'osd.0'))
  fill(dir, OLD)
  markExistingFolders(dir, readLayout(dir))
  const { folder, dirOf } = beginRestore(dir, NEW, false)
  fill(folder, NEW, dirOf)
}

const real = { renameSync: fs.renameSync, unlinkSync: fs.unlinkSync, rmdirSync: fs.rmdirSync }
/** Runs `work` on a file system that fails permanently after a number of renames and removals. @returns whether it failed. */
function crashAfter(steps: number, work: () => void): boolean {
  let left = steps
  const counted = Object.entries(real).map(([name, call]) => [
    name,
    (...args: unknown[]) => {
      if (left-- <= 0) throw new Error('crash')
      Reflect.apply(call, fs, args)
    },
  ])
  Object.assign(fs, Object.fromEntries(counted))
  syncBuiltinESMExports()
  try {
    work()
  } catch (error) {
    if (left >= 0) throw error
  } finally {
    Object.assign(fs, real)
    syncBuiltinESMExports()
  }
  return left < 0
}

beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'sepiola-restoring-'))
})
afterEach(() => rmSync(parent, { recursive: true, force: true }))

test('before it is committed, the cluster stays as it was', () => {
  stage()
  finishRestore(dir)
  expect(contentsOf(dir)).toEqual(expected(OLD))
})

test('cut off after any step, the next start finishes it, and a linked disk stays linked', () => {
  const restored = expected(NEW)
  let steps = 1
  for (let hasCrashed = true; hasCrashed; steps++) {
    stage()
    hasCrashed = crashAfter(steps, () => commitRestore(dir, false))
    finishRestore(dir, false)
    const { 'osd.1': removed = {}, ...found } = contentsOf(dir) as Record<string, unknown>
    expect([found, removed], `after ${steps} steps`).toEqual([restored, {}])
    expect(lstatSync(join(dir, 'osd.0')).isSymbolicLink()).toBe(true)
  }
  expect(steps).toBeGreaterThan(20)
})

test('a committed restore waits for a disk that is missing', () => {
  stage()
  crashAfter(1, () => commitRestore(dir, false))
  renameSync(join(dir, '..', 'disk'), join(dir, '..', 'away'))
  expect(() => finishRestore(dir)).toThrow(/the disk of .*osd\.0 is missing/)
  renameSync(join(dir, '..', 'away'), join(dir, '..', 'disk'))
  finishRestore(dir)
  expect(contentsOf(dir)).toEqual(expected(NEW))
})

const ORDER = ['keyring', 'mon.a', 'osd.0', 'osd.2', 'cluster.json']
test.each([0, 1, 2, 3, 4, 5])('a restore of an older release that was cut off after %i moves is finished', (moves) => {
  dir = join(parent, 'cluster')
  fill(dir, OLD)
  fill(join(dir, 'restored'), NEW)
  if (moves > 0) rmSync(join(dir, 'osd.1'), { recursive: true })
  for (const [i, name] of ORDER.slice(0, moves + 1).entries()) {
    // cluster.json alone is replaced in one step.
    if (name !== 'cluster.json') rmSync(join(dir, name), { recursive: true, force: true })
    if (i < moves) renameSync(join(dir, 'restored', name), join(dir, name))
  }
  finishRestore(dir)
  expect(contentsOf(dir)).toEqual(expected(NEW))
})
