// Later: a value that is mostly there already, else a promise of it. Waiting for a promise costs a turn through the queue of microtasks even when there
// is nothing to wait for; on paths that every operation takes, that adds up.
import { isPromise } from './realms.ts'

export type Later<T> = T | Promise<T>

/** Goes on with the value: at once if it is there. */
export const whenThere = <T, R>(value: Later<T>, next: (value: T) => Later<R>): Later<R> =>
  isPromise(value) ? value.then(next) : next(value)
