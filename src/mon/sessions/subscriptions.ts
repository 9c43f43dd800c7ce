// Subscriptions to maps, configuration and the log. A subscriber receives every version from its start version, but only while this monitor
// is readable. A slow subscriber receives nothing more until it catches up. A large cluster has thousands of subscribers, so those waiting
// for an update are served first, and the others in slices.

import type { MessageName } from '../../../proto/mod.ts'
import { encodeMessage } from '../../msg/mod.ts'
import type { MonContext, MonService } from '../core/common/service.ts'
import type { Slices } from '../core/common/sliced.ts'
import type { ClientSession } from './client-session.ts'

interface SubscriberRights {
  /** Called once, before the first update. The monitor is then readable, so its keys and capabilities are current. */
  isPermitted?: (() => boolean) | undefined
  readonly maySeeFs?: (fsName: string) => boolean
}
interface Subscription extends SubscriberRights {
  start: number
  readonly onetime: boolean
}

const TOPICS_PER_SESSION_MAX = 16
const UNSENT_BYTES_MAX = 32 << 20
const MESSAGES_PER_PUSH_MAX = 64
/** One slice sends about this many bytes. A message counts as MESSAGE_BYTES more than its size. */
const SLICE_BYTES = 1 << 20
const MESSAGE_BYTES = 2048

export class Subscriptions {
  readonly #services = new Map<string, MonService>()
  readonly #sessions = new Map<ClientSession, Map<string, Subscription>>()
  /** The sessions that have subscribed or reported a failure since their last update. */
  readonly #waiting = new Set<ClientSession>()
  /** A body that a service publishes to many sessions is encoded once. */
  readonly #encoded = new WeakMap<object, ReturnType<typeof encodeMessage>>()

  constructor(services: readonly MonService[]) {
    for (const service of services) for (const topic of service.topics ?? []) this.#services.set(topic, service)
  }

  service(topic: string): MonService | undefined {
    return this.#services.get(topic)
  }

  subscribe(session: ClientSession, topic: string, start: number, onetime: boolean, rights?: SubscriberRights): void {
    if (!this.#services.has(topic)) return
    let topics = this.#sessions.get(session)
    if (!topics) this.#sessions.set(session, (topics = new Map()))
    if (topics.size < TOPICS_PER_SESSION_MAX || topics.has(topic)) topics.set(topic, { start, onetime, ...rights })
    this.#waiting.add(session)
  }
  /** Gives a session priority, because it has reported something that will change a map. */
  markWaiting(session: ClientSession): void {
    if (this.#sessions.has(session)) this.#waiting.add(session)
  }

  topicsOf(session: ClientSession): string[] {
    return [...(this.#sessions.get(session)?.keys() ?? [])]
  }

  drop(session: ClientSession): void {
    this.#sessions.delete(session)
    this.#waiting.delete(session)
  }

  /** Sends updates to all sessions. @param readable Returns undefined while this monitor cannot serve reads, which ends the push. */
  *push(readable: () => MonContext | undefined): Slices {
    let context = readable()
    let bytes = 0
    for (const session of [...this.#waiting, ...this.#sessions.keys()]) {
      if (bytes >= SLICE_BYTES) {
        yield
        context = readable()
        bytes = 0
      }
      if (!context) return
      bytes += this.pushTo(session, context)
    }
  }
  /** Serves at most one slice. `push` serves the rest. */
  pushToWaiting(context: MonContext): void {
    let bytes = 0
    for (const session of [...this.#waiting]) if (bytes < SLICE_BYTES) bytes += this.pushTo(session, context)
  }
  /** @returns the cost of the messages, in bytes. */
  pushTo(session: ClientSession, context: MonContext): number {
    const topics = this.#sessions.get(session) ?? new Map<string, Subscription>()
    let bytes = 0
    for (const [topic, subscription] of topics) bytes += this.#pushTopic(session, topics, topic, subscription, context)
    return bytes
  }

  #send(session: ClientSession, type: MessageName, body: object): void {
    if (!session.sendEncoded) return void session.send(type, body)
    const message = this.#encoded.get(body) ?? encodeMessage(type, body)
    this.#encoded.set(body, message)
    session.sendEncoded(message)
  }

  #pushTopic(
    session: ClientSession,
    topics: Map<string, Subscription>,
    topic: string,
    subscription: Subscription,
    context: MonContext,
  ): number {
    if (subscription.isPermitted?.() === false) {
      topics.delete(topic)
      return 0
    }
    subscription.isPermitted = undefined
    const service = this.#services.get(topic)
    let bytes = 0
    for (let sent = 0; sent < MESSAGES_PER_PUSH_MAX && session.pendingBytes < UNSENT_BYTES_MAX && !session.closed; sent++) {
      if (subscription.start > (service?.versions?.(topic).newest ?? 0) && subscription.start > 0) break
      const next = service?.publish?.(topic, subscription.start, session.peer, context, subscription.maySeeFs)
      if (!next || next.next <= subscription.start) break
      const queued = session.pendingBytes
      this.#send(session, next.type, next.body)
      bytes += MESSAGE_BYTES + Math.max(0, session.pendingBytes - queued)
      this.#waiting.delete(session)
      subscription.start = next.next
      if (subscription.onetime) {
        topics.delete(topic)
        break
      }
    }
    return bytes
  }
}
