// flock and byte-range locks (fcntl). They are kept in memory, and clients reclaim them after a failover. As on Linux, only a lock
// that is held blocks a request. Waiting requests are retried in order of arrival whenever the held locks change.
import { LockRule, LockType, pb } from '../../../../proto/mod.ts'
import { withoutRange, withRange } from '../../../base/mod.ts'
import { MdsError } from '../metadata/errors.ts'
import type { Inode } from '../metadata/inode.ts'
import type { LockMessage } from '../runtime/ceph-messages.ts'
import type { PartHost } from '../runtime/part-host.ts'
import type { PendingRequest, Session } from './session.ts'

/** The maximum number of held and waiting locks on one inode. A waiting request may exceed it by the one range that it splits off. */
const LOCKS_MAX = 4096
const WHOLE = Number.POSITIVE_INFINITY
/** The number of owners whose waits are followed in the search for a deadlock. */
const DEADLOCK_OWNERS_MAX = 16

/** A bigint only beyond the safe integers. Programs lock such bytes because no file has data there. */
type Offset = number | bigint
const offsetOf = (value: bigint): Offset => (value > Number.MAX_SAFE_INTEGER ? value : Number(value))

export interface Lock {
  readonly client: number
  readonly owner: number | bigint
  readonly pid: number
  readonly rule: number
  readonly type: number
  readonly start: Offset
  /** The end of the range, exclusive. */
  readonly end: Offset
}
interface LockWaiter {
  readonly lock: Lock
  readonly request: PendingRequest
}
interface State {
  held: Lock[]
  waiting: LockWaiter[]
}

const ownerOf = (lock: LockMessage | null | undefined): number | bigint => lock?.wideOwner ?? lock?.owner ?? 0
/** @throws MdsError EINVAL. */
export function lockOf(session: Session, lock: LockMessage | null | undefined): Lock {
  const { rule, type, start, length, pid } = new pb.FileLock(lock ?? {})
  const owner = ownerOf(lock)
  if ((rule !== LockRule.fcntl && rule !== LockRule.flock) || type < LockType.shared || type > LockType.unlock)
    throw new MdsError('EINVAL', 'invalid lock rule or type')
  const range =
    rule === LockRule.flock ? { start: 0, end: WHOLE } : lock?.wideRange ? wideRange(lock.wideRange) : nativeRange(start, length)
  return { client: session.id, owner, pid, rule, type, ...range }
}
const wideRange = ({ start, length }: NonNullable<LockMessage['wideRange']>): Pick<Lock, 'start' | 'end'> => ({
  start: offsetOf(start),
  end: length === 0n ? WHOLE : offsetOf(start + length),
})
/** For native clients, the largest safe integer is the end of every file. @throws MdsError EINVAL. */
function nativeRange(start: number, length: number): Pick<Lock, 'start' | 'end'> {
  const end = length === 0 ? Number.MAX_SAFE_INTEGER : start + length
  if (!Number.isSafeInteger(end) || start >= end) throw new MdsError('EINVAL', 'the range is too large')
  return { start, end: end === Number.MAX_SAFE_INTEGER ? WHOLE : end }
}
function rangeFields({ start, end }: Lock): LockMessage {
  if (typeof start === 'number' && typeof end === 'number') return { start, length: end === WHOLE ? 0 : end - start }
  const wideRange = { start: BigInt(start), length: end === WHOLE ? 0n : BigInt(end) - BigInt(start) }
  return { start: Math.min(Number(start), Number.MAX_SAFE_INTEGER), length: 0, wideRange }
}
const isSameOwner = (a: Lock, b: Lock): boolean => a.client === b.client && a.owner === b.owner && a.rule === b.rule
const overlap = (a: Lock, b: Lock): boolean => a.rule === b.rule && a.start < b.end && b.start < a.end
const conflict = (a: Lock, b: Lock): boolean =>
  overlap(a, b) && !isSameOwner(a, b) && (a.type === LockType.exclusive || b.type === LockType.exclusive)
