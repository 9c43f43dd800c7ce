// OnodeCache: the newest state of each onode in memory. A changed onode is kept until its records are encoded, which happens once per
// checkpoint however often it changed. Any other onode may be evicted at any time.
import { ownCopy, SepiolaError } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { ExistingKeys } from './existing-keys.ts'
import { type BinaryKey, parseOnodeKey, shardKey } from './keys.ts'
import type { KvView } from './kv-view.ts'
import { encodeOnode, encodeShard, loadRemains, loadShards, type Onode, onodeWeight } from './onode.ts'
import { printable } from './seal.ts'

export interface Slot {
  /** null if the object does not exist or cannot be read. In the second case, `damage` is the reason. */
  readonly onode: Onode | null
  readonly damage: SepiolaError | undefined
  /** Whether the slot was used since the last sweep, which gives it a second chance. */
  used: boolean
  readonly weight: number
}

const NO_SHARDS: readonly number[] = []
const ABSENT: Slot = { onode: null, damage: undefined, used: true, weight: 0 }
const SLOT_WEIGHT = 256
/** The fraction of the capacity that remains in use after a sweep. Sweeping for every new slot would cost a search each time. */
const SWEEP_TO = 0.9

const weightOf = (key: BinaryKey, onode: Onode | null): number => SLOT_WEIGHT + key.length + onodeWeight(onode)

function loadOnode(view: KvView, key: BinaryKey): Onode | null {
  const record = view.get(key)
  if (!record) return null
  return loadShards(
    // The attributes are views of these bytes, and stay in the cache.
    ownCopy(record),
    (shard) => view.get(shard),
    () => `object ${objectName(key)}`,
  )
}

/** Returns what is left of a damaged object, or undefined if its own record is unreadable. */
export function remainsOf(view: KvView, key: BinaryKey): ReturnType<typeof loadRemains> | undefined {
  try {
    const record = view.get(key)
    return record && loadRemains(record, (shard) => view.get(shard))
  } catch (error) {
    if (error instanceof SepiolaError) return undefined
    throw error
  }
}

export function objectName(key: BinaryKey): string {
  const parsed = parseOnodeKey(key)
  return parsed ? `${parsed.oid.namespace === '' ? '' : `${parsed.oid.namespace}/`}${parsed.oid.name}` : printable(key)
}

export class OnodeCache {
  readonly #view: KvView
  readonly #maxBytes: number
  readonly #slots = new Map<BinaryKey, Slot>()
  /** The keys of all onodes that are in the KV store or will be written to it. */
  readonly existingKeys = new ExistingKeys()
  /** Changed onodes whose records have not been encoded yet. The map is replaced, never cleared; src/base/collections/churn-map.ts explains why. */
  #changed = new Map<BinaryKey, Onode | null>()
  /** The changed shards other than the first, by onode ID. */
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

  /** Returns an object's state, loading it if necessary. A failed load is not cached. */
  slot(key: BinaryKey): Slot {
    if (!this.existingKeys.mayHave(key)) return ABSENT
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

  /** Returns an object without caching it, so that a scan evicts nothing. @throws SepiolaError EIO. */
  peek(key: BinaryKey): Onode | null {
    const known = this.#changed.has(key) ? this.#changed.get(key) : this.#slots.get(key)?.onode
    return known === undefined ? loadOnode(this.#view, key) : known
  }

  /** Stores a changed onode. @returns the additional bytes of memory that are held until the checkpoint. */
  change(key: BinaryKey, onode: Onode | null): number {
    const before = this.#changed.size
    this.#changed.set(key, onode)
    // The filter answers for a removed object, so its slot would only take memory until the cache is full.
    if (!onode) this.#evict(key)
    const weight = onode ? this.#put(key, onode).weight : weightOf(key, null)
    return this.#changed.size > before ? weight : 0
  }
  /**
   * Like `change`, but keeps only the encoded record. Use it for an object that has no extra shards and is unlikely to be used again soon.
   */
  changeCold(key: BinaryKey, onode: Onode): number {
    const record = encodeOnode(onode)
    this.#evict(key)
    this.#changed.delete(key)
    this.#view.put(key, record)
    return SLOT_WEIGHT + key.length + record.length
  }
  changeShards(id: number, shards: Set<number>): void {
    const known = this.#changedShards.get(id)
    if (known) for (const shard of shards) known.add(shard)
    else this.#changedShards.set(id, shards)
  }
  changedShards(id: number): Iterable<number> {
    return this.#changedShards.get(id) ?? NO_SHARDS
  }

  /** Encodes all changed onodes into the view. Call this before reading a range of onode keys from the view. */
  makeRecords(): void {
    this.#changed.forEach((onode, key) => {
      this.#view.put(key, onode ? encodeOnode(onode) : undefined)
      if (onode) for (const shard of this.changedShards(onode.id)) this.#view.put(shardKey(onode.id, shard), encodeShard(onode, shard))
    })
    this.#changed = new Map()
    this.#changedShards = new Map()
  }

  #evict(key: BinaryKey): void {
    this.#bytes -= this.#slots.get(key)?.weight ?? 0
    this.#slots.delete(key)
  }

  #put(key: BinaryKey, onode: Onode | null): Slot {
    const before = this.#slots.get(key)
    const slot = { onode, damage: undefined, used: before !== undefined, weight: weightOf(key, onode) }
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
