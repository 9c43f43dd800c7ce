// Removes the index of an empty bucket. The pending-entries object goes first. No key can be added afterwards, and earlier keys are in the
// shards.

import { sleep } from '../../../../env/mod.ts'
import { isCode, S3Error } from '../../../common/errors.ts'
import { EVEN_IF_FULL } from '../../../common/rados.ts'
import { findGone, hasLapsed, isGone, type StoreContext } from '../context.ts'
import { type Bucket, pendingName } from '../layout.ts'
import { type BucketIndex, pendingEntries, readEntry } from './index.ts'
import { isAbandoned, readSessions } from './sessions.ts'
import { type AbortUpload, checkEmpty, createIndex, notEmpty, removeShards } from './shards/lifetime.ts'

const ATTEMPTS = 20
const UNFINISHED =
  'The bucket has unfinished writes. If a gateway exited while it wrote to the bucket, they expire after two minutes. Try again later.'

/** @returns whether this call removed the object. @throws S3Error BucketNotEmpty, or the error that keeps the index from changing. */
async function removePending(context: StoreContext, index: BucketIndex, bucket: Bucket, abortUpload: AbortUpload): Promise<boolean> {
  const { env, limits, pools } = context
  const oid = pendingName(bucket.id)
  let failure: unknown
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    failure = undefined
    try {
      const { version } = await pools.index.stat(oid)
      let pending = 0
      for await (const { key, tag, startedMs, gateway } of pendingEntries(context, bucket.id)) {
        pending++
        const cause = await index.whyGivenUp(bucket, key, tag)
        failure ??= cause
        if (cause) await index.reconcile(bucket, key, tag)
        else if (hasLapsed(context, gateway, startedMs)) await index.reconcile(bucket, key, tag, { abandoned: !isGone(context, gateway) })
        else if ((await readEntry(context, bucket, key))?.entry) throw notEmpty(bucket)
      }
      if (pending === 0) await checkEmpty(index.directoryOf(bucket), bucket, abortUpload)
      const sessions = await readSessions(context, bucket.id)
      if (pending + sessions.length === 0) {
        await pools.index.operate(oid, (op) => op.assertExists().assertVersion(version).remove(), EVEN_IF_FULL)
        return true
      }
      // A gateway has not yet recorded a deletion in the index, or has not yet closed its session, or has exited.
      if (attempt === 0) await findGone(context)
      if (pending === 0 && sessions.some((session) => isAbandoned(context, session))) await index.recover(bucket)
      await index.flush(bucket)
      await sleep(env.timers, Math.max(limits.completeLingerMs, ...sessions.map(({ record }) => record.leaseMs / 5)))
    } catch (error) {
      if (isCode(error, 'ENOENT')) return false
      if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
    }
  }
  throw failure ?? new S3Error('BucketNotEmpty', UNFINISHED, { BucketName: bucket.name })
}

/** `abortUpload` is called for each incomplete multipart upload. @throws S3Error BucketNotEmpty. */
export async function removeIndex(context: StoreContext, index: BucketIndex, bucket: Bucket, abortUpload: AbortUpload): Promise<void> {
  await index.flush(bucket)
  const isOwn = await removePending(context, index, bucket, abortUpload)
  try {
    await removeShards(index.directoryOf(bucket), bucket, abortUpload)
  } catch (error) {
    if (isOwn || error instanceof S3Error) await createIndex(context, bucket, EVEN_IF_FULL)
    throw error
  }
}
