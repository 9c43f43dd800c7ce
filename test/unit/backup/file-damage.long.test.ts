// Damage to files, in the cluster and in the repository: it costs only what it touched, and is never passed off as whole.
import { expect, onTestFinished, test, vi } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { damaged } from '../../../src/backup/errors.ts'
import { filesKind } from '../../../src/backup/files/mod.ts'
import { createBackup, Repository, repairFromBackups, restoreBackup, type Unreadable, visitContents } from '../../../src/backup/mod.ts'
import { ChunkStore } from '../../../src/backup/repository/chunk-store.ts'
import { range, SepiolaError } from '../../../src/base/mod.ts'
import { FileSystem, tellMds } from '../../../src/cephfs/mod.ts'
import { objectName } from '../../../src/cephfs/node/snapshot-tree.ts'
import { SimRandom } from '../../../src/env/sim/mod.ts'
import { listDamage } from '../../../src/locate/mod.ts'
import { describeExactly } from '../../support/file-history.ts'
import { memoryTarget } from '../../support/memory-target.ts'
import { simulated } from './clusters.ts'

const OBJECT_BYTES = 128 << 10

async function site() {
  let world: SimCluster | undefined
  SimCluster.onMade = (made) => void (world = made)
  const cluster = await simulated({ rgw: 0, mds: 1 }).finally(() => (SimCluster.onMade = undefined))
  const { rados } = cluster
  const fs = await FileSystem.mount(rados)
  const repository = await Repository.create(rados.env, memoryTarget(new Map()), 'test', 4)
  const options = { kinds: [filesKind], signal: new AbortController().signal }
  // The simulation runs only while a call is awaited, which a command to an MDS is not.
  rados.awaited.begin()
  onTestFinished(() => rados.awaited.end())
  await fs.setxattr('/', 'ceph.dir.layout', `stripe_unit=${OBJECT_BYTES} stripe_count=1 object_size=${OBJECT_BYTES}`)
  let restores = 0
  return {
    ...cluster,
    fs,
    random: new SimRandom(1, 'data'),
    async rot(path: string, n: number, part: 'data' | 'omap' = 'data'): Promise<void> {
      const [name, disk] = [objectName((await fs.stat(path)).ino, n), (world as SimCluster).memoryDisk(0)]
      const found = [...disk.collections.from()].flatMap(([cid, objects]) => [...objects.from()].map(([oid]) => ({ cid, oid })))
      expect(found.filter(({ cid, oid }) => oid.name === name && oid.snap === 0 && disk.rot(cid, oid, part))).toHaveLength(1)
    },
    async backUp(): Promise<Record<string, Unreadable['copy']>> {
      const items: Unreadable[] = []
      await createBackup(repository, rados, { ...options, onUnreadable: (item) => items.push(item) })
      return Object.fromEntries(items.map(({ name, copy }) => [name, copy]))
    },
    /** Restores a path under a new name. */
    async restore(name: string) {
      const as = `/restored-${restores++}`
      const { lost, steps } = await restoreBackup(repository, rados, { ...options, selection: { type: 'directory', name, as } })
      return { as, steps, lost: lost.map((item) => item.name).sort() }
    },
    async extract(): Promise<Record<string, Buffer>> {
      const files: Record<string, Buffer> = {}
      await visitContents(repository, {
        ...options,
        async visit(item) {
          const content = Buffer.alloc(item.size)
          for await (const { offset, data } of item.data()) content.set(data, offset)
          if (item.type === 'file') files[item.path.join('/')] = content
        },
      })
      return files
    },
    async repair(allowOlder = false) {
      await listDamage(rados, { scan: true })
      const { repaired, left } = await repairFromBackups(repository, rados, { ...options, allowOlder })
      return { repaired: repaired.map(({ name, isCurrent }) => [name, isCurrent]).sort(), left: left.map(({ name }) => name) }
    },
    read: async (path: string) => (await FileSystem.mount(rados)).readFile(path),
  }
}

