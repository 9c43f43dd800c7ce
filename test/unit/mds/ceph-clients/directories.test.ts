// Listings, snapshots and subvolumes, as Ceph's clients see them.
import { beforeAll, expect, test } from 'vitest'
import { decode } from '../../../../src/ceph/encoding/mod.ts'
import { CLIENT_SESSION, LISTING_BY_HASH, LISTING_END, listingPage, RequestCode as Op, SessionCode } from '../../../../src/ceph/mod.ts'
import { tellMds } from '../../../../src/cephfs/mod.ts'
import { cephNameHash } from '../../../../src/mds/core/format/frag.ts'
import { failOver, fs, inoOf, mount, pass, ROOT, remount, run, simulated, startCluster } from './fixture.ts'

beforeAll(startCluster)

test('a listing has every name once, in pages of any size, while the directory is split', async () => {
  await run(fs.mkdir('/many'))
  const names = Array.from({ length: 100 }, (_, i) => `name${i}`)
  await run(Promise.all(names.map((name) => fs.writeFile(`/many/${name}`, ''))))
  await run(fs.mkdir('/many/.snap/then'))
  const { ask } = await mount()
  const dir = await inoOf('/many')
  for (const [round, text] of ['', '/then', ''].entries()) {
    const listed: string[] = []
    for (let isEnd = false; !isEnd; ) {
      const page = decode(
        listingPage,
        (await ask(Op.readdir, dir, text, { readdir: { entriesMax: 7 }, path2: { text: listed.at(-1) } })).extra,
      )
      expect(page.entries.length).toBeLessThanOrEqual(7)
      listed.push(...page.entries.map(({ name }) => name))
      isEnd = (page.head.flags & LISTING_END) !== 0
      if (listed.length !== 21) continue
      await run(Promise.all(Array.from({ length: 120 }, (_, i) => fs.writeFile(`/many/added${round}.${i}`, ''))))
      await pass(3000)
    }
    expect(listed.filter((name) => name.startsWith('name')).sort()).toEqual(names.toSorted())
    expect(new Set(listed).size).toBe(listed.length)
  }
})

test('a position in a listing stays valid while entries are removed, dirfrags are merged and the MDS fails', async () => {
  await run(fs.mkdir('/positions'))
  const names = Array.from({ length: 300 }, (_, i) => `name${i}`).sort((a, b) => cephNameHash(a) - cephNameHash(b))
  await run(Promise.all(names.map((name) => fs.writeFile(`/positions/${name}`, ''))))
  await pass(3000)
  const { ask } = await mount()
  const dir = await inoOf('/positions')
  for (let at = 0; at < names.length; ) {
    const readdir = { entriesMax: 40, offsetHash: cephNameHash(names[at] ?? '') }
    const { head, entries } = decode(listingPage, (await ask(Op.readdir, dir, '', { readdir })).extra)
    expect(entries.length).toBeGreaterThan(0)
    expect(entries.map(({ name }) => name)).toEqual(names.slice(at, at + entries.length))
    const removed = names.slice(at, at + entries.length - 1)
    at += entries.length
    expect(head.flags).toBe(LISTING_BY_HASH | (at === names.length ? LISTING_END : 0))
    await run(Promise.all(removed.map((name) => fs.unlink(`/positions/${name}`))))
    await (at % 3 === 0 ? failOver() : pass(3000))
  }
})

test('a directory has the snapshots of the directories above it, unless it came later', async () => {
  await run(fs.mkdir('/top/early', { recursive: true }))
  await run(fs.writeFile('/top/early/file', 'old'))
  await run(fs.mkdir('/moved-in'))
  await run(fs.mkdir('/top/.snap/s'))
  await run(fs.writeFile('/top/early/file', 'new'))
  await run(fs.mkdir('/top/late').then(() => fs.rename('/moved-in', '/top/moved-in')))
  await run(fs.rename('/top/early', '/moved-out'))
  const name = `_s_${await inoOf('/top')}`
  const { ask } = await mount()
  const snapshotsOf = async (path: string) =>
    decode(listingPage, (await ask(Op.lsSnap, await inoOf(path))).extra).entries.map((e) => e.name)
  expect(await snapshotsOf('/moved-out')).toEqual([name])
  expect([await snapshotsOf('/top/late'), await snapshotsOf('/top/moved-in')]).toEqual([[], []])
  expect(await run(fs.readFile(`/moved-out/.snap/${name}/file`, 'utf8'))).toBe('old')
  await run(fs.chmod('/moved-out', 0o700))
  expect((await run(fs.stat(`/moved-out/.snap/${name}`))).mode & 0o777).toBe(0o755)
})

test('a subvolume has snapshots only at its top, and no link or rename crosses its edge', async () => {
  await run(fs.mkdir('/volume/below', { recursive: true }))
  await run(fs.writeFile('/volume/below/file', ''))
  await run(fs.setxattr('/volume', 'ceph.dir.subvolume', '1'))
  await expect(run(fs.mkdir('/volume/below/.snap/s'))).rejects.toMatchObject({ code: 'EPERM' })
  await expect(run(fs.setxattr('/volume/below', 'ceph.dir.subvolume', '1'))).rejects.toMatchObject({ code: 'EINVAL' })
  await expect(run(fs.link('/volume/below/file', '/link'))).rejects.toMatchObject({ code: 'EXDEV' })
  await expect(run(fs.rename('/volume/below/file', '/renamed'))).rejects.toMatchObject({ code: 'EXDEV' })
  await run(fs.rename('/volume/below/file', '/volume/file'))
  await run(fs.mkdir('/volume/.snap/s'))
})

test('listings and a scrub are complete although the cache is too small for the directory and its hard links', async () => {
  const names = Array.from({ length: 240 }, (_, i) => `name${i}`)
  for (const dir of ['/mixed', '/store0', '/store1', '/store2']) await run(fs.mkdir(dir))
  const create = (name: string, i: number) =>
    i % 20 > 0
      ? fs.writeFile(`/mixed/${name}`, '')
      : fs.writeFile(`/store${i % 3}/${name}`, '').then(() => fs.link(`/store${i % 3}/${name}`, `/mixed/${name}`))
  await run(fs.unmount())
  for (const [name, value] of Object.entries({ mds_cache_inodes_max: '100', mds_bal_split_size: '10000' }))
    await run(simulated.admin.monCommand({ prefix: 'config set', who: 'mds', name, value }))
  await remount()
  await run(Promise.all(names.map(create)))
  await run(fs.unmount())
  await remount()
  expect((await run(fs.readdir('/mixed'))).sort()).toEqual(names.toSorted())
  await run(fs.unmount())
  await remount()
  // Each client leaves, so that the next one lists the directory while it is being evicted.
  for (const { ask, session } of [await mount(), await mount(), await mount()]) {
    const { entries } = decode(listingPage, (await ask(Op.readdir, ROOT, 'mixed')).extra)
    expect(entries.map(({ name }) => name).sort()).toEqual(names.toSorted())
    session.send(CLIENT_SESSION, 0, { op: SessionCode.requestClose })
    await pass(5)
  }
  await run(tellMds(simulated.admin, '0', { prefix: 'scrub start', path: '/mixed' }))
  await pass(2000)
  const { data } = await run(tellMds(simulated.admin, '0', { prefix: 'scrub status' }))
  expect(JSON.parse(Buffer.from(data).toString())).toMatchObject({ running: false, inodes: names.length, errors: [] })
})
