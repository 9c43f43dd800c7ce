// One bad sector in a block file: under a system record, under other data, in a superblock, and in the write-ahead log.
import { expect, test } from 'vitest'
import type { Env } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { afterPrefix, COPY_PREFIX, keyBytes } from '../../../src/store/block/keys.ts'
import {
  type BlockStore,
  type CopyRule,
  fsckBlockStore,
  logPlace,
  mkfsBlockStore,
  type ObjectKey,
  openBlockStore,
  REPAIRED_LOSS,
  type StoreOp,
  type StoreTunables,
  UNRECORDED_LOSS,
} from '../../../src/store/mod.ts'
import { damageBlock, SECTOR_FAULTS, type SectorFault, writtenBlocks } from '../../support/bad-sectors.ts'

const path = '/osd'
const BLOCK = 4096
const [RECORDS, DATA] = ['1.0', '2.0']
const LOG_BYTES = 256 << 10
const FIRST_LOG_BLOCK = logPlace(LOG_BYTES).from / BLOCK
const rules: CopyRule[] = [
  { kind: 'all', collections: '1.' },
  { kind: 'some', collections: '2.', names: ['id.'], attrs: (attrs) => !attrs.has('plain') },
]
const unhurried = { applyDelayMs: 1e8, checkpointIdleMs: 1e8 }
const oid = (name: string): ObjectKey => ({ hash: 1, namespace: name.length % 2 ? 'space' : '', name, snap: 0 })
const write = (cid: string, name: string, length: number, value: number, offset = 0): StoreOp => ({
  op: 'write',
  cid,
  oid: oid(name),
  offset,
  data: [new Uint8Array(length).fill(value)],
})
const valuesOf = (store: BlockStore, cid: string, name: string): Promise<number[] | string> =>
  store.read(cid, oid(name), 0, 1 << 20).then(
    (bytes) => [...new Set(bytes)],
    (error: { code: string }) => error.code,
  )

class Rig {
  readonly world: SimWorld
  readonly repairs: string[] = []
  env: Env

  constructor(seed: number) {
    this.world = new SimWorld({ seed })
    this.env = this.world.process('osd')
  }
  get storage() {
    return this.world.machine('osd').storage
  }
  async create(): Promise<void> {
    await mkfsBlockStore(this.env, path, { sizeBytes: 64 << 20, logBytes: LOG_BYTES })
    const store = await openBlockStore(this.env, path)
    await store.queueTransaction([RECORDS, DATA].map((cid) => ({ op: 'createCollection', cid })))
    await store.close()
  }
  async open(given: readonly CopyRule[] | undefined, tunables: Partial<StoreTunables> = {}): Promise<BlockStore> {
    const store = await openBlockStore(this.env, path, { failStop: true, tunables, onRepair: (what) => void this.repairs.push(what) })
    if (given) store.keepCopies(given)
    return store
  }
  crash(): void {
    this.world.kill('osd')
    this.env = this.world.process('osd')
  }
  damage(block: number, fault: SectorFault): void {
    damageBlock(this.storage, `${path}/block`, block, fault, this.world.random)
  }
  async blockOf(store: BlockStore, cid: string, name: string, index = 0): Promise<number> {
    return ((await store.diskOffset(cid, oid(name), index * BLOCK)) as number) / BLOCK
  }
  async countCopies(): Promise<number> {
    const kv = await this.env.kv.open(`${path}/db`)
    let count = 0
    for await (const _ of kv.iterate({ gte: keyBytes(COPY_PREFIX), lt: keyBytes(afterPrefix(COPY_PREFIX)) })) count++
    await kv.close()
    return count
  }
}
function inRig(seed: number, story: (rig: Rig) => Promise<void>): Promise<void> {
  const rig = new Rig(seed)
  return rig.world.run(rig.create().then(() => story(rig)))
}

const NAMES = ['a', 'bb', 'id.a', 'id.bb']
async function changeAtRandom({ world: { random } }: Rig, store: BlockStore): Promise<void> {
  const [cid, name, other] = [random.pick([RECORDS, DATA]), random.pick(NAMES), random.pick(NAMES)]
  const at = { cid, oid: oid(name) }
  const written = write(cid, name, random.pick([1, 300, BLOCK, 9000, 50_000]), 1 + random.below(255), random.pick([0, 0, 100, 3 * BLOCK]))
  const choices: StoreOp[][] = [
    [written],
    [written],
    [{ op: 'truncate', ...at, size: 0 }, written],
    [{ op: 'truncate', ...at, size: random.below(3 * BLOCK) }],
    [{ op: 'zero', ...at, offset: random.below(BLOCK), length: random.below(3 * BLOCK) }],
    [{ op: 'remove', ...at }],
    [written, { op: random.pick(['clone', 'rename'] as const), ...at, to: oid(other) }],
    [{ op: 'setAttrs', ...at, attrs: new Map([['plain', new Uint8Array(1)]]) }],
    [{ op: 'clearAttrs', ...at }],
  ]
  if (random.chance(0.02))
    await store.queueTransaction([
      { op: 'removeCollection', cid },
      { op: 'createCollection', cid },
    ])
  await store.queueTransaction(random.pick(choices))
  if (random.chance(0.2)) await store.stat(cid, oid(name))
}

