// The stored summary. A mount that uses it reads no object record, and has the state that a scan of all records finds. A mount scans
// whenever the summary or the records are in doubt, and then notices what a scan has always noticed.
import assert from 'node:assert/strict'
import { describe, expect, test } from 'vitest'
import { silentLogger } from '../../../src/base/mod.ts'
import { type Env, type Kv, type KvOp, needsRepair } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { kvOp } from '../../../src/store/block/checkpoint.ts'
import { openFiles, readTotals } from '../../../src/store/block/files.ts'
import { type BinaryKey, fromKeyBytes, keyBytes, STATS_KEY, SUMMARY_PREFIX } from '../../../src/store/block/keys.ts'
import { records } from '../../../src/store/block/kv-view.ts'
import { DEFAULT_TUNABLES } from '../../../src/store/block/layout.ts'
import { loadState } from '../../../src/store/block/load.ts'
import { LOST_CHECKPOINT } from '../../../src/store/block/markers.ts'
import { checksumIn, SEAL_BYTES, seal } from '../../../src/store/block/seal.ts'
import { encodeTotals } from '../../../src/store/block/state.ts'
import { type BlockStore, fsckBlockStore, mkfsBlockStore, openBlockStore, REPAIRED_LOSS, type StoreOp } from '../../../src/store/mod.ts'
import { type Dice, dice, randomOp, staged } from '../../contract/store-model.ts'
import { seedsFor } from '../../support/seeds.ts'
import { watched, withKv } from '../../support/store-scans.ts'

const path = '/osd'
const cid = '1.0'
const BLOCK = 4096
const at = (name: string) => ({ cid, oid: { hash: name.length, namespace: '', name, snap: 0 } })
const write = (name: string, bytes: number): StoreOp => ({ op: 'write', ...at(name), offset: 0, data: [new Uint8Array(bytes).fill(7)] })
const sleep = (env: Env, ms: number): Promise<void> => new Promise((resolve) => void env.timers.after(ms, resolve))

/** Loads the state at the checkpoint, from the summary if possible, or with a scan. */
async function load(env: Env, isCheck: boolean) {
  const watch = watched(env)
  const files = await openFiles(watch.env, path)
  const { state, objects, blocks, summaryError } = await loadState(env.disk, files, DEFAULT_TUNABLES, silentLogger, isCheck)
  await files.close()
  const { allocator, shared, omapUsers, layered } = state
  const used = Array.from({ length: allocator.highWater }, (_, block) => block).filter((block) => allocator.isUsed(block))
  const space = { used, free: allocator.freeBlocks, end: allocator.usedEnd }
  return { hasScanned: watch.hasScanned, found: { ...space, shared, omapUsers, layered, objects, blocks, summaryError } }
}

