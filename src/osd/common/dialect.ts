// The hooks through which operations from Ceph clients deviate from native operations in a PG. ceph/request.ts implements them.
import type { Eversion } from '../../base/mod.ts'
import type { ObjectContext, SnapContext } from '../core/mod.ts'
import type { OpOutcome, StepRunner } from '../ops/op-context.ts'
import type { OpResultData } from '../ops/result.ts'
import type { WritePlan, WriteStamp } from './write-plan.ts'

export interface Dialect extends StepRunner {
  /** Called before the steps run if the source of the operation's copy could not be fetched. */
  sourceFailed(rval: number): void
  /** Adjusts the outcome of a write before it is logged and answered. */
  concluded(outcome: OpOutcome, context: ObjectContext, snapContext: SnapContext): OpOutcome
  /** Returns the metadata to record for a write, instead of `usual`. */
  stamped(usual: WriteStamp, context: ObjectContext, results: readonly OpResultData[]): WriteStamp
  /** Returns the error if the planned write must be rejected. */
  planRefusal(plan: WritePlan): 'ENOSPC' | 'EDQUOT' | undefined
  /** Decodes the results of a resent write from its log entry. */
  resultsOf(outputs: Uint8Array): readonly OpResultData[]
  /** Called when the operation's notify has started. `answer` is called when the notify completes. */
  notifying(id: number, step: number, userVersion: number, results: readonly OpResultData[]): void
  answer(rval: number, version: Eversion, userVersion: number, results: readonly OpResultData[], sent?: () => void): void
  /**
   * Called if a member has no space for the write. Returns true if the write should be dropped rather than rejected, so that the client
   * resends it.
   */
  putOffForRoom(): boolean
  /** Called when the operation is dropped and the client must resend it. */
  retarget(): void
}
