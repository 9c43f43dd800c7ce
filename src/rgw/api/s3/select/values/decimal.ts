// DECIMAL: numbers in base ten with 38 significant digits, so that sums of prices are exact.
import { trimTrailing } from '../../../../../base/mod.ts'
import { S3Error } from '../../../../common/errors.ts'

const PRECISION = 38
/** Wide enough for every FLOAT. */
const SCALE_MAX = 400

const powers: bigint[] = []
const tenTo = (exponent: number): bigint => (powers[exponent] ??= 10n ** BigInt(exponent))
const magnitude = (n: bigint): bigint => (n < 0n ? -n : n)
const digitsOf = (n: bigint): number => magnitude(n).toString().length

/** Drops the last digits, rounding half to even. */
function rounded(units: bigint, dropped: number): bigint {
  const divisor = tenTo(dropped)
  const kept = units / divisor
  const twiceRest = magnitude(units % divisor) * 2n
  const goesUp = twiceRest > divisor || (twiceRest === divisor && kept % 2n !== 0n)
  return goesUp ? kept + (units < 0n ? -1n : 1n) : kept
}

/** The number `units / 10 ** scale`. */
export class Decimal {
  readonly units: bigint
  readonly scale: number

  /** @throws S3Error IntegerOverflow. */
  constructor(units: bigint, scale = 0) {
    const excess = magnitude(units) < tenTo(PRECISION) ? 0 : digitsOf(units) - PRECISION
    this.units = excess === 0 ? units : rounded(units, excess)
    this.scale = scale - excess
    if (Math.abs(this.scale) > SCALE_MAX)
      throw new S3Error('IntegerOverflow', `The exponent of a DECIMAL exceeds the limit of ${SCALE_MAX}.`)
  }

  /** @param text known to be a number. */
  static parse(text: string): Decimal {
    const mark = text.search(/e/i)
    const digits = mark < 0 ? text : text.slice(0, mark)
    const point = digits.indexOf('.')
    const places = point < 0 ? 0 : digits.length - point - 1
    return new Decimal(BigInt(digits.replace('.', '')), places - (mark < 0 ? 0 : Number(text.slice(mark + 1))))
  }

  #aligned(other: Decimal, operation: (a: bigint, b: bigint) => bigint): Decimal {
    const scale = Math.max(this.scale, other.scale)
    return new Decimal(operation(this.units * tenTo(scale - this.scale), other.units * tenTo(scale - other.scale)), scale)
  }
  plus(other: Decimal): Decimal {
    return this.#aligned(other, (a, b) => a + b)
  }
  minus(other: Decimal): Decimal {
    return this.#aligned(other, (a, b) => a - b)
  }
  remainder(other: Decimal): Decimal {
    return this.#aligned(other, (a, b) => a % b)
  }
  compare(other: Decimal): number {
    return Number(this.#aligned(other, (a, b) => (a < b ? -1n : a > b ? 1n : 0n)).units)
  }
  times(other: Decimal): Decimal {
    return new Decimal(this.units * other.units, this.scale + other.scale)
  }
  dividedBy(other: Decimal): Decimal {
    const scale = this.scale - other.scale
    if (this.units === 0n) return new Decimal(0n, Math.max(0, scale))
    const extra = PRECISION + 1 + digitsOf(other.units)
    const widened = this.units * tenTo(extra)
    const quotient = widened / other.units
    // An extra digit represents the remainder, so that a value slightly above a half is not rounded as a half.
    if (widened % other.units !== 0n) return new Decimal(quotient * 10n + (quotient < 0n ? -1n : 1n), scale + extra + 1)
    const digits = quotient.toString()
    const zeros = Math.min(extra, digits.length - trimTrailing(digits, '0').length)
    return new Decimal(quotient / tenTo(zeros), scale + extra - zeros)
  }

  truncated(): bigint {
    return this.scale > 0 ? this.units / tenTo(this.scale) : this.units * tenTo(-this.scale)
  }
  toNumber(): number {
    return Number(`${this.units}e${-this.scale}`)
  }
  toString(): string {
    if (this.scale <= 0) return this.truncated().toString()
    const digits = String(magnitude(this.units)).padStart(this.scale + 1, '0')
    return `${this.units < 0n ? '-' : ''}${digits.slice(0, -this.scale)}.${digits.slice(-this.scale)}`
  }
}
