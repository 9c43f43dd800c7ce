// A handle's advisory locks: flock(2) on the whole file, and byte-range locks. The MDS keeps them, and the client reclaims them after a
// failover.
import { LockRule, LockType, MdsOp, type pb } from '../../../proto/mod.ts'
import { isInterruption, type LockedRange, logFailure, processLog, withoutRange, withRange } from '../../base/mod.ts'
import { isAbort, operatingCode, throwIfAborted } from './errors.ts'
import type { Inode } from './inode.ts'
import type { Requests } from './requests.ts'
import type { MdsSession } from './session/session.ts'

/** The options of `FileHandle.flock` and `FileHandle.lock`. */
export interface LockOptions {
  /** If true, the call fails with EAGAIN instead of waiting for a conflicting lock. Default false. */
  nonBlocking?: boolean
  /** Aborts the wait. An aborted call keeps no new lock, but an unlock or a downgrade may still take effect. */
  signal?: AbortSignal
}
/** The byte range of a lock. */
export interface LockRange {
  /** The offset of the first byte. Default 0. */
  start?: number
  /** The number of bytes. If it is 0 or omitted, the range extends to the end of the file, however large the file grows. */
  length?: number
}

export interface LocksHost {
  readonly requests: Pick<Requests, 'send'>
  readonly session: Pick<MdsSession, 'clientId'>
  /** The locks of all handles of the mount. */
  readonly locks: Set<pb.FileLock.$Properties>
}

const END = Number.MAX_SAFE_INTEGER

export class HandleLocks {
  readonly #client: LocksHost
  readonly #inode: Inode
  readonly #owner: number
  /** For each lock rule, the held ranges and their entries in the client's set. */
  readonly #held = new Map<number, { readonly ranges: readonly LockedRange[]; readonly claims: readonly pb.FileLock.$Properties[] }>()
  /** The requests that await their reply. */
  readonly #requested = new Set<LockedRange & { readonly rule: number; readonly signal: AbortSignal | undefined }>()
  #lastWaitId = 0

  constructor(client: LocksHost, inode: Inode, owner: number) {
    this.#client = client
    this.#inode = inode
    this.#owner = owner
  }

  /** As with flock(2), an upgrade that meets a conflict first releases the shared lock. Two handles that upgrade do not deadlock. */
  async flock(type: keyof typeof LockType, options: LockOptions): Promise<void> {
    if (type === 'exclusive' && this.#rangesOf(LockRule.flock)[0]?.type === LockType.shared) {
      try {
        return await this.#set(LockRule.flock, type, {}, { ...options, nonBlocking: true })
      } catch (error) {
        if (operatingCode(error) !== 'EAGAIN') throw error
      }
      await this.#set(LockRule.flock, 'unlock', {}, options)
    }
    await this.#set(LockRule.flock, type, {}, options)
  }

  range(type: keyof typeof LockType, { start, length, ...options }: LockRange & LockOptions): Promise<void> {
    return this.#set(LockRule.fcntl, type, { start, length }, options)
  }

  async test(
    type: 'shared' | 'exclusive',
    { signal, ...range }: LockRange & LockOptions,
  ): Promise<{ type: 'shared' | 'exclusive'; start: number; length: number } | undefined> {
    const lock = this.#lock(LockRule.fcntl, type, range)
    const { lock: found } = await this.#client.requests.send({ op: MdsOp.getFileLock, ino: this.#inode.ino, lock }, { signal })
    if (!found?.type || found.type === LockType.unlock) return undefined
    return { type: found.type === LockType.shared ? 'shared' : 'exclusive', start: found.start ?? 0, length: found.length ?? 0 }
  }

  async #set(rule: number, type: keyof typeof LockType, range: LockRange, { nonBlocking = false, signal }: LockOptions): Promise<void> {
    const { requests } = this.#client
    const request = { op: MdsOp.setFileLock, ino: this.#inode.ino }
    throwIfAborted(signal)
    const wait = type !== 'unlock' && !nonBlocking
    const lock = { ...this.#lock(rule, type, range), wait, waitId: wait ? ++this.#lastWaitId : 0 }
    const { start = 0, length = 0 } = range
    const wanted = { rule, signal, type: LockType[type], start, end: length === 0 ? END : start + length }
    // Runs synchronously with the reply, so that a reconnect reclaims exactly what the MDS has granted.
    const after = (): void => {
      const before = this.#rangesOf(rule)
      this.#keep(rule, (type === 'unlock' ? withoutRange : withRange)(before, { type: wanted.type, start, end: wanted.end }))
      if (signal?.aborted && type !== 'unlock') this.#undoGrant(rule, wanted, before)
    }
    this.#requested.add(wanted)
    try {
      await requests.send({ ...request, lock }, { signal, after, onAnswer: () => this.#requested.delete(wanted) })
    } catch (error) {
      // This cancels the wait in the MDS. It fails only with the session, which then has no waits.
      if (isAbort(error) && wait)
        requests
          .send({ ...request, lock: { ...lock, type: LockType.unlock, wait: false } })
          .catch(logFailure(processLog, 'cannot cancel the wait for a file lock', isInterruption))
      throw error
    } finally {
      this.#requested.delete(wanted)
    }
  }
  /** Undoes what a request has gained after its call was aborted, except in the ranges that the handle is requesting again. */
  #undoGrant(rule: number, granted: LockedRange, before: readonly LockedRange[]): void {
    const unlocked: LockedRange = { type: LockType.unlock, start: granted.start, end: granted.end }
    const clipped = before.map(({ type, start, end }) => ({ type, start: Math.max(start, granted.start), end: Math.min(end, granted.end) }))
    const earlier = clipped.filter(({ start, end }) => start < end).reduce<LockedRange[]>(withRange, [unlocked])
    const gained = earlier.filter(({ type }) => type !== granted.type && type !== LockType.exclusive)
    const requested = [...this.#requested].filter((other) => other.rule === rule && !other.signal?.aborted)
    for (const { type, start, end } of requested.reduce<LockedRange[]>(withoutRange, gained)) {
      const range = { start, length: end === END ? 0 : end - start }
      this.#set(rule, type === LockType.shared ? 'shared' : 'unlock', range, { nonBlocking: true }).catch(
        logFailure(processLog, 'cannot undo an aborted request for a file lock', isInterruption),
      )
    }
  }
  #rangesOf(rule: number): readonly LockedRange[] {
    return this.#held.get(rule)?.ranges ?? []
  }
  #keep(rule: number, ranges: readonly LockedRange[]): void {
    const { locks } = this.#client
    const claims = ranges.map(({ type, start, end }) => ({
      ...this.#lock(rule, 'unlock', { start, length: end === END ? 0 : end - start }),
      type,
    }))
    for (const claim of this.#held.get(rule)?.claims ?? []) locks.delete(claim)
    for (const claim of claims) locks.add(claim)
    this.#held.set(rule, { ranges, claims })
  }
  #lock(rule: number, type: keyof typeof LockType, { start = 0, length = 0 }: LockRange): pb.FileLock.$Properties {
    const { ino } = this.#inode
    return { ino, rule, type: LockType[type], start, length, owner: this.#owner, pid: 0, clientId: this.#client.session.clientId }
  }

  /** Releases all locks when the handle is closed. Errors are ignored, because a lost session has also lost its locks. */
  async releaseAll(): Promise<void> {
    for (const [rule, { ranges }] of [...this.#held]) {
      try {
        if (ranges.length > 0) await this.#set(rule, 'unlock', {}, {})
      } catch (error) {
        if (operatingCode(error) === undefined) throw error
      }
      this.#keep(rule, [])
    }
  }
}
