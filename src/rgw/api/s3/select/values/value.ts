// The values that records hold and queries compute, and their text.
import { Decimal } from './decimal.ts'
import type { Numeric } from './numbers.ts'
import { Timestamp } from './timestamp.ts'

/** A JSON object or a CSV record. CSV records share one list of names, which may be longer or shorter than their values. */
export class Struct {
  readonly names: readonly string[]
  readonly values: readonly Value[]

  constructor(names: readonly string[], values: readonly Value[]) {
    this.names = names
    this.values = values
  }
}

export type KnownValue = boolean | string | Numeric | Timestamp | Struct | Value[]
/** Undefined is SQL's MISSING. */
export type Value = KnownValue | null | undefined

export const isKnown = (value: Value): value is KnownValue => value !== null && value !== undefined

export function typeOf(value: KnownValue): string {
  if (typeof value === 'boolean') return 'BOOL'
  if (typeof value === 'string') return 'STRING'
  if (typeof value === 'bigint') return 'INT'
  if (typeof value === 'number') return 'FLOAT'
  if (value instanceof Decimal) return 'DECIMAL'
  if (value instanceof Timestamp) return 'TIMESTAMP'
  return value instanceof Struct ? 'STRUCT' : 'LIST'
}

/** The fixed cost of handling a value, in steps. */
const STEPS_PER_VALUE = 8

/** Returns the approximate number of steps needed to process a value. */
export function sizeOf(value: Value): number {
  if (typeof value === 'string') return STEPS_PER_VALUE + value.length
  if (value instanceof Decimal) return STEPS_PER_VALUE + Math.abs(value.scale)
  if (value instanceof Timestamp) return STEPS_PER_VALUE + value.fraction.length
  if (value instanceof Struct) return sizeOfAll(value.names) + sizeOfAll(value.values)
  return Array.isArray(value) ? sizeOfAll(value) : STEPS_PER_VALUE
}
const sizeOfAll = (values: readonly Value[]): number => values.reduce<number>((sum, one) => sum + sizeOf(one), STEPS_PER_VALUE)

/** Formats a value as JSON. MISSING members are omitted, and unnamed members are named by their position. */
export function jsonOf(value: Value): string {
  if (typeof value === 'string' || value instanceof Timestamp) return JSON.stringify(String(value))
  if (Array.isArray(value)) return `[${value.map(jsonOf).join(',')}]`
  if (!(value instanceof Struct)) return String(value ?? null)
  let members = ''
  value.values.forEach((member, i) => {
    if (member !== undefined) members += `${members && ','}${JSON.stringify(value.names[i] ?? `_${i + 1}`)}:${jsonOf(member)}`
  })
  return `{${members}}`
}

export const textOf = (value: KnownValue): string => (value instanceof Struct || Array.isArray(value) ? jsonOf(value) : String(value))
