// Gateways that are killed: bucket lists stay exact, and a gateway that is gone holds nothing.
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import { Options } from '../../../../src/base/mod.ts'
import type { Upload } from '../../../../src/rgw/common/upload.ts'
import { uploadOfBytes } from '../../../../src/rgw/http/verified-body.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { readChanges } from '../../../../src/rgw/storage/buckets/bucket-changes.ts'
import { type Bucket, encodeRecord, pendingName, userBuckets } from '../../../../src/rgw/storage/buckets/layout.ts'
import { Leftovers } from '../../../../src/rgw/storage/buckets/leftovers.ts'
import { seedsFor } from '../../../support/seeds.ts'
import { DATA, type Gateway, Gateways, putText, STALE_MS, simulate } from './gateways.ts'

const OWNERS = ['o', 'tenant$p']
const NAMES = ['a', 'b', 'tenant/c']
const STRIPE = new Options().get('rgw_obj_stripe_size_bytes')
const noUploads = async (): Promise<void> => {}
const remove = async (store: Store, name: string): Promise<void> => store.buckets.remove(await store.buckets.get(name), noUploads)

async function run(gateways: Gateways, role: string): Promise<Gateway & { leftovers: Leftovers }> {
  const gateway = await gateways.start(0, role)
  const leftovers = new Leftovers(gateway.store)
  leftovers.start()
  await gateway.store.buckets.repaired
  await gateways.world.sleep(100)
  return Object.assign(gateway, { leftovers })
}

/** Compares every list, whole and by pages, with the records. @returns the buckets that exist. */
async function expectExact({ buckets, users }: Store, what: string): Promise<Bucket[]> {
  const lists = await Promise.all(OWNERS.map(async (owner) => (await buckets.list(owner)).map(({ name }) => name)))
  for (const name of NAMES) buckets.forget(name)
  const existing = (await Promise.all(NAMES.map((name) => buckets.find(name)))).filter((bucket) => bucket !== undefined)
  for (const [i, owner] of OWNERS.entries()) {
    const expected = existing.filter((bucket) => bucket.owner === owner && !bucket.unlinked).map(({ name }) => name)
    expect(lists[i], what).toEqual(expected)
    expect(await users.bucketNames(owner), what).toEqual(expected)
    for (const [at, name] of expected.entries())
      expect(await buckets.list(owner, { after: expected[at - 1] ?? '' }, 1), what).toMatchObject([{ name }])
  }
  return existing
}

const changes: Record<string, (store: Store) => Promise<unknown>> = {
  create: (store) => store.buckets.create('b', 'o', 0),
  delete: (store) => remove(store, 'a'),
  link: (store) => store.buckets.give('a', 'tenant$p'),
  rename: (store) => store.buckets.rename('a', 'tenant/c'),
  unlink: (store) => store.buckets.unlist('a', 'o'),
}

test.for(Object.entries(changes))('the lists and the limit are exact after a kill at any step of %s', async ([kind, change]) => {
  let step = 0
  for (let isKilled = true; isKilled; step++) {
    isKilled = await simulate(async (gateways) => {
      const [victim, other] = [await run(gateways, 'first'), await gateways.start()]
      await victim.store.buckets.create('a', 'o', 0)
      let left = step
      victim.latency = () => {
        if (left-- === 0) gateways.world.kill(victim.name)
        return left < 0 ? Number.POSITIVE_INFINITY : 1
      }
      void change(victim.store)
      await gateways.world.sleep(2000)
      const what = `${kind}, killed before operation ${step}`
      const count = (await expectExact(other.store, what)).filter(({ owner, unlinked }) => owner === 'o' && !unlinked).length
      if (count > 0) await expect(other.store.buckets.create('z', 'o', count), what).rejects.toMatchObject({ code: 'TooManyBuckets' })
      await other.store.buckets.remove(await other.store.buckets.create('z', 'o', count + 1), noUploads)

      const successor = await run(gateways, 'first')
      for (const bucket of await expectExact(successor.store, what)) await putText(successor, bucket, 'key')
      expect(await readChanges(successor.store.context.pools.users), what).toEqual([])
      return left < 0
    })
  }
  expect(step).toBeGreaterThan(6)
})

