// The right to choose the target of a bucket's access log. The gateway writes the log, and must not write where the caller cannot.
import { LOG_SERVICE } from '../../access/principals.ts'
import { S3Error } from '../../common/errors.ts'
import { grantsOf } from '../../storage/buckets/access.ts'
import { type Bucket, regionOf } from '../../storage/buckets/layout.ts'
import { checkTarget, findTarget, type LogTarget, logKey, verdictOf } from '../../workers/logs/target.ts'
import { isAllowed } from '../calls/authorize.ts'
import type { S3Call } from '../calls/call.ts'

const grantsLogDelivery = ({ acl }: Bucket): boolean =>
  grantsOf(acl)?.some(({ group, permission }) => group === 'LogDelivery' && (permission === 'WRITE' || permission === 'FULL_CONTROL')) ??
  false

/** The target must invite logs by its policy or its ACL, unless the caller could write the logs or that policy itself. @throws S3Error. */
export async function permitLogTarget(call: S3Call, source: Bucket, to: LogTarget): Promise<void> {
  const { buckets, context } = call.store
  const [region, nowMs] = [regionOf(source, call.region), context.env.clock.now()]
  const key = logKey(source, to, region, { eventMs: nowMs, nowMs })
  const target = await findTarget(buckets, source, to)
  checkTarget(source, target, to, { region, nowMs, key, options: call.options })
  if (verdictOf(source, target, to.prefix, key, nowMs, call.options) === 'Allow' || grantsLogDelivery(target)) return
  if (isAllowed(call, target, { action: 's3:PutObject', key }) || isAllowed(call, target, { action: 's3:PutBucketPolicy', key: '' })) return
  throw new S3Error('AccessDenied', `The target bucket must allow s3:PutObject on the log objects, for the caller or for ${LOG_SERVICE}.`)
}
