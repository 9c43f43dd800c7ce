// The result of one step of a compound operation. A failure is thrown as a StepFailed with a negative errno.
import type { pb } from '../../../proto/mod.ts'
import { type Chunks, errno } from '../../base/mod.ts'

export interface OpResultData {
  readonly result: pb.OpResult.$Properties
  readonly data: Chunks
  /** The bytes that the client reads or has written through a loan of blocks. */
  readonly lentBytes?: number
}
/** Undefined means success without output. */
export type StepResult = OpResultData | undefined

export class StepFailed extends Error {
  readonly rval: number
  /** The output of the step despite its failure. */
  readonly data: Chunks
  constructor(rval: number, data: Chunks = []) {
    super()
    this.rval = rval
    this.data = data
  }
}
/** A failure that ends the operation even if its step has the flag FAILOK. */
export class OperationFailed extends StepFailed {}
export const fail = (code: keyof typeof errno): never => {
  throw new StepFailed(-errno[code])
}
