// The collector spares new data only for a time: until its lease expires, or for `gcWaitMs` after another gateway has logged it. A gateway
// that was paused for longer must not commit a reference to that data.
import { S3Error } from '../../../common/errors.ts'
import type { StoreContext } from '../context.ts'

/** Call it directly before each attempt to commit. @throws S3Error SlowDown if the data may soon be collected. */
export type CommitDeadline = () => void

export const tookTooLong = (): S3Error => new S3Error('SlowDown', 'The upload took too long. Try again.')

/** Starts the deadline. Call it before the last step that shows the data to be safe, such as the renewal of its lease. */
export function commitDeadline({ env: { clock }, limits }: StoreContext): CommitDeadline {
  // The other half is the margin for the clocks of other gateways, and for the write itself.
  const lastMs = clock.now() + Math.max(limits.pendingStaleMs, limits.gcWaitMs / 2)
  return () => {
    if (clock.now() > lastMs) throw tookTooLong()
  }
}
