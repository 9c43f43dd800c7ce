// A block file from another point in time than its KV store is refused, and no bad sector is mistaken for that.
import { expect, test } from 'vitest'
import { MixedFiles } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { type BlockStore, fsckBlockStore, logPlace, mkfsBlockStore, type ObjectKey, openBlockStore } from '../../../src/store/mod.ts'
import { damageBlock, SECTOR_FAULTS } from '../../support/bad-sectors.ts'

const path = '/osd'
const BLOCK = 4096
const LOG_BYTES = 128 << 10
const LOG_START = logPlace(LOG_BYTES).from / BLOCK
const cid = '1.0'
const oid = (n: number): ObjectKey => ({ hash: n, namespace: '', name: `object-${n}`, snap: 0 })
const seeds = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1)

/** A store that goes through runs of random writes and removals. */
class History {
  readonly world: SimWorld
  env
  #objects = 0

  constructor(seed: number) {
    this.world = new SimWorld({ seed })
    this.env = this.world.process('osd')
  }
  simulate(body: () => Promise<void>): Promise<void> {
    return this.world.run(body())
  }
  async create(): Promise<void> {
    await mkfsBlockStore(this.env, path, { sizeBytes: 64 << 20, logBytes: LOG_BYTES })
    const store = await this.open()
    await store.queueTransaction([{ op: 'createCollection', cid }])
    await store.close()
  }
  open(): Promise<BlockStore> {
    return openBlockStore(this.env, path, { failStop: true })
  }
  async run(writes: number, end: 'stop' | 'crash' = 'stop'): Promise<void> {
    const { random } = this.world
    const store = await this.open()
    for (let i = 0; i < writes; i++) {
      const data = [random.bytes(random.below(2) === 0 ? 6000 : 40_000)]
      await store.queueTransaction([{ op: 'write', cid, oid: oid(this.#objects++), offset: 0, data }])
    }
    if (end === 'stop') return store.close()
    this.world.kill('osd')
    this.env = this.world.process('osd')
  }
  /** @returns a function that puts the present block file back. */
  async archiveBlockFile(): Promise<() => Promise<void>> {
    const file = await this.env.disk.open(`${path}/block`, 'r')
    const bytes = (await file.read(0, await file.size())).slice()
    await file.close()
    return async () => {
      const target = await this.env.disk.open(`${path}/block`, 'rw')
      await target.truncate(0)
      await target.write(0, [bytes])
      await target.close()
    }
  }
}

test.each(seeds(12))('an older block file is refused until fsck accepts it (seed %i)', async (seed) => {
  const history = new History(seed)
  await history.simulate(async () => {
    const { random } = history.world
    await history.create()
    await history.run(1 + random.below(30))
    const putBack = await history.archiveBlockFile()
    for (let runs = 1 + random.below(4); runs > 0; runs--) await history.run(1 + random.below(30))
    await putBack()
    await expect(history.open()).rejects.toThrow(/block is older than/)
    expect((await fsckBlockStore(history.env, path)).errors[0]?.detail).toMatch(/block is older than/)
    await fsckBlockStore(history.env, path, { repair: true })
    await history.run(2)
  })
})

test.each(seeds(12))('no bad sector in the log is taken for a mixture (seed %i)', async (seed) => {
  for (let block = 0; block < LOG_BYTES / BLOCK; block += 1 + (block >> 2)) {
    const history = new History(seed)
    await history.simulate(async () => {
      const { random } = history.world
      await history.create()
      await history.run(random.below(20))
      await history.run(1 + random.below(seed % 3 === 0 ? 20 : 2), seed % 2 === 0 ? 'crash' : 'stop')
      const fault = random.pick(SECTOR_FAULTS)
      damageBlock(history.world.machine('osd').storage, `${path}/block`, LOG_START + block, fault, random)
      const outcome = await history.open().then(
        (store) => store.close(),
        (error: unknown) => error,
      )
      expect(outcome instanceof MixedFiles ? outcome.evidence : outcome, `${fault} in block ${block}`).toBeUndefined()
    })
  }
})
