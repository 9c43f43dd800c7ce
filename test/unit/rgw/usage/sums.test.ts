// The sums rely on how a cluster sets modification times, so this test also runs on Ceph.
import { expect, test } from 'vitest'
import { readTotals } from '../../../../src/rgw/storage/buckets/index/totals.ts'
import { entryKey } from '../../../../src/rgw/storage/buckets/layout.ts'
import { testRados } from '../cluster-rados.ts'
import { uploadOf } from '../crashes.ts'
import { openTestStore } from '../harness.ts'

test("a shard's sums stay valid under the gateway's writes, and any other write has it counted once", async () => {
  const store = await openTestStore(testRados())
  const { buckets, context, index, objects } = store
  await buckets.create('b', 'o', 0)
  const bucket = await buckets.get('b')
  for (const key of ['a', 'b', 'a']) await objects.put(bucket, key, uploadOf(Buffer.alloc(5)), { metadata: {}, owner: 'o' })
  expect(await readTotals(context, index, bucket)).toMatchObject({ size: 10, read: { rows: 0 } })
  for (const oid of await index.shardObjects(bucket)) await context.pools.index.omapRmKeys(oid, [entryKey('a')])
  for (const rows of [1, 0]) expect(await readTotals(context, index, bucket)).toMatchObject({ size: 5, read: { rows } })
  await store.stop()
})
