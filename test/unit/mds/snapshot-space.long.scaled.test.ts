// Removing a snapshot frees its clones in every data pool, and nothing else in those pools.
import { describe, expect, test } from 'vitest'
import { range } from '../../../src/base/mod.ts'
import { FileSystem } from '../../../src/cephfs/mod.ts'
import { PoolFlag } from '../../../src/maps/mod.ts'
import { Image, RBD } from '../../../src/rbd/mod.ts'
import { sized } from '../../support/size.ts'
import { simulated } from '../backup/clusters.ts'

const FIRST = 'cephfs.cephfs.data'
const WAIT_SECONDS = 60
const SURE = { sure: '--yes-i-really-mean-it' }

/** Starts a file system whose directory /added keeps its files in the pool of that name. */
async function start({ osds = 1, format = 4 } = {}) {
  const options = { osd_pool_default_pg_num: 2, mon_allow_pool_delete: true, mon_initial_format: format }
  const { sim, rados, command } = await simulated({ rgw: 0, osds, mds: 1, options })
  const fs = await FileSystem.mount(rados)
  const attach = (pool: string, verb = 'add') => command({ prefix: `fs ${verb}_data_pool`, fs_name: 'cephfs', pool })
  const use = async (pool: string): Promise<void> => {
    await attach(pool)
    await sim.sleep(100)
    await fs.mkdir(`/${pool}`)
    await fs.setxattr(`/${pool}`, 'ceph.dir.layout.pool', pool)
  }
  /** Counts the names in a pool, including the names that only snapshots keep, and their clones. */
  const count = async (pool: string): Promise<[objects: number, clones: number]> => {
    const io = await rados.openPool(pool)
    const objects = await Array.fromAsync(io.list({ allNamespaces: true, withRemoved: true }))
    const sets = await Promise.all(
      objects.map(({ oid, namespace }) =>
        io
          .withNamespace(namespace)
          .listSnaps(oid)
          .catch(() => undefined),
      ),
    )
    return [objects.length, sets.reduce((sum, set) => sum + (set?.clones.length ?? 0), 0)]
  }
  const settlesAt = async (pool: string, objects: number, clones: number): Promise<void> => {
    for (let n = 0; n < WAIT_SECONDS && String(await count(pool)) !== String([objects, clones]); n++) await sim.sleep(1000)
    expect(await count(pool), pool).toEqual([objects, clones])
  }
  const write = (path: string, text: string) => fs.writeFile(path, text, { flush: true })
  /** Leaves one object with one clone in the directory's pool. */
  const overwriteAfterSnapshot = async (dir: string, snapshot = 's'): Promise<void> => {
    await write(`${dir}/file`, `before ${snapshot}`)
    await fs.mkdir(`/.snap/${snapshot}`)
    await write(`${dir}/file`, `after ${snapshot}`)
  }
  await rados.createPool('added')
  await use('added')
  const read = (path: string) => fs.readFile(path, 'utf8')
  return { sim, rados, command, fs, attach, use, count, settlesAt, write, read, overwriteAfterSnapshot }
}

test('the clones of changed, truncated and deleted files are freed in every kind of pool, one snapshot at a time', async () => {
  const { rados, command, fs, use, settlesAt, write, read } = await start({ osds: 3 })
  await command({ prefix: 'osd erasure-code-profile set', name: 'two', profile: ['k=2', 'm=1', 'crush-failure-domain=osd'] })
  await command({ prefix: 'osd pool create', pool: 'coded', pool_type: 'erasure', erasure_code_profile: 'two' })
  await command({ prefix: 'osd pool set', pool: 'coded', var: 'allow_ec_overwrites', val: 'true' })
  await fs.mkdir('/.snap/before the pools')
  await rados.createPool('spaced')
  for (const pool of ['coded', 'spaced']) await use(pool)
  await fs.setxattr('/spaced', 'ceph.dir.layout.pool_namespace', 'space')
  await fs.mkdir(`/${FIRST}`)
  const pools = [FIRST, 'added', 'coded', 'spaced']
  for (const pool of pools) for (const name of ['changed', 'truncated', 'deleted', 'still']) await write(`/${pool}/${name}`, 'one')
  await fs.mkdir('/.snap/1')
  for (const pool of pools) await write(`/${pool}/changed`, 'two')
  await fs.mkdir('/.snap/2')
  for (const pool of pools) {
    await write(`/${pool}/changed`, 'three')
    await fs.truncate(`/${pool}/truncated`, 1)
    await fs.unlink(`/${pool}/deleted`)
  }
  for (const pool of pools) await settlesAt(pool, 4, 4)

  await fs.rmdir('/.snap/2')
  for (const pool of pools) {
    await settlesAt(pool, 4, 3)
    for (const name of await fs.readdir(`/.snap/1/${pool}`)) expect(await read(`/.snap/1/${pool}/${name}`)).toBe('one')
  }
  await fs.rmdir('/.snap/1')
  await fs.rmdir('/.snap/before the pools')
  for (const pool of pools) await settlesAt(pool, 3, 0)
  await rados.waitForLatestOsdMap()
  expect([...rados.osdMap.pools.values()].flatMap((pool) => pool.reservedSnaps?.ids ?? [])).toEqual([])
})

