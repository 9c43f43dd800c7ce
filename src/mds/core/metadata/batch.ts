// Changes that go to the journal together, as one event: each key once, each inode once, as they are in the end. A directory in which a hundred files are made
// is written once for all of them, and what came and went in between not at all.

import { pb } from '../../../../proto/mod.ts'
import { isBytes } from '../../../base/mod.ts'
import { headKey } from '../format/frag.ts'
import { type InodeData, sealDentry } from '../format/records.ts'
import type { Frag, Inode } from './inode.ts'
import type { Overlay, Value } from './overlay.ts'
import { fnode } from './txn.ts'

/** What comes to an omap; a function makes it when it is journaled, for it may be replaced before. */
export type LazyValue = Value | (() => Uint8Array)
export interface Put {
  readonly value: LazyValue
  /** The omap never had the key. */
  readonly fresh: boolean
}
/** What one transaction changed. */
export interface Changes {
  readonly op: string
  /** Their records are made when the batch is. */
  readonly inodes: Iterable<Inode>
  readonly frags: Iterable<Frag>
  /** By object and key. */
  readonly puts: ReadonlyMap<string, ReadonlyMap<string, Put>>
  /** Objects that are about to be removed, or emptied: nothing more is written to them. */
  readonly drops: ReadonlySet<string>
}
type Update = pb.MdsUpdate.$Properties & { set: pb.KeyValue.$Properties[]; remove: string[] }

/** A record without xattrs and the like, and a change beside its records. */
const RECORD_BYTES = 300

export class Batch {
  readonly #ops = new Set<string>()
  readonly #inodes = new Set<Inode>()
  readonly #frags = new Set<Frag>()
  readonly #puts = new Map<string, Map<string, Put>>()
  readonly #drops = new Set<string>()
  /** About so many will be written. */
  bytes = 0

  get isEmpty(): boolean {
    return this.#ops.size === 0
  }

  add({ op, inodes, frags, puts, drops }: Changes): void {
    this.#ops.add(op)
    this.bytes += RECORD_BYTES
    for (const oid of drops) {
      this.#drops.add(oid)
      this.#puts.delete(oid)
      for (const frag of this.#frags) if (frag.oid === oid) this.#frags.delete(frag)
    }
    for (const inode of inodes) {
      this.#inodes.add(inode)
      this.bytes += variableBytes(inode.data)
    }
    for (const frag of frags) this.#frags.add(frag)
    for (const [oid, keys] of puts) {
      if (drops.has(oid)) continue
      for (const [key, put] of keys) this.#put(oid, key, put)
    }
  }
  #put(oid: string, key: string, put: Put): void {
    let keys = this.#puts.get(oid)
    if (!keys) {
      keys = new Map()
      this.#puts.set(oid, keys)
    }
    const before = keys.get(key)
    if (put.value === undefined && before?.fresh) keys.delete(key)
    else keys.set(key, before?.fresh ? { value: put.value, fresh: true } : put)
    this.bytes += isBytes(put.value) ? put.value.byteLength : 0
  }

  /** The event, which the overlay has from now on. */
  seal(overlay: Overlay, seq: number): Uint8Array {
    for (const inode of this.#inodes) {
      const { dentry } = inode
      // The system directory itself, and what has lost its last name.
      if (!dentry) continue
      const value = sealDentry({ kind: 'primary', first: dentry.first, inode: inode.data })
      this.#put(dentry.frag.oid, headKey(dentry.name), { value, fresh: false })
    }
    const updates = new Map<string, Update>()
    const updateOf = (oid: string): Update => {
      let update = updates.get(oid)
      if (!update) {
        update = { oid, set: [], remove: [] }
        updates.set(oid, update)
      }
      return update
    }
    for (const oid of this.#drops) {
      updateOf(oid).drop = true
      overlay.drop(oid)
    }
    for (const [oid, keys] of this.#puts) {
      if (this.#drops.has(oid) || keys.size === 0) continue
      const update = updateOf(oid)
      for (const [key, { value: later, fresh }] of keys) {
        const value = typeof later === 'function' ? later() : later
        if (value) update.set.push({ key, value })
        else update.remove.push(key)
        overlay.put(oid, key, value, seq, fresh)
      }
    }
    for (const frag of this.#frags) {
      // Of a directory that is gone; the first object of one that is split keeps its header.
      if (this.#drops.has(frag.oid) && !frag.dir.dentry) continue
      const header = fnode(frag)
      const update = updateOf(frag.oid)
      update.header = header
      update.hasHeader = true
      overlay.putHeader(frag.oid, header, seq)
    }
    return pb.MdsEvent.encode({ seq, op: [...this.#ops].join(', '), updates: [...updates.values()] })
  }
}

function variableBytes({ xattrs, frags, snaps, pastSnaps, symlink }: InodeData): number {
  let bytes = symlink.length + 4 * frags.length + 8 * pastSnaps.length + 64 * snaps.length
  for (const { value } of xattrs) bytes += value.byteLength
  return bytes
}
