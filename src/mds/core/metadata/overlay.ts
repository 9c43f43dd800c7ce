// The overlay holds journaled changes that are not in the omaps yet: the newest value of each changed key, by object. It is merged into
// every omap read, so cached inodes can be evicted before they are written back. The journal can be trimmed up to the oldest event in the
// overlay.
import { pb } from '../../../../proto/mod.ts'
import { compareUtf8 as compare, EMPTY_BYTES, ownCopy } from '../../../base/mod.ts'

/** An omap value, or undefined for a removed key. */
export type Value = Uint8Array | undefined
/** The key under which the omap header is kept. It cannot collide with a name. */
const HEADER = '\u0000'

interface Entry {
  value: Value
  /** The newest event that changed the key. */
  seq: number
  /** The oldest change to the key that is not in the omap yet. */
  firstSeq: number
  /** The value is in the omap. It is kept because a read that started earlier may still be in flight. */
  clean: boolean
  /** The key has never been in the omap. */
  fresh: boolean
}
interface DirtyObject {
  readonly entries: Map<string, Entry>
  readers: number
}

export interface ObjectUpdate {
  readonly oid: string
  readonly set: readonly { readonly key: string; readonly value: Uint8Array }[]
  readonly remove: readonly string[]
  readonly header: Uint8Array | undefined
}
export interface Writeback {
  /** The updates reflect the state as of this event. */
  readonly seq: number
  readonly updates: readonly ObjectUpdate[]
}

/** The result of reading one object's omap, in key order. `more` is true if further keys follow. */
export interface OmapRead {
  readonly exists: boolean
  readonly header: Uint8Array | undefined
  readonly entries: readonly (readonly [key: string, value: Uint8Array])[]
  readonly more: boolean
}

export class Overlay {
  readonly #objects = new Map<string, DirtyObject>()
  #dirty = 0

  /** The number of keys that are not written back yet. */
  get size(): number {
    return this.#dirty
  }
  get(oid: string, key: string): { readonly value: Value } | undefined {
    return this.#objects.get(oid)?.entries.get(key)
  }
  header(oid: string): Uint8Array | undefined {
    return this.#objects.get(oid)?.entries.get(HEADER)?.value
  }

  put(oid: string, key: string, given: Value, seq: number, fresh = false): void {
    const value = given && ownCopy(given)
    const object = this.#object(oid)
    const entry = object.entries.get(key)
    if (!entry) {
      object.entries.set(key, { value, seq, firstSeq: seq, clean: false, fresh })
      this.#dirty++
      return
    }
    if (value === undefined && entry.fresh && !entry.clean && object.readers === 0) {
      object.entries.delete(key)
      this.#dirty--
      return
    }
    if (entry.clean) {
      entry.clean = false
      entry.firstSeq = seq
      this.#dirty++
    }
    entry.value = value
    entry.seq = seq
  }
  putHeader(oid: string, value: Uint8Array, seq: number): void {
    this.put(oid, HEADER, value, seq)
  }
  /** Discards the changes to an object that is about to be removed. */
  drop(oid: string): void {
    const object = this.#objects.get(oid)
    if (!object) return
    for (const entry of object.entries.values()) if (!entry.clean) this.#dirty--
    object.entries.clear()
    if (object.readers === 0) this.#objects.delete(oid)
  }

  /** Applies a journaled event (replay). */
  apply(event: pb.MdsEvent): void {
    for (const u of event.updates) {
      const update = new pb.MdsUpdate(u)
      if (update.drop) this.drop(update.oid)
      for (const { key, value } of update.set) this.put(update.oid, key ?? '', value ?? EMPTY_BYTES, event.seq)
      for (const key of update.remove) this.put(update.oid, key, undefined, event.seq)
      if (update.hasHeader) this.putHeader(update.oid, update.header, event.seq)
    }
  }

