// The hosts of requests: operations ask the `RequestHost` for what they need, and a request is answered by way of the `AnswerHost`.
import type { pb } from '../../../../proto/mod.ts'
import type { Fragments } from '../background/fragments.ts'
import type { Purge } from '../background/purge.ts'
import type { Snaps } from '../background/snaps.ts'
import type { Caps } from '../clients/caps.ts'
import type { FileSizes } from '../clients/file-sizes.ts'
import type { Locks } from '../clients/locks.ts'
import type { Outgoing } from '../clients/outgoing.ts'
import type { Session } from '../clients/session.ts'
import type { Sessions } from '../clients/sessions.ts'
import type { Vouchers } from '../clients/vouchers.ts'
import type { Time } from '../format/records.ts'
import type { Cache } from '../metadata/cache.ts'
import type { Inode } from '../metadata/inode.ts'
import type { RecursiveStats } from '../metadata/recursive-stats.ts'
import type { Txn } from '../metadata/txn.ts'
import type { CoreOptions } from '../runtime/core-options.ts'
import type { Jobs } from '../runtime/jobs.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { DataPools } from '../runtime/pools.ts'
import type { Tasks } from '../runtime/tasks.ts'
import type { ClientReplay } from '../startup/client-replay.ts'
import type { Request } from './request.ts'

/** An operation looks at the tree, makes one change of it, and tells the other parts what has changed. */
export interface RequestHost extends PartHost {
  // the tree
  readonly root: Inode
  /** The directory of what has no name any more and is still open. */
  readonly stray: Inode
  readonly cache: Pick<Cache, 'byIno' | 'links' | 'lookup' | 'open' | 'page' | 'peek' | 'system'>
  /** The MDS's own directories are nobody's. @throws MdsError ESTALE. */
  mustBeOfClients(inode: Inode): void
  readonly rstats: Pick<RecursiveStats, 'propagate'>
  readonly snaps: Pick<
    Snaps,
    'add' | 'contextOf' | 'directoryAt' | 'firstFor' | 'leavesRealm' | 'newestOf' | 'record' | 'remove' | 'rename' | 'versionsFrom'
  >

  // new inodes
  allocateIno(txn: Txn): number
  readonly pools: Pick<DataPools, 'defaultLayout' | 'find' | 'nameOf' | 'space'>
  readonly replay: Pick<ClientReplay, 'isLost'>
  readonly vouchers: Pick<Vouchers, 'make'>

  // what follows from a change
  /** Notes in the change that it answered this request. */
  complete(txn: Txn, request: Request, what: { ino?: number; created?: boolean; snapid?: number; result?: number }): void
  readonly fragments: Pick<Fragments, 'consider' | 'waitUnlessStable'>
  readonly purge: Pick<Purge, 'consider' | 'directory' | 'file' | 'isGone' | 'isUnused' | 'released'>
  readonly sizes: Pick<FileSizes, 'prepareWriter'>

  // clients
  readonly options: Pick<CoreOptions, 'capsPerClientMax' | 'maxFileSize'>
  readonly sessions: Pick<Sessions, 'all'>
  readonly caps: Pick<Caps, 'evaluate'>
  readonly locks: Pick<Locks, 'cancel' | 'set' | 'test'>
  /** Attributes for a client that gets no hold on the inode: true at this moment. */
  bareStat(inode: Inode): pb.InodeStat.$Properties

  // operations of several stages
  readonly jobs: Pick<Jobs, 'start'>
  readonly tasks: Pick<Tasks, 'start'>
}

export interface ReplyHost extends PartHost {
  /** Runs something that happened then. */
  at(stamp: Time, run: () => void): void
  readonly cache: Pick<Cache, 'byIno' | 'lookup'>
  readonly caps: Pick<Caps, 'ask' | 'demand' | 'release'>
  readonly full: boolean
  /** The MDS's own directories are nobody's. @throws MdsError ESTALE. */
  mustBeOfClients(inode: Inode): void
  readonly outgoing: Pick<Outgoing, 'acknowledge' | 'send'>
  readonly sessions: Pick<Sessions, 'sendSafe'>
  /** An inode as the client may see it, with what it now holds on it. */
  stat(inode: Inode, session: Session, wanted?: number, own?: number): pb.InodeStat.$Properties
  readonly tasks: Pick<Tasks, 'ticket'>
}
