// Onodes in memory: for one key the newest state. One that has changed is kept until its records are made, once for all its changes before a
// checkpoint; any other may be dropped at any time.
import { SepiolaError } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { KeyFilter } from './key-filter.ts'
import { type BinaryKey, parseOnodeKey, shardKey } from './keys.ts'
import type { KvView } from './kv-view.ts'
import { encodeOnode, encodeShard, loadShards, type Onode, onodeWeight } from './onode.ts'
import { printable } from './seal.ts'

export interface Slot {
  /** null: there is no such object, or `damage` says why it cannot be read. */
  readonly onode: Onode | null
  readonly damage: SepiolaError | undefined
  /** Since the last sweep: it gets a second chance. */
  used: boolean
  readonly weight: number
}

const noShards: readonly number[] = []
const absent: Slot = { onode: null, damage: undefined, used: true, weight: 0 }
const slotWeight = 256
/** What a sweep leaves of the room there is: sweeping for every new slot would cost each of them a search. */
const SWEEP_TO = 0.9

export function loadOnode(view: KvView, key: BinaryKey): Onode | null {
  const record = view.get(key)
  if (!record) return null
  return loadShards(
    // Attributes are views of it, and are handed out as plain arrays wherever it lay.
    new Uint8Array(record.buffer, record.byteOffset, record.length),
    (shard) => view.get(shard),
    () => `object ${objectName(key)}`,
  )
}

export function objectName(key: BinaryKey): string {
  const parsed = parseOnodeKey(key)
  return parsed ? `${parsed.oid.namespace === '' ? '' : `${parsed.oid.namespace}/`}${parsed.oid.name}` : printable(key)
}

export class OnodeCache {
  readonly #view: KvView
  readonly #maxBytes: number
  readonly #slots = new Map<BinaryKey, Slot>()
  /** All that the KV store has, or is to have. */
  readonly #existingKeys = new KeyFilter()
  /** Changed, and without records yet. Replaced, never cleared: src/base/collections/churn-map.ts says why. */
  #changed = new Map<BinaryKey, Onode | null>()
  /** By onode id, the shards beside the first that have changed. */
  #changedShards = new Map<number, Set<number>>()
  #bytes = 0
  /** Whether the records of some object are known to be damaged. */
  hasSeenDamage = false

  constructor(view: KvView, maxBytes: number) {
    this.#view = view
    this.#maxBytes = maxBytes
  }

  get bytes(): number {
    return this.#bytes
  }
  get size(): number {
    return this.#slots.size
  }

  /** Told of each onode in the KV store before the first is asked for, and of each new one. */
  noteExists(key: BinaryKey): void {
    this.#existingKeys.add(key)
  }
  /** Told when one that could be read is removed. */
  noteRemoved(key: BinaryKey): void {
    this.#existingKeys.remove(key)
  }

  /** The object's state, read if need be. One that cannot be read is tried again the next time. */
  slot(key: BinaryKey): Slot {
    if (!this.#existingKeys.mayHave(key)) return absent
    const found = this.#slots.get(key)
    if (found) {
      found.used = true
      return found
    }
    const changed = this.#changed.get(key)
    if (changed !== undefined) return this.#put(key, changed)
    try {
      return this.#put(key, loadOnode(this.#view, key))
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      if (error instanceof Damage) this.hasSeenDamage = true
      return { onode: null, damage: error, used: false, weight: 0 }
    }
  }

  /** @returns the bytes of memory that this holds from now on. */
  change(key: BinaryKey, onode: Onode | null): number {
    const before = this.#changed.size
    this.#changed.set(key, onode)
    const { weight } = this.#put(key, onode)
    return this.#changed.size > before ? weight : 0
  }
  /** For an object that is not expected to be used again soon, and has no shards: its record alone is kept. @returns as `change`. */
  changeCold(key: BinaryKey, onode: Onode): number {
    const record = encodeOnode(onode)
    this.#bytes -= this.#slots.get(key)?.weight ?? 0
    this.#slots.delete(key)
    this.#changed.delete(key)
    this.#view.put(key, record)
    return slotWeight + key.length + record.length
  }
  changeShards(id: number, shards: Set<number>): void {
    const known = this.#changedShards.get(id)
    if (known) for (const shard of shards) known.add(shard)
    else this.#changedShards.set(id, shards)
  }
  changedShards(id: number): Iterable<number> {
    return this.#changedShards.get(id) ?? noShards
  }

  /** Makes the records of all that has changed, in the view. Whoever reads ranges of onodes' keys there does this first. */
  makeRecords(): void {
    this.#changed.forEach((onode, key) => {
      this.#view.put(key, onode ? encodeOnode(onode) : undefined)
      if (onode) for (const shard of this.changedShards(onode.id)) this.#view.put(shardKey(onode.id, shard), encodeShard(onode, shard))
    })
    this.#changed = new Map()
    this.#changedShards = new Map()
  }

  #put(key: BinaryKey, onode: Onode | null): Slot {
    const before = this.#slots.get(key)
    const slot = { onode, damage: undefined, used: before !== undefined, weight: slotWeight + key.length + onodeWeight(onode) }
    this.#bytes += slot.weight - (before?.weight ?? 0)
    this.#slots.set(key, slot)
    if (this.#bytes > this.#maxBytes) this.#sweep(key)
    return slot
  }

  #sweep(keep: BinaryKey): void {
    let chances = 2 * this.#slots.size
    for (const [key, slot] of this.#slots) {
      if (chances-- <= 0 || this.#bytes <= this.#maxBytes * SWEEP_TO) return
      this.#slots.delete(key)
      if (slot.used || key === keep) {
        slot.used = false
        this.#slots.set(key, slot)
      } else this.#bytes -= slot.weight
    }
  }
}