test.each(sized({ long: [600], release: [0, 600, 1100] }))('a failover %i ms after the removal does not keep the clones', async (ms) => {
  const { sim, fs, settlesAt, overwriteAfterSnapshot } = await start()
  await overwriteAfterSnapshot('/added')
  await fs.rmdir('/.snap/s')
  await sim.sleep(ms)
  await sim.kill('mds.a')
  await sim.start('mds.a')
  await settlesAt('added', 1, 0)
})

test('a full pool is freed', async () => {
  const { sim, rados, command, fs, settlesAt, write, overwriteAfterSnapshot } = await start()
  await overwriteAfterSnapshot('/added')
  await write('/file', 'first')
  for (const pool of ['added', FIRST, 'cephfs.cephfs.meta'])
    await command({ prefix: 'osd pool set-quota', pool, field: 'max_bytes', val: '1' })
  while ([...rados.osdMap.pools.values()].some(({ flags }) => !(flags & PoolFlag.full))) {
    await sim.sleep(1000)
    await rados.waitForLatestOsdMap()
  }
  await fs.unlink('/added/file')
  await fs.rmdir('/.snap/s')
  await settlesAt('added', 0, 0)
})

test('a pool that has left the file system is freed, and a pool that returns catches up', async () => {
  const { sim, fs, attach, settlesAt, overwriteAfterSnapshot } = await start()
  await overwriteAfterSnapshot('/added')
  await attach('added', 'rm')
  await fs.rmdir('/.snap/s')
  await settlesAt('added', 1, 0)
  await overwriteAfterSnapshot('/added')
  await fs.rmdir('/.snap/s')
  await sim.sleep(2000)
  await settlesAt('added', 1, 1)
  await attach('added')
  await settlesAt('added', 1, 0)
})

test('files whose pool has been deleted do not hold up the purge', async () => {
  const { sim, command, fs, attach, settlesAt, write, overwriteAfterSnapshot } = await start()
  for (const n of range(0, 10)) await write(`/added/${n}`, 'lost')
  await overwriteAfterSnapshot('')
  await attach('added', 'rm')
  await command({ prefix: 'osd pool rm', pool: 'added', pool2: 'added', sure: '--yes-i-really-really-mean-it' })
  await fs.rm('/added', { recursive: true })
  await sim.sleep(2000)
  await fs.rmdir('/.snap/s')
  await settlesAt(FIRST, 1, 0)
})

test("deleted files in a pool that the MDS's key does not cover hold up no snapshot, and are freed once the key covers it", async () => {
  const { sim, rados, command, fs, use, settlesAt, write, overwriteAfterSnapshot } = await start()
  const allow = async (osd: string): Promise<void> => {
    await command({ prefix: 'auth caps', entity: 'mds.a', caps: ['mon', 'allow profile mds', 'mds', 'allow *', 'osd', osd] })
    await sim.kill('mds.a')
    await sim.start('mds.a')
  }
  await rados.createPool('other')
  await use('other')
  for (const n of range(0, 10)) await write(`/added/${n}`, 'kept')
  await overwriteAfterSnapshot('/added', 'a')
  await overwriteAfterSnapshot('/other', 'b')
  await overwriteAfterSnapshot('', 'c')
  await allow([FIRST, 'cephfs.cephfs.meta', 'other'].map((pool) => `allow rwx pool=${pool}`).join(', '))
  for (const n of range(0, 10)) await fs.unlink(`/added/${n}`)
  await sim.sleep(2000)
  for (const snapshot of 'abc') await fs.rmdir(`/.snap/${snapshot}`)
  for (const pool of [FIRST, 'other']) await settlesAt(pool, 1, 0)
  await settlesAt('added', 11, 0)
  await allow('allow rwx tag cephfs *=*')
  await settlesAt('added', 1, 0)
})

test('the clones from before format 4 are freed after finalizing, also in PGs that have split', async () => {
  const { sim, command, fs, settlesAt, write, read } = await start({ format: 3 })
  for (const state of ['removed', 'kept', 'current']) {
    for (const n of range(0, 8)) await write(`/added/${n}`, state)
    if (state !== 'current') await fs.mkdir(`/.snap/${state}`)
  }
  await fs.rmdir('/.snap/removed')
  await command({ prefix: 'osd pool set', pool: 'added', var: 'pg_num', val: '8' })
  await sim.sleep(4000)
  await settlesAt('added', 8, 16)
  await command({ prefix: 'upgrade finalize' })
  await settlesAt('added', 8, 8)
  expect(await read('/.snap/kept/added/7')).toBe('kept')
  await fs.rmdir('/.snap/kept')
  await settlesAt('added', 8, 0)
})

