// A key moves between two ranges of its shard when it gains or loses a delete marker. Each concurrent reader of the index must see it once.
import { expect, test } from 'vitest'
import { range } from '../../../../src/base/mod.ts'
import { checkBucket } from '../../../../src/rgw/service/admin/check.ts'
import { settledEntry } from '../../../../src/rgw/service/admin/findings.ts'
import type { Store } from '../../../../src/rgw/service/store.ts'
import { checkEmpty } from '../../../../src/rgw/storage/buckets/index/shards/lifetime.ts'
import { readTotals } from '../../../../src/rgw/storage/buckets/index/totals.ts'
import type { Bucket } from '../../../../src/rgw/storage/buckets/layout.ts'
import { unseal } from '../../../../src/rgw/storage/buckets/sums.ts'
import { listVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { putText, simulate } from './gateways.ts'

const KEYS = [...range(10, 50)].map((n) => `${n}/k`)
const CHANGES = ['gain', 'lose'].flatMap((change) => [1000, 24].map((shardEntriesMax) => ({ change, shardEntriesMax })))
const CASES = CHANGES.flatMap((one) => ['', '/'].map((delimiter) => ({ ...one, delimiter })))

/** Runs a reader once for each of its reads of the index. That read arrives only after all keys have changed. */
async function withEachReadDelayed(
  { change, shardEntriesMax }: (typeof CHANGES)[number],
  read: (store: Store, bucket: Bucket, label: string) => Promise<void>,
): Promise<void> {
  for (let delayed = 0, reads = 1; delayed <= reads; delayed++) {
    await simulate(async (gateways) => {
      gateways.limits = { shardEntriesMax }
      const writer = await gateways.start()
      const reader = await gateways.start()
      await writer.store.buckets.create('b', 'o', 0)
      const bucket = await writer.store.buckets.setVersioning('b', 'Enabled')
      const changeAll = async (act: (key: string) => Promise<unknown>): Promise<void> => {
        await Promise.all(KEYS.map(act))
        await writer.store.index.flush()
        await gateways.world.sleep(1000)
      }
      const mark = (key: string): Promise<unknown> => writer.store.objects.remove(bucket, key)
      // The new versions are empty, so the bucket's size never changes.
      const unmark = (key: string): Promise<unknown> => putText(writer, bucket, key, '')
      await changeAll((key) => putText(writer, bucket, key, 'old'))
      if (change === 'lose') await changeAll(mark)
      // Without stored sums, the totals are counted from the entries.
      for (const oid of await writer.store.index.shardObjects(bucket)) await unseal(writer.store.context, oid)

      reads = 0
      reader.latency = ({ oid }) => (oid.includes('.dir.') && reads++ === delayed ? 5000 : 1)
      const changing = gateways.world.sleep(1000).then(() => changeAll(change === 'gain' ? mark : unmark))
      await Promise.all([read(reader.store, bucket, `read ${delayed}`), changing])
    })
  }
}

test.each(CASES)(
  'keys that $change a marker before any read are listed once (shards of $shardEntriesMax, delimiter $delimiter)',
  ({ delimiter, ...one }) =>
    withEachReadDelayed(one, async ({ context, index }, bucket, label) => {
      const { versions, commonPrefixes } = await listVersions(context, index, bucket, { prefix: '', delimiter, after: '', max: 1000 })
      const old = versions.filter(({ entry }) => entry.etag === 'old').map(({ key }) => key)
      expect([...old, ...commonPrefixes.map((folder) => `${folder}k`)], label).toEqual(KEYS)
    }),
)

test.each(CHANGES)('keys that $change a marker are counted once (shards of $shardEntriesMax)', (one) =>
  withEachReadDelayed(one, async ({ context, index }, bucket, label) => {
    expect((await readTotals(context, index, bucket)).size, label).toBe(3 * KEYS.length)
  }),
)

test.each(CHANGES)('a check finds the entry of a key that is about to $change a marker (shards of $shardEntriesMax)', (one) =>
  withEachReadDelayed(one, async (store, bucket, label) => {
    expect(await settledEntry(store, bucket, '10/k'), label).not.toEqual({})
  }),
)

test.each(CHANGES)('a bucket whose keys $change a marker never counts as empty (shards of $shardEntriesMax)', (one) =>
  withEachReadDelayed(one, async ({ index }, bucket, label) => {
    const checking = checkEmpty(index.directoryOf(bucket), bucket, async () => {})
    await expect(checking, label).rejects.toMatchObject({ code: 'BucketNotEmpty' })
  }),
)

test.each(['gain', 'lose'])('a repair reports no loss, and keeps the size, while keys %s a marker', (change) =>
  withEachReadDelayed({ change, shardEntriesMax: 1000 }, async (store, bucket, label) => {
    const header = { usage: { 'rgw.main': { size: 3 * KEYS.length } } }
    const result = await checkBucket(store, bucket.name, { fix: true, heads: true })
    expect(result, label).toMatchObject({ check_result: { existing_header: header, calculated_header: header } })
    expect(result, label).not.toHaveProperty('lost_objects')
    const { versions } = await listVersions(store.context, store.index, bucket, { prefix: '', delimiter: '', after: '', max: 1000 })
    expect(
      versions.filter(({ entry }) => entry.etag === 'old'),
      label,
    ).toHaveLength(KEYS.length)
  }),
)
