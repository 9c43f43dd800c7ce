// Differential testing of the file system. A step runs with node:fs/promises in a temporary directory and on a mounted file system, and the
// outcomes must be equal.
import nodeFs from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, type TestContext } from 'vitest'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { MdsHarness } from './mds-harness.ts'
import { PendingCalls } from './pending-calls.ts'

export type Fs = typeof nodeFs
/** `at` returns the full path of a name in the scratch directory. */
export type Step = (fs: Fs, at: (name: string) => string) => Promise<unknown>

export const sorted = (names: readonly unknown[]): unknown[] => [...names].sort()
export const any = (value: unknown): never => value as never
export const stat = (s: Awaited<ReturnType<Fs['stat']>>): unknown => ({
  size: s.isDirectory() ? 'directory' : s.size,
  mode: s.mode,
  nlink: s.isDirectory() ? 'directory' : s.nlink,
  kind: [s.isFile(), s.isDirectory(), s.isSymbolicLink(), s.isFIFO(), s.isSocket(), s.isBlockDevice(), s.isCharacterDevice()],
})
export const times = (s: Awaited<ReturnType<Fs['stat']>>): unknown => [s.atimeMs, s.mtimeMs, s.atime.toISOString(), s.mtime.toISOString()]
export const dirents = (
  list: { name: string; parentPath: string; isFile(): boolean; isDirectory(): boolean; isSymbolicLink(): boolean }[],
): unknown => list.map((d) => `${d.parentPath}/${d.name} ${d.isFile()} ${d.isDirectory()} ${d.isSymbolicLink()}`).sort()

async function prepare(fs: Fs, at: (name: string) => string): Promise<void> {
  await fs.mkdir(at('dir'))
  await fs.mkdir(at('dir/sub'))
  await fs.mkdir(at('empty'))
  await fs.writeFile(at('file'), 'hello world')
  await fs.writeFile(at('dir/inner'), 'inner')
  await fs.writeFile(at('dir/sub/deep'), 'deep')
  await fs.symlink('file', at('link'))
  await fs.symlink('dir', at('dirlink'))
  await fs.symlink('nowhere', at('dangling'))
  await fs.symlink('loop2', at('loop1'))
  await fs.symlink('loop1', at('loop2'))
  await fs.symlink('../file', at('dir/up'))
}

interface Outcome {
  value?: unknown
  error?: Record<string, unknown>
}
async function outcome(run: () => Promise<unknown>, scratch: string): Promise<Outcome> {
  const strip = (text: unknown): unknown =>
    typeof text === 'string' ? text.replaceAll(scratch, '<scratch>').replace(/tmp-\w{6}/, 'tmp-<random>') : text
  try {
    return { value: await run() }
  } catch (thrown) {
    const error = thrown as NodeJS.ErrnoException & { dest?: string; info?: Record<string, unknown> }
    const { name, code, errno, syscall, cause } = error
    const info = error.info && Object.fromEntries(Object.entries(error.info).map(([k, v]) => [k, strip(v)]))
    const text = { message: strip(error.message), text: strip(String(error)), path: strip(error.path), dest: strip(error.dest) }
    const classes = [Error, TypeError, RangeError].map((type) => error instanceof type)
    return { error: { name, code, errno, syscall, cause, info, ...text, classes, keys: Object.keys(error).sort() } }
  }
}

/**
 * Returns a function that compares a step in a fresh scratch directory with some files. Call it once per test file: it mounts before all
 * tests and unmounts after them.
 */
export function compareWithNode(): (context: TestContext, run: Step) => Promise<void> {
  let ours: FileSystem
  let base: string
  let n = 0
  beforeAll(async () => {
    ours = await FileSystem.mountOn((await MdsHarness.create()).port())
    base = await nodeFs.mkdtemp(join(tmpdir(), 'fs-differential-'))
    await ours.mkdir(base, { recursive: true })
  })
  afterAll(async () => {
    await ours?.unmount()
    await nodeFs.rm(base, { recursive: true, force: true })
  })
  return async (context, run) => {
    const pending = new PendingCalls(context)
    const scratch = join(base, String(n++))
    const at = (name: string): string => `${scratch}/${name}`
    const side = async (fs: Fs): Promise<Outcome> => {
      await fs.mkdir(scratch)
      await prepare(fs, at)
      return outcome(() => run(fs, at), scratch)
    }
    const expected = await pending.run("Node's fs", nodeFs, side)
    expect(await pending.run('Sepiola', ours as unknown as Fs, side)).toEqual(expected)
  }
}
