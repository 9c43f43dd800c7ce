// Subscriptions to maps, configuration and the log. A subscriber receives every version from its start version, but only while this monitor
// is readable. A slow subscriber receives nothing more until it catches up. A large cluster has thousands of subscribers, so those waiting
// for an update are served first.

import type { MonContext, MonService } from '../core/common/service.ts'
import type { ClientSession } from './client-session.ts'

interface Subscription {
  start: number
  readonly onetime: boolean
  readonly maySeeFs: ((fsName: string) => boolean) | undefined
}

const TOPICS_PER_SESSION_MAX = 16
const UNSENT_BYTES_MAX = 32 << 20
const MESSAGES_PER_PUSH_MAX = 64

export class Subscriptions {
  readonly #services = new Map<string, MonService>()
  readonly #sessions = new Map<ClientSession, Map<string, Subscription>>()
  /** The sessions that have subscribed or reported a failure since their last update. */
  readonly #waiting = new Set<ClientSession>()

  constructor(services: readonly MonService[]) {
    for (const service of services) for (const topic of service.topics ?? []) this.#services.set(topic, service)
  }

  service(topic: string): MonService | undefined {
    return this.#services.get(topic)
  }

  subscribe(session: ClientSession, topic: string, start: number, onetime: boolean, maySeeFs?: (fsName: string) => boolean): void {
    if (!this.#services.has(topic)) return
    let topics = this.#sessions.get(session)
    if (!topics) this.#sessions.set(session, (topics = new Map()))
    if (topics.size < TOPICS_PER_SESSION_MAX || topics.has(topic)) topics.set(topic, { start, onetime, maySeeFs })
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

  push(context: MonContext): void {
    for (const session of this.#sessions.keys()) this.pushTo(session, context)
  }
  pushToWaiting(context: MonContext): void {
    for (const session of [...this.#waiting]) this.pushTo(session, context)
  }
  pushTo(session: ClientSession, context: MonContext): void {
    const topics = this.#sessions.get(session) ?? new Map<string, Subscription>()
    for (const [topic, subscription] of topics) this.#pushTopic(session, topics, topic, subscription, context)
  }

  #pushTopic(
    session: ClientSession,
    topics: Map<string, Subscription>,
    topic: string,
    subscription: Subscription,
    context: MonContext,
  ): void {
    const service = this.#services.get(topic)
    for (let sent = 0; sent < MESSAGES_PER_PUSH_MAX && session.pendingBytes < UNSENT_BYTES_MAX && !session.closed; sent++) {
      if (subscription.start > (service?.versions?.(topic).newest ?? 0) && subscription.start > 0) return
      const next = service?.publish?.(topic, subscription.start, session.peer, context, subscription.maySeeFs)
      if (!next || next.next <= subscription.start) return
      session.send(next.type, next.body)
      this.#waiting.delete(session)
      subscription.start = next.next
      if (subscription.onetime) {
        topics.delete(topic)
        return
      }
    }
  }
}
