// The startup sequence of an MDS after journal replay:
//
//   starting      reads the tables, the root and the stray directory
//   reconnect     restores the caps and locks that clients report
//   rejoin        recovers file sizes, resumes truncations and finds unpropagated statistics
//   clientreplay  replays the changes that the journal lost (client-replay.ts)
//   active        runs the requests that arrived in the meantime
import { Cap, CapOp, pb, ROOT_INO } from '../../../../proto/mod.ts'
import { MdsMay, ownCopy } from '../../../base/mod.ts'
import type { Purge } from '../background/purge.ts'
import type { Snaps } from '../background/snaps.ts'
import { allowedCaps, isEverAllowed } from '../clients/access.ts'
import type { CapMessages } from '../clients/cap-messages.ts'
import { hasWriter, WRITE } from '../clients/cap-rules.ts'
import type { Caps } from '../clients/caps.ts'
import type { FileSizes } from '../clients/file-sizes.ts'
import { type Locks, lockOf } from '../clients/locks.ts'
import type { OutgoingMessages } from '../clients/outgoing.ts'
import type { Session } from '../clients/session.ts'
import type { Sessions } from '../clients/sessions.ts'
import type { Vouchers } from '../clients/vouchers.ts'
import { headKey, parseKey, ROOT_FRAG } from '../format/frag.ts'
import {
  CorruptRecord,
  type InodeData,
  S_IFDIR,
  STRAY_INO,
  SYSTEM_INO,
  sameRStat,
  TABLES,
  unseal,
  unsealDentry,
} from '../format/records.ts'
import { type Cache, PAGE_MAX } from '../metadata/cache.ts'
import { LoadNeeded, MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { Overlay } from '../metadata/overlay.ts'
import type { RecursiveStats } from '../metadata/recursive-stats.ts'
import type { ReconnectCapMessage } from '../runtime/ceph-messages.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { ServingState } from '../runtime/effects.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Tasks } from '../runtime/tasks.ts'
import type { ClientReplay } from './client-replay.ts'

const KEPT_MAX = 20_000
const RECONNECT_CAPS_MAX = 200_000
/** The maximum number of caps per client that are restored for files that are not open. */
const RESTORED_UNUSED_MAX = 500
/** The number of inodes looked up concurrently. */
const PARALLEL = 64

interface ReconnectProgress {
  pending: number
  last: boolean
  readonly locks: pb.FileLock.$Properties[]
  readonly lost: { ino: number; capId: number }[]
}

/** Several of Ceph's clients can write to a file together, so one writer's return does not prove that no writer is lost. */
const hasSoleWriter = ({ caps }: Inode): boolean => [...caps.values()].some(({ issued }) => issued & Cap.fileExcl)

export interface StartupHost extends PartHost {
  readonly capMessages: Pick<CapMessages, 'flushedBefore'>
  readonly cache: Pick<Cache, 'byIno' | 'get' | 'inodes' | 'lookup' | 'page' | 'peek' | 'system'>
  readonly caps: Pick<Caps, 'adopt' | 'evaluate'>
  readonly jobs: Pick<Jobs, 'whenDurable'>
  readonly locks: Pick<Locks, 'restore'>
  nextIno: number
  readonly options: Pick<CoreOptions, 'reconnectTimeoutMs'>
  readonly outgoing: Pick<OutgoingMessages, 'send'>
  readonly overlay: Pick<Overlay, 'keys' | 'objects'>
  readonly purge: Pick<Purge, 'consider' | 'load' | 'pump' | 'resumeTruncates'>
  readonly replay: Pick<ClientReplay, 'countFrom' | 'miss' | 'run' | 'settle' | 'take' | 'whenFound' | 'hasLostClient'>
  readonly quotas: { watch(inode: Inode): void }
  readonly root: Inode
  readonly rstats: Pick<RecursiveStats, 'unpropagated'>
  readonly sessions: Pick<Sessions, 'all' | 'endRestored' | 'evict' | 'reopen' | 'load' | 'request'>
  readonly sizes: Pick<FileSizes, 'considerClosed' | 'prepareWriter' | 'recover'>
  readonly snaps: Pick<Snaps, 'load'>
  /** The stray directory, which holds unlinked files that are still open. */
  readonly stray: Inode
  readonly tasks: Pick<Tasks, 'once' | 'ticket'>
  readonly vouchers: Pick<Vouchers, 'load'>
}

