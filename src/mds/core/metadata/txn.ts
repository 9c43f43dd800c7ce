// A metadata transaction. It changes the cache immediately, and reaches the overlay and the journal with its batch. A transaction begins
// only when the operation can no longer fail, and commits in the same transition.
import { assert } from '../../../base/mod.ts'
import { headKey, ROOT_FRAG } from '../format/frag.ts'
import { laterTime, type RStat, S_IFDIR, S_IFMT, SYSTEM_INO, sealDentry, type Time } from '../format/records.ts'
import type { Changes, LazyValue, Put } from './batch.ts'
import type { Cache } from './cache.ts'
import { type Dentry, type Frag, type Inode, isNull, mark } from './inode.ts'
import { indexEntry, indexPlace } from './inode-index.ts'

export interface TxnHost {
  readonly cache: Cache
  readonly journaling: { add(changes: Changes): void }
  nextSeq(): number
  txn: Txn | undefined
  /** The directories whose statistics are not yet propagated to their parents. */
  readonly rstats: { readonly unpropagated: Set<Inode> }
  /** Preserves the version of an inode or dentry that snapshots need, before it changes. */
  readonly snaps: { preserve(txn: Txn, inode: Inode): void; preserveRemote(txn: Txn, dentry: Dentry): void; readonly last: number }
}

export class Txn {
  readonly op: string
  readonly seq: number
  /** The session that would replay this change after a crash, or 0. */
  readonly by: number
  readonly #host: TxnHost
  readonly #inodes = new Set<Inode>()
  /** The inodes that have already been preserved for snapshots. */
  readonly #preserved = new Set<Inode>()
  readonly #frags = new Set<Frag>()
  readonly #puts = new Map<string, Map<string, Put>>()
  readonly #drops = new Set<string>()

  constructor(host: TxnHost, op: string, by = 0) {
    assert(host.txn === undefined, 'only one transaction may be open')
    this.#host = host
    this.op = op
    this.by = by
    this.seq = host.nextSeq()
    host.txn = this
  }

