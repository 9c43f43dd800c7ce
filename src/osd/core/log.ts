// The PG log: the most recent changes of a PG in order, an index by object, and the rules for merging the logs of two replicas (after
// Ceph's PGLog). In a replicated pool, a divergent change is never undone in place. The object is removed and recovered at the version that
// both logs share.
// An erasure-coded shard cannot roll back an entry that it received through a merge of logs. That object is removed and rebuilt.
import { assert, compareEversion, type Eversion, SepiolaError, ZERO_VERSION } from '../../base/mod.ts'
import { type LogDup, LogDups } from './log-dups.ts'
import { hasRollbackObject, rollbackObjectOf } from './members.ts'
import type { MissingSet } from './missing.ts'
import { Requesters } from './requesters.ts'
import {
  type BackfillCursor,
  isBackfilled,
  isSameRequest,
  isUpdate,
  keyOf,
  type LogEntry,
  LogOp,
  minVersion,
  type ObjectKey,
  type PgInfo,
  type ReqId,
  sameVersion,
} from './types.ts'

/** Another replica's log, or the part of it that was received. */
interface PeerLog {
  readonly tail: Eversion
  readonly head: Eversion
  readonly entries: readonly LogEntry[]
  readonly dups?: readonly LogDup[]
}
/** The restoration of an object that a divergent write replaced. */
export interface Restore {
  readonly from: ObjectKey
  readonly to: ObjectKey
  /** For a clone, the snapshots that it belongs to again. */
  readonly snaps: readonly number[]
}

/** The store changes that a log merge requires: first `remove`, then `restore`. */
export interface Repairs {
  readonly remove: ObjectKey[]
  readonly restore: Restore[]
}
/** Strips the rollback information from a peer's entry. The peer's ability to roll it back does not apply to this shard. */
const received = (entry: LogEntry): LogEntry => {
  if (!entry.undoable) return entry
  const { undoable: _, snaps: _snaps, ...rest } = entry
  return rest
}

/** Whether the versions of the entries increase strictly, begin after `tail` and do not pass `head`. */
export function areInOrder(tail: Eversion, head: Eversion, entries: readonly LogEntry[]): boolean {
  let last = tail
  for (const { version } of entries) {
    if (compareEversion(version, last) <= 0 || compareEversion(version, head) > 0) return false
    last = version
  }
  return true
}

export class PgLog {
  /** All entries up to this version have been trimmed. */
  tail: Eversion = ZERO_VERSION
  head: Eversion = ZERO_VERSION
  /** Oldest first, with strictly increasing versions. The first `#start` entries are already trimmed. */
  #entries: LogEntry[] = []
  #start = 0
  /** Built on demand and discarded on the next change, because only peering and recovery use it. */
  #byObject: Map<string, LogEntry> | undefined
  /** Built on first use, because replicas never look up requests. */
  #requesters: Requesters | undefined
  /** The dups of trimmed entries. */
  readonly #dups = new LogDups()
  // Changes since the last `takeDirty`.
  #added: LogEntry[] = []
  #isReordered = false
  #isTrimmed = false

  /** A costly check, for simulation. */
  assertInvariants(): void {
    const entries = this.#entries.slice(this.#start)
    assert(compareEversion(this.tail, this.head) <= 0, 'the tail of a PG log does not pass its head')
    assert(areInOrder(this.tail, this.head, entries), 'the entries of a PG log are in order between its tail and its head')
    for (const { reqid } of entries)
      assert(!reqid || !this.#requesters || this.#requesters.suspect(reqid), 'a resent request finds its entry in the PG log')
  }

  get size(): number {
    return this.#entries.length - this.#start
  }
  entries(): readonly LogEntry[] {
    if (this.#start > 0) {
      this.#entries = this.#entries.slice(this.#start)
      this.#start = 0
    }
    return this.#entries
  }
  latest(oid: ObjectKey): LogEntry | undefined {
    this.#byObject ??= new Map(this.entries().map((entry) => [keyOf(entry.oid), entry]))
    return this.#byObject.get(keyOf(oid))
  }
  /** Returns the logged result of a request that has already been executed. */
  findRequest(reqid: ReqId): LogDup | undefined {
    const logged =
      this.#getRequesters().suspect(reqid) && this.entries().findLast((entry) => entry.reqid && isSameRequest(entry.reqid, reqid))
    return logged ? { ...logged, reqid } : this.#dups.find(reqid)
  }
  /** Returns the requester index, which is maintained from its first use onwards. */
  #getRequesters(): Requesters {
    if (this.#requesters) return this.#requesters
    const whose = new Requesters()
    for (const { reqid } of this.entries()) if (reqid) whose.add(reqid)
    this.#requesters = whose
    return whose
  }
  get dups(): readonly LogDup[] {
    return this.#dups.list
  }

  /** Creates a log from disk or from a peer. None of it is dirty. @throws SepiolaError EINVAL if the versions are out of order. */
  static from(tail: Eversion, head: Eversion, entries: readonly LogEntry[], dups: readonly LogDup[] = []): PgLog {
    if (compareEversion(tail, head) > 0 || !areInOrder(tail, head, entries))
      throw new SepiolaError('EINVAL', 'the versions of a PG log are out of order')
    const log = new PgLog()
    log.tail = tail
    log.head = tail
    for (const entry of entries) log.append(entry)
    log.head = head
    log.#added = []
    log.#dups.replace(dups)
    return log
  }

  append(entry: LogEntry): void {
    assert(compareEversion(entry.version, this.head) > 0, 'a PG log grows only by entries that are newer than its head')
    this.#entries.push(entry)
    this.#byObject = undefined
    if (entry.reqid) this.#requesters?.add(entry.reqid)
    this.head = entry.version
    this.#added.push(entry)
  }

  /** Prepends older entries from a peer that has a longer log. */
  #prepend(older: readonly LogEntry[], tail: Eversion): void {
    const taken = older.map(received)
    this.#entries = [...taken, ...this.entries()]
    this.tail = tail
    this.#reordered()
  }

