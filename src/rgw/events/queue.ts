// Events that have yet to be delivered, one queue for each topic: an object whose omap has each event by its time, and the lease of the gateway
// that delivers them.
//
// An event stays until its receiver has taken it, so each arrives at least once. One gateway at a time delivers, and of each key one event after the
// other, so they arrive in order; other keys do not wait for one whose event is refused.

import { pb } from '../../../proto/mod.ts'
import { forEachLimit } from '../../base/mod.ts'
import { newTag, type StoreContext } from '../bucket/context.ts'
import { decodeRecord, encodeRecord } from '../bucket/layout.ts'
import { isCode } from '../common/errors.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import { queueName } from './topics.ts'

const LEASE = 'lease'
const PAGE = 200
const AT_A_TIME = 16
const RETRY_MIN_MS = 100
const RETRY_MAX_MS = 10_000

export interface QueuedEvent {
  /** Events are delivered in its order. */
  readonly sequencer: string
  /** Events of one group arrive in order. */
  readonly group: string
  readonly queuedMs: number
  /** JSON. */
  readonly body: string
  /** Who owned the topic when the event was queued (topics.ts). Empty or undefined: not recorded. */
  readonly recipient?: string | undefined
}

/** How a topic wants its events. */
export interface Delivery {
  /** Rejects when the receiver has not taken it. */
  send(event: QueuedEvent, signal: AbortSignal): Promise<void>
  /** An event of this age is given up; undefined: none. */
  readonly maxAgeMs?: number | undefined
  readonly maxRetries?: number | undefined
  readonly retryMs?: number | undefined
}

interface StoredEvent {
  readonly name: string
  readonly event: QueuedEvent
}

export class EventQueue {
  readonly #context: StoreContext
  readonly #oid: string
  readonly #deliveryOf: () => Promise<Delivery | undefined>
  /** This gateway, to others. */
  readonly #self: string
  readonly #stopping = new AbortController()
  #running: Promise<void> | undefined
  #wanted = false
  #held = ''
  #leaseUntil = 0
  #renewing: Promise<boolean> | undefined
  readonly #refusals = new Map<string, number>()

  /** @param deliveryOf undefined: nobody takes events any more. */
  constructor(context: StoreContext, topic: string, deliveryOf: () => Promise<Delivery | undefined>) {
    this.#context = context
    this.#oid = queueName(topic)
    this.#deliveryOf = deliveryOf
    this.#self = newTag(context)
  }

  /** Durable once resolved. Nothing happens when the topic is gone. */
  async add(event: QueuedEvent): Promise<void> {
    const name = `e${event.sequencer}_${newTag(this.#context)}`
    const record = encodeRecord(pb.RgwEvent, event)
    try {
      await this.#context.pools.events.operate(this.#oid, (op) => op.assertExists().omapSet([[name, record]]), EVEN_IF_FULL)
    } catch (error) {
      if (!isCode(error, 'ENOENT')) throw error
    }
    this.deliver()
  }

