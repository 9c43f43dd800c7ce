// Files in a backup: random trees, every attribute, single directories, interrupted restores, and the cost of a change.
import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { filesKind } from '../../../src/backup/files/mod.ts'
import { allKinds } from '../../../src/backup/mod.ts'
import { range } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { snapshotTree } from '../../../src/cephfs/node/snapshot-tree.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { RBD } from '../../../src/rbd/mod.ts'
import { FsModelChecker } from '../../support/fs-model.ts'
import { seedsFor } from '../../support/seeds.ts'
import { type Files, simulated } from './clusters.ts'

const kinds = [filesKind]
async function mounted(seed = 1) {
  const cluster = await simulated({ seed, rgw: 0, mds: 1 })
  return { ...cluster, fs: await FileSystem.mount(cluster.rados) }
}

async function describeTree(fs: FileSystem, path: string): Promise<unknown> {
  const stats = await fs.lstat(path || '/')
  const common = { mode: stats.mode, uid: stats.uid, gid: stats.gid, mtime: Math.round(stats.mtimeMs) }
  if (stats.isSymbolicLink()) return { ...common, target: await fs.readlink(path) }
  const names = [...(await fs.listxattr(path || '/')), 'ceph.quota', stats.isFile() ? 'ceph.file.layout' : 'ceph.dir.layout']
  const xattrs = await Promise.all(names.sort().map(async (name) => [name, await fs.getxattr(path || '/', name).catch(() => undefined)]))
  if (stats.isFile()) return { ...common, xattrs, data: hash('md5', await fs.readFile(path)) }
  const entries = (await fs.readdir(path || '/')).sort().map(async (name) => [name, await describeTree(fs, `${path}/${name}`)])
  return { ...common, xattrs, entries: await Promise.all(entries) }
}

test.each(seedsFor({ long: 6, campaign: 60 }))('seed %i: each backup of a changing tree restores it', async (seed) => {
  const [source, files] = [await mounted(seed), new Map() as Files]
  const between = async (): Promise<void> => {
    await source.backUp(files, kinds)
    const target = await mounted()
    await target.restore(files, { kinds })
    expect(await describeTree(target.fs, '')).toEqual(await describeTree(source.fs, ''))
  }
  await new FsModelChecker({ clients: [source.fs], random: new SimRandom(seed, 'files'), rounds: 2, operations: 120, between }).run()
  expect(await source.fs.readdir('/.snap')).toEqual([])
})

test('a directory is restored with links, holes, layouts, quotas and attributes, also after an interruption', async () => {
  const [source, files, random] = [await mounted(), new Map() as Files, new SimRandom(1, 'data')]
  const { fs } = source
  await fs.mkdir('/home/ü/.hidden', { recursive: true })
  await fs.writeFile('/home-2', 'a sibling whose name begins like the directory')
  await fs.setxattr('/home/ü', 'ceph.dir.layout', 'stripe_unit=65536 stripe_count=3 object_size=131072')
  await fs.writeFile('/home/ü/striped', random.bytes(900_001))
  await fs.writeFile('/home/sparse', 'start')
  await fs.truncate('/home/sparse', 5_000_000)
  await fs.link('/home/sparse', '/home/ü/same')
  await fs.symlink('../nowhere', '/home/link')
  await fs.writeFile('/home/empty', '')
  await fs.setxattr('/home/empty', 'user.bytes', random.bytes(100))
  await fs.chown('/home/empty', 7, 8)
  await fs.chmod('/home/empty', 0o4750)
  await fs.utimes('/home/empty', new Date(-1e9), new Date(-1e9))
  await fs.setxattr('/home/ü', 'ceph.quota.max_files', '50')
  await fs.mkdir('/home/.snap/mine')
  expect((await source.backUp(files, kinds)).notes).toEqual([])

  await expect(source.restore(files, { kinds })).rejects.toThrow('already has directory cephfs:/')
  await expect(source.restore(files, { kinds, selection: { type: 'directory', name: '/hom' } })).rejects.toThrow("no directory '/hom'")
  const selection = { type: 'directory', name: '/home/', as: '/old/home' } as const
  await expect(source.restore(files, { kinds, selection, chunksMax: 4 })).rejects.toThrow('interrupted')
  await source.restore(files, { kinds, selection })
  expect(await fs.readdir('/old')).toEqual(['home'])
  expect(await describeTree(fs, '/old/home')).toEqual(await describeTree(fs, '/home'))
  expect((await fs.stat('/old/home/sparse')).ino).toBe((await fs.stat('/old/home/ü/same')).ino)
})

