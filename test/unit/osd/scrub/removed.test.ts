// Objects that only some replicas have. Removed objects stay removed, lost objects are restored, and undecidable cases are reported and
// left alone.
import { expect, test } from 'vitest'
import { pgIdString, utf8 } from '../../../../src/base/mod.ts'
import type { ScrubKind } from '../../../../src/osd/scrub/scrubber.ts'
import type { ObjectKey, StoreOp } from '../../../../src/store/types.ts'
import { PG, POOL, TestCluster } from '../harness.ts'

interface Kind {
  readonly name: string
  readonly osds: number
  readonly code?: readonly [k: number, m: number]
}
const kinds: readonly Kind[] = [
  { name: 'size 2', osds: 2 },
  { name: 'size 3', osds: 3 },
  { name: '2+1', osds: 3, code: [2, 1] },
  { name: '2+2', osds: 4, code: [2, 2] },
]

class Members {
  readonly cluster: TestCluster
  readonly #coded: boolean
  constructor(cluster: TestCluster, coded: boolean) {
    this.cluster = cluster
    this.#coded = coded
  }
  static async start({ osds, code }: Kind, seed: number, options: Record<string, unknown> = {}): Promise<Members> {
    const cluster = new TestCluster(seed, osds, options)
    await cluster.startAll()
    if (code) cluster.mon.createErasurePool(code[0], code[1], { pgNum: 1, pgpNum: 1 })
    else cluster.mon.createPool({ pgNum: 1, pgpNum: 1, size: osds, minSize: 1 })
    await cluster.waitClean()
    return new Members(cluster, code !== undefined)
  }
  get #acting(): readonly number[] {
    return this.cluster.mon.map.pgToUpActing(PG).acting
  }
  #at(which: number) {
    const osd = this.#acting[which] as number
    return { store: this.cluster.running.get(osd)!.store, cid: this.#coded ? `${POOL}.0s${which}` : pgIdString(PG) }
  }
  async #find(which: number, name: string): Promise<ObjectKey | undefined> {
    const { store, cid } = this.#at(which)
    return (await store.listObjects(cid, { max: 10_000 })).objects.find((oid) => oid.name === name && oid.snap === 0)
  }
  /** Of which members the object is. */
  async holders(name: string): Promise<number[]> {
    const found: number[] = []
    for (let which = 0; which < this.#acting.length; which++) if (await this.#find(which, name)) found.push(which)
    return found
  }
  /** Takes a member's object out, behind the OSD's back. */
  async lose(which: number, name: string): Promise<void> {
    const { store, cid } = this.#at(which)
    const oid = (await this.#find(which, name))!
    await this.cluster.world.run(store.queueTransaction([{ op: 'remove', cid, oid }]))
    this.pg.objects.forget(oid)
  }
  /** @returns what puts a member's object back as it is now: as if later changes of it had never come to the disk. */
  async keep(which: number, name: string): Promise<() => Promise<void>> {
    const { store, cid } = this.#at(which)
    const oid = (await this.#find(which, name))!
    const [attrs, data] = [await store.getAttrs(cid, oid), await store.read(cid, oid, 0, 1 << 20)]
    const ops: StoreOp[] = [
      { op: 'remove', cid, oid },
      { op: 'touch', cid, oid },
      { op: 'write', cid, oid, offset: 0, data: [data] },
      { op: 'setAttrs', cid, oid, attrs },
    ]
    return async () => {
      await this.cluster.world.run(store.queueTransaction(ops))
      // What a primary has in memory of an object would hide what its store has.
      this.pg.objects.forget(oid)
    }
  }
  get pg() {
    return this.cluster.primaryOf(PG)!
  }
  async scrub(kind: ScrubKind): Promise<void> {
    const { scrubber } = this.pg
    scrubber.request(kind)
    await this.cluster.world.run(() => this.cluster.fatal.length > 0 || scrubber.idle, 60_000)
    if (this.cluster.fatal[0]) throw this.cluster.fatal[0]
    await this.cluster.world.run(100)
  }
  get state(): string {
    return this.cluster.mon.stats.get(pgIdString(PG))?.state?.join('+') ?? ''
  }
  async write(names: readonly string[]): Promise<void> {
    const io = this.cluster.client().ioctx()
    for (const name of names) await this.cluster.world.run(io.writeFull(name, utf8(`text of ${name}`)), 60_000)
  }
  async remove(name: string): Promise<void> {
    await this.cluster.world.run(this.cluster.client().ioctx().remove(name), 60_000)
    await this.cluster.world.run(500)
  }
  /** The log forgets what came before. */
  async fill(): Promise<void> {
    await this.write(Array.from({ length: 200 }, (_, i) => `fill${i % 5}`))
    await this.cluster.world.run(500)
  }
}
const shortLog = { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 10 }

test.each(kinds.map((kind) => [kind.name, kind] as const))(
  '%s: a removed object that one member still has is named, and a repair removes it',
  async (_name, kind) => {
    for (let which = 0; which < kind.osds; which++) {
      const members = await Members.start(kind, 50 + which)
      await members.write(['a', 'b'])
      const back = await members.keep(which, 'a')
      await members.remove('a')
      await back()
      expect(await members.holders('a')).toEqual([which])
      await members.scrub('scrub')
      expect(members.state).toContain('inconsistent')
      expect(await members.holders('a')).toEqual([which])
      expect(
        members.cluster.mon.log.filter((line) => line.endsWith('object still exists, but the log shows that it was deleted')),
      ).toHaveLength(1)
      await members.scrub('repair')
      expect(await members.holders('a')).toEqual([])
      expect(members.state).toBe('active+clean')
      expect(members.pg.core.info.objects).toBe(1)
      await members.write(['a'])
      await members.scrub('deep-scrub')
      expect(members.state).toBe('active+clean')
    }
  },
)

test.each(kinds.map((kind) => [kind.name, kind] as const))(
  '%s: where no log tells any more, counts and most members decide, and nothing is guessed',
  async (_name, kind) => {
    for (let which = 0; which < kind.osds; which += 1) {
      const members = await Members.start(kind, 60 + which, shortLog)
      await members.write(['a', 'b'])
      const back = await members.keep(which, 'a')
      await members.remove('a')
      await members.fill()
      await back()
      await members.lose((which + 1) % kind.osds, 'b')
      await members.scrub('repair')
      // In size 2 there is one member for each answer, and there are two doubts: each may be so or so.
      if (kind.osds > 2) {
        expect(await members.holders('a')).toEqual([])
        expect(await members.holders('b')).toHaveLength(kind.osds)
        expect(members.state).toBe('active+clean')
      } else {
        expect(await members.holders('a')).toEqual([which])
        expect(await members.holders('b')).toEqual([which])
        expect(members.state).toContain('inconsistent')
        expect(members.cluster.mon.log.filter((line) => line.includes('the logs do not show whether it was deleted or lost'))).toHaveLength(
          2,
        )
        // A newly logged removal settles it.
        const io = members.cluster.client().ioctx()
        for (const name of ['a', 'b']) await members.cluster.world.run(io.writeFull(name, utf8('again')), 60_000)
        await members.remove('a')
        await members.scrub('repair')
        expect([await members.holders('a'), await members.holders('b')]).toEqual([[], [0, 1]])
        expect(members.state).toBe('active+clean')
      }
    }
  },
)

test('size 2: an object that one member lost long ago comes back', async () => {
  for (const which of [0, 1]) {
    const members = await Members.start(kinds[0]!, 70 + which, shortLog)
    await members.write(['a', 'b'])
    await members.fill()
    await members.lose(which, 'a')
    await members.scrub('repair')
    expect(await members.holders('a')).toEqual([0, 1])
    expect(members.state).toBe('active+clean')
    expect(members.pg.core.info.objects).toBe(7)
  }
})

test.each(kinds.map((kind) => [kind.name, kind] as const))(
  '%s: an object that all members have lost is reported by a scrub, unfound after a repair, and marked lost on command',
  async (_name, kind) => {
    const members = await Members.start(kind, 80)
    await members.write(['a', 'b', 'c'])
    const back = await Promise.all(Array.from({ length: kind.osds }, (_, which) => members.keep(which, 'b')))
    await members.write(['b'])
    await members.cluster.world.run(500)
    for (let which = 0; which < kind.osds; which++) {
      await members.lose(which, 'a')
      await back[which]!()
    }
    await members.scrub('scrub')
    expect(members.state).toContain('inconsistent')
    expect(members.cluster.mon.log.filter((line) => line.includes('was written, but no OSD in the acting set has it'))).toHaveLength(2)
    await members.scrub('repair')
    expect(members.state).toContain('recovery_unfound')
    expect(members.pg.recovery.unfound).toBe(2)
    await members.cluster.world.run(members.pg.recovery.markUnfoundLost(kind.code ? 'delete' : 'revert'), 60_000)
    await members.cluster.waitClean()
    await members.scrub('deep-scrub')
    expect([await members.holders('a'), (await members.holders('b')).length]).toEqual([[], kind.code ? 0 : kind.osds])
    expect(members.state).toBe('active+clean')
    expect(members.pg.core.info.objects).toBe(kind.code ? 1 : 2)
  },
)
