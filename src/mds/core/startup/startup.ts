// Brings an MDS from a replayed journal to serving:
//
//   starting      the tables, the root and the strays are read
//   reconnect     clients say what they hold, and it is found
//   rejoin        files whose writers have not come back, ends that were being cut off, and statistics are looked after
//   clientreplay  changes that the journal has lost are done again (client-replay.ts)
//   active        requests that came meanwhile are run
import { CapOp, pb, ROOT_INO } from '../../../../proto/mod.ts'
import type { Purge } from '../background/purge.ts'
import type { Snaps } from '../background/snaps.ts'
import { allowedCaps } from '../clients/access.ts'
import type { CapMessages } from '../clients/cap-messages.ts'
import { type Caps, hasWriter, WRITE } from '../clients/caps.ts'
import type { FileSizes } from '../clients/file-sizes.ts'
import { type Locks, lockOf } from '../clients/locks.ts'
import type { Outgoing } from '../clients/outgoing.ts'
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
import type { CoreOptions } from '../runtime/core-options.ts'
import type { ServingState } from '../runtime/effects.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { Tasks } from '../runtime/tasks.ts'
import type { ClientReplay } from './client-replay.ts'

const KEPT_MAX = 20_000
const RECONNECT_CAPS_MAX = 200_000
/** Caps of one client that are restored though nothing is open. */
const RESTORED_UNUSED_MAX = 500
/** Inodes looked for at a time. */
const PARALLEL = 64

interface ReconnectProgress {
  pending: number
  last: boolean
  readonly locks: pb.FileLock.$Properties[]
  readonly lost: { ino: number; capId: number }[]
}

export interface StartupHost extends PartHost {
  readonly capMessages: Pick<CapMessages, 'flushedBefore'>
  readonly cache: Pick<Cache, 'byIno' | 'get' | 'inodes' | 'lookup' | 'page' | 'peek' | 'system'>
  readonly caps: Pick<Caps, 'adopt' | 'evaluate'>
  readonly jobs: Pick<Jobs, 'whenDurable'>
  readonly locks: Pick<Locks, 'restore'>
  nextIno: number
  readonly options: Pick<CoreOptions, 'reconnectTimeoutMs'>
  readonly outgoing: Pick<Outgoing, 'send'>
  readonly overlay: Pick<Overlay, 'keys' | 'objects'>
  readonly purge: Pick<Purge, 'consider' | 'load' | 'pump' | 'resumeTruncates'>
  readonly replay: Pick<ClientReplay, 'countFrom' | 'miss' | 'run' | 'settle' | 'take' | 'whenFound'>
  readonly root: Inode
  readonly rstats: Pick<RecursiveStats, 'behind'>
  readonly sessions: Pick<Sessions, 'all' | 'endRestored' | 'evict' | 'reopen' | 'load' | 'request'>
  readonly sizes: Pick<FileSizes, 'considerClosed' | 'prepareWriter' | 'recover'>
  readonly snaps: Pick<Snaps, 'load'>
  /** The directory of what has no name any more and is still open. */
  readonly stray: Inode
  readonly tasks: Pick<Tasks, 'once' | 'ticket'>
  readonly vouchers: Pick<Vouchers, 'load'>
}