  /** Sees to it that what is there is delivered, by whichever gateway. */
  deliver(): void {
    this.#wanted = true
    this.#running ??= this.#run().finally(() => {
      this.#running = undefined
      if (this.#wanted && !this.#stopping.signal.aborted) this.deliver()
    })
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#running
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping
    let retryMs = RETRY_MIN_MS
    while (this.#wanted && !signal.aborted) {
      this.#wanted = false
      try {
        const round = await this.#round()
        if (round === 'empty') continue
        this.#wanted = true
        if (round === 'more') retryMs = RETRY_MIN_MS
        else {
          await this.#pause(round.retryMs ?? retryMs)
          retryMs = Math.min(retryMs * 2, RETRY_MAX_MS)
        }
      } catch (error) {
        if (isCode(error, 'ENOENT')) break // the topic is gone
        this.#context.log.warn({ queue: this.#oid, err: String(error) }, 'events wait')
        this.#wanted = true
        await this.#pause(retryMs)
        retryMs = Math.min(retryMs * 2, RETRY_MAX_MS)
      }
    }
    await this.#release().catch(() => {}) // it runs out by itself
  }
  #pause(ms: number): Promise<void> {
    const { signal } = this.#stopping
    return new Promise((resolve) => {
      const done = (): void => {
        timer.cancel()
        signal.removeEventListener('abort', done)
        resolve()
      }
      const timer = this.#context.env.timers.after(ms, done)
      signal.addEventListener('abort', done, { once: true })
      if (signal.aborted) done()
    })
  }

  /** 'more': there may be more, at once; otherwise somebody else delivers, or a receiver has refused. */
  async #round(): Promise<'empty' | 'more' | { readonly retryMs: number | undefined }> {
    const { events } = this.#context.pools
    const read = async () => (await events.omapGet(this.#oid, { prefix: 'e', max: PAGE })).entries
    const isHolder = this.#lasts
    let entries = await read()
    if (entries.length === 0) return 'empty'
    const delivery = await this.#deliveryOf()
    if (!delivery) return 'empty'
    if (!(await this.#hold())) return { retryMs: this.#context.limits.eventLeaseMs / 10 }
    // Whoever held the lease before may have delivered some of them.
    if (!isHolder) entries = await read()
    const groups = new Map<string, StoredEvent[]>()
    for (const [name, value] of entries) {
      const event = decodeRecord(pb.RgwEvent, value, 'an event')
      const group = groups.get(event.group)
      if (group) group.push({ name, event })
      else groups.set(event.group, [{ name, event }])
    }
    const done: string[] = []
    let refused = false
    await forEachLimit(groups.values(), AT_A_TIME, async (group) => {
      for (const held of group) {
        if (!(await this.#take(held, delivery))) {
          refused = true
          return
        }
        done.push(held.name)
      }
    })
    if (done.length > 0) await events.operate(this.#oid, (op) => op.assertExists().omapRmKeys(done))
    return refused ? { retryMs: delivery.retryMs } : 'more'
  }

  /** @returns whether the event is done with. */
  async #take({ name, event }: StoredEvent, delivery: Delivery): Promise<boolean> {
    const { signal } = this.#stopping
    const { env, log } = this.#context
    if (signal.aborted || !(await this.#hold())) return false
    const isOld = delivery.maxAgeMs !== undefined && env.clock.now() - event.queuedMs > delivery.maxAgeMs
    try {
      if (!isOld) await delivery.send(event, signal)
      this.#refusals.delete(name)
      return true
    } catch (error) {
      if (signal.aborted) return false
      const refusals = (this.#refusals.get(name) ?? 0) + 1
      this.#refusals.set(name, refusals)
      const isOver = delivery.maxRetries !== undefined && refusals > delivery.maxRetries
      if (refusals === 1 || isOver)
        log.warn({ queue: this.#oid, err: String(error) }, isOver ? 'an event is given up' : 'an event waits for its receiver')
      if (isOver) this.#refusals.delete(name)
      return isOver
    }
  }

  /** The lease outlasts what a receiver may take for an event. */
  get #lasts(): boolean {
    return this.#context.env.clock.monotonic() < this.#leaseUntil - (this.#context.limits.eventLeaseMs * 2) / 3
  }
  /** Makes this the gateway that delivers, for a while from now on. @returns false when another is. */
  async #hold(): Promise<boolean> {
    if (this.#lasts) return true
    this.#renewing ??= this.#lease().finally(() => {
      this.#renewing = undefined
    })
    return this.#renewing
  }
  async #lease(): Promise<boolean> {
    const { env, pools, limits } = this.#context
    const begun = env.clock.monotonic()
    const there = (await pools.events.omapGetByKeys(this.#oid, [LEASE])).get(LEASE) ?? new Uint8Array(0)
    const [until = '0', holder = ''] = new TextDecoder().decode(there).split(' ')
    if (holder !== this.#self && Number(until) > env.clock.now()) return false
    const lease = `${env.clock.now() + limits.eventLeaseMs} ${this.#self}`
    try {
      await pools.events.operate(
        this.#oid,
        (op) =>
          op
            .assertExists()
            .omapCmp(LEASE, 'eq', there)
            .omapSet([[LEASE, lease]]),
        EVEN_IF_FULL,
      )
    } catch (error) {
      if (isCode(error, 'ECANCELED')) return false
      throw error
    }
    this.#held = lease
    this.#leaseUntil = begun + limits.eventLeaseMs
    return true
  }
  async #release(): Promise<void> {
    if (this.#held === '') return
    const lease = this.#held
    this.#held = ''
    this.#leaseUntil = 0
    await this.#context.pools.events.operate(this.#oid, (op) => op.assertExists().omapCmp(LEASE, 'eq', lease).omapRmKeys([LEASE]))
  }
}
