// Every call that takes a path, with every short path made of dots, links, missing names and trailing slashes, on node:fs and on our FileSystem.
// The result or error code must be the same, and so must the tree afterwards.
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import * as nodeFs from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { MountHarness } from '../../../support/mount-harness.ts'
import { PendingCalls } from '../../../support/pending-calls.ts'

type Fs = typeof nodeFs
/** `cwd` is the directory that the path starts in. */
type Call = (fs: Fs, path: string, cwd: string) => Promise<unknown>

const sorted = (names: string[]): string[] => names.sort()
const calls: Record<string, Call> = {
  stat: async (fs, path) => (await fs.stat(path)).isDirectory(),
  lstat: async (fs, path) => (await fs.lstat(path)).mode >> 12,
  access: (fs, path) => fs.access(path),
  realpath: (fs, path) => fs.realpath(path),
  readlink: (fs, path) => fs.readlink(path),
  readFile: (fs, path) => fs.readFile(path, 'utf8'),
  readdir: (fs, path) => fs.readdir(path).then(sorted),
  writeFile: (fs, path) => fs.writeFile(path, 'new'),
  'writeFile wx': (fs, path) => fs.writeFile(path, 'new', { flag: 'wx' }),
  truncate: (fs, path) => fs.truncate(path, 1),
  mkdir: (fs, path) => fs.mkdir(path),
  'mkdir recursive': async (fs, path) => (await fs.mkdir(path, { recursive: true })) !== undefined,
  rmdir: (fs, path) => fs.rmdir(path),
  unlink: (fs, path) => fs.unlink(path),
  rm: (fs, path) => fs.rm(path, { force: true }),
  // A path that leads through the tree which it removes has no defined result.
  'rm recursive': async (fs, path) => /\.\.(?!\/sub\/?$)/.test(path) || fs.rm(path, { recursive: true }),
  'rename from': (fs, path, cwd) => fs.rename(path, `${cwd}/moved`),
  'rename a file to': (fs, path, cwd) => fs.rename(`${cwd}/file`, path),
  'rename a directory to': (fs, path, cwd) => fs.rename(`${cwd}/dir/sub`, path),
  'link from': (fs, path, cwd) => fs.link(path, `${cwd}/linked`),
  'link to': (fs, path, cwd) => fs.link(`${cwd}/file`, path),
  symlink: (fs, path) => fs.symlink('file', path),
  'copyFile to': (fs, path, cwd) => fs.copyFile(`${cwd}/dir/file`, path),
}

const NAMES = ['.', '..', 'dir', 'file', 'missing', 'to-sub', 'to-file', 'dangling']
const longer = (paths: string[]): string[] => paths.flatMap((path) => NAMES.map((name) => `${path}/${name}`))
const THROUGH_DOTS = ['missing/../new/deep', 'missing/./new', 'to-sub/../sub', 'to-sub/../file', 'file/../dir', 'dangling/../dir']
const paths = [...NAMES, ...longer(NAMES), ...longer(NAMES.map((name) => `${name}/..`)), ...THROUGH_DOTS].flatMap((path) => [
  path,
  `${path}/`,
])

/** Deep enough that no path above leaves `top`. */
const CWD = 'a/b/c'
async function plant(fs: Fs, top: string): Promise<void> {
  const cwd = `${top}/${CWD}`
  await fs.mkdir(`${cwd}/dir/sub`, { recursive: true })
  await Promise.all([
    ...['file', 'dir/file', 'dir/sub/file'].map((name) => fs.writeFile(`${cwd}/${name}`, name)),
    ...Object.entries({ 'to-sub': 'dir/sub', 'to-file': 'file', dangling: 'nowhere' }).map(([name, to]) =>
      fs.symlink(to, `${cwd}/${name}`),
    ),
  ])
}
async function treeOf(fs: Fs, path: string): Promise<string> {
  const stats = await fs.lstat(path)
  if (!stats.isDirectory()) return `${stats.isSymbolicLink() ? 'link ' : ''}${stats.size}`
  const entries = sorted(await fs.readdir(path)).map(async (name) => `${name}: ${await treeOf(fs, `${path}/${name}`)}`)
  return `{${(await Promise.all(entries)).join(', ')}}`
}

/** Plants a new tree only after a call has changed the last one. */
async function outcomes(fs: Fs, home: string, call: Call): Promise<Record<string, string>> {
  const all: Record<string, string> = {}
  let top: string | undefined
  let planted: string | undefined
  for (const path of paths) {
    if (top === undefined) {
      top = await fs.mkdtemp(`${home}/`)
      await plant(fs, top)
      planted ??= await treeOf(fs, top)
    }
    const result = await call(fs, `${top}/${CWD}/${path}`, `${top}/${CWD}`).then(JSON.stringify, (error) => error.code)
    const tree = await treeOf(fs, top)
    all[path] = `${result} ${tree === planted ? 'unchanged' : tree}`.replace(top, '')
    if (tree !== planted) top = undefined
  }
  return all
}

let mounted: MountHarness
let ours: Fs
let home: string
beforeAll(async () => {
  home = realpathSync(mkdtempSync(join(tmpdir(), 'sepiola-paths-')))
  mounted = await MountHarness.create()
  ours = (await mounted.mount()) as unknown as Fs
  await ours.mkdir('/home')
})
afterAll(async () => {
  rmSync(home, { recursive: true })
  await mounted.end()
})

test.skipIf(process.platform !== 'linux').for(Object.entries(calls))(
  '%s treats dots, links and slashes as node:fs does',
  async ([, call], context) => {
    const pending = new PendingCalls(context)
    const [actual, expected] = await Promise.all([
      pending.run('Sepiola', ours, (fs) => outcomes(fs, '/home', call)),
      pending.run("Node's fs", nodeFs, (fs) => outcomes(fs, home, call)),
    ])
    const different = paths.filter((path) => actual[path] !== expected[path])
    expect(different.map((path) => `${path}: ${actual[path]}; node:fs: ${expected[path]}`)).toEqual([])
  },
)
