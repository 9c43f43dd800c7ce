// The Condition element of a policy statement: an operator, a key and the accepted values (IAM user guide, "Condition operators").
//
// - If the request lacks the key, the condition is false. It is true for negated operators, ...IfExists and ForAllValues.
// - If the policy lists several values, any of them may match. For a negated operator, none may match.
// - If the request has several values, ForAllValues requires all of them to match. Otherwise one is enough.
import { isInside, parseAddress, parseRange } from './address.ts'
import type { Budget } from './budget.ts'
import { arnParts, type Keys, Pattern } from './pattern.ts'
import { EvaluationError, PolicyError, quote } from './policy-error.ts'

export interface Condition {
  /** The operator as written in the policy. */
  readonly operator: string
  /** In lower case. */
  readonly key: string
  readonly values: readonly string[]
  /** The keys that the policy variables in its values refer to, in lower case. */
  readonly variables: readonly string[]
  /** @throws EvaluationError. */
  readonly holds: (keys: Keys, budget: Budget) => boolean
}

/** Whether a value of the request matches any value of the policy. */
type Test = (given: string, keys: Keys, budget: Budget) => boolean
/** @throws PolicyError. */
type Operator = (values: readonly string[], variables: boolean) => Test

/** The maximum length of a number or a date. */
const SCALAR_MAX = 64
/** The cost of comparing two addresses, in budget steps. */
const RANGE_STEPS = 20

/** An unparsable value is an error. Otherwise a client could evade a Deny with a spelling that only the operation accepts. */
const unreadable = new EvaluationError('a value in the request has the wrong type for the condition operator')

const number = (text: string): number =>
  text.length <= SCALAR_MAX && /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(text.trim()) ? Number(text) : Number.NaN
/** Parses ISO 8601 or seconds since 1970. A time without a zone is UTC, regardless of the gateway's time zone. */
function date(text: string): number {
  if (text.length > SCALAR_MAX) return Number.NaN
  if (/^\d+(?:\.\d+)?$/.test(text)) return Number(text) * 1000
  return Date.parse(/^\d{4}-\d\d-\d\dT[\d:.]+$/.test(text) ? `${text}Z` : text)
}

const compared =
  (read: (text: string) => number, what: string, holds: (given: number, wanted: number) => boolean): Operator =>
  (values) => {
    const wanted = values.map((value) => {
      if (Number.isNaN(read(value))) throw new PolicyError(`the condition value ${quote(value)} is not ${what}`)
      return read(value)
    })
    return (text) => {
      const given = read(text)
      if (Number.isNaN(given)) throw unreadable
      return wanted.some((one) => holds(given, one))
    }
  }
const comparisons = (kind: string, read: (text: string) => number, what: string): Record<string, Operator> => ({
  [`${kind}Equals`]: compared(read, what, (a, b) => a === b),
  [`${kind}LessThan`]: compared(read, what, (a, b) => a < b),
  [`${kind}LessThanEquals`]: compared(read, what, (a, b) => a <= b),
  [`${kind}GreaterThan`]: compared(read, what, (a, b) => a > b),
  [`${kind}GreaterThanEquals`]: compared(read, what, (a, b) => a >= b),
})

/** As in Ceph, a value that is only a principal tag stands for each value of that tag. */
function textsOf(pattern: Pattern, keys: Keys, budget: Budget): readonly (string | undefined)[] {
  const [key] = pattern.variables
  const isTag = key?.startsWith('aws:principaltag/') && pattern.source.toLowerCase() === `\${${key}}`
  return isTag ? (keys(key as string) ?? []) : [pattern.text(keys, budget)]
}

const equals =
  (fold: (text: string) => string): Operator =>
  (values, variables) => {
    const patterns = values.map((value) => new Pattern(value, variables))
    const fixed = new Set(patterns.filter((one) => one.variables.length === 0).map((one) => fold(one.text() as string)))
    const variable = patterns.filter((one) => one.variables.length > 0)
    return (text, keys, budget) => {
      const given = fold(text)
      const isEqual = (wanted: string | undefined): boolean => wanted !== undefined && fold(wanted) === given
      return fixed.has(given) || variable.some((one) => textsOf(one, keys, budget).some(isEqual))
    }
  }
const like: Operator = (values, variables) => {
  const patterns = values.map((value) => new Pattern(value, variables))
  return (given, keys, budget) => patterns.some((one) => one.matches(given, keys, budget))
}
/** Matches each of the six parts of an ARN separately, so '*' does not match across a colon. */
const arnLike: Operator = (values, variables) => {
  const arns = values
    .filter((value) => value !== '*')
    .map((value) => {
      const parts = arnParts(value, variables)
      if (parts.length !== 6) throw new PolicyError(`the condition value ${quote(value)} is not an ARN`)
      return parts.map((part) => new Pattern(part, variables))
    })
  if (arns.length < values.length) return () => true
  return (given, keys, budget) => {
    const own = arnParts(given)
    return own.length === 6 && arns.some((parts) => parts.every((part, n) => part.matches(own[n] as string, keys, budget)))
  }
}

