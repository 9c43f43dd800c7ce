// Paths into records, such as `.books[0].title`, and how their names find members.
import { S3Error } from '../../common/errors.ts'
import { type Budget, excerpt } from '../limits.ts'
import { Struct, type Value } from './value.ts'

export class Name {
  readonly text: string
  /** Undefined for a name in quotes, whose case counts. */
  readonly #folded: string | undefined

  constructor(text: string, quoted = false) {
    this.text = text
    this.#folded = quoted ? undefined : text.toLowerCase()
  }

  matches(other: string): boolean {
    return other === this.text || (other.length === this.text.length && other.toLowerCase() === this.#folded)
  }

  /** -1 when it is not there. @throws S3Error AmbiguousFieldName. */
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
    return new S3Error('AmbiguousFieldName', `${excerpt(this.text)} names several fields. In double quotes the case of a name counts.`)
  }
}

/** A member of an object, or an element of a list. */
export type Step = Name | number
/** The path behind FROM may also go to all members, or to all elements. */
export type WildStep = Step | '.*' | '[*]'

/** MISSING where the path leads nowhere. */
export function follow(start: Value, steps: readonly Step[], budget: Budget): Value {
  let value = start
  for (const step of steps) {
    if (typeof step === 'number') value = Array.isArray(value) ? value[step] : undefined
    else value = value instanceof Struct ? value.values[step.indexIn(value.names, budget)] : undefined
  }
  return value
}
