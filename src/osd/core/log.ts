// The PG log: the last changes of a PG in order, with an index by object, and the rules by which two copies'
// logs are brought together (after Ceph's PGLog for replicated pools: a divergent change is never undone in place, the object
// is dropped and fetched again at the version both agree on).
import { assert, compareEversion, type Eversion, ZERO_VERSION } from '../../base/mod.ts'
import type { Restore } from './events.ts'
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

/** Another copy's log, or the part of it that came. */
interface PeerLog {
  readonly tail: Eversion
  readonly head: Eversion
  readonly entries: readonly LogEntry[]
  readonly dups?: readonly LogDup[]
}
/** What bringing logs together asks of the store: drop these, then put those back. */
export interface Repairs {
  readonly remove: ObjectKey[]
  readonly restore: Restore[]
}
/** An entry as another member has it: whether that one can undo it says nothing of us. */
const received = (entry: LogEntry): LogEntry => {
  if (!entry.undoable) return entry
  const { undoable: _, snaps: _snaps, ...rest } = entry
  return rest
}

export class PgLog {
  /** Everything up to here has been trimmed. */
  tail: Eversion = ZERO_VERSION
  head: Eversion = ZERO_VERSION
  /** Oldest first; versions strictly rise. `#start` entries at the front are already trimmed. */
  #entries: LogEntry[] = []
  #start = 0
  /** Made when it is asked for, and gone with the next change: only peering and recovery ask. */
  #byObject: Map<string, LogEntry> | undefined
  /** From the first question on: replicas never ask. */
  #requesters: Requesters | undefined
  /** Of what has been trimmed. */
  readonly #dups = new LogDups()
  // Since `takeDirty`.
  #added: LogEntry[] = []
  #isReordered = false
  #isTrimmed = false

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
  /** What the request was answered, if it is known to have been carried out. */
  findRequest(reqid: ReqId): LogDup | undefined {
    const logged =
      this.#getRequesters().suspect(reqid) && this.entries().findLast((entry) => entry.reqid && isSameRequest(entry.reqid, reqid))
    return logged ? { ...logged, reqid } : this.#dups.find(reqid)
  }
  /** Kept up from the first question on. */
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

  /** A log as it was on disk or came from a peer; nothing of it counts as dirty. */
  static from(tail: Eversion, head: Eversion, entries: readonly LogEntry[], dups: readonly LogDup[] = []): PgLog {
    const log = new PgLog()
    log.tail = tail
    log.head = tail
    for (const entry of entries) log.append(entry)
    assert(compareEversion(log.head, head) <= 0, 'a PG log has entries beyond its head')
    log.head = head
    log.#added = []
    log.#dups.replace(dups)
    return log
  }

  append(entry: LogEntry): void {
    assert(compareEversion(entry.version, this.head) > 0, 'a PG log entry is not newer than the head')
    this.#entries.push(entry)
    this.#byObject = undefined
    if (entry.reqid) this.#requesters?.add(entry.reqid)
    this.head = entry.version
    this.#added.push(entry)
  }

  /** Older entries put before the tail, from a peer that kept more. */
  #prepend(older: readonly LogEntry[], tail: Eversion): void {
    const taken = older.map(received)
    this.#entries = [...taken, ...this.entries()]
    this.tail = tail
    this.#reordered()
  }

  /** It has changed otherwise than at its ends. */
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

  /** @param dupsTracked how many versions back a request is known. */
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

  /** How many entries there are up to a version. */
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
  /** The version of the newest entry up to here; the tail, if there is none. */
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
   * Takes the entries of some objects out, into a log of their own that reaches from the same tail to the same head. Dups do not say which
   * object they are of: both sides have them, the new log at most the newest `dupsMax`.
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
   * What is left of two logs whose PGs are one: nothing to recover by, and the answers to the last requests of each. Those are numbered from
   * the head down, so that every member numbers alike, however far back its logs reached.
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

  /** Replaces everything by another log (a copy that will be backfilled). */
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
  /** Whether anything as old as this version is still in the log, or known as an answer. */
  knows(version: Eversion): boolean {
    const { oldest } = this.#dups
    return compareEversion(version, this.tail) > 0 || (oldest !== undefined && compareEversion(version, oldest) >= 0)
  }

  /** What has happened to it since the last call. `added` may have been trimmed since, and says nothing where it is reordered. */
  takeDirty(): { added: LogEntry[]; isReordered: boolean; isTrimmed: boolean } {
    const dirty = { added: this.#added, isReordered: this.#isReordered, isTrimmed: this.#isTrimmed }
    this.#added = []
    this.#isReordered = this.#isTrimmed = false
    return dirty
  }

  /**
   * Brings this copy to an authoritative log that starts at or before our head: divergent entries go, newer ones come.
   * @returns objects to remove from the store: their content is divergent, or the log says that they are deleted; and what to put back.
   */
  merge(other: PeerLog, info: PgInfo, missing: MissingSet): Repairs {
    const remove: ObjectKey[] = []
    if (compareEversion(other.tail, this.tail) < 0) {
      const older = other.entries.filter((e) => compareEversion(e.version, this.tail) <= 0)
      if (older.length > 0) this.#prepend(older, other.tail)
    }
    if (this.#dups.merge(other.dups ?? [], this.tail)) this.#reordered()
    assert(compareEversion(other.tail, this.head) <= 0, 'an authoritative log does not reach back to ours')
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
    // An entry that changes no content repeats the user version of its object, so the last one need not have the highest.
    for (const { userVersion } of this.entries()) info.lastUserVersion = Math.max(info.lastUserVersion, userVersion)
    return { remove: [...remove, ...repairs.remove], restore: repairs.restore }
  }

  /** What undoable entries newer than `since`, up to `to`, have kept. */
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
  // No entry is shared. Everything at or before a tail is agreed on; the later tail bounds what we can know.
  return compareEversion(mine.tail, other.tail) > 0 ? mine.tail : minVersion(other.tail, mine.head)
}

/**
 * Takes divergent entries back out of a copy: works out what is missing now, which objects must be dropped, and which are as they were
 * before, where that was kept.
 * `latest` looks an object up in the log that is left (the authoritative one).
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
      // A later change in the authoritative log decides; what is here is of no use.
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
 * What a peer, whose log (part) came with its missing set, lacks in the light of our authoritative log: takes the peer's divergent
 * entries out of `info` and `missing`. Entries it has yet to get are added when the PG is activated.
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

/** Whether a copy is short of objects: everything it knows of is there otherwise. */
export const lastCompleteOf = (info: PgInfo, missing: MissingSet): Eversion => {
  if (missing.size === 0) return info.lastUpdate
  let oldest = info.lastUpdate
  for (const item of missing.values()) if (compareEversion(item.need, oldest) < 0) oldest = item.need
  return compareEversion(info.lastComplete, oldest) < 0
    ? info.lastComplete
    : { epoch: oldest.epoch, version: Math.max(0, oldest.version - 1) }
}
