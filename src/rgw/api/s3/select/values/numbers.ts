// Arithmetic on INT (bigint), DECIMAL and FLOAT (number). With mixed operands, the result has the later type in this list.
import { S3Error } from '../../../../common/errors.ts'
import { SCALAR_MAX_LENGTH } from '../limits.ts'
import { Decimal } from './decimal.ts'

export type Numeric = bigint | Decimal | number

export const isNumeric = (value: unknown): value is Numeric =>
  typeof value === 'bigint' || typeof value === 'number' || value instanceof Decimal
export const toFloat = (n: Numeric): number => (n instanceof Decimal ? n.toNumber() : Number(n))
export const toDecimal = (n: Numeric): Decimal =>
  n instanceof Decimal ? n : typeof n === 'bigint' ? new Decimal(n) : Decimal.parse(String(n))

const fitsInt = (n: bigint): boolean => BigInt.asIntN(64, n) === n

/** Truncates a number to an INT. @throws S3Error IntegerOverflow. */
export function toInt(n: Numeric): bigint {
  const whole = typeof n === 'bigint' ? n : n instanceof Decimal ? n.truncated() : BigInt(Math.trunc(n))
  if (!fitsInt(whole)) throw new S3Error('IntegerOverflow', 'A number is too large for a 64-bit INT. Cast it to DECIMAL or FLOAT instead.')
  return whole
}

/** @throws S3Error IntegerOverflow for an infinite value, which JSON cannot represent. */
export function finite(n: number): number {
  if (!Number.isFinite(n)) throw new S3Error('IntegerOverflow', 'The query produces a number that is too large for a FLOAT.')
  return n
}

/** Parses `1` as an INT, `1.0` as a DECIMAL and `1e0` as a FLOAT. Returns undefined if the text is not a number. */
export function parseNumber(given: string): Numeric | undefined {
  if (given.length > SCALAR_MAX_LENGTH) return undefined
  const text = given.trim()
  if (/^[+-]?\d+$/.test(text)) {
    const whole = BigInt(text)
    return fitsInt(whole) ? whole : new Decimal(whole)
  }
  if (!/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(text)) return undefined
  if (!/e/i.test(text)) return Decimal.parse(text)
  return Number.isFinite(Number(text)) ? Number(text) : undefined
}

export function compareNumbers(a: Numeric, b: Numeric): number {
  if (typeof a === 'bigint' && typeof b === 'bigint') return Number(a - b)
  return typeof a === 'number' || typeof b === 'number' ? toFloat(a) - toFloat(b) : toDecimal(a).compare(toDecimal(b))
}

type Binary<T> = (a: T, b: T) => T
export type Arithmetic = Binary<Numeric>

const arithmetic =
  (by: { int: Binary<bigint>; float: Binary<number>; decimal: Binary<Decimal> }): Arithmetic =>
  (a, b) => {
    if (typeof a === 'bigint' && typeof b === 'bigint') return toInt(by.int(a, b))
    if (typeof a === 'number' || typeof b === 'number') return finite(by.float(toFloat(a), toFloat(b)))
    return by.decimal(toDecimal(a), toDecimal(b))
  }
const notByZero =
  (operation: Arithmetic): Arithmetic =>
  (a, b) => {
    if (compareNumbers(b, 0n) === 0) throw new S3Error('EvaluatorInvalidArguments', 'The query divides by zero.')
    return operation(a, b)
  }

export const add = arithmetic({ int: (a, b) => a + b, float: (a, b) => a + b, decimal: (a, b) => a.plus(b) })
export const subtract = arithmetic({ int: (a, b) => a - b, float: (a, b) => a - b, decimal: (a, b) => a.minus(b) })
export const multiply = arithmetic({ int: (a, b) => a * b, float: (a, b) => a * b, decimal: (a, b) => a.times(b) })
export const divide = notByZero(arithmetic({ int: (a, b) => a / b, float: (a, b) => a / b, decimal: (a, b) => a.dividedBy(b) }))
export const modulo = notByZero(arithmetic({ int: (a, b) => a % b, float: (a, b) => a % b, decimal: (a, b) => a.remainder(b) }))
