// A cache of asynchronous results, which concurrent callers share.
import { reportedElsewhere } from '../../base/mod.ts'

/** A Map or a WeakMap. */
interface Results<K, T> {
  get(key: K): Promise<T> | undefined
  set(key: K, result: Promise<T>): unknown
  delete(key: K): unknown
}

/** Loads the value of a key once. A failure is not kept. */
export function remembered<K, T>(results: Results<K, T>, key: K, load: () => Promise<T>): Promise<T> {
  const known = results.get(key)
  if (known) return known
  const result = load().catch((error: unknown) => {
    results.delete(key)
    throw error
  })
  result.catch(reportedElsewhere)
  results.set(key, result)
  return result
}
