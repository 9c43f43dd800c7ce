// Query execution: consumes input records one at a time, and produces result rows.
import { S3Error } from '../../../../common/errors.ts'
import { Budget } from '../limits.ts'
import { asTruth } from '../values/convert.ts'
import { Name } from '../values/path.ts'
import { Timestamp } from '../values/timestamp.ts'
import { Struct, type Value } from '../values/value.ts'
import { Aliases } from './aliases.ts'
import { Compiler, isSpread } from './compiler.ts'
import { csvFields, jsonFields } from './fields.ts'
import type { Evaluate } from './functions.ts'
import type { Column, Statement } from './syntax.ts'

const asRow = (value: Value): Struct => (value instanceof Struct ? value : new Struct([], [value]))

/** Returns a column's name: its alias, the last name in its path, or its position. */
function nameOf({ expression, alias }: Column, index: number): string {
  const name = alias ?? (expression.kind === 'path' ? (expression.steps.at(-1) ?? expression.root) : undefined)
  return name instanceof Name ? name.text : `_${index + 1}`
}

function projection(columns: readonly Column[], compiler: Compiler): (record: Value) => Struct {
  const compiled = columns.map((column, index) => {
    const { expression, alias } = column
    if (isSpread(expression) && !alias) return { name: undefined, evaluate: compiler.field(expression) }
    return { name: nameOf(column, index), evaluate: compiler.compile(expression) }
  })
  return (record) => {
    const names: string[] = []
    const values: Value[] = []
    const put = (name: string | undefined, value: Value): void => {
      names.push(name ?? `_${names.length + 1}`)
      values.push(value)
    }
    for (const { name, evaluate } of compiled) {
      const value = evaluate(record)
      if (name !== undefined || !(value instanceof Struct)) put(name, value)
      else for (const [i, member] of value.values.entries()) put(value.names[i], member)
    }
    return new Struct(names, values)
  }
}

export class Query {
  readonly #budget = new Budget()
  readonly #where: Evaluate | undefined
  readonly #project: (record: Value) => Struct
  readonly #feeds: Compiler['feeds']
  #rowsLeft: number

  /** @throws S3Error for a statement that is syntactically valid but semantically invalid. */
  constructor(statement: Statement, format: 'CSV' | 'JSON', nowMs: number) {
    const { columns, where, limit } = statement
    const budget = this.#budget
    const fields = (format === 'CSV' ? csvFields : jsonFields)(statement, budget)
    const compiler = new Compiler(fields, { budget, now: Timestamp.at(nowMs) }, new Aliases(columns === '*' ? [] : columns, budget))
    this.#project = columns === '*' ? asRow : projection(columns, compiler)
    this.#where = where && compiler.compileApart(where, 'WHERE')
    this.#feeds = compiler.feeds
    this.#rowsLeft = limit
    if (compiler.feeds.length > 0 && compiler.readsFields) {
      throw new S3Error('UnsupportedSqlStructure', 'A query cannot select both aggregates and individual fields.')
    }
  }

  /** Whether LIMIT has been reached. */
  get isDone(): boolean {
    return this.#rowsLeft === 0
  }

  /** @returns the record's row, if it has one. */
  take(record: Value): Struct | undefined {
    this.#budget.renew()
    if (this.#where && !asTruth(this.#where(record))) return undefined
    for (const feed of this.#feeds) feed(record)
    if (this.#feeds.length > 0) return undefined
    this.#rowsLeft--
    return this.#project(record)
  }

  /** @returns the row of the aggregates, if there are any. */
  finish(): Struct | undefined {
    this.#budget.renew()
    return this.#feeds.length > 0 && !this.isDone ? this.#project(undefined) : undefined
  }
}
