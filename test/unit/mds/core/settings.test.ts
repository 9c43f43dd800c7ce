// Settings that `ceph fs` changes apply immediately to the metadata server of the file system.
import { expect, test } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'

test('a maximum file size and an additional data pool apply immediately', async () => {
  await using cluster = await Cluster.start({ osds: 1, mds: 1, rgw: 0 })
  await using rados = await cluster.connect()
  await using fs = await FileSystem.mount(rados)
  const outcome = (act: () => Promise<unknown>): Promise<string> =>
    act().then(
      () => 'done',
      (error: NodeJS.ErrnoException) => String(error.code),
    )
  await fs.writeFile('/f', '')
  const grow = (): Promise<string> => outcome(() => fs.truncate('/f', 2_000_000))
  expect(await grow()).toBe('done')
  const set = (val: number): Promise<unknown> =>
    rados.monCommand({ prefix: 'fs set', fs_name: 'cephfs', var: 'max_file_size', val: String(val) })
  await set(1_000_000)
  await expect.poll(grow).toBe('EFBIG')
  await using opened = await fs.open('/f', 'r+')
  await expect.poll(() => outcome(() => opened.write('x', 2 ** 40))).toBe('EFBIG')
  expect(await outcome(() => opened.write('x', 1_500_000))).toBe('done')
  await set(3_000_000)
  await expect.poll(grow).toBe('done')

  await rados.createPool('fast', { pgNum: 1 })
  await fs.mkdir('/d')
  const usePool = (): Promise<string> => outcome(() => fs.setxattr('/d', 'ceph.dir.layout.pool', 'fast'))
  expect(await usePool()).not.toBe('done')
  await rados.monCommand({ prefix: 'fs add_data_pool', fs_name: 'cephfs', pool: 'fast' })
  await expect.poll(usePool).toBe('done')
  const file = await fs.open('/d/g', 'w')
  await file.writeFile('here')
  await file.sync()
  await file.close()
  const pool = await rados.openPool('fast')
  expect((await Array.fromAsync(pool.list())).length).toBeGreaterThan(0)
})
