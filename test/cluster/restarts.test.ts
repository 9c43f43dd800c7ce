// Programs that wait for a cluster during its restart. They have no open connection meanwhile, so Node would exit silently unless the
// client keeps it running.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { root, UpCluster } from '../support/program.ts'

let cluster: UpCluster
beforeAll(async () => {
  cluster = await UpCluster.start(['--mons', '1', '--osds', '1', '--size', '1', '--rgw', '0'])
  await cluster.ok('osd', 'pool', 'create', 'rbd', '4')
  await cluster.ok('rbd', 'create', 'disk', '--size', '8M')
})
afterAll(() => cluster?.stop())

const load = `
  const load = (name) => import(${JSON.stringify(join(root, 'dist'))} + '/' + name + '.js')
  const [{ Cluster }, { Rados }, { FileSystem }, { Image }] = await Promise.all(['cluster', 'librados', 'cephfs', 'rbd'].map(load))
`
const start = (text: string): ChildProcess =>
  spawn(process.execPath, ['--input-type=module', '-e', `${load}${text}`], { stdio: ['pipe', 'pipe', 'inherit'] })

test('what a program waits for is done when the cluster is back', async () => {
  const child = start(`
    const rados = await Rados.connect({ dir: ${JSON.stringify(cluster.dir)} })
    const io = await rados.openPool('rbd')
    const fs = await FileSystem.mount(rados)
    const image = await Image.open(io, 'disk')
    process.stdout.write('ready')
    process.stdin.once('data', async () => {
      process.stdin.destroy()
      // Each alone keeps the program alive: one after another.
      await io.writeFull('a', new Uint8Array(3))
      await fs.writeFile('/a', 'written')
      await image.write(0, new Uint8Array(512))
      await rados.createPool('made', { pgNum: 1 })
      // A watcher waits too.
      const heard = Promise.withResolvers()
      const watch = await io.watch('a', { onNotify: () => heard.resolve() })
      process.stdout.write('watches')
      await heard.promise
      await watch.close()
      process.stdout.write('done')
      await fs.unmount()
      await image.close()
      await rados.close()
    })
  `)
  const exit = once(child, 'exit')
  const said: string[] = []
  child.stdout?.on('data', (text) => said.push(String(text)))
  await expect.poll(() => said.join(), { timeout: 60_000 }).toBe('ready')
  await cluster.ok('down')
  child.stdin?.write('.')
  await cluster.upAgain()
  await expect.poll(() => said.join(), { timeout: 60_000 }).toContain('watches')
  await cluster.ok('down')
  await cluster.upAgain()
  await expect.poll(() => cluster.ok('rados', '-p', 'rbd', 'listwatchers', 'a'), { timeout: 60_000 }).not.toBe('')
  await cluster.ok('rados', '-p', 'rbd', 'notify', 'a', 'x')
  expect(await exit).toEqual([0, null])
  expect(said.join('')).toBe('readywatchesdone')
  expect(await cluster.ok('fs', 'cat', '/a')).toBe('written')
})

test('a program that has stopped its own cluster ends, whatever it still waited for there', async () => {
  const child = start(`
    const cluster = await Cluster.start({ osds: 1, mds: 1 })
    const rados = await cluster.connect()
    await rados.createPool('data', { pgNum: 1 })
    const io = await rados.openPool('data')
    const fs = await FileSystem.mount(rados)
    await io.watch('.', { onNotify: () => '' }).catch(() => {})
    const another = await Rados.connect({ dir: cluster.dir })
    await (await another.openPool('data')).writeFull('seen', new Uint8Array(1))
    await (await another.openPool('data')).watch('seen', { onNotify: () => '' })
    await cluster.pause('osd.0')
    void io.writeFull('a', new Uint8Array(3))
    void fs.writeFile('/a', 'x')
    await cluster.resume('osd.0')
    await cluster.kill('osd.0')
    void io.writeFull('b', new Uint8Array(3))
    await cluster.stop()
    process.stdout.write('stopped')
  `)
  expect(await once(child, 'exit')).toEqual([0, null])
})
