// Purges what nobody can reach any more: unlinked files that are still open wait among the strays, and data is removed behind the answer, from a queue
// that survives crashes.
import { PurgeKind, pb } from '../../../../proto/mod.ts'
import { type Caps, WRITE } from '../clients/caps.ts'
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
import type { Job } from '../runtime/effects.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { DataPools } from '../runtime/pools.ts'
import type { Tasks } from '../runtime/tasks.ts'
import type { WriteBack } from '../runtime/write-back.ts'
import type { Snaps } from './snaps.ts'
import { finishTruncate } from './truncate.ts'

/** Items worked on at a time. */
const PARALLEL = 8
const RETRY_TICKS = 5

interface Item {
  readonly key: string
  readonly record: pb.MdsPurgeItem
  /** Not before this event is durable. */
  readonly gate: number
}

export interface PurgeHost extends PartHost {
  readonly cache: Pick<Cache, 'byIno' | 'forget'>
  readonly caps: Pick<Caps, 'demand' | 'evaluate'>
  readonly jobs: Pick<Jobs, 'start'>
  readonly locks: Pick<Locks, 'forget'>
  readonly pools: Pick<DataPools, 'defaultLayout'>
  readonly purge: Pick<Purge, 'consider'>
  readonly rstats: Pick<RecursiveStats, 'behind'>
  readonly sessions: Pick<Sessions, 'dropHolders'>
  readonly snaps: Pick<Snaps, 'contextOf' | 'keepDirectory'>
  /** The directory of what has no name any more and is still open. */
  readonly stray: Inode
  readonly tasks: Pick<Tasks, 'once' | 'wake'>
  readonly writeBack: Pick<WriteBack, 'isWriting'>
}

export class Purge {
  readonly #core: PurgeHost
  readonly #queue = new Map<string, Item>()
  readonly #running = new Set<string>()
  #nextKey = 1
  #pauseTicks = 0

  constructor(core: PurgeHost) {
    this.#core = core
  }
  /** Items that are not done. */
  get size(): number {
    return this.#queue.size
  }

  // --- files ---
  /** Whether nothing would miss the inode once its last name is gone. */
  isUnused(inode: Inode): boolean {
    if (inode.wanted !== 0 || inode.pins > 0 || inode.truncating || inode.recovering) return false
    for (const cap of inode.caps.values()) if (cap.issued & WRITE) return false
    return true
  }
  isGone(inode: Inode): boolean {
    return inode.data.nlink === 0 && inode.dentry === undefined
  }
  /** An inode without a name is given up. */
  file(txn: Txn, inode: Inode): void {
    const { ino, layout, size, maxSize, truncateFrom } = inode.data
    const bytes = Math.max(size, maxSize, truncateFrom)
    if (inode.isFile && bytes > 0) {
      const snaps = this.#core.snaps.contextOf(inode)
      this.#add(txn, { kind: PurgeKind.file, ino, layout, bytes, snapContext: { seq: snaps.seq, snaps: [...snaps.snaps] } })
    }
    forgetOpenFile(txn, inode)
    this.#core.cache.forget(inode)
  }
  /** One that was made and lost before its event was in the journal: a writer got no further than this. */
  lostFile(txn: Txn, ino: number): void {
    this.#add(txn, { kind: PurgeKind.file, ino, layout: this.#core.pools.defaultLayout, bytes: WRITE_SIZE_MIN })
  }
  /** `keep`: the newest snapshot that has it; 0: none. */
  directory(txn: Txn, dir: Inode, keep: number): void {
    const codes = new Set([ROOT_FRAG, ...dir.data.frags])
    const oids = [...codes].map((code) => fragOid(dir.ino, code))
    this.#core.rstats.behind.delete(dir)
    dir.nestDirty = false
    this.#core.cache.forget(dir)
    if (keep > 0) {
      this.#core.snaps.keepDirectory(txn, dir, keep)
      return
    }
    for (const oid of oids) txn.drop(oid)
    this.#add(txn, { kind: PurgeKind.objects, ino: dir.ino, oids })
  }
  /** Objects of the metadata pool that nothing refers to any more. */
  objects(txn: Txn, ino: number, oids: readonly string[]): void {
    for (const oid of oids) txn.drop(oid)
    this.#add(txn, { kind: PurgeKind.objects, ino, oids: [...oids] })
  }
  /** The names of a directory's first object, which have been moved to fragments; its header stays. */
  names(txn: Txn, ino: number, oid: string): void {
    txn.drop(oid)
    this.#add(txn, { kind: PurgeKind.names, ino, oids: [oid] })
  }
  /** Whether an object is about to be removed or emptied. */
  touches(oid: string): boolean {
    for (const { record } of this.#queue.values()) if (record.oids.includes(oid)) return true
    return false
  }
  /** Whether a file's data is about to be removed. */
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

  /** After the change that gave an inode up: nobody holds anything of it any more. */
  released(inode: Inode): void {
    if (!this.isGone(inode)) return
    this.#core.sessions.dropHolders(inode)
    this.#core.locks.forget(inode)
    this.#core.tasks.wake(inode)
  }
  /** An unlinked file may have been closed by the last that had it open. */
  consider(inode: Inode): void {
    const core = this.#core
    const { dentry } = inode
    if (!dentry || dentry.frag.dir !== core.stray || inode.data.nlink > 0 || core.state !== 'active') return
    if (this.isUnused(inode)) {
      core.change('purge', (txn) => {
        txn.unlink(dentry)
        this.file(txn, inode)
      })
      this.released(inode)
    } else if (inode.wanted === 0) core.caps.demand(inode, WRITE, 0, Number.MAX_SAFE_INTEGER)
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
  /** Begins what can be begun. */
  pump(): void {
    if (this.#pauseTicks > 0) {
      this.#pauseTicks--
      return
    }
    for (const item of this.#queue.values()) {
      if (this.#running.size >= PARALLEL) return
      if (this.#running.has(item.key) || item.gate > this.#core.durable) continue
      // An object that is being written back would come again.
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
        core.log('warn', `purging ${record.ino.toString(16)}: ${error}`)
        this.#pauseTicks = RETRY_TICKS
        return
      }
      this.#queue.delete(key)
      core.change('purged', (txn) => txn.put(TABLES.purge, key, undefined))
      this.pump()
    }
    core.jobs.start(job, item.gate, done)
  }

  // --- after a take-over ---
  /** Ends that were being cut off: nobody reads or writes these files before it is done. */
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
        core.log('warn', `inode ${ino.toString(16)}: ${error.code} ${error.text}`)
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