  // --- records ---
  put(oid: string, key: string, value: LazyValue, fresh = false): void {
    let keys = this.#puts.get(oid)
    if (!keys) {
      keys = new Map()
      this.#puts.set(oid, keys)
    }
    keys.set(key, { value, fresh })
  }
  /** Stops further writes to an object of a removed directory or an unused dirfrag. */
  drop(oid: string): void {
    this.#drops.add(oid)
  }
  /** Marks an inode as changed. Call this before changing its data. */
  touch(inode: Inode): void {
    this.#preserve(inode)
    this.#inodes.add(inode)
    mark(inode, this.seq, this.by)
    inode.data.version = this.seq
  }
  /** Like `touch`, for a change that clients cannot observe. Replies need not wait for it to become durable. */
  note(inode: Inode): void {
    this.#inodes.add(inode)
    inode.data.version = this.seq
  }
  /** Marks a change to recursive statistics. They are propagated again after a crash, so replies need not wait for it. */
  #sum(dir: Inode): void {
    this.#preserve(dir)
    this.note(dir)
  }
  #preserve(inode: Inode): void {
    if (this.#preserved.has(inode)) return
    this.#preserved.add(inode)
    this.#host.snaps.preserve(this, inode)
  }
  touchFrag(frag: Frag): void {
    this.#frags.add(frag)
  }

  // --- the namespace ---
  /** Links an inode that has no primary dentry yet, and adds its statistics to the directory. */
  link(dentry: Dentry, inode: Inode): void {
    assert(isNull(dentry), 'the name is free')
    const { frag } = dentry
    // No earlier snapshot contains the inode under this name.
    inode.data.first = this.#host.snaps.last + 1
    dentry.first = inode.data.first
    this.#host.cache.attach(dentry, inode)
    this.#added(dentry, inode.data.mode)
    this.#nest(frag.dir, contribution(inode), 1)
    this.touch(inode)
    this.reindex(inode)
    if (inode.isDir) this.touchFrag(inode.frag(ROOT_FRAG))
  }
  linkRemote(dentry: Dentry, ino: number, mode: number): void {
    assert(isNull(dentry), 'the name is free')
    dentry.remoteIno = ino
    dentry.remoteType = mode & S_IFMT
    dentry.first = this.#host.snaps.last + 1
    this.#added(dentry, mode)
    const { frag, name } = dentry
    this.put(frag.oid, headKey(name), sealDentry({ kind: 'remote', first: dentry.first, ino, type: dentry.remoteType }))
  }
  #added(dentry: Dentry, mode: number): void {
    const { frag } = dentry
    frag.dentries.set(dentry.name, dentry)
    mark(dentry, this.seq, this.by)
    frag.entries++
    frag.hashOrder?.add(dentry.name)
    frag.sorted = undefined
    this.touchFrag(frag)
    const { data } = frag.dir
    this.touch(frag.dir)
    if ((mode & S_IFMT) === S_IFDIR) data.subdirs++
    else data.files++
  }
  /** Removes an entry. If it was a primary dentry, the inode is detached. */
  unlink(dentry: Dentry): void {
    assert(!isNull(dentry), 'the name is taken')
    const { frag, inode } = dentry
    const { data } = frag.dir
    const mode = inode?.data.mode ?? dentry.remoteType
    this.touch(frag.dir)
    if (inode) this.#preserve(inode)
    if (!inode) this.#host.snaps.preserveRemote(this, dentry)
    if ((mode & S_IFMT) === S_IFDIR) data.subdirs--
    else data.files--
    if (inode) {
      this.#nest(frag.dir, contribution(inode), -1)
      this.#host.cache.detach(inode)
      this.#inodes.delete(inode)
    }
    dentry.remoteIno = 0
    dentry.remoteType = 0
    mark(dentry, this.seq, this.by)
    frag.dentries.set(dentry.name, dentry)
    frag.entries--
    frag.hashOrder?.remove(dentry.name)
    frag.sorted = undefined
    assert(frag.entries >= 0, `${frag.oid} cannot have ${frag.entries} entries`)
    this.touchFrag(frag)
    this.put(frag.oid, headKey(dentry.name), undefined)
  }

  /** Turns a remote dentry into the primary dentry, after the old primary dentry was removed. */
  promote(dentry: Dentry, inode: Inode): void {
    assert(dentry.remoteIno === inode.ino, 'the dentry refers to this inode')
    this.#host.snaps.preserveRemote(this, dentry)
    inode.data.first = this.#host.snaps.last + 1
    dentry.first = inode.data.first
    dentry.remoteIno = 0
    dentry.remoteType = 0
    mark(dentry, this.seq, this.by)
    this.#host.cache.attach(dentry, inode)
    this.#nest(dentry.frag.dir, contribution(inode), 1)
    this.touch(inode)
    this.reindex(inode)
  }

  /** Adds a linked file to the inode index. */
  index(inode: Inode): void {
    this.note(inode)
    inode.data.isIndexed = true
    const { oid, key } = indexPlace(inode.ino)
    this.put(oid, key, indexEntry(inode), true)
  }
  /** Updates the index entry of a file that has been moved or removed, if it has an entry. */
  reindex(inode: Inode): void {
    if (!inode.data.isIndexed) return
    const { oid, key } = indexPlace(inode.ino)
    this.put(oid, key, indexEntry(inode))
  }

  /** Sets a file's size and updates its directory's recursive statistics. */
  resize(inode: Inode, size: number): void {
    const delta = size - inode.data.size
    this.touch(inode)
    inode.data.size = size
    if (inode.parent && delta !== 0)
      this.#nest(inode.parent, { rbytes: delta, rfiles: 0, rsubdirs: 0, rctime: inode.data.ctime, rsnaps: 0 }, 1)
  }
  /** Updates the inode's ctime and change attribute, and the directory's rctime. */
  changed(inode: Inode, now: Time): void {
    this.touch(inode)
    inode.data.ctime = laterTime(now, inode.data.ctime)
    inode.data.changeAttr++
    const { rstat } = inode.data
    if (inode.isDir) {
      inode.data.rstat = { ...rstat, rctime: laterTime(rstat.rctime, inode.data.ctime) }
      this.#dirtyNest(inode)
    } else if (inode.parent) {
      this.#nest(inode.parent, { rbytes: 0, rfiles: 0, rsubdirs: 0, rctime: inode.data.ctime, rsnaps: 0 }, 1)
    }
  }

  /** Propagates a directory's rstat to its parent. */
  propagate(dir: Inode): void {
    const { data, parent } = dir
    this.#host.rstats.unpropagated.delete(dir)
    dir.nestDirty = false
    const { rstat, accounted } = data
    this.#sum(dir)
    data.accounted = rstat
    if (!parent || parent.ino === SYSTEM_INO) return
    const delta = {
      rbytes: rstat.rbytes - accounted.rbytes,
      rfiles: rstat.rfiles - accounted.rfiles,
      rsubdirs: rstat.rsubdirs - accounted.rsubdirs,
      rctime: rstat.rctime,
      rsnaps: rstat.rsnaps - accounted.rsnaps,
    }
    this.#nest(parent, delta, 1)
  }
  #nest(dir: Inode, delta: RStat, sign: 1 | -1): void {
    if (dir.ino === SYSTEM_INO) return
    this.#sum(dir)
    const { rstat } = dir.data
    dir.data.rstat = {
      rbytes: rstat.rbytes + sign * delta.rbytes,
      rfiles: rstat.rfiles + sign * delta.rfiles,
      rsubdirs: rstat.rsubdirs + sign * delta.rsubdirs,
      rsnaps: rstat.rsnaps + sign * delta.rsnaps,
      rctime: laterTime(rstat.rctime, delta.rctime),
    }
    this.#dirtyNest(dir)
  }
  #dirtyNest(dir: Inode): void {
    if (dir.dentry?.frag.dir.ino === SYSTEM_INO) return
    dir.nestDirty = true
    this.#host.rstats.unpropagated.add(dir)
  }

  /** @returns the event's number. */
  commit(): number {
    const host = this.#host
    host.txn = undefined
    host.journaling.add({ op: this.op, inodes: this.#inodes, frags: this.#frags, puts: this.#puts, drops: this.#drops })
    return this.seq
  }
}

/** Returns an inode's contribution to its directory's recursive statistics. */
function contribution(inode: Inode): RStat {
  const { data } = inode
  if (inode.isDir) return data.accounted
  return { rbytes: data.size, rfiles: 1, rsubdirs: 0, rctime: data.ctime, rsnaps: 0 }
}
