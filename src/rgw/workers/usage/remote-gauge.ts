// The gauges of a gateway's further threads. The first thread has all meters. It locks, measures and reserves as for its own operations,
// and the calling thread commits.
import type { Threads } from '../../common/threads/mod.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { Gauge, GaugeOf } from '../../storage/buckets/metering.ts'
import { bucketOnFirst, fromPortable, type PortableBucket, portable } from '../../storage/buckets/portable.ts'

type Change = Exclude<keyof Gauge, 'isMetered' | 'expect'>

/** @param gaugeOf is called on the first thread. */
export function remoteGauges(threads: Threads, gaugeOf: GaugeOf): (bucket: Bucket) => Gauge {
  const expect = bucketOnFirst(threads, 'expect growth', async (bucket, ...args: Parameters<Gauge['expect']>) =>
    (await gaugeOf(bucket)).expect(...args),
  )
  const metered = threads.aroundOnFirst('metered change', async (commit, bucket: PortableBucket, change: Change, ...args: unknown[]) => {
    const gauge = await gaugeOf(fromPortable(bucket))
    await Reflect.apply(gauge[change], gauge, [...args, commit])
  })
  return (bucket) => ({
    isMetered: true,
    expect: (...args) => expect(bucket, ...args),
    put: (key, size, commit) => metered(commit, portable(threads, bucket), 'put', key, size),
    putPart: (key, size, part, commit) => metered(commit, portable(threads, bucket), 'putPart', key, size, part),
    complete: (key, size, uploadId, commit) => metered(commit, portable(threads, bucket), 'complete', key, size, uploadId),
    remove: (key, versionId, commit) => metered(commit, portable(threads, bucket), 'remove', key, versionId),
    abort: (key, uploadId, commit) => metered(commit, portable(threads, bucket), 'abort', key, uploadId),
  })
}
