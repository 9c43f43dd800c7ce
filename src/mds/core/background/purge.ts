// The purge queue. Unlinked files that are still open wait in the stray directory. Their data is removed asynchronously, from a queue that
// survives crashes. Ceph's clients can open an inode without a request, so files and directories also wait while these hold a cap.
import { PurgeKind, pb } from '../../../../proto/mod.ts'
import { hasCephHolder, WRITE } from '../clients/cap-rules.ts'
import type { Caps } from '../clients/caps.ts'
import { WRITE_SIZE_MIN } from '../clients/file-sizes.ts'
import type { Locks } from '../clients/locks.ts'
import type { Sessions } from '../clients/sessions.ts'
import { fragOid, ROOT_FRAG } from '../format/frag.ts'
import { layoutFrom, seal, TABLES, unseal } from '../format/records.ts'
import type { Cache } from '../metadata/cache.ts'
import type { Inode } from '../metadata/inode.ts'
import { forgetOpenFile } from '../metadata/open-files.ts'
import type { RecursiveStats } from '../metadata/recursive-stats.ts'
import type { Txn } from '../metadata/txn.ts'
import type { Job, SnapSet } from '../runtime/effects.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { DataPools } from '../runtime/pools.ts'
import type { Tasks } from '../runtime/tasks.ts'
import type { WriteBack } from '../runtime/write-back.ts'
import { finishTruncate } from './truncate.ts'

/** The number of items purged concurrently. */
const PARALLEL = 8
const RETRY_TICKS = 5
/** The time after which Ceph's clients are told that a stray has no links. The client that removed it has usually released it by then. */
const ANNOUNCE_AFTER_MS = 2000

interface Item {
  readonly key: string
  readonly record: pb.MdsPurgeItem
  /** The item must not start before this event is durable. */
  readonly gate: number
}

export interface PurgeHost extends PartHost {
  readonly cache: Pick<Cache, 'byIno' | 'forget'>
  readonly caps: Pick<Caps, 'announceRemoval' | 'demand' | 'evaluate'>
  readonly jobs: Pick<Jobs, 'start'>
  readonly locks: Pick<Locks, 'forget'>
  readonly pools: Pick<DataPools, 'defaultLayout'>
  readonly purge: Pick<Purge, 'consider'>
  readonly rstats: Pick<RecursiveStats, 'unpropagated'>
  readonly sessions: Pick<Sessions, 'dropHolders'>
  readonly snaps: {
    contextOf(inode: Inode): SnapSet
    keepDirectory(txn: Txn, dir: Inode, last: number): void
    newestOf(inode: Inode): number
  }
  /** The stray directory, which holds unlinked files that are still open. */
  readonly stray: Inode
  readonly tasks: Pick<Tasks, 'once' | 'wake'>
  readonly writeBack: Pick<WriteBack, 'isWriting'>
}

export class Purge {
  readonly #core: PurgeHost
  readonly #queue = new Map<string, Item>()
  readonly #running = new Set<string>()
  /** The strays that Ceph's clients hold, each with the time at which these clients are to be told. */
  readonly #held = new Map<Inode, number>()
  #nextKey = 1
  #pauseTicks = 0

  constructor(core: PurgeHost) {
    this.#core = core
  }
  /** The number of unfinished items. */
  get size(): number {
    return this.#queue.size
  }

