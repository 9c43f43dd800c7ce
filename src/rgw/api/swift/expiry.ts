// The expiry time of a Swift object: X-Delete-At and X-Delete-After. Swift requests stop seeing the object at that time, and
// lifecycle/expirer.ts deletes it shortly afterwards.
import type { Metadata } from '../../storage/buckets/layout.ts'
import { containerOf, type SwiftCall } from './call.ts'
import { SwiftError } from './errors.ts'

/** Swift's own limit. */
const DELETE_AT_MAX_S = 9_999_999_999

/** @param keptMs the expiry time that applies unless the request changes it. @returns 0 for none. @throws SwiftError 400. */
export function deleteAtOf({ headers, store }: SwiftCall, keptMs: number): number {
  const name = ['x-delete-after', 'x-delete-at'].find((one) => headers.get(one))
  if (name === undefined) return headers.has('x-remove-delete-at') || headers.has('x-remove-delete-after') ? 0 : keptMs
  store.context.pools.format.requireNow('the expiry of an object')
  const text = headers.get(name) ?? ''
  const nowS = Math.floor(store.context.env.clock.now() / 1000)
  const atS = Number(text) + (name === 'x-delete-after' ? nowS : 0)
  if (!/^\d+$/.test(text) || atS <= nowS || atS > DELETE_AT_MAX_S)
    throw new SwiftError(400, `${name} must be a whole number of seconds that gives a time in the future, before the year 2286.`)
  return atS * 1000
}

/** Call it after the object has been written with this metadata. */
export async function scheduleExpiry(call: SwiftCall, { deleteAtMs }: Metadata): Promise<void> {
  if (deleteAtMs) await call.store.expirer.schedule(await containerOf(call), call.object, deleteAtMs)
}
