// The types of AWS's service models, as far as they describe the input of an operation.

export interface Shape {
  readonly type: 'string' | 'integer' | 'boolean' | 'list' | 'map' | 'structure'
  /** The limits of a string's or a list's length, or of an integer's value. */
  readonly min?: number
  readonly max?: number
  readonly pattern?: RegExp
  readonly values?: readonly string[]
  /** The members of a structure. */
  readonly members?: Readonly<Record<string, Shape>>
  readonly required?: readonly string[]
  /** The element type of a list. */
  readonly member?: Shape
}

export interface ServiceModel {
  readonly version: string
  /** The input of each operation, a structure. */
  readonly operations: Readonly<Record<string, Shape>>
}