test('after a change of 1 % to small and large files, a backup reads and writes at most 5 %', async () => {
  const [source, files, random] = [await mounted(), new Map() as Files, new SimRandom(1, 'data')]
  for (const n of range(0, 100)) await source.fs.writeFile(`/small-${n}`, random.bytes(16_384))
  await source.fs.writeFile('/large', random.bytes(400 * 4096))
  const first = await source.backUp(files, kinds)
  await source.fs.writeFile('/small-50', random.bytes(16_384))
  await using large = await source.fs.open('/large', 'r+')
  for (const block of [3, 100, 200, 399]) await large.write(random.bytes(4096), 0, 4096, block * 4096)
  const second = await source.backUp(files, kinds)
  expect(Math.max(second.bytesRead / first.bytesRead, second.bytesWritten / first.bytesWritten)).toBeLessThan(0.05)
  await source.restore(files, { kinds, selection: { type: 'directory', name: '/large', as: '/copy' } })
  expect(await describeTree(source.fs, '/copy')).toEqual(await describeTree(source.fs, '/large'))
})

test('names, targets and xattr names that are not UTF-8 are restored byte for byte', async () => {
  const [source, target, files] = [await mounted(), await mounted(), new Map() as Files]
  await source.fs.mkdir('/caf\udce9')
  for (const name of ['\udcfe', '\udcff', '\ufffd', '\udcc3', 'é', '\ufeff'])
    await source.fs.writeFile(`/caf\udce9/${name}`, JSON.stringify(name))
  await source.fs.symlink('\udcfe', '/link')
  await source.fs.setxattr('/caf\udce9', 'user.\udcff', 'value')
  await source.backUp(files, kinds)
  await target.restore(files, { kinds })
  expect(await describeTree(target.fs, '')).toEqual(await describeTree(source.fs, ''))
})

test("the xattrs that only Ceph's clients set are restored: ACLs, and those of symlinks", async () => {
  const [source, target, files] = [await mounted(), await mounted(), new Map() as Files]
  await source.fs.mkdir('/shared')
  await source.fs.symlink('shared', '/link')
  await source.fs.symlink('nowhere', '/dangling')
  const xattrs = {
    '/shared': ['system.posix_acl_access', 'system.posix_acl_default', 'user.'],
    '/link': ['security.selinux', 'user.note'],
    '/dangling': ['trusted.note'],
  }
  for (const [path, names] of Object.entries(xattrs))
    for (const name of names) await snapshotTree(source.fs).lsetxattr(path, name, Buffer.from(name))
  await source.backUp(files, kinds)
  await target.restore(files, { kinds })
  await target.fs.mkdir('/.snap/restored')
  const tree = snapshotTree(target.fs)
  const entries = await tree.entriesOf(await tree.inodeAt('/.snap/restored'), '/')
  expect(Object.fromEntries(entries.map(({ name, inode }) => [`/${name}`, [...inode.xattrs.keys()]]))).toEqual(xattrs)
})

test("a file system's added pools are restored, with their files and images", async () => {
  const [source, target, files] = [await mounted(), await mounted(), new Map() as Files]
  await source.rados.createPool('extra', { pgNum: 1 })
  await source.command({ prefix: 'fs add_data_pool', fs_name: 'cephfs', pool: 'extra' })
  await source.fs.mkdir('/placed')
  await source.fs.setxattr('/placed', 'ceph.dir.layout.pool', 'extra')
  await source.fs.writeFile('/placed/file', 'text')
  await RBD.create(await source.rados.openPool('extra'), 'disk', 4096)
  await source.backUp(files, [...allKinds])
  expect(await target.restore(files, { kinds: allKinds })).toEqual([])
  expect(await describeTree(target.fs, '')).toEqual(await describeTree(source.fs, ''))
  expect(await RBD.list(await target.rados.openPool('extra'))).toMatchObject([{ name: 'disk' }])
})

test('a missing file system is created, if a metadata server is free for it', async () => {
  const [source, target, files] = [await mounted(), await simulated({ rgw: 0, mds: 2 }), new Map() as Files]
  await source.fs.writeFile('/file', 'text')
  await source.backUp(files, kinds)
  const selection = { type: 'directory', name: '/', as: 'second:/' } as const
  await expect(source.restore(files, { kinds, selection })).rejects.toThrow('need 2 running metadata servers')
  await target.restore(files, { kinds, selection })
  expect(await (await FileSystem.mount(target.rados, { fs: 'second' })).readFile('/file', 'utf8')).toBe('text')
})
