// FileSystem has every member of node:fs/promises. The lists come from the running Node, so a new version reveals missing members.
import { createReadStream, createWriteStream } from 'node:fs'
import nodeFs from 'node:fs/promises'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { FileSystem } from '../../../../src/cephfs/mod.ts'
import { MountHarness } from '../../../support/mount-harness.ts'

let cluster: MountHarness
let fs: FileSystem
beforeAll(async () => {
  cluster = await MountHarness.create()
  fs = await cluster.mount()
  await fs.writeFile('/f', 'text')
})
afterAll(() => cluster.end())

/** Names of an object and of its classes, without those of EventEmitter, of symbols of Node's own, and of what is marked as private. */
function namesOf(object: object): string[] {
  const names = new Set<string>()
  for (let at = object; at !== Object.prototype && at.constructor.name !== 'EventEmitter'; at = Object.getPrototypeOf(at)) {
    for (const key of Reflect.ownKeys(at)) if (typeof key === 'string' || key.description?.startsWith('Symbol.')) names.add(String(key))
  }
  return [...names].filter((name) => !name.startsWith('_')).sort()
}
const missing = (node: object, ours: object): string[] => namesOf(node).filter((name) => !namesOf(ours).includes(name))

test('each function and constant', () => {
  const node = nodeFs as unknown as Record<string, unknown>
  const ours = fs as unknown as Record<string, unknown>
  expect(Object.keys(node).filter((name) => typeof ours[name] !== typeof node[name])).toEqual([])
  expect({ ...fs.constants }).toEqual({ ...nodeFs.constants })
})

test('each property of what the functions give', async () => {
  const open = async (from: typeof nodeFs, directory: string, file: string): Promise<Record<string, object>> => {
    await using handle = await from.open(file)
    await using dir = await from.opendir(directory)
    return {
      handle,
      dir,
      entry: (await from.readdir(directory, { withFileTypes: true }))[0] as object,
      stats: await from.stat(file),
      bigint: await from.stat(file, { bigint: true }),
      statfs: await from.statfs(file),
      reading: from === nodeFs ? createReadStream(file) : fs.createReadStream(file),
      writing: from === nodeFs ? createWriteStream('/dev/null') : fs.createWriteStream('/written'),
      lines: handle.readLines(),
    }
  }
  const node = await open(nodeFs, import.meta.dirname, import.meta.filename)
  const ours = await open(fs as unknown as typeof nodeFs, '/', '/f')
  const lacks = Object.fromEntries(Object.keys(node).map((name) => [name, missing(node[name] as object, ours[name] as object)]))
  // Those of Node 24 that are its own and private, or do nothing and are gone, since.
  const old = ['processReadResult', 'readSyncRecursive', 'open']
  expect(Object.fromEntries(Object.entries(lacks).map(([name, all]) => [name, all.filter((one) => !old.includes(one))]))).toEqual({
    // An id for async_hooks: there is no resource of the operating system behind the handle.
    handle: ['getAsyncId'],
    // A call that queries the cluster cannot be synchronous.
    dir: ['readSync'],
    ...{ entry: [], stats: [], bigint: [], statfs: [], reading: [], writing: [], lines: [] },
  })
})

test('it has the type of node:fs/promises', async () => {
  const typed: typeof nodeFs = fs
  const { bytesRead }: { bytesRead: number } = await (await typed.open('/f')).read(Buffer.alloc(9))
  expect(bytesRead).toBe(4)
})

test('a function can be replaced, spied on, taken off, spread and wrapped', async () => {
  const spy = vi.spyOn(fs, 'readFile').mockResolvedValueOnce('stub')
  expect(await fs.readFile('/x')).toBe('stub')
  expect(await fs.readFile('/f', 'utf8')).toBe('text')
  expect(spy).toHaveBeenCalledTimes(2)
  spy.mockRestore()
  const { stat, readFile } = fs
  expect((await stat('/f')).size).toBe(4)
  const mine = { ...fs, readFile: async () => 'mine' }
  expect([await mine.readFile(), (await mine.stat('/f')).size, mine.constants.O_RDWR]).toEqual(['mine', 4, 2])
  const called: string[] = []
  const proxy = new Proxy(fs, {
    get: (target, name) => {
      called.push(String(name))
      return Reflect.get(target, name, target)
    },
  })
  expect(await proxy.readFile('/f', 'utf8')).toBe('text')
  expect(called).toEqual(['readFile'])
  expect(readFile.name).toBe('readFile')
})

test('what replaces a function is not what others use', async () => {
  const broken = vi.fn().mockRejectedValue(new Error('replaced'))
  const replaced = ['open', 'stat', 'lstat', 'unlink', 'rmdir', 'readdir', 'mkdir', 'opendir', 'copyFile'] as const
  for (const name of replaced) vi.spyOn(fs, name).mockImplementation(broken)
  try {
    expect(await fs.readFile('/f', 'utf8')).toBe('text')
    await fs.cp('/f', '/dir/copy')
    await fs.rm('/dir', { recursive: true })
    expect(broken).not.toHaveBeenCalled()
  } finally {
    vi.restoreAllMocks()
  }
})
