// A program that uses only node:fs, on a cluster's file system. It requires a Node with node:vfs, and prints "done".
import assert from 'node:assert/strict'
import fs from 'node:fs'
import fsp, { open } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import git from 'isomorphic-git'
import type * as cephfs from '../../../src/cephfs/mod.ts'
import { Cluster } from '../../support/shipped.ts'

const { mountVfs, FileSystem }: typeof cephfs = await import(new URL('../../../dist/cephfs.js', import.meta.url).href)
const before = { ...fsp }
const cluster = await Cluster.start({ osds: 1, mds: 1, rgw: 0 })
const rados = await cluster.connect()
const mount = await mountVfs(rados)
const other = await FileSystem.mount(rados)
const disk = await fsp.mkdtemp(join(tmpdir(), 'sepiola-vfs-'))
process.once('exit', () => fs.rmSync(disk, { recursive: true }))

/** What each call answers below a folder, with the folder's name taken out. */
async function tour(root: string): Promise<unknown> {
  const at = (path: string): string => join(root, path)
  const said: unknown[] = []
  const note = async (call: Promise<unknown>): Promise<unknown> =>
    said.push(await call.catch(({ code, path, dest, message }) => ({ code, path, dest, message })))
  const names = (entries: fs.Dirent[]): string[] => entries.map((entry) => `${entry.parentPath} ${entry.name} ${entry.isFile()}`).sort()
  await note(fsp.mkdir(at('a/b'), { recursive: true }))
  await note(fsp.writeFile(at('a/b/one'), 'one'))
  await note(before.appendFile(at('a/b/one'), ', two'))
  await note(open(at('a/b/one'), 'wx'))
  await note(open(at('none')))
  await note(fsp.rename(at('none'), at('a/none')))
  await note(fsp.rm(at('a')))
  await note(fsp.chmod(at('a/b/one'), 0o600))
  await note(before.utimes(at('a/b/one'), 5, 6))
  await note(fsp.stat(at('a/b/one')).then(({ mode, size, mtimeMs }) => [mode, size, mtimeMs]))
  await note(fsp.symlink(at('a/b'), at('link')))
  await note(fsp.readlink(at('link')))
  await note(fsp.realpath(at('link/one'), 'buffer').then(String))
  await note(fsp.cp(at('a'), at('copy'), { recursive: true }))
  await note(fsp.readdir(at('copy'), { withFileTypes: true, recursive: true }).then(names))
  await note(fsp.opendir(at('a/b')).then(async (dir) => [dir.path, names(await Array.fromAsync(dir))]))
  await note(Array.fromAsync(fsp.glob('{a,copy}/**/o*', { cwd: root })).then((found) => found.sort()))
  await note(fsp.mkdtemp(at('tmp-')).then((path) => path.slice(0, -6)))
  await note(pipeline(fs.createReadStream(at('a/b/one'), { start: 5 }), fs.createWriteStream(at('streamed'))))
  await note(promisify(fs.readFile)(at('streamed'), 'utf8'))
  await note(buffer(fs.createReadStream(at('none'))))
  await using handle = await open(at('streamed'), 'r+')
  await note(handle.write('T', 0))
  await note(handle.sync())
  await note(fsp.readFile(handle, 'utf8'))
  return JSON.parse(JSON.stringify(said).replaceAll(root, 'ROOT'))
}
assert.deepEqual(await tour(mount.mountPoint), await tour(disk))
assert.equal(await other.readFile('/link/one', 'utf8'), 'one, two')

const at = (path: string): string => join(mount.mountPoint, path)
await fsp.cp(join(disk, 'a'), at('in'), { recursive: true })
await fsp.cp(at('in'), join(disk, 'out'), { recursive: true })
assert.equal(fs.readFileSync(join(disk, 'out/b/one'), 'utf8'), 'one, two')
await assert.rejects(fsp.rename(join(disk, 'out'), at('moved')), { code: 'EXDEV' })

await promisify<string, string, object>(fs.cp)(at('in'), at('again'), { recursive: true })
assert.equal(await other.readFile('/again/b/one', 'utf8'), 'one, two')

// Real files still work.
await pipeline(['a', 'b', 'cd'], fs.createWriteStream(join(disk, 'pieces')))
const fd = fs.openSync(join(disk, 'pieces'), 'r')
const { bytesRead, buffers } = await promisify(fs.readv)(fd, [Buffer.from('.'), Buffer.from('...')], 1)
assert.deepEqual([bytesRead, ...buffers.map(String)], [3, 'b', 'cd.'])

const repository = { fs, dir: at('in') }
await git.init(repository)
await git.add({ ...repository, filepath: '.' })
await git.commit({ ...repository, message: 'first', author: { name: 'a' } })
assert.equal((await git.log({ fs: other, dir: '/in' }))[0]?.commit.message, 'first\n')

const refusal = { code: 'ENOTSUP', message: /use fs\.promises/ }
for (const call of [fs.existsSync, fs.statSync, fs.readFileSync, fs.readdirSync, fs.mkdirSync, fs.unlinkSync, fs.watch])
  assert.throws(() => (call as (path: string) => unknown)(at('streamed')), refusal)
await assert.rejects(promisify(fs.open)(at('streamed'), 'r'), refusal)
const handle = await open(at('streamed'))
assert.throws(() => fs.fstatSync(handle.fd), { code: 'EBADF' })

await mount.unmount()
assert.deepEqual({ ...fsp }, before)
await assert.rejects(fsp.stat(at('streamed')))
await other.unmount()
await rados.close()
await cluster.stop()
console.log('done')
