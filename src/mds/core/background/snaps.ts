// Directory snapshots: their table, which inodes each snapshot covers, and the copy on write of metadata.
// A snapshot is a self-managed snapshot id of the data pool. Every write to a file that it covers carries the id, so that the OSDs preserve
// the old data. When a dentry first changes after a snapshot, its old version is stored as NAME_SNAPHEX in the same dirfrag. That version
// is valid from snapshot `first` up to SNAPHEX. Inodes that must be found by number also have their old versions in the snapshot index.
import { pb } from '../../../../proto/mod.ts'
import { snapKey } from '../format/frag.ts'
import {
  type InodeData,
  inodeFrom,
  inodeToPb,
  type Snap,
  seal,
  sealDentry,
  TABLES,
  timeFrom,
  unseal,
  unsealDentry,
} from '../format/records.ts'
import { inodeVersionKey, Kept, MARKER_VALUE, type Marker, markerKey, removedDirectoryKey, snapRecordKey } from '../format/snap-index.ts'
import { type Cache, PAGE_MAX } from '../metadata/cache.ts'
import { LoadNeeded, MdsError } from '../metadata/errors.ts'
import type { Dentry, Inode } from '../metadata/inode.ts'
import type { Txn } from '../metadata/txn.ts'
import type { SnapSet } from '../runtime/effects.ts'
import type { PartHost } from '../runtime/part-host.ts'

export interface SnapRecord extends Snap {
  /** The directory's inode at the time of the snapshot. */
  readonly inode: InodeData
  readonly removing: boolean
  readonly metadata: Readonly<Record<string, string>>
  /** The event from which the snapshot has covered files with several names. It is later than `inode.version` only after an upgrade. */
  readonly coversLinksSince: number
}

export interface SnapsHost extends PartHost {
  readonly cache: Pick<Cache, 'byIno' | 'peek'>
}

function newestIn(snapids: Iterable<number>): number {
  let newest = 0
  for (const snapid of snapids) newest = Math.max(newest, snapid)
  return newest
}
const putMarker = (txn: Txn, marker: Marker): void => txn.put(TABLES.snapIndex, markerKey(marker), MARKER_VALUE)

export class Snaps {
  readonly #core: SnapsHost
  readonly #records = new Map<number, SnapRecord>()
  /** The snapshots that are older than the rule for files with several names. */
  #upgraded: readonly SnapRecord[] = []
  /** The last inodes of removed directories that have been read. */
  readonly #kept = new Map<number, InodeData>()
  /** The directories that the last read did not find. */
  readonly #absent = new Set<number>()
  /** The highest snapshot id so far. A new version is valid from the next id. */
  last = 0
  /** The event of the newest change to a snapshot. */
  changedAt = 0

  constructor(core: SnapsHost) {
    this.#core = core
  }
  load(rows: readonly (readonly [string, Uint8Array])[]): void {
    for (const [key, value] of rows) {
      if (key === 'last') this.last = unseal(pb.MdsCounter, value, TABLES.snaps, key).value
      else {
        const { snapid, name, ino, stamp, inode, removing, metadata, coversLinksSince } = unseal(pb.MdsSnapRecord, value, TABLES.snaps, key)
        const parts = { stamp: timeFrom(stamp), inode: inodeFrom(inode ?? {}), metadata: { ...metadata } }
        this.#records.set(snapid, { snapid, name, ino, removing, coversLinksSince, ...parts })
      }
    }
    // Until the cluster is finalized, the previous MDS may have been of the previous release, which leaves the records as they are.
    const mayFollowRollback = this.#core.format < 4
    for (const record of this.#records.values())
      if (record.coversLinksSince === 0 || mayFollowRollback)
        this.#core.change('upgrade', (txn) => this.#put(txn, { ...record, coversLinksSince: txn.seq }))
    this.#upgraded = [...this.#records.values()].filter(({ inode, coversLinksSince }) => coversLinksSince > inode.version)
  }
  get count(): number {
    return this.#records.size
  }
  record(snapid: number): SnapRecord | undefined {
    const record = this.#records.get(snapid)
    return record?.removing ? undefined : record
  }
  /** Returns whether a snapshot exists, and the old versions of its hard-linked files have been stored since its creation. */
  hasAllVersions(snapid: number): boolean {
    const record = this.record(snapid)
    return record !== undefined && record.coversLinksSince === record.inode.version
  }
  #exists(snapid: number): boolean {
    return this.record(snapid) !== undefined
  }

