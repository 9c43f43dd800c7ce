// The check of a client's capabilities against a pool and a namespace.
import { SepiolaError } from '../../base/mod.ts'
import type { Call } from '../context.ts'

/** @throws SepiolaError EACCES. */
export function checkScope(call: Call, pool: string, namespace: string): void {
  if (!call.mayUse(pool, namespace)) throw new SepiolaError('EACCES', `not authorized on pool=${pool}, namespace=${namespace}`)
}
