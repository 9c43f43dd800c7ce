// The description of one Ceph step type and its translation into a native step.
import type { pb } from '../../../../proto/mod.ts'
import { whenReady } from '../../../base/mod.ts'
import type { Reader } from '../../../ceph/encoding/mod.ts'
import type { OsdStep } from '../../../ceph/mod.ts'
import type { Pool } from '../../../maps/mod.ts'
import type { OpContext } from '../../ops/op-context.ts'
import type { OpResultData, StepResult } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'

export type Op = pb.Op.$Properties
export type StepReturn = StepResult | Promise<StepResult>

/** Runs a step and returns its output in Ceph's encoding. @throws StepFailed, BadEncoding. */
export type StepRun = (run: OpContext, op: Op, input: Uint8Array, pool: Pool, index: number) => StepReturn

export interface StepKind {
  /** Returns the equivalent native step, or a native step with the same permissions and ordering. @throws BadEncoding. */
  parse(args: Reader, step: OsdStep): Op
  /** By default, `op` is performed on the input. */
  readonly run?: StepRun
}
export type StepKinds = Readonly<Record<number, StepKind>>

export const SUCCESS = { rval: 0 } as const
export const output = (bytes: Uint8Array): OpResultData => ({ result: SUCCESS, data: bytes.length === 0 ? [] : [bytes] })

/** Performs the step, and encodes its result as the output. */
export const withOutput =
  (encode: (result: pb.OpResult.$Properties) => Uint8Array) =>
  (run: OpContext, op: Op, input: Uint8Array): StepReturn =>
    whenReady(perform(run, op, input), (done) => output(encode(done?.result ?? SUCCESS)))

/** Performs a synchronous write step. The object gets a new version and mtime even if nothing else changes. */
export function performAndTouch(run: OpContext, op: Op, input: Uint8Array): StepReturn {
  const done = perform(run, op, input)
  if (run.exists && run.changes.length === 0) run.changes.push({ op: 'touch' })
  return done
}
