// Advisory locks of a handle: flock(2) on the whole file and byte ranges, kept by the MDS and claimed again after a take-over.
import { LockRule, LockType, MdsOp, type pb } from '../../../proto/mod.ts'
import { type LockedRange, withoutRange, withRange } from '../../base/mod.ts'
import { isAbort, operatingCode, throwIfAborted } from './errors.ts'
import type { Inode } from './inode.ts'
import type { Requests } from './requests.ts'
import type { MdsSession } from './session/session.ts'

export interface LockOptions {
  /** EAGAIN rather than waiting. */
  nonBlocking?: boolean
  /** Gives up waiting. An aborted wait acquires nothing; if the lock is granted first, the call succeeds. */
  signal?: AbortSignal
}
export interface LockRange {
  /** Bytes; default 0. */
  start?: number
  /** Bytes; absent or 0: to the end of the file and beyond. */
  length?: number
}

export interface LocksHost {
  readonly requests: Pick<Requests, 'send'>
  readonly session: Pick<MdsSession, 'clientId'>
  /** Held by any handle of the mount. */
  readonly locks: Set<pb.FileLock.$Properties>
}

const END = Number.MAX_SAFE_INTEGER

export class HandleLocks {
  readonly #client: LocksHost
  readonly #inode: Inode
  readonly #owner: number
  /** By lock rule: the ranges that are held, and their entries in the client's set. */
  readonly #held = new Map<number, { readonly ranges: readonly LockedRange[]; readonly claims: readonly pb.FileLock.$Properties[] }>()
  #lastWaitId = 0

  constructor(client: LocksHost, inode: Inode, owner: number) {
    this.#client = client
    this.#inode = inode
    this.#owner = owner
  }

  /** As with flock(2), an upgrade that meets a conflict first releases the shared lock. Two handles that upgrade do not deadlock. */
  async flock(type: keyof typeof LockType, options: LockOptions): Promise<void> {
    if (type === 'exclusive' && this.#rangesOf(LockRule.flock)[0]?.type === LockType.shared && !options.signal?.aborted) {
      try {
        return await this.#set(LockRule.flock, type, {}, { nonBlocking: true })
      } catch (error) {
        if (operatingCode(error) !== 'EAGAIN') throw error
      }
      await this.#set(LockRule.flock, 'unlock', {}, {})
    }
    await this.#set(LockRule.flock, type, {}, options)
  }

  range(type: keyof typeof LockType, { start, length, ...options }: LockRange & LockOptions): Promise<void> {
    return this.#set(LockRule.fcntl, type, { start, length }, options)
  }

  async test(
    type: 'shared' | 'exclusive',
    range: LockRange,
  ): Promise<{ type: 'shared' | 'exclusive'; start: number; length: number } | undefined> {
    const lock = this.#lock(LockRule.fcntl, type, range)
    const { lock: found } = await this.#client.requests.send({ op: MdsOp.getFileLock, ino: this.#inode.ino, lock })
    if (!found?.type || found.type === LockType.unlock) return undefined
    return { type: found.type === LockType.shared ? 'shared' : 'exclusive', start: found.start ?? 0, length: found.length ?? 0 }
  }

  async #set(rule: number, type: keyof typeof LockType, range: LockRange, { nonBlocking = false, signal }: LockOptions): Promise<void> {
    const { requests } = this.#client
    const request = { op: MdsOp.setFileLock, ino: this.#inode.ino }
    throwIfAborted(signal)
    const wait = type !== 'unlock' && !nonBlocking
    const lock = { ...this.#lock(rule, type, range), wait, waitId: wait ? ++this.#lastWaitId : 0 }
    let isDone = false
    // In the turn of the reply, so that a take-over claims exactly what the MDS has granted.
    const after = (): void => {
      isDone = true
      const { start = 0, length = 0 } = range
      const changed = { type: LockType[type], start, end: length === 0 ? END : start + length }
      this.#keep(rule, (type === 'unlock' ? withoutRange : withRange)(this.#rangesOf(rule), changed))
    }
    try {
      await requests.send({ ...request, lock }, { signal, after })
    } catch (error) {
      if (!isAbort(error) || !wait) throw error
      // When the MDS answers the cancellation, it has answered the request, one way or the other.
      await requests.send({ ...request, lock: { ...lock, type: LockType.unlock, wait: false } })
      if (!isDone) throw error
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

  /** At the handle's close. A session that is lost has lost its locks too. */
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
