// Column aliases that other columns and WHERE refer to, as Ceph allows. Only the header shows whether a name is an alias or a column of the
// input, so an alias is compiled when it is first needed.
import { S3Error } from '../../../../common/errors.ts'
import { type Budget, DEPTH_MAX, excerpt } from '../limits.ts'
import type { Name } from '../values/path.ts'
import type { Evaluate } from './functions.ts'
import type { Column, Expression } from './syntax.ts'

export class Aliases {
  readonly #columns: readonly Column[]
  readonly #names: readonly string[]
  readonly #compiled = new Map<Column, Evaluate>()
  readonly #budget: Budget
  /** The sum of the depths of the references that are being evaluated. */
  #depth = 0

  constructor(columns: readonly Column[], budget: Budget) {
    this.#columns = columns.filter(({ alias }) => alias)
    this.#names = this.#columns.map(({ alias }) => alias?.text ?? '')
    this.#budget = budget
  }

  /** Returns undefined if the name is not an alias. @param depth the depth of the reference in its expression. */
  bind(name: Name, depth: number, compile: (expression: Expression) => Evaluate): Evaluate | undefined {
    const column = this.#columns[name.indexIn(this.#names, this.#budget)]
    // In `name AS name`, the first name is not the alias.
    if (!column || (column.expression.kind === 'path' && column.expression.root === name)) return undefined
    const evaluate = this.#compiled.get(column) ?? compile(column.expression)
    this.#compiled.set(column, evaluate)
    return (record) => {
      this.#depth += depth
      if (this.#depth > DEPTH_MAX)
        throw new S3Error('UnsupportedSqlStructure', `The alias ${excerpt(name.text)} refers to itself, or is nested too deeply.`)
      const value = evaluate(record)
      this.#depth -= depth
      return value
    }
  }
}
