// A bucket's record as the argument of a call between threads. The receiver gets the same object for the same record, so what it has
// parsed from the record stays cached.

import { pb } from '../../../../proto/mod.ts'
import { ownCopy } from '../../../base/mod.ts'
import type { Threads } from '../../common/threads/mod.ts'
import { type Bucket, decodeRecord, encodeBucket } from './layout.ts'

export type PortableBucket = Bucket | string

const RECEIVED_MAX = 100
const sent = new WeakMap<Bucket, string>()
const received = new Map<string, Bucket>()

export function portable(threads: Threads, bucket: Bucket): PortableBucket {
  if (!threads.shared) return bucket
  if (!sent.has(bucket)) sent.set(bucket, Buffer.from(encodeBucket(bucket)).toString('latin1'))
  return sent.get(bucket) as string
}

export function fromPortable(given: PortableBucket): Bucket {
  if (typeof given !== 'string') return given
  if (received.size > RECEIVED_MAX) received.clear()
  if (!received.has(given)) received.set(given, decodeRecord(pb.RgwBucket, ownCopy(Buffer.from(given, 'latin1')), 'a bucket record'))
  return received.get(given) as Bucket
}

/** Like `Threads.onFirst`, for a procedure whose first parameter is a bucket. */
export function bucketOnFirst<A extends unknown[], R>(threads: Threads, name: string, procedure: (bucket: Bucket, ...args: A) => R) {
  const call = threads.onFirst(name, (bucket: PortableBucket, ...args: A) => procedure(fromPortable(bucket), ...args))
  return (bucket: Bucket, ...args: A) => call(threads.isFirst ? bucket : portable(threads, bucket), ...args)
}
/** The same for `Threads.toFirst`. */
export function bucketToFirst<A extends unknown[]>(threads: Threads, name: string, procedure: (bucket: Bucket, ...args: A) => void) {
  const call = threads.toFirst(name, (bucket: PortableBucket, ...args: A) => procedure(fromPortable(bucket), ...args))
  return (bucket: Bucket, ...args: A) => call(threads.isFirst ? bucket : portable(threads, bucket), ...args)
}
