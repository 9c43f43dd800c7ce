// Readers for the values of a setup file. An error names the place of its value, such as buckets[0].quota.
import { SepiolaError, unknownName } from '../../../base/mod.ts'
import { isObject } from '../../common/json.ts'

/** Checks a value and returns its usable form. It throws any error whose message says what is wrong. */
export type Reader<T> = (value: unknown) => T

const ITEMS_MAX = 10_000

export class FieldError extends SepiolaError {
  readonly place: string
  constructor(place: string, message: string) {
    super('EINVAL', message)
    this.place = place
  }
}

function at<T>(place: string, read: Reader<T>, value: unknown): T {
  try {
    return read(value)
  } catch (error) {
    throw new FieldError(place + (error instanceof FieldError ? error.place : ''), (error as Error).message)
  }
}

export function fail(message: string): never {
  throw new SepiolaError('EINVAL', message)
}

export const text: Reader<string> = (value) =>
  typeof value === 'string' ? value : fail(value === undefined ? 'this field is required' : 'expected a text; put a number in quotes')
export const flag: Reader<boolean> = (value) => (typeof value === 'boolean' ? value : fail('expected true or false'))
export const count: Reader<number> = (value) =>
  Number.isSafeInteger(value) && (value as number) > 0 ? (value as number) : fail('expected a whole number above 0')
export const oneOf =
  <const T extends string>(...words: T[]): Reader<T> =>
  (value) =>
    words.find((word) => word === value) ?? fail(`expected one of ${words.join(', ')}`)

export const optional =
  <T>(read: Reader<T>): Reader<T | undefined> =>
  (value) =>
    value === undefined ? undefined : read(value)

/** Reads a value, and passes the result to a further check or conversion. */
export const refined =
  <T, R>(read: Reader<T>, refine: (value: T) => R): Reader<R> =>
  (value) =>
    refine(read(value))

/** @throws if a name occurs twice. */
export function checkUnique(what: string, names: readonly string[]): void {
  const seen = new Set<string>()
  for (const name of names) if (seen.size === seen.add(name).size) fail(`the ${what} '${name}' is declared twice`)
}

export const list =
  <T>(read: Reader<T>): Reader<T[]> =>
  (value) => {
    const items = value ?? []
    if (!Array.isArray(items) || items.length > ITEMS_MAX) return fail(`expected a list of at most ${ITEMS_MAX} entries`)
    return items.map((item, i) => at(`[${i}]`, read, item))
  }

export const record =
  <T extends object>(readers: { readonly [Name in keyof T]: Reader<T[Name]> }): Reader<T> =>
  (value) => {
    const names = Object.keys(readers)
    if (!isObject(value)) return fail(`expected the fields ${names.join(', ')}`)
    const unknown = Object.keys(value).find((name) => !names.includes(name))
    if (unknown !== undefined) fail(unknownName('field', unknown, names))
    return Object.fromEntries(names.map((name) => [name, at(`.${name}`, readers[name as keyof T], value[name])])) as T
  }
