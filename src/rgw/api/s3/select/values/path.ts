// Paths into records, such as `.books[0].title`, and the matching of names.
import { S3Error } from '../../../../common/errors.ts'
import { type Budget, excerpt } from '../limits.ts'
import { Struct, type Value } from './value.ts'

export class Name {
  readonly text: string
  /** Undefined for a quoted name, which is case-sensitive. */
  readonly #folded: string | undefined

  constructor(text: string, quoted = false) {
    this.text = text
    this.#folded = quoted ? undefined : text.toLowerCase()
  }

  get isQuoted(): boolean {
    return this.#folded === undefined
  }

  matches(other: string): boolean {
    return other === this.text || (other.length === this.text.length && other.toLowerCase() === this.#folded)
  }

  /** Returns the index of the matching name, or -1. @throws S3Error AmbiguousFieldName. */
  indexIn(names: readonly string[], budget: Budget): number {
    let found = -1
    for (let i = 0; i < names.length; i++) {
      const name = names[i] as string
      budget.spend(name.length === this.text.length ? name.length + 1 : 1)
      if (!this.matches(name)) continue
      if (found >= 0) throw this.ambiguous()
      found = i
    }
    return found
  }

  ambiguous(): S3Error {
    return new S3Error(
      'AmbiguousFieldName',
      `${excerpt(this.text)} matches multiple fields. Enclose the name in double quotes to match its case exactly.`,
    )
  }
}

/** A member of an object, or an element of a list. */
export type Step = Name | number
/** A step of a FROM path, which may also select all members or all elements. */
export type WildStep = Step | '.*' | '[*]'

/** Returns the value at a path, or MISSING if the path matches nothing. */
export function follow(start: Value, steps: readonly Step[], budget: Budget): Value {
  let value = start
  for (const step of steps) {
    if (typeof step === 'number') value = Array.isArray(value) ? value[step] : undefined
    else value = value instanceof Struct ? value.values[step.indexIn(value.names, budget)] : undefined
  }
  return value
}