test.each(Array.from({ length: 25 }, (_, i) => i + 1))(
  'exactly the blocks of system records have copies after any history: seed %i',
  (seed) =>
    inRig(seed, async (rig) => {
      const { random } = rig.world
      const tunables = { applyDelayMs: random.pick([1, 500]), shrinkMinBytes: 0, shrinkDelayMs: 5 }
      for (let life = 0; life < 4; life++) {
        // A store without rules behaves like an earlier release.
        const store = await rig.open(life === 3 || random.chance(0.7) ? rules : undefined, tunables)
        for (let i = random.below(40); i > 0; i--) await changeAtRandom(rig, store)
        if (life === 3 || random.chance(0.5)) await rig.world.sleep(1000)
        if (life === 3) await store.queueTransaction([write(RECORDS, 'a', 50_000, 9)])
        if (life === 3 || random.chance(0.5)) await store.close()
        else rig.crash()
      }
      let store = await rig.open(undefined, { shrinkDelayMs: 1e8 })
      const records: { cid: string; name: string; bytes: Uint8Array }[] = []
      const blocks: number[] = []
      for (const [cid, name] of [RECORDS, DATA].flatMap((cid) => NAMES.map((name) => [cid, name] as const))) {
        if (!(await store.stat(cid, oid(name)))) continue
        if (cid === DATA && (!name.startsWith('id.') || (await store.getAttr(cid, oid(name), 'plain')))) continue
        const bytes = await store.read(cid, oid(name), 0, 1 << 20)
        records.push({ cid, name, bytes })
        for (let i = 0; i * BLOCK < bytes.length; i++) blocks.push(await rig.blockOf(store, cid, name, i))
      }
      await store.close()
      expect(await rig.countCopies()).toBe(blocks.filter((block) => block > 0).length)
      for (const block of blocks) if (block > 0) rig.damage(block, random.pick(SECTOR_FAULTS))
      store = await rig.open(rules)
      for (const { cid, name, bytes } of records) expect(Buffer.compare(await store.read(cid, oid(name), 0, 1 << 20), bytes)).toBe(0)
      await store.close()
      expect(rig.repairs[0]).toMatch(/^block \d+ of \/osd\/block \(object/)
      expect((await fsckBlockStore(rig.env, path)).errors).toEqual([])
    }),
)

test.each(SECTOR_FAULTS)('a write to part of a damaged record keeps the rest of it: %s', (fault) =>
  inRig(1, async (rig) => {
    const store = await rig.open(rules)
    await store.queueTransaction([write(RECORDS, 'a', 1000, 1)])
    await rig.world.sleep(1000)
    rig.damage(await rig.blockOf(store, RECORDS, 'a'), fault)
    await store.queueTransaction([write(RECORDS, 'a', 10, 2, 1000)])
    expect([await valuesOf(store, RECORDS, 'a'), rig.repairs.length]).toEqual([[1, 2], 1])
  }),
)

test.each(SECTOR_FAULTS)('fsck names the one bad block of each object, and a repair restores records: %s', (fault) =>
  inRig(1, async (rig) => {
    const store = await rig.open(rules)
    await store.queueTransaction([RECORDS, DATA].map((cid) => write(cid, 'a', 20 * BLOCK, 1)))
    const blocks = [await rig.blockOf(store, RECORDS, 'a', 7), await rig.blockOf(store, DATA, 'a', 7)]
    await store.close()
    for (const block of blocks) rig.damage(block, fault)
    const record = { object: `${RECORDS}/space/a`, detail: expect.stringContaining(`block ${blocks[0]}; the right content is known`) }
    const data = { object: `${DATA}/space/a`, detail: expect.stringMatching(/^offset 28672: [a-z ]+ \d+$/), repaired: false }
    for (const repair of [false, true])
      expect((await fsckBlockStore(rig.env, path, { repair })).errors).toMatchObject([{ ...record, repaired: repair }, data])
    expect((await fsckBlockStore(rig.env, path)).errors).toMatchObject([data])
    // No record is lost, so the OSD must not be told of a loss.
    expect(await (await rig.open(rules)).getMeta(REPAIRED_LOSS)).toBeUndefined()
  }),
)

test('an outdated copy is never returned', () =>
  inRig(1, async (rig) => {
    let block = 0
    for (const value of [1, 2]) {
      const store = await rig.open(value === 1 ? rules : undefined)
      await store.queueTransaction([write(RECORDS, 'a', 1000, value)])
      block = await rig.blockOf(store, RECORDS, 'a')
      await store.close()
    }
    rig.damage(block, 'garbage')
    expect([await rig.countCopies(), await valuesOf(await rig.open(rules), RECORDS, 'a')]).toEqual([1, 'EIO'])
  }))

test('damage after the end of an object loses nothing, and damage to its last byte is found', () =>
  inRig(1, async (rig) => {
    const before = await rig.open(undefined)
    await before.queueTransaction(['a', 'b'].map((name) => write(DATA, name, BLOCK + 1000, 1)))
    const [a, b] = [await rig.blockOf(before, DATA, 'a', 1), await rig.blockOf(before, DATA, 'b', 1)]
    await before.close()
    for (const offset of [a * BLOCK + 1000, b * BLOCK + 999]) rig.storage.inode(`${path}/block`).corrupt(offset)
    const store = await rig.open(undefined)
    expect([await valuesOf(store, DATA, 'a'), await valuesOf(store, DATA, 'b')]).toEqual([[1], 'EIO'])
    expect(rig.repairs).toHaveLength(1)
    await store.close()
    expect((await fsckBlockStore(rig.env, path)).errors.map(({ object }) => object)).toEqual([expect.stringContaining('b')])
  }))

test('fsck rebuilds a last block exactly if a read would', () =>
  inRig(1, async (rig) => {
    const cases = [1, 1000, BLOCK - 1, BLOCK + 1, 300 * BLOCK + 7].flatMap((size) =>
      [(size % BLOCK) - 1, size % BLOCK, BLOCK - 1].map((at, i) => ({ name: `${size}-${i}`, size, at, isLost: i === 0 })),
    )
    const before = await rig.open(undefined)
    const offsets: number[] = []
    for (const { name, size, at } of cases) {
      await before.queueTransaction([write(DATA, name, size, 1)])
      offsets.push((await rig.blockOf(before, DATA, name, Math.floor(size / BLOCK))) * BLOCK + at)
    }
    await before.close()
    for (const offset of offsets) rig.storage.inode(`${path}/block`).corrupt(offset)
    const { errors } = await fsckBlockStore(rig.env, path, { repair: true })
    const store = await rig.open(undefined)
    for (const { name, size, isLost } of cases) {
      expect(errors.find(({ object }) => object?.endsWith(`/${name}`))?.repaired, name).toBe(!isLost)
      const last = await store.read(DATA, oid(name), size - 1, 1).catch((error: { code: string }) => error.code)
      expect(typeof last === 'string' ? last : [...last], name).toEqual(isLost ? 'EIO' : [1])
    }
    expect(rig.repairs).toEqual([])
  }))

test('a store that was closed with all its copies does not search its objects again', () =>
  inRig(1, async (rig) => {
    let tests = 0
    const counting: CopyRule[] = [{ kind: 'counted', collections: '2.', attrs: () => ++tests < 0 }]
    const counts: number[] = []
    for (let life = 0; life < 2; life++) {
      const store = await rig.open(counting)
      if (life === 0) await store.queueTransaction([write(DATA, 'a', 10, 1)])
      await rig.world.sleep(1000)
      await store.close()
      counts.push(tests)
    }
    expect(counts[0]).toBeGreaterThan(0)
    expect(counts[1]).toBe(counts[0])
  }))

test('after a crash, only the objects in the log are searched, and they get their copies', () =>
  inRig(1, async (rig) => {
    const searched = new Set<number | undefined>()
    const counting: CopyRule[] = [{ kind: 'counted', collections: '2.', attrs: (attrs) => searched.add(attrs.get('n')?.[0]).size > 0 }]
    const numbered = (name: string, n: number): StoreOp[] => [
      write(DATA, name, 10, n),
      { op: 'setAttrs', cid: DATA, oid: oid(name), attrs: new Map([['n', Uint8Array.of(n)]]) },
    ]
    let store = await rig.open(counting)
    await store.queueTransaction([...numbered('a', 1), ...numbered('b', 2)])
    await rig.world.sleep(1000)
    await store.queueTransaction([...numbered('c', 3), { op: 'remove', cid: DATA, oid: oid('b') }])
    rig.crash()
    searched.clear()
    store = await rig.open(counting)
    await rig.world.sleep(1000)
    await store.close()
    expect([searched, await rig.countCopies()]).toEqual([new Set([2, 3]), 2])
  }))

test('an unreadable sector fails only the reads that need it, and its object can be changed, replaced and removed', () =>
  inRig(1, async (rig) => {
    const store = await rig.open(rules, { shrinkMinBytes: 0, shrinkDelayMs: 100 })
    await store.queueTransaction([write(DATA, 'gap', 8 << 20, 9)])
    for (const name of ['a', 'b', 'c', 'd']) await store.queueTransaction([write(DATA, name, 20 * BLOCK, 1)])
    await rig.world.sleep(1000)
    for (const name of ['a', 'b', 'c']) rig.damage(await rig.blockOf(store, DATA, name, 7), 'unreadable')
    await expect(store.read(DATA, oid('a'), 0, 1 << 20)).rejects.toThrow(`cannot read object 2.0/space/a at offset ${7 * BLOCK}`)
    expect((await store.read(DATA, oid('a'), 8 * BLOCK, 1 << 20)).length).toBe(12 * BLOCK)
    // The shrinker moves the other objects.
    const before = await rig.blockOf(store, DATA, 'd')
    await store.queueTransaction([{ op: 'remove', cid: DATA, oid: oid('gap') }])
    await rig.world.sleep(5000)
    expect(await rig.blockOf(store, DATA, 'd')).toBeLessThan(before)
    await store.queueTransaction([write(DATA, 'a', 10, 2, 7 * BLOCK + 5), write(DATA, 'b', 20 * BLOCK, 2)])
    await store.queueTransaction([{ op: 'remove', cid: DATA, oid: oid('c') }])
    expect(await Promise.all(['a', 'b', 'c', 'd'].map((name) => valuesOf(store, DATA, name)))).toEqual(['EIO', [2], 'ENOENT', [1]])
    await store.close()
  }))

test.each(SECTOR_FAULTS)('a mount rewrites a damaged superblock, and needs nothing from the log of a closed store: %s', async (fault) => {
  for (const block of [0, 1, FIRST_LOG_BLOCK, FIRST_LOG_BLOCK + 1, FIRST_LOG_BLOCK + 2]) {
    await inRig(1, async (rig) => {
      let store = await rig.open(rules)
      await store.queueTransaction([write(DATA, 'a', 1000, 1)])
      await store.close()
      rig.damage(block, fault)
      for (let life = 0; life < 2; life++) {
        store = await rig.open(rules)
        expect([store.flaws, await valuesOf(store, DATA, 'a')]).toEqual([[], [1]])
        await store.close()
      }
      const expected = block < 2 ? [`copy ${block} of the superblock`] : fault === 'unreadable' ? ['of the write-ahead log'] : []
      expect(rig.repairs).toEqual(expected.map((text) => expect.stringContaining(text)))
      expect((await fsckBlockStore(rig.env, path)).errors).toEqual([])
    })
  }
})

test.each(SECTOR_FAULTS)(
  'after a crash, damage to any block of the log keeps the earlier transactions and is reported: %s',
  async (fault) => {
    const names = ['a', 'b', 'c']
    // Each frame has two blocks: the header with the record, and the data.
    for (let at = 0; at < 2 * names.length; at++) {
      await inRig(1, async (rig) => {
        let store = await rig.open(undefined, unhurried)
        for (const name of names) await store.queueTransaction([write(DATA, name, BLOCK, 7)])
        // The receipt of the last frame reaches the disk.
        await rig.world.sleep(100)
        rig.storage.settle()
        rig.crash()
        expect(writtenBlocks(rig.storage, `${path}/block`).has(FIRST_LOG_BLOCK + at)).toBe(true)
        rig.damage(FIRST_LOG_BLOCK + at, fault)
        const [frame, isHeader] = [at >> 1, at % 2 === 0]
        const expected = names.map((_, i) => (i < frame ? [7] : isHeader ? 'ENOENT' : i === frame ? 'EIO' : [7]))
        const flaws = [expect.stringContaining('write-ahead log')]
        for (let life = 0; life < 3; life++) {
          store = await rig.open(undefined)
          expect([store.flaws, await Promise.all(names.map((name) => valuesOf(store, DATA, name)))]).toEqual([
            life < 2 ? flaws : [],
            expected,
          ])
          if (life === 1) await store.setMeta(UNRECORDED_LOSS, '')
          rig.crash()
        }
      })
    }
  },
)