const toFileLock = (inode: Inode, lock: Lock): LockMessage => ({
  ino: inode.ino,
  rule: lock.rule,
  type: lock.type,
  ...rangeFields(lock),
  owner: typeof lock.owner === 'number' ? lock.owner : 0,
  pid: lock.pid,
  clientId: lock.client,
})

/** Returns the locks that are held after a request is applied. */
function heldAfter(held: readonly Lock[], lock: Lock): Lock[] {
  const own = held.filter((other) => isSameOwner(other, lock))
  const changed = lock.type === LockType.unlock ? withoutRange(own, lock) : withRange(own, lock)
  return [...held.filter((other) => !isSameOwner(other, lock)), ...changed]
}
const isBlocked = ({ held }: State, lock: Lock): boolean => lock.type !== LockType.unlock && held.some((other) => conflict(other, lock))

function forgetUnlessLocked({ id, locked }: Session, inode: Inode, { held, waiting }: State): void {
  if (!held.some(({ client }) => client === id) && !waiting.some(({ lock }) => lock.client === id)) locked.delete(inode)
}

export interface LocksHost extends PartHost {
  readonly purge: { consider(inode: Inode): void }
}

export class Locks {
  readonly #core: LocksHost
  readonly #states = new Map<Inode, State>()

  constructor(core: LocksHost) {
    this.#core = core
  }
  #state(inode: Inode): State {
    let state = this.#states.get(inode)
    if (!state) {
      state = { held: [], waiting: [] }
      this.#states.set(inode, state)
      inode.pins++
    }
    return state
  }
  #tidy(inode: Inode, state: State): void {
    if (state.held.length + state.waiting.length > 0 || this.#states.get(inode) !== state) return
    this.#states.delete(inode)
    inode.pins--
    this.#core.purge.consider(inode)
  }

  *all(): Generator<{ inode: Inode; lock: pb.FileLock.$Properties; isHeld: boolean }> {
    for (const [inode, { held, waiting }] of this.#states) {
      for (const lock of held) yield { inode, lock: toFileLock(inode, lock), isHeld: true }
      for (const { lock } of waiting) yield { inode, lock: toFileLock(inode, lock), isHeld: false }
    }
  }

  /** Returns a conflicting lock, or the given lock with type unlock if there is none. */
  test(inode: Inode, lock: Lock): pb.FileLock.$Properties {
    const blocking = this.#states.get(inode)?.held.find((held) => conflict(held, lock))
    return toFileLock(inode, blocking ?? { ...lock, type: LockType.unlock })
  }

  /** Replies to the request now, or when the lock is granted. @throws MdsError EAGAIN, EDEADLK, ENOMEM. */
  set(request: PendingRequest, inode: Inode, lock: Lock, wait: boolean): void {
    const state = this.#state(inode)
    const mustWait = isBlocked(state, lock)
    if (mustWait && !wait) throw new MdsError('EAGAIN')
    // A native lock belongs to a handle, which several tasks may share, so a cycle among these does not prove a deadlock.
    if (mustWait && request.session.ceph && lock.rule === LockRule.fcntl && this.#closesCycle(state, lock)) throw new MdsError('EDEADLK')
    const held = mustWait ? state.held : heldAfter(state.held, lock)
    // An unlock can add a lock too, by splitting a range.
    const added = mustWait ? 1 : held.length - state.held.length
    if (added > 0 && state.held.length + state.waiting.length + added > LOCKS_MAX) throw new MdsError('ENOMEM')
    if (lock.type !== LockType.unlock) request.session.locked.add(inode)
    if (mustWait) {
      state.waiting.push({ lock, request })
      return
    }
    state.held = held
    // Older clients cancel a wait by unlocking its range.
    if (lock.type === LockType.unlock)
      this.#interrupt(state, (w) => !w.request.msg.lock?.waitId && isSameOwner(w.lock, lock) && overlap(w.lock, lock))
    request.reply({ lock: toFileLock(inode, lock) })
    this.#serve(inode, state)
    if (lock.type === LockType.unlock) forgetUnlessLocked(request.session, inode, state)
  }
  /** Returns whether an owner that blocks this lock waits, directly or through others, for the lock's own owner. */
  #closesCycle(state: State, lock: Lock): boolean {
    const owners: Lock[] = []
    const addBlockers = ({ held }: State, wanted: Lock): void => {
      for (const other of held)
        if (owners.length < DEADLOCK_OWNERS_MAX && conflict(other, wanted) && !owners.some((one) => isSameOwner(one, other)))
          owners.push(other)
    }
    addBlockers(state, lock)
    for (const owner of owners) {
      if (isSameOwner(owner, lock)) return true
      for (const other of this.#states.values())
        for (const waiting of other.waiting) if (isSameOwner(waiting.lock, owner)) addBlockers(other, waiting.lock)
    }
    return false
  }
  /** Cancels a waiting request. The locks that its owner holds do not change. */
  cancel(session: Session, inode: Inode, { owner }: Lock, waitId: number): void {
    const isMeant = ({ msg: { lock } }: PendingRequest): boolean => lock?.wait === true && lock.waitId === waitId && ownerOf(lock) === owner
    const state = this.#states.get(inode)
    if (state) this.#interrupt(state, ({ request }) => request.session === session && isMeant(request))
    // After a failover, the request may still be waiting for its inode to load.
    for (const request of session.requests.values())
      if (request.msg.ino === inode.ino && isMeant(request)) request.fail(new MdsError('EINTR'))
  }
  #interrupt(state: State, isMeant: (waiting: LockWaiter) => boolean): void {
    const meant = state.waiting.filter(isMeant)
    state.waiting = state.waiting.filter((waiting) => !meant.includes(waiting))
    for (const { request } of meant) request.fail(new MdsError('EINTR'))
  }
  /** Restores a lock that a client held before a failover. */
  restore(session: Session, inode: Inode, lock: Lock): void {
    if (lock.type === LockType.unlock) return
    const state = this.#state(inode)
    state.held = heldAfter(state.held, lock)
    session.locked.add(inode)
    this.#serve(inode, state)
  }
  #serve(inode: Inode, state: State): void {
    // A granted request may downgrade its owner's lock, and so unblock a request that was passed over.
    for (let isChanged = true; isChanged; ) {
      isChanged = false
      for (const waiting of [...state.waiting]) {
        if (isBlocked(state, waiting.lock)) continue
        state.waiting.splice(state.waiting.indexOf(waiting), 1)
        state.held = heldAfter(state.held, waiting.lock)
        waiting.request.reply({ lock: toFileLock(inode, waiting.lock) })
        isChanged = true
      }
    }
    this.#tidy(inode, state)
  }

  holdsAny({ id, locked }: Session): boolean {
    return locked.values().some((inode) => this.#states.get(inode)?.held.some(({ client }) => client === id))
  }
  get isAwaited(): boolean {
    for (const { waiting } of this.#states.values()) if (waiting.length > 0) return true
    return false
  }
  /** Yields each waiting request with a client that holds a conflicting lock. */
  *waits(): Iterable<{ request: PendingRequest; inode: Inode; client: number }> {
    for (const [inode, { held, waiting }] of this.#states) {
      for (const { lock, request } of waiting) {
        const blocking = held.find((one) => conflict(one, lock))
        if (blocking) yield { request, inode, client: blocking.client }
      }
    }
  }

  dropSession(session: Session): void {
    for (const inode of session.locked) {
      const state = this.#states.get(inode)
      if (!state) continue
      state.held = state.held.filter(({ client }) => client !== session.id)
      state.waiting = state.waiting.filter(({ lock }) => lock.client !== session.id)
      this.#serve(inode, state)
    }
    session.locked.clear()
  }
  /** Drops the locks of a removed inode. */
  forget(inode: Inode): void {
    const state = this.#states.get(inode)
    if (!state) return
    this.#states.delete(inode)
    inode.pins--
    for (const { request } of state.waiting) request.fail(new MdsError('ENOENT'))
  }
}