  // --- files ---
  /** Returns whether the inode can be purged as soon as its last link is removed. */
  isUnused(inode: Inode): boolean {
    if (inode.wanted !== 0 || inode.pins > 0 || inode.truncating || inode.recovering) return false
    for (const cap of inode.caps.values()) if (cap.issued & WRITE || cap.isCeph) return false
    return true
  }
  isGone(inode: Inode): boolean {
    return inode.data.nlink === 0 && inode.dentry === undefined
  }
  /** Queues the data of a fully unlinked inode for removal, and drops the inode from the cache. */
  file(txn: Txn, inode: Inode): void {
    const { ino, layout, size, maxSize, truncateFrom, isIndexed } = inode.data
    // Ceph's clients test their access to a pool by creating the first object of a file, even of an empty file.
    const bytes = Math.max(size, maxSize, truncateFrom, isIndexed ? 1 : 0)
    if (inode.isFile && bytes > 0) {
      const snaps = this.#core.snaps.contextOf(inode)
      this.#add(txn, { kind: PurgeKind.file, ino, layout, bytes, snapContext: { seq: snaps.seq, snaps: [...snaps.snaps] } })
    }
    forgetOpenFile(txn, inode)
    txn.reindex(inode)
    this.#core.cache.forget(inode)
  }
  /** Queues the data of a file whose creation was lost from the journal. Its writer cannot have passed the initial max_size. */
  lostFile(txn: Txn, ino: number): void {
    this.#add(txn, { kind: PurgeKind.file, ino, layout: this.#core.pools.defaultLayout, bytes: WRITE_SIZE_MIN })
  }
  /** Purges a removed directory. `keep` is the newest snapshot that contains it, or 0 if there is none. */
  directory(txn: Txn, dir: Inode, keep: number): void {
    const codes = new Set([ROOT_FRAG, ...dir.data.frags])
    const oids = [...codes].map((code) => fragOid(dir.ino, code))
    this.#core.rstats.unpropagated.delete(dir)
    dir.nestDirty = false
    this.#core.cache.forget(dir)
    if (keep > 0) {
      this.#core.snaps.keepDirectory(txn, dir, keep)
      return
    }
    for (const oid of oids) txn.drop(oid)
    this.#add(txn, { kind: PurgeKind.objects, ino: dir.ino, oids })
  }
  /** Queues unreferenced objects of the metadata pool for removal. */
  objects(txn: Txn, ino: number, oids: readonly string[]): void {
    for (const oid of oids) txn.drop(oid)
    this.#add(txn, { kind: PurgeKind.objects, ino, oids: [...oids] })
  }
  /** Queues the clearing of a directory's first object after its entries have moved to other dirfrags. The header is kept. */
  names(txn: Txn, ino: number, oid: string): void {
    txn.drop(oid)
    this.#add(txn, { kind: PurgeKind.names, ino, oids: [oid] })
  }
  /** Returns whether an object is queued to be removed or cleared. */
  touches(oid: string): boolean {
    for (const { record } of this.#queue.values()) if (record.oids.includes(oid)) return true
    return false
  }
  /** Returns whether a file's data is queued for removal. */
  hasFile(ino: number): boolean {
    for (const { record } of this.#queue.values()) if (record.kind === PurgeKind.file && record.ino === ino) return true
    return false
  }
  snapshot(txn: Txn, snapid: number): void {
    this.#add(txn, { kind: PurgeKind.snapshot, snapid })
  }
  #add(txn: Txn, record: pb.MdsPurgeItem.$Properties): void {
    const key = `p${(this.#nextKey++).toString(16).padStart(13, '0')}`
    txn.put(TABLES.purge, key, seal(pb.MdsPurgeItem, record))
    this.#queue.set(key, { key, record: new pb.MdsPurgeItem(record), gate: txn.seq })
  }

  /** Drops all caps and locks on an inode after the transaction that purged it. */
  released(inode: Inode): void {
    // For native clients, a removed directory is gone even while it is a stray.
    if (inode.data.nlink === 0 && (inode.isDir || !inode.dentry)) this.#core.sessions.dropHolders(inode)
    if (!this.isGone(inode)) return
    this.#core.locks.forget(inode)
    this.#core.tasks.wake(inode)
  }
  /** Purges a stray inode if its last user has closed it. */
  consider(inode: Inode): void {
    const core = this.#core
    const { dentry } = inode
    if (!dentry || dentry.frag.dir !== core.stray || inode.data.nlink > 0 || core.state !== 'active') return
    if (hasCephHolder(inode)) {
      if (!this.#held.has(inode)) this.#held.set(inode, core.monoMs + ANNOUNCE_AFTER_MS)
      return
    }
    this.#held.delete(inode)
    if (this.isUnused(inode) || inode.isDir) {
      core.change('purge', (txn) => {
        const keep = inode.isDir ? core.snaps.newestOf(inode) : 0
        txn.unlink(dentry)
        // No request looks the name up again, so it need not stay cached as absent.
        if (dentry.frag.state === 'complete') dentry.frag.dentries.delete(dentry.name)
        if (inode.isDir) this.directory(txn, inode, keep)
        else this.file(txn, inode)
      })
      this.released(inode)
    } else if (inode.wanted === 0) core.caps.demand(inode, WRITE, 0, Number.MAX_SAFE_INTEGER)
  }
  tick(): void {
    const { caps, monoMs } = this.#core
    for (const [inode, dueMs] of this.#held) {
      if (dueMs > monoMs) continue
      this.#held.set(inode, Number.POSITIVE_INFINITY)
      caps.announceRemoval(inode)
    }
    this.pump()
  }

  // --- the queue ---
  load(records: Iterable<readonly [string, Uint8Array]>): { truncates: number[] } {
    const truncates: number[] = []
    for (const [key, value] of records) {
      const record = unseal(pb.MdsPurgeItem, value, TABLES.purge, key)
      if (record.kind === PurgeKind.end) truncates.push(record.ino)
      else {
        this.#queue.set(key, { key, record, gate: 0 })
        this.#nextKey = Math.max(this.#nextKey, Number.parseInt(key.slice(1), 16) + 1)
      }
    }
    return { truncates }
  }
  /** Starts the items that are ready. */
  pump(): void {
    if (this.#pauseTicks > 0) {
      this.#pauseTicks--
      return
    }
    for (const item of this.#queue.values()) {
      if (this.#running.size >= PARALLEL) return
      if (this.#running.has(item.key) || item.gate > this.#core.durable) continue
      // A write-back in flight could re-create the object.
      if (item.record.oids.length > 0 && this.#core.writeBack.isWriting) continue
      this.#begin(item)
    }
  }
  #begin(item: Item): void {
    const core = this.#core
    const { key, record } = item
    const job = jobOf(record)
    this.#running.add(key)
    const done = (_value: number, error: string | undefined): void => {
      this.#running.delete(key)
      if (error !== undefined) {
        core.log('warn', `cannot purge inode ${record.ino.toString(16)}, will retry: ${error}`)
        this.#pauseTicks = RETRY_TICKS
        // Items that keep failing must not occupy every slot.
        this.#queue.delete(key)
        this.#queue.set(key, item)
        return
      }
      this.#queue.delete(key)
      core.change('purged', (txn) => txn.put(TABLES.purge, key, undefined))
      this.pump()
    }
    core.jobs.start(job, item.gate, done)
  }

  // --- after a failover ---
  /** Resumes interrupted truncations. Clients cannot read or write these files until the truncation finishes. */
  resumeTruncates(inos: readonly number[], done: () => void): void {
    let left = inos.length
    if (left === 0) done()
    for (const ino of inos) {
      this.#find(ino, (inode) => {
        if (inode && inode.data.truncateFrom > 0) finishTruncate(this.#core, inode, () => {})
        if (--left === 0) done()
      })
    }
  }
  #find(ino: number, found: (inode: Inode | undefined) => void): void {
    const core = this.#core
    core.tasks.once(
      () => {
        const inode = core.cache.byIno(ino)
        return () => found(inode)
      },
      (error) => {
        core.log('warn', `cannot load inode ${ino.toString(16)}: ${error.code} ${error.text}`)
        found(undefined)
      },
    )
  }
}

function jobOf(record: pb.MdsPurgeItem): Job {
  if (record.kind === PurgeKind.file) {
    const snaps = { seq: record.snapContext?.seq ?? 0, snaps: [...(record.snapContext?.snaps ?? [])] }
    return { kind: 'removeData', ino: record.ino, layout: layoutFrom(record.layout), bytes: record.bytes, snaps }
  }
  if (record.kind === PurgeKind.snapshot) return { kind: 'removeSnap', snapid: record.snapid }
  if (record.kind === PurgeKind.names) return { kind: 'clearObject', oid: record.oids[0] ?? '' }
  return { kind: 'removeObjects', oids: [...record.oids] }
}
