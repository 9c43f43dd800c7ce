// The watch and notify state on a PG's primary (after Ceph's Watch and Notify). The object info lists the watchers. This file holds the
// transient state: each watcher's session, the time of its last contact, and the notifies that are waiting for acknowledgements. A new
// interval discards this state. Watchers then reconnect to the new primary, and clients resend their notifies. The OSD removes a watcher
// from the object info, with a write of its own, if the watcher times out, is blocklisted or has exited.
// The timeouts of an object's watchers start only when the object is first accessed in the interval.
import { pb } from '../../../proto/mod.ts'
import { errno, type Logger } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import { isSameRequest, keyOf, type ObjectContext, type ObjectInfo, type ObjectKey, type WatchRecord } from '../core/mod.ts'
import { addrOf } from '../ops/caller.ts'
import type { OpResultData } from '../ops/result.ts'
import { NO_WATCHERS, type WatchEffect, watchKey } from '../ops/watch.ts'

/** The parts of a PG that watches use. */
export interface WatchHost {
  readonly env: Env
  readonly log: Logger
  readonly map: OSDMap
  readonly pool: number
  /** The first epoch of the current interval. */
  readonly intervalSince: number
  answer(op: ClientOp, rval: number, info: ObjectInfo | undefined, results: readonly OpResultData[]): void
  /** Drops an operation without a reply, because another attempt of the same request replaces it. */
  abandon(op: ClientOp): void
  /**
   * Queues a write that changes an object's watcher list. If `change` returns undefined, nothing is written. Rejects if the write cannot be
   * submitted.
   */
  changeWatchers(oid: ObjectKey, change: (watchers: readonly WatchRecord[]) => readonly WatchRecord[] | undefined): Promise<void>
}

interface Watch {
  readonly key: string
  readonly record: WatchRecord
  session: ClientOp['session'] | undefined
  /** The monotonic time of the last contact. */
  heardMs: number
  timer: TimerHandle | undefined
  expiring: boolean
  /** Whether the watcher's process has exited. */
  ended: boolean
}
interface Notify {
  readonly id: number
  op: ClientOp
  readonly payload: Uint8Array
  readonly step: number
  readonly info: ObjectInfo | undefined
  readonly results: readonly OpResultData[]
  readonly waiting: Map<string, WatchRecord>
  readonly acks: pb.NotifyAck.$Properties[]
  readonly timeouts: pb.NotifyAck.$Properties[]
  timer: TimerHandle | undefined
}
interface WatchedObject {
  readonly oid: ObjectKey
  readonly watches: Map<string, Watch>
  readonly notifies: Map<number, Notify>
}

const NOTIFIES_MAX = 1024
const NOTIFIES_PER_INTERVAL = 2 ** 21
const RETRY_MS = 1000

const answerOf = ({ client, nonce, cookie, addr }: WatchRecord, payload?: Uint8Array): pb.NotifyAck.$Properties => ({
  client,
  nonce,
  cookie,
  addr,
  payload: payload ?? null,
})

export class PgWatches {
  readonly #host: WatchHost
  readonly #objects = new Map<string, WatchedObject>()
  #notifies = 0
  #lastNotify = 0

  constructor(host: WatchHost) {
    this.#host = host
  }

