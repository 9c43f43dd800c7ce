// Binds the names in a query to the fields of records: columns of CSV by header or position, members of JSON by path.
import { S3Error } from '../../common/errors.ts'
import { type Budget, excerpt } from '../limits.ts'
import { follow, Name, type Step, type WildStep } from '../values/path.ts'
import type { Struct } from '../values/value.ts'
import type { Evaluate } from './functions.ts'
import type { Path, Statement } from './syntax.ts'

/** A path that ends in `.*` gives the value whose members it stands for. */
export type BindField = (path: Path) => Evaluate

export const misplacedWildcard = (): S3Error =>
  new S3Error('ParseInvalidContextForWildcardInSelectList', 'A wildcard may stand behind FROM, or as .* at the end of a column.')

function plain(steps: readonly WildStep[]): Step[] {
  return (steps.at(-1) === '.*' ? steps.slice(0, -1) : steps).map((step) => {
    if (typeof step === 'string') throw misplacedWildcard()
    return step
  })
}

function column(name: Name, budget: Budget): Evaluate {
  const position = /^_\d+$/.test(name.text) ? Number(name.text.slice(1)) : undefined
  if (position === 0) throw new S3Error('InvalidColumnIndex', 'The first column is _1.')
  let index = position === undefined ? undefined : position - 1
  return (record) => {
    const { names, values } = record as Struct
    index ??= name.indexIn(names, budget)
    if (index >= 0) return values[index]
    const hint = names.length === 0 ? 'Columns have names with FileHeaderInfo USE.' : `The header is ${excerpt(names.join(', '))}.`
    throw new S3Error('MissingHeaders', `No column is called ${excerpt(name.text)}. ${hint}`)
  }
}

export function csvFields({ from, alias }: Statement, budget: Budget): BindField {
  if (from.length > 1) throw new S3Error('InvalidKeyPath', 'A path behind FROM needs JSON as input.')
  return ({ root, steps }) => {
    if (steps.length === 0) return column(root, budget)
    if (!root.matches(alias?.text ?? 'S3Object')) throw new S3Error('InvalidTableAlias', `The table is not called ${excerpt(root.text)}.`)
    const [name, deeper] = plain(steps)
    if (typeof name === 'number' || deeper !== undefined) throw new S3Error('InvalidKeyPath', 'A field of CSV has no members or elements.')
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
