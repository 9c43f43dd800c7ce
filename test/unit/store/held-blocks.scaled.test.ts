// Leased and reserved blocks of a block store against a model, through overwrites, deletions, clones, shrinks and power cuts.
import assert from 'node:assert/strict'
import { expect, test } from 'vitest'
import { hashPieces, wholeBlocks } from '../../../src/base/mod.ts'
import { SimRandom, SimWorld } from '../../../src/env/sim/mod.ts'
import { type BlockStore, fsckBlockStore, type HeldBlocks, mkfsBlockStore, openBlockStore, type StoreOp } from '../../../src/store/mod.ts'
import { stamped } from '../../support/bytes.ts'
import { hasUsualSeeds, seedsFor } from '../../support/seeds.ts'

const [BLOCK, MIB] = [4096, 1 << 20]
const [PATH, CID] = ['/osd', '1.0']
const LOG_BYTES = 128 << 10
/** The length of the file of an empty store. */
const EMPTY_FILE_BYTES = MIB + LOG_BYTES
const OBJECTS = 6
const NOTHING = Buffer.alloc(0)
const SEEDS = seedsFor({ short: 1, long: 8, campaign: 100 }, [485_967_427])

const at = (n: number) => ({ cid: CID, oid: { hash: n, namespace: '', name: `o${n}`, snap: 0 } })
const spaceOf = (all: readonly Buffer[]): number => all.reduce((sum, { length }) => sum + wholeBlocks(length), 0)

interface Held {
  readonly blocks: HeldBlocks
  /** From the start of the first block. */
  readonly data: Buffer
  mayBeRevoked?: boolean
}

class Model {
  readonly world: SimWorld
  readonly counts = { leased: 0, committed: 0, refused: 0, revoked: 0 }
  shrinkMinBytes = 0
  readonly #random: SimRandom
  /** A small store fills up, and a large one shrinks. */
  readonly #isSmall: boolean
  #store!: BlockStore
  #capacity = 0
  #contents = 0
  readonly #objects: Buffer[] = Array(OBJECTS).fill(NOTHING)
  #unsettled: { readonly n: number; readonly data: Buffer } | undefined
  #leases: Held[] = []
  #reserved: Held[] = []

  constructor(seed: number, isSmall: boolean) {
    this.world = new SimWorld({ seed, rareSites: isSmall ? 0 : 0.3 })
    this.#random = new SimRandom(seed, 'steps')
    this.#isSmall = isSmall
  }