test('an unreadable file keeps its last good copy as a whole, and has none otherwise, in every later backup', async () => {
  const { fs, random, rot, backUp, restore, extract } = await site()
  const [old, current, fresh] = range(0, 3)
    .map(() => Buffer.from(random.bytes(3 * OBJECT_BYTES)))
    .toArray() as [Buffer, Buffer, Buffer]
  await fs.mkdir('/d')
  await fs.writeFile('/d/changed', old)
  await fs.writeFile('/d/intact', 'text')
  await backUp()
  await fs.writeFile('/d/changed', current)
  await fs.writeFile('/d/new', fresh)
  for (const path of ['/d/changed', '/d/new']) await rot(path, 1)
  for (const _ of range(0, 2)) {
    expect(await backUp()).toEqual({ 'cephfs:/d/changed': 'earlier', 'cephfs:/d/new': 'none' })
    const { as, lost } = await restore('/d')
    expect([lost, (await fs.readdir(as)).sort()]).toEqual([
      ['cephfs:/d/changed', 'cephfs:/d/new'],
      ['changed', 'intact'],
    ])
    expect((await fs.readFile(`${as}/changed`)).equals(old)).toBe(true)
    await fs.rm(as, { recursive: true })
  }
  expect(await restore('/d/intact')).toMatchObject({ lost: [], steps: ['file cephfs:/restored-2'] })
  expect(await restore('/d/new')).toMatchObject({ lost: ['cephfs:/d/new'], steps: [] })
  const files = await extract()
  expect(Object.keys(files).sort()).toEqual([
    'cephfs-partial/cephfs/d/changed',
    'cephfs-partial/cephfs/d/new',
    'cephfs/cephfs/d/changed',
    'cephfs/cephfs/d/intact',
  ])
  expect(files['cephfs-partial/cephfs/d/new']?.equals(fresh.fill(0, OBJECT_BYTES, 2 * OBJECT_BYTES))).toBe(true)
})

test('an unreadable directory keeps its last good entries, and costs nothing else', async () => {
  const { fs, rados, rot, backUp, restore } = await site()
  await fs.mkdir('/top/known/below', { recursive: true })
  await fs.writeFile('/top/known/below/file', 'kept')
  await backUp()
  await fs.mkdir('/top/new')
  for (const path of ['/top/new/file', '/top/other']) await fs.writeFile(path, 'text')
  expect((await tellMds(rados, 'cephfs:0', { prefix: 'flush journal' })).code).toBe(0)
  for (const path of ['/top/known', '/top/new']) await rot(path, 0, 'omap')
  for (const _ of range(0, 2)) expect(await backUp()).toEqual({ 'cephfs:/top/known': 'earlier', 'cephfs:/top/new': 'none' })
  const { as, lost } = await restore('/top')
  expect(lost).toEqual(['cephfs:/top/known', 'cephfs:/top/new'])
  expect([await fs.readFile(`${as}/known/below/file`, 'utf8'), await fs.readFile(`${as}/other`, 'utf8')]).toEqual(['kept', 'text'])
})

test('whichever chunk of the repository is damaged, each file is either restored exactly or absent and reported', async () => {
  const { fs, random, backUp, restore } = await site()
  const wanted = new Map<string, Buffer>()
  for (const n of range(0, 18)) {
    const path = `/${n % 3}/${n}`
    wanted.set(path, Buffer.from(n === 7 ? random.bytes(OBJECT_BYTES + 9) : n < 3 ? `text ${n}` : 'same'))
    await fs.mkdir(`/d/${n % 3}`, { recursive: true })
    await fs.writeFile(`/d${path}`, wanted.get(path) as Buffer)
  }
  await backUp()
  const [{ get }, ids] = [ChunkStore.prototype, new Set<string>()]
  let victim = ''
  const spy = vi.spyOn(ChunkStore.prototype, 'get').mockImplementation(function (this: ChunkStore, id) {
    ids.add(id)
    return id === victim ? Promise.reject(damaged('a pack', 'a bad sector')) : get.call(this, id)
  })
  onTestFinished(() => spy.mockRestore())
  await restore('/d')
  const losses = new Set<number>()
  for (victim of ids) {
    const { as, lost } = await restore('/d')
    let missing = 0
    for (const [path, data] of wanted) {
      const found = await fs.readFile(as + path).catch(() => void missing++)
      const isReported = lost.includes(`cephfs:/d${path}`)
      expect(found ? found.equals(data) && !isReported : isReported || lost.some((name) => name.startsWith('the files from'))).toBe(true)
    }
    losses.add(missing)
  }
  expect([...losses]).toContain(1)
  expect(losses.size).toBeGreaterThan(2)
})

