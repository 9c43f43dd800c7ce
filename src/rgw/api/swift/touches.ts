// Access log records for the objects that a Swift request touches besides the one in its path: segments, copies and archived versions.
import { logTouch, outcomeOf } from '../../service/calls/log-touch.ts'
import { asS3, bucketNameOf, type SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'

/** Records the outcome of `work` under the object that `call` names. @param status the status of success. */
export async function logged<T>(call: SwiftCall, operation: string, status: number, work: () => Promise<T>): Promise<T> {
  const bucket = await call.store.buckets.find(bucketNameOf(call))
  const log = (outcome: ReturnType<typeof outcomeOf>): void =>
    bucket && logTouch({ ...asS3(call, ''), headers: call.headers }, bucket, { operation, key: call.object, ...outcome })
  try {
    const result = await work()
    log({ status })
    return result
  } catch (error) {
    log(error instanceof SwiftError ? { status: error.status } : outcomeOf(error))
    throw error
  }
}