  // --- coverage ---
  /** Collects the snapshots of a directory and its ancestors, including those inherited from their former locations. */
  #over(dir: Inode | undefined, into = new Set<number>()): Set<number> {
    for (let at = dir; at; at = at.parent) {
      for (const { snapid } of at.data.snaps) into.add(snapid)
      for (const snapid of at.data.pastSnaps) if (this.#exists(snapid)) into.add(snapid)
    }
    return into
  }
  /**
   * Returns the snapshots that cover an inode, which include every snapshot that shows it. The directories of a file's other names need
   * not be cached, so every snapshot since its creation covers a file with several names.
   */
  covering(inode: Inode): Set<number> {
    if (this.#records.size === 0) return new Set()
    const { born, pastSnaps } = inode.data
    if (inode.hasSeveralNames) return new Set([...this.#records.keys()].filter((snapid) => snapid >= born && this.#exists(snapid)))
    return this.#over(inode.parent, new Set(pastSnaps.filter((snapid) => this.#exists(snapid))))
  }
  /** Returns the newest snapshot that contains any version of the inode, or 0. */
  newestOf(inode: Inode): number {
    const newest = newestIn(this.covering(inode))
    return newest >= inode.data.born ? newest : 0
  }
  /** Returns the snapshot context for writes to a file. */
  contextOf(inode: Inode): SnapSet {
    return { seq: this.last, snaps: [...this.covering(inode)].sort((a, b) => b - a) }
  }
  /** Called before one of an inode's names is moved or removed. The snapshots that covered the inode continue to cover it. */
  leavesRealm(txn: Txn, inode: Inode): void {
    const covering = [...this.covering(inode)].filter((snapid) => snapid >= inode.data.born)
    if (covering.length === 0) return
    txn.touch(inode)
    inode.data.pastSnaps = covering.sort((a, b) => a - b)
  }
  /**
   * Called when an inode has been read. Format 3 and earlier did not record that a file had lost a name in a snapshot. Such a snapshot
   * therefore covers every file that changed between its creation and the upgrade.
   */
  loaded({ isDir, data }: Inode): void {
    if (isDir) return
    for (const { snapid, inode, coversLinksSince } of this.#upgraded) {
      const mayBeShown = data.born <= snapid && inode.version < data.version && data.version < coversLinksSince
      if (mayBeShown && this.#exists(snapid) && !data.pastSnaps.includes(snapid)) data.pastSnaps = [...data.pastSnaps, snapid]
    }
  }

  // --- copy on write ---
  /** Stores the inode's current version for the snapshots that contain it, and begins a new version. */
  preserve(txn: Txn, inode: Inode): void {
    const { dentry, data } = inode
    const { first, ino } = data
    if (first > this.last || !dentry) return
    const newest = newestIn(this.covering(inode))
    if (newest >= first) {
      const record = sealDentry({ kind: 'primary', first, inode: data })
      this.#keep(txn, dentry, first, record)
      // Clients name directories by number, and so do the remote dentries of a file that has or had several names.
      if (inode.isDir || inode.hasSeveralNames || data.pastSnaps.some((snapid) => snapid >= first)) {
        txn.put(TABLES.snapIndex, inodeVersionKey(ino, newest), record)
        putMarker(txn, { kind: Kept.inode, last: newest, ino })
      }
    }
    data.first = this.last + 1
    dentry.first = data.first
  }
  preserveRemote(txn: Txn, dentry: Dentry): void {
    const { first, remoteIno: ino, remoteType: type } = dentry
    if (first <= this.last) this.#keep(txn, dentry, first, sealDentry({ kind: 'remote', first, ino, type }))
  }
  /** Stores a dentry's version, if a snapshot from `first` on covers its directory. */
  #keep(txn: Txn, { frag, name }: Dentry, first: number, record: Uint8Array): void {
    const last = newestIn(this.#over(frag.dir))
    if (last === 0 || last < first) return
    const key = snapKey(name, last)
    txn.put(frag.oid, key, record)
    putMarker(txn, { kind: Kept.dentry, last, ino: frag.dir.ino, key })
  }

  // --- creating and removing ---
  add(txn: Txn, dir: Inode, snap: Snap, metadata: SnapRecord['metadata']): void {
    const inode = { ...dir.data, version: txn.seq }
    this.#changeSnapsOf(txn, dir)
    dir.data.snaps = [...dir.data.snaps, snap]
    this.last = Math.max(this.last, snap.snapid)
    this.#put(txn, { ...snap, inode, removing: false, metadata, coversLinksSince: txn.seq })
    txn.put(TABLES.snaps, 'last', seal(pb.MdsCounter, { value: this.last }))
  }
  #changeSnapsOf(txn: Txn, dir: Inode): void {
    txn.touch(dir)
    dir.data.snapsVersion = txn.seq
    dir.data.snapsChanged = this.#core.now()
    this.changedAt = txn.seq
  }
  #put(txn: Txn, record: SnapRecord): void {
    this.#records.set(record.snapid, record)
    txn.put(TABLES.snaps, snapRecordKey(record.snapid), seal(pb.MdsSnapRecord, { ...record, inode: inodeToPb(record.inode) }))
  }
  rename(txn: Txn, dir: Inode, snapid: number, name: string): void {
    this.#changeSnapsOf(txn, dir)
    dir.data.snaps = dir.data.snaps.map((snap) => (snap.snapid === snapid ? { ...snap, name } : snap))
    const record = this.#records.get(snapid)
    if (record) this.#put(txn, { ...record, name })
  }
  remove(txn: Txn, dir: Inode, snapid: number): void {
    this.#changeSnapsOf(txn, dir)
    dir.data.snaps = dir.data.snaps.filter((snap) => snap.snapid !== snapid)
    const record = this.#records.get(snapid)
    if (record) this.#put(txn, { ...record, removing: true })
  }

  // --- for trimming ---
  /** The oldest removed snapshot that has not been trimmed. */
  get nextRemoved(): number | undefined {
    return this.#records.values().find(({ removing }) => removing)?.snapid
  }
  /** The ids of the snapshots that have not been removed. */
  get ids(): number[] {
    return [...this.#records.keys()].filter((snapid) => this.#exists(snapid))
  }
  get isTrimming(): boolean {
    return this.nextRemoved !== undefined
  }
  /** Returns the newest remaining snapshot in [first, last), which may still need a version of that range, or 0. */
  heir(first: number, last: number): number {
    return newestIn(this.#records.keys().filter((snapid) => snapid >= first && snapid < last && this.#exists(snapid)))
  }
  forget(txn: Txn, snapid: number): void {
    this.#records.delete(snapid)
    txn.put(TABLES.snaps, snapRecordKey(snapid), undefined)
  }

  // --- removed directories ---
  /** Keeps the objects of a removed directory until no snapshot contains it. */
  keepDirectory(txn: Txn, { ino, data }: Inode, last: number): void {
    txn.put(TABLES.snapIndex, removedDirectoryKey(ino), sealDentry({ kind: 'primary', first: data.born, inode: data }))
    putMarker(txn, { kind: Kept.directory, last, ino })
  }
  forgetDirectory(ino: number): void {
    this.#kept.delete(ino)
  }
  /** Returns a directory's current inode, or its last version if it was removed. @throws LoadNeeded, WaitNeeded; MdsError ESTALE. */
  directoryAt(ino: number): InodeData {
    const { cache } = this.#core
    const known = cache.peek(ino)?.data ?? this.#kept.get(ino)
    if (known) return known
    try {
      return cache.byIno(ino).data
    } catch (thrown) {
      if (!(thrown instanceof MdsError) || this.#absent.delete(ino)) throw thrown
      const key = removedDirectoryKey(ino)
      throw new LoadNeeded(TABLES.snapIndex, { keys: [key] }, ({ entries: [found] }) => {
        const record = found && unsealDentry(found[1], TABLES.snapIndex, key)
        if (this.#kept.size > PAGE_MAX) this.#kept.clear()
        if (record?.kind === 'primary') this.#kept.set(ino, record.inode)
        else this.#absent.add(ino)
      })
    }
  }
}
