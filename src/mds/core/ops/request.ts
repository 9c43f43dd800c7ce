// A client request. It may run several times, but is answered once.

import { MdsOp, type pb } from '../../../../proto/mod.ts'
import { isName, isNameLonger, MdsMay, type MdsNewOwner, negativeErrno } from '../../../base/mod.ts'
import { isAllowed } from '../clients/access.ts'
import { EXCLUSIVE, WRITE } from '../clients/cap-rules.ts'
import { revokeAhead } from '../clients/revoke-ahead.ts'
import type { PendingRequest, Session } from '../clients/session.ts'
import { dataStat, minimalStat } from '../clients/stat.ts'
import { type InodeData, S_IFDIR, S_IFMT, timeFrom } from '../format/records.ts'
import { MdsError, WaitNeeded } from '../metadata/errors.ts'
import { awaitedBy, type ChangeStamp, type Dentry, type Inode, isNull } from '../metadata/inode.ts'
import type { OmapRead } from '../metadata/overlay.ts'
import type { RequestMessage } from '../runtime/ceph-messages.ts'
import type { Task } from '../runtime/tasks.ts'
import { CephReplyBuilder, type CephReplyHost, type Reply, type Stat } from './ceph-reply.ts'
import type { ReplyHost, RequestHost } from './request-host.ts'

export const NAME_BYTES_MAX = 255
const PATH_DEPTH_MAX = 1024

export const R_OK = 4
export const W_OK = 2
export const X_OK = 1

/** The operations that need only a directory, which can be found by inode number, and names. */
const replayable: ReadonlySet<number> = new Set([
  MdsOp.create,
  MdsOp.mkdir,
  MdsOp.symlink,
  MdsOp.mknod,
  MdsOp.unlink,
  MdsOp.rmdir,
  MdsOp.rename,
])
export const isReplayable = (op: number): boolean => replayable.has(op)

export interface Step {
  readonly name: string
  readonly dentry: Dentry
  /** Undefined if the name does not exist. */
  readonly inode: Inode | undefined
}
export interface Walk {
  readonly base: Inode
  readonly trace: readonly Step[]
  /** The last component, with its directory in `parent`. Undefined for an empty path. */
  readonly last: Step | undefined
  readonly parent: Inode | undefined
  readonly inode: Inode | undefined
}

export type CapDemand = readonly [inode: Inode, deny: number, own?: boolean]

export class Request implements Task, PendingRequest {
  /** The core as operations see it. */
  readonly core: RequestHost
  readonly #core: ReplyHost & CephReplyHost
  readonly #perform: (request: Request) => void
  readonly session: Session
  readonly msg: RequestMessage
  readonly ticket: number
  readonly sinceMs: number
  settled = false
  /** Pages that this request has read. */
  readonly stash = new Map<string, OmapRead>()
  /** The inodes that this request has found by number for a snapshot, as they were then. Undefined for an inode that is gone. */
  readonly found = new Map<number, InodeData | undefined>()
  /** The progress of a multi-stage operation, kept across runs. */
  stage = 0
  /** The id allocated for a new snapshot. */
  snapid = 0
  /** The inodes on which this request has demanded caps. */
  readonly #demanded = new Set<Inode>()
  /** The inodes that stay in the cache until the request has finished. */
  readonly #pinned = new Set<Inode>()
  /**
   * The newest event that must be durable before the reply is sent. It covers everything that the reply reveals, except the client's own
   * replayable changes.
   */
  gate = 0
  /** The event of this request's change, if the client keeps the request until it is safe. */
  #event = 0
  /** Set if a previous MDS acknowledged the request and its journal may have lost it. Called when the replay has finished. */
  readonly #replayed: (() => void) | undefined
  /** Additional fields for an error reply, such as where the path walk stopped. */
  extra: Reply = {}

  constructor(
    core: RequestHost & ReplyHost & CephReplyHost,
    session: Session,
    msg: RequestMessage,
    perform: (request: Request) => void,
    replayed?: () => void,
  ) {
    this.core = core
    this.#core = core
    this.#perform = perform
    this.#replayed = replayed
    this.session = session
    this.msg = msg
    this.ticket = core.tasks.ticket()
    this.sinceMs = core.monoMs
  }

