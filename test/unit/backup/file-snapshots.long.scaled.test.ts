// Snapshots, settings and exact attributes of files in a backup, checked with random histories.
import { expect, test } from 'vitest'
import { filesKind } from '../../../src/backup/files/mod.ts'
import type { CaptureContext } from '../../../src/backup/section.ts'
import { range } from '../../../src/base/mod.ts'
import { currentFsMap, FileSystem } from '../../../src/cephfs/mod.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { changeRandomly, describeExactly } from '../../support/file-history.ts'
import { linkFilesInto } from '../../support/linked-files.ts'
import { seedsFor } from '../../support/seeds.ts'
import { type Files, simulated } from './clusters.ts'

const kinds = [filesKind]
async function mounted(seed = 1) {
  const cluster = await simulated({ seed, rgw: 0, mds: 1 })
  return { ...cluster, fs: await FileSystem.mount(cluster.rados) }
}

test.each(seedsFor({ long: 4, campaign: 40 }, [303871231]))(
  'seed %i: a history is restored with its snapshots and every attribute, also after an interruption',
  async (seed) => {
    const [source, target, files, random] = [await mounted(seed), await mounted(), new Map() as Files, new SimRandom(seed, 'history')]
    for (const _ of range(0, 2)) {
      await changeRandomly(source.fs, random, 120)
      expect((await source.backUp(files, kinds)).notes).toEqual([])
    }
    const notes = await target.restoreToEnd(files, { kinds, chunksMax: seed % 2 === 1 ? random.below(8) : undefined })
    expect(notes.filter((note) => !note.startsWith('continuing'))).toEqual([])
    expect(await describeExactly(target.fs)).toEqual(await describeExactly(source.fs))
  },
)

test('files that are linked in from outside are restored as each snapshot showed them, even if they change during the backup', async () => {
  const [source, target, files] = [await mounted(), await mounted(), new Map() as Files]
  const { fs } = source
  for (const dir of ['/in', '/out']) await fs.mkdir(dir)
  const change = await linkFilesInto(fs, '/in', '/out')
  const first = await describeExactly(fs, '/in')
  await fs.mkdir('/in/.snap/s')
  await change()
  const all = await describeExactly(fs)
  let sections = 0
  // The first sections hold settings. The later ones read the backup's own snapshot, and then the directory's.
  const changing = (context: CaptureContext): CaptureContext => ({
    ...context,
    async section(name, write) {
      if (sections++ >= 2) await change()
      return context.section(name, write)
    },
  })
  await source.backUp(files, [{ ...filesKind, capture: (context) => filesKind.capture(changing(context)) }])
  expect(sections).toBe(4)

  expect(await target.restore(files, { kinds })).toEqual([])
  expect(await describeExactly(target.fs, '/in/.snap/s')).toEqual(first)
  expect(await describeExactly(target.fs)).toEqual(all)
  await change(target.fs)
  expect(await describeExactly(target.fs, '/in/.snap/s')).toEqual(first)
})

test('snapshots share their data in the backup and after a restore, even if a file is renamed', async () => {
  const [source, target, files, random] = [await mounted(), await mounted(), new Map() as Files, new SimRandom(1, 'data')]
  const { fs } = source
  const bytes = 1 << 20
  await fs.mkdir('/home')
  await fs.writeFile('/home/still', random.bytes(bytes))
  await fs.writeFile('/home/0', random.bytes(bytes))
  for (const n of range(0, 4)) {
    await fs.mkdir(n % 2 === 0 ? `/home/.snap/${n}` : `/.snap/${n}`)
    await fs.rename(`/home/${n}`, `/home/${n + 1}`)
    await fs.appendFile('/home/still', 'more')
  }
  const first = await source.backUp(files, kinds)
  expect(first.bytesWritten).toBeLessThan(2.2 * bytes)
  // A file is read once for each of its names.
  expect(first.bytesRead).toBeLessThan(6.2 * bytes)
  expect((await source.backUp(files, kinds)).bytesRead).toBe(0)

  await target.restore(files, { kinds })
  expect(await describeExactly(target.fs)).toEqual(await describeExactly(fs))
  const inodeAt = async (path: string) => (await target.fs.stat(path)).ino
  expect(await inodeAt('/home/.snap/0/0')).toBe(await inodeAt('/home/4'))
  expect(await inodeAt('/.snap/1/home/still')).toBe(await inodeAt('/home/still'))

  await source.restore(files, { kinds, selection: { type: 'directory', name: '/home/.snap/2/still', as: '/alone' } })
  expect(await describeExactly(fs, '/alone')).toEqual(await describeExactly(fs, '/home/.snap/2/still'))
  await source.restore(files, { kinds, selection: { type: 'directory', name: '/', as: '/copy' } })
  expect([await fs.readdir('/copy/.snap'), await fs.readdir('/copy/home/.snap')]).toEqual([
    ['1', '3'],
    ['0', '2'],
  ])
})

test("a restore that is killed while it takes a snapshot of the root continues, and keeps a client's file", async () => {
  const [source, target, files] = [await mounted(), await mounted(), new Map() as Files]
  await source.fs.writeFile('/file', 'old')
  await source.fs.mkdir('/.snap/s')
  await source.fs.writeFile('/file', 'new')
  await source.backUp(files, kinds)
  const { rmdir } = FileSystem.prototype
  FileSystem.prototype.rmdir = () => Promise.reject(new Error('killed'))
  await expect(target.restore(files, { kinds }).finally(() => (FileSystem.prototype.rmdir = rmdir))).rejects.toThrow('killed')
  await target.fs.writeFile('/theirs', 'precious')
  expect(await target.restore(files, { kinds })).toContain('snapshot cephfs:/.snap/s is not restored, because the root has other entries')
  expect([await target.fs.readdir('/'), await target.fs.readdir('/.snap')].map((names) => names.sort())).toEqual([['file', 'theirs'], []])
  expect(await target.fs.readFile('/file', 'utf8')).toBe('new')
})

test.each([0, 1])("the values of 'fs set' are restored for a file system with %i files", async (count) => {
  const [source, target, files] = [await mounted(), await mounted(), new Map() as Files]
  if (count > 0) await source.fs.writeFile('/larger-than-the-limit', Buffer.alloc(70_000, 1))
  const values = { max_file_size: '65536', session_timeout: '77', session_autoclose: '777', allow_standby_replay: 'true' }
  for (const [name, val] of Object.entries(values)) await source.command({ prefix: 'fs set', fs_name: 'cephfs', var: name, val })
  await source.backUp(files, kinds)
  expect(await target.restore(files, { kinds })).toEqual([])
  expect((await currentFsMap(target.rados)).filesystems).toMatchObject([
    { maxFileSize: 65_536, sessionTimeoutMs: 77_000, sessionAutocloseMs: 777_000, options: { allow_standby_replay: 'true' } },
  ])
})
