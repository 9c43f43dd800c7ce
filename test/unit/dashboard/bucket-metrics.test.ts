import { expect, test, vi } from 'vitest'
import { BucketMetrics } from '../../../dashboard/server/metrics/buckets.ts'
import { Exposition } from '../../../dashboard/server/metrics/exposition.ts'
import { processLog, range } from '../../../src/base/mod.ts'
import { putText, simulate } from '../rgw/bucket/gateways.ts'

test('a scrape measures at most 250 buckets, and omits the figures that it does not know', () =>
  simulate(async (gateways) => {
    const [writer, reader] = [await gateways.start(), await gateways.start()]
    for (const n of range(100, 400)) await writer.store.buckets.create(`b${n}`, 'o', 0)
    const bucket = await writer.store.usage.setBucketQuota('b399', { enabled: true, maxSize: 10, maxObjects: -1 })
    await putText(writer, bucket, 'key', 'four')
    await writer.store.index.flush()
    const metrics = new BucketMetrics()
    const scrape = async (): Promise<string[]> => {
      const out = new Exposition()
      metrics.write(out, await metrics.measure(reader.store), true)
      return out
        .text(false)
        .split('\n')
        .filter((line) => /^sepiola_s3_(stored|buckets_un)|b399/.test(line))
    }
    expect(await scrape()).toEqual(['sepiola_s3_buckets_unmeasured 50'])
    expect(reader.sent.length).toBeLessThan(4 * 250 + 20)
    expect(await scrape()).toEqual([
      'sepiola_s3_buckets_unmeasured 0',
      'sepiola_s3_stored_bytes 4',
      'sepiola_s3_stored_objects 1',
      'sepiola_bucket_bytes{bucket="b399"} 4',
      'sepiola_bucket_objects{bucket="b399"} 1',
      'sepiola_bucket_quota_bytes{bucket="b399"} 10',
    ])
    const warn = vi.spyOn(processLog, 'warn').mockReturnValue()
    for (const oid of await writer.store.index.shardObjects(bucket)) await writer.store.context.pools.index.remove(oid)
    expect(await scrape()).toEqual(['sepiola_s3_buckets_unmeasured 1'])
    expect(warn).toHaveBeenCalledOnce()
  }))