  run(): void {
    this.gate = 0
    this.extra = {}
    // Ceph's clients set the times of their writes, so their clocks also date their requests.
    if (this.isReplay || (this.isCeph && this.msg.stamp?.sec)) this.#core.at(timeFrom(this.msg.stamp), () => this.#perform(this))
    else this.#perform(this)
  }
  get isCeph(): boolean {
    return this.session.ceph !== undefined
  }
  get isReplay(): boolean {
    return this.#replayed !== undefined
  }
  /** The session that would replay this change. See `Txn.by`. */
  get by(): number {
    return isReplayable(this.msg.op) ? this.session.id : 0
  }
  /** Records the event of this request's change, before the reply. */
  changed(seq: number): void {
    if (this.by === 0) this.gate = seq
    else this.#event = seq
  }
  fail(error: MdsError): void {
    this.reply({ ...this.extra, result: negativeErrno(error.code) })
  }
  /** Sends the reply, unless the request has already finished. */
  reply(reply: Reply): void {
    if (this.settled) return
    const { session, msg } = this
    const core = this.#core
    if (this.isCeph && !this.isReplay) {
      this.#replyToCephClient(reply)
      return
    }
    this.settle()
    const { tid } = msg
    if (this.isReplay) {
      const result = reply.result ?? 0
      if (result < 0)
        core.log('warn', `cannot replay a request that was acknowledged to ${session.peer}: operation ${msg.op} failed with ${result}`)
      core.outgoing.acknowledge(session, { type: 'ClientReply', body: { tid, result } }, core.seq, true)
      return
    }
    const event = this.#event
    core.outgoing.send(session, { type: 'ClientReply', body: event === 0 ? { ...reply, tid } : { ...reply, tid, event } }, this.gate)
    if (event > 0 && (msg.sync || (msg.vouch && !reply.voucher))) core.sessions.sendSafe(session, event)
  }
  #replyToCephClient(reply: Reply): void {
    const { outgoing } = this.#core
    const builder = new CephReplyBuilder(this.#core, this)
    const body = builder.build(reply, this.#event)
    outgoing.send(this.session, { type: 'ClientReply', body }, this.gate)
    builder.finish()
    if (this.#event > 0) outgoing.noteUnsafe(this.session, this.#event)
    // This can send grants and revokes, which must follow the reply because they have higher seqs.
    this.settle()
  }
  /** Requests the wanted caps that the reply did not include. They are granted once other clients have released theirs. */
  askRest(inode: Inode): void {
    const cap = inode.caps.get(this.session.id)
    if (cap && cap.wanted & ~cap.pending) this.#core.caps.ask(cap, cap.wanted, this.#core.tasks.ticket())
  }
  /** Finishes the request, with or without a reply. */
  settle(): void {
    this.settled = true
    this.session.requests.delete(this.msg.tid)
    for (const inode of this.#demanded) this.#core.caps.release(inode, this.ticket)
    this.#demanded.clear()
    for (const inode of this.#pinned) inode.pins--
    this.#pinned.clear()
    this.#replayed?.()
  }

  // --- permissions ---
  /** Whether file modes do not restrict the request. Ceph's clients check modes themselves, with ACLs and privileges unknown to the MDS. */
  get isPrivileged(): boolean {
    return this.msg.uid === 0 || this.isCeph
  }
  isOwner(inode: Inode): boolean {
    return this.isPrivileged || this.msg.uid === inode.data.uid
  }
  inGroup(gid: number): boolean {
    return this.msg.gid === gid || this.msg.gids.includes(gid)
  }
  /** @throws MdsError EACCES. */
  access(inode: Inode, mask: number): void {
    this.accessData(inode.data, mask)
  }
  accessData({ mode, uid: owner, gid }: InodeData, mask: number): void {
    const { uid } = this.msg
    if (this.isPrivileged) {
      if (mask & X_OK && (mode & S_IFMT) !== S_IFDIR && (mode & 0o111) === 0) throw new MdsError('EACCES')
      return
    }
    const shift = uid === owner ? 6 : this.inGroup(gid) ? 3 : 0
    if (((mode >> shift) & mask) !== mask) throw new MdsError('EACCES')
  }

  // --- lookups ---
  see(inode: Inode): Inode {
    this.saw(inode)
    if (inode.dentry) this.saw(inode.dentry)
    return inode
  }
  /** Keeps an inode cached while the request waits for others. */
  pin(inode: Inode): Inode {
    if (!this.#pinned.has(inode)) inode.pins++
    this.#pinned.add(inode)
    return inode
  }
  saw(what: ChangeStamp): void {
    this.gate = Math.max(this.gate, awaitedBy(what, this.session.id))
  }
  /** Like `see`, for an inode whose attributes the operation reads. Another client may have changed them by itself. @throws WaitNeeded. */
  use(inode: Inode): Inode {
    if (inode.isFile && inode.caps.size > 0) {
      if (!this.isReplay) revokeAhead(this.#core.caps, inode, this.session.id)
      this.demand([[inode, EXCLUSIVE]])
    }
    return this.see(inode)
  }
  /** Names that are not UTF-8 need format 3, because the previous release cannot find them. @throws MdsError EILSEQ. */
  checkEncoding(name: string): void {
    if (!name.isWellFormed() && (this.#core.format < 3 || !isName(name))) throw new MdsError('EILSEQ')
  }
  lookup(dir: Inode, name: string): Step {
    this.checkEncoding(name)
    const dentry = this.#core.cache.lookup(dir, name)
    this.saw(dentry)
    if (isNull(dentry)) {
      this.saw(dir)
      return { name, dentry, inode: undefined }
    }
    return { name, dentry, inode: this.use(dentry.inode ?? this.#core.cache.byIno(dentry.remoteIno)) }
  }
  /**
   * Resolves a path. Only the last component may be missing. @throws LoadNeeded, WaitNeeded; MdsError ESTALE, ENOENT, ENOTDIR, EACCES,
   * ELOOP, ENAMETOOLONG, EINVAL.
   */
  walk(ino: number, path: string): Walk {
    const base = this.use(this.#core.cache.byIno(ino))
    this.#core.checkNotInternal(base)
    if (base.isDir && base.data.nlink === 0 && !this.isCeph) throw new MdsError('ESTALE', 'the directory has been removed')
    const names = splitPath(path)
    const trace: Step[] = []
    let at = base
    let parent: Inode | undefined
    for (const [i, name] of names.entries()) {
      if (at.isSymlink && !this.isCeph) {
        this.extra = { target: this.stat(at), stoppedAt: names.slice(i).join('/') }
        throw new MdsError('ELOOP')
      }
      if (!at.isDir) throw new MdsError('ENOTDIR')
      this.access(at, X_OK)
      const step = this.lookup(at, name)
      trace.push(step)
      parent = at
      if (!step.inode) {
        if (this.isCeph) this.may(at, MdsMay.read)
        if (i < names.length - 1) {
          this.extra = this.trace({ base, trace, last: step, parent, inode: undefined })
          throw new MdsError('ENOENT')
        }
        return { base, trace, last: step, parent, inode: undefined }
      }
      at = step.inode
    }
    return { base, trace, last: trace.at(-1), parent, inode: at }
  }
  /** Resolves a path that must exist. */
  target(ino: number, path: string): Walk & { inode: Inode } {
    const walk = this.walk(ino, path)
    if (!walk.inode) {
      this.extra = this.isCeph && this.msg.op === MdsOp.lookup ? this.named(walk) : this.trace(walk)
      throw new MdsError('ENOENT')
    }
    this.may(walk.inode, MdsMay.read)
    return { ...walk, inode: walk.inode }
  }
  /** Resolves a path to a directory entry, which need not exist. @throws MdsError EINVAL, EACCES. */
  entry(ino: number, path: string): Walk & { last: Step; parent: Inode } {
    const walk = this.walk(ino, path)
    const { last, parent } = walk
    if (!last || !parent) throw new MdsError('EINVAL', 'the path has no name')
    if (this.isCeph) this.may(parent, MdsMay.read)
    return { ...walk, last, parent }
  }
  mayChange(dir: Inode): void {
    this.may(dir, MdsMay.write)
    this.access(dir, W_OK | X_OK)
  }
  /** Checks the `mds` caps of the client's key, which apply in addition to file modes. @throws MdsError EACCES. */
  may(inode: Inode, want: number, newOwner?: MdsNewOwner): void {
    if (!isAllowed(this.session, inode, want, this.msg, newOwner)) throw new MdsError('EACCES')
  }
  /**
   * Rejects an operation that consumes space while the pool is full. Operations that free space skip this check. @throws MdsError ENOSPC.
   */
  mayGrow(): void {
    if (this.#core.full && !this.isReplay && !this.session.access.isFree(MdsMay.full)) throw new MdsError('ENOSPC')
  }

  // --- reply contents ---
  stat(inode: Inode, wanted = 0): Stat {
    // In a replay, the client has already reported its caps in the reconnect.
    if (this.isReplay) return {}
    if (this.isCeph) {
      // The write limit of a new file belongs to the transaction that creates it, so that the reply need not wait for the journal.
      if (wanted !== 0) this.#core.caps.issue(inode, this.session, wanted, this.ticket)
      return { subject: inode }
    }
    if (!isAllowed(this.session, inode, MdsMay.read, this.msg)) return minimalStat(inode)
    const stat = this.#core.stat(inode, this.session, wanted, this.ticket)
    this.see(inode)
    return stat
  }
  snapshotStat(data: InodeData, snapid: number): Stat {
    return this.isCeph ? { subject: { data, snapid } } : dataStat(data, snapid)
  }
  /** For Ceph's clients, returns the last name of a path and its directory. */
  named({ last, parent }: Pick<Walk, 'last' | 'parent'>): Reply {
    return this.isCeph && last && parent ? { dir: this.stat(parent), name: last.name } : {}
  }
  trace(walk: Walk): { base: pb.InodeStat.$Properties; trace: pb.DentryStat.$Properties[] } {
    return {
      base: this.stat(walk.base),
      trace: walk.trace.map(({ name, inode }) => (inode ? { name, inode: this.stat(inode) } : { name })),
    }
  }

  // --- revoking caps ---
  /**
   * Requires that no other client holds the `deny` bits on these inodes. With `own`, this client must not hold them either. @throws
   * WaitNeeded.
   */
  demand(wants: readonly CapDemand[]): void {
    const waiting: Inode[] = []
    for (const [inode, deny, own] of wants) {
      // In a replay, what this client holds already reflects the change.
      const free = this.#core.caps.demand(inode, deny, own && !this.isReplay ? 0 : this.session.id, this.ticket)
      if (!free) {
        this.#demanded.add(inode)
        waiting.push(inode)
      } else if (deny & WRITE && inode.recovering) waiting.push(inode) // the recovery takes the place of the lost writer's flush
    }
    if (waiting.length > 0) throw new WaitNeeded(waiting)
  }
}

/** @throws MdsError. */
export function splitPath(path: string): string[] {
  if (path === '') return []
  const names = path.split('/').filter((name) => name !== '' && name !== '.')
  if (names.length > PATH_DEPTH_MAX) throw new MdsError('ENAMETOOLONG')
  for (const name of names) if (name !== '.snap') checkName(name)
  return names
}
export function checkName(name: string): void {
  if (!isName(name)) throw new MdsError('EILSEQ')
  if (isNameLonger(name, NAME_BYTES_MAX)) throw new MdsError('ENAMETOOLONG')
  if (name === '' || name === '.' || name === '..' || name === '.snap' || name.includes('/') || name.includes('\u0000'))
    throw new MdsError('EINVAL', 'invalid name')
}
