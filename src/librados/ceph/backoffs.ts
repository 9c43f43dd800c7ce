// Backoffs. An OSD that cannot serve a PG or an object yet drops the requests for it, and later asks the client to send them again.
import type { Value } from '../../ceph/encoding/mod.ts'
import type { osdBackoff } from '../../ceph/mod.ts'
import { reversed } from '../../maps/mod.ts'

type Backoff = Value<typeof osdBackoff>
/** The destination of a request. */
export interface Destination {
  readonly pg: { readonly pool: number; readonly seed: number }
  readonly shard: number
  readonly hash: number
}

/** Compares hashes only. A request that is held back unnecessarily is sent with the others, so the order is kept. */
export function covers({ target, begin, end }: Backoff, { pg, shard, hash }: Destination): boolean {
  if (target.pg.pool !== pg.pool || target.pg.seed !== pg.seed || target.shard !== shard) return false
  const position = reversed(hash)
  return (begin.pool < pg.pool || reversed(begin.hash) <= position) && (end.isEnd || end.pool > pg.pool || position <= reversed(end.hash))
}

export class Backoffs {
  readonly #byId = new Map<number, Backoff>()

  add(backoff: Backoff): void {
    this.#byId.set(backoff.id, backoff)
  }
  /** @returns the backoff, if it was in force. */
  remove(id: number): Backoff | undefined {
    const backoff = this.#byId.get(id)
    this.#byId.delete(id)
    return backoff
  }
  holdBack(destination: Destination): boolean {
    for (const backoff of this.#byId.values()) if (covers(backoff, destination)) return true
    return false
  }
}
