// The points at which operations of Ceph's clients differ from Sepiola's on their common way through a PG (ceph/request.ts).
import type { Eversion } from '../../base/mod.ts'
import type { ObjectContext, SnapContext } from '../core/mod.ts'
import type { OpOutcome, StepRunner } from '../ops/op-context.ts'
import type { OpResultData } from '../ops/result.ts'
import type { WritePlan, WriteStamp } from './write-plan.ts'

export interface Dialect extends StepRunner {
  /** The outcome of a write as it is answered. */
  concluded(outcome: OpOutcome, context: ObjectContext, snapContext: SnapContext): OpOutcome
  /** What is recorded of a write, in place of the usual. */
  stamped(usual: WriteStamp, context: ObjectContext, results: readonly OpResultData[]): WriteStamp
  /** Why a write may not do what it would. */
  planRefusal(plan: WritePlan): 'ENOSPC' | 'EDQUOT' | undefined
  /** The results of a write that comes again, from its entry in the log. */
  resultsOf(outputs: Uint8Array): readonly OpResultData[]
  /** Its notify has begun; `answer` follows when that is complete. */
  notifying(id: number, step: number, userVersion: number, results: readonly OpResultData[]): void
  answer(rval: number, version: Eversion, userVersion: number, results: readonly OpResultData[], sent?: () => void): void
  /** A member's disk has no room for it. True: it is to be dropped, not refused, and its client will send it again. */
  putOffForRoom(): boolean
  /** It is dropped, and its client must send it again. */
  retarget(): void
}
