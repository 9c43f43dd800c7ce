// The dashboard's server with ambiguous names, and with a failing cluster.
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { CommandOutcome } from '../../../dashboard/contract/commands.ts'
import { SessionOp } from '../../../proto/mod.ts'
import { fromUtf8 } from '../../../src/base/mod.ts'
import { portOf } from '../../../src/cephfs/client/rados-port.ts'
import { FileSystem, tellMds } from '../../../src/cephfs/mod.ts'
import { Cluster, rotateAdminKey } from '../../../src/entry/library.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { RBD } from '../../../src/rbd/mod.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'

let cluster: Cluster
let rados: Rados
let api: ApiCaller
beforeAll(async () => {
  cluster = await Cluster.start({ mons: 1, osds: 1, mds: 1, buckets: ['odd'], dashboard: true })
  rados = await cluster.connect()
  await rados.createPool('plain', { pgNum: 1 })
  api = await apiCaller(cluster.dashboard)
})
afterAll(async () => {
  await rados?.close()
  await cluster?.stop()
})

const patience = { timeout: 15_000 }
const run = (line: string) => api('commands/run', { method: 'POST', body: JSON.stringify({ words: line.split(' ') }) })
const s3 = (method: string, route: string, query: object) =>
  api(`browse/buckets/${route}?${new URLSearchParams({ bucket: 'odd', ...query })}`, { method })

test('keys and folders are removed by their very names, and none is replaced unasked', async () => {
  const kept = ['a', 'ab', 'b', 'a/b', 'a/', ' a/b']
  const alone = ['/', '.', '..', '/b', 'b/', 'b ', 'b?x', '%62']
  const inFolders = ['a/../b', 'a//b', 'a//\r\n', 'a//+ &amp; ', 'a//']
  const keys = [...kept, ...alone, ...inFolders]
  for (const key of keys) expect((await s3('PUT', 'content', { key })).status, key).toBe(200)
  expect((await s3('PUT', 'content', { key: 'a' })).status).toBe(412)
  for (const prefix of ['', 'a']) expect((await s3('DELETE', 'folder', { prefix })).status).toBe(400)
  for (const prefix of ['a/../', 'a//']) await s3('DELETE', 'folder', { prefix })
  for (const key of alone) await s3('DELETE', 'content', { key })
  for (const key of keys) expect(await (await s3('GET', 'exists', { key })).json(), key).toBe(kept.includes(key))
})

test('a mount that is given up while it opens leaves no session', async () => {
  const port = portOf(rados)
  const opening = new AbortController()
  const createMessenger: typeof port.createMessenger = (dispatcher) =>
    port.createMessenger({
      ...dispatcher,
      onMessage: (_, { type, body }) => void (type === 'ClientSession' && body.op === SessionOp.open && opening.abort()),
    })
  await expect(FileSystem.mountOn({ ...port, createMessenger }, { signal: opening.signal })).rejects.toThrow('aborted')
  await expect.poll(async () => JSON.parse(fromUtf8((await tellMds(rados, 'a', { prefix: 'session ls' })).data)), patience).toEqual([])
})

test('a folder can be removed, and the file system cannot', async () => {
  expect((await run('fs rm cephfs --yes-i-really-mean-it')).status).toBe(403)
  for (const line of ['fs mkdir /cephfs', 'fs rm -r /cephfs']) expect(await (await run(line)).json()).toMatchObject({ code: 0 })
})

test('a pool with images is known as theirs without a mark', async () => {
  await RBD.create(await rados.openPool('plain'), 'disk', 1 << 20)
  expect(await (await api('browse/objects/pools')).json()).toContainEqual({ name: 'plain', applications: ['rbd'], snapshots: [] })
})

test('a daemon that a fault on purpose keeps from starting is not said to need a repair', async () => {
  await cluster.kill('osd.0')
  await cluster.inject('osd.0', { diskError: true })
  await cluster.partition([['osd.0'], ['mon.a']])
  const { err } = (await (await run('cluster start osd.0')).json()) as CommandOutcome
  await cluster.inject('osd.0', {})
  await cluster.heal()
  await cluster.start('osd.0')
  expect(err.split('\n  ')).toEqual([
    expect.stringMatching(/osd\.json: disk I\/O error \(injected\)$/),
    "osd.0 still has an injected fault (disk-error): to clear it, run cluster.inject('osd.0', {})",
    'the network is still partitioned (osd.0 | mon.a): to clear it, run cluster.heal()',
    "fix the cause, then start it with cluster.start('osd.0')",
  ])
})

test("the dashboard keeps working when it is blocklisted, and when the administrator's key is replaced", async () => {
  const listing = async () => (await api('browse/objects/list?pool=plain')).status
  expect(await listing()).toBe(200)
  const sessions = (await rados.tellMon('a', { prefix: 'sessions' })).json as { entity_name: string; addr: string }[]
  const others = sessions.filter(
    ({ entity_name, addr }) => entity_name === 'client.admin' && addr.split('/')[1] !== rados.addr.split('/')[1],
  )
  await Promise.all(others.map(({ addr }) => rados.blocklistAdd(addr)))
  await api('browse/objects/pools')
  await expect.poll(listing, patience).toBe(200)

  await rotateAdminKey(
    cluster.dir,
    async (command) => (await rados.monCommand(command)).out,
    () => cluster.connect(),
  )
  await cluster.kill('mon.a')
  await cluster.start('mon.a')
  // Only the monitors can say that a pool is not there.
  await expect.poll(async () => (await api('browse/objects/list?pool=none')).status, patience).toBe(404)
})
