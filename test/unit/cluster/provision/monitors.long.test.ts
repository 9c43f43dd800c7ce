// Adding and removing monitors in a cluster's data directory. test/sim/runs/membership tests this under faults.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { addServer, Cluster } from '../../../../cluster/mod.ts'
import { errno } from '../../../../src/base/mod.ts'
import type { Rados } from '../../../../src/librados/mod.ts'
import { formatKeyring, MON_KEY } from '../../../../src/msg/mod.ts'
import { unusedPort } from '../../../support/ports.ts'
import { runCommandInside } from '../../../support/run-command.ts'
import { until } from '../../mon/support.ts'

let dir = ''
let cluster: Cluster
let rados: Rados
async function start(mons?: number): Promise<void> {
  dir ||= mkdtempSync(join(tmpdir(), 'sepiola-monitors-'))
  cluster = await Cluster.start({ dir, mons, osds: 1, rgw: 0, onWarning: (text) => expect.fail(text) })
  rados = await cluster.connect()
}
async function stop(): Promise<void> {
  await rados.close()
  await cluster.stop()
}
afterEach(async () => {
  await stop()
  rmSync(dir, { recursive: true, force: true })
  dir = ''
})

const said = async (prefix: string, args: object = {}): Promise<[rc: number, outs: string]> => {
  const { rc, outs } = await rados.monCommand({ prefix, ...args })
  return [rc, outs]
}
const ended = (name: string): Promise<string> =>
  until(`the end of ${name}`, () => cluster.daemons().find((one) => one.name === name)?.ended)
const ids = (): string[] => cluster.layout.mons.map(({ id }) => id)

test('one monitor becomes three, the first is removed, and a client that knew only the first keeps working', {
  timeout: 60_000,
}, async () => {
  await start(1)
  expect(await said('mon add', { name: 'b', addr: '127.0.0.1:1' })).toEqual([-errno.EBUSY, expect.stringContaining('cluster add-mon')])
  expect(await said('mon rm', { name: 'a' })).toEqual([-errno.EINVAL, expect.stringContaining('the last monitor')])
  expect([await cluster.addServer('mon'), await cluster.addServer('mon')]).toEqual(['mon.b', 'mon.c'])
  expect(await said('mon remove', { name: 'a' })).toEqual([0, 'mon.a has been removed, there are 2 monitors'])
  expect(await ended('mon.a')).toContain('has been removed')
  await expect(cluster.start('mon.a')).rejects.toThrow('has been removed')
  await rados.createPool('later', { pgNum: 1, size: 1 })
  await (await rados.openPool('later')).writeFull('o', Uint8Array.of(1))
  await stop()
  await start(3)
  expect(ids()).toEqual(['b', 'c', 'a'])
  expect((await cluster.status()).quorum_names).toEqual(['b', 'c', 'a'])
})

test('changes that would cost the quorum are refused, and a directory starts without most of its old monitors', {
  timeout: 60_000,
}, async () => {
  await start(3)
  await cluster.kill('mon.c')
  await until('a quorum of two', async () => (await cluster.status()).quorum_names.length === 2)
  const refused = [-errno.EBUSY, expect.stringContaining('start or remove mon.c first')]
  expect(await said('mon add', { name: 'd', addr: '127.0.0.1:1' })).toEqual(refused)
  expect(await said('mon rm', { name: 'b' })).toEqual(refused)
  expect(await said('mon ok-to-rm', { id: 'b' })).toEqual(refused)
  await expect(cluster.addServer('mon')).rejects.toThrow('start or remove mon.c first')
  for (const name of ['c', 'b', 'b', 'never']) expect((await said('mon rm', { name }))[0]).toBe(0)
  await stop()
  rmSync(join(dir, 'mon.b'), { recursive: true })
  await start()
  expect([ids(), cluster.monHosts.length]).toEqual([['a'], 1])
})

test("a monitor that 'mon add' has entered starts at that address", async () => {
  await start(2)
  const addr = `127.0.0.1:${await unusedPort()}`
  for (const [args, code] of [
    [{ name: 'a/b', addr }, errno.EINVAL],
    [{ name: 'x', addr: 'here:70000' }, errno.EINVAL],
    [{ name: 'a', addr }, errno.EEXIST],
    [{ name: 'x', addr: cluster.monHosts[0] }, errno.EEXIST],
  ] as const) {
    expect((await said('mon add', args))[0], JSON.stringify(args)).toBe(-code)
  }
  for (const given of [`[v2:${addr}/0,v1:127.0.0.1:6789/0]`, addr]) {
    expect(await said('mon add', { name: 'x', addr: given })).toEqual([0, `mon.x is in the monmap, at ${addr}`])
  }
  await cluster.start(await addServer(dir, 'mon', async (args) => (await rados.monCommand(args)).out, 'x'))
  await until('a quorum of three', async () => (await cluster.status()).quorum_names.length === 3)
  expect(cluster.monHosts.at(-1)).toBe(addr)
})

test('a recovery is refused while a monitor answers with an error, because that monitor may be in a quorum', async () => {
  await start(3)
  await cluster.stopDaemon('mon.a')
  for (const name of ['mon.a', 'mon.b', 'mon.c'])
    writeFileSync(join(dir, name, 'keyring'), formatKeyring(new Map([[MON_KEY, { key: new Uint8Array(32).fill(7), caps: {} }]])))
  const { stderr } = await runCommandInside(['cluster', 'recover-monitor', 'mon.a', '--yes-i-really-mean-it', '--dir', dir])
  expect(stderr).toContain('cannot tell whether the monitor at')
  expect(ids()).toEqual(['a', 'b', 'c'])
})
