// Aggregate functions, which combine all records into one value. They never receive NULL or MISSING.
import { S3Error } from '../../../../common/errors.ts'
import { compare } from '../values/compare.ts'
import { asNumber } from '../values/convert.ts'
import { Decimal } from '../values/decimal.ts'
import { add, divide, type Numeric } from '../values/numbers.ts'
import { Timestamp } from '../values/timestamp.ts'
import type { KnownValue, Value } from '../values/value.ts'

export interface Aggregate {
  add(value: KnownValue): void
  result(): Value
}

function counting(): Aggregate {
  let count = 0
  return { add: () => void count++, result: () => BigInt(count) }
}

/** Skips empty fields, as `extreme` does. @param zero has the narrowest type that the sum may have. */
function summing(zero: Numeric, finish: (sum: Numeric, count: bigint) => Numeric): Aggregate {
  let sum = zero
  let count = 0
  return {
    add(value) {
      if (value === '') return
      sum = add(sum, asNumber(value))
      count++
    },
    result: () => (count === 0 ? null : finish(sum, BigInt(count))),
  }
}

/** MIN or MAX of numbers or timestamps. Text is converted first, because as text 9 would be greater than 10. */
function extreme(sign: 1 | -1): Aggregate {
  let best: Value = null
  return {
    add(given) {
      if (given === '') return
      const time = typeof given === 'string' ? Timestamp.parse(given) : given
      const value = time instanceof Timestamp ? time : asNumber(given)
      const order = best === null ? sign : compare(value, best)
      if (order === undefined) throw new S3Error('IncorrectSqlFunctionArgumentType', 'MIN and MAX cannot compare numbers with timestamps.')
      if (order * sign > 0) best = value
    },
    result: () => best,
  }
}

export const aggregates: ReadonlyMap<string, () => Aggregate> = new Map([
  ['COUNT', counting],
  ['SUM', () => summing(0n, (sum) => sum)],
  ['AVG', () => summing(new Decimal(0n), divide)],
  ['MIN', () => extreme(-1)],
  ['MAX', () => extreme(1)],
])