  get #now(): number {
    return this.#host.env.clock.monotonic()
  }

  /** Discards all state, at a new interval or at shutdown. */
  reset(): void {
    for (const { watches, notifies } of this.#objects.values()) {
      for (const watch of watches.values()) watch.timer?.cancel()
      for (const notify of notifies.values()) notify.timer?.cancel()
    }
    this.#objects.clear()
    this.#notifies = 0
  }

  /** Expires the watchers that the new map blocklists. */
  onMap(): void {
    if (this.#objects.size === 0 || this.#host.map.blocklist.size === 0) return
    for (const object of this.#objects.values()) {
      for (const watch of object.watches.values()) if (this.#isFenced(watch.record)) this.#expire(object, watch)
    }
  }
  /** Expires the watches of a session whose client process has exited. */
  watcherEnded(session: ClientOp['session']): void {
    for (const object of [...this.#objects.values()]) {
      for (const watch of [...object.watches.values()]) {
        if (watch.session !== session) continue
        watch.ended = true
        this.#expire(object, watch)
      }
    }
  }
  #isFenced({ addr }: WatchRecord): boolean {
    return this.#host.map.isBlocklisted(addr)
  }

  /**
   * Executes the watch effects of a successful operation. `context` is the object's new state. Returns true if this class takes over the
   * reply, which it sends when the notify completes.
   */
  carryOut(op: ClientOp, context: ObjectContext, effects: readonly WatchEffect[], results: readonly OpResultData[]): boolean {
    const records = (context.exists ? context.info?.watchers : undefined) ?? NO_WATCHERS
    if (this.#objects.size === 0 && records.length === 0 && effects.length === 0) return false
    const object = this.#sync(op.oid, records, !effects.some(({ kind }) => kind === 'gone'))
    let held = false
    for (const effect of effects) {
      if (effect.kind === 'connect') this.#connect(object, effect.key, op.session)
      else if (effect.kind === 'ack') this.#acked(object, effect)
      else if (effect.kind === 'notify') held = this.#notify(object, op, context, effect, results)
    }
    this.#dropIdle(object)
    return held
  }

  #sync(oid: ObjectKey, records: readonly WatchRecord[], exists: boolean): WatchedObject {
    const key = keyOf(oid)
    let object = this.#objects.get(key)
    if (!object) {
      object = { oid, watches: new Map(), notifies: new Map() }
      this.#objects.set(key, object)
    }
    const keys = new Set(records.map(watchKey))
    for (const watch of [...object.watches.values()]) {
      if (!keys.has(watch.key)) this.#drop(object, watch, exists ? undefined : 'ENOENT')
    }
    for (const record of records) {
      const name = watchKey(record)
      if (object.watches.has(name)) continue
      const watch: Watch = { key: name, record, session: undefined, heardMs: this.#now, timer: undefined, expiring: false, ended: false }
      object.watches.set(name, watch)
      if (this.#isFenced(record)) this.#expire(object, watch)
      else this.#await(object, watch)
    }
    return object
  }
  #dropIdle({ oid, watches, notifies }: WatchedObject): void {
    if (watches.size === 0 && notifies.size === 0) this.#objects.delete(keyOf(oid))
  }

  // --- watches ---
  #connect(object: WatchedObject, key: string, session: ClientOp['session']): void {
    const watch = object.watches.get(key)
    if (!watch) return
    watch.heardMs = this.#now
    if (watch.session === session) return
    watch.session = session
    for (const notify of object.notifies.values()) if (notify.waiting.has(key)) this.#sendNotify(object, notify, watch)
  }
  /** Sets a timer for the watch's timeout. */
  #await(object: WatchedObject, watch: Watch): void {
    const { timeoutMs } = watch.record
    watch.timer = this.#host.env.timers.after(Math.max(watch.heardMs + timeoutMs - this.#now, 1), () => {
      if (this.#isLate(watch)) this.#expire(object, watch)
      else this.#await(object, watch)
    })
  }
  #isLate(watch: Watch): boolean {
    return this.#now - watch.heardMs >= watch.record.timeoutMs
  }
  #expire(object: WatchedObject, watch: Watch): void {
    if (watch.expiring) return
    watch.expiring = true
    watch.timer?.cancel()
    const change = (watchers: readonly WatchRecord[]): readonly WatchRecord[] | undefined => {
      if (object.watches.get(watch.key) !== watch) return undefined
      if (!watch.ended && !this.#isFenced(watch.record) && !this.#isLate(watch)) {
        // The watcher made contact while the write was queued.
        watch.expiring = false
        this.#await(object, watch)
        return undefined
      }
      this.#host.log.info({ object: object.oid.name, watcher: watch.record.addr }, 'removing an expired watcher')
      this.#drop(object, watch, 'ENOTCONN')
      this.#dropIdle(object)
      return watchers.filter((record) => watchKey(record) !== watch.key)
    }
    this.#host.changeWatchers(object.oid, change).catch((error) => {
      this.#host.log.error({ object: object.oid.name, error: String(error) }, 'cannot remove an expired watcher')
      watch.expiring = false
      if (object.watches.get(watch.key) === watch) watch.timer = this.#host.env.timers.after(RETRY_MS, () => this.#expire(object, watch))
    })
  }
  /** Drops a watch. If `why` is set, the client did not unwatch and is sent a disconnect with this error. */
  #drop(object: WatchedObject, watch: Watch, why: 'ENOENT' | 'ENOTCONN' | undefined): void {
    object.watches.delete(watch.key)
    watch.timer?.cancel()
    if (why && watch.session && !watch.session.closed) {
      const { oid } = object
      const { cookie } = watch.record
      watch.session.send('WatchNotify', { oid, pool: this.#host.pool, cookie, disconnected: true, result: -errno[why] })
    }
    for (const notify of [...object.notifies.values()]) {
      if (!notify.waiting.delete(watch.key)) continue
      // For Ceph clients, a removed watcher does not count as a timeout, which would fail their notify.
      if (why === 'ENOTCONN' && !notify.op.dialect) notify.timeouts.push(answerOf(watch.record))
      this.#maybeComplete(object, notify)
    }
  }

  // --- notifies ---
  #notify(
    object: WatchedObject,
    op: ClientOp,
    context: ObjectContext,
    { step, timeoutMs, payload }: WatchEffect & { kind: 'notify' },
    results: readonly OpResultData[],
  ): boolean {
    for (const running of object.notifies.values()) {
      if (!isSameRequest(op.reqid, running.op.reqid)) continue
      // Reads finish in any order, and the client accepts only the reply to its latest attempt.
      if (op.attempt < running.op.attempt) {
        this.#host.abandon(op)
        return true
      }
      this.#host.abandon(running.op)
      running.op = op
      op.dialect?.notifying(running.id, step, context.info?.userVersion ?? 0, results)
      op.done()
      return true
    }
    if (this.#notifies >= NOTIFIES_MAX) {
      this.#host.answer(op, -errno.EBUSY, undefined, [])
      return true
    }
    const waiting = new Map([...object.watches.values()].map(({ key, record }) => [key, record]))
    const notify: Notify = {
      id: this.#host.intervalSince * NOTIFIES_PER_INTERVAL + (++this.#lastNotify % NOTIFIES_PER_INTERVAL),
      op,
      payload,
      step,
      info: context.info,
      results,
      waiting,
      acks: [],
      timeouts: [],
      timer: undefined,
    }
    this.#notifies++
    object.notifies.set(notify.id, notify)
    op.dialect?.notifying(notify.id, step, context.info?.userVersion ?? 0, results)
    if (waiting.size > 0) {
      op.done() // release the throttle, so that the client's other messages are admitted while the notify waits
      notify.timer = this.#host.env.timers.after(timeoutMs, () => {
        notify.timeouts.push(...[...waiting.values()].map((record) => answerOf(record)))
        waiting.clear()
        this.#maybeComplete(object, notify)
        this.#dropIdle(object)
      })
      for (const watch of object.watches.values()) this.#sendNotify(object, notify, watch)
    }
    this.#maybeComplete(object, notify)
    return true
  }
  #sendNotify({ oid }: WatchedObject, { id, op, payload }: Notify, { session, record }: Watch): void {
    if (!session || session.closed) return
    const notifier = { notifier: op.caller.client, notifierAddr: addrOf(op.caller) }
    const data = payload.length === 0 ? [] : [payload]
    session.send('WatchNotify', { oid, pool: this.#host.pool, cookie: record.cookie, notifyId: id, disconnected: false, ...notifier }, data)
  }
  #acked(object: WatchedObject, { key, notifyId, payload }: WatchEffect & { kind: 'ack' }): void {
    const watch = object.watches.get(key)
    if (watch) watch.heardMs = this.#now
    const notify = object.notifies.get(notifyId)
    const record = notify?.waiting.get(key)
    if (!notify || !record) return
    notify.waiting.delete(key)
    notify.acks.push(answerOf(record, payload))
    this.#maybeComplete(object, notify)
  }
  #maybeComplete(object: WatchedObject, notify: Notify): void {
    if (notify.waiting.size > 0 || !object.notifies.delete(notify.id)) return
    notify.timer?.cancel()
    this.#notifies--
    const bytes = pb.NotifyResult.encode({ acks: notify.acks, timeouts: notify.timeouts })
    const result = { result: { rval: 0, dataLen: bytes.length }, data: bytes.length === 0 ? [] : [bytes] }
    const results = notify.results.map((one, i) => (i === notify.step ? result : one))
    this.#host.answer(notify.op, 0, notify.info, results)
  }
}
