// The replies to Ceph's clients. Such a reply describes at most one name and one inode, or a listing, so caps are issued for these alone.
// An operation builds its reply from references to inodes (`Stat`), and this file turns the references into views with caps and realms.
import { MdsOp, type pb } from '../../../../proto/mod.ts'
import { MdsMay } from '../../../base/mod.ts'
import type { Snaps } from '../background/snaps.ts'
import { isAllowed, mayChangeAlone } from '../clients/access.ts'
import { WRITE } from '../clients/cap-rules.ts'
import type { Caps, Claim } from '../clients/caps.ts'
import type { QuotaReports } from '../clients/quota-reports.ts'
import type { Realms } from '../clients/realms.ts'
import type { PendingRequest } from '../clients/session.ts'
import { inodeView } from '../clients/stat.ts'
import { BLANK_INODE, type InodeData } from '../format/records.ts'
import { type Cap as HeldCap, Inode } from '../metadata/inode.ts'
import type { CephReply, InodeView } from '../runtime/ceph-messages.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { DataPools } from '../runtime/pools.ts'

/** An inode as of a snapshot. */
export interface SnapshotVersion {
  readonly data: InodeData
  readonly snapid: number
}
/** An inode in a reply. For one of Ceph's clients it has only `subject`. */
export type Stat = pb.InodeStat.$Properties & { readonly subject?: Inode | SnapshotVersion }
export interface Reply extends pb.ClientReply.$Properties {
  target?: Stat
  dir?: Stat
  entries?: { readonly name: string; readonly inode: Stat }[]
  /** For Ceph's clients: the last name of the path, which is an entry of `dir`. */
  name?: string
  isHashOrder?: boolean
  /** A name that is looked up only once gains nothing from caching, so the client that is changing `dir` may keep it to itself. */
  isFirstLookup?: boolean
}

export interface CephReplyHost extends PartHost {
  readonly caps: Pick<Caps, 'issue'>
  readonly full: boolean
  readonly options: Pick<CoreOptions, 'capsPerClientMax'>
  readonly pools: Pick<DataPools, 'defaultLayout'>
  readonly quotas: Pick<QuotaReports, 'watch'>
  readonly realms: Pick<Realms, 'chain' | 'of' | 'refresh' | 'noteSent'>
  readonly snaps: Pick<Snaps, 'record'>
}
type RepliedRequest = Pick<PendingRequest, 'session' | 'msg' | 'ticket'> & { see(inode: Inode): Inode }

const CHANGES_NAMES: ReadonlySet<number> = new Set([
  MdsOp.create,
  MdsOp.mkdir,
  MdsOp.mknod,
  MdsOp.symlink,
  MdsOp.link,
  MdsOp.unlink,
  MdsOp.rmdir,
  MdsOp.rename,
])
export const changesNames = (op: number): boolean => CHANGES_NAMES.has(op)

function targetClaim({ op, wanted }: RepliedRequest['msg'], subject: Inode | SnapshotVersion): Claim {
  if (wanted & WRITE || op === MdsOp.mkdir) return 'exclude'
  // The client may only be passing through the directory. If it needs the directory's times, its lookup has already revoked `Fx`.
  return op === MdsOp.lookup && subject instanceof Inode && subject.isDir ? 'defer' : 'share'
}

export class CephReplyBuilder {
  readonly #core: CephReplyHost
  readonly #request: RepliedRequest
  /** The realm that the reply describes. A client keeps only this realm and its ancestors. */
  #realm: Inode | undefined
  /** The caps that the reply places in `#realm` although they belong elsewhere. */
  readonly #misplaced: HeldCap[] = []

  constructor(core: CephReplyHost, request: RepliedRequest) {
    this.#core = core
    this.#request = request
  }

