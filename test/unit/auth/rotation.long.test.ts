// Keys and capabilities that change under load, on the production daemons in simulation: service secrets that rotate every few seconds
// while clocks are skewed and daemons are down, a removed client, revoked capabilities, and a running daemon whose key is replaced.
import { expect, test } from 'vitest'
import { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import type { EntityName } from '../../../src/base/mod.ts'
import { type IoCtx, Rados } from '../../../src/librados/mod.ts'
import type { KeyringEntry } from '../../../src/msg/mod.ts'

const TTL_MS = 4000
/** A ticket lives as long as its secret opens it, which may be twice as long; and it takes a little for a session to be closed. */
const ACCESS_ENDS_MS = 3 * TTL_MS

async function boot(seed: number): Promise<{
  cluster: SimCluster
  admin: Rados
  run: <T>(work: Promise<T>, maxMs?: number) => Promise<T>
  sleep: (ms: number) => Promise<void>
}> {
  const cluster = new SimCluster({
    seed,
    mons: 3,
    osds: 3,
    store: 'memory',
    commitMs: 1,
    options: { auth_service_ticket_ttl_ms: TTL_MS, osd_pool_default_size: 3, rados_osd_op_timeout_ms: 60_000 },
  })
  cluster.daemons.forEach((daemon, i) => {
    cluster.setClock(daemon, { clockSkewMs: (i - 3) * 20_000, clockDriftPpm: (i - 3) * 300 })
  })
  await cluster.mkfs()
  cluster.startAll()
  const run = <T>(work: Promise<T>, maxMs = 120_000): Promise<T> => cluster.world.run(work, maxMs)
  const admin = await run(cluster.connect('client.a'))
  await run(admin.createPool('p', { pgNum: 8 }))
  await cluster.world.run(() => cluster.unconverged === undefined, 60_000)
  return { cluster, admin, run, sleep: (ms) => run(cluster.world.sleep(ms)) }
}
const must = async (rados: Rados, args: Record<string, unknown>): Promise<string> => {
  const { rc, outs, out } = await rados.monCommand(args)
  if (rc < 0) throw new Error(`${String(args['prefix'])}: ${rc} ${outs}`)
  return new TextDecoder().decode(out)
}
async function another(cluster: SimCluster, admin: Rados, name: string, caps: string[]): Promise<{ rados: Rados; io: IoCtx }> {
  const key = (JSON.parse(await must(admin, { prefix: 'auth get-or-create-key', entity: name, caps, format: 'json' })) as { key: string })
    .key
  const env = cluster.world.process(name)
  const rados = await Rados.connect({ monHosts: cluster.monHosts, name, key, log: env.log, timeoutMs: 0 }, { env })
  return { rados, io: await rados.openPool('p') }
}
const bytes = new Uint8Array(100).fill(1)
const outcome = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'ok',
    (error: { code?: string }) => error.code ?? String(error),
  )

test.each([1, 2])('secrets rotate under load, with clocks off and daemons down (seed %i)', async (seed) => {
  const { cluster, admin, run, sleep } = await boot(seed)
  const io = await run(admin.openPool('p'))
  let written = 0
  let stop = false
  const writing = (async () => {
    for (; !stop; written++) {
      await io.writeFull(`o${written % 20}`, bytes)
      await cluster.world.sleep(100)
    }
  })()
  writing.catch(() => {})
  await sleep(3 * TTL_MS)
  cluster.kill('osd.1')
  cluster.kill('mon.b')
  await sleep(4 * TTL_MS) // both miss all the secrets that they knew
  cluster.start('osd.1')
  cluster.start('mon.b')
  await sleep(TTL_MS)
  for (const mon of ['mon.a', 'mon.c']) cluster.kill(mon)
  await sleep(TTL_MS)
  for (const mon of ['mon.a', 'mon.c']) cluster.start(mon)
  await cluster.world.run(() => cluster.unconverged === undefined, 120_000)
  const before = written
  await sleep(4 * TTL_MS)
  expect(written).toBeGreaterThan(before + 20)
  stop = true
  await run(writing)
  expect(cluster.violations).toEqual([])
})

