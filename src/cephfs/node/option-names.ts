// The option names of the calls that imitate node:fs, and the check for misspelled ones. Node ignores keys that it does not know, and libraries
// rely on that (isomorphic-git passes `autocrlf` to readFile). So these calls refuse only a key that is a near miss of one of their options.
import { nearMiss } from '../../base/mod.ts'
import { codedTypeError } from './errors.ts'

/** Exactly the keys of `T`. The calls check the values themselves, with Node's messages. */
export type OptionNames<T> = { readonly [K in keyof Required<T>]: true }

/** @throws TypeError ERR_INVALID_ARG_VALUE. */
export function refuseMisspelled<T extends object>(options: T | null | undefined, names: NoInfer<OptionNames<T>>): void {
  if (typeof options !== 'object' || options === null) return
  for (const key in options) {
    const intended = key in names ? undefined : nearMiss(key, Object.keys(names))
    // One object may serve two calls: { flag: 'a', flags: 'a' }.
    if (intended !== undefined && !(intended in options))
      throw codedTypeError('ERR_INVALID_ARG_VALUE', `unknown option '${key}'; did you mean '${intended}'?`)
  }
}
