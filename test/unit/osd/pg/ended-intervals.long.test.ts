// Work stops when its interval ends. Each kind of work runs once for every read of a store that it causes, and a new interval begins while
// that read is pending. Random runs seldom reach these moments, because reads are short.
import { expect, test } from 'vitest'
import { utf8 } from '../../../../src/base/mod.ts'
import type { IoCtx } from '../../../../src/librados/types.ts'
import { cleanCluster, PG, POOL, type TestCluster } from '../harness.ts'

const READS = ['getAttr', 'getAttrs', 'listObjects', 'omapRange', 'read'] as const
/** Long enough for the next interval to become active. */
const READ_MS = 300

interface Scene {
  readonly cluster: TestCluster
  readonly io: IoCtx
  readonly snap: number
}
/** Prepares a cluster, and returns the work to interrupt. */
type Story = (scene: Scene) => Promise<() => Promise<unknown>>

async function rot({ cluster }: Scene, part: 'data' | 'record'): Promise<void> {
  const { cid, host, objects } = cluster.primaryOf(PG)!
  const listed = await host.store.listObjects(cid, { max: 100 })
  const oid = listed.objects.find(({ name, snap }) => name === 'a' && snap === 0)!
  cluster.disks[host.whoami]!.rot(cid, oid, part)
  objects.forget(oid)
}
async function read({ cluster, io }: Scene): Promise<void> {
  expect(Buffer.from(await cluster.world.run(io.read('a'), 60_000)).toString()).toBe('one two')
}
/** A member misses a write, and returns. */
const returning =
  (rank: number, isWiped = false): Story =>
  async ({ cluster, io }) => {
    const osd = cluster.acting()[rank] as number
    cluster.kill(osd)
    cluster.mon.markDown(osd, true)
    for (let i = isWiped ? 80 : 1; i > 0; i--) await cluster.world.run(io.writeFull('b', utf8('missed')), 60_000)
    if (isWiped) cluster.wipe(osd)
    return async () => {
      await cluster.start(osd)
      await cluster.world.run(READ_MS)
    }
  }

const STORIES: Readonly<Record<string, Story>> = {
  'a read at a snapshot':
    async ({ cluster, io, snap }) =>
    () =>
      cluster.world.run(io.withSnap(snap).read('a'), 60_000),
  'a write': async ({ cluster, io }) => {
    const { objects } = await cluster.primaryOf(PG)!.host.store.listObjects(cluster.primaryOf(PG)!.cid, { max: 100 })
    for (const oid of objects) cluster.primaryOf(PG)!.objects.forget(oid)
    return () => cluster.world.run(io.write('a', utf8('o'), 0), 60_000)
  },
  'a rollback':
    async ({ cluster, io, snap }) =>
    () =>
      cluster.world.run(io.rollback('b', snap), 60_000),
  'a read of damaged data': (scene) => rot(scene, 'data').then(() => () => read(scene)),
  'a read of a damaged record': (scene) => rot(scene, 'record').then(() => () => read(scene)),
  'a repair': async (scene) => {
    await rot(scene, 'data')
    const { scrubber } = scene.cluster.primaryOf(PG)!
    return () => {
      scrubber.request('repair')
      return scene.cluster.world.run(() => scrubber.idle || scene.cluster.fatal.length > 0, 60_000)
    }
  },
  'snapshot trimming':
    async ({ cluster, io, snap }) =>
    () =>
      cluster.world.run(io.removeSelfManagedSnap(snap), 60_000),
  'the recovery of the primary': returning(0),
  'the recovery of another member': returning(1),
  'a backfill': returning(1, true),
}

/** Runs the story, and begins a new interval during the read with this number. Returns false if there are fewer reads. */
async function interrupt(story: Story, code: readonly [number, number] | undefined, number: number): Promise<boolean> {
  const options = { osd_min_pg_log_entries: 10, osd_max_pg_log_entries: 10 }
  const cluster = await cleanCluster({ code, options })
  const { world, mon } = cluster
  const io = cluster.client().ioctx()
  for (const name of ['a', 'b']) await world.run(io.writeFull(name, utf8('one')))
  const snap = await world.run(io.createSelfManagedSnap())
  for (const name of ['a', 'b']) await world.run(io.withSnapContext({ seq: snap, snaps: [snap] }).append(name, utf8(' two')))
  const scene = { cluster, io, snap }
  const work = await story(scene)

  const throwFatal = (): void => {
    if (cluster.fatal.length > 0) throw cluster.fatal[0]
  }
  let reads = 0
  const delayReads = (): void => {
    for (const { store, env } of cluster.running.values()) {
      for (const name of READS) {
        const original = Object.getPrototypeOf(store)[name].bind(store) as (...args: unknown[]) => Promise<unknown>
        const delayed = (...args: unknown[]): Promise<unknown> => {
          if (++reads !== number) return original(...args)
          mon.editSnaps(() => ({ minSize: mon.map.pools.get(POOL)!.minSize - 1 }))
          return original(...args).finally(() => new Promise<void>((resolve) => env.timers.after(READ_MS, resolve)))
        }
        Object.assign(store, { [name]: delayed })
      }
    }
  }
  const start = cluster.start.bind(cluster)
  cluster.start = (id) => start(id).finally(delayReads)
  delayReads()

  await work().finally(throwFatal)
  await cluster.waitClean()
  await world.run(2 * READ_MS)
  await cluster.waitClean()
  const isReached = reads >= number
  reads = number
  await read(scene)
  throwFatal()
  return isReached
}

for (const code of [undefined, [2, 2] as const]) {
  test.each(Object.entries(STORIES))(
    `%s stops with its interval, in ${code ? 'an erasure-coded' : 'a replicated'} pool`,
    async (_, story) => {
      let number = 1
      while (await interrupt(story, code, number)) number++
      expect(number).toBeGreaterThan(1)
    },
  )
}