describe('after random transactions, loans, shrinking and crashes', () => {
  const LIVES = 6
  const seen = { shared: 0, omapUsers: 0, layered: 0 }

  function drawn(d: Dice): StoreOp[] {
    const name = (): string => 'o'.repeat(1 + d.below(5))
    const kinds: (() => StoreOp)[] = [
      () => write(name(), [100, 3 * BLOCK, 12 * BLOCK, 300 * BLOCK][d.below(4)] as number),
      () => ({ op: 'clone', ...at(name()), to: at(name()).oid }),
      () => ({ op: 'remove', ...at(name()) }),
      () => ({ op: 'omapSet', ...at(name()), pairs: Array.from({ length: 6 }, () => [`k${d.below(30)}`, Uint8Array.of(1)] as const) }),
      () => randomOp(d),
      () => randomOp(d),
    ]
    return Array.from({ length: 1 + d.below(2) }, () => (kinds[d.below(kinds.length)] as () => StoreOp)())
  }

  async function work(env: Env, store: BlockStore, d: Dice): Promise<void> {
    // Staged blocks that stay unused push the objects across the border between two regions, from where a shrink moves them back.
    const crowd = await store.stage([new Uint8Array(d.below(2) === 0 ? BLOCK : 3800 * BLOCK)])
    for (let i = 0; i < 50; i++) {
      if (i === 25) crowd?.release()
      const ops = drawn(d)
      // A transaction that names a missing object or collection is rejected, which must leave no trace either.
      const done = Promise.allSettled([store.queueTransaction(d.below(6) === 0 ? await staged(store, ops) : ops)])
      if (d.below(3) === 0) await done
      if (d.below(8) === 0) await store.lease(cid, at('o'.repeat(1 + d.below(5))).oid, 0, 8 * BLOCK)
      if (d.below(8) === 0) await sleep(env, d.below(40))
    }
    expect(store.failure).toBeUndefined()
    if (d.below(3) === 0) await store.close()
  }

  const seeds = seedsFor({ short: 3, long: 8, campaign: 300 })
  test.each(seeds)('the summary has the state that a scan finds, with seed %i', async (seed) => {
    const d = dice(seed)
    const world = new SimWorld({ seed })
    const tunables = { applyDelayMs: 5, shrinkMinBytes: 0, shrinkDelayMs: 1, omapCopiedKeys: 0, omapRemovedKeys: 0, omapSliceKeys: 1 }
    await world.run(create(world.process('osd')))
    world.kill('osd')
    for (let life = 0; life < LIVES; life++) {
      const kill = { powerLoss: d.below(2) === 0 }
      if (d.below(2) === 0) world.machine('osd').crashAt(1 + d.below(200), kill)
      const env = world.process('osd')
      const living = openBlockStore(env, path, { tunables }).then((store) => work(env, store, d))
      let hasEnded = false
      void Promise.allSettled([living]).then(() => (hasEnded = true))
      await world.run(() => hasEnded || !world.alive('osd'))
      if (hasEnded) await living
      world.machine('osd').crashAtPoint = undefined
      world.kill('osd', kill)

      const checker = world.process('osd')
      const stored = await world.run(load(checker, false))
      const scanned = await world.run(load(checker, true))
      assert.deepEqual([stored.hasScanned, scanned.hasScanned], [false, true])
      assert.deepEqual(stored.found, scanned.found)
      for (const name of ['shared', 'omapUsers', 'layered'] as const) seen[name] += stored.found[name].size
      world.kill('osd', { powerLoss: false })
    }
  })

  test('those runs have stored every kind of record', () => {
    expect(Object.entries(seen).filter(([, count]) => count === 0)).toEqual([])
  })
})

async function create(env: Env, more: StoreOp[] = []): Promise<void> {
  await mkfsBlockStore(env, path, { sizeBytes: 64 << 20, logBytes: 256 << 10 })
  const store = await openBlockStore(env, path, { tunables: { omapCopiedKeys: 0 } })
  await store.queueTransaction([
    { op: 'createCollection', cid },
    write('small', 100),
    write('large', 200 * BLOCK),
    { op: 'omapSet', ...at('large'), pairs: [['key', Uint8Array.of(1)]] },
    { op: 'clone', ...at('large'), to: at('clone').oid },
    ...more,
  ])
  await store.close()
}

function onStore(story: (env: Env) => Promise<void>, more?: StoreOp[]): Promise<void> {
  const world = new SimWorld({ seed: 1 })
  const env = world.process('osd')
  return world.run(create(env, more).then(() => story(env)))
}

/** Mounts the store for one transaction, which ends with a checkpoint. */
async function mount(env: Env, ops: StoreOp[] = [{ op: 'clearAttrs', ...at('clone') }]) {
  const watch = watched(env)
  const store = await openBlockStore(watch.env, path)
  await store.queueTransaction(ops)
  await store.close()
  return { hasScanned: watch.hasScanned, flaws: store.flaws }
}
const FAST = { hasScanned: false, flaws: [] }
const SCANNED = { hasScanned: true, flaws: [] }

type Edit = (kv: Kv) => Promise<KvOp[]>
/** @param isOwner hides the change from the KV store, like damage that it has failed to notice. */
async function edit(env: Env, isOwner: boolean, opsOf: Edit): Promise<void> {
  const kv = await env.kv.open(`${path}/db`, { isOwner })
  await kv.batch(await opsOf(kv), { sync: true })
  await kv.close()
}
async function first(kv: Kv, prefix: BinaryKey): Promise<[BinaryKey, Uint8Array]> {
  const [found] = await Array.fromAsync(records(kv, prefix))
  assert(found, `there is a record under ${prefix}`)
  return found
}
const lose =
  (prefix: BinaryKey): Edit =>
  async (kv) => [kvOp((await first(kv, prefix))[0], undefined)]
