// Crash cycles of one block store, per seed. Random transactions and reads end with a power cut or a kill at a random write point, which
// may be within the replay of the previous cycle. Each mount must find a state of the model that includes all acknowledged writes.
import { expect, test } from 'vitest'
import type { SepiolaError } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { fsckBlockStore, mkfsBlockStore, type ObjectKey, type ObjectStore, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'
import { applyToModel, type Dice, dice, dumpModel, dumpStore, type Model, randomOp, staged } from '../../contract/store-model.ts'
import { seedsFor } from '../../support/seeds.ts'

const LIVES = 8
const path = '/osd'
const BLOCK = 4096
const cids = ['1.0', '1.1']
const objects: ObjectKey[] = [1, 2, 2].map((hash, i) => ({ hash, namespace: '', name: `o${i}`, snap: 0 }))
const meta: ObjectKey = { hash: 0, namespace: '', name: '', snap: 0 }

/** Mostly as an OSD writes, on few objects: so blocks are written over in place, and in part, while the log still speaks of them. */
function drawn(d: Dice): StoreOp[] {
  const pick = <T>(list: readonly T[]): T => list[d.below(list.length)] as T
  const at = { cid: pick(cids), oid: pick(objects) }
  const bytes = (length: number): Uint8Array => new Uint8Array(length).fill(1 + d.below(255))
  const write = (offset: number, length: number): StoreOp => ({ op: 'write', ...at, offset, data: [bytes(length)] })
  const kinds: (() => StoreOp[])[] = [
    () => [write(d.below(4) * BLOCK, BLOCK)],
    () => [write(pick([0, 1, 2, 130]) * BLOCK, pick([1, 2]) * BLOCK)],
    () => [write(0, pick([6, 12]) * BLOCK)],
    () => [write(d.below(3) * BLOCK, pick([100, 5000, 30_000]))],
    () => [write(d.below(3 * BLOCK), pick([1, 700, 5000]))],
    () => [{ op: 'remove', ...at }, ...(d.below(2) === 0 ? [write(0, pick([300, BLOCK, 40_000]))] : [])],
    () => [{ op: 'truncate', ...at, size: pick([0, BLOCK, 5000, 3 * BLOCK]) }],
    () => [{ op: 'zero', ...at, offset: d.below(2 * BLOCK), length: d.below(3 * BLOCK) }],
    () => [{ op: pick(['clone', 'rename'] as const), ...at, to: pick(objects) }],
    () => [{ op: 'cloneRange', ...at, to: pick(objects), offset: pick([0, 100]), length: pick([BLOCK, 30_000]), toOffset: pick([0, 9]) }],
    () => [{ op: 'omapSet', ...at, pairs: [[`k${d.below(4)}`, bytes(pick([10, 10, 10, 40_000]))]] }],
    () => [randomOp(d)],
  ]
  const ops = pick([...kinds.slice(0, 3), ...kinds])()
  return [...ops, { op: 'omapAppend', cid: at.cid, oid: meta, key: `s${d.below(3)}`, value: bytes(5) }]
}

interface Sent {
  readonly ops: StoreOp[]
  outcome?: 'durable' | SepiolaError
}
const textOf = (model: Model): string => JSON.stringify(dumpModel(model))

/** The states that a life's transactions lead through, and how many of those the store must not be behind. */
function statesOf(start: Model, sent: readonly Sent[], mayBeFull: boolean): { states: Model[]; acknowledged: number } {
  const states = [start]
  let acknowledged = 0
  for (const { ops, outcome } of sent) {
    const next = applyToModel(states.at(-1) as Model, ops)
    if (typeof outcome === 'object') {
      if (next && !(mayBeFull && outcome.code === 'ENOSPC')) throw outcome
    } else if (next) {
      states.push(next)
      if (outcome) acknowledged = states.length - 1
    } else expect(outcome).toBeUndefined()
  }
  return { states, acknowledged }
}

async function work(env: Env, store: ObjectStore, d: Dice, sent: Sent[], look: () => Promise<void>): Promise<void> {
  const inFlight = 1 + d.below(12)
  const pending: Promise<unknown>[] = []
  for (let i = 0; i < 40; i++) {
    const ops = drawn(d)
    const ready = d.below(12) === 0 ? await staged(store, ops) : ops
    const one: Sent = { ops }
    sent.push(one)
    pending.push(
      store
        .queueTransaction(ready)
        .then(
          () => 'durable' as const,
          (error: SepiolaError) => error,
        )
        .then((outcome) => (one.outcome = outcome)),
    )
    if (pending.length >= inFlight) await pending.shift()
    if (d.below(25) === 0) await look()
    if (d.below(15) === 0) await new Promise<void>((resolve) => void env.timers.after(d.below(20), resolve))
  }
  await Promise.all(pending)
}

/**
 * Its checkpoints and large writes take long: the log comes round meanwhile, and frames are ready before their data.
 * @param isPlacingSlowly so do the writes of logged blocks to their places, whose memory is read only then.
 */
function sluggish(env: Env, isPlacingSlowly: boolean): Env {
  const pause = (): Promise<void> => new Promise((resolve) => void env.timers.after(30, resolve))
  const openKv: Env['kv']['open'] = async (...args) => {
    const kv = await env.kv.open(...args)
    const batch = kv.batch.bind(kv)
    return Object.assign(kv, { batch: (...what: Parameters<typeof batch>) => pause().then(() => batch(...what)) })
  }
  const open: Env['disk']['open'] = async (...args) => {
    const file = await env.disk.open(...args)
    const write = file.write.bind(file)
    const isSlow = (firstBytes = 0): boolean => firstBytes > 4 * BLOCK || (isPlacingSlowly && firstBytes === BLOCK)
    const slowly: typeof write = (at, chunks) => (isSlow(chunks[0]?.length) ? pause().then(() => write(at, chunks)) : write(at, chunks))
    return Object.assign(file, { write: slowly })
  }
  return { ...env, kv: { open: openKv }, disk: { ...env.disk, open } }
}

/** Takes the free blocks at the start of the file for a while, so that objects land at its end and have to be moved later. */
async function crowdOut(env: Env, store: ObjectStore, d: Dice): Promise<void> {
  const held = await Promise.all(Array.from({ length: 24 }, () => store.stage?.([new Uint8Array(12 * BLOCK)])))
  env.timers.after(d.below(60), () => {
    for (const blocks of held) blocks?.release()
  })
}

async function run(seed: number, isShrinking: boolean): Promise<void> {
  const d = dice(seed)
  const world = new SimWorld({ seed, rareSites: seed % 3 === 0 ? 0.5 : 0 })
  const isSmall = seed % 4 === 0 && !isShrinking
  const tunables = {
    deferredMaxBytes: 16 << 10,
    sliceRecords: [4, 128][d.below(2)] as number,
    applyDelayMs: [2, 15, isShrinking ? 5 : 500][d.below(3)] as number,
    ...(isShrinking ? { shrinkMinBytes: 0, shrinkDelayMs: 1 } : {}),
  }
  const first = world.process('osd')
  let model = applyToModel(
    new Map(),
    cids.map((cid) => ({ op: 'createCollection', cid })),
  ) as Model
  const prepare = async (): Promise<void> => {
    await mkfsBlockStore(first, path, { sizeBytes: (isSmall ? 1 : 16) << 20, logBytes: 128 << 10 })
    const store = await openBlockStore(first, path)
    await store.queueTransaction(cids.map((cid) => ({ op: 'createCollection', cid })))
    // What is left is soon used up, and every block another object's.
    if (isSmall) {
      const filler: StoreOp[] = [
        { op: 'createCollection', cid: 'full' },
        { op: 'write', cid: 'full', oid: meta, offset: 0, data: [new Uint8Array(170 * BLOCK)] },
      ]
      model = applyToModel(model, filler) as Model
      await store.queueTransaction(filler)
    }
    await store.close()
  }
  await world.run(prepare())
  world.kill('osd')
  let sent: Sent[] = []
  for (let life = 1; life <= LIVES; life++) {
    const env = world.process('osd')
    const kill = { powerLoss: d.below(3) > 0, tear: d.below(2) === 0 }
    if (life < LIVES) world.machine('osd').crashAt(1 + d.below(d.below(3) === 0 ? 8 : isShrinking ? 300 : 90), kill)
    const live = async (): Promise<void> => {
      expect((await fsckBlockStore(env, path)).errors).toEqual([])
      const store = await openBlockStore(seed % 5 < 2 ? sluggish(env, seed % 5 === 0) : env, path, { tunables })
      expect(store.flaws).toEqual([])
      const found = JSON.stringify(await dumpStore(store))
      const { states, acknowledged } = statesOf(model, sent, isSmall)
      const state = states.slice(acknowledged).find((one) => textOf(one) === found)
      if (!state) throw new Error(`life ${life} finds none of the states from ${acknowledged} to ${states.length - 1}`)
      model = state
      sent = []
      const look = async (): Promise<void> => {
        const seen = JSON.stringify(await dumpStore(store))
        expect(seen).toBe(textOf(statesOf(model, sent, isSmall).states.at(-1) as Model))
      }
      if (isShrinking) await crowdOut(env, store, d)
      await work(env, store, d, sent, look)
      if (isShrinking) await work(env, store, d, sent, look)
      expect(store.failure).toBeUndefined()
    }
    let outcome: { error?: unknown } | undefined
    live().then(
      () => (outcome = {}),
      (error) => (outcome = { error }),
    )
    await world.run(() => outcome !== undefined || !world.alive('osd'))
    if (outcome && 'error' in outcome) throw outcome.error
    world.machine('osd').crashAtPoint = undefined
    world.kill('osd', kill)
  }
}

test.each(seedsFor({ long: 10, campaign: 500 }))('seed %i', (seed) => run(seed, false))
test.each(seedsFor({ long: 1, campaign: 50 }))('seed %i, while the file shrinks', (seed) => run(seed, true))
