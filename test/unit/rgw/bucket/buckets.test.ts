// A user's bucket list: the cost of adding a bucket does not depend on the number of buckets.
import { expect, test } from 'vitest'
import { pb } from '../../../../proto/mod.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { encodeRecord, userBuckets } from '../../../../src/rgw/storage/buckets/layout.ts'
import type { MemoryRados } from '../../../support/memory-ioctx.ts'
import { testRados } from '../cluster-rados.ts'
import { holdBefore, openTestStore } from '../harness.ts'

const codeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'made',
    (error: { code: string }) => error.code,
  )

test('making a bucket takes the same work with three thousand as with none', async () => {
  const rados = testRados()
  const store = await openTestStore(rados)
  const operations = async (owner: string, name: string): Promise<number> => {
    let count = 0
    rados.fault = () => void count++
    try {
      await store.buckets.create(name, owner, 5000)
    } finally {
      rados.fault = undefined
    }
    return count
  }
  const names = Array.from({ length: 3000 }, (_, n): [string, Uint8Array] => [`old-${n}`, encodeRecord(pb.RgwUserBucket, { id: `${n}` })])
  await store.context.pools.users.omapSet(userBuckets('many'), names)
  // The first creation counts the existing buckets.
  await operations('many', 'one-more')
  await operations('none', 'the-first')
  expect(await operations('many', 'another')).toBe(await operations('none', 'the-second'))
  expect(await store.buckets.list('many')).toHaveLength(3002)
})

test('a bucket has one name while it gets another, and does not come back when it is removed before all have heard of that', async () => {
  const owned = async (store: Store): Promise<string[]> => (await store.buckets.list('o')).map(({ name }) => name)
  let held = 0
  for (const isRemoved of [false, true]) {
    for (let n = 1, more = true; more; n++) {
      const clients = [testRados()] as MemoryRados[]
      clients.push(clients[0]?.another() as MemoryRados, clients[0]?.another() as MemoryRados)
      const [broken, slow, other] = (await Promise.all(clients.map((rados) => openTestStore(rados)))) as [Store, Store, Store]
      await broken.buckets.create('old', 'o', 0)
      // Dead as soon as the record says that the bucket gets another name.
      clients[0]?.crashAtWrite(2, true)
      await expect(broken.buckets.rename('old', 'new')).rejects.toThrow()

      const hold = holdBefore(clients[1] as MemoryRados, n)
      const looking = slow.buckets.find('old')
      more = await Promise.race([hold.held.then(() => true), looking.then(() => false)])
      expect(await other.buckets.find('old')).toBeUndefined()
      expect([await other.buckets.names(), await owned(other)]).toEqual([['new'], ['new']])
      if (isRemoved) await other.buckets.remove(await other.buckets.get('new'), async () => {})
      hold.release()
      expect(await looking).toBeUndefined()
      const left = isRemoved ? [] : ['new']
      expect([await other.buckets.names(), await owned(other)], `held before operation ${n}`).toEqual([left, left])
      held = Math.max(held, n)
      for (const store of [slow, other]) await store.stop()
    }
  }
  expect(held).toBeGreaterThan(5)
})

test('the limit holds for the buckets of earlier versions, for concurrent creations and for deleted buckets', async () => {
  const store = await openTestStore(testRados())
  const { users } = store.context.pools
  const create = (name: string) => codeOf(store.buckets.create(name, 'o', 12))
  const old = encodeRecord(pb.RgwUserBucket, { id: 'x' })
  await users.omapSet(userBuckets('o'), [
    ['old-1', old],
    ['old-2', old],
  ])
  expect(await Promise.all(Array.from({ length: 10 }, (_, n) => create(`new-${n}`)))).toEqual(Array(10).fill('made'))
  expect(await create('too-many')).toBe('TooManyBuckets')
  await store.buckets.remove(await store.buckets.get('new-3'), async () => {})
  expect(await create('another')).toBe('made')
  expect(await create('too-many')).toBe('TooManyBuckets')
  // A gateway of an earlier version has removed one, and did not count.
  await users.omapRmKeys(userBuckets('o'), ['old-1'])
  expect(await create('one-more')).toBe('made')
})
