// Binds the names in a query to the fields of records: columns of CSV by header or position, members of JSON by path.
import { S3Error } from '../../../../common/errors.ts'
import { type Budget, excerpt } from '../limits.ts'
import { follow, Name, type Step, type WildStep } from '../values/path.ts'
import type { Struct } from '../values/value.ts'
import type { Evaluate } from './functions.ts'
import type { Path, Statement } from './syntax.ts'

/**
 * For a path that ends in `.*`, the function returns the value whose members are selected.
 * @param otherwise gives a meaning to an unqualified name that is not a column of the CSV input.
 */
export type BindField = (path: Path, otherwise: Fallback) => Evaluate
export type Fallback = (name: Name, hasHeader: boolean) => Evaluate | undefined

export const misplacedWildcard = (): S3Error =>
  new S3Error(
    'ParseInvalidContextForWildcardInSelectList',
    'The query has a wildcard in an unsupported position. Use it only in the FROM clause, or as .* at the end of a column.',
  )

function plain(steps: readonly WildStep[]): Step[] {
  return (steps.at(-1) === '.*' ? steps.slice(0, -1) : steps).map((step) => {
    if (typeof step === 'string') throw misplacedWildcard()
    return step
  })
}

function column(name: Name, budget: Budget, otherwise?: Fallback): Evaluate {
  const position = /^_\d+$/.test(name.text) ? Number(name.text.slice(1)) : undefined
  if (position === 0) throw new S3Error('InvalidColumnIndex', 'The column index is not valid. Column indexes start at _1.')
  let index = position === undefined ? undefined : position - 1
  let other: Evaluate | undefined
  return (record) => {
    const { names, values } = record as Struct
    index ??= name.indexIn(names, budget)
    if (index >= 0) return values[index]
    other ??= otherwise?.(name, names.length > 0)
    if (other) return other(record)
    const hint = names.length === 0 ? 'To use column names, set FileHeaderInfo to USE.' : `The header is ${excerpt(names.join(', '))}.`
    throw new S3Error('MissingHeaders', `The column ${excerpt(name.text)} does not exist. ${hint}`)
  }
}

export function csvFields({ from, alias }: Statement, budget: Budget): BindField {
  if (from.length > 1)
    throw new S3Error(
      'InvalidKeyPath',
      'The FROM clause contains a path, which is supported only for JSON input. For CSV, use FROM S3Object.',
    )
  return ({ root, steps }, otherwise) => {
    if (steps.length === 0) return column(root, budget, otherwise)
    if (!root.matches(alias?.text ?? 'S3Object'))
      throw new S3Error('InvalidTableAlias', `${excerpt(root.text)} is not the name or alias of the table.`)
    const [name, deeper] = plain(steps)
    if (typeof name === 'number' || deeper !== undefined)
      throw new S3Error(
        'InvalidKeyPath',
        'The query uses a nested path or an index on a CSV column. These are supported only for JSON input.',
      )
    return name ? column(name, budget) : (record) => record
  }
}

export function jsonFields({ from, alias }: Statement, budget: Budget): BindField {
  const last = alias ?? from.at(-1) ?? new Name('S3Object')
  const recordName = last instanceof Name ? last.text : '_1'
  return ({ root, steps }) => {
    const path = plain(root.matches(recordName) ? steps : [root, ...steps])
    return (record) => follow(record, path, budget)
  }
}
