// Damaged S3 objects are deleted, collected or moved to another PG while a damage list searches for their names.
import { expect, onTestFinished, test, vi } from 'vitest'
import { RadosPoolIoCtx } from '../../../src/librados/pool/rados-ioctx.ts'
import { listDamage } from '../../../src/locate/mod.ts'
import { collectEarly, openStore } from '../../../src/rgw/mod.ts'
import { damageInBucket } from '../../../src/rgw/service/admin/damage.ts'
import { DamagedGarbage } from '../../../src/rgw/storage/buckets/gc/damaged.ts'
import { simulated } from '../backup/clusters.ts'

const DATA = 'default.rgw.buckets.data'
const STRIPE = 64 << 10
const Body = Buffer.alloc(1.5 * STRIPE, 'x')

async function server() {
  // Only the test collects garbage.
  using _noCollector = vi.spyOn(DamagedGarbage, 'start').mockReturnValue(undefined)
  const { sim, rados, s3: s3Of, command } = await simulated({ mds: 0, options: { rgw_obj_stripe_size_bytes: STRIPE } })
  const [s3, lister] = [s3Of(), await sim.connect()]
  const [store, listerStore] = [await openStore(rados.env, rados), await openStore(lister.env, lister)]
  onTestFinished(async () => void (await Promise.all([store.stop(), listerStore.stop()])))
  const data = await rados.openPool(DATA)
  let [count, Bucket, versions] = [0, '', [] as string[]]
  return {
    /** Creates a new bucket with a version from before versioning and a later version, and damages their heads and stripes. */
    async damage(): Promise<void> {
      if (Bucket !== '') await s3.deleteBucket({ Bucket })
      Bucket = `bucket-${count++}`
      await s3.createBucket({ Bucket })
      await s3.putObject({ Bucket, Key: 'null', Body })
      await s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
      versions = ['null', (await s3.putObject({ Bucket, Key: 'later', Body })).VersionId ?? '']
      for await (const { oid } of data.list()) {
        await rados.tellOsd(0, { prefix: 'injectdataerr', pool: DATA, objname: oid })
        await expect(data.read(oid)).rejects.toMatchObject({ code: 'EIO' })
      }
      // The monitors learn which PGs have damage.
      await sim.sleep(2000)
    },
    async delete(): Promise<void> {
      for (const VersionId of versions) await s3.deleteObject({ Bucket, Key: VersionId === 'null' ? 'null' : 'later', VersionId })
    },
    async collect(): Promise<void> {
      // The gateway completes the index entries of a deletion after its reply.
      await sim.sleep(1000)
      await collectEarly(store.context, store.gc)
      expect(await Array.fromAsync(data.list())).toEqual([])
    },
    async split(): Promise<void> {
      const val = String(8 * (rados.osdMap.poolByName(DATA)?.pgNum ?? 0))
      await command({ prefix: 'osd pool set', pool: DATA, var: 'pg_num', val })
      await sim.sleep(5000)
    },
    lists: {
      'damage ls': async () => (await listDamage(lister)).damage.map(({ name }) => name),
      'bucket check': async () =>
        (await damageInBucket(listerStore, await store.buckets.get(Bucket))).map(({ name, instance }) => `${name} ${instance}`),
    },
    /** @returns the list, or undefined if it takes no more than `reads` reads. */
    async interrupted(list: () => Promise<string[]>, reads: number, action: () => Promise<void>): Promise<string[] | undefined> {
      const { operateRead } = RadosPoolIoCtx.prototype
      let [left, done] = [reads, undefined as Promise<void> | undefined]
      using _spy = vi.spyOn(RadosPoolIoCtx.prototype, 'operateRead').mockImplementation(async function (this: RadosPoolIoCtx, ...args) {
        if (this.client === lister && left-- <= 0) await (done ??= action())
        return operateRead.apply(this, args)
      })
      const names = await list()
      return done && names
    },
  }
}

test.each(['damage ls', 'bucket check'] as const)('%s lists no garbage that is collected meanwhile', async (command) => {
  const { damage, delete: remove, collect, lists, interrupted } = await server()
  for (let reads = 0; ; reads++) {
    await damage()
    await remove()
    const names = await interrupted(lists[command], reads, collect)
    if (!names) return expect(reads).toBeGreaterThan(10)
    expect(names, `after ${reads} reads`).toEqual([])
  }
})

test.each(['damage ls', 'bucket check'] as const)('%s gives no other name to an object that is deleted meanwhile', async (command) => {
  const { damage, delete: remove, collect, lists, interrupted } = await server()
  for (let reads = 0; ; reads++) {
    await damage()
    const before = await lists[command]()
    expect(new Set(before).size).toBe(2)
    const names = await interrupted(lists[command], reads, remove)
    if (!names) return expect(reads).toBeGreaterThan(10)
    expect(before, `after ${reads} reads`).toEqual(expect.arrayContaining(names))
    await collect()
  }
})

test.each(['damage ls', 'bucket check'] as const)('%s keeps the objects that a split moves to another PG meanwhile', async (command) => {
  const { damage, split, lists, interrupted } = await server()
  await damage()
  const before = await lists[command]()
  expect(new Set(before).size).toBe(2)
  expect(await interrupted(lists[command], 0, split)).toEqual(before)
})

test.each(['a new interval', 'a write'])('an object that is deleted just after %s leaves the list at once', async (event) => {
  const { sim, rados, command } = await simulated({ mds: 0, rgw: 0 })
  await rados.createPool('p', { pgNum: 1 })
  const io = await rados.openPool('p')
  const names = async () => (await listDamage(rados, { asksAll: true })).damage.map(({ name }) => name)
  // The PG checks an entry at most once per second, so the deletions cover that second.
  for (let delayMs = 0; delayMs <= 1500; delayMs += 250) {
    for (const oid of ['deleted', 'live']) {
      await io.writeFull(oid, Body)
      await rados.tellOsd(0, { prefix: 'injectdataerr', pool: 'p', objname: oid })
      await expect(io.read(oid)).rejects.toMatchObject({ code: 'EIO' })
    }
    if (event === 'a write') await io.setXattr('deleted', 'touched', Body.subarray(0, 1))
    else await command({ prefix: 'osd down', ids: ['0'] }).then(() => io.stat('deleted'))
    await sim.sleep(delayMs)
    await io.remove('deleted')
    expect(await names(), `after ${delayMs} ms`).toEqual(['rados:p/live'])
  }
})
