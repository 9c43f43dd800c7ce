// Type conversions: explicit ones by CAST, and implicit ones from text, which every CSV field needs.
import { S3Error } from '../../../../common/errors.ts'
import { excerpt, SCALAR_MAX_LENGTH } from '../limits.ts'
import { Decimal } from './decimal.ts'
import { compareNumbers, finite, isNumeric, type Numeric, parseNumber, toDecimal, toFloat, toInt } from './numbers.ts'
import { Timestamp } from './timestamp.ts'
import { isKnown, type KnownValue, textOf, typeOf, type Value } from './value.ts'

export function parseBool(text: string): boolean | undefined {
  const word = text.length <= SCALAR_MAX_LENGTH && text.trim().toLowerCase()
  return word === 'true' ? true : word === 'false' ? false : undefined
}

type Mismatch = 'InvalidCast' | 'InvalidDataType' | 'IncorrectSqlFunctionArgumentType' | 'LikeInvalidInputs'

/** @throws S3Error CastFailed for text that does not parse, or `mismatch` for a value that is not text. */
function fromText<T>(value: KnownValue, wanted: string, parse: (text: string) => T | undefined, mismatch?: Mismatch): T {
  if (typeof value !== 'string') {
    throw new S3Error(mismatch ?? 'IncorrectSqlFunctionArgumentType', `Expected ${wanted}, found a value of type ${typeOf(value)}.`)
  }
  const parsed = parse(value)
  if (parsed === undefined) throw new S3Error('CastFailed', `${excerpt(value)} is not ${wanted}.`)
  return parsed
}

export const asText = (value: KnownValue, mismatch?: Mismatch): string => fromText(value, 'a string', String, mismatch)
export const asNumber = (value: KnownValue, mismatch?: Mismatch): Numeric =>
  isNumeric(value) ? value : fromText(value, 'a number', parseNumber, mismatch)
export const asTimestamp = (value: KnownValue, mismatch?: Mismatch): Timestamp =>
  value instanceof Timestamp ? value : fromText(value, 'a timestamp', Timestamp.parse, mismatch)
const asBool = (value: KnownValue, mismatch: Mismatch): boolean =>
  typeof value === 'boolean' ? value : fromText(value, 'true or false', parseBool, mismatch)

/** The outcome of a condition; null is unknown. */
export const asTruth = (value: Value): boolean | null => (isKnown(value) && value !== '' ? asBool(value, 'InvalidDataType') : null)

const castNumber = (value: KnownValue): Numeric => (typeof value === 'boolean' ? BigInt(value) : asNumber(value, 'InvalidCast'))

export const casts = {
  BOOL(value: KnownValue): boolean {
    const number = typeof value === 'string' ? parseNumber(value) : value
    return isNumeric(number) ? compareNumbers(number, 0n) !== 0 : asBool(value, 'InvalidCast')
  },
  INT: (value: KnownValue): bigint => toInt(castNumber(value)),
  FLOAT: (value: KnownValue): number => finite(toFloat(castNumber(value))),
  DECIMAL(value: KnownValue): Decimal {
    const number = castNumber(value)
    // Text with an exponent would lose digits if it were converted through FLOAT.
    return typeof value === 'string' && typeof number === 'number' ? Decimal.parse(value.trim()) : toDecimal(number)
  },
  STRING: textOf,
  TIMESTAMP: (value: KnownValue): Timestamp => asTimestamp(value, 'InvalidCast'),
}
export type TypeName = keyof typeof casts
