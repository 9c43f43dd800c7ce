// The summary on real files: LevelDB keeps its voucher only while its verification proves that no record has changed, and the previous
// release can use the store in between.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ClassicLevel } from 'classic-level'
import { afterAll, expect, test } from 'vitest'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { fsckBlockStore, mkfsBlockStore, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'
import { previousRelease } from '../../support/previous-release.ts'
import { watched } from '../../support/store-scans.ts'

const env = createNodeEnv()
const root = mkdtempSync(join(tmpdir(), 'sepiola-summary-'))
afterAll(() => rmSync(root, { recursive: true }))

const cid = '1.0'
const at = (name: string) => ({ cid, oid: { hash: 1, namespace: '', name, snap: 0 } })
const bytesOf = (name: string): Uint8Array => Buffer.alloc(100_000, name)
const write = (name: string): StoreOp => ({ op: 'write', ...at(name), offset: 0, data: [bytesOf(name)] })
const FAST = { hasScanned: false, flaws: [] }
const SCANNED = { hasScanned: true, flaws: [] }

async function mount(path: string, ops: StoreOp[] = [write('next')]) {
  const watch = watched(env)
  const store = await openBlockStore(watch.env, path, { onRepair: () => {} })
  await store.queueTransaction(ops).finally(() => store.close())
  return { hasScanned: watch.hasScanned, flaws: store.flaws }
}
async function create(): Promise<string> {
  const path = mkdtempSync(join(root, 'osd-'))
  await mkfsBlockStore(env, path, { sizeBytes: 64 << 20, logBytes: 256 << 10 })
  await mount(path, [{ op: 'createCollection', cid }, write('a'), write('b'), { op: 'clone', ...at('a'), to: at('clone').oid }])
  expect(await mount(path)).toEqual(FAST)
  return path
}

test('a mount after a kill does not scan', async () => {
  const path = await create()
  const store = await openBlockStore(env, path, { tunables: { applyDelayMs: 1e8, checkpointIdleMs: 1e8 } })
  await store.queueTransaction([write('logged'), { op: 'remove', ...at('b') }])
  cpSync(path, `${path}-killed`, { recursive: true, filter: (file) => !/\/lock$/.test(file) })
  await store.close()
  expect(await mount(`${path}-killed`)).toEqual(FAST)
  expect(await fsckBlockStore(env, `${path}-killed`)).toMatchObject({ errors: [], objects: 4 })
})

const DOUBTS: Record<string, (db: string) => void> = {
  'a table was repaired'(db) {
    const table = join(db, readdirSync(db).find((name) => name.endsWith('.ldb')) as string)
    writeFileSync(table, readFileSync(table).fill(0x55, 10, 20))
  },
  'the recovery point was removed': (db) => rmSync(join(db, 'recovery'), { recursive: true }),
}
test.each(Object.entries(DOUBTS))('a mount scans once after %s, even if a check has opened the store in between', async (_, cause) => {
  const path = await create()
  cause(join(path, 'db'))
  expect((await fsckBlockStore(env, path)).errors).toEqual([])
  expect([await mount(path), await mount(path)]).toEqual([SCANNED, FAST])
})

test('a mount reports a record that another program has deleted, even if a check has opened the store in between', async () => {
  const path = await create()
  const db = new ClassicLevel<Uint8Array, Uint8Array>(join(path, 'db'), { keyEncoding: 'view', valueEncoding: 'view' })
  await db.clear({ gte: Buffer.from('O'), limit: 1 }).finally(() => db.close())
  await fsckBlockStore(env, path)
  expect(await mount(path)).toEqual({ hasScanned: true, flaws: [expect.stringContaining('records of 3 objects')] })
})

test('the previous release checks and changes a store with a summary, and hands it back', async ({ skip }) => {
  const { folder, whyNot } = await previousRelease()
  if (whyNot) skip(whyNot)
  const load = (file: string) => import(pathToFileURL(join(folder, 'dist', file)).href)
  const old: typeof import('../../../src/store/mod.ts') = await load('store.js')
  const oldEnv: typeof env = (await load('env-node.js')).createNodeEnv()
  const path = await create()
  expect((await old.fsckBlockStore(oldEnv, path, { repair: true })).errors).toEqual([])
  const store = await old.openBlockStore(oldEnv, path)
  // The totals stay the same, but other blocks are in use.
  await store.queueTransaction([write('c'), { op: 'remove', ...at('b') }]).finally(() => store.close())
  expect(store.flaws).toEqual([])
  expect([(await mount(path, [write('d')])).flaws, await mount(path, [write('e')])]).toEqual([[], FAST])
  for (const [check, its] of [[fsckBlockStore, env] as const, [old.fsckBlockStore, oldEnv] as const])
    expect(await check(its, path)).toMatchObject({ errors: [], objects: 6 })
}, 400_000)
