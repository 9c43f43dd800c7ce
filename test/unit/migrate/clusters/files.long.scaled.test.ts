// A migration copies every attribute of files, and its comparison notices each of them.
import { expect, test, vi } from 'vitest'
import { range } from '../../../../src/base/mod.ts'
import { currentFsMap, FileSystem } from '../../../../src/cephfs/mod.ts'
import { snapshotTree } from '../../../../src/cephfs/node/snapshot-tree.ts'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { changeRandomly, describeExactly } from '../../../support/file-history.ts'
import { linkFilesInto } from '../../../support/linked-files.ts'
import { command } from '../../../support/migration-world.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { atLeast } from '../../../support/size.ts'
import { CLEAN, migrate, type Site, startSite } from './harness.ts'

/** A new mount has no cached settings. */
async function describe({ rados }: Site): Promise<unknown> {
  await using fs = await FileSystem.mount(rados)
  return await describeExactly(fs)
}

test.each(seedsFor({ long: 2, campaign: 20 }))('seed %i: a history arrives exactly', async (seed) => {
  const [source, target] = [await startSite({ mds: 1 }), await startSite({ mds: 1 })]
  const random = new SimRandom(seed, 'history')
  for (const _ of range(0, 2)) {
    await changeRandomly(await source.fs(), random, 80)
    expect(await migrate(source, target, { only: 'files' })).toMatchObject(CLEAN)
    expect(await describe(target)).toEqual(await describe(source))
  }
})

if (atLeast('release'))
  test('files linked in from outside arrive as the snapshot showed them, even if they change meanwhile', async () => {
    const [source, target] = [await startSite({ mds: 1 }), await startSite({ mds: 1 })]
    const fs = await source.fs()
    for (const dir of ['/in', '/out']) await fs.mkdir(dir)
    const change = await linkFilesInto(fs, '/in', '/out')
    const first = await describeExactly(fs, '/in')
    await fs.mkdir('/in/.snap/s')
    const { open } = FileSystem.prototype
    let changed: Promise<void> | undefined
    vi.spyOn(FileSystem.prototype, 'open').mockImplementation(async function (this: FileSystem, ...args) {
      if (String(args[0]).includes('/.snap/')) await (changed ??= change())
      return open.apply(this, args)
    })
    expect(await migrate(source, target, { only: 'files' })).toMatchObject(CLEAN)
    expect(changed).toBeDefined()
    await change()
    expect(await migrate(source, target, { only: 'files' })).toMatchObject(CLEAN)
    expect(await describeExactly(await target.fs(), '/in/.snap/s')).toEqual(first)
    expect(await describe(target)).toEqual(await describe(source))
  })

test("the comparison notices exact times, settings, layouts, devices, snapshots and the values of 'fs set'", async () => {
  const [source, target] = [await startSite({ mds: 1 }), await startSite({ mds: 1 })]
  const [fs, copy] = [await source.fs(), await target.fs()]
  const [ours, theirs] = [snapshotTree(fs), snapshotTree(copy)]
  const [time, later] = [
    { sec: 5, nsec: 5 },
    { sec: 5, nsec: 6 },
  ]
  const cases: Record<string, readonly [(path: string) => Promise<unknown>, string]> = {
    mtime: [(path) => theirs.lsetattr(path, { mtime: later }), 'modification time'],
    atime: [(path) => theirs.lsetattr(path, { atime: later }), 'access time'],
    btime: [(path) => theirs.lsetattr(path, { btime: later }), 'birth time'],
    pin: [(path) => copy.setxattr(path, 'ceph.dir.pin', '0'), "xattr 'ceph.dir.pin'"],
    layout: [(path) => copy.setxattr(path, 'ceph.dir.layout.stripe_count', '2'), "xattr 'ceph.dir.layout'"],
  }
  for (const name of [...Object.keys(cases), 'other']) {
    await fs.mkdir(`/${name}`)
    await ours.lsetattr(`/${name}`, { mtime: time, atime: time, btime: time })
  }
  await ours.copySnapshot('/other', { name: 's', stamp: time, metadata: { a: '1' } })
  await ours.mknod('/other/device', 0o020600, 1)
  const setLimit = ({ rados }: Site, val: string) => command(rados, { prefix: 'fs set', fs_name: 'cephfs', var: 'max_file_size', val })
  await setLimit(source, '70000')
  expect(await migrate(source, target, { only: 'files' })).toMatchObject(CLEAN)
  expect((await currentFsMap(target.rados)).filesystems).toMatchObject([{ maxFileSize: 70_000 }])

  await setLimit(target, '80000')
  for (const [name, [change]] of Object.entries(cases)) await change(`/${name}`)
  await copy.unlink('/other/device').then(() => theirs.mknod('/other/device', 0o020600, 2))
  await fs.rmdir('/other/.snap/s').then(() => ours.copySnapshot('/other', { name: 's', stamp: time, metadata: {} }))
  expect((await migrate(source, target, { only: 'files', mode: 'compare' })).differences).toEqual(
    [
      ...Object.entries(cases).map(([name, [, what]]) => `file cephfs:/${name}: its ${what} differs`),
      'file cephfs:/other: its modification time differs',
      'file cephfs:/other/device: its device number differs',
      'file cephfs:/other/.snap/s/device: it is missing at the target',
      'snapshot cephfs:/other/.snap/s: its modification time differs',
      'max_file_size of file system cephfs: it is 70000 only at the source',
    ].sort(),
  )
})
