// Injected read errors (`tell osd.N injectdataerr`). As in Ceph, nothing changes on disk. An error lasts until the object is removed,
// replaced or overwritten from its start, or until the store is closed.
import { SepiolaError } from '../base/mod.ts'
import type { CollectionId, ObjectKey, Transaction } from './types.ts'

const OBJECTS_MAX = 1000

/** The key has the pool and the shard of a collection such as "3.1fs2", but not its PG, which a split or a merge changes. */
const keyOf = (cid: CollectionId, { namespace, name, snap }: ObjectKey): string =>
  JSON.stringify([cid.split('.')[0], cid.split('s')[1], namespace, name, snap])

export class ReadErrors {
  readonly #keys = new Set<string>()

  /** @throws SepiolaError EBUSY. */
  add(cid: CollectionId, oid: ObjectKey): void {
    if (this.#keys.size >= OBJECTS_MAX)
      throw new SepiolaError('EBUSY', `cannot inject more than ${OBJECTS_MAX} read errors; repair the affected objects first`)
    this.#keys.add(keyOf(cid, oid))
  }

  /** @throws SepiolaError EIO. */
  check(cid: CollectionId, oid: ObjectKey): void {
    if (this.#keys.size > 0 && this.#keys.has(keyOf(cid, oid)))
      throw new SepiolaError('EIO', `${oid.name} in ${cid} has an injected read error`)
  }

  /** Forgets the objects that a transaction removes, replaces or overwrites. */
  note(transaction: Transaction): void {
    if (this.#keys.size === 0) return
    for (const op of transaction) {
      if (op.op === 'remove' || (op.op === 'write' && op.offset === 0)) this.#keys.delete(keyOf(op.cid, op.oid))
      else if (op.op === 'rename' || op.op === 'clone') this.#keys.delete(keyOf(op.cid, op.to))
    }
  }
}
