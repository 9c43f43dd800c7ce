// Programs that exit in various ways without closing their files, locks, image and watch. The next program must proceed immediately: every
// timeout here is shorter than those for clients that may reconnect (30 and 60 s).
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { FileSystem } from '../../src/cephfs/mod.ts'
import { type IoCtx, Rados } from '../../src/librados/mod.ts'
import { Image, RBD } from '../../src/rbd/mod.ts'
import { root, UpCluster } from '../support/program.ts'

const HELD_UP_MS = 25_000

let cluster: UpCluster
let rados: Rados
let fs: FileSystem
let io: IoCtx
const waits: string[] = []
beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--size', '1', '--rgw', '0'])
  rados = await Rados.connect({ dir: cluster.dir, onWait: (what) => waits.push(what) })
  fs = await FileSystem.mount(rados)
  await rados.createPool('rbd', { pgNum: 4 })
  io = await rados.openPool('rbd')
  await RBD.create(io, 'disk', 8 << 20)
  await io.writeFull('watched', new Uint8Array(1))
})
afterAll(async () => {
  await fs?.unmount()
  await rados?.close()
  await cluster?.stop()
})

/** Takes a file with its lock, an image's lock and a watch, and says so. */
const program = (end: string): string => `
  const load = (name) => import(${JSON.stringify(join(root, 'dist'))} + '/' + name + '.js')
  const [{ Rados }, { FileSystem }, { Image }] = await Promise.all(['librados', 'cephfs', 'rbd'].map(load))
  const rados = await Rados.connect({ dir: ${JSON.stringify(cluster.dir)} })
  const fs = await FileSystem.mount(rados)
  const handle = await fs.open('/held', 'w')
  await handle.lock('exclusive')
  await handle.write('written')
  const io = await rados.openPool('rbd')
  const image = await Image.open(io, 'disk')
  await image.write(0, new Uint8Array(4096).fill(7))
  await io.watch('watched', { onNotify: () => '' })
  process.stdin.on('data', () => { ${end} })
  process.stdout.write('holds')
`
async function holder(end: string): Promise<ChildProcess> {
  const child = spawn(process.execPath, ['--input-type=module', '-e', program(end)], { stdio: ['pipe', 'pipe', 'ignore'] })
  await once(child.stdout as NonNullable<ChildProcess['stdout']>, 'data')
  return child
}
async function takeAll(): Promise<void> {
  const signal = AbortSignal.timeout(HELD_UP_MS)
  const handle = await fs.open('/held', 'r+')
  await handle.lock('exclusive', { signal })
  expect(await handle.readFile({ encoding: 'utf8', signal })).toBe('written')
  await handle.close()
  const image = await Image.open(io, 'disk')
  await image.write(4096, new Uint8Array(4096).fill(8))
  expect((await image.read(0, 1))[0]).toBe(7)
  await image.close()
  expect((await io.notify('watched', new Uint8Array(), { timeoutMs: HELD_UP_MS })).timeouts).toEqual([])
}

test.each([
  ['by itself', 'process.exit(0)'],
  ['by an error', 'throw new Error("not caught")'],
  ['by a signal', 'process.kill(process.pid, "SIGKILL")'],
])('a program that ends %s blocks no other program', async (_how, end) => {
  const child = await holder(end)
  child.stdin?.write('.')
  await once(child, 'exit')
  await takeAll()
})

test('a paused program keeps what it holds, and a waiting program is notified', async () => {
  const child = await holder('')
  const exit = once(child, 'exit')
  try {
    child.kill('SIGSTOP')
    const taken = takeAll()
    await expect
      .poll(() => waits.join('\n'), { timeout: HELD_UP_MS })
      .toContain(`the lock on /held that client.admin (pid ${child.pid} on `)
    child.kill('SIGKILL')
    await exit
    await taken
  } finally {
    child.kill('SIGKILL')
  }
})
