// A snapshot never changes: for each way in which a file can come into it, each later change, and the rare paths of listing and trimming.
import { describe, expect, onTestFinished, test } from 'vitest'
import { Cap, MdsOp, ROOT_INO } from '../../../../proto/mod.ts'
import { FileSystem, type MountOptions } from '../../../../src/cephfs/mod.ts'
import { PAGE_MAX } from '../../../../src/mds/core/metadata/cache.ts'
import { MdsHarness } from '../../../support/mds-harness.ts'
import { Client } from './direct-client.ts'

async function start(): Promise<{ mds: MdsHarness; fs: FileSystem }> {
  const mds = await MdsHarness.create()
  const fs = await FileSystem.mountOn(mds.port())
  onTestFinished(async () => {
    await fs.unmount()
    await mds.stop()
    expect(mds.failures).toEqual([])
  })
  return { mds, fs }
}
const mountAnew = (mds: MdsHarness, options?: MountOptions): Promise<FileSystem> => FileSystem.mountOn(mds.port('client.new'), options)
const trimmed = (mds: MdsHarness): Promise<void> =>
  mds.until(() => {
    mds.tick()
    return !mds.core.snaps.isTrimming
  })
async function describeFile(fs: FileSystem, path: string): Promise<object> {
  const { mode, size, nlink, mtimeMs } = await fs.stat(path)
  return { mode, size, nlink, mtimeMs, xattrs: await fs.listxattr(path), text: await fs.readFile(path, 'utf8') }
}

type Act = (fs: FileSystem, top: string) => Promise<unknown>
/** Each gives the file `out/f` the name `in/sub/f`, and leaves it its first name. */
const WAYS_IN: Readonly<Record<string, Act>> = {
  'a link from outside': (fs, top) => fs.link(`${top}/out/f`, `${top}/in/sub/f`),
  'a link to the outside': (fs, top) => fs.rename(`${top}/out/f`, `${top}/in/sub/f`).then(() => fs.link(`${top}/in/sub/f`, `${top}/out/f`)),
  'a link that is moved in': (fs, top) => fs.link(`${top}/out/f`, `${top}/g`).then(() => fs.rename(`${top}/g`, `${top}/in/sub/f`)),
  'a link whose directory is moved in': async (fs, top) => {
    await fs.mkdir(`${top}/sub`)
    await fs.link(`${top}/out/f`, `${top}/sub/f`)
    await fs.rename(`${top}/sub`, `${top}/in/sub`)
  },
}
const WAYS_OUT: Readonly<Record<string, Act>> = {
  stays: async () => {},
  'is removed': (fs, top) => fs.unlink(`${top}/in/sub/f`),
  'is replaced': (fs, top) => fs.writeFile(`${top}/other`, 'other').then(() => fs.rename(`${top}/other`, `${top}/in/sub/f`)),
  'is moved out': (fs, top) => fs.rename(`${top}/in/sub/f`, `${top}/moved`),
  'is moved out and removed': (fs, top) =>
    fs.rename(`${top}/in/sub`, `${top}/moved`).then(() => fs.rm(`${top}/moved`, { recursive: true })),
}
const CHANGES: Readonly<Record<string, Act>> = {
  overwrite: (fs, top) => fs.writeFile(`${top}/out/f`, 'AFTER', { flag: 'r+' }),
  truncate: (fs, top) => fs.truncate(`${top}/out/f`, 2),
  attributes: (fs, top) => fs.chmod(`${top}/out/f`, 0o600).then(() => fs.setxattr(`${top}/out/f`, 'user.a', 'b')),
  unlink: (fs, top) => fs.unlink(`${top}/out/f`),
}

test.each(Object.entries(WAYS_IN))(
  'a file that came by %s stays as it was, whatever happens to its names and contents',
  async (_, comeIn) => {
    const { mds, fs } = await start()
    const expected = new Map<string, object>()
    for (const [left, leave] of Object.entries(WAYS_OUT)) {
      for (const [changed, change] of Object.entries(CHANGES)) {
        const top = `/${left}, ${changed}`
        for (const dir of ['in/sub', 'out']) await fs.mkdir(`${top}/${dir}`, { recursive: true })
        await fs.writeFile(`${top}/out/f`, 'before')
        await comeIn(fs, top)
        expected.set(`${top}/in/.snap/s/sub/f`, await describeFile(fs, `${top}/in/sub/f`))
        await fs.mkdir(`${top}/in/.snap/s`)
        await fs.mkdir(`${top}/out/.snap/later`)
        await leave(fs, top)
        await change(fs, top)
        await fs.rmdir(`${top}/out/.snap/later`)
      }
    }
    await trimmed(mds)
    await mds.restart()
    await mds.findings()
    await using reader = await mountAnew(mds)
    for (const [path, file] of expected) expect(await describeFile(reader, path), path).toEqual(file)
  },
)