export class Startup {
  readonly #core: StartupHost
  readonly #tables = new Map<string, [string, Uint8Array][]>()
  readonly #returning = new Map<Session, ReconnectProgress>()
  readonly #kept: { readonly session: Session; readonly msg: pb.ClientRequest }[] = []
  /** Where open files were. */
  readonly #noted = new Map<number, { readonly dir: number; readonly name: string }>()
  /** Files that a client could write to, had closed, and did not take up again. */
  readonly #closed = new Set<number>()
  #truncates: number[] = []
  #reconnectUntil = Number.POSITIVE_INFINITY
  #rejoining = 0
  #queue: (() => void)[] = []
  #running = 0
  /** Why it cannot serve. */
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
          if (inode?.ino !== ino) throw new CorruptRecord(this.#core.cache.system.frag(ROOT_FRAG).oid, headKey(name), 'it is missing')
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
            for (const [key, value] of read.entries) rows.push([key, Uint8Array.from(value)])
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
      if (!next) throw new CorruptRecord(TABLES.inotable, 'next', 'it is missing')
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
    // A new file system's root has to be there before anybody counts on it, and so have the numbers.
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
      core.sessions.evict(session, 'it reconnects with more than it can hold')
      return
    }
    if (!core.replay.take(session, body.unsafe)) {
      core.sessions.evict(session, 'it was never told of what it wants to be done again')
      return
    }
    returning.locks.push(...body.locks)
    const known = returning
    for (const c of body.caps) {
      const cap = new pb.ReconnectCap(c)
      // What is cached and not open is looked up again when it is needed: a take-over does not wait for all that clients once saw.
      const isNeeded = cap.wanted !== 0 || cap.dirty !== 0 || cap.opens !== 0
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
  #restore(session: Session, cap: pb.ReconnectCap, returning: ReconnectProgress): void {
    const core = this.#core
    const finish = (): void => {
      this.#running--
      returning.pending--
      this.#considerReturned(session, returning)
      this.#pump()
    }
    const adopt = (inode: Inode): void => {
      const held = core.caps.adopt(
        inode,
        session,
        cap.capId,
        allowedCaps(session, inode, cap.issued),
        allowedCaps(session, inode, cap.wanted),
      )
      if (cap.capId !== held.id) returning.lost.push({ ino: cap.ino, capId: cap.capId })
      else if (held.issued & WRITE && inode.data.maxSize === 0) core.sizes.prepareWriter(inode, cap.size)
      if (cap.dirty !== 0) core.capMessages.flushedBefore(inode, cap)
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
  /** The inode of a cap from before the take-over. */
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
  /** An inode by its number, or where its client saw it last. @throws Need, Wait, MdsError. */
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
  /** What a path names now; undefined: nothing, or it cannot be followed. @throws Need, Wait. */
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
    // What it asked for while there was nobody to answer comes to pass.
    this.considerReconnected()
  }
  /** Everybody is back, or has been given up. */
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
      // One that has said all it holds waits for us, not we for it.
      if (session.state === 'reconnecting' && !this.#returning.get(session)?.last)
        core.sessions.evict(session, 'it has not reconnected in time')
    }
    this.considerReconnected()
  }
  /** A request of before there is somebody to run it. False: too many. */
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
    // Files with a writer that has not come back: how far they were written only the objects know.
    for (const ino of [...this.#noted.keys()]) {
      this.#rejoining++
      this.#core.tasks.once(
        () => {
          const inode = this.#find(ino, 0, '')
          return () => {
            inode.isNoted = true
            inode.isMoved = inode.caps.size > 0
            if (!hasWriter(inode)) this.#withoutWriter(inode)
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
  /** Nobody writes to it any more: its size is known where its last writer has come back and says that nothing is left to tell. */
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
  /** Inodes whose records are in the journal and not written back yet, and where they are. @throws Corrupt. */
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
  /** Directories whose parents have not been told: they are in the overlay, because nothing else is ever written back. */
  #rejoinStatistics(done: () => void): void {
    const core = this.#core
    const behind = [...this.journaled()].filter(({ dir, inode }) => {
      const { mode, rstat, accounted } = inode
      return dir !== SYSTEM_INO && (mode & S_IFDIR) !== 0 && !sameRStat(rstat, accounted)
    })
    for (const { dir, name, inode: data } of behind) {
      const { ino } = data
      this.#rejoining++
      this.#core.tasks.once(() => {
        const inode = this.#find(ino, dir, name)
        return () => {
          inode.nestDirty = true
          core.rstats.behind.add(inode)
          done()
        }
      }, done)
    }
  }

  // --- active ---
  #activate(): void {
    const core = this.#core
    // A new file system has come here without a replay.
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
  /** Unlinked files that nobody came back for. */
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
        (error) => core.log('warn', `strays: ${error.code} ${error.text}`),
      )
    }
  }
}
