// The expression compiler: turns the expressions of a clause into functions of a record, and tracks the aggregates and fields that they
// use.
import { S3Error } from '../../../../common/errors.ts'
import { DEPTH_MAX, excerpt, nestedTooDeeply } from '../limits.ts'
import { equals } from '../values/compare.ts'
import { asTruth } from '../values/convert.ts'
import { isKnown, sizeOf, type Value } from '../values/value.ts'
import { type Aggregate, aggregates } from './aggregates.ts'
import type { Aliases } from './aliases.ts'
import { type BindField, type Fallback, misplacedWildcard } from './fields.ts'
import { type Context, type Evaluate, functions } from './functions.ts'
import type { Call, Case, Expression, Path } from './syntax.ts'

export const isSpread = (expression: Expression): expression is Path => expression.kind === 'path' && expression.steps.at(-1) === '.*'

export class Compiler {
  /** Each function passes a record to one aggregate. */
  readonly feeds: ((record: Value) => void)[] = []
  /** Whether a field is read outside an aggregate. */
  readsFields = false
  readonly #bindField: BindField
  readonly #context: Context
  readonly #aliases: Aliases

  constructor(bindField: BindField, context: Context, aliases: Aliases) {
    this.#aliases = aliases
    this.#bindField = bindField
    this.#context = context
  }

  compile(expression: Expression, depth = 1): Evaluate {
    if (depth > DEPTH_MAX) throw nestedTooDeeply()
    switch (expression.kind) {
      case 'literal':
        return () => expression.value
      case 'path':
        if (isSpread(expression)) throw misplacedWildcard()
        return this.field(expression, depth)
      case 'case':
        return this.#case(expression, depth + 1)
      case 'call':
        return this.#metered(this.#call(expression, depth + 1))
    }
  }

  /** Compiles an expression in which aggregates are not allowed. Its fields do not affect `readsFields`. */
  compileApart(expression: Expression, place: string, depth = 1): Evaluate {
    const apart = new Compiler(this.#bindField, this.#context, this.#aliases)
    const evaluate = apart.compile(expression, depth)
    if (apart.feeds.length > 0) throw new S3Error('UnsupportedSqlStructure', `An aggregate function cannot be used in ${place}.`)
    return evaluate
  }

  /** As in Ceph, a name that is not a CSV column can be an alias or, in an expression on input without a header, a string in quotes. */
  field(path: Path, depth = 1): Evaluate {
    this.readsFields = true
    const otherwise: Fallback = (name, hasHeader) =>
      this.#aliases.bind(name, depth, (aliased) => this.compileApart(aliased, 'an alias that the query refers to')) ??
      (name.isQuoted && !hasHeader && depth > 1 ? () => name.text : undefined)
    return this.#metered(this.#bindField(path, otherwise))
  }

  /** Charges the budget for each value when it is produced, on behalf of the function that will process it. */
  #metered(evaluate: Evaluate): Evaluate {
    const { budget } = this.#context
    return (record) => {
      const value = evaluate(record)
      budget.spend(sizeOf(value))
      return value
    }
  }

  #case(expression: Case, depth: number): Evaluate {
    const subject = expression.subject && this.compile(expression.subject, depth)
    const branches = expression.branches.map(([when, result]) => ({ when: this.compile(when, depth), result: this.compile(result, depth) }))
    const otherwise = this.compile(expression.otherwise, depth)
    return (record) => {
      const value = subject?.(record)
      const chosen = branches.find(({ when }) => (subject ? equals(value, when(record)) : asTruth(when(record))))
      return (chosen?.result ?? otherwise)(record)
    }
  }

  #call(call: Call, depth: number): Evaluate {
    const { name, args } = call
    const aggregate = aggregates.get(name)?.()
    if (aggregate) return this.#aggregate(call, aggregate, depth)
    const known = functions.get(name)
    if (!known) throw new S3Error('UnsupportedFunction', `The function ${excerpt(name)} is not supported.`)
    const [min, max] = known.arity
    if (args.length < min || args.length > max) {
      throw new S3Error('EvaluatorInvalidArguments', `${name} has too ${args.length < min ? 'few' : 'many'} arguments.`)
    }
    const compiled = args.map((arg) => this.compile(arg, depth))
    return known.bind(compiled, this.#context)
  }

  #aggregate({ name, args }: Call, aggregate: Aggregate, depth: number): Evaluate {
    const [arg, more] = args
    if (more || (!arg && name !== 'COUNT')) throw new S3Error('ParseNonUnaryAgregateFunctionCall', `${name} requires exactly one argument.`)
    // COUNT(*) counts a null record, but not the MISSING record of a path that matched nothing.
    const evaluate: Evaluate = arg ? this.compileApart(arg, name, depth) : (record) => (record === null ? true : record)
    this.feeds.push((record) => {
      const value = evaluate(record)
      if (isKnown(value)) aggregate.add(value)
    })
    return () => aggregate.result()
  }
}