test('the lists are exact after concurrent changes by gateways that are killed or slow', async () => {
  for (const seed of seedsFor({ short: 30, long: 150, campaign: 2000 })) {
    await simulate(async (gateways) => {
      const { world } = gateways
      const { random } = world
      const all = [await run(gateways, 'a'), await run(gateways, 'b'), await run(gateways, 'c')]
      const act = ({ store }: Gateway): Promise<unknown> => {
        const [name, owner] = [random.pick(NAMES), random.pick(OWNERS)]
        const create = () => store.buckets.create(name, owner, 0)
        return random.pick([create, create, () => remove(store, name), () => remove(store, name), () => store.buckets.give(name, owner)])()
      }
      for (const gateway of all) {
        gateway.latency = () => (random.chance(0.05) ? 60 : 1 + random.below(3))
        for (let n = 0; n < 8; n++) void world.sleep(random.below(400)).then(() => act(gateway).catch(() => {}))
        if (random.chance(0.6)) void world.sleep(random.below(600)).then(() => world.kill(gateway.name))
      }
      await world.sleep(10_000)
      await expectExact((await gateways.start()).store, `seed ${seed}`)
      const { store } = await run(gateways, 'd')
      await world.sleep(STALE_MS + 10_000)
      await expectExact(store, `seed ${seed}, after the repair`)
      expect(await readChanges(store.context.pools.users), `seed ${seed}`).toEqual([])
    }, new Gateways(seed))
  }
})

test('a gateway repairs the lists that format 3 has left, at every start until the cluster is finalized', () =>
  simulate(async (gateways) => {
    const { store } = await gateways.start()
    const { users, index } = store.context.pools
    const [a, b] = [await store.buckets.create('a', 'o', 0), await store.buckets.create('b', 'o', 0)]
    await store.buckets.create('tenant/c', 'o', 0)
    await store.buckets.unlist('tenant/c', 'o')
    await index.remove(pendingName(a.id))
    const entry = encodeRecord(pb.RgwUserBucket, { id: b.id })
    for (const format of [3, 3, 4]) {
      gateways.osdMap.format = format
      await users.omapRmKeys(userBuckets('o'), ['b'])
      await users.omapSet(userBuckets('o'), [['ghost', entry]])
      await users.omapSet(userBuckets('tenant$p'), [['a', entry]])
      const gateway = await run(gateways, '')
      await expectExact(gateway.store, `format ${format}`)
      expect(await gateway.store.users.bucketNames('o')).toEqual(['a', 'b'])
      await putText(gateway, a, 'key')
    }
    const later = await run(gateways, '')
    expect(later.sent.filter(({ oid }) => oid === userBuckets('o'))).toEqual([])
  }))

test('a listing reads no record of a bucket that is not being changed', () =>
  simulate(async (gateways) => {
    const gateway = await run(gateways, 'a')
    const entry = encodeRecord(pb.RgwUserBucket, { id: 'x' })
    const entries = Array.from({ length: 10_000 }, (_, n): [string, Uint8Array] => [`bucket-${n}`, entry])
    await gateway.store.context.pools.users.omapSet(userBuckets('o'), entries)
    gateway.sent.length = 0
    expect(await gateway.store.buckets.list('o')).toHaveLength(10_000)
    expect(gateway.sent.length).toBeLessThan(15)
  }))

/** An upload of four stripes, whose client stops after three until `resume` resolves. */
function stalled(resume: Promise<unknown> = new Promise(() => {})): Upload {
  let sent = 0
  const next = async (): Promise<Uint8Array | undefined> => {
    if (sent === 3) await resume
    return sent++ < 4 ? new Uint8Array(STRIPE) : undefined
  }
  return { size: 4 * STRIPE, next, digest: () => ({ md5: '00', checksum: undefined }) }
}
const stripes = ({ rados }: Gateways): number =>
  [...(rados.pools.get(DATA)?.objects.keys() ?? [])].filter((n) => n.includes('shadow')).length

