// Later: a value that is mostly there already, else a promise of it. Waiting for a promise costs a turn through the queue of microtasks even when there
// is nothing to wait for; on paths that every operation takes, that adds up.
import { isPromise } from './realms.ts'

export type MaybePromise<T> = T | Promise<T>

/** Goes on with the value: at once if it is there. */
export const whenReady = <T, R>(value: MaybePromise<T>, next: (value: T) => MaybePromise<R>): MaybePromise<R> =>
  isPromise(value) ? value.then(next) : next(value)
