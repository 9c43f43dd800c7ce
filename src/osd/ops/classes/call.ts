// Calls methods of object classes as steps of an operation.
import { isWriteOp, OpCode, type pb } from '../../../../proto/mod.ts'
import { EMPTY_BYTES, type ErrorCode, errno, isBytes, SepiolaError } from '../../../base/mod.ts'
import { type OpResultData, StepFailed } from '../result.ts'
import { changesWatchers } from '../watch.ts'
import { findMethod } from './registry.ts'
import { ClassObject, type ClassOpContext, MethodResult, type Perform } from './types.ts'

export { findMethod } from './registry.ts'

/** More than this a method does not give out. */
const OUTPUT_BYTES_MAX = 64 << 20

/**
 * Calls a method. Whatever it throws ends the operation and nothing else: a StepFailed as it is, the name of an errno in `code` as that, anything
 * else as EIO. What a method holds on to of its object is of no use once it has returned.
 * @throws StepFailed; SepiolaError EIO for what cannot be read, as the store throws it.
 */
export async function callMethod(
  run: ClassOpContext,
  perform: Perform,
  cls: string,
  name: string,
  input: Uint8Array,
): Promise<OpResultData> {
  const method = findMethod(cls, name)
  if (!method) throw new StepFailed(-errno.EOPNOTSUPP)
  const object = new ClassObject(run, perform, method.write, method.read)
  try {
    const given = (await method.run(object, input)) ?? EMPTY_BYTES
    const { rval, output } = given instanceof MethodResult ? given : { rval: 0, output: given }
    if (!isBytes(output) || output.length > OUTPUT_BYTES_MAX) throw new StepFailed(-errno.EIO)
    const data = output.length === 0 ? [] : [output]
    if (rval < 0) throw new StepFailed(rval, run.origin.caller.speaksCeph ? data : [])
    return { result: { rval, dataLen: output.length }, data }
  } catch (error) {
    // A copy that cannot be read is repaired from another, and the operation run again.
    if (error instanceof StepFailed || error instanceof SepiolaError) throw error
    const code = (error as { code?: unknown } | null | undefined)?.code
    throw new StepFailed(-(typeof code === 'string' && Object.hasOwn(errno, code) ? errno[code as ErrorCode] : errno.EIO))
  } finally {
    object.end()
  }
}

/** Whether a step may change the object: of a method, what it was declared as. */
export const isWriteStep = (op: pb.Op.$Properties): boolean =>
  op.code === OpCode.exec ? findMethod(op.name ?? '', op.method ?? '')?.write === true : isWriteOp(op.code ?? 0) || changesWatchers(op)

/**
 * The results of a write as they are answered: without what class methods gave out. The PG log that answers a repeated write has none of it,
 * and the first answer must not differ (Ceph drops it as well).
 */
export const withoutOutput = (steps: readonly pb.Op.$Properties[], results: readonly OpResultData[]): OpResultData[] =>
  results.map((result, i) =>
    steps[i]?.code === OpCode.exec ? { result: { rval: Math.min(0, result.result.rval ?? 0) }, data: [] } : result,
  )
