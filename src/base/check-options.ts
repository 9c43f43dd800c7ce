// Checks the options object of a public function: an unknown key is an error that suggests the nearest known key, and a value of the wrong type is
// an error that names both types. The compiler derives each table from the declared type of the options, so the two cannot drift apart.
import { SepiolaError } from './errors.ts'
import { isAbortSignal } from './realms.ts'
import { nearestKey } from './text/suggestions.ts'

const isArrayOf = (type: string) => (value: unknown) => Array.isArray(value) && value.every((item) => typeof item === type)
const KINDS = {
  boolean: ['a boolean', (value) => typeof value === 'boolean'],
  number: ['a number', (value) => typeof value === 'number'],
  bigint: ['a bigint', (value) => typeof value === 'bigint'],
  string: ['a string', (value) => typeof value === 'string'],
  function: ['a function', (value) => typeof value === 'function'],
  signal: ['an AbortSignal', isAbortSignal],
  'number[]': ['an array of numbers', isArrayOf('number')],
  'string[]': ['an array of strings', isArrayOf('string')],
  array: ['an array', Array.isArray],
  iterable: ['an array or another iterable', (value) => typeof value === 'object' && Symbol.iterator in (value as object)],
  object: ['an object', (value) => typeof value === 'object' && !Array.isArray(value)],
  any: ['any value', () => true],
} satisfies Record<string, readonly [description: string, test: (value: unknown) => boolean]>
type Kind = keyof typeof KINDS

type KindOf<V> = V extends boolean
  ? 'boolean'
  : V extends number
    ? 'number'
    : V extends bigint
      ? 'bigint'
      : V extends string
        ? 'string'
        : V extends (...args: never) => unknown
          ? 'function'
          : V extends AbortSignal
            ? 'signal'
            : V extends readonly (infer Item)[]
              ? ArrayKindOf<Item>
              : ObjectKindOf<V>
type ArrayKindOf<Item> = [Item] extends [number] ? 'number[]' : [Item] extends [string] ? 'string[]' : 'array'
/** Iterable and ArrayLike accept arrays, and other object types do not. */
type ObjectKindOf<V> = V extends Iterable<unknown> | ArrayLike<unknown> ? (never[] extends V ? 'iterable' : 'object') : 'object'
type KindOrder = ['boolean', 'number', 'bigint', 'string', 'function', 'signal', 'number[]', 'string[]', 'array', 'iterable', 'object']
/** The members of the union `Kinds` as one string, in the order of `KindOrder`: 'boolean|string[]'. */
type JoinedKinds<Kinds, Order = KindOrder, Text extends string = ''> = Order extends [infer First extends string, ...infer Rest]
  ? JoinedKinds<Kinds, Rest, First extends Kinds ? (Text extends '' ? First : `${Text}|${First}`) : Text>
  : Text

/** Every key of `T` with the kinds of value that it accepts. Exactly one table satisfies this type. */
export type OptionTypes<T> = { readonly [K in keyof Required<T>]: unknown extends T[K] ? 'any' : JoinedKinds<KindOf<NonNullable<T[K]>>> }

/** The fields of a value that the library returns. `true` marks the fields that are always present. */
export type ResultFields<T> = { readonly [K in keyof Required<T>]: Partial<Pick<T, K>> extends Pick<T, K> ? false : true }
type Fields = Readonly<Record<string, boolean>>

/** A value and its type, for a message: "the string '3'". */
export function describeValue(value: unknown): string {
  if (value === null || value === undefined) return String(value)
  if (typeof value === 'string') return `the string '${value.length > 40 ? `${value.slice(0, 40)}...` : value}'`
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object') return `the ${typeof value} ${String(value)}`
  if (!Array.isArray(value)) return 'an object'
  const types = new Set(value.map((item) => (item === null ? 'null' : typeof item)))
  return types.size === 0 ? 'an empty array' : `an array with items of type ${[...types].join(', ')}`
}

/** "unknown fault 'diskEror'; did you mean 'diskError'?". It lists the known names if none is similar. */
export function unknownName(noun: string, name: string, known: readonly string[]): string {
  const nearest = nearestKey(name, known)
  return `unknown ${noun} '${name}'; ${nearest === undefined ? `expected one of: ${known.join(', ')}` : `did you mean '${nearest}'?`}`
}

/**
 * A value of `undefined` or `null` counts as absent. Valid options cost one table lookup per key and no allocation.
 * @param noun what the messages call a key: 'option', 'fault', 'dashboard option'.
 * @param result the fields of a returned value that programs pass on as these options, as in `io.listPage(page)`. They are accepted if all are there.
 * @throws SepiolaError EINVAL.
 */
export function checkOptions<T extends object>(
  options: T | null | undefined,
  types: NoInfer<OptionTypes<T>>,
  noun = 'option',
  result?: Fields,
): void {
  if (options === undefined || options === null) return
  if (typeof options !== 'object' || Array.isArray(options))
    throw new SepiolaError('EINVAL', `the ${noun}s must be an object, not ${describeValue(options)}`)
  for (const key in options) {
    const value: unknown = options[key]
    const expected: unknown = types[key as keyof typeof types]
    if (expected === typeof value && expected !== 'object') continue
    if (typeof expected !== 'string') refuseKey(options, key, Object.keys(types), noun, result)
    else if (value !== undefined && value !== null) checkValue(key, value, expected, noun)
  }
}

/** Checks options that override some entries of a table of defaults, which supplies the names and types. @throws SepiolaError EINVAL. */
export function checkOverrides<T extends object>(overrides: NoInfer<Partial<T>> | undefined, defaults: T, noun: string): void {
  if (overrides === undefined) return
  const types = Object.entries(defaults).map(([key, value]) => [key, Array.isArray(value) ? 'array' : typeof value])
  checkOptions(overrides, Object.fromEntries(types), noun)
}

/** Returns the argument if it is an object literal. Other arguments count as no options, because hooks and listeners pass their own. */
export const literalOptions = <T extends object>(given: T | undefined): Partial<T> =>
  typeof given === 'object' && given?.constructor?.name === 'Object' ? given : {}

/** For a function without options where ignoring them would do harm. @throws SepiolaError EINVAL for an object literal with a key. */
export function refuseOptions(callee: string, given: unknown): void {
  const [key] = Object.keys(literalOptions(given as object))
  if (key !== undefined) throw new SepiolaError('EINVAL', `unknown option '${key}'; ${callee} does not accept options`)
}

function refuseKey(options: object, key: string, known: readonly string[], noun: string, result: Fields = {}): void {
  if (Object.hasOwn(result, key) && Object.entries(result).every(([name, isAlways]) => !isAlways || name in options)) return
  if (isAbortSignal(options)) throw new SepiolaError('EINVAL', `the ${noun}s must be an object such as { signal }, not an AbortSignal`)
  // Some libraries add enumerable properties to Object.prototype.
  if (Object.hasOwn(options, key)) throw new SepiolaError('EINVAL', unknownName(noun, key, known))
}

function checkValue(key: string, value: unknown, expected: string, noun: string): void {
  if (KINDS[expected as Kind]?.[1](value)) return
  const kinds = expected.split('|').map((kind) => KINDS[kind as Kind])
  if (kinds.some(([, test]) => test(value))) return
  const wanted = kinds.map(([description]) => description).join(' or ')
  throw new SepiolaError('EINVAL', `${noun} '${key}' must be ${wanted}, not ${describeValue(value)}`)
}
