// The exclusive lock of an image: who holds it may change the image. It is taken with the first change, handed over when another asks for it,
// and taken from an owner that is dead (it watches the header no more) after that one has been shut out of the OSDs.

import { negativeErrno } from '../../base/mod.ts'
import { absent, isCode } from '../../librados/mod.ts'
import { type IoCtx, type Locker, RadosError } from '../../librados/types.ts'
import { LOCK_NAME, LOCK_TAG } from '../records/names.ts'
import { decodeAnswers, nonceOf } from '../records/notify.ts'
import type { Peers } from './peers.ts'

/** How long another owner may keep it although it was asked. */
const ACQUIRE_MS_MAX = 120_000
const REQUEST_RETRY_MS = 1000
/** librbd reaches for the lock only after it has acknowledged the release. We leave it so long, or it would never win against a busy writer. */
const YIELD_MS = 1000

export interface LockHost {
  readonly io: IoCtx
  readonly imageName: string
  readonly headerOid: string
  readonly peers: Peers
  /** Before anything is changed under the lock. */
  onAcquired(): Promise<void>
  /** Nothing is changed any more; the lock is still held. */
  onReleasing(): Promise<void>
}

export class ExclusiveLock {
  readonly #host: LockHost
  #heldCookie: number | undefined
  #tenure: AbortController | undefined
  #users = 0
  /** Another waits for it. */
  #wanted = false
  #wantedByLibrbd = false
  /** Until then, or until another has it, we do not take it back. */
  #yieldUntil = Number.NEGATIVE_INFINITY
  /** Ends the pause between two attempts. */
  #wake: (() => void) | undefined
  #transition: Promise<void> | undefined
  #unused: (() => void) | undefined
  /** Set while we wait for another to let go. */
  #tryNow: (() => Promise<void>) | undefined

  constructor(host: LockHost) {
    this.#host = host
  }
  /** While we own it; aborts when we give it up. */
  get tenure(): AbortSignal | undefined {
    return this.#tenure?.signal
  }
  get wanted(): boolean {
    return this.#wanted
  }

  /** Runs while we own the lock. */
  async use<T>(action: () => Promise<T>): Promise<T> {
    for (;;) {
      if (this.#transition) await this.#transition
      else if (this.#heldCookie === undefined) {
        // Whoever took it uses it once, whoever else waits: so two that want it take turns.
        await this.#change(async () => {
          await this.#acquire()
          this.#users++
        })
        break
      } else if (this.#wanted) await this.#change(() => this.#release())
      else {
        this.#users++
        break
      }
    }
    try {
      return await action()
    } finally {
      if (--this.#users === 0) {
        this.#unused?.()
        if (this.#wanted && !this.#transition) this.#change(() => this.#release()).catch(() => {})
      }
    }
  }

  /** Another asked for it. */
  request(byLibrbd: boolean): void {
    if (this.#heldCookie === undefined && !this.#transition) return
    this.#wanted = true
    this.#wantedByLibrbd ||= byLibrbd
    if (this.#users === 0 && !this.#transition) this.#change(() => this.#release()).catch(() => {})
  }
  /** Whoever waits here asks the new owner at once. If we thought it ours, the news is old, or it was broken without shutting us out. */
  async acquiredByAnother(): Promise<void> {
    this.#yieldUntil = Number.NEGATIVE_INFINITY
    this.#wake?.()
    if (this.#tenure && !(await this.#isHeldBy({ addr: this.#host.io.client.addr, cookie: `auto ${this.#heldCookie}` })))
      this.request(false)
  }
  async #isHeldBy(owner: Pick<Locker, 'addr' | 'cookie'>): Promise<boolean> {
    const { lockers } = await this.#host.io.lockInfo(this.#host.headerOid, LOCK_NAME)
    return lockers.some(({ addr, cookie }) => nonceOf(addr) === nonceOf(owner.addr) && cookie === owner.cookie)
  }
  /** Another let go of it: whoever waits here tries at once. */
  async released(): Promise<void> {
    await this.#tryNow?.()
  }
  /** Gives it back; nothing is using it any more once this resolves. */
  async release(): Promise<void> {
    while (this.#transition) await this.#transition.catch(() => {})
    if (this.#heldCookie !== undefined) await this.#change(() => this.#release())
  }
  #change(action: () => Promise<void>): Promise<void> {
    const done = action().finally(() => {
      this.#transition = undefined
    })
    this.#transition = done
    return done
  }

  async #release(): Promise<void> {
    if (this.#users > 0) {
      await new Promise<void>((resolve) => {
        this.#unused = resolve
      })
      this.#unused = undefined
    }
    const { io, headerOid, peers } = this.#host
    this.#tenure?.abort()
    this.#tenure = undefined
    await this.#host.onReleasing()
    const cookie = this.#heldCookie
    this.#heldCookie = undefined
    this.#wanted = false
    if (this.#wantedByLibrbd) this.#yieldUntil = io.client.env.clock.monotonic() + YIELD_MS
    // It may have been broken, or the image is gone.
    await absent(io.unlock(headerOid, LOCK_NAME, `auto ${cookie}`))
    await peers.notify('releasedLock', { from: peers.self }).catch(() => {})
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#host.io.client.env.timers.after(ms, () => this.#wake?.())
      this.#wake = () => {
        this.#wake = undefined
        timer.cancel()
        resolve()
      }
    })
  }

  async #acquire(): Promise<void> {
    const { io, headerOid, peers } = this.#host
    const { clock } = io.client.env
    const yieldMs = this.#yieldUntil - clock.monotonic()
    if (yieldMs > 0) await this.#pause(yieldMs)
    this.#wanted = false
    this.#wantedByLibrbd = false
    const { cookie } = await peers.watch()
    const since = clock.monotonic()
    const deadline = since + ACQUIRE_MS_MAX
    let told = ''
    while (!(await this.#tryLock(cookie))) {
      const owner = await this.#owner()
      if (!owner) continue
      if (clock.monotonic() - since >= REQUEST_RETRY_MS && told !== owner) {
        told = owner
        io.client.tellWait?.(`the exclusive lock of image ${this.#host.imageName}, which ${owner} holds`)
      }
      if (clock.monotonic() > deadline) {
        throw new RadosError('ETIMEDOUT', `image ${this.#host.imageName}: ${owner} holds the exclusive lock and does not hand it over`)
      }
      const locked = await this.#waitForOwner(owner, cookie)
      if (locked) break
    }
    this.#heldCookie = cookie
    try {
      await this.#host.onAcquired()
    } catch (error) {
      this.#heldCookie = undefined
      await io.unlock(headerOid, LOCK_NAME, `auto ${cookie}`).catch(() => {})
      throw error
    }
    this.#tenure = new AbortController()
    peers.notify('acquiredLock', { from: peers.self }).catch(() => {})
  }

  async #tryLock(cookie: number): Promise<boolean> {
    const description = this.#host.io.client.env.processes?.self ?? ''
    try {
      await this.#host.io.lockExclusive(this.#host.headerOid, LOCK_NAME, { cookie: `auto ${cookie}`, tag: LOCK_TAG, description })
      return true
    } catch (error) {
      if (isCode(error, 'EEXIST')) return true
      if (isCode(error, 'EBUSY')) return false
      throw error
    }
  }

