// The object class `numops`: arithmetic on a number stored as decimal text in an omap value (after Ceph's cls_numops). A missing value
// counts as 0.
import { pb } from '../../../../proto/mod.ts'
import { decodeName, type ErrorCode, fromUtf8, utf8 } from '../../../base/mod.ts'
import { str, struct } from '../../../ceph/encoding/mod.ts'
import type { Caller } from '../caller.ts'
import { fail } from '../result.ts'
import { eitherInput } from './encodings.ts'
import type { ClassObject, ObjectClass } from './types.ts'

const cephOp = struct({ key: str, value: str })
const CEPH_DIGITS = 10

/** Formats a number as Ceph stores it, with C's %.10g. */
function cephText(value: number): string {
  const [digits, power] = value
    .toExponential(CEPH_DIGITS - 1)
    .split('e')
    .map(Number) as [number, number]
  if (power >= -4 && power < CEPH_DIGITS) return String(Number(value.toPrecision(CEPH_DIGITS)))
  return `${digits}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`
}

function number(text: string, otherwise: ErrorCode = 'EINVAL'): number {
  const value = text.trim() === '' ? Number.NaN : Number(text)
  return Number.isFinite(value) ? value : fail(otherwise)
}
function storedNumber(stored: Uint8Array | undefined, { speaksCeph }: Caller): number {
  if (stored === undefined || (speaksCeph && stored.length === 0)) return 0
  return speaksCeph ? number(decodeName(stored), 'EBADMSG') : number(fromUtf8(stored))
}

const numop =
  (combine: (stored: number, operand: number) => number) =>
  async (object: ClassObject, input: Uint8Array): Promise<void> => {
    const { key, value } = eitherInput(object, pb.NumopsOp, cephOp, input)
    const { speaksCeph } = object.caller
    if (key === '' && !speaksCeph) fail('EINVAL')
    const operand = speaksCeph && value === '' ? 0 : number(value)
    const result = combine(storedNumber(await object.omapValue(key), object.caller), operand)
    if (!Number.isFinite(result)) fail('EOVERFLOW')
    await object.omapSet([[key, utf8(speaksCeph ? cephText(result) : String(result))]])
  }

export const numopsClass: ObjectClass = {
  add: { write: true, run: numop((a, b) => a + b) },
  mul: { write: true, run: numop((a, b) => a * b) },
}
