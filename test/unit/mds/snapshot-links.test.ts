// Snapshots of a directory of hard links: the work of a listing, lost metadata, and what the previous release can leave behind.
import { expect, onTestFinished, test, vi } from 'vitest'
import { range } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { PoolFlag } from '../../../src/maps/mod.ts'
import { Snaps } from '../../../src/mds/core/background/snaps.ts'
import { fragOid, ROOT_FRAG } from '../../../src/mds/core/format/frag.ts'
import { TABLES } from '../../../src/mds/core/format/records.ts'
import { Request } from '../../../src/mds/core/ops/request.ts'
import { MdsHarness } from '../../support/mds-harness.ts'

async function start(names: readonly string[]) {
  const mds = await MdsHarness.create()
  onTestFinished(() => {
    vi.restoreAllMocks()
    mds.kill()
  })
  const fs = await FileSystem.mountOn(mds.port())
  for (const dir of ['/in', '/out']) await fs.mkdir(dir)
  for (const name of names) {
    await fs.writeFile(`/out/${name}`, name)
    await fs.link(`/out/${name}`, `/in/${name}`)
  }
  await fs.mkdir('/in/.snap/s')
  return { mds, fs }
}

/** Removes an object of the metadata pool, as the repair of a damaged disk can, and mounts a client on a new MDS. */
async function lose({ mds, fs }: Awaited<ReturnType<typeof start>>, oid: string): Promise<FileSystem> {
  await fs.unmount()
  await mds.findings()
  mds.kill()
  await (await mds.memory.openPool('meta')).remove(oid)
  await mds.start()
  return FileSystem.mountOn(mds.port())
}

test('a listing does not start again for each deleted file', async () => {
  const names = Array.from(range(100, 130), String)
  const { mds, fs } = await start(names)
  for (const name of names.slice(5)) for (const dir of ['/in', '/out']) await fs.unlink(`${dir}/${name}`)
  await fs.unmount()
  await mds.restart()
  await using reader = await FileSystem.mountOn(mds.port())
  const runs = vi.spyOn(Request.prototype, 'run')
  expect((await reader.readdir('/in/.snap/s')).sort()).toEqual(names)
  expect(runs.mock.calls.length).toBeLessThan(names.length / 2)
  for (const name of names) expect(await reader.readFile(`/in/.snap/s/${name}`, 'utf8')).toBe(name)
})

test('a file that has lost its name during a rollback is protected from the next upgrade on', async () => {
  const { mds, fs } = await start(['file'])
  mds.format = 3
  // The previous release does not record which snapshots have covered the file.
  vi.spyOn(Snaps.prototype, 'leavesRealm').mockReturnValueOnce()
  await fs.unlink('/in/file')
  await fs.unmount()
  await mds.restart()
  await using upgraded = await FileSystem.mountOn(mds.port())
  await upgraded.writeFile('/out/file', 'newer', { flush: true })
  expect(await upgraded.readFile('/in/.snap/s/file', 'utf8')).toBe('file')
})

test('a takeover in a finalized cluster does not extend a snapshot to other files', async () => {
  const { mds, fs } = await start([])
  await fs.writeFile('/out/file', 'outside')
  await fs.unmount()
  await mds.restart()
  expect(mds.core.snaps.ids).toHaveLength(1)
  for (const id of mds.core.snaps.ids) expect(mds.core.snaps.record(id)?.coversLinksSince).toBe(mds.core.snaps.record(id)?.inode.version)
})

test('a snapshot is refused as unsupported if a data pool has had a pool snapshot', async () => {
  const { mds, fs } = await start([])
  for (const pool of mds.life?.memory.pools.values() ?? []) Object.assign(pool, { flags: PoolFlag.poolSnaps })
  await expect(fs.mkdir('/in/.snap/t')).rejects.toMatchObject({ code: 'ENOTSUP' })
  expect(await fs.readdir('/in/.snap')).toEqual(['s'])
})

test('a hard link whose old version is lost is an error, and does not get the current size', async () => {
  const started = await start(['file'])
  await started.fs.appendFile('/out/file', ' grows')
  await using reader = await lose(started, TABLES.snapIndex)
  await expect(reader.readFile('/in/.snap/s/file')).rejects.toMatchObject({ code: 'EIO' })
  expect(started.mds.core.damages.size).toBe(1)
})

test('a hard link whose inode cannot be found is not left out of a listing', async () => {
  await using reader = await lose(await start(['file']), TABLES.links)
  await expect(reader.readdir('/in/.snap/s')).rejects.toMatchObject({ code: 'EIO' })
})

test('a directory whose object is lost is not empty in a snapshot', async () => {
  const started = await start(['file'])
  await using reader = await lose(started, fragOid((await started.fs.stat('/in')).ino, ROOT_FRAG))
  await expect(reader.readdir('/in/.snap/s')).rejects.toMatchObject({ code: 'EIO' })
  await expect(reader.stat('/in/.snap/s/file')).rejects.toMatchObject({ code: 'EIO' })
})