function booleans(values: readonly string[]): Set<string> {
  const other = values.find((value) => !/^(?:true|false)$/i.test(value))
  if (other !== undefined) throw new PolicyError(`the condition value ${quote(other)} is not true or false`)
  return new Set(values.map((value) => value.toLowerCase()))
}

const operators: Readonly<Record<string, Operator>> = {
  StringEquals: equals((text) => text),
  StringEqualsIgnoreCase: equals((text) => text.toLowerCase()),
  StringLike: like,
  ...comparisons('Numeric', number, 'a number'),
  ...comparisons('Date', date, 'a date'),
  Bool: (values) => {
    const wanted = booleans(values)
    return (given) => wanted.has(given.toLowerCase())
  },
  BinaryEquals: (values) => {
    const other = values.find((value) => Buffer.from(value, 'base64').toString('base64') !== value)
    if (other !== undefined) throw new PolicyError(`the condition value ${quote(other)} is not valid Base64`)
    const wanted = new Set(values)
    // The request's value is either Base64 itself, as a header with a digest is, or text.
    return (given) => wanted.has(given) || wanted.has(Buffer.from(given).toString('base64'))
  },
  IpAddress: (values) => {
    const ranges = values.map((value) => {
      const range = parseRange(value)
      if (!range) throw new PolicyError(`the condition value ${quote(value)} is not an IP address or a CIDR range`)
      return range
    })
    return (given, _keys, budget) => {
      budget.spend((ranges.length + 10) * RANGE_STEPS)
      const address = parseAddress(given)
      if (!address) throw unreadable
      return ranges.some((range) => isInside(range, address))
    }
  },
  ArnEquals: arnLike,
  ArnLike: arnLike,
}
const negated: Readonly<Record<string, string>> = {
  StringNotEquals: 'StringEquals',
  StringNotEqualsIgnoreCase: 'StringEqualsIgnoreCase',
  StringNotLike: 'StringLike',
  NumericNotEquals: 'NumericEquals',
  DateNotEquals: 'DateEquals',
  NotIpAddress: 'IpAddress',
  ArnNotEquals: 'ArnEquals',
  ArnNotLike: 'ArnLike',
}
const operatorNames: readonly string[] = [...Object.keys(operators), ...Object.keys(negated), 'Null']
/** Operator names are case-insensitive, as in IAM. */
const spelled = new Map(operatorNames.map((name) => [name.toLowerCase(), name]))

/** @throws PolicyError. */
export function parseOperator(operator: string): { name: string; quantifier: string | undefined; ifExists: boolean } {
  const lower = operator.toLowerCase()
  const quantifier = ['forallvalues:', 'foranyvalue:'].find((prefix) => lower.startsWith(prefix))
  const ifExists = lower.endsWith('ifexists')
  const name = spelled.get(lower.slice(quantifier?.length, ifExists ? -'ifexists'.length : undefined))
  if (name === undefined || (name === 'Null' && (ifExists || quantifier)))
    throw new PolicyError(`invalid condition type: ${quote(operator)}; expected an operator such as StringEquals`)
  return { name, quantifier, ifExists }
}

/** Parses one condition. The caller checks whether the key is allowed (condition-keys.ts). @throws PolicyError. */
export function parseCondition(operator: string, key: string, values: readonly string[], variables: boolean): Condition {
  const { name, quantifier, ifExists } = parseOperator(operator)
  const wanted = key.toLowerCase()
  if (!/^[^\s:]+:./.test(key)) throw new PolicyError(`invalid condition key: ${quote(key)}; expected SERVICE:NAME, such as aws:SourceIp`)
  const base = { operator, key: wanted, values, variables: values.flatMap((value) => new Pattern(value, variables).variables) }
  if (name === 'Null') {
    if (values.length === 0) throw new PolicyError('the value of a Null condition must be true or false')
    const isNull = booleans(values)
    return { ...base, holds: (keys) => isNull.has(String(!keys(wanted)?.length)) }
  }
  const isNegated = Object.hasOwn(negated, name)
  const test = (operators[isNegated ? (negated[name] as string) : name] as Operator)(values, variables)
  // A negated operator without a quantifier is false if any value of the request matches.
  const needsAll = quantifier === 'forallvalues:' || (isNegated && !quantifier)
  return {
    ...base,
    holds(keys, budget) {
      const given = keys(wanted)
      if (!given?.length) return ifExists || needsAll
      const passes = (value: string): boolean => {
        budget.spend(value.length + values.length)
        return test(value, keys, budget) !== isNegated
      }
      return (given.isOneValue ? isNegated : needsAll) ? given.every(passes) : given.some(passes)
    },
  }
}
