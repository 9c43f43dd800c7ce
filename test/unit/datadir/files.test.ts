// The data directory of a new cluster after a power failure, on a disk with only the guarantees of POSIX: a file's content is durable after
// its own fsync, and its name after the fsync of its directory.
import fs, { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { provision } from '../../../cluster/provision/provision.ts'
import { copyPathOf } from '../../../src/datadir/copies/names.ts'
import { lockDirectory } from '../../../src/datadir/directory-lock.ts'
import { makeFolderDurably, writeFileDurably } from '../../../src/datadir/files.ts'
import { hasCluster, paths } from '../../../src/datadir/layout.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'

const env = createNodeEnv()
/** When a path was last written to, got its name, and was synced: places in the order of calls. */
const written = new Map<string, number>()
const named = new Map<string, number>()
const synced = new Map<string, number>()
let clock = 0
const real = { ...fs, asyncOpen: fs.promises.open }
const opened = new Map<number, string>()

let parent: string
beforeEach(() => {
  for (const map of [written, named, synced]) map.clear()
  parent = mkdtempSync(join(tmpdir(), 'sepiola-files-'))
  const patched: Partial<Record<keyof typeof fs, unknown>> = {
    mkdirSync(path: string, options: fs.MakeDirectoryOptions) {
      named.set(path, ++clock)
      return real.mkdirSync(path, options)
    },
    openSync(path: string, flags: string, mode?: number) {
      if (flags !== 'r') written.set(path, ++clock)
      const fd = real.openSync(path, flags, mode)
      opened.set(fd, path)
      return fd
    },
    fsyncSync(fd: number) {
      synced.set(opened.get(fd) as string, ++clock)
      real.fsyncSync(fd)
    },
    renameSync(from: string, to: string) {
      written.set(to, written.get(from) ?? 0)
      synced.set(to, synced.get(from) ?? 0)
      named.set(to, ++clock)
      real.renameSync(from, to)
    },
  }
  Object.assign(fs, patched)
  fs.promises.open = async (path, ...rest) => {
    const file = await real.asyncOpen(path, ...rest)
    const sync = file.sync.bind(file)
    file.sync = async () => {
      synced.set(String(path), ++clock)
      await sync()
    }
    return file
  }
  syncBuiltinESMExports()
})
afterEach(() => {
  const { asyncOpen, ...all } = real
  Object.assign(fs, { mkdirSync: all.mkdirSync, openSync: all.openSync, fsyncSync: all.fsyncSync, renameSync: all.renameSync })
  fs.promises.open = asyncOpen
  syncBuiltinESMExports()
  rmSync(parent, { recursive: true, force: true })
})

/** What a power failure now could take away. */
function losable(dir: string): string[] {
  const all = [dir, ...readdirSync(dir, { recursive: true, encoding: 'utf8' }).map((name) => join(dir, name))]
  return all.filter((path) => {
    if (path.endsWith(copyPathOf(''))) return false // The next start writes a lost copy again.
    const isNamed = (synced.get(dirname(path)) ?? 0) > (named.get(path) ?? Number.POSITIVE_INFINITY)
    return !isNamed || (statSync(path).isFile() && (synced.get(path) ?? 0) < (written.get(path) ?? 0))
  })
}
const options = {
  mons: 1,
  osds: 2,
  mds: 1,
  rgw: 1,
  size: 1,
  store: 'block',
  host: '127.0.0.1',
  portBase: 0,
  s3Port: 0,
  s3: { region: 'us-east-1', accessKeyId: 'A', secretAccessKey: 'S' },
  options: {},
} as const

test('a new cluster is whole up to the folder in which its own was made', async () => {
  const dir = join(parent, 'some', 'where')
  const claim = await lockDirectory(env.disk, dir)
  await provision(env, dir, options)
  await claim.release()
  expect(hasCluster(dir)).toBe(true)
  expect(losable(dir)).toEqual([])
  expect(losable(join(parent, 'some'))).toEqual([])
})

test('what comes later is durable, too; a file that is written without is not', async () => {
  makeFolderDurably(join(parent, 'osd.7'))
  writeFileDurably(paths.daemonKeyring(parent, 'osd.7'), 'key')
  expect(losable(join(parent, 'osd.7'))).toEqual([])
  const file = fs.openSync(join(parent, 'osd.7', 'other'), 'w')
  fs.closeSync(file)
  expect(losable(join(parent, 'osd.7'))).toEqual([join(parent, 'osd.7', 'other')])
})

test('a directory is taken by one at a time, is no one else’s, and goes when it was made for nothing', async () => {
  const dir = join(parent, 'a', 'b')
  const claim = await lockDirectory(env.disk, dir)
  await expect(lockDirectory(env.disk, dir)).rejects.toMatchObject({ code: 'EBUSY', message: expect.stringContaining('this process') })
  await claim.release()
  expect(readdirSync(parent)).toEqual([])
  fs.writeFileSync(join(parent, 'mine'), '')
  await expect(lockDirectory(env.disk, parent)).rejects.toMatchObject({ code: 'EEXIST' })
  await expect(lockDirectory(env.disk, join(parent, 'mine', 'x'))).rejects.toMatchObject({ code: 'ENOTDIR' })
  expect(readdirSync(parent)).toEqual(['mine'])
})