const garble =
  (prefix: BinaryKey): Edit =>
  async (kv) => {
    const [key, sealed] = await first(kv, prefix)
    return [{ type: 'put', key: keyBytes(key), value: sealed.map((byte, i) => (i === 0 ? byte ^ 1 : byte)) }]
  }
/** Changes a record of the summary, and makes its checksum and the sum agree, as a mistake in the store's own code would. */
const falsify =
  (prefix: BinaryKey): Edit =>
  async (kv) => {
    const [key, sealed] = await first(kv, prefix)
    const value = sealed.slice(0, -SEAL_BYTES).reverse()
    const { summarySum = 0, ...totals } = await readTotals(kv)
    const sum = (summarySum - checksumIn(sealed) + checksumIn(seal(keyBytes(key), value))) >>> 0
    return [kvOp(key, value), kvOp(STATS_KEY, encodeTotals(totals, sum))]
  }
const errorsOf = async (env: Env, repair = false) => (await fsckBlockStore(env, path, { repair })).errors

describe('a mount', () => {
  test('reads no object record of an intact store, also after a check', () =>
    onStore(async (env) => {
      expect(await mount(env)).toEqual(FAST)
      expect(await errorsOf(env)).toEqual([])
      expect(await mount(env)).toEqual(FAST)
    }))

  test('always scans on a KV store that does not verify its files, and outdates the summary', () =>
    onStore(async (env) => {
      const unverified = withKv(env, () => ({ voucherKey: undefined }))
      expect([await mount(unverified, [write('new', 100)]), await mount(unverified)]).toEqual([SCANNED, SCANNED])
      expect([await mount(env), await mount(env), await errorsOf(env)]).toEqual([SCANNED, FAST, []])
    }))

  test('scans after a program has written the totals without the sum, as earlier releases do', () =>
    onStore(async (env) => {
      await edit(env, true, async (kv) => [kvOp(STATS_KEY, encodeTotals(await readTotals(kv)))])
      expect([await errorsOf(env), await mount(env), await mount(env)]).toEqual([[], SCANNED, FAST])
    }))

  test('scans if the totals disagree with the summary', () =>
    onStore(async (env) => {
      await edit(env, true, async (kv) => {
        const totals = await readTotals(kv)
        return [kvOp(STATS_KEY, encodeTotals({ ...totals, blocks: 1 }, totals.summarySum))]
      })
      expect(await mount(env)).toEqual({ hasScanned: true, flaws: [expect.stringContaining('there should be')] })
      expect([await mount(env), await mount(env)]).toEqual([SCANNED, FAST])
    }))

  test('scans after a lost checkpoint, even if the summary and the totals agree', () =>
    onStore(async (env) => {
      let marker: KvOp[] = []
      await edit(env, true, async (kv) => {
        marker = [kvOp((await first(kv, 'M\x01'))[0], new Uint8Array(0))]
        return []
      })
      expect(await mount(env)).toEqual(FAST)
      await edit(env, true, async () => marker)
      expect(await mount(env)).toEqual({ hasScanned: true, flaws: [LOST_CHECKPOINT] })
    }))

  test.each([
    ['lost', lose('O'), 'there should be'],
    ['damaged', garble('O'), 'records are damaged'],
  ])('scans after any write of another program, and notices a record that is %s', (_, change, flaw) =>
    onStore(async (env) => {
      await edit(env, false, change)
      const { hasScanned, flaws } = await mount(env, [write('new', 100)])
      expect([hasScanned, flaws.join()]).toEqual([true, expect.stringContaining(flaw)])
      expect((await mount(env, [write('new', 100)])).hasScanned).toBe(true)
    }),
  )

  test('keeps scanning while a block map is incomplete', () =>
    onStore(async (env) => {
      await edit(env, false, lose('X'))
      expect([await mount(env, [write('new', 100)]), await mount(env, [write('new', 100)])]).toEqual([SCANNED, SCANNED])
    }))

  test('finds the objects of a lost collection, even if the KV store has not noticed the loss', () =>
    onStore(async (env) => {
      await edit(env, true, lose('C'))
      const store = await openBlockStore(env, path)
      expect(await store.listCollections()).toEqual([expect.stringMatching(/^lost-/)])
    }))
})

