// A batch of changes that are journaled as one event, with only the final value of each key and inode. A directory in which a hundred files
// are created is written once. A key that is created and removed within the batch is not written at all.

import { pb } from '../../../../proto/mod.ts'
import { isBytes } from '../../../base/mod.ts'
import { headKey, ROOT_FRAG } from '../format/frag.ts'
import { type InodeData, seal, sealDentry } from '../format/records.ts'
import type { Frag, Inode } from './inode.ts'
import type { Overlay, Value } from './overlay.ts'

/** An omap value, or a function that encodes it at journaling time. The function avoids encoding a value that is replaced before then. */
export type LazyValue = Value | (() => Uint8Array)
export interface Put {
  readonly value: LazyValue
  /** The key has never been in the omap. */
  readonly fresh: boolean
}
/** The changes of one transaction. */
export interface Changes {
  readonly op: string
  /** The changed inodes. Their records are encoded when the batch is sealed. */
  readonly inodes: Iterable<Inode>
  readonly frags: Iterable<Frag>
  /** Indexed by object and key. */
  readonly puts: ReadonlyMap<string, ReadonlyMap<string, Put>>
  /** The objects that are about to be removed or cleared. No further updates are written to them. */
  readonly drops: ReadonlySet<string>
}
type Update = pb.MdsUpdate.$Properties & { set: pb.KeyValue.$Properties[]; remove: string[] }

/** The estimated size of a transaction, excluding variable-length fields such as xattrs. */
const RECORD_BYTES = 300

export class Batch {
  readonly #ops = new Set<string>()
  readonly #inodes = new Set<Inode>()
  readonly #frags = new Set<Frag>()
  readonly #puts = new Map<string, Map<string, Put>>()
  readonly #drops = new Set<string>()
  /** The estimated size of the event. */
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

  /** Encodes the batch as a journal event and applies it to the overlay. */
  seal(overlay: Overlay, seq: number): Uint8Array {
    for (const inode of this.#inodes) {
      const { dentry } = inode
      // The system directory and fully unlinked inodes have no dentry.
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
      // Skip the dirfrags of a removed directory. The first object of a fragmented directory keeps its header.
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

/** Encodes a dirfrag's omap header. */
export function fnode(frag: Frag): Uint8Array {
  const { dir } = frag
  // A directory's first object holds its backtrace, even when its entries are in other dirfrags.
  const at = frag.code === ROOT_FRAG ? dir.dentry : undefined
  return seal(pb.MdsFnode, { entries: frag.entries, parent: at?.frag.dir.ino ?? 0, name: at?.name ?? '' })
}
