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
/** Enough digits to tell a tie from the nearest other number. */
const EXACT_DIGITS = 60
const DECIMAL = /^[ \t-\r]*[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i
const HEXADECIMAL = /^[ \t-\r]*([+-]?)0x([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?$/i

/** Formats a number as Ceph stores it, with C's %.10g. C rounds a tie to an even digit, and keeps the sign of zero. */
function cephText(value: number): string {
  const tie = /^(-?\d\.\d{8}[02468])50*(e.*)$/.exec(value.toExponential(EXACT_DIGITS))
  const rounded = tie ? `${tie[1]}${tie[2]}` : value.toExponential(CEPH_DIGITS - 1)
  const [digits, power] = rounded.split('e').map(Number) as [number, number]
  if (power >= -4 && power < CEPH_DIGITS) return Object.is(value, -0) ? '-0' : String(Number(rounded))
  return `${digits}e${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`
}

/** Reads a text as C's strtod does, but only if it reads all of it. An empty text is 0. */
function cephNumber(whole: string): number {
  const [text = ''] = whole.split('\0', 1)
  const [, sign, digits, fraction = '', power = 0] = HEXADECIMAL.exec(text) ?? []
  if (digits === undefined) return text === '' || DECIMAL.test(text) ? Number(text) : Number.NaN
  return (sign === '-' ? -1 : 1) * Number(`0x${digits}${fraction}`) * 2 ** (Number(power) - 4 * fraction.length)
}
function number(text: string, { speaksCeph }: Caller, otherwise: ErrorCode = 'EINVAL'): number {
  const value = speaksCeph ? cephNumber(text) : text.trim() === '' ? Number.NaN : Number(text)
  return Number.isFinite(value) ? value : fail(otherwise)
}
function storedNumber(stored: Uint8Array | undefined, caller: Caller): number {
  if (stored === undefined) return 0
  return caller.speaksCeph ? number(decodeName(stored), caller, 'EBADMSG') : number(fromUtf8(stored), caller)
}

const numop =
  (combine: (stored: number, operand: number) => number) =>
  async (object: ClassObject, input: Uint8Array): Promise<void> => {
    const { key, value } = eitherInput(object, pb.NumopsOp, cephOp, input)
    const { speaksCeph } = object.caller
    if (key === '' && !speaksCeph) fail('EINVAL')
    const operand = number(value, object.caller)
    const result = combine(storedNumber(await object.omapValue(key), object.caller), operand)
    if (!Number.isFinite(result)) fail('EOVERFLOW')
    await object.omapSet([[key, utf8(speaksCeph ? cephText(result) : String(result))]])
  }

export const numopsClass: ObjectClass = {
  add: { write: true, run: numop((a, b) => a + b) },
  mul: { write: true, run: numop((a, b) => a * b) },
}
