// A key moves between two ranges of its shard when it gains or loses a delete marker. A concurrent listing of versions must show it once.
import { expect, test } from 'vitest'
import { range } from '../../../../src/base/mod.ts'
import { listVersions } from '../../../../src/rgw/storage/buckets/versions/list.ts'
import { putText, simulate } from './gateways.ts'

const KEYS = [...range(10, 50)].map((n) => `${n}/k`)
const CASES = ['gain', 'lose'].flatMap((change) =>
  [1000, 24].flatMap((shardEntriesMax) => ['', '/'].map((delimiter) => ({ change, shardEntriesMax, delimiter }))),
)

test.each(CASES)(
  'keys that $change a marker before any read are listed once (shards of $shardEntriesMax, delimiter $delimiter)',
  async ({ change, shardEntriesMax, delimiter }) => {
    for (let delayed = 0, reads = 1; delayed < reads; delayed++) {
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
        await changeAll((key) => putText(writer, bucket, key, 'old'))
        if (change === 'lose') await changeAll(mark)

        // One read of the index arrives only after all changes.
        reads = 0
        reader.latency = ({ oid }) => (oid.includes('.dir.') && reads++ === delayed ? 5000 : 1)
        const listing = listVersions(reader.store.context, reader.store.index, bucket, { prefix: '', delimiter, after: '', max: 1000 })
        await gateways.world.sleep(100)
        await changeAll(change === 'gain' ? mark : (key) => putText(writer, bucket, key, 'new'))
        const { versions, commonPrefixes } = await listing
        const old = versions.filter(({ entry }) => entry.etag === 'old').map(({ key }) => key)
        expect([...old, ...commonPrefixes.map((folder) => `${folder}k`)], `read ${delayed}`).toEqual(KEYS)
      })
    }
  },
)