test('a repair writes the lost blocks of a renamed file and of its snapshot, and changes no attribute', async () => {
  const { fs, rados, random, rot, backUp, repair, command } = await site()
  await fs.writeFile('/file', random.bytes(2 * OBJECT_BYTES + 77))
  await fs.link('/file', '/same')
  await fs.writeFile('/small', 'text')
  await fs.mkdir('/.snap/s')
  await backUp()
  await fs.rename('/small', '/renamed')
  await using file = await fs.open('/file', 'r+')
  await file.write('a newer write to another object', 5)
  await file.sync()
  const before = await describeExactly(fs)
  const { ino, ctimeMs } = await fs.stat('/file')
  for (const [path, n] of [
    ['/file', 1],
    ['/file', 2],
    ['/renamed', 0],
  ] as const)
    await rot(path, n)
  expect(await repair()).toEqual({
    repaired: [
      ['cephfs:/file', true],
      ['cephfs:/renamed', true],
    ],
    left: [],
  })
  expect(await describeExactly(await FileSystem.mount(rados))).toEqual(before)
  expect(await fs.stat('/file')).toMatchObject({ ino, ctimeMs })
  expect(await command({ prefix: 'health' })).not.toContain('HEALTH_ERR')
})

test.each(['a bad sector', 'an injected error'])('after %s, an older copy needs consent, and replaces the whole file', async (fault) => {
  const { fs, rados, random, rot, backUp, repair, read } = await site()
  const old = Buffer.from(random.bytes(OBJECT_BYTES + 77))
  await fs.writeFile('/file', old)
  await fs.link('/file', '/same')
  await backUp()
  await fs.writeFile('/file', random.bytes(3 * OBJECT_BYTES), { flush: true })
  const { ino, layout } = await fs.whereIs('/file')
  const pool = rados.osdMap.pools.get(layout?.pool ?? 0)?.name
  const damage = (n: number) =>
    fault === 'a bad sector' ? rot('/file', n) : rados.tellOsd(0, { prefix: 'injectdataerr', pool, objname: objectName(ino, n) })
  for (const n of range(0, 3)) await damage(n)
  expect(await repair()).toEqual({ repaired: [], left: ['cephfs:/file'] })
  expect(await repair(true)).toEqual({ repaired: [['cephfs:/file', false]], left: [] })
  expect((await read('/same')).equals(old)).toBe(true)

  expect(await backUp()).toEqual({})
  await damage(1)
  await expect(read('/file')).rejects.toThrow('EIO')
  expect(await repair()).toEqual({ repaired: [['cephfs:/file', true]], left: [] })
  expect((await read('/same')).equals(old)).toBe(true)
})

test('the restore of a file fails if any read from the repository times out', async () => {
  const { fs, backUp, restore } = await site()
  await fs.writeFile('/file', 'text')
  await backUp()
  const { get } = ChunkStore.prototype
  let [reads, failing] = [0, -1]
  const spy = vi.spyOn(ChunkStore.prototype, 'get').mockImplementation(function (this: ChunkStore, id) {
    return reads++ === failing ? Promise.reject(new SepiolaError('ETIMEDOUT', 'the repository does not respond')) : get.call(this, id)
  })
  onTestFinished(() => spy.mockRestore())
  await restore('/file')
  expect(reads).toBeGreaterThan(0)
  for (failing of range(0, reads)) {
    reads = 0
    await expect(restore('/file'), `read ${failing}`).rejects.toMatchObject({ code: 'ETIMEDOUT' })
  }
})
