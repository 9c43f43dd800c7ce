// A KV store that loses the batches of some checkpoints, and keeps a later batch. None of these changes alters the store's totals.
import { expect, test } from 'vitest'
import type { Env, KvOp } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { LOST_CHECKPOINT } from '../../../src/store/block/markers.ts'
import { fsckBlockStore, mkfsBlockStore, openBlockStore, type StoreOp, UNRECORDED_LOSS } from '../../../src/store/mod.ts'

const [path, cid] = ['/osd', '1.0']
const at = (name: string) => ({ cid, oid: { hash: 1, namespace: '', name, snap: 0 } })
const write = (name: string, value: number): StoreOp => ({ op: 'write', ...at(name), offset: 0, data: [Uint8Array.of(value)] })
const CHANGES: Record<string, StoreOp[][]> = {
  'an attribute': [[{ op: 'setAttrs', ...at('a'), attrs: new Map([['x', Uint8Array.of(1)]]) }]],
  'a rename': [[{ op: 'rename', ...at('a'), to: at('b').oid }]],
  'a creation and a removal': [[write('b', 2)], [{ op: 'remove', ...at('a') }]],
}

/** Mounts the store for one transaction, which ends with a checkpoint. @returns the flaws that the mount found. */
async function commit(env: Env, ops: StoreOp[]): Promise<readonly string[]> {
  const store = await openBlockStore(env, path)
  await store.queueTransaction(ops)
  await store.close()
  return store.flaws
}
const flawsOf = (env: Env) => commit(env, [{ op: 'clearAttrs', ...at('other') }])

async function recordsOf(env: Env): Promise<Map<string, string>> {
  const kv = await env.kv.open(`${path}/db`)
  const entries = await Array.fromAsync(kv.iterate({}))
  await kv.close()
  return new Map(entries.map(([key, value]) => [Buffer.from(key).toString('hex'), Buffer.from(value).toString('hex')]))
}

async function createWithLoss(env: Env, lost: StoreOp[][]): Promise<void> {
  await mkfsBlockStore(env, path, { sizeBytes: 64 << 20, logBytes: 256 << 10 })
  await commit(env, [{ op: 'createCollection', cid }, write('a', 1), write('other', 1)])
  const before = await recordsOf(env)
  for (const ops of lost) await commit(env, ops)
  const after = await recordsOf(env)
  expect(await commit(env, [{ op: 'touch', ...at('later') }])).toEqual([])
  const now = await recordsOf(env)
  const unchangedSince = [...before.keys(), ...after.keys()].filter((key) => now.get(key) === after.get(key))
  const reverted = unchangedSince.map((hex): KvOp => {
    const [key, value] = [Buffer.from(hex, 'hex'), before.get(hex)]
    return value === undefined ? { type: 'del', key } : { type: 'put', key, value: Buffer.from(value, 'hex') }
  })
  const kv = await env.kv.open(`${path}/db`)
  await kv.batch(reverted, { sync: true })
  await kv.close()
}

function afterLoss(name: string, story: (env: Env) => Promise<void>): Promise<void> {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('osd')
  return world.run(createWithLoss(env, CHANGES[name]!).then(() => story(env)))
}

test.each(Object.keys(CHANGES))('each mount reports the loss of %s, until the OSD has recorded it', (name) =>
  afterLoss(name, async (env) => {
    expect(await flawsOf(env)).toEqual([LOST_CHECKPOINT])
    const store = await openBlockStore(env, path)
    expect(store.flaws).toEqual([LOST_CHECKPOINT])
    await store.setMeta(UNRECORDED_LOSS, '')
    await store.close()
    expect(await flawsOf(env)).toEqual([])
  }),
)

test.each(Object.keys(CHANGES))('fsck reports the loss of %s, and a repair accepts it', (name) =>
  afterLoss(name, async (env) => {
    for (const repair of [false, true])
      expect((await fsckBlockStore(env, path, { repair })).errors).toEqual([{ kind: 'record', detail: LOST_CHECKPOINT, repaired: repair }])
    expect((await fsckBlockStore(env, path)).errors).toEqual([])
    expect(await flawsOf(env)).toEqual([])
  }),
)
