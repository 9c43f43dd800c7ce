// The cached objects: inodes, dirfrags and dentries. The ancestors of a cached object are always cached.
import { fragOid, leafOfName } from '../format/frag.ts'
import { type InodeData, S_IFDIR, S_IFLNK, S_IFMT, S_IFREG } from '../format/records.ts'
import type { HashOrder } from './hash-order.ts'

/** A hard link: one name of an inode. */
export interface Link {
  readonly dir: number
  readonly name: string
}
/** One client's capability on one inode. */
export interface Cap {
  readonly client: number
  readonly id: number
  readonly inode: Inode
  /** The bits that the client may believe it holds. This is a superset of `pending` while a revoke is unacknowledged. */
  issued: number
  /** The bits last sent to the client. */
  pending: number
  /** The bits that the client's open files need. */
  wanted: number
  /**
   * The `seq` of the last open reply that added to `wanted`. Updates that the client sent before it saw that reply cannot reduce `wanted`.
   */
  wantedSeq: number
  seq: number
  /** The monotonic time of the oldest unacknowledged revoke, or 0 if there is none. */
  revokedAt: number
  /** Whether the holder is one of Ceph's clients. The remaining fields concern only those. */
  readonly isCeph: boolean
  /** The `seq` of the last reply that carried the cap. A release of the whole cap names this number. */
  issueSeq: number
  /** The size up to which the client has asked to write, and the limit that it was last sent. It asks only once. */
  askedSize: number
  sentMaxSize: number
  /** The snapshot realm that the client was last told, and its seq at that time. */
  realm: number
  realmSeq: number
}

/** A demand that other clients release certain caps. The demands on an inode are served in ticket order. */
export interface Demand {
  readonly ticket: number
  /** The client whose caps are exempt, or 0 for none. */
  readonly client: number
  /** For an operation, the bits that other clients must not hold. */
  deny: number
  /** For a client that waits for caps, the bits that it is granted when the demand is satisfied. Otherwise 0. */
  grant: number
}

/**
 * Records which events changed an object. A client may see its own changes early, because it would replay them after a crash. It may see
 * other changes only once they are durable.
 */
export interface ChangeStamp {
  /** The last event that changed the object. */
  seq: number
  /** The session that made that change, or 0 if the MDS made it or the client would not replay it. */
  by: number
  /** The newest earlier event that was not made by `by`. */
  seqOfOthers: number
}
export function mark(what: ChangeStamp, seq: number, by: number): void {
  if (what.by !== by) {
    what.seqOfOthers = what.seq
    what.by = by
  }
  what.seq = seq
}
/** Returns the event that must be durable before this client may see the object. */
export const awaitedBy = (what: ChangeStamp, client: number): number => (client !== 0 && what.by === client ? what.seqOfOthers : what.seq)

export interface Dentry extends ChangeStamp {
  frag: Frag
  readonly name: string
  /** The inode, when this is its primary dentry. */
  inode: Inode | undefined
  /** The inode number of a remote dentry, or 0. A dentry with neither `inode` nor `remoteIno` is negative. */
  remoteIno: number
  remoteType: number
  first: number
  /** Whether one of Ceph's clients has looked the name up since the dentry was cached. */
  wasLookedUp: boolean
}
export const newDentry = (frag: Frag, name: string, first = 0): Dentry => ({
  frag,
  name,
  inode: undefined,
  remoteIno: 0,
  remoteType: 0,
  first,
  wasLookedUp: false,
  seq: 0,
  by: 0,
  seqOfOthers: 0,
})
export const isNull = (dentry: Dentry): boolean => dentry.inode === undefined && dentry.remoteIno === 0

export class Frag {
  readonly dir: Inode
  readonly code: number
  readonly oid: string
  /** 'complete' means that `dentries` has every entry, so any other name is absent. */
  state: 'unknown' | 'partial' | 'complete' = 'unknown'
  /** The number of entries. Valid once the header has been read. */
  entries = 0
  isCounted = false
  readonly dentries = new Map<string, Dentry>()
  /** The keys in listing order, cached while the dirfrag is complete and unchanged. */
  sorted: string[] | undefined
  /** The order for Ceph's clients, if one of them has listed the dirfrag recently. */
  hashOrder: HashOrder | undefined
  /** The dirfrag is being split or merged, and must not be used. */
  frozen = false
  /** The number of requests that have waited for another client's exclusive bits on a file in this dirfrag. */
  exclusiveWaits = 0

  /** Initialises a new, empty dirfrag. */
  makeEmpty(): void {
    this.state = 'complete'
    this.isCounted = true
  }

  /** Forgets the entries, because they now belong to other dirfrags. */
  clear(): void {
    this.dentries.clear()
    this.sorted = undefined
    this.hashOrder = undefined
  }

  constructor(dir: Inode, code: number) {
    this.dir = dir
    this.code = code
    this.oid = fragOid(dir.ino, code)
  }
}

export class Inode implements ChangeStamp {
  readonly data: InodeData
  /** The primary dentry. Undefined for the system directory and for an inode that has been removed. */
  dentry: Dentry | undefined
  seq = 0
  by = 0
  seqOfOthers = 0
  readonly caps = new Map<number, Cap>()
  readonly demands: Demand[] = []
  /** A directory's dirfrags, by code. */
  readonly frags = new Map<number, Frag>()
  /** The number of cached primary dentries in this directory. */
  children = 0
  /** The number of references that prevent eviction. */
  pins = 0
  /** The cache's count of moves when the inode last became the most recently used. */
  movedAt = 0
  /** All links of a hard-linked inode, once they have been read. */
  links: readonly Link[] | undefined
  /** Whether the open file table has the inode's location. */
  isNoted = false
  /** Whether it was renamed while clients held caps, so that they know it by an outdated name. */
  isMoved = false
  /** The path of its last link, after it has been unlinked. */
  lastPath: readonly string[] | undefined
  /** A truncation is in progress. */
  truncating = false
  /** Its size is being recovered after a writer disappeared. */
  recovering = false
  /** Its rstat has changes that are not yet propagated to the parent. */
  nestDirty = false

  constructor(data: InodeData) {
    this.data = data
  }
  get ino(): number {
    return this.data.ino
  }
  get isDir(): boolean {
    return (this.data.mode & S_IFMT) === S_IFDIR
  }
  get isFile(): boolean {
    return (this.data.mode & S_IFMT) === S_IFREG
  }
  get isSymlink(): boolean {
    return (this.data.mode & S_IFMT) === S_IFLNK
  }
  get hasSeveralNames(): boolean {
    return !this.isDir && this.data.nlink > 1
  }
  /** The directory that contains the primary dentry. */
  get parent(): Inode | undefined {
    return this.dentry?.frag.dir
  }
  get wanted(): number {
    let wanted = 0
    for (const cap of this.caps.values()) wanted |= cap.wanted
    return wanted
  }
  fragOf(name: string): Frag {
    return this.frag(leafOfName(this.data, name))
  }
  frag(code: number): Frag {
    let frag = this.frags.get(code)
    if (!frag) {
      frag = new Frag(this, code)
      this.frags.set(code, frag)
    }
    return frag
  }
  /** Returns whether `other` is this directory or one of its descendants. */
  contains(other: Inode): boolean {
    for (let at: Inode | undefined = other; at; at = at.parent) if (at === this) return true
    return false
  }
}
