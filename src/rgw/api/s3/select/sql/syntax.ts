// The tree of a parsed query.
import type { Name, WildStep } from '../values/path.ts'
import type { Value } from '../values/value.ts'

export interface Path {
  readonly kind: 'path'
  readonly root: Name
  readonly steps: readonly WildStep[]
}
/** A function or an operator. Keywords among its arguments, such as the type of a CAST, are literal strings; COUNT(*) has none. */
export interface Call {
  readonly kind: 'call'
  readonly name: string
  readonly args: readonly Expression[]
}
export interface Case {
  readonly kind: 'case'
  /** Without one, each WHEN is a condition. */
  readonly subject: Expression | undefined
  readonly branches: readonly (readonly [when: Expression, result: Expression])[]
  readonly otherwise: Expression
}
export type Expression = { readonly kind: 'literal'; readonly value: Value } | Path | Call | Case

export interface Column {
  readonly expression: Expression
  readonly alias: Name | undefined
}

export interface Statement {
  readonly columns: readonly Column[] | '*'
  /** The steps after `S3Object`. If there are any, the first is `[*]`. */
  readonly from: readonly WildStep[]
  readonly alias: Name | undefined
  readonly where: Expression | undefined
  readonly limit: number
}