describe('a data pool with snapshots of its own', () => {
  async function withImage(format: number) {
    const cluster = await start({ format })
    const io = await cluster.rados.openPool('added')
    await RBD.create(io, 'disk', 1 << 20)
    const change = async (act: (image: Image) => Promise<unknown>): Promise<void> => {
      await using image = await Image.open(io, 'disk')
      await act(image)
    }
    const snapshotImage = (name: string) =>
      change(async (image) => {
        await image.write(0, Buffer.from(name))
        await image.createSnapshot(name)
        await image.write(0, Buffer.from('-'))
      })
    const readImage = async (snapshot: string): Promise<string> => {
      await using image = await Image.open(io, 'disk', { snapshot, readOnly: true })
      return Buffer.from(await image.read(0, 1)).toString()
    }
    return { ...cluster, change, snapshotImage, readImage }
  }

  test('never shares an id with the file system, whichever is ahead', async () => {
    const { sim, fs, count, read, change, snapshotImage, readImage, overwriteAfterSnapshot } = await withImage(4)
    for (const name of 'abc') await snapshotImage(name)
    await change((image) => image.removeSnapshot('a'))
    for (const name of '123456') await overwriteAfterSnapshot('/added', name)
    for (const name of 'def') await snapshotImage(name)
    for (const name of 'bd') await change((image) => image.removeSnapshot(name))
    await sim.sleep(4000)
    for (const name of '123456') {
      expect(await read(`/.snap/${name}/added/file`)).toBe(`before ${name}`)
      await fs.rmdir(`/.snap/${name}`)
    }
    await sim.sleep(4000)
    for (const name of 'cef') expect(await readImage(name)).toBe(name)
    expect((await count('added'))[1]).toBe(3)
  })

  test('keeps the ids that it has shared with the file system before format 4', async () => {
    const { sim, command, fs, count, snapshotImage, readImage, overwriteAfterSnapshot } = await withImage(3)
    // The image has the ids 2 and 3. Its pool has used up the first.
    for (const name of 'ab') await snapshotImage(name)
    for (const name of '1234') await overwriteAfterSnapshot('/added', name)
    await command({ prefix: 'upgrade finalize' })
    for (const name of '1234') await fs.rmdir(`/.snap/${name}`)
    await sim.sleep(4000)
    for (const name of 'ab') expect(await readImage(name)).toBe(name)
    expect((await count('added'))[1]).toBe(4)
  })
})

test("after 'fs rm', a recovered file system frees its snapshots, and a new one leaves them alone", async () => {
  const { sim, rados, command, fs, attach, settlesAt, overwriteAfterSnapshot } = await start()
  const replace = async (metadata: string, data: string): Promise<FileSystem> => {
    await command({ prefix: 'fs fail', fs_name: 'cephfs' })
    await command({ prefix: 'fs rm', fs_name: 'cephfs', ...SURE })
    await command({ prefix: 'fs new', fs_name: 'cephfs', metadata, data, force: true })
    await attach('added')
    return FileSystem.mount(await sim.connect())
  }
  await overwriteAfterSnapshot('/added')
  await fs.unmount()
  const recovered = await replace('cephfs.cephfs.meta', FIRST)
  await recovered.mkdir('/.snap/t')
  await recovered.writeFile('/added/file', 'after t', { flush: true })
  await recovered.rmdir('/.snap/s')
  await settlesAt('added', 1, 1)
  await recovered.unmount()

  for (const pool of ['meta', 'data']) await rados.createPool(pool)
  const other = await replace('meta', 'data')
  await other.mkdir('/.snap/t')
  await other.rmdir('/.snap/t')
  await sim.sleep(4000)
  await settlesAt('added', 1, 1)
})

test('pool snapshots and file systems exclude each other, because the OSDs would ignore the snapshots of files', async () => {
  const { rados, command, attach } = await start()
  for (const pool of [FIRST, 'added'])
    await expect(command({ prefix: 'osd pool mksnap', pool, snap: 'p' })).rejects.toThrow("holds the data of file system 'cephfs'")
  for (const pool of ['meta', 'named']) await rados.createPool(pool)
  for (const verb of ['mksnap', 'rmsnap']) await command({ prefix: `osd pool ${verb}`, pool: 'named', snap: 'p' })
  await expect(attach('named')).rejects.toThrow('already has mon-managed snaps')
  await expect(command({ prefix: 'fs new', fs_name: 'two', metadata: 'meta', data: 'named' })).rejects.toThrow('mon-managed snaps')
})
