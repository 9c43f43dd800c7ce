// Helpers that run operations concurrently, up to a limit.

import { allEnded, reportedElsewhere } from './expected-errors.ts'
import { isPromise } from './realms.ts'

/**
 * Runs `action` for each item, at most `limit` at a time. Items are fetched lazily. After the first failure of an action or of the
 * iterator, no more actions start. That error is thrown when the running actions have finished.
 */
export async function forEachLimit<T>(
  items: Iterable<T> | AsyncIterable<T>,
  limit: number,
  action: (item: T) => Promise<unknown>,
): Promise<void> {
  const iterator = Symbol.asyncIterator in items ? items[Symbol.asyncIterator]() : items[Symbol.iterator]()
  let over = false
  let failure: { error: unknown } | undefined
  const lane = async (): Promise<void> => {
    try {
      while (!over) {
        const taken = iterator.next()
        const next = isPromise(taken) ? await taken : taken
        if (next.done) over = true
        else await action(next.value)
      }
    } catch (error) {
      failure ??= { error }
      over = true
    }
  }
  const lanes: Promise<void>[] = []
  while (lanes.length < limit && !over) lanes.push(lane())
  await Promise.all(lanes)
  if (!failure) return
  await iterator.return?.()
  throw failure.error
}

type Items<T> = Iterable<T> | AsyncIterable<T>

async function* runAhead<T, R>(items: Items<T>, limit: number, make: (item: T) => Promise<R>, drains: boolean): AsyncGenerator<R> {
  const ahead: Promise<R>[] = []
  try {
    for await (const item of items) {
      const made = make(item)
      // A failure is thrown when its result is due, or never if an earlier failure ends the iteration.
      made.catch(reportedElsewhere)
      ahead.push(made)
      if (ahead.length >= limit) yield await (ahead.shift() as Promise<R>)
    }
    while (ahead.length > 0) yield await (ahead.shift() as Promise<R>)
  } finally {
    if (drains) await allEnded(ahead)
  }
}

/** Yields the results in item order, computing at most `limit` of them ahead of the consumer. An early end does not wait for them. */
export function mapAhead<T, R>(items: Items<T>, limit: number, make: (item: T) => Promise<R>): AsyncGenerator<R> {
  return runAhead(items, limit, make, false)
}

/** Like `mapAhead`, but no work is left running when the iteration ends, even after an error. */
export function mapAheadAndDrain<T, R>(items: Items<T>, limit: number, make: (item: T) => Promise<R>): AsyncGenerator<R> {
  return runAhead(items, limit, make, true)
}

export function* range(from: number, to: number): Generator<number> {
  for (let n = from; n < to; n++) yield n
}