  /** @param event the request's change, if the client keeps the request until it is safe. */
  build(reply: Reply, event: number): CephReply {
    const { target, dir, name, entries, result, created, value, lock, dirEnd, nextAfter, nextFrag, isHashOrder } = reply
    const { session, msg } = this.#request
    const subject = msg.op === MdsOp.unlink || msg.op === MdsOp.rmdir ? undefined : target?.subject
    // A client with many caps receives a listing's attributes without further caps.
    const listsCaps = session.caps.size < this.#core.options.capsPerClientMax / 2
    this.#index([subject, ...(entries ?? []).map(({ inode }) => inode.subject)])
    const inode = subject && this.#view(subject, true, targetClaim(msg, subject))
    const dirClaim = changesNames(msg.op) ? 'exclude' : reply.isFirstLookup ? 'defer' : 'share'
    const isNamed = msg.ceph?.wantsDentry && name !== undefined && dir?.subject && this.#isReadable(dir.subject)
    const dentry = isNamed && dir.subject ? { dir: this.#view(dir.subject, true, dirClaim), name } : undefined
    const listing = entries?.flatMap(({ name, inode: { subject } }) => (subject ? [{ name, inode: this.#view(subject, listsCaps) }] : []))
    const realms = this.#realm && this.#core.realms.chain(this.#realm)
    const { tid } = msg
    return {
      tid,
      event,
      result,
      created,
      value,
      lock,
      dirEnd,
      nextAfter,
      nextFrag,
      isHashOrder,
      inode,
      dentry,
      listing,
      realms,
    } as CephReply
  }
  /** Sends the messages that must follow the reply. */
  finish(): void {
    for (const cap of this.#misplaced) this.#core.realms.refresh(this.#request.session, cap)
  }

  #index(subjects: readonly Stat['subject'][]): void {
    const files = subjects.filter((s): s is Inode => s instanceof Inode && !s.isDir && !s.data.isIndexed && s.dentry !== undefined)
    if (files.length === 0 || this.#core.full) return
    this.#core.change('index', (txn) => {
      for (const file of files) txn.index(file)
    })
  }
  #isReadable(subject: Inode | SnapshotVersion): boolean {
    return !(subject instanceof Inode) || isAllowed(this.#request.session, subject, MdsMay.read, this.#request.msg)
  }

  #view(subject: Inode | SnapshotVersion, wantsCap: boolean, claim: Claim = 'share'): InodeView {
    const core = this.#core
    if (!(subject instanceof Inode)) {
      const { data, snapid } = subject
      const { stamp = data.ctime, metadata = {} } = core.snaps.record(snapid) ?? {}
      return { data, snapshot: { snapid, stamp, metadata } }
    }
    if (!this.#isReadable(subject)) {
      const { ino, mode, uid, gid, layout } = subject.data
      return { data: { ...BLANK_INODE, ino, mode, uid, gid, layout, nlink: 1 } }
    }
    const cap = this.#issue(subject, wantsCap, claim)
    this.#request.see(subject)
    return inodeView(subject, cap, core.pools.defaultLayout)
  }
  #issue(inode: Inode, wantsCap: boolean, claim: Claim): HeldCap | undefined {
    const core = this.#core
    const { session, ticket } = this.#request
    const realm = core.realms.of(inode)
    this.#realm ??= realm
    // A file in an unknown realm could be written with the wrong snapshots. A directory always gets a cap, because libcephfs requires the
    // realm of a directory whose `.snap` is opened.
    if (!inode.isDir && (!wantsCap || realm !== this.#realm)) return undefined
    const cap = core.caps.issue(inode, session, 0, ticket, claim === 'exclude' && !mayChangeAlone(session, inode) ? 'share' : claim)
    const isKnown = this.#isDescribed(realm)
    core.realms.noteSent(cap, isKnown ? realm : this.#realm)
    if (!isKnown) this.#misplaced.push(cap)
    if (inode.isDir) core.quotas.watch(inode)
    return cap
  }
  #isDescribed(realm: Inode): boolean {
    return realm === this.#realm || (this.#realm !== undefined && realm.contains(this.#realm))
  }
}
