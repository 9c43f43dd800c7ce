// A run of bad, stale or misplaced sectors in the block file of a closed store, and a block file that is too short. No metadata is lost,
// and only the objects with data in the run become unreadable.
import assert from 'node:assert/strict'
import { expect, test } from 'vitest'
import type { Env } from '../../../src/env/mod.ts'
import { type SimStorage, SimWorld } from '../../../src/env/sim/mod.ts'
import { expandBlockStore } from '../../../src/store/block/expand.ts'
import { CUT_LOG } from '../../../src/store/block/mount.ts'
import {
  type BlockStore,
  Damage,
  fsckBlockStore,
  logPlace,
  mkfsBlockStore,
  type ObjectKey,
  openBlockStore,
  readSuspects,
} from '../../../src/store/mod.ts'
import { damageRun, RUN_FAULTS } from '../../support/bad-sectors.ts'
import { seedsFor } from '../../support/seeds.ts'

const path = '/osd'
const FILE = `${path}/block`
const BLOCK = 4096
const LOG_BYTES = 256 << 10
const LOG = { from: logPlace(LOG_BYTES).from / BLOCK, to: logPlace(LOG_BYTES).to / BLOCK }
const SMALL_STORE_BYTES = 3 << 19
const cid = '1.0'
const oid = (name: string): ObjectKey => ({ hash: 1, namespace: '', name, snap: 0 })
const SEEDS = seedsFor({ long: 2, campaign: 20 })

interface Stored {
  readonly storage: SimStorage
  /** The same store at an earlier time, when it had a smaller capacity. */
  readonly earlier: SimStorage
  readonly objects: ReadonlyMap<string, { readonly content: Uint8Array; readonly blocks: readonly number[] }>
}

/** Fills a store on both sides of its log, in several runs. The last run is short, so that one run of sectors can cover all its frames. */
async function fill(seed: number): Promise<Stored> {
  const world = new SimWorld({ seed })
  const { random } = world
  const env = world.process('osd')
  const { storage } = world.machine('osd')
  const contents = new Map<string, Uint8Array>()
  const write = async (count: number): Promise<void> => {
    const store = await openBlockStore(env, path)
    if (contents.size === 0) await store.queueTransaction([{ op: 'createCollection', cid }])
    for (let i = 0; i < count; i++) {
      const name = `object-${random.below(1000)}`
      const content = random.bytes(random.pick([100, 6000, 40_000, 100_000]))
      contents.set(name, content)
      const at = { cid, oid: oid(name) }
      await store.queueTransaction([
        { op: 'remove', ...at },
        { op: 'write', ...at, offset: 0, data: [content] },
      ])
    }
    await store.close()
  }
  const run = async (): Promise<Stored> => {
    await mkfsBlockStore(env, path, { sizeBytes: SMALL_STORE_BYTES, logBytes: LOG_BYTES })
    await write(15)
    const earlier = storage.copy()
    await expandBlockStore(env, path, 64 << 20)
    await write(50)
    await write(2)
    const store = await openBlockStore(env, path)
    const objects = new Map<string, { content: Uint8Array; blocks: number[] }>()
    for (const [name, content] of contents) {
      const blocks: number[] = []
      for (let at = 0; at < content.length; at += BLOCK) blocks.push(((await store.diskOffset(cid, oid(name), at)) as number) / BLOCK)
      objects.set(name, { content, blocks })
    }
    await store.close()
    storage.settle()
    return { storage, earlier, objects }
  }
  return world.run(run())
}

function onCopy({ storage }: Stored, seed: number, trial: (env: Env, world: SimWorld) => Promise<void>): Promise<void> {
  const world = new SimWorld({ seed })
  world.setStorage('osd', storage.copy())
  return world.run(trial(world.process('osd'), world))
}
const fileIn = (world: SimWorld) => world.machine('osd').storage.inode(FILE)
const namesWith = ({ objects }: Stored, isHit: (block: number) => boolean): string[] =>
  [...objects].flatMap(([name, { blocks }]) => (blocks.some(isHit) ? name : [])).sort()

