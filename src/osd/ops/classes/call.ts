// Calls methods of object classes as steps of an operation.
import { isWriteOp, OpCode, type pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, type ErrorCode, errno, isBytes, SepiolaError } from '../../../base/mod.ts'
import { type OpResultData, StepFailed } from '../result.ts'
import { changesWatchers } from '../watch.ts'
import { findMethod } from './registry.ts'
import { ClassObject, type ClassOpContext, MethodResult, type Perform } from './types.ts'

/** The maximum output of a method. */
const OUTPUT_BYTES_MAX = 64 << 20

/**
 * Calls a method. An exception fails only the operation. A StepFailed is passed on, an error whose `code` is an errno name becomes that
 * errno, and anything else becomes EIO. The ClassObject is unusable after the method has returned.
 * @throws StepFailed, or the store's SepiolaError EIO if the object cannot be read.
 */
export async function callMethod(
  run: ClassOpContext,
  perform: Perform,
  cls: string,
  name: string,
  input: Uint8Array,
  readStored?: Perform,
): Promise<OpResultData> {
  const method = findMethod(cls, name)
  if (!method) throw new StepFailed(-errno.EOPNOTSUPP)
  const object = new ClassObject(run, perform, method.write, method.read, readStored)
  try {
    const given = (await method.run(object, input)) ?? EMPTY_BYTES
    const { rval, output } = given instanceof MethodResult ? given : { rval: 0, output: given }
    if (!isBytes(output) || output.length > OUTPUT_BYTES_MAX) throw new StepFailed(-errno.EIO)
    const data = output.length === 0 ? [] : [output]
    if (rval < 0) throw new StepFailed(rval, run.origin.caller.speaksCeph ? data : [])
    return { result: { rval, dataLen: output.length }, data }
  } catch (error) {
    // Pass on store errors, so that the damaged replica is repaired and the operation is retried.
    if (error instanceof StepFailed || error instanceof SepiolaError) throw error
    const code = (error as { code?: unknown } | null | undefined)?.code
    throw new StepFailed(-(typeof code === 'string' && Object.hasOwn(errno, code) ? errno[code as ErrorCode] : errno.EIO))
  } finally {
    object.end()
  }
}

/** Whether a step may modify the object. For a class method, its declaration decides. */
export const isWriteStep = (op: pb.Op.$Properties): boolean =>
  op.code === OpCode.exec ? findMethod(op.name ?? '', op.method ?? '')?.write === true : isWriteOp(op.code ?? 0) || changesWatchers(op)

/**
 * Removes the output of class methods from the results of a write. The PG log does not store that output, and the reply to a resent write
 * must equal the first reply. Ceph drops the output too.
 */
export const withoutOutput = (steps: readonly pb.Op.$Properties[], results: readonly OpResultData[]): OpResultData[] =>
  results.map((result, i) =>
    steps[i]?.code === OpCode.exec ? { result: { rval: Math.min(0, result.result.rval ?? 0) }, data: [] } : result,
  )
