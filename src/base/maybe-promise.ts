// MaybePromise: a value that is usually available synchronously, and otherwise a promise. Awaiting always costs a microtask, which adds up
// on hot paths.
import { isPromise } from './realms.ts'

export type MaybePromise<T> = T | Promise<T>

/** Calls `next` with the value, synchronously if it is not a promise. */
export const whenReady = <T, R>(value: MaybePromise<T>, next: (value: T) => MaybePromise<R>): MaybePromise<R> =>
  isPromise(value) ? value.then(next) : next(value)