test.for(['its successor', 'a gateway on its machine'])('%s frees the interrupted uploads of a gateway, and keeps its parts', (who) =>
  simulate(async (gateways) => {
    gateways.isOneMachine = who !== 'its successor'
    const victim = await run(gateways, 'a')
    if (gateways.isOneMachine) await run(gateways, 'b')
    const { buckets, objects, multipart } = victim.store
    const bucket = await buckets.create('a', 'o', 0)
    const uploadId = await multipart.create(bucket, 'parts', { metadata: {}, owner: 'o' })
    // The lease of this part is never released.
    const release = victim.store.gc.release
    victim.store.gc.release = () => {}
    await multipart.putPart(bucket, 'parts', uploadId, 1, uploadOfBytes(new Uint8Array(STRIPE)))
    victim.store.gc.release = release
    void multipart.putPart(bucket, 'parts', uploadId, 2, stalled())
    void objects.put(bucket, 'whole', stalled(), { metadata: {}, owner: 'o' })
    await gateways.world.sleep(30_000)
    expect(stripes(gateways)).toBeGreaterThan(3)
    gateways.world.kill(victim.name)
    if (!gateways.isOneMachine) await run(gateways, 'a')
    await gateways.world.sleep(gateways.isOneMachine ? 11_000 : 500)
    expect(stripes(gateways)).toBe(1)
  }),
)

test('a gateway that is only slow keeps its upload, and one whose name is taken is fenced before it loses the upload', () =>
  simulate(async (gateways) => {
    gateways.isOneMachine = true
    const [kept, replaced] = [await run(gateways, 'a'), await run(gateways, 'b')]
    const bucket = await kept.store.buckets.create('a', 'o', 0)
    const put = ({ store, name }: Gateway) =>
      store.objects.put(bucket, name, stalled(gateways.world.sleep(60_000)), { metadata: {}, owner: 'o' })
    const outcomes = Promise.allSettled([put(kept), put(replaced)])
    await gateways.world.sleep(1000)
    await run(gateways, 'b')
    expect(await outcomes).toMatchObject([{ status: 'fulfilled' }, { status: 'rejected' }])
    expect(stripes(gateways)).toBe(3)
  }))

test('a bucket can be deleted at once after its writer was killed at any moment, and no late write arrives', async () => {
  for (let killMs = 0; killMs < 60; killMs += 2) {
    await simulate(async (gateways) => {
      gateways.isOneMachine = true
      const victim = await run(gateways, 'a')
      const bucket = await victim.store.buckets.create('a', 'o', 0)
      victim.latency = ({ pool }) => (pool === DATA && gateways.world.random.chance(0.3) ? 5000 : 1)
      const keys = Array.from({ length: 20 }, (_, n) => `key-${n}`)
      for (const [n, key] of keys.entries()) void gateways.world.sleep(2 * n).then(() => putText(victim, bucket, key))
      await gateways.world.sleep(killMs)
      gateways.world.kill(victim.name)
      const { store } = await gateways.start(0, 'b')
      for (const key of keys) await store.objects.remove(bucket, key)
      await remove(store, 'a')
      await gateways.world.sleep(10_000)
      expect([...(gateways.rados.pools.get(DATA)?.objects.keys() ?? [])], `killed after ${killMs} ms`).toEqual([])
    }, new Gateways(killMs))
  }
})

test('a gateway that stops cleanly is not blocklisted by its successor', () =>
  simulate(async (gateways) => {
    await (await run(gateways, 'a')).leftovers.stop(async () => true)
    await run(gateways, 'a')
    expect(gateways.rados.blocklist.size).toBe(0)
  }))

test('a user of an account is listed if and only if it exists, and a name that a kill has left takes no place', async () => {
  for (let write = 1, isKilled = true; isKilled; write++) {
    isKilled = await simulate(async (gateways) => {
      const [victim, { store }] = [await gateways.start(), await gateways.start()]
      const { id: accountId } = await store.accounts.create({ maxUsers: 1 })
      victim.rados.crashAtWrite(write, true)
      const change = async (): Promise<void> => {
        await victim.store.users.create({ uid: 'first', displayName: 'first', accountId })
        await victim.store.users.rm('first')
      }
      const [{ status }] = await Promise.allSettled([change()])
      const exists = (await store.users.find('first')) !== undefined
      expect(await store.users.membersOf(accountId), `write ${write}`).toHaveLength(exists ? 1 : 0)
      const [second] = await Promise.allSettled([store.users.create({ uid: 'second', displayName: 'second', accountId })])
      expect(second.status, `write ${write}`).toBe(exists ? 'rejected' : 'fulfilled')
      return status === 'rejected'
    })
  }
})
