// An OSD's store loses the metadata of PGs or of the OSD, or its ordered store loses everything after a damaged batch. The OSD still
// starts, and its PGs recover from the other OSDs. The tests use real files that the daemons have written.
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { createNodeEnv } from '../../src/env/node/mod.ts'
import type { IoCtx, Rados } from '../../src/librados/mod.ts'
import { PG_META } from '../../src/osd/disk/pg-store.ts'
import { fsckBlockStore, openBlockStore } from '../../src/store/mod.ts'
import { Cluster } from '../support/shipped.ts'

const env = createNodeEnv()
let cluster: Cluster
let rados: Rados
let io: IoCtx
const names = Array.from({ length: 40 }, (_, i) => `object ${i}`)
beforeAll(async () => {
  cluster = await Cluster.start({ mons: 1, osds: 3, mds: 0, rgw: 0, mode: 'processes', store: 'block' })
  rados = await cluster.connect()
  await rados.createPool('data', { pgNum: 4 })
  io = await rados.openPool('data')
})
afterAll(async () => {
  await rados?.close()
  await cluster?.stop()
})

const put = (text: string): Promise<unknown> => Promise.all(names.map((name) => io.writeFull(name, new TextEncoder().encode(text))))
const read = (): Promise<string[]> => Promise.all(names.map(async (name) => new TextDecoder().decode(await io.read(name))))
const folderOf = (id: number): string => join(cluster.dir, `osd.${id}`)

/** What health says of the OSD once all its copies have been compared with others. */
async function compared(id: number): Promise<string> {
  for (const deadline = Date.now() + 60_000; ; await sleep(100)) {
    const { out } = await rados.monCommand({ prefix: 'health', detail: 'detail', format: 'json' })
    const { checks } = JSON.parse(new TextDecoder().decode(out)) as { checks: Record<string, { detail: { message: string }[] }> }
    const said = checks['OSD_RECORDS_LOST']?.detail.map(({ message }) => message).find((message) => message.startsWith(`osd.${id}: `))
    if (said?.includes('clear_shards_repaired')) return said
    if (Date.now() > deadline) throw new Error(`health says ${JSON.stringify(checks)}`)
  }
}

test('the records of all its PGs, and its maps: health names it', async () => {
  await put('first')
  await cluster.kill('osd.0')
  const store = await openBlockStore(env, folderOf(0))
  const cids = (await store.listCollections()).filter((cid) => cid !== 'meta')
  expect(cids.length).toBeGreaterThan(3)
  for (const cid of cids) await store.queueTransaction([{ op: 'omapRm', cid, oid: PG_META, keys: ['record'] }])
  await store.queueTransaction([{ op: 'remove', cid: 'meta', oid: { hash: 0, namespace: '', name: 'osdmaps', snap: 0 } }])
  await store.close()
  await cluster.start('osd.0')
  expect(await compared(0)).toMatch(/maps that PGs need were gone.*its record is gone/)
  await cluster.waitForClean()
  expect(await read()).toEqual(names.map(() => 'first'))
})

test('all that came behind a damaged batch: the store makes good what its own log still has', async () => {
  await put('second')
  // In order: what comes last says that all before it was durable.
  await cluster.stopDaemon('osd.1')
  const folder = join(folderOf(1), 'db')
  // Otherwise the store would repair the log from its copy.
  rmSync(join(folder, 'recovery'), { recursive: true })
  const logs = readdirSync(folder).filter((name) => name.endsWith('.log'))
  const log = logs.map((name) => join(folder, name)).find((path) => statSync(path).size > 0) as string
  const bytes = readFileSync(log)
  const at = Math.floor(bytes.length / 3)
  bytes[at] = (bytes[at] as number) ^ 4
  writeFileSync(log, bytes)
  await expect(cluster.start('osd.1')).rejects.toThrow(/committed changes are missing.*fsck .*osd\.1 --repair/)
  expect((await fsckBlockStore(env, folderOf(1), { repair: true })).errors.length).toBeGreaterThan(0)
  await cluster.start('osd.1')
  await cluster.waitForClean()
  expect(await read()).toEqual(names.map(() => 'second'))
})
