// Power loss at every write point. Acknowledged writes survive, the others are applied completely or not at all and in order, and fsck
// finds no error. The same holds if a sync fails first, and the store is opened again on the data that the page cache still has.
import { describe, expect, it } from 'vitest'
import type { SepiolaError } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { atEveryWritePoint, SimWorld } from '../../../src/env/sim/mod.ts'
import { fsckBlockStore, mkfsBlockStore, type ObjectKey, openBlockStore, type StoreOp, type StoreTunables } from '../../../src/store/mod.ts'
import { applyToModel, dice, dumpModel, dumpStore, type Model, randomOp, staged } from '../../contract/store-model.ts'
import { seedsFor } from '../../support/seeds.ts'
import { sized } from '../../support/size.ts'

const path = '/osd'
const sizes = { sizeBytes: 64 << 20, logBytes: 256 << 10 }
const tunables: Partial<StoreTunables> = { applyDelayMs: 3, applyBytes: 32 << 10, checkpointIdleMs: 20, deferredMaxBytes: 16 << 10 }
const setUp: StoreOp[] = ['1.0', '1.1', 'meta'].map((cid) => ({ op: 'createCollection', cid }))

interface Script {
  transactions: StoreOp[][]
  /** What the store must hold after the first n transactions. */
  states: string[]
}
function scriptOf(transactions: StoreOp[][]): Script {
  let model: Model = new Map()
  const states = [JSON.stringify(dumpModel(model))]
  for (const transaction of transactions) {
    model = applyToModel(model, transaction) as Model
    states.push(JSON.stringify(dumpModel(model)))
  }
  return { transactions, states }
}
/** Transactions that all apply, and the states between them. */
function script(seed: number, count: number): Script {
  const d = dice(seed)
  const transactions: StoreOp[][] = [setUp]
  let model = applyToModel(new Map(), setUp) as Model
  const states = [JSON.stringify(dumpModel(new Map())), JSON.stringify(dumpModel(model))]
  while (transactions.length < count) {
    const transaction = Array.from({ length: 1 + d.below(4) }, () => randomOp(d))
    const next = applyToModel(model, transaction)
    if (!next) continue
    model = next
    transactions.push(transaction)
    states.push(JSON.stringify(dumpModel(model)))
  }
  return { transactions, states }
}

/** Small and large objects are created and deleted in the little space that is left, so every block is soon reused by another object. */
function crowded(rounds: number): { script: Script; sizeBytes: number } {
  const oid = (name: string): ObjectKey => ({ hash: 1, namespace: '', name, snap: 0 })
  const write = (name: string, blocks: number, value: number): StoreOp => {
    const data = [new Uint8Array(blocks * 4096).fill(value)]
    return { op: 'write', cid: '1.0', oid: oid(name), offset: 0, data }
  }
  const transactions: StoreOp[][] = [setUp, [write('filler', 180, 255)]]
  for (let i = 1; i <= rounds; i++) {
    const before: StoreOp = { op: 'remove', cid: '1.0', oid: oid(`large${i - 1}`) }
    transactions.push([write('small', 3, i)], [write('small', 2, 100 + i), before], [{ op: 'remove', cid: '1.0', oid: oid('small') }])
    transactions.push([write(`large${i}`, 22, 50 + i)], [write('small', 1, 150 + i)], [write(`large${i}`, 1, 200 + i)])
  }
  return { script: scriptOf(transactions), sizeBytes: 1 << 20 }
}

/** A collection is split and merged while it is written to; objects have hashes of either side. */
function splitting(rounds: number): Script {
  const oid = (hash: number): ObjectKey => ({ hash, namespace: '', name: `h${hash}`, snap: 0 })
  const write = (cid: string, hash: number, value: number): StoreOp[] => [
    { op: 'write', cid, oid: oid(hash), offset: 0, data: [new Uint8Array(5000 * (1 + (hash % 9))).fill(value)] },
    { op: 'omapSet', cid, oid: oid(hash), pairs: [[`k${value}`, new Uint8Array([value])]] },
  ]
  const transactions: StoreOp[][] = [setUp, [0, 1, 2, 3, 5].flatMap((hash) => write('1.0', hash, 1))]
  for (let i = 1; i <= rounds; i++) {
    transactions.push(
      [...write('1.0', 7, i), { op: 'splitCollection', cid: '1.0', to: '1.5', bits: 1, seed: 1 }, ...write('1.5', 9, i)],
      [
        { op: 'splitCollection', cid: '1.5', to: '1.7', bits: 2, seed: 3 },
        { op: 'remove', cid: '1.5', oid: oid(1) },
      ],
      [...write('1.7', 0, i), ...write('1.7', 11, i), ...write('1.0', 4, i)],
      [{ op: 'mergeCollection', cid: '1.7', to: '1.5', bits: 2, seed: 3 }, ...write('1.5', 3, 100 + i)],
      [{ op: 'mergeCollection', cid: '1.5', to: '1.0', bits: 1, seed: 1 }, ...write('1.0', 1, i)],
    )
  }
  return scriptOf(transactions)
}