export class Startup {
  readonly #core: StartupHost
  readonly #tables = new Map<string, [string, Uint8Array][]>()
  readonly #returning = new Map<Session, ReconnectProgress>()
  readonly #kept: { readonly session: Session; readonly msg: pb.ClientRequest }[] = []
  /** The locations from the open file table. */
  readonly #noted = new Map<number, { readonly dir: number; readonly name: string }>()
  /** The files that a client with write caps had closed cleanly, and whose caps were not restored. */
  readonly #closed = new Set<number>()
  #truncates: number[] = []
  #reconnectUntil = Number.POSITIVE_INFINITY
  #rejoining = 0
  #queue: (() => void)[] = []
  #running = 0
  /** The reason why the rank cannot start, if any. */
  failed: string | undefined

  constructor(core: StartupHost) {
    this.#core = core
  }
  get isReconnecting(): boolean {
    return this.#core.state === 'reconnect' || this.#core.state === 'rejoin'
  }

  entered(state: ServingState): void {
    switch (state) {
      case 'starting':
        this.#readTables()
        return
      case 'reconnect':
        this.#reconnectUntil = this.#core.monoMs + this.#core.options.reconnectTimeoutMs
        this.#core.sessions.endRestored()
        this.considerReconnected()
        return
      case 'rejoin':
        this.#rejoin()
        return
      case 'clientreplay':
        this.#core.replay.run(() => this.#core.emit({ type: 'wantState', state: 'up:active' }))
        return
      case 'active':
        this.#activate()
        return
    }
  }
  #fail(error: MdsError): void {
    this.failed = `${error.code}: ${error.text}`
    this.#core.emit({ type: 'damage', what: error.text || error.code })
  }

  // --- tables ---
  #readTables(): void {
    const oids = [TABLES.inotable, TABLES.sessions, TABLES.purge, TABLES.openFiles, TABLES.snaps]
    let left = oids.length + 2
    const one = (): void => {
      if (--left === 0) this.#tablesRead()
    }
    for (const oid of oids) this.#readAll(oid, one)
    for (const [name, ino] of [
      ['root', ROOT_INO],
      ['stray', STRAY_INO],
    ] as const) {
      this.#core.tasks.once(
        () => {
          const { inode } = this.#core.cache.lookup(this.#core.cache.system, name)
          if (inode?.ino !== ino)
            throw new CorruptRecord(this.#core.cache.system.frag(ROOT_FRAG).oid, headKey(name), 'the entry is missing')
          inode.pins++
          return one
        },
        (error) => this.#fail(error),
      )
    }
  }
  #readAll(oid: string, done: () => void): void {
    const rows: [string, Uint8Array][] = []
    this.#tables.set(oid, rows)
    let after = ''
    let more = true
    this.#core.tasks.once(
      () => {
        if (more) {
          throw new LoadNeeded(oid, { after, max: PAGE_MAX }, (read) => {
            for (const [key, value] of read.entries) rows.push([key, ownCopy(value)])
            more = read.more
            after = read.entries.at(-1)?.[0] ?? after
          })
        }
        return done
      },
      (error) => this.#fail(error),
    )
  }
  #tablesRead(): void {
    const core = this.#core
    const rows = (oid: string): [string, Uint8Array][] => this.#tables.get(oid) ?? []
    try {
      const next = rows(TABLES.inotable).find(([key]) => key === 'next')
      if (!next) throw new CorruptRecord(TABLES.inotable, 'next', 'the key is missing')
      const lost = rows(TABLES.inotable).find(([key]) => key === 'lost')
      const counter = ([key, record]: [string, Uint8Array]): number => unseal(pb.MdsCounter, record, TABLES.inotable, key).value
      core.replay.countFrom(counter(next), lost && counter(lost))
      core.vouchers.load(rows(TABLES.inotable))
      core.sessions.load(rows(TABLES.sessions))
      this.#truncates = core.purge.load(rows(TABLES.purge)).truncates
      core.snaps.load(rows(TABLES.snaps))
      for (const [key, value] of rows(TABLES.openFiles)) {
        const { dir, name } = unseal(pb.MdsOpenFile, value, TABLES.openFiles, key)
        this.#noted.set(Number.parseInt(key, 16), { dir, name })
      }
    } catch (thrown) {
      if (!(thrown instanceof CorruptRecord)) throw thrown
      this.#fail(new MdsError('EIO', thrown.text))
      return
    }
    this.#tables.clear()
    // A new file system's root and the inode counter must be durable before any client depends on them.
    core.jobs.whenDurable(core.seq, () => core.emit({ type: 'wantState', state: 'up:reconnect' }))
  }

  // --- reconnect ---
  reconnected(session: Session, body: pb.ClientReconnect): void {
    const core = this.#core
    let returning = this.#returning.get(session)
    if (!returning) {
      returning = { pending: 0, last: false, locks: [], lost: [] }
      this.#returning.set(session, returning)
    }
    if (returning.last || session.caps.size + body.caps.length > RECONNECT_CAPS_MAX) {
      core.sessions.evict(session, 'its reconnect has too many caps or was already complete')
      return
    }
    if (!core.replay.take(session, body.unsafe)) {
      core.sessions.evict(session, 'its reconnect has invalid or too many unsafe requests')
      return
    }
    returning.locks.push(...body.locks)
    const known = returning
    for (const c of body.caps) {
      const cap = new pb.ReconnectCap(c)
      // Drop surplus caps on files that are cached but not open, so that a failover does not load everything that clients once saw. The
      // client looks them up again when needed.
      // Ceph's clients have trimmed their caches before they reconnect, and do not say which caps are dirty.
      const isNeeded = session.ceph || cap.wanted !== 0 || cap.dirty !== 0 || cap.opens !== 0
      if (!isNeeded && session.caps.size + known.pending > RESTORED_UNUSED_MAX) {
        known.lost.push({ ino: cap.ino, capId: cap.capId })
        if (cap.issued & WRITE) this.#closed.add(cap.ino)
        continue
      }
      known.pending++
      this.#restore(session, cap, known)
    }
    if (body.last) known.last = true
    this.#considerReturned(session, known)
  }
  #restore(session: Session, cap: ReconnectCapMessage, returning: ReconnectProgress): void {
    const core = this.#core
    const finish = (): void => {
      this.#running--
      returning.pending--
      this.#considerReturned(session, returning)
      this.#pump()
    }
    const adopt = (inode: Inode): void => {
      if (inode === core.cache.system || inode === core.stray || !isEverAllowed(session, inode, MdsMay.read)) {
        returning.lost.push({ ino: cap.ino, capId: cap.capId })
        return
      }
      if (session.ceph) core.quotas.watch(inode)
      const held = core.caps.adopt(
        inode,
        session,
        cap.capId,
        allowedCaps(session, inode, cap.issued),
        allowedCaps(session, inode, cap.wanted),
      )
      if (cap.capId !== held.id) returning.lost.push({ ino: cap.ino, capId: cap.capId })
      else if (held.issued & WRITE && inode.isFile && inode.data.maxSize === 0) core.sizes.prepareWriter(inode, cap.size)
      core.capMessages.flushedBefore(session, inode, cap)
    }
    this.#queue.push(() => {
      this.findInode(cap, (inode) => {
        if (inode) adopt(inode)
        else core.replay.miss(session, cap, adopt)
        finish()
      })
    })
    this.#pump()
  }
  /** Finds the inode of a reclaimed cap. */
  findInode({ ino, pathBase, path }: pb.ReconnectCap, found: (inode: Inode | undefined) => void): void {
    this.#core.tasks.once(
      () => {
        const inode = this.#find(ino, pathBase, path)
        return () => found(inode)
      },
      () => found(undefined),
    )
  }
  #pump(): void {
    while (this.#running < PARALLEL) {
      const next = this.#queue.shift()
      if (!next) return
      this.#running++
      next()
    }
  }
  /** Finds an inode by number or by its last known location. @throws LoadNeeded, WaitNeeded, MdsError. */
  #find(ino: number, dir: number, path: string): Inode {
    const { cache } = this.#core
    const cached = cache.get(ino)
    if (cached) return cached
    const noted = this.#noted.get(ino)
    if (noted) {
      const found = this.#follow(noted.dir, noted.name)
      if (found?.ino === ino) return found
    }
    if (dir !== 0 && path !== '') {
      const found = this.#follow(dir, path)
      if (found?.ino === ino) return found
    }
    return cache.byIno(ino)
  }
  /** Returns the inode at a path, or undefined if the path does not resolve. @throws LoadNeeded, WaitNeeded. */
  #follow(dir: number, path: string): Inode | undefined {
    const { cache } = this.#core
    try {
      let at: Inode | undefined = cache.byIno(dir)
      for (const name of path.split('/')) {
        if (!at?.isDir) return undefined
        const dentry = cache.lookup(at, name)
        at = dentry.inode ?? (dentry.remoteIno === 0 ? undefined : cache.byIno(dentry.remoteIno))
      }
      return at
    } catch (thrown) {
      if (!(thrown instanceof MdsError)) throw thrown
      return undefined
    }
  }
  #considerReturned(session: Session, returning: ReconnectProgress): void {
    const core = this.#core
    if (!returning.last || returning.pending > 0 || session.state !== 'reconnecting') return
    this.#returning.delete(session)
    for (const lock of returning.locks) {
      const restore = (inode: Inode): void => {
        if (!isEverAllowed(session, inode, MdsMay.read)) return
        try {
          core.locks.restore(session, inode, lockOf(session, lock))
        } catch (thrown) {
          if (!(thrown instanceof MdsError)) throw thrown
        }
      }
      const inode = core.cache.peek(lock.ino ?? 0)
      if (inode) restore(inode)
      else core.replay.whenFound(session, lock.ino ?? 0, restore)
    }
    core.sessions.reopen(session)
    for (const { ino, capId } of returning.lost)
      core.outgoing.send(session, { type: 'ClientCaps', body: { op: CapOp.drop, ino, capId } }, 0)
    // This may have been the last client to reconnect.
    this.considerReconnected()
  }
  /** Requests the rejoin state once every client has reconnected or been evicted. */
  considerReconnected(): void {
    const core = this.#core
    if (core.state !== 'reconnect') return
    for (const session of core.sessions.all) if (session.state !== 'open') return
    core.emit({ type: 'wantState', state: 'up:rejoin' })
  }
  tick(): void {
    const core = this.#core
    if (core.state !== 'reconnect') return
    if (core.monoMs < this.#reconnectUntil) return
    for (const session of [...core.sessions.all]) {
      // The new MDS does not know what a missing client has cached, so it serves no client until that client's lease has expired.
      if (core.monoMs < session.cachesValidUntil) continue
      // Do not evict a client that has sent its whole reconnect and is waiting for the MDS.
      if (session.state === 'reconnecting' && !this.#returning.get(session)?.last)
        core.sessions.evict(session, 'the client did not reconnect before the timeout')
    }
    this.considerReconnected()
  }
  /** Queues a request until the MDS is active. Returns false if the queue is full. */
  keep(session: Session, msg: pb.ClientRequest): boolean {
    if (this.#kept.length >= KEPT_MAX) return false
    this.#kept.push({ session, msg })
    return true
  }

  // --- rejoin ---
  #rejoin(): void {
    const core = this.#core
    this.#rejoining = 1
    const done = (): void => {
      if (--this.#rejoining === 0) core.emit({ type: 'wantState', state: 'up:clientreplay' })
    }
    // If a file's writer has not reconnected, its size must be recovered from the objects.
    for (const ino of [...this.#noted.keys()]) {
      this.#rejoining++
      this.#core.tasks.once(
        () => {
          const inode = this.#find(ino, 0, '')
          return () => {
            inode.isNoted = true
            inode.isMoved = inode.caps.size > 0
            if (!hasWriter(inode)) this.#withoutWriter(inode)
            else if (core.replay.hasLostClient && !hasSoleWriter(inode)) core.sizes.recover(inode)
            core.sizes.considerClosed(inode)
            done()
          }
        },
        () => {
          core.change('no such file', (txn) => txn.put(TABLES.openFiles, ino.toString(16), undefined))
          done()
        },
      )
    }
    this.#rejoining++
    core.purge.resumeTruncates(this.#truncates, done)
    this.#rejoinStatistics(done)
    done()
  }
  /** Handles a file that no longer has a writer. Its size is recovered, unless the last writer reconnected and reported no dirty state. */
  #withoutWriter(inode: Inode): void {
    const core = this.#core
    if (!this.#closed.has(inode.ino)) core.sizes.recover(inode)
    else if (inode.data.maxSize > 0) {
      core.change('closed', (txn) => {
        txn.touch(inode)
        inode.data.maxSize = 0
      })
    }
  }
  /** Yields the inodes that are journaled but not written back, with their locations. @throws CorruptRecord. */
  *journaled(): Iterable<{ readonly dir: number; readonly name: string; readonly inode: InodeData }> {
    const { overlay } = this.#core
    for (const oid of overlay.objects()) {
      const m = /^([0-9a-f]+)\.[0-9a-f]{8}$/.exec(oid)
      if (!m) continue
      for (const [key, value] of overlay.keys(oid)) {
        const parsed = parseKey(key)
        if (!value || parsed?.last !== 0) continue
        const record = unsealDentry(value, oid, key)
        if (record.kind === 'primary') yield { dir: Number.parseInt(m[1] as string, 16), name: parsed.name, inode: record.inode }
      }
    }
  }
  /**
   * Finds the directories with unpropagated statistics. They are all in the overlay, because statistics are propagated before every
   * write-back.
   */
  #rejoinStatistics(done: () => void): void {
    const core = this.#core
    const unpropagated = [...this.journaled()].filter(({ dir, inode }) => {
      const { mode, rstat, accounted } = inode
      return dir !== SYSTEM_INO && (mode & S_IFDIR) !== 0 && !sameRStat(rstat, accounted)
    })
    for (const { dir, name, inode: data } of unpropagated) {
      const { ino } = data
      this.#rejoining++
      this.#core.tasks.once(() => {
        const inode = this.#find(ino, dir, name)
        return () => {
          inode.nestDirty = true
          core.rstats.unpropagated.add(inode)
          done()
        }
      }, done)
    }
  }

  // --- active ---
  #activate(): void {
    const core = this.#core
    // A new file system skips the clientreplay state.
    core.replay.settle()
    this.#noted.clear()
    this.#closed.clear()
    for (const session of core.sessions.all) session.renewedAt = core.monoMs
    this.#considerStrays()
    const kept = this.#kept.splice(0).sort((a, b) => a.msg.tid - b.msg.tid)
    for (const { session, msg } of kept) if (session.state === 'open') core.sessions.request(session, msg)
    for (const inode of [...core.cache.inodes]) core.caps.evaluate(inode)
    core.purge.pump()
  }
  /** Purges the strays that no client has reclaimed. */
  #considerStrays(): void {
    const core = this.#core
    for (const code of core.stray.data.frags.length === 0 ? [ROOT_FRAG] : core.stray.data.frags) {
      const frag = core.stray.frag(code)
      const stash = new Map()
      let after = ''
      const ticket = core.tasks.ticket()
      this.#core.tasks.once(
        () => {
          for (;;) {
            const page = core.cache.page(frag, after, PAGE_MAX, ticket, stash)
            for (const dentry of page.dentries) if (dentry.inode) core.purge.consider(dentry.inode)
            if (!page.more) return undefined
            after = page.last
          }
        },
        (error) => core.log('warn', `cannot read the stray directory: ${error.code} ${error.text}`),
      )
    }
  }
}
