// The only monitor of a cluster is damaged in many ways. It never starts from what is left, and `fsck --repair` brings all data back.
import fs, {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { S3 } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import { Cluster } from '../../../../cluster/mod.ts'
import { fromUtf8 } from '../../../../src/base/mod.ts'
import { FileSystem } from '../../../../src/cephfs/mod.ts'
import { keptPathOf } from '../../../../src/datadir/copies/names.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { contentsOf } from '../../../support/folder-contents.ts'
import { runCommandInside } from '../../../support/run-command.ts'

const parent = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
const [dir, whole, early] = ['cluster', 'whole', 'early'].map((name) => join(parent, name)) as [string, string, string]
const monitor = join(dir, 'mon.a')
const store = join(monitor, 'store.db')
const start = (options = {}): Promise<Cluster> => Cluster.start({ mode: 'inline', store: 'block', dir, ...options })
const fsck = (...flags: string[]) => runCommandInside(['objectstore', 'fsck', monitor, ...flags])
const remove = (path: string): void => rmSync(path, { recursive: true, force: true })
async function cli(line: string): Promise<string> {
  const { code, stdout, stderr } = await runCommandInside([...line.split(' '), '--dir', dir])
  expect(code, stderr).toBe(0)
  return stdout
}

beforeAll(async () => {
  await (await start({ mons: 1, osds: 1, mds: 1, options: { paxos_max_versions: 10, bluestore_block_size_bytes: 256 << 20 } })).stop()
  cpSync(store, early, { recursive: true })
  await using cluster = await start()
  const s3 = new S3(cluster.s3.client)
  await s3.createBucket({ Bucket: 'photos' })
  await s3.putObject({ Bucket: 'photos', Key: 'plain', Body: 'plain' })
  await s3.putObject({ Bucket: 'photos', Key: 'AES256', Body: 'AES256', ServerSideEncryption: 'AES256' })
  await s3.putObject({ Bucket: 'photos', Key: 'kms', Body: 'kms', ServerSideEncryption: 'aws:kms', SSEKMSKeyId: 'mine' })
  s3.destroy()
  await cli('user create --uid alice --display-name Alice')
  await cli('auth get-or-create client.app')
  for (let i = 0; i < 30; i++) await cli(`config-key set k${i} ${i}`)
  {
    await using rados = await cluster.connect()
    await using files = await FileSystem.mount(rados)
    await files.writeFile('/file', 'file')
  }
  await cluster.stop()
  cpSync(dir, whole, { recursive: true })
})
beforeEach(() => {
  remove(dir)
  cpSync(whole, dir, { recursive: true })
})
afterAll(() => remove(parent))

async function expectAllData(): Promise<void> {
  await using cluster = await start()
  const s3 = new S3(cluster.s3.client)
  for (const Key of ['plain', 'AES256', 'kms'])
    expect(await (await s3.getObject({ Bucket: 'photos', Key })).Body?.transformToString()).toBe(Key)
  await s3.putObject({ Bucket: 'photos', Key: 'new', Body: 'new', ServerSideEncryption: 'AES256' })
  s3.destroy()
  expect(await cli('user list')).toContain('alice')
  await using rados = await cluster.connect()
  await using files = await FileSystem.mount(rados)
  expect(await files.readFile('/file', 'utf8')).toBe('file')
}
/** @returns what the repair has printed. */
async function repair(expectedCode = 3): Promise<string> {
  expect((await fsck()).code).toBe(1)
  const { code, stdout, stderr } = await fsck('--repair')
  expect(code, stderr).toBe(expectedCode)
  expect(await fsck()).toMatchObject({ code: 0, stdout: 'fsck success\n' })
  return stdout
}
async function eraseRecords(isLost: (key: string) => boolean): Promise<void> {
  const kv = await createNodeEnv().kv.open(store)
  const lost = (await Array.fromAsync(kv.iterate({}))).filter(([key]) => isLost(fromUtf8(key)))
  await kv.batch(
    lost.map(([key]) => ({ type: 'del', key })),
    { sync: true },
  )
  await kv.close()
}

test.each([
  ['folder', monitor],
  ['store', store],
])('a monitor that has lost its %s does not start empty, and is rebuilt from the OSD', async (_what, path) => {
  remove(path)
  await expect(start()).rejects.toThrow(`run 'sepiola objectstore fsck ${monitor} --repair'`)
  expect(existsSync(store)).toBe(false)
  const printed = await repair()
  for (const line of ['lost: client keys', 'lost: options', 'lost: config-key', "file system 'cephfs'", 'restored: the S3 master keys'])
    expect(printed).toContain(line)
  await expectAllData()
})

test('a store from an earlier time adopts the newer maps and the master keys', async () => {
  remove(store)
  cpSync(early, store, { recursive: true })
  expect(await repair()).toMatch(/but an OSD has epoch.*lost: the monitor's latest changes/s)
  await expectAllData()
})

test.each([1, 2, 3])('a store that has lost a third of its records keeps the others, and the originals (part %i)', async (part) => {
  let count = 0
  await eraseRecords(() => ++count % 3 === part - 1)
  await expect(start()).rejects.toThrow(/damaged.*objectstore fsck/)
  expect(await repair()).toMatch(/possibly lost or outdated: config-key values.*kept: .*store\.db\.replaced-1/s)
  await expectAllData()
})

test('the loss of one service is not blamed on the others, which keep everything', async () => {
  await eraseRecords((key) => key.startsWith('#osdmap'))
  expect(await repair(0)).not.toContain('lost')
  await using _cluster = await start()
  expect([await cli('config-key get k3'), await cli('auth ls')]).toEqual([
    expect.stringMatching(/^3/),
    expect.stringContaining('client.app'),
  ])
})

test('a repair refuses to create an empty cluster while the OSD cannot be read', async () => {
  remove(monitor)
  truncateSync(join(dir, 'osd.0', 'block'))
  const before = contentsOf(dir)
  expect((await fsck('--repair')).stderr).toMatch(/neither the monitor nor an OSD has an OSD map; osd\.0 cannot be read/)
  expect([existsSync(monitor), contentsOf(dir)]).toEqual([false, before])
  await expect(start()).rejects.toThrow('objectstore fsck')
})

test('a repair that would salvage the store, and then fail, changes nothing', async () => {
  remove(join(store, 'recovery'))
  for (const name of fs.readdirSync(store)) if (/\.(ldb|log)$/.test(name)) truncateSync(join(store, name), 10)
  remove(join(dir, 'osd.0', 'db', 'recovery'))
  remove(join(dir, 'osd.0', 'db', 'CURRENT'))
  const before = contentsOf(dir)
  const { code, stderr } = await fsck('--repair')
  expect([code, stderr]).toEqual([1, expect.stringContaining(`cannot repair the monitor in ${monitor}:`)])
  expect(contentsOf(dir)).toEqual(before)
})

test.each(['keyring', 'master-keys.json', 'rgw.a/keyring'])('a repair does not take a closed %s for a lost key', async (name) => {
  remove(monitor)
  // Root can read any file, so the refusal is injected.
  const [path, access] = [join(dir, name), fs.accessSync]
  const spy = vi.spyOn(fs, 'accessSync').mockImplementation((file, mode) => {
    if (file === path) throw Object.assign(new Error(`EACCES: permission denied, access '${path}'`), { code: 'EACCES', path })
    access(file, mode)
  })
  syncBuiltinESMExports()
  const { code, stderr } = await fsck('--repair').finally(() => {
    spy.mockRestore()
    syncBuiltinESMExports()
  })
  expect([code === 0, existsSync(monitor)]).toEqual([false, false])
  expect(stderr).toContain(path)
})

test('master keys that return after a rebuild are restored by another repair', async () => {
  const copy = join(dir, 'master-keys.json')
  for (const path of [monitor, copy]) remove(path)
  expect(await repair()).toContain('not restored: the S3 master keys')
  await (await start()).stop()
  cpSync(join(whole, 'master-keys.json'), copy)
  expect(await repair(0)).toMatch(/it lacks 'rgw\/keys\//)
  await expectAllData()
})

test('a damaged copy of the master keys is written again, and is kept', async () => {
  const copy = join(dir, 'master-keys.json')
  const intact = readFileSync(copy, 'utf8')
  writeFileSync(copy, intact.slice(1))
  await (await start()).stop()
  expect([copy, keptPathOf(copy)].map((path) => readFileSync(path, 'utf8'))).toEqual([intact, intact.slice(1)])
})

test.each([
  ['EACCES', false],
  ['EMFILE', false],
  ['EIO', true],
  ['ENODATA', true],
])('after %s, the copy of the master keys counts as damaged: %s', async (code, isDamaged) => {
  const [copy, read] = [join(dir, 'master-keys.json'), fs.readFileSync]
  const intact = readFileSync(copy, 'utf8')
  const spy = vi.spyOn(fs, 'readFileSync').mockImplementation((file, options) => {
    if (file === copy) throw Object.assign(new Error(`${code}: cannot read '${copy}'`), { code, path: copy })
    return read(file, options)
  })
  syncBuiltinESMExports()
  try {
    await (await start()).stop()
  } finally {
    spy.mockRestore()
    syncBuiltinESMExports()
  }
  expect([readFileSync(copy, 'utf8'), existsSync(keptPathOf(copy))]).toEqual([intact, isDamaged])
})

test('a master key that is removed from the monitor leaves the copy too', async () => {
  const copy = join(dir, 'master-keys.json')
  const names = (): string[] => Object.keys(JSON.parse(readFileSync(copy, 'utf8')).keys)
  const [first, ...others] = names()
  await using _cluster = await start()
  await cli(`config-key rm ${first}`)
  expect([names(), statSync(copy).mode & 0o077]).toEqual([others, 0])
})

test.each([
  ['lost', remove],
  ['cut short', (path: string) => truncateSync(path, statSync(path).size >> 1)],
])('a store whose tables, logs and recovery files are all %s is repaired', async (_how, damage) => {
  const files = readdirSync(store, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  for (const { parentPath, name } of files) if (/\d/.test(name)) damage(join(parentPath, name))
  await repair()
  await expectAllData()
})

test('an OSD that could not be read sends its maps before the rebuilt monitor changes anything', async () => {
  await (await start({ osds: 2 })).stop()
  remove(monitor)
  renameSync(join(dir, 'osd.1'), join(parent, 'away'))
  expect(await repair()).toContain('not read: the maps of osd.1.')
  renameSync(join(parent, 'away'), join(dir, 'osd.1'))
  await expectAllData()
})

test('a lost monitor among others is not rebuilt from the OSDs, but copies their store', async () => {
  await (await start({ mons: 3 })).stop()
  remove(monitor)
  expect(await repair(0)).not.toContain('lost')
  await using cluster = await start()
  await expect.poll(async () => (await cluster.status()).quorum_names, { timeout: 60_000 }).toEqual(['a', 'b', 'c'])
  expect(await cli('auth ls')).toContain('client.app')
})

test.each([
  ['a folder', (path: string) => mkdirSync(path)],
  ['a file', (path: string) => writeFileSync(path, 'foreign')],
  ['a dangling link', (path: string) => symlinkSync(join(parent, 'gone', 'file'), path)],
])('fsck reports no success for a store in which an entry has become %s, unless the store opens', async (kind, create) => {
  for (const name of ['', ...readdirSync(store, { recursive: true, encoding: 'utf8' })]) {
    remove(dir)
    cpSync(whole, dir, { recursive: true })
    const path = join(store, name)
    const wasFolder = statSync(path).isDirectory()
    remove(path)
    create(path)
    const { code } = await fsck('--repair')
    if (code === 0) {
      const opening = createNodeEnv().kv.open(store)
      await expect(opening, name).resolves.toBeDefined()
      await (await opening).close()
    }
    if (wasFolder && kind === 'a file') expect(readFileSync(path, 'utf8'), name).toBe('foreign')
  }
})
