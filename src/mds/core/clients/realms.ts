// Snapshot realms for Ceph's clients, which take the snapshot context of a write and the nearest quota from an inode's realm. Realms are
// computed and never stored: they are the root, the inodes at which snapshots or a quota begin, and written files with several names.
import { ROOT_INO } from '../../../../proto/mod.ts'
import type { Cap as HeldCap, Inode } from '../metadata/inode.ts'
import type { CephSplit, Realm } from '../runtime/ceph-messages.ts'
import { hasWriter, WRITE } from './cap-rules.ts'
import type { OutgoingMessages } from './outgoing.ts'
import type { Session } from './session.ts'

/** The maximum number of inodes that one message moves. */
const SPLIT_INODES_MAX = 4096

export interface RealmsHost {
  readonly root: Inode
  readonly outgoing: Pick<OutgoingMessages, 'send'>
  readonly sessions: { readonly all: Iterable<Session> }
  readonly snaps: { readonly count: number; readonly last: number; readonly changedAt: number; covering(inode: Inode): Set<number> }
}

/** A directory whose last snapshot was removed stays a realm, because the realm has the times of its `.snap`. */
const beginsRealm = ({ data }: Inode): boolean =>
  data.ino === ROOT_INO || data.snaps.length + data.pastSnaps.length + data.snapsVersion + data.quotaMaxBytes + data.quotaMaxFiles > 0

export class Realms {
  readonly #core: RealmsHost

  constructor(core: RealmsHost) {
    this.#core = core
  }
  /** Returns the inode at which an inode's realm begins. Unlinked inodes belong to the root's realm. */
  of(inode: Inode | undefined): Inode {
    for (let at = inode; at; at = at.parent) if (beginsRealm(at) || this.#needsOwnRealm(at)) return at
    return this.#core.root
  }
  /** Other snapshots cover a file with several names than its directory. Only writers need them, and a listing has caps for one realm. */
  #needsOwnRealm(inode: Inode): boolean {
    return inode.hasSeveralNames && this.#core.snaps.count > 0 && ((inode.wanted & WRITE) !== 0 || hasWriter(inode))
  }
  /** Returns a realm followed by its ancestors. */
  chain(first: Inode): Realm[] {
    const { snaps, root } = this.#core
    const chain: Realm[] = []
    for (let at = first; ; at = this.of(at.parent)) {
      const { ino, btime, snapsChanged = btime, snapsVersion } = at.data
      const covering = snaps.covering(at)
      for (const { snapid } of at.data.snaps) covering.add(snapid)
      chain.push({ ino, seq: snaps.last, snaps: [...covering].sort((a, b) => b - a), modified: snapsChanged, changes: snapsVersion })
      if (at === root) break
    }
    // A change to an ancestor's snapshots also changes the `.snap` of the realms below it.
    for (let i = chain.length - 1; i > 0; i--) {
      const [{ modified, changes }, child] = [chain[i], chain[i - 1]] as [Realm, Realm]
      if (changes > child.changes) chain[i - 1] = { ...child, modified, changes }
    }
    return chain
  }

  /** Records that a message tells the cap's client its current realm. */
  noteSent(cap: HeldCap, realm: Inode): void {
    cap.realm = realm.ino
    cap.realmSeq = this.#core.snaps.last
  }
  /** Sends the cap's realm if the client's is outdated. It must precede a grant that lets the client write. */
  refresh(session: Session, cap: HeldCap): void {
    const realm = this.of(cap.inode)
    if (cap.realm !== realm.ino || cap.realmSeq !== this.#core.snaps.last) this.#split(session, realm, [cap])
  }
  /** Tells every client the realms of the inodes that it holds in a subtree, after the subtree's nearest quota has changed. */
  refreshBelow(top: Inode): void {
    for (const session of this.#core.sessions.all) {
      if (!session.ceph) continue
      const below = [...session.caps.values()].filter(({ inode }) => top.contains(inode))
      for (const [realm, caps] of Map.groupBy(below, ({ inode }) => this.of(inode))) this.#split(session, realm, caps)
    }
  }
  #split(session: Session, realm: Inode, caps: readonly HeldCap[]): void {
    const realms = this.chain(realm)
    for (const cap of caps) this.noteSent(cap, realm)
    for (let at = 0; at < caps.length; at += SPLIT_INODES_MAX) {
      const body: CephSplit = { inos: caps.slice(at, at + SPLIT_INODES_MAX).map(({ inode }) => inode.ino), realms }
      // The realm's snapshots must be durable before a client writes under them.
      this.#core.outgoing.send(session, { type: 'ClientSnap', body }, this.#core.snaps.changedAt)
    }
  }
}
