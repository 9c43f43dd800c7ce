// Snapshots of a directory of hard links: the work of a listing, and what the previous release can leave behind.
import { expect, onTestFinished, test, vi } from 'vitest'
import { range } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { PoolFlag } from '../../../src/maps/mod.ts'
import { Snaps } from '../../../src/mds/core/background/snaps.ts'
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