describe('a writer of a file with several names', () => {
  async function linked(): Promise<{ mds: MdsHarness; fs: FileSystem }> {
    const { mds, fs } = await start()
    for (const dir of ['/store', '/project', '/unrelated']) await fs.mkdir(dir)
    await fs.writeFile('/store/f', '')
    await fs.link('/store/f', '/project/f')
    return { mds, fs }
  }
  test('that is open under another name is split at the snapshot', async () => {
    const { mds, fs } = await linked()
    await using other = await mountAnew(mds)
    await using handle = await other.open('/store/f', 'r+')
    await handle.write('before', 0)
    await fs.mkdir('/project/.snap/s')
    await handle.write('after, and longer', 0)
    await handle.sync()
    expect(await fs.readFile('/project/.snap/s/f', 'utf8')).toBe('before')
  })
  test('that does not respond holds up no snapshot of an unrelated directory', async () => {
    const { mds, fs } = await linked()
    const writer = await new Client(mds, 'client.deaf').open()
    const { target } = await writer.do({ op: MdsOp.open, ino: ROOT_INO, path: 'store/f', flags: 2 })
    const holds = (): number => (writer.caps.get(target?.ino ?? 0)?.caps ?? 0) & Cap.fileWr
    await mds.until(() => holds() !== 0)
    writer.deaf = true
    await fs.mkdir('/unrelated/.snap/s')
    expect(holds()).toBe(Cap.fileWr)
  })
})

test('the removal of two snapshots leaves a third, when a snapshot of another directory lies between them', async () => {
  const { mds, fs } = await start()
  for (const dir of ['/d', '/other']) await fs.mkdir(dir)
  await fs.writeFile('/d/f', 'first')
  for (const snapshot of ['/d/.snap/kept', '/other/.snap/between', '/d/.snap/a']) await fs.mkdir(snapshot)
  await fs.unlink('/d/f')
  await fs.rmdir('/d/.snap/a')
  await trimmed(mds)
  await fs.writeFile('/d/f', 'second')
  await fs.mkdir('/d/.snap/b')
  await fs.unlink('/d/f')
  await fs.rmdir('/d/.snap/b')
  await trimmed(mds)
  expect(await fs.readFile('/d/.snap/kept/f', 'utf8')).toBe('first')
})

test('a name is listed although it changes between two pages, and another name lies between its keys', async () => {
  const { mds, fs } = await start()
  const names = [...Array.from({ length: PAGE_MAX - 1 }, (_, i) => String(i)), 'a_b', 'a', 'z']
  await fs.mkdir('/d')
  await Promise.all(names.map((name) => fs.writeFile(`/d/${name}`, '')))
  await fs.mkdir('/d/.snap/s')
  const { ino, dev: snapid } = await fs.stat('/d/.snap/s')
  // A page has its exact size only when the journal has been written back.
  await mds.findings()
  const client = await new Client(mds, 'client.lister').open()
  const first = await client.do({ op: MdsOp.readdir, ino, snapid })
  expect(first.entries.at(-1)?.name).toBe('a_b')
  await fs.unlink('/d/a')
  const second = await client.do({ op: MdsOp.readdir, ino, snapid, after: first.nextAfter, frag: first.nextFrag })
  expect([...first.entries, ...second.entries].map(({ name }) => name).sort()).toEqual(names.sort())
})

test('a directory has the permissions that it had', async () => {
  const { mds, fs } = await start()
  await fs.mkdir('/d/open', { recursive: true })
  await fs.writeFile('/d/open/f', 'readable')
  await fs.mkdir('/d/.snap/s')
  await fs.chmod('/d/open', 0o700)
  await using user = await mountAnew(mds, { uid: 1000, gid: 1000 })
  expect(await user.readdir('/d/.snap/s/open')).toEqual(['f'])
})

test("a key for the snapshot's directory reads the directories that have left it, and no others", async () => {
  const { mds, fs } = await start()
  const dirs = ['moved/below', 'removed/below']
  for (const dir of [...dirs.map((dir) => `/d/${dir}`), '/secret']) {
    await fs.mkdir(dir, { recursive: true })
    await fs.writeFile(`${dir}/f`, 'text')
  }
  await fs.mkdir('/d/.snap/s')
  await fs.rename('/d/moved', '/moved')
  await fs.rm('/d/removed', { recursive: true })
  const client = await new Client(mds, 'client.nosy', 'allow rw path=/d').open()
  const [{ ino }, { dev: snapid }] = [await fs.stat('/secret'), await fs.stat('/d/.snap/s')]
  expect((await client.ask({ op: MdsOp.readdir, ino, snapid })).result).toBe(-13)
  mds.caps = 'allow rw path=/d'
  await using user = await mountAnew(mds, { root: '/d' })
  for (const dir of dirs) expect(await user.readdir(`/.snap/s/${dir}`)).toEqual(['f'])
})

test('a damaged old version neither stops the trimming of a snapshot nor is deleted by it', async () => {
  const { mds, fs } = await start()
  await fs.mkdir('/d/gone', { recursive: true })
  await fs.writeFile('/d/f', 'kept')
  await fs.link('/d/f', '/d/gone/g')
  for (const name of ['older', 'newer']) await fs.mkdir(`/d/.snap/${name}`)
  await fs.rm('/d/gone', { recursive: true })
  await fs.unlink('/d/f')
  await mds.findings()
  const meta = await mds.memory.openPool('meta')
  const records = (await meta.omapGet('mds_snapindex')).entries.filter(([key]) => /^[di]/.test(key))
  await meta.omapSet(
    'mds_snapindex',
    records.map(([key, value]) => [key, value.map((byte, i) => (i === 8 ? byte ^ 1 : byte))]),
  )
  await fs.rmdir('/d/.snap/newer')
  await trimmed(mds)
  await mds.findings()
  expect((await meta.omapGet('mds_snapindex')).entries.map(([key]) => key)).toEqual(expect.arrayContaining(records.map(([key]) => key)))
  await meta.omapSet('mds_snapindex', records)
  expect(await fs.readFile('/d/.snap/older/gone/g', 'utf8')).toBe('kept')
})