  // --- reads in flight ---
  beginRead(oid: string): void {
    this.#object(oid).readers++
  }
  /** Ends a read and merges the overlay into the range that it covered. */
  endRead(oid: string, read: OmapRead, range: { after: string; keys?: readonly string[] } | undefined): OmapRead {
    const object = this.#objects.get(oid)
    if (!object) return read
    const merged = new Map(read.entries)
    const last = read.more ? read.entries.at(-1)?.[0] : undefined
    let added = false
    const wanted = range?.keys ? new Set(range.keys) : undefined
    for (const [key, entry] of object.entries) {
      if (key === HEADER) continue
      if (wanted ? !wanted.has(key) : (range && !(compare(key, range.after) > 0)) || (last !== undefined && compare(key, last) > 0))
        continue
      if (entry.value === undefined) merged.delete(key)
      else {
        if (!merged.has(key)) added = true
        merged.set(key, entry.value)
      }
    }
    const header = object.entries.get(HEADER)?.value ?? read.header
    const exists = read.exists || object.entries.size > 0
    this.abandonRead(oid)
    const entries = [...merged]
    if (added) entries.sort(([a], [b]) => compare(a, b))
    return { exists, header, entries, more: read.more }
  }
  abandonRead(oid: string): void {
    const object = this.#objects.get(oid)
    if (!object || --object.readers > 0) return
    for (const [key, entry] of object.entries) if (entry.clean) object.entries.delete(key)
    if (object.entries.size === 0) this.#objects.delete(oid)
  }

  // --- writing back ---
  /** Returns the oldest event that is not written back, or Infinity if there is none. */
  oldest(): number {
    let oldest = Number.POSITIVE_INFINITY
    for (const object of this.#objects.values()) {
      for (const entry of object.entries.values()) if (!entry.clean && entry.firstSeq < oldest) oldest = entry.firstSeq
    }
    return oldest
  }
  /**
   * Collects up to `keysMax` dirty keys from the objects that have changes up to event `upTo`, oldest object first. `seq` is the newest
   * event, which must be durable before the result is written.
   */
  collect(upTo: number, seq: number, keysMax: number): Writeback | undefined {
    const updates: ObjectUpdate[] = []
    let keys = 0
    for (const [oid, object] of this.#objects) {
      if (keys >= keysMax) break
      let due = false
      for (const entry of object.entries.values()) {
        if (!entry.clean && entry.firstSeq <= upTo) {
          due = true
          break
        }
      }
      if (!due) continue
      const update = { oid, set: [] as { key: string; value: Uint8Array }[], remove: [] as string[], header: undefined as Value }
      for (const [key, entry] of object.entries) {
        if (entry.clean || keys >= keysMax) continue
        keys++
        // From now on the key may be in the omap.
        entry.fresh = false
        if (key === HEADER) update.header = entry.value
        else if (entry.value === undefined) update.remove.push(key)
        else update.set.push({ key, value: entry.value })
      }
      if (update.header || update.set.length > 0 || update.remove.length > 0) updates.push(update)
    }
    return updates.length === 0 ? undefined : { seq, updates }
  }
  /** Marks a write-back as complete. Keys that changed in the meantime stay dirty. */
  written({ seq, updates }: Writeback): void {
    for (const { oid, set, remove, header } of updates) {
      const object = this.#objects.get(oid)
      if (!object) continue
      const clean = (key: string): void => {
        const entry = object.entries.get(key)
        if (!entry || entry.clean) return
        if (entry.seq > seq) {
          entry.firstSeq = Math.max(entry.firstSeq, seq + 1)
          return
        }
        this.#dirty--
        if (object.readers > 0) entry.clean = true
        else object.entries.delete(key)
      }
      for (const { key } of set) clean(key)
      for (const key of remove) clean(key)
      if (header) clean(HEADER)
      // Move the object to the end, so that the oldest objects are written first.
      this.#objects.delete(oid)
      if (object.entries.size > 0 || object.readers > 0) this.#objects.set(oid, object)
    }
  }

  /** Yields an object's keys in the overlay, for startup and inspection. */
  *keys(oid: string): Iterable<[string, Value]> {
    for (const [key, entry] of this.#objects.get(oid)?.entries ?? []) if (key !== HEADER) yield [key, entry.value]
  }
  /** Yields the keys that events after `seq` changed. A read of the object must have been open since then. */
  *changedSince(oid: string, seq: number): Iterable<[string, Value]> {
    for (const [key, entry] of this.#objects.get(oid)?.entries ?? []) if (key !== HEADER && entry.seq > seq) yield [key, entry.value]
  }
  *objects(): Iterable<string> {
    yield* this.#objects.keys()
  }

  #object(oid: string): DirtyObject {
    let object = this.#objects.get(oid)
    if (!object) {
      object = { entries: new Map(), readers: 0 }
      this.#objects.set(oid, object)
    }
    return object
  }
}
