// A lease on one part of a bucket's queues, so that one gateway works on it at a time. The holder renews it while it works, and its signal
// aborts if a renewal is late.

import { isInterruption, logFailure, logUnless } from '../../../base/mod.ts'
import { isCode } from '../../common/errors.ts'
import { OmapLease } from '../../common/omap-lease.ts'
import { EVEN_IF_FULL } from '../../common/rados.ts'
import { newTag, type StoreContext } from '../../storage/buckets/context.ts'
import type { BucketQueues } from '../../workers/replication/queue.ts'

/** Runs `work` while this gateway holds the lease `name` in a shard. @returns 'taken' if another gateway holds it. */
export async function withLease<T>(
  context: StoreContext,
  { queues, shard, name, stop }: { queues: BucketQueues; shard: number; name: string; stop: AbortSignal },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | 'taken'> {
  const { clock, timers } = context.env
  const leaseMs = context.limits.eventLeaseMs
  const settings = { pool: queues.pool, oid: queues.oid(shard), key: `l${name}`, holder: newTag(context), durationMs: leaseMs }
  const lease = new OmapLease(clock, settings)
  const ended = new AbortController()
  const end = (): void => ended.abort(new Error('the lease on the replication queue has ended'))
  let expiry: { cancel(): void } | undefined
  const renew = async (): Promise<void> => {
    // The work stops a third of the lease before another gateway can take over.
    const limit = timers.after((leaseMs * 2) / 3, end)
    try {
      await lease.extend()
    } catch (error) {
      limit.cancel()
      throw error
    }
    expiry?.cancel()
    expiry = limit
  }
  try {
    if (!(await lease.isAvailable())) return 'taken'
    await renew()
  } catch (error) {
    if (isCode(error, 'ECANCELED', 'ENOENT')) return 'taken'
    throw error
  }
  let renewing: Promise<void> | undefined
  const renewals = timers.every(leaseMs / 5, () => {
    if (!ended.signal.aborted)
      renewing ??= renew()
        .catch((error) => {
          logUnless(error, context.log, 'cannot renew a replication lease', 'ENOENT', isInterruption)
          end()
        })
        .finally(() => (renewing = undefined))
  })
  stop.addEventListener('abort', end)
  if (stop.aborted) end()
  try {
    return await work(ended.signal)
  } finally {
    stop.removeEventListener('abort', end)
    renewals.cancel()
    await renewing
    expiry?.cancel()
    await lease.release(EVEN_IF_FULL).catch(logFailure(context.log, 'cannot release a replication lease', 'ENOENT', isInterruption))
  }
}