/** Every other transaction is larger than half the log. */
function large(rounds: number): Script {
  const oid: ObjectKey = { hash: 1, namespace: '', name: 'a', snap: 0 }
  const pairs = (round: number, count: number): [string, Uint8Array][] =>
    Array.from({ length: count }, (_, i) => [`k${i}`, new Uint8Array(10_000).fill(round)])
  const set = (round: number, count: number): StoreOp[] => [{ op: 'omapSet', cid: '1.0', oid, pairs: pairs(round, count) }]
  const transactions = [setUp]
  for (let i = 1; i <= rounds; i++) transactions.push(set(2 * i, 20 + i), set(2 * i + 1, 3))
  return scriptOf(transactions)
}

async function mustBePrefix(env: Env, states: readonly string[], acknowledged: number): Promise<void> {
  const before = await fsckBlockStore(env, path)
  expect(before.errors).toEqual([])
  const store = await openBlockStore(env, path, { tunables })
  const found = JSON.stringify(await dumpStore(store))
  const at = states.lastIndexOf(found)
  if (at < acknowledged) throw new Error(`${acknowledged} transactions were acknowledged; the store holds the state after ${at}`)
  await store.queueTransaction([{ op: 'createCollection', cid: 'after' }])
  await store.close()
  const after = await fsckBlockStore(env, path)
  expect(after.errors).toEqual([])
  expect(after.logFrames).toBe(0)
}

/** Queues everything, never more than `inFlight` at a time; `ahead`: the data of two transactions in three is staged. */
async function play(env: Env, { transactions }: Script, inFlight: number, acknowledged: (n: number) => void, ahead = false): Promise<void> {
  const store = await openBlockStore(env, path, { tunables })
  const pending: Promise<void>[] = []
  for (const [i, transaction] of transactions.entries()) {
    const ready = ahead && i % 3 > 0 ? await staged(store, transaction) : transaction
    pending.push(store.queueTransaction(ready).then(() => acknowledged(i + 1)))
    if (pending.length >= inFlight) await pending.shift()
    if (i % 13 === 12) await new Promise<void>((resolve) => void env.timers.after(8, resolve))
  }
  await Promise.all(pending)
  await store.close()
}

describe('power loss', () => {
  for (const [seed, inFlight, tear] of [
    [1, 1, true],
    [2, 4, true],
    [3, 16, true],
    [4, 8, false],
  ] as const) {
    it(`at every write point of a workload, ${inFlight} in flight, ${tear ? 'tearing' : 'dropping'} (seed ${seed})`, async () => {
      const work = script(seed, 26)
      const points = await atEveryWritePoint<number>({
        seed,
        tear,
        prepare: (env) => mkfsBlockStore(env, path, sizes),
        workload: (env, note) => play(env, work, inFlight, note),
        check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
      })
      expect(points).toBeGreaterThan(15)
    })
  }

  it('at every write point of a workload that uses freed blocks again and again', async () => {
    const { script: work, sizeBytes } = crowded(7)
    await atEveryWritePoint<number>({
      seed: 8,
      prepare: (env) => mkfsBlockStore(env, path, { ...sizes, sizeBytes }),
      workload: (env, note) => play(env, work, 3, note),
      check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
    })
  })

  for (const tear of sized({ long: [true], release: [true, false] })) {
    it(`at every write point of a workload whose data is staged, ${tear ? 'tearing' : 'dropping'}`, async () => {
      const work = script(12, 26)
      await atEveryWritePoint<number>({
        seed: 12,
        tear,
        prepare: (env) => mkfsBlockStore(env, path, sizes),
        workload: (env, note) => play(env, work, 5, note, true),
        check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
      })
    })
  }

  it('at every write point of a workload that stages data in freed blocks', async () => {
    const { script: work, sizeBytes } = crowded(7)
    await atEveryWritePoint<number>({
      seed: 13,
      prepare: (env) => mkfsBlockStore(env, path, { ...sizes, sizeBytes }),
      workload: (env, note) => play(env, work, 3, note, true),
      check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
    })
  })

  for (const inFlight of sized({ long: [6], release: [1, 6] })) {
    it(`at every write point while a collection splits and merges, ${inFlight} in flight`, async () => {
      const work = splitting(3)
      await atEveryWritePoint<number>({
        seed: 10 + inFlight,
        prepare: (env) => mkfsBlockStore(env, path, sizes),
        workload: (env, note) => play(env, work, inFlight, note),
        check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
      })
    })
  }

  for (const inFlight of sized({ long: [5], release: [1, 5] })) {
    it(`at every write point of transactions larger than half the log, ${inFlight} in flight`, async () => {
      const work = large(5)
      await atEveryWritePoint<number>({
        seed: 20 + inFlight,
        prepare: (env) => mkfsBlockStore(env, path, sizes),
        workload: (env, note) => play(env, work, inFlight, note),
        check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
      })
    })
  }

  it('at every write point of a replay, again and again', async () => {
    const work = script(9, 30)
    const half = 18
    await atEveryWritePoint<number>({
      seed: 9,
      async prepare(env) {
        await mkfsBlockStore(env, path, sizes)
        const store = await openBlockStore(env, path, { tunables: { ...tunables, applyDelayMs: 100_000, checkpointIdleMs: 100_000 } })
        for (const transaction of work.transactions.slice(0, half)) await store.queueTransaction(transaction)
        // No close: all of it is in the log.
      },
      async workload(env, note) {
        note(half)
        const store = await openBlockStore(env, path, { tunables })
        for (const [i, transaction] of work.transactions.slice(half).entries()) {
          await store.queueTransaction(transaction)
          note(half + i + 1)
        }
        await store.close()
      },
      check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
    })
  })

  it('kill -9 loses nothing that was acknowledged and needs no repair', async () => {
    const work = script(5, 40)
    await atEveryWritePoint<number>({
      seed: 5,
      powerLoss: false,
      step: 3,
      prepare: (env) => mkfsBlockStore(env, path, sizes),
      workload: (env, note) => play(env, work, 6, note),
      check: (env, noted) => mustBePrefix(env, work.states, Math.max(0, ...noted)),
    })
  })

  it('during mkfs leaves a store or none, and mkfs may be tried again', async () => {
    await atEveryWritePoint<true>({
      seed: 6,
      async workload(env, note) {
        await mkfsBlockStore(env, path, sizes)
        note(true)
      },
      async check(env, noted) {
        try {
          const store = await openBlockStore(env, path)
          await store.close()
        } catch (error) {
          expect((error as SepiolaError).code).toBe('ENOENT')
          expect(noted.length).toBe(0)
          await mkfsBlockStore(env, path, sizes)
        }
        expect((await fsckBlockStore(env, path)).errors).toEqual([])
      },
    })
  })
})