  /** Records a change other than an append or a trim. */
  #reordered(): void {
    this.#isReordered = true
    this.#byObject = undefined
    this.#requesters = undefined
  }

  /** The newest version such that at most `keep` entries follow it. */
  versionKeeping(keep: number): Eversion {
    if (this.size <= keep) return this.tail
    return (this.#entries[this.#entries.length - keep - 1] as LogEntry).version
  }

  /** @param dupsTracked the number of versions for which requests are remembered. */
  trim(to: Eversion, dupsTracked: number): void {
    while (this.#start < this.#entries.length) {
      const entry = this.#entries[this.#start] as LogEntry
      if (compareEversion(entry.version, to) > 0) break
      this.#start++
      this.#dups.keep(entry)
      this.#byObject = undefined
      if (entry.reqid) this.#requesters?.drop(entry.reqid)
    }
    if (compareEversion(to, this.tail) > 0) this.tail = to
    if (compareEversion(this.tail, this.head) > 0) this.head = this.tail
    this.#isTrimmed = true
    this.#dups.trimBefore(this.head.version - dupsTracked)
    if (this.#start > 256 && this.#start * 2 > this.#entries.length) this.entries()
  }

  /** Returns the number of entries up to and including a version. */
  #countTo(version: Eversion): number {
    const entries = this.entries()
    let low = 0
    let high = entries.length
    while (low < high) {
      const middle = (low + high) >> 1
      if (compareEversion((entries[middle] as LogEntry).version, version) > 0) high = middle
      else low = middle + 1
    }
    return low
  }
  /** Entries newer than `since`, oldest first. */
  after(since: Eversion): LogEntry[] {
    return this.entries().slice(this.#countTo(since))
  }
  /** Returns the version of the newest entry at or before `version`, or the tail if there is none. */
  newestTo(version: Eversion): Eversion {
    return this.entries()[this.#countTo(version) - 1]?.version ?? this.tail
  }

  /** Drops everything newer than `to` and returns it, oldest first. */
  #rewind(to: Eversion): LogEntry[] {
    const divergent = this.after(to)
    if (divergent.length === 0) {
      if (compareEversion(this.head, to) > 0) this.head = to
      return []
    }
    this.#entries = this.#entries.slice(0, this.#entries.length - divergent.length)
    this.head = to
    this.#reordered()
    return divergent
  }

  /**
   * Moves the entries of some objects into a new log with the same tail and head. Dups do not record their object, so both logs keep them.
   * The new log gets at most the newest `dupsMax`.
   */
  splitOff(moves: (oid: ObjectKey) => boolean, dupsMax: number): PgLog {
    const child = new PgLog()
    child.tail = child.head = this.tail
    const kept: LogEntry[] = []
    for (const entry of this.entries()) {
      if (moves(entry.oid)) child.append(entry)
      else kept.push(entry)
    }
    child.head = this.head
    child.#dups.replace(this.dups.slice(-dupsMax))
    child.#reordered()
    this.#entries = kept
    this.#reordered()
    return child
  }

  /**
   * Combines the logs of two merged PGs. The result has no entries, only dups for the most recent requests of each PG. The dups are
   * numbered downwards from the head, so that every member assigns the same versions regardless of the length of its logs.
   */
  absorb(other: PgLog, head: Eversion, answersMax: number): void {
    const answers = (log: PgLog, below: number): LogDup[] => {
      const known: LogDup[] = [...log.dups]
      for (const { reqid, version, userVersion, returnCode, outputs } of log.entries())
        if (reqid) known.push({ reqid, version, userVersion, returnCode, outputs })
      return known.slice(-answersMax).map((dup, i, { length }) => {
        return { ...dup, version: { epoch: head.epoch, version: head.version - below - 2 * (length - 1 - i) } }
      })
    }
    this.claim({ tail: head, head, entries: [], dups: [...answers(this, 0), ...answers(other, 1)] })
  }

  /** Replaces this log with another, on a replica that will be backfilled. */
  claim(other: PeerLog): void {
    this.#entries = []
    this.#start = 0
    this.tail = other.tail
    this.head = other.tail
    this.#reordered()
    for (const entry of other.entries) this.append(received(entry))
    this.head = other.head
    this.#dups.replace(other.dups ?? [])
  }

  get oldestAnswer(): Eversion | undefined {
    return this.#dups.oldest
  }
  /** Whether the log or the dups still reach back to this version. */
  knows(version: Eversion): boolean {
    const { oldest } = this.#dups
    return compareEversion(version, this.tail) > 0 || (oldest !== undefined && compareEversion(version, oldest) >= 0)
  }

  /**
   * Returns the changes since the last call. `added` may include entries that were trimmed since, and is meaningless if `isReordered` is
   * set.
   */
  takeDirty(): { added: LogEntry[]; isReordered: boolean; isTrimmed: boolean } {
    const dirty = { added: this.#added, isReordered: this.#isReordered, isTrimmed: this.#isTrimmed }
    this.#added = []
    this.#isReordered = this.#isTrimmed = false
    return dirty
  }

  /**
   * Merges an authoritative log whose tail is at or before this log's head. Divergent entries are removed and newer entries are appended.
   * @returns the objects to remove from the store, because they are divergent or the log deletes them, and the objects to restore.
   */
  merge(other: PeerLog, info: PgInfo, missing: MissingSet): Repairs {
    const remove: ObjectKey[] = []
    if (compareEversion(other.tail, this.tail) < 0) {
      const older = other.entries.filter((e) => compareEversion(e.version, this.tail) <= 0)
      if (older.length > 0) this.#prepend(older, other.tail)
    }
    if (this.#dups.merge(other.dups ?? [], this.tail)) this.#reordered()
    assert(compareEversion(other.tail, this.head) <= 0, 'only logs that overlap are merged')
    const shared = lastShared(this, other)
    const divergent = this.#rewind(shared)
    const fresh = other.entries.filter((e) => compareEversion(e.version, shared) > 0)
    for (const entry of fresh) {
      this.append(received(entry))
      if (!isBackfilled(entry.oid, info.lastBackfill)) continue
      missing.addNextEvent(entry)
      if (entry.op === LogOp.delete) remove.push(entry.oid)
    }
    if (compareEversion(other.head, this.head) > 0) this.head = other.head
    const repairs = mergeDivergent(divergent, (oid) => this.latest(oid), info, missing)
    info.lastUpdate = this.head
    info.logTail = this.tail
    // An entry that changes no content repeats its object's user version, so the last entry may not have the highest.
    for (const { userVersion } of this.entries()) info.lastUserVersion = Math.max(info.lastUserVersion, userVersion)
    return { remove: [...remove, ...repairs.remove], restore: repairs.restore }
  }

  /** Returns the rollback objects of the entries after `since`, up to `to`. */
  keptAfter(since: Eversion, to: Eversion = this.head): ObjectKey[] {
    const kept: ObjectKey[] = []
    for (const entry of this.after(since)) {
      if (compareEversion(entry.version, to) > 0) break
      if (hasRollbackObject(entry)) kept.push(rollbackObjectOf(entry))
    }
    return kept
  }
}

/** The newest version that both logs agree on. */
function lastShared(mine: PgLog, other: { tail: Eversion; head: Eversion; entries: readonly LogEntry[] }): Eversion {
  const ours = mine.entries()
  let i = ours.length - 1
  let j = other.entries.length - 1
  while (i >= 0 && j >= 0) {
    const d = compareEversion((ours[i] as LogEntry).version, (other.entries[j] as LogEntry).version)
    if (d === 0) return (ours[i] as LogEntry).version
    if (d > 0) i--
    else j--
  }
  // The logs share no entry. Everything at or before a tail is agreed, and the later tail bounds what can be known.
  return compareEversion(mine.tail, other.tail) > 0 ? mine.tail : minVersion(other.tail, mine.head)
}

/**
 * Reverts divergent entries on a replica. Updates the missing set and determines which objects must be removed and which can be restored
 * from rollback objects. `latest` looks up an object in the remaining (authoritative) log.
 */
function mergeDivergent(
  divergent: readonly LogEntry[],
  latest: (oid: ObjectKey) => LogEntry | undefined,
  { lastBackfill, rolledTo }: { readonly lastBackfill: BackfillCursor; readonly rolledTo?: Eversion | undefined },
  missing: MissingSet,
): Repairs {
  const groups = new Map<string, LogEntry[]>()
  for (const entry of divergent) {
    if (entry.op !== LogOp.delete && !isUpdate(entry.op)) continue
    const key = keyOf(entry.oid)
    const group = groups.get(key)
    if (group) group.push(entry)
    else groups.set(key, [entry])
  }
  const remove: ObjectKey[] = []
  const restore: Restore[] = []
  for (const group of groups.values()) {
    const first = group[0] as LogEntry
    const oid = first.oid
    const undoable = group.every((entry) => entry.undoable && rolledTo && compareEversion(entry.version, rolledTo) > 0)
    const restorable = undoable && hasRollbackObject(first) && isBackfilled(oid, lastBackfill) && !missing.has(oid)
    const superseded = compareEversion(latest(oid)?.version ?? ZERO_VERSION, first.version) >= 0
    for (const entry of group)
      if (hasRollbackObject(entry) && !(entry === first && restorable && !superseded)) remove.push(rollbackObjectOf(entry))
    if (!isBackfilled(oid, lastBackfill)) continue
    if (superseded) {
      // A later change in the authoritative log takes precedence, so the local object is useless.
      missing.reviseHave(oid, ZERO_VERSION)
      remove.push(oid)
      continue
    }
    const prior = first.priorVersion
    const item = missing.get(oid)
    if (prior.version === 0) {
      missing.delete(oid)
      remove.push(oid)
    } else if (restorable) {
      remove.push(oid)
      restore.push({ from: rollbackObjectOf(first), to: oid, snaps: first.snaps ?? [] })
    } else if (item) {
      if (sameVersion(item.have, prior)) missing.delete(oid)
      else missing.reviseNeed(oid, prior)
    } else {
      missing.set({ oid, need: prior, have: ZERO_VERSION })
      remove.push(oid)
    }
  }
  return { remove, restore }
}

/**
 * Compares a peer's log, or part of it, with the authoritative log, and reverts the peer's divergent entries in `info` and `missing`. The
 * entries that the peer lacks are added at activation.
 */
export function processPeerLog(
  log: PgLog,
  info: PgInfo,
  peer: { tail: Eversion; head: Eversion; entries: readonly LogEntry[] },
  missing: MissingSet,
): void {
  const divergentFrom = lastSharedWithPeer(log, peer)
  const divergent = peer.entries.filter((e) => compareEversion(e.version, divergentFrom) > 0)
  if (divergent.length === 0 && compareEversion(info.lastUpdate, log.head) <= 0) return
  mergeDivergent(divergent, (oid) => log.latest(oid), info, missing)
  if (compareEversion(divergentFrom, info.lastUpdate) < 0) info.lastUpdate = divergentFrom
}

function lastSharedWithPeer(log: PgLog, peer: { tail: Eversion; head: Eversion; entries: readonly LogEntry[] }): Eversion {
  const versions = new Set(log.entries().map((e) => `${e.version.epoch}'${e.version.version}`))
  for (let i = peer.entries.length - 1; i >= 0; i--) {
    const version = (peer.entries[i] as LogEntry).version
    if (compareEversion(version, log.tail) <= 0) return version
    if (versions.has(`${version.epoch}'${version.version}`)) return version
  }
  return peer.tail
}

/** Computes last_complete, the version up to which the replica has every object in its log. */
export const lastCompleteOf = (info: PgInfo, missing: MissingSet): Eversion => {
  if (missing.size === 0) return info.lastUpdate
  let oldest = info.lastUpdate
  for (const item of missing.values()) if (compareEversion(item.need, oldest) < 0) oldest = item.need
  return compareEversion(info.lastComplete, oldest) < 0
    ? info.lastComplete
    : { epoch: oldest.epoch, version: Math.max(0, oldest.version - 1) }
}
