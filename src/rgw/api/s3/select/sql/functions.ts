// The operators and functions that work on one record, by name.
import { S3Error } from '../../../../common/errors.ts'
import { type Budget, excerpt } from '../limits.ts'
import { compare, equals, isSame } from '../values/compare.ts'
import { asNumber, asText, asTimestamp, asTruth, casts, type TypeName } from '../values/convert.ts'
import { type Arithmetic, add, divide, modulo, multiply, subtract, toInt } from '../values/numbers.ts'
import { isLike, lengthOf, type Side, substring, trim } from '../values/strings.ts'
import { formatTimestamp } from '../values/time-pattern.ts'
import { type Part, Timestamp, type Unit } from '../values/timestamp.ts'
import { isKnown, type KnownValue, textOf, type Value } from '../values/value.ts'

export type Evaluate = (record: Value) => Value

export interface Context {
  readonly budget: Budget
  /** The same for the whole query. */
  readonly now: Timestamp
}

export interface SqlFunction {
  readonly arity: readonly [min: number, max: number]
  bind(args: readonly Evaluate[], context: Context): Evaluate
}

/** The arguments of a function. Only the number that its arity specifies are present. */
type Args<T> = readonly [T, T, T]
const MANY = Number.POSITIVE_INFINITY

/** Defines a function that receives NULL and MISSING like other values. */
const total = (min: number, apply: (args: Args<Value>, context: Context) => Value, max = min): SqlFunction => ({
  arity: [min, max],
  bind: (args, context) => (record) => apply(args.map((arg) => arg(record)) as [Value, Value, Value], context),
})
/** A function that is NULL when an argument is NULL or MISSING. */
const strict = (min: number, apply: (args: Args<KnownValue>, context: Context) => Value, max = min): SqlFunction =>
  total(min, (args, context) => (args.every(isKnown) ? apply(args as Args<KnownValue>, context) : null), max)

/** Three-valued OR (`decisive` is true) or AND (false). Stops at the first item that decides. */
function decide<T>(decisive: boolean, items: readonly T[], truthOf: (item: T) => boolean | null): boolean | null {
  let outcome: boolean | null = !decisive
  for (const item of items) {
    const truth = truthOf(item)
    if (truth === decisive) return decisive
    if (truth === null) outcome = null
  }
  return outcome
}
const not = (truth: boolean | null): boolean | null => (truth === null ? null : !truth)
const connective = (decisive: boolean): SqlFunction => ({
  arity: [2, MANY],
  bind: (args) => (record) => decide(decisive, args, (arg) => asTruth(arg(record))),
})

function isLess(a: Value, b: Value): boolean | null {
  const order = compare(a, b)
  return order === undefined ? null : order < 0
}

/** An empty CSV field is treated as NULL. */
const arithmetic = (operation: Arithmetic): SqlFunction =>
  strict(2, ([a, b]) => (a === '' || b === '' ? null : operation(asNumber(a, 'InvalidDataType'), asNumber(b, 'InvalidDataType'))))

const count = (value: KnownValue): number => Number(toInt(asNumber(value)))
const likeText = (value: KnownValue): string => asText(value, 'LikeInvalidInputs')

function like([text, pattern, escaper]: Args<KnownValue>, { budget }: Context): boolean {
  return isLike(likeText(text), likeText(pattern), escaper === undefined ? undefined : likeText(escaper), budget)
}

function isIn([subject, list]: Args<KnownValue>, { budget }: Context): boolean | null {
  return decide(true, Array.isArray(list) ? list : [list], (item) => {
    // The text is converted again for each item of another type.
    if (typeof subject === 'string' && typeof item !== 'string') budget.spend(subject.length)
    return equals(subject, item)
  })
}

function toTimestamp([value]: Args<KnownValue>): Timestamp {
  const time = value instanceof Timestamp ? value : Timestamp.parse(asText(value))
  if (!time) throw new S3Error('ValueParseFailure', `${excerpt(textOf(value))} is not a timestamp.`)
  return time
}

const coalesce: SqlFunction = {
  arity: [1, MANY],
  bind: (args) => (record) => args.reduce<Value>((found, arg) => found ?? arg(record), null) ?? null,
}
/** Ceph's short form of CAST, such as `int(x)`. */
const cast = (type: TypeName): SqlFunction => total(1, ([value]) => (isKnown(value) ? casts[type](value) : value))
const differs = total(2, ([a, b]) => not(equals(a, b)))
const charLength = strict(1, ([text]) => BigInt(lengthOf(asText(text))))

export const functions: ReadonlyMap<string, SqlFunction> = new Map(
  Object.entries({
    OR: connective(true),
    AND: connective(false),
    NOT: total(1, ([a]) => not(asTruth(a))),
    '=': total(2, ([a, b]) => equals(a, b)),
    '<>': differs,
    '!=': differs,
    '<': total(2, ([a, b]) => isLess(a, b)),
    '>': total(2, ([a, b]) => isLess(b, a)),
    '<=': total(2, ([a, b]) => not(isLess(b, a))),
    '>=': total(2, ([a, b]) => not(isLess(a, b))),
    'IS NULL': total(1, ([a]) => !isKnown(a)),
    'IS MISSING': total(1, ([a]) => a === undefined),
    'IS TRUE': total(1, ([a]) => asTruth(a) === true),
    'IS FALSE': total(1, ([a]) => asTruth(a) === false),
    BETWEEN: total(3, ([a, low, high]) => decide(false, [isLess(a, low), isLess(high, a)], not)),
    IN: strict(2, isIn),
    LIKE: strict(2, like, 3),
    '[]': total(0, (items) => [...items], MANY),

    '+': arithmetic(add),
    '-': arithmetic(subtract),
    '*': arithmetic(multiply),
    '/': arithmetic(divide),
    '%': arithmetic(modulo),

    CAST: total(2, ([value, type]) => (isKnown(value) ? casts[type as TypeName](value) : value)),
    INT: cast('INT'),
    FLOAT: cast('FLOAT'),
    COALESCE: coalesce,
    NULLIF: total(2, ([a, b]) => (isSame(a, b) ? null : (a ?? null))),

    '||': strict(2, ([a, b]) => textOf(a) + textOf(b)),
    CHAR_LENGTH: charLength,
    CHARACTER_LENGTH: charLength,
    LOWER: strict(1, ([text]) => asText(text).toLowerCase()),
    UPPER: strict(1, ([text]) => asText(text).toUpperCase()),
    SUBSTRING: strict(2, ([text, start, length]) => substring(asText(text), count(start), length === undefined ? MANY : count(length)), 3),
    TRIM: strict(3, ([text, characters, side]) => trim(asText(text), asText(characters), side as Side)),

    DATE_ADD: strict(3, ([unit, quantity, time]) => asTimestamp(time).plus(count(quantity), unit as Unit)),
    DATE_DIFF: strict(3, ([unit, from, to]) => BigInt(asTimestamp(from).until(asTimestamp(to), unit as Unit))),
    EXTRACT: strict(2, ([part, time]) => BigInt(asTimestamp(time).part(part as Part))),
    TO_STRING: strict(2, ([time, pattern]) => formatTimestamp(asTimestamp(time), asText(pattern))),
    TO_TIMESTAMP: strict(1, toTimestamp),
    UTCNOW: total(0, (_, { now }) => now),
  }),
)