/** @returns the objects that fail with EIO. All others must have their content. */
async function unreadableIn(store: BlockStore, { objects }: Stored, flaws: readonly string[] = []): Promise<string[]> {
  assert.deepEqual(store.flaws, flaws)
  const listed = await store.listObjects(cid, { max: 1000 })
  assert.deepEqual(listed.objects.map(({ name }) => name).sort(), [...objects.keys()].sort())
  const unreadable: string[] = []
  for (const [name, { content }] of objects) {
    const read = await store.read(cid, oid(name), 0, content.length).catch((error: Error) => error)
    if (read instanceof Damage) unreadable.push(name)
    else
      assert.ok(
        read instanceof Uint8Array && Buffer.compare(read, content) === 0,
        `${name}: ${read instanceof Error ? read : 'wrong bytes'}`,
      )
  }
  return unreadable.sort()
}

test.each(RUN_FAULTS)('a run of sectors costs only the objects with data in it: %s', async (fault) => {
  for (const seed of SEEDS) {
    const stored = await fill(seed)
    const other = await fill(seed + 1000)
    const blocks = stored.storage.inode(FILE).size / BLOCK
    const runs = [
      ...[0, 1, 2, LOG.from - 20, LOG.from, LOG.from + 20, LOG.to - 10, (seed * 97) % blocks].map((start) => ({ start, count: 32 })),
      ...[0, LOG.to, (seed * 89) % 128].map((start) => ({ start, count: 128 })),
      { start: 0, count: 1 },
      { start: 0, count: 256 },
    ]
    for (const run of runs)
      await onCopy(stored, seed, async (env, world) => {
        const what = `seed ${seed}, ${run.count} sectors from ${run.start}`
        // Half of the misplaced runs were meant for the same place in another OSD's file.
        const source = seed % 2 === 0 ? { file: other.storage.inode(FILE), start: run.start } : undefined
        damageRun(fileIn(world), run, fault, world.random, stored.earlier.inode(FILE), source)
        const isHit = (block: number): boolean => block >= run.start && block < run.start + run.count
        const store = await openBlockStore(env, path)
        expect(namesWith(stored, isHit), what).toEqual(expect.arrayContaining(await unreadableIn(store, stored)))
        await store.close()
        const { errors } = await fsckBlockStore(env, path)
        expect(
          errors.filter(({ kind }) => kind !== 'data'),
          what,
        ).toEqual([])
      })
  }
})

test("another store's block file is refused, and stays unchanged", async () => {
  const stored = await fill(1)
  const foreign = (await fill(2)).storage.inode(FILE)
  await onCopy(stored, 1, async (env, world) => {
    const bytes = foreign.read(0, foreign.size)
    fileIn(world).truncate(0)
    fileIn(world).write(0, [bytes])
    await expect(openBlockStore(env, path)).rejects.toThrow('belong to different stores')
    expect(Buffer.compare(fileIn(world).read(0, bytes.length + 1), bytes)).toBe(0)
  })
})

test('a block file that is too short names the objects that it has cut off, also after it has grown again', async () => {
  for (const seed of SEEDS) {
    const stored = await fill(seed)
    const last = Math.max(...[...stored.objects.values()].flatMap(({ blocks }) => blocks))
    for (const end of [last + 1, last + 0.5, last, last - 32, LOG.to, LOG.from + 1, LOG.from, 20])
      await onCopy(stored, seed, async (env, world) => {
        fileIn(world).truncate(end * BLOCK)
        const lost = namesWith(stored, (block) => block + 1 > end)
        for (let start = 0; start < 2; start++) {
          const store = await openBlockStore(env, path)
          expect((await readSuspects(store)).map(({ name }) => name).sort(), `seed ${seed}, ${end} blocks`).toEqual(lost)
          expect(lost).toEqual(expect.arrayContaining(await unreadableIn(store, stored, end < LOG.to ? [CUT_LOG] : [])))
          await store.queueTransaction([{ op: 'write', cid, oid: oid('large'), offset: 0, data: [new Uint8Array(1 << 20)] }])
          await store.queueTransaction([{ op: 'remove', cid, oid: oid('large') }])
          await store.close()
        }
      })
  }
})