describe.each(['B', 'R', 'U'])('a record of kind %s in the summary', (kind) => {
  const prefix = SUMMARY_PREFIX + kind
  const FAULTS = { lost: lose(prefix), damaged: garble(prefix) }

  test.each(Object.entries(FAULTS))('is rebuilt by a mount if it is %s', (_, change) =>
    onStore(async (env) => {
      await edit(env, true, change)
      expect([await mount(env), await mount(env), await errorsOf(env)]).toEqual([SCANNED, FAST, []])
    }),
  )

  test.each(Object.entries({ ...FAULTS, wrong: falsify(prefix) }))('is found by fsck if it is %s, and its repair is no loss', (_, change) =>
    onStore(async (env) => {
      await edit(env, true, change)
      for (const repair of [false, true]) {
        const found = (await errorsOf(env, repair)).map(({ kind, repaired }) => `${kind} ${repaired}`)
        expect(new Set(found)).toEqual(new Set([`superblock ${repair}`]))
      }
      expect([await errorsOf(env), await mount(env), await mount(env), await errorsOf(env)]).toEqual([[], SCANNED, FAST, []])
      expect(await (await openBlockStore(env, path)).getMeta(REPAIRED_LOSS)).toBeUndefined()
    }),
  )
})

describe('the pass in the background', () => {
  const names = Array.from({ length: 1500 }, (_, i) => `object ${i}`)
  const many = names.map((name): StoreOp => ({ op: 'touch', ...at(name) }))

  test('completes the key filter while objects come and go, and no answer is wrong meanwhile', () =>
    onStore(async (env) => {
      let lookups = 0
      const slow = withKv(env, (kv) => {
        const get = kv.get.bind(kv)
        const iterate = kv.iterate.bind(kv)
        return {
          get(key) {
            if (fromKeyBytes(key).startsWith('O')) lookups++
            return get(key)
          },
          async *iterate(range) {
            const snapshot = iterate(range)
            await sleep(env, 20)
            yield* snapshot
          },
        }
      })
      const store = await openBlockStore(slow, path)
      const d = dice(1)
      const existing = new Set(names)
      const all = [...names, ...names.map((name) => `${name}+`)]
      const toggle = (name: string): StoreOp => {
        if (existing.delete(name)) return { op: 'remove', ...at(name) }
        existing.add(name)
        return { op: 'touch', ...at(name) }
      }
      for (let round = 0; round < 150; round++) {
        const some = Array.from({ length: 20 }, () => all[d.below(all.length)] as string)
        for (const name of some) assert.equal((await store.stat(cid, at(name).oid)) !== undefined, existing.has(name))
        await store.queueTransaction(some.map(toggle))
        await sleep(env, 2)
      }
      await sleep(env, 1000)
      for (const name of all) assert.equal((await store.stat(cid, at(name).oid)) !== undefined, existing.has(name))
      lookups = 0
      for (const name of names) await store.stat(cid, at(`${name}?`).oid)
      expect([lookups, store.failure]).toEqual([0, undefined])
    }, many))

  test.each([
    ['lost', lose('O'), 'there should be'],
    ['damaged', garble('O'), 'records are damaged'],
  ])('finds a record that is %s although the KV store has not noticed, and the next mount reports it', (_, change, flaw) =>
    onStore(async (env) => {
      await edit(env, true, change)
      const failure = Promise.withResolvers<Error>()
      const store = await openBlockStore(env, path, { onFailure: failure.resolve })
      expect(needsRepair(await failure.promise)).toBe(true)
      await store.close()
      expect((await mount(env, [write('new', 100)])).flaws.join()).toContain(flaw)
    }, many),
  )
})