  /** Mounts the store, and checks that it has every acknowledged change and no part of any other. */
  async start(): Promise<void> {
    const env = this.world.process('osd')
    const isNew = this.#capacity === 0
    if (isNew) await mkfsBlockStore(env, PATH, { logBytes: LOG_BYTES, sizeBytes: (this.#isSmall ? 1.5 : 64) * MIB })
    assert.deepEqual((await fsckBlockStore(env, PATH)).errors, [])
    const shrinking = this.#isSmall ? {} : { shrinkMinBytes: this.shrinkMinBytes, shrinkDelayMs: 10 }
    this.#store = await openBlockStore(env, PATH, { tunables: { applyDelayMs: 20, ...shrinking } })
    if (isNew) await this.#store.queueTransaction([{ op: 'createCollection', cid: CID }])
    this.#capacity ||= await this.#freeBytes()
    this.#leases = []
    this.#reserved = []
    await this.checkObjects()
  }

  async checkObjects(): Promise<void> {
    for (const [n, expected] of this.#objects.entries()) {
      const found = (await this.#store.stat(CID, at(n).oid)) ? await this.#store.read(CID, at(n).oid, 0, 64 * MIB) : NOTHING
      if (this.#unsettled?.n === n && this.#unsettled.data.equals(found)) this.#objects[n] = this.#unsettled.data
      else assert(expected.equals(found), `object ${n} has other data`)
    }
    this.#unsettled = undefined
  }

  get #file() {
    return this.world.machine('osd').storage.inode(`${PATH}/block`)
  }
  async #freeBytes(): Promise<number> {
    return (await this.#store.space()).cleanupBytes as number
  }

  /** A write may fail only for lack of space that no lease holds, and may end leases only if it needs their space. */
  async #allocating(bytes: number, write: () => Promise<boolean>): Promise<boolean> {
    const needed = spaceOf([...this.#objects, ...this.#reserved.map(({ data }) => data)]) + bytes + 2 * BLOCK
    if (needed + spaceOf(this.#leases.map(({ data }) => data)) > this.#capacity) for (const lease of this.#leases) lease.mayBeRevoked = true
    if (await write()) return true
    assert(needed > this.#capacity, 'a write that fits was refused')
    this.counts.refused++
    return false
  }

  /** Sometimes takes a lease while the transaction is running. */
  async #change(n: number, data: Buffer, newBytes: number, ops: StoreOp[]): Promise<void> {
    this.#unsettled = { n, data }
    const applying = this.#allocating(newBytes, () =>
      this.#store.queueTransaction(ops).then(
        () => true,
        (error) => (error.code === 'ENOSPC' ? false : Promise.reject(error)),
      ),
    )
    const blocks = data.length > 0 && this.#random.chance(0.2) ? await this.#store.lease(CID, at(n).oid, 0, data.length) : undefined
    if (await applying) this.#objects[n] = data
    this.#unsettled = undefined
    if (blocks) this.#leases.push({ blocks, data: this.#objects[n]!.subarray(0, data.length) })
  }

  write(n: number, offset: number, length: number): Promise<void> {
    const [old, data] = [this.#objects[n]!, stamped(++this.#contents, length)]
    const after = Buffer.concat([old.subarray(0, offset), data, old.subarray(offset + length)])
    return this.#change(n, after, length, [{ op: 'write', ...at(n), offset, data: [data] }])
  }
  remove(n: number): Promise<void> {
    return this.#change(n, NOTHING, 0, [{ op: 'remove', ...at(n) }])
  }

  async lease(n: number, offset: number, end: number): Promise<void> {
    const blocks = await this.#store.lease(CID, at(n).oid, offset, end - offset)
    if (blocks) this.#leases.push({ blocks, data: this.#objects[n]!.subarray(offset - (offset % BLOCK), end) })
  }

  async reserve(length: number): Promise<void> {
    const data = stamped(++this.#contents, length)
    await this.#allocating(length, async () => {
      const blocks = await this.#store.reserve([data])
      if (blocks) this.#reserved.push({ blocks, data })
      return blocks !== undefined
    })
  }

  /** Replaces an object with the oldest reserved pieces, up to the first piece that ends inside a block. */
  #commit(n: number): Promise<void> {
    const pieces = this.#reserved.splice(0, this.#reserved.findIndex(({ data }) => data.length % BLOCK !== 0) + 1 || 3)
    const data = pieces.map((piece) => piece.data)
    const writes = pieces.map(
      ({ blocks }, i): StoreOp => ({ op: 'write', ...at(n), offset: spaceOf(data.slice(0, i)), data: [], staged: blocks }),
    )
    this.counts.committed += pieces.length
    return this.#change(n, Buffer.concat(data), 0, [{ op: 'truncate', ...at(n), size: 0 }, ...writes])
  }

  /** Reads held blocks from the file, as a client does, and releases them. */
  #release(all: readonly Held[]): void {
    for (const { blocks, data, mayBeRevoked } of all) {
      const bytes = Buffer.concat(blocks.runs.map(({ start, count }) => this.#file.read(start * BLOCK, count * BLOCK)))
      const isVerified = hashPieces(bytes).join() === blocks.sums.join()
      assert(isVerified ? data.equals(bytes.subarray(0, data.length)) : mayBeRevoked, 'held blocks have changed')
      if (!blocks.isStaged) this.counts[isVerified ? 'leased' : 'revoked']++
      blocks.release()
    }
  }

  async step(): Promise<void> {
    const random = this.#random
    const n = random.below(OBJECTS)
    const [old, other] = [this.#objects[n]!, (n + 1) % OBJECTS]
    const sometimesAligned = (bytes: number): number => (random.chance(0.6) ? bytes - (bytes % BLOCK) : bytes)
    const offset = sometimesAligned(random.below(old.length || 1))
    const upTo = (bytes: number): number => BLOCK + sometimesAligned(random.below(bytes))
    const releaseOne = (held: Held[]) => () => this.#release(held.splice(random.below(held.length + 1), 1))
    const always = [
      () => this.write(n, offset, upTo(20_000)),
      () => this.write(n, offset, upTo(400_000)),
      () => this.reserve(upTo(400_000)),
      () => this.reserve(upTo(100_000)),
      () => this.#commit(n),
      releaseOne(this.#leases),
      releaseOne(this.#reserved),
      () => this.world.sleep(random.below(100)),
    ]
    const onData = [
      () => this.lease(n, 0, old.length),
      () => this.lease(n, offset, Math.min(old.length, offset + upTo(200_000))),
      () => this.remove(n),
      () => this.#change(n, old.subarray(0, offset), 0, [{ op: 'truncate', ...at(n), size: offset }]),
      () => this.#change(other, old, 0, [{ op: 'clone', ...at(n), to: at(other).oid }]),
    ]
    await random.pick<() => unknown>(old.length > 0 ? [...always, ...onData] : always)()
  }

  /** Deletes all objects, and releases the held blocks once the store is idle. All space must then return without another write. */
  async checkSpaceReturns(): Promise<void> {
    for (let n = 0; n < OBJECTS; n++) await this.remove(n)
    await this.world.sleep(2000)
    this.#release([...this.#leases.splice(0), ...this.#reserved.splice(0)])
    await this.world.sleep(60_000)
    expect(await this.#freeBytes()).toBe(this.#capacity)
    if (!this.#isSmall) expect(this.#file.size).toBe(EMPTY_FILE_BYTES)
  }
}

async function runSeed(seed: number, isSmall: boolean): Promise<Model['counts']> {
  const model = new Model(seed, isSmall)
  const { world } = model
  const steps = async (count: number): Promise<void> => {
    for (let n = 0; n < count && world.alive('osd'); n++) await model.step()
  }
  for (let life = 0; life < 3; life++) {
    await world.run(model.start())
    world.machine('osd').crashAt(1 + world.random.below(200), { powerLoss: world.random.chance(0.8) })
    // The first step can crash before it awaits anything.
    const death = new Promise((resolve) => world.onDeath(resolve))
    await world.run(Promise.race([death, steps(10_000)]))
    // A step may still be sleeping.
    await world.run(100)
  }
  await world.run(model.start())
  await world.run(steps(200))
  await world.run(model.checkObjects())
  await world.run(model.checkSpaceReturns())
  return model.counts
}

test.for(SEEDS)('seed %i: held blocks keep their data while the file shrinks, and none is leaked', async (seed) => {
  const { leased, committed, refused, revoked } = await runSeed(seed, false)
  expect(Math.min(leased, committed)).toBeGreaterThan(0)
  expect([refused, revoked]).toEqual([0, 0])
})

test.for(SEEDS)('seed %i: in a nearly full store, leases make no write fail, and their checksums reveal reused blocks', async (seed) => {
  const { leased, committed, refused, revoked } = await runSeed(seed, true)
  expect(Math.min(leased, committed)).toBeGreaterThan(0)
  // A few seeds never fill the store.
  if (hasUsualSeeds) expect(refused + revoked).toBeGreaterThan(0)
})

async function play(isSmall: boolean, story: (model: Model) => Promise<unknown>): Promise<Model['counts']> {
  const model = new Model(1, isSmall)
  // With less, the gap before the log keeps the shrinker trying.
  model.shrinkMinBytes = MIB
  for (const part of [() => model.start(), () => story(model), () => model.checkSpaceReturns()]) await model.world.run(part(), 3_600_000)
  return model.counts
}

test('the file shrinks when the lease on a deleted object ends', async () => {
  expect(await play(false, (model) => model.write(0, 0, 4 * MIB).then(() => model.lease(0, 0, 4 * MIB)))).toMatchObject({ leased: 1 })
})

test('the file shrinks when reserved blocks are given up', async () => {
  expect(await play(false, (model) => model.reserve(4 * MIB))).toMatchObject({ refused: 0 })
})

test.for(['leased', 'reserved'])('the file shrinks promptly after %s blocks have held its end for a long time', async (kind) => {
  const counts = await play(false, async (model) => {
    await model.write(0, 0, 8 * MIB)
    await (kind === 'leased' ? model.write(1, 0, MIB).then(() => model.lease(1, 0, MIB)) : model.reserve(MIB))
    await model.remove(0)
    await model.world.sleep(1_200_000)
  })
  expect(counts).toMatchObject({ refused: 0, revoked: 0 })
})

test.for(['write', 'reserve'] as const)('a lease is kept if a checkpoint frees enough space for a %s', async (kind) => {
  const counts = await play(true, async (model) => {
    await model.write(0, 0, MIB / 4)
    await model.lease(0, 0, MIB / 4)
    await model.write(1, 0, MIB)
    for (const n of [0, 1]) await model.remove(n)
    await (kind === 'write' ? model.write(2, 0, MIB) : model.reserve(MIB))
    for (let n = 0; n < 20; n++) await model.write(3, 0, MIB / 16)
  })
  expect(counts).toMatchObject({ leased: 1, refused: 0, revoked: 0 })
})
