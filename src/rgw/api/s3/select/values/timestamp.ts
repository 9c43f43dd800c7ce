// TIMESTAMP: a time in the years 1 to 9999, with its UTC offset and its precision.
import { S3Error } from '../../../../common/errors.ts'
import { SCALAR_MAX_LENGTH } from '../limits.ts'

export const UNITS = ['YEAR', 'MONTH', 'DAY', 'HOUR', 'MINUTE', 'SECOND'] as const
export type Unit = (typeof UNITS)[number]
export const PARTS = [...UNITS, 'TIMEZONE_HOUR', 'TIMEZONE_MINUTE'] as const
export type Part = (typeof PARTS)[number]

const MS = { DAY: 86_400_000, HOUR: 3_600_000, MINUTE: 60_000, SECOND: 1000 } as const
const DATE = /^(\d{4})(?:T|-(\d\d)(?:T|-(\d\d)(?:T?|[T ](.+))))$/
const TIME = /^(\d\d:\d\d)(?::(\d\d)(?:\.(\d+))?)?(Z|[+-](?:[01]\d|2[0-3])(?::?[0-5]\d)?)?$/

/** ISO 8601's basic format, which Ceph accepts: `20240301T100000Z`. */
const BASIC = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)?/
const extended = (text: string): string =>
  text.replace(
    BASIC,
    (_, year, month, day, hour, minute, second) => `${year}-${month}-${day}T${hour}:${minute}${second ? `:${second}` : ''}`,
  )

export const padded = (n: number, width: number): string => String(n).padStart(width, '0')

/** `+07:00` */
export const offsetText = (minutes: number): string =>
  `${minutes < 0 ? '-' : '+'}${padded(Math.floor(Math.abs(minutes) / 60), 2)}:${padded(Math.abs(minutes) % 60, 2)}`

function parseOffset(text: string | undefined): number | undefined {
  if (text === undefined || text === '-00:00') return undefined
  const digits = text.slice(1).replace(':', '')
  return (text.startsWith('-') ? -1 : 1) * (Number(digits.slice(0, 2)) * 60 + Number(digits.slice(2)))
}

/** A day that the month does not have becomes its last. */
function monthsLater(date: Date, months: number): Date {
  const later = new Date(date)
  later.setUTCMonth(date.getUTCMonth() + months)
  if (later.getUTCDate() !== date.getUTCDate()) later.setUTCDate(0)
  return later
}

export class Timestamp {
  /** The local time in whole seconds, held in the date's UTC fields. */
  readonly #local: Date
  readonly #precision: Unit
  /** The digits of the fractional seconds. */
  readonly fraction: string
  /** Minutes ahead of UTC. An unknown offset counts as 0, and is written -00:00. */
  readonly offset: number | undefined

  private constructor(local: Date, precision: Unit, fraction: string, offset: number | undefined) {
    this.#local = local
    this.#precision = precision
    this.fraction = fraction
    this.offset = offset
  }

  static at(ms: number): Timestamp {
    return new Timestamp(new Date(ms - (ms % 1000)), 'SECOND', padded(Math.floor(ms % 1000), 3), 0)
  }

  /** Parses forms from `2007T` to `2007-02-23T12:14:33.079-08:00`. Returns undefined if the text is not a timestamp. */
  static parse(text: string): Timestamp | undefined {
    const date = text.length <= SCALAR_MAX_LENGTH && (DATE.exec(text.trim()) ?? DATE.exec(extended(text.trim())))
    if (!date) return undefined
    const [, year, month, day, rest] = date
    const time = TIME.exec(rest ?? '00:00')
    if (!time) return undefined
    const [, minute, second, fraction = '', offset] = time
    const local = new Date(`${year}-${month ?? '01'}-${day ?? '01'}T${minute}:${second ?? '00'}Z`)
    if (year === '0000' || local.getUTCDate() !== Number(day ?? 1)) return undefined
    const precision = second ? 'SECOND' : rest ? 'MINUTE' : day ? 'DAY' : month ? 'MONTH' : 'YEAR'
    return new Timestamp(local, precision, fraction, parseOffset(offset))
  }

  part(name: Part): number {
    switch (name) {
      case 'YEAR':
        return this.#local.getUTCFullYear()
      case 'MONTH':
        return this.#local.getUTCMonth() + 1
      case 'DAY':
        return this.#local.getUTCDate()
      case 'HOUR':
        return this.#local.getUTCHours()
      case 'MINUTE':
        return this.#local.getUTCMinutes()
      case 'SECOND':
        return this.#local.getUTCSeconds()
      case 'TIMEZONE_HOUR':
        return Math.trunc((this.offset ?? 0) / 60)
      case 'TIMEZONE_MINUTE':
        return (this.offset ?? 0) % 60
    }
  }

  /** Whole seconds since `other`, in ms; a fraction that differs moves the result by 1 in its direction. */
  compare(other: Timestamp): number {
    const [own, others] = [this.fraction.padEnd(other.fraction.length, '0'), other.fraction.padEnd(this.fraction.length, '0')]
    const ahead = ((this.offset ?? 0) - (other.offset ?? 0)) * MS.MINUTE
    return this.#local.getTime() - other.#local.getTime() - ahead + (own < others ? -1 : own > others ? 1 : 0)
  }

  /** @throws S3Error EvaluatorInvalidArguments. */
  plus(count: number, unit: Unit): Timestamp {
    const local =
      unit === 'YEAR' || unit === 'MONTH'
        ? monthsLater(this.#local, unit === 'YEAR' ? count * 12 : count)
        : new Date(this.#local.getTime() + count * MS[unit])
    const year = local.getUTCFullYear()
    if (!(year >= 1 && year <= 9999))
      throw new S3Error('EvaluatorInvalidArguments', 'The query computes a timestamp outside the supported years 1 to 9999.')
    const precision = UNITS.indexOf(unit) > UNITS.indexOf(this.#precision) ? unit : this.#precision
    return new Timestamp(local, precision, this.fraction, this.offset)
  }

  /** Returns the number of whole units from this time to `end`. */
  until(end: Timestamp, unit: Unit): number {
    const ms = end.compare(this)
    if (unit !== 'YEAR' && unit !== 'MONTH') return Math.trunc(ms / MS[unit])
    if (ms < 0) return -end.until(this, unit)
    const last = new Date(this.#local.getTime() + ms)
    const begun = (last.getUTCFullYear() - this.#local.getUTCFullYear()) * 12 + last.getUTCMonth() - this.#local.getUTCMonth()
    const months = monthsLater(this.#local, begun) > last ? begun - 1 : begun
    return unit === 'YEAR' ? Math.floor(months / 12) : months
  }

  toString(): string {
    const iso = this.#local.toISOString()
    if (this.#precision === 'YEAR') return `${iso.slice(0, 4)}T`
    if (this.#precision === 'MONTH') return `${iso.slice(0, 7)}T`
    if (this.#precision === 'DAY') return iso.slice(0, 10)
    const zone = this.offset === undefined ? '-00:00' : this.offset === 0 ? 'Z' : offsetText(this.offset)
    return `${iso.slice(0, this.#precision === 'SECOND' ? 19 : 16)}${this.fraction && `.${this.fraction}`}${zone}`
  }
}
