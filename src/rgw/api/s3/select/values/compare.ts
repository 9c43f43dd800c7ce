// Equality and order of values.
import { parseBool } from './convert.ts'
import { compareNumbers, isNumeric, parseNumber } from './numbers.ts'
import { Timestamp } from './timestamp.ts'
import { isKnown, Struct, type Value } from './value.ts'

/** By code points, which is the order of UTF-8's bytes and not that of JavaScript's `<`. */
function compareText(a: string, b: string): number {
  let i = 0
  while (i < a.length && a.charCodeAt(i) === b.charCodeAt(i)) i++
  return (a.codePointAt(i) ?? -1) - (b.codePointAt(i) ?? -1)
}

function compareAlike(a: Value, b: Value): number | undefined {
  if (typeof a === 'string' && typeof b === 'string') return compareText(a, b)
  if (isNumeric(a) && isNumeric(b)) return compareNumbers(a, b)
  if (a instanceof Timestamp && b instanceof Timestamp) return a.compare(b)
  return typeof a === 'boolean' && typeof b === 'boolean' ? Number(a) - Number(b) : undefined
}

/** Converts text to the type of `other`, if possible. */
function adapted(value: Value, other: Value): Value {
  if (typeof value !== 'string') return value
  if (isNumeric(other)) return parseNumber(value) ?? value
  if (other instanceof Timestamp) return Timestamp.parse(value) ?? value
  return typeof other === 'boolean' ? (parseBool(value) ?? value) : value
}

/** Equality without conversion of text. The order of an object's members is ignored. */
export function isSame(a: Value, b: Value): boolean {
  if (typeof a === 'string' || !isKnown(a)) return a === b
  if (Array.isArray(a)) return Array.isArray(b) && a.length === b.length && a.every((one, i) => isSame(one, b[i]))
  if (!(a instanceof Struct)) return compareAlike(a, b) === 0
  if (!(b instanceof Struct) || a.names.length !== b.names.length) return false
  const members = new Map(b.names.map((name, i) => [name, b.values[i]]))
  return a.names.every((name, i) => isSame(a.values[i], members.get(name)))
}

/** SQL's `=`; null is unknown. */
export const equals = (a: Value, b: Value): boolean | null => (isKnown(a) && isKnown(b) ? isSame(adapted(a, b), adapted(b, a)) : null)

/** Negative when `a` comes first; undefined when the two have no order. */
export const compare = (a: Value, b: Value): number | undefined => compareAlike(adapted(a, b), adapted(b, a))
