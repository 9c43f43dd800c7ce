// Guards: steps that fail an operation unless a condition holds.
import { CmpMode, CmpOp, OpCode, type pb } from '../../../proto/mod.ts'
import { compareBytes, EMPTY_BYTES, fromUtf8 } from '../../base/mod.ts'
import { attrOf } from './attrs.ts'
import { omapValues } from './omap.ts'
import type { OpContext, StepTable } from './op-context.ts'
import { fail, type StepResult } from './result.ts'

export function checkVersion(current: number, version: number): StepResult {
  if (version === 0) fail('EINVAL')
  if (version < current) fail('ERANGE')
  if (version > current) fail('EOVERFLOW')
  return undefined
}
const DECIMAL = /^[0-9]{1,20}$/
const U64_MAX = 2n ** 64n - 1n
/**
 * Compares the stored number with the operand. A missing value counts as 0. Fails with EINVAL if the stored value is not a decimal number
 * below 2^64.
 */
function orderOfNumbers(stored: Uint8Array, operand: Uint8Array): number {
  if (operand.length !== 8) fail('EINVAL')
  const text = stored.length === 0 ? '0' : fromUtf8(stored)
  const number = DECIMAL.test(text) ? BigInt(text) : fail('EINVAL')
  if (number > U64_MAX) fail('EINVAL')
  const other = new DataView(operand.buffer, operand.byteOffset, 8).getBigUint64(0, true)
  return number < other ? -1 : number > other ? 1 : 0
}
async function cmpXattr(run: OpContext, op: pb.Op.$Properties): Promise<StepResult> {
  run.mustExist()
  return checkXattrComparison((await attrOf(run, op.name ?? '')) ?? EMPTY_BYTES, op)
}
export function checkXattrComparison(stored: Uint8Array, op: pb.Op.$Properties): StepResult {
  const operand = op.value ?? EMPTY_BYTES
  const mode = op.cmpMode ?? 0
  if (mode > CmpMode.numbers) fail('EINVAL')
  if (!holds(op.cmp ?? 0, mode === CmpMode.numbers ? orderOfNumbers(stored, operand) : compareBytes(stored, operand))) fail('ECANCELED')
  return undefined
}
async function omapCmp(run: OpContext, key: string, cmp: number, operand: Uint8Array): Promise<StepResult> {
  run.mustExist()
  if (!holds(cmp, compareBytes((await omapValues(run, [key])).get(key) ?? EMPTY_BYTES, operand))) fail('ECANCELED')
  return undefined
}

/** Evaluates `stored CMP operand` from the sign of their comparison. */
function holds(cmp: number, order: number): boolean {
  switch (cmp) {
    case CmpOp.eq:
      return order === 0
    case CmpOp.ne:
      return order !== 0
    case CmpOp.gt:
      return order > 0
    case CmpOp.gte:
      return order >= 0
    case CmpOp.lt:
      return order < 0
    case CmpOp.lte:
      return order <= 0
    default:
      return fail('EINVAL')
  }
}

export const guardSteps: StepTable = {
  [OpCode.assertExists]: (run) => {
    run.mustExist()
    return undefined
  },
  [OpCode.assertVersion]: (run, op) => checkVersion(run.exists ? (run.context.info?.userVersion ?? 0) : 0, Number(op.version ?? 0)),
  [OpCode.cmpXattr]: cmpXattr,
  [OpCode.omapCmp]: (run, op) => omapCmp(run, op.keys?.[0] ?? '', op.cmp ?? 0, op.value ?? EMPTY_BYTES),
}
