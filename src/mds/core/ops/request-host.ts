// The interfaces through which requests use the core: `RequestHost` for operations, and `ReplyHost` for running a request and replying to
// it.
import type { pb } from '../../../../proto/mod.ts'
import type { Fragments } from '../background/fragments.ts'
import type { Purge } from '../background/purge.ts'
import type { Snaps } from '../background/snaps.ts'
import type { Caps } from '../clients/caps.ts'
import type { FileSizes } from '../clients/file-sizes.ts'
import type { Locks } from '../clients/locks.ts'
import type { OutgoingMessages } from '../clients/outgoing.ts'
import type { QuotaReports } from '../clients/quota-reports.ts'
import type { Realms } from '../clients/realms.ts'
import type { PendingRequest, Session } from '../clients/session.ts'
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

/** The dependencies of an operation, which reads the tree, makes one change, and notifies the other parts. */
export interface RequestHost extends PartHost {
  // the tree
  readonly root: Inode
  /** The stray directory, which holds unlinked files that are still open. */
  readonly stray: Inode
  readonly cache: Pick<Cache, 'byIno' | 'links' | 'lookup' | 'open' | 'page' | 'pageByHash' | 'peek' | 'system'>
  /** Rejects the MDS's internal directories, which clients must not access. @throws MdsError ESTALE. */
  checkNotInternal(inode: Inode): void
  readonly rstats: Pick<RecursiveStats, 'propagate'>
  readonly snaps: Pick<
    Snaps,
    | 'add'
    | 'contextOf'
    | 'covering'
    | 'directoryAt'
    | 'hasAllVersions'
    | 'last'
    | 'leavesRealm'
    | 'newestOf'
    | 'record'
    | 'remove'
    | 'rename'
  >

  // new inodes
  allocateIno(txn: Txn): number
  readonly pools: Pick<DataPools, 'defaultLayout' | 'find' | 'nameOf' | 'space'>
  readonly replay: { isLost(ino: number): boolean }
  readonly vouchers: Pick<Vouchers, 'make'>

  // consequences of a change
  /** Records in the transaction that this request is completed. */
  complete(txn: Txn, request: PendingRequest, what: { ino?: number; created?: boolean; snapid?: number; result?: number }): void
  readonly fragments: Pick<Fragments, 'consider' | 'waitUnlessStable'>
  readonly purge: Pick<Purge, 'consider' | 'directory' | 'file' | 'isGone' | 'isUnused' | 'released' | 'snapshot'>
  readonly sizes: Pick<FileSizes, 'prepareWriter' | 'recovering'>

  // clients
  readonly options: Pick<CoreOptions, 'capsPerClientMax' | 'maxFileSize'>
  readonly sessions: Pick<Sessions, 'all'>
  readonly caps: Pick<Caps, 'evaluate' | 'resend'>
  readonly quotas: Pick<QuotaReports, 'report'>
  readonly realms: Pick<Realms, 'refreshBelow'>
  readonly locks: Pick<Locks, 'cancel' | 'set' | 'test'>
  /** Returns the inode's current attributes without issuing caps. */
  bareStat(inode: Inode): pb.InodeStat.$Properties

  // multi-stage operations
  readonly jobs: Pick<Jobs, 'start'>
  readonly tasks: Pick<Tasks, 'once' | 'start'>
}

export interface ReplyHost extends PartHost {
  /** Runs a function with `now()` fixed at `stamp`. */
  at(stamp: Time, run: () => void): void
  readonly cache: Pick<Cache, 'byIno' | 'lookup'>
  readonly caps: Pick<Caps, 'ask' | 'demand' | 'endExclusion' | 'issue' | 'release'>
  readonly full: boolean
  /** Rejects the MDS's internal directories, which clients must not access. @throws MdsError ESTALE. */
  checkNotInternal(inode: Inode): void
  readonly outgoing: Pick<OutgoingMessages, 'acknowledge' | 'noteUnsafe' | 'send'>
  readonly sessions: Pick<Sessions, 'sendSafe'>
  /** Returns the inode's attributes for a client, and issues caps with them. */
  stat(inode: Inode, session: Session, wanted?: number, own?: number): pb.InodeStat.$Properties
  readonly tasks: Pick<Tasks, 'ticket'>
}
