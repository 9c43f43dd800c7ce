// Clients that name a data directory fail immediately if its cluster is stopped, and wait if it is starting.
import fs, { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { Cluster } from '../../../cluster/mod.ts'
import { SepiolaError } from '../../../src/base/mod.ts'
import { fullDiskNote, withDownMonitors } from '../../../src/datadir/access.ts'
import { paths } from '../../../src/datadir/layout.ts'
import { Rados } from '../../../src/librados/mod.ts'

let parent: string
let dir: string
const options = { mons: 1, osds: 1, rgw: 0, store: 'block' } as const
beforeAll(() => {
  parent = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  dir = join(parent, 'cluster')
})
afterAll(() => rmSync(parent, { recursive: true, force: true }))

test('a client waits for a cluster that is being created or started', async () => {
  for (const _time of ['made', 'started']) {
    const starting = Cluster.start({ ...options, dir })
    await expect.poll(() => existsSync(paths.lock(dir)), { interval: 1 }).toBe(true)
    const rados = await Rados.connect({ dir })
    await using cluster = await starting
    expect(rados.fsid).toBe(cluster.layout.fsid)
    await rados.close()
  }
})

test('a stopped one is named with what starts it, an absent one with what makes it, and no time is lost in waiting', async () => {
  const timeoutMs = 0 // never
  await expect(Rados.connect({ dir, timeoutMs })).rejects.toMatchObject({
    name: 'RadosError',
    code: 'ESHUTDOWN',
    message: `the cluster in ${dir} is not running: start it with 'sepiola up --dir ${dir}'`,
  })
  const far = join(parent, 'a', 'b')
  // The advice also names a cluster below the working directory, where `npm start` leaves its data.
  const cwd = vi.spyOn(process, 'cwd').mockReturnValue(far)
  onTestFinished(() => cwd.mockRestore())
  for (const [absent, advice] of [
    [
      far,
      `the folder of a server or cluster with --dir, or create a server with 'sepiola server ./data' or a cluster with 'sepiola up --dir ${far}'`,
    ],
    [parent, `--dir ${dir} for the cluster there`],
  ] as const)
    await expect(Rados.connect({ dir: absent, timeoutMs })).rejects.toMatchObject({
      name: 'RadosError',
      code: 'ENOENT',
      message: expect.stringContaining(`no cluster in ${absent}: pass ${advice}`),
    })
  await expect(Rados.connect({ dir, name: 'client.nobody', timeoutMs })).rejects.toMatchObject({
    code: 'ENOENT',
    message: expect.stringContaining('client.nobody'),
  })
})

test('a monitor that does not answer because its file system is full is named', async () => {
  await using _cluster = await Cluster.start({ ...options, dir })
  expect(fullDiskNote(dir)).toBeUndefined()
  const statfs = vi.spyOn(fs, 'statfsSync').mockReturnValue({ ...fs.statfsSync(dir), bavail: 0 })
  syncBuiltinESMExports()
  try {
    const { message } = withDownMonitors(dir, new SepiolaError('ETIMEDOUT', 'no answer'))
    expect(message).toContain(`no answer; the file system of ${paths.data(dir, 'mon.a')} is full`)
  } finally {
    statfs.mockRestore()
    syncBuiltinESMExports()
  }
})

test('a timeout suggests starting a monitor that has exited, unless it has been removed', async () => {
  const own = join(parent, 'exited')
  await (await Cluster.start({ ...options, dir: own })).stop()
  const messageAfter = (error: string): string => {
    // No process has this pid, which is above the limit of every system.
    fs.writeFileSync(paths.pid(own, 'mon.a'), JSON.stringify({ pid: 2 ** 30, ready: true }))
    fs.writeFileSync(paths.log(own, 'mon.a'), `${JSON.stringify({ level: 50, error })}\n`)
    return withDownMonitors(own, new SepiolaError('ETIMEDOUT', 'no answer')).message
  }
  expect(messageAfter('its store is damaged')).toContain(
    "A quorum needs 1 of 1 monitors. Start a monitor with 'sepiola cluster start mon.a",
  )
  expect(messageAfter('mon.a has been removed from the cluster; its store can no longer be used')).toBe('no answer')
})