/** Fails the nth sync of a workload, restarts the process, and cuts the power. @returns false if the workload has fewer syncs. */
async function failSync(work: Script, seed: number, nth: number, sizeBytes: number): Promise<boolean> {
  const world = new SimWorld({ seed: 1000 * seed + nth })
  const machine = world.machine('osd')
  const first = world.process('osd')
  await world.run(mkfsBlockStore(first, path, { ...sizes, sizeBytes }))
  let syncs = 0
  machine.syncError = () => (++syncs === nth ? world.random.pick(['EIO', 'ENOSPC'] as const) : undefined)
  let acknowledged = 0
  const playOneAtATime = async (): Promise<void> => {
    const store = await openBlockStore(first, path, { tunables })
    for (const transaction of work.transactions) {
      await store.queueTransaction(world.random.chance(0.3) ? await staged(store, transaction) : transaction)
      acknowledged++
    }
    await store.close()
  }
  await world.run(playOneAtATime()).catch((error: SepiolaError) => expect(['EIO', 'ENOSPC']).toContain(error.code))
  if (syncs < nth) return false
  world.kill('osd', { powerLoss: false })

  // What the restarted store shows counts as acknowledged, because a client that repeats its request is told so.
  const env = world.process('osd')
  if (world.random.chance(0.5)) machine.crashAt(1 + world.random.below(8))
  const reopen = async (): Promise<void> => {
    const store = await openBlockStore(env, path, { tunables })
    if (world.random.chance(0.5)) machine.storage.evict()
    const at = work.states.lastIndexOf(JSON.stringify(await dumpStore(store)))
    expect(at).toBeGreaterThanOrEqual(acknowledged)
    acknowledged = at
  }
  await world.run(Promise.race([reopen(), new Promise((resolve) => world.onDeath(resolve))]))
  machine.crashAtPoint = undefined
  world.kill('osd')
  await world.run(mustBePrefix(world.process('osd'), work.states, acknowledged))
  return true
}

describe('a sync that fails, and leaves its data readable but not durable', () => {
  const workloads: Record<string, (seed: number) => { script: Script; sizeBytes: number }> = {
    'random transactions': (seed) => ({ script: script(seed, 20), sizeBytes: sizes.sizeBytes }),
    'blocks that are soon reused': () => crowded(2),
    'records that are larger than the log': () => ({ script: large(2), sizeBytes: sizes.sizeBytes }),
  }
  for (const [name, workload] of Object.entries(workloads))
    it(`loses nothing at any sync of ${name}`, async () => {
      for (const seed of seedsFor({ long: 1, campaign: 12 })) {
        const { script, sizeBytes } = workload(seed)
        let nth = 1
        while (await failSync(script, seed, nth, sizeBytes)) nth++
        expect(nth).toBeGreaterThan(script.transactions.length)
      }
    })
})
