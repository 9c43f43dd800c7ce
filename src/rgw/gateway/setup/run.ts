// One pass over a setup file. A start and `sepiola setup check` run the same code, which makes every change through `Run.change`.
import type { Store } from '../../service/store.ts'
import type { Grants } from './grants.ts'

/** 'apply' makes the changes. 'check' only lists them, and so does 'check a copy', whose store has the records but not the objects. */
export type Mode = 'apply' | 'check' | 'check a copy'

export interface Outcome {
  readonly changes: string[]
  /** The entries that cannot be applied. */
  readonly problems: string[]
  /** Mostly what the store allows beyond the file. */
  readonly warnings: string[]
}

/** The pass over one entry. */
export interface Run {
  readonly store: Store
  readonly mode: Mode
  readonly grants: Grants
  /** @param what an imperative phrase, which has no secret. @returns undefined in a check, which does not call `action`. */
  change<T>(what: string, action: () => Promise<T>): Promise<T | undefined>
  /** @param what continues a sentence whose subject is the entry. */
  warn(what: string): void
}

const NAMES_SHOWN = 10

export const quoted = (names: readonly string[]): string =>
  names
    .slice(0, NAMES_SHOWN)
    .map((name) => `'${name}'`)
    .join(', ') + (names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '')

/** Returns a phrase such as "the policy 'a'" or "the groups 'a', 'b'". */
export const the = (noun: string, names: readonly string[]): string =>
  `the ${names.length === 1 ? noun : noun === 'policy' ? 'policies' : `${noun}s`} ${quoted(names)}`

/** Warns about an opening that the file does not declare. */
export const warnOpen = (run: Run, what: string, remedy: string): void =>
  run.warn(`is more open than the setup file says: ${what}; ${remedy}`)