test('a client that is removed, and one whose caps are taken, lose what they could do', async () => {
  const { cluster, admin, run, sleep } = await boot(7)
  const writer = await run(another(cluster, admin, 'client.writer', ['mon', 'allow r', 'osd', 'allow rw pool=p']))
  const removed = await run(another(cluster, admin, 'client.removed', ['mon', 'allow r', 'osd', 'allow rw pool=p']))
  expect([await run(outcome(writer.io.writeFull('a', bytes))), await run(outcome(removed.io.writeFull('b', bytes)))]).toEqual(['ok', 'ok'])
  // Who may write a pool may keep snapshots of it, without a word of that for the monitors.
  const snap = await run(writer.io.createSelfManagedSnap())
  await run(writer.io.removeSelfManagedSnap(snap))
  await run(must(admin, { prefix: 'auth caps', entity: 'client.writer', caps: ['mon', 'allow r', 'osd', 'allow r pool=p'] }))
  await run(must(admin, { prefix: 'auth rm', entity: 'client.removed' }))
  // Monitors check the key each time, and end the sessions of removed entities.
  expect(await run(outcome(must(writer.rados, { prefix: 'osd out', ids: ['0'] })))).toMatch(/-13/)
  expect(await run(outcome(writer.io.createSelfManagedSnap()))).toBe('EACCES')
  await sleep(ACCESS_ENDS_MS)
  expect(await run(outcome(writer.io.writeFull('a', bytes)))).toBe('EPERM')
  expect(await run(outcome(writer.io.read('a')))).toBe('ok')
  expect(await run(outcome(removed.io.read('b', { timeoutMs: 5000 })))).toMatch(/ETIMEDOUT|EACCES/)
  expect(await run(outcome(removed.rados.monCommand({ prefix: 'status' }, undefined, { timeoutMs: 20_000 })))).toBe('EACCES')
  // Once the capabilities are restored, it works again over the existing connection.
  await run(must(admin, { prefix: 'auth caps', entity: 'client.writer', caps: ['mon', 'allow r', 'osd', 'allow rw'] }))
  await sleep(ACCESS_ENDS_MS)
  expect(await run(outcome(writer.io.writeFull('a', bytes)))).toBe('ok')
  expect(cluster.violations).toEqual([])
})

test("a daemon's key is replaced while it runs: pending, used, committed; the old one opens nothing any more", async () => {
  const { cluster, admin, run, sleep } = await boot(11)
  const io = await run(admin.openPool('p'))
  const pending = JSON.parse(await run(must(admin, { prefix: 'auth get-or-create-pending', entity: 'osd.1', format: 'json' })))[0] as {
    key: string
    pending_key: string
  }
  expect(pending.pending_key).not.toBe(pending.key)
  const again = JSON.parse(await run(must(admin, { prefix: 'auth get', entity: 'osd.1', format: 'json' })))[0]
  expect(again).toMatchObject({ key: pending.key, pending_key: pending.pending_key })
  cluster.osds.get(1)?.useSecret(Uint8Array.from(Buffer.from(pending.pending_key, 'base64')))
  await sleep(3000)
  const now = JSON.parse(await run(must(admin, { prefix: 'auth get', entity: 'osd.1', format: 'json' })))[0]
  expect(now.key).toBe(pending.pending_key)
  expect(now.pending_key).toBeUndefined()
  await sleep(4 * TTL_MS)
  expect(cluster.unconverged).toBeUndefined()
  for (let i = 0; i < 10; i++) await run(io.writeFull(`o${i}`, bytes))
  // Started with its old key it does not come back; with the new one it does.
  cluster.kill('osd.1')
  cluster.start('osd.1')
  await sleep(5000)
  expect(cluster.unconverged).toBeDefined()
  cluster.kill('osd.1')
  const known = cluster.keyring.get('osd.1' as EntityName) as KeyringEntry
  cluster.keyring.set('osd.1' as EntityName, { ...known, key: Uint8Array.from(Buffer.from(now.key, 'base64')) })
  cluster.violations.length = 0
  cluster.start('osd.1')
  await cluster.world.run(() => cluster.unconverged === undefined, 60_000)
  expect(cluster.violations).toEqual([])
})