  /** The living owner, if there is one; a dead one is shut out and its lock broken. @throws RadosError EBUSY: locked by hand. */
  async #owner(): Promise<string | undefined> {
    const { io, headerOid, imageName } = this.#host
    const { tag, lockers } = await io.lockInfo(headerOid, LOCK_NAME)
    const owner = lockers[0]
    if (!owner) return undefined
    const handle = /^auto (\d+)$/.exec(owner.cookie)?.[1]
    if (tag !== LOCK_TAG || handle === undefined) {
      throw new RadosError('EBUSY', `image ${imageName} is locked by ${owner.client} (lock '${owner.cookie}')`)
    }
    const nonce = nonceOf(owner.addr)
    const watchers = await io.listWatchers(headerOid)
    // Its watch lasts a while longer than its process, where the OSD is on another machine.
    const hasEnded = io.client.env.processes?.isGone(owner.description) ?? false
    const watches = watchers.some(({ addr, cookie }) => nonceOf(addr) === nonce && cookie === Number(handle))
    if (watches && !hasEnded) return `${owner.client} at ${owner.addr}`
    // Between our two looks it may have let go and closed the image, and lives on with others.
    if (!(await this.#isHeldBy(owner))) return undefined
    // A handle of this very client that went away without a word: shutting ourselves out would be the end of us.
    if (nonce !== nonceOf(io.client.addr)) await io.client.blocklistAdd(owner.addr)
    await absent(io.breakLock(headerOid, LOCK_NAME, owner))
    return undefined
  }

  /**
   * Asks the owner and waits until it has let go or some time has passed.
   * @returns whether we have the lock now. @throws RadosError EROFS: the owner keeps it on purpose (rbd_lock_acquire).
   */
  async #waitForOwner(owner: string, cookie: number): Promise<boolean> {
    const { peers, imageName } = this.#host
    const paused = this.#pause(REQUEST_RETRY_MS)
    let locked = Promise.resolve(false)
    this.#tryNow = async () => {
      // An error shows again at the next attempt.
      locked = locked.then((done) => done || this.#tryLock(cookie)).catch(() => false)
      if (await locked) this.#wake?.()
    }
    const asked = peers.notify('requestLock', { from: peers.self }).then(({ acks }) => {
      if (!decodeAnswers(acks).includes(negativeErrno('EROFS'))) return paused
      throw new RadosError('EROFS', `image ${imageName}: ${owner} holds the exclusive lock and refuses to hand it over`)
    })
    try {
      await Promise.race([paused, asked]).finally(() => {
        this.#tryNow = undefined
        this.#wake?.()
      })
    } catch (error) {
      if (!(await locked)) throw error
    }
    return locked
  }
}
