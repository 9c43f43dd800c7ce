// Events of buckets: what changes is told to the topics that notifications name, and to a program that has the gateway inside it.
//
// An event is durable in the queue of its topic before the client hears that its request is done. A change whose request has failed on the way may have
// none; the client's next attempt has one, even where it finds everything done.

import { SepiolaError } from '../../base/mod.ts'
import type { StoreContext } from '../bucket/context.ts'
import type { Bucket } from '../bucket/layout.ts'
import { EVEN_IF_FULL } from '../common/rados.ts'
import type { UserStore } from '../identity/users.ts'
import { isFor, notificationsOf } from './configuration.ts'
import { type Delivery, EventQueue, type QueuedEvent } from './queue.ts'
import { recipientsOf } from './recipients.ts'
import { type Cause, eventRecord, type KeyChange, type S3Event, testEvent } from './record.ts'
import { queueName, reaches, recipientOf, type Topic, Topics, topicOfArn } from './topics.ts'

/** No topic can have this name. */
const LISTENER = '.listener'
const LOOK_EVERY_MS = 10_000
const ATTRIBUTES_MAX = 32_768

/** Takes an event, or rejects. */
export type Push = (endpoint: string, body: string, options: { readonly verifyTls: boolean; readonly signal: AbortSignal }) => Promise<void>
/** Is called again with an event that it has thrown at. */
export type S3EventListener = (event: S3Event) => void | Promise<void>

const seconds = (text: string | undefined): number | undefined => (Number(text) > 0 ? Number(text) * 1000 : undefined)

export class Events {
  readonly topics: Topics
  readonly #context: StoreContext
  readonly #push: Push
  readonly #users: Pick<UserStore, 'byUid'>
  readonly #queues = new Map<string, EventQueue>()
  #listener: S3EventListener | undefined
  #timer: { cancel(): void } | undefined
  #lastMicros = 0

  constructor(context: StoreContext, push: Push, users: Pick<UserStore, 'byUid'>) {
    this.#users = users
    this.#context = context
    this.#push = push
    this.topics = new Topics(context)
  }

  /** Delivers from now on what is in the queues, whoever has put it there. */
  async start(listener?: S3EventListener): Promise<void> {
    if (listener) {
      await this.#context.pools.events.operate(queueName(LISTENER), (op) => op.create(), EVEN_IF_FULL)
      this.#listener = listener
      this.#queueOf(LISTENER).deliver()
    }
    const look = async (): Promise<void> => {
      for (const { name } of await this.topics.all()) this.#queueOf(name).deliver()
    }
    this.#timer = this.#context.env.timers.every(LOOK_EVERY_MS, () => void look().catch(() => {}))
    look().catch(() => {}) // the next look may find them
  }
  async stop(): Promise<void> {
    this.#timer?.cancel()
    await Promise.all([...this.#queues.values()].map((queue) => queue.stop()))
  }

  /** Whether anybody wants to hear of what happens in a bucket. */
  isHeard(bucket: Bucket): boolean {
    return this.#listener !== undefined || notificationsOf(bucket).length > 0
  }

  /** Durable once resolved, for all who want it. @param name ObjectCreated:Put and the like. */
  async announce(cause: Cause, bucket: Bucket, name: string, change: KeyChange): Promise<void> {
    const at = { nowMs: this.#context.env.clock.now(), sequencer: this.#nextSequencer() }
    const add = (topic: string, configurationId: string, recipient?: string): Promise<void> => {
      const record = eventRecord(cause, bucket, name, change, { ...at, configurationId })
      const event = { group: `${bucket.id}/${change.key}`, queuedMs: at.nowMs, sequencer: at.sequencer, body: JSON.stringify(record) }
      return this.#queueOf(topic).add({ ...event, recipient })
    }
    const wanted = notificationsOf(bucket).filter((one) => isFor(one, name, change.key))
    await Promise.all([
      ...(this.#listener ? [add(LISTENER, '')] : []),
      ...wanted.map(async ({ id, topicArn }) => {
        const topic = await this.topics.find(topicOfArn(topicArn) ?? '')
        if (!topic?.attributes.get('push-endpoint')) return
        if (await this.#mayReceive(topic, bucket)) await add(topic.name, id, recipientOf(topic))
        else this.#context.log.warn({ bucket: bucket.name, topic: topic.name }, 'event dropped: the topic belongs to another user')
      }),
    ])
  }

  /** Earlier releases did not record the topics' owners. Their configurations reach topics of the bucket's owner and of admins. */
  async #mayReceive(topic: Topic, bucket: Bucket): Promise<boolean> {
    const recipients = recipientsOf(bucket)
    if (recipients) return reaches(topic, recipients.get(topic.name) ?? '')
    return topic.owner === bucket.owner || (await this.#users.byUid(topic.owner))?.admin === true
  }

  /** What S3 sends to those who are going to have notifications. */
  async announceTest(cause: Cause, bucket: Bucket, topics: readonly Topic[]): Promise<void> {
    const queuedMs = this.#context.env.clock.now()
    const body = JSON.stringify(testEvent(bucket.name, cause.id, queuedMs))
    const reachable = topics.filter(({ attributes }) => attributes.get('push-endpoint'))
    await Promise.all(
      reachable.map((topic) =>
        this.#queueOf(topic.name).add({
          group: bucket.id,
          queuedMs,
          sequencer: this.#nextSequencer(),
          body,
          recipient: recipientOf(topic),
        }),
      ),
    )
  }

  /** Of two of this gateway the later is the greater, of two gateways as far as their clocks agree. */
  #nextSequencer(): string {
    this.#lastMicros = Math.max(Math.round(this.#context.env.clock.now() * 1000), this.#lastMicros + 1)
    return this.#lastMicros.toString(16).toUpperCase().padStart(16, '0')
  }

  #queueOf(topic: string): EventQueue {
    let queue = this.#queues.get(topic)
    if (!queue) {
      queue = new EventQueue(this.#context, topic, () => (topic === LISTENER ? this.#toListener() : this.#toTopic(topic)))
      this.#queues.set(topic, queue)
    }
    return queue
  }
  async #toListener(): Promise<Delivery | undefined> {
    const listener = this.#listener
    return listener && { send: async ({ body }) => listener(JSON.parse(body) as S3Event) }
  }
  async #toTopic(name: string): Promise<Delivery | undefined> {
    const topic = await this.topics.find(name)
    const endpoint = topic?.attributes.get('push-endpoint')
    if (!topic || !endpoint) return undefined
    const { attributes } = topic
    const verifyTls = attributes.get('verify-ssl') !== 'false'
    const retries = Number(attributes.get('max_retries'))
    return {
      send: async (event, signal) => {
        const { recipient } = event
        if (!recipient || reaches(topic, recipient))
          return this.#push(endpoint, messageOf(event, attributes.get('OpaqueData')), { verifyTls, signal })
        // Either the event was for an earlier owner of the name, and is dropped, or this gateway remembers an earlier owner.
        const current = await this.topics.read(name)
        if (current && reaches(current, recipient)) throw new Error(`the topic '${name}' has a new owner`)
      },
      maxAgeMs: seconds(attributes.get('time_to_live')),
      maxRetries: retries > 0 ? retries : undefined,
      retryMs: seconds(attributes.get('retry_sleep_duration')),
    }
  }
}

function messageOf({ body }: QueuedEvent, opaqueData: string | undefined): string {
  const event = JSON.parse(body) as S3Event | { readonly Event: string }
  if ('Event' in event) return body
  return JSON.stringify({ Records: [opaqueData ? { ...event, opaqueData } : event] })
}

/** What a topic's owner may ask for. @throws SepiolaError EINVAL. */
export function checkAttributes(attributes: ReadonlyMap<string, string>): void {
  const wrong = (name: string, why: string): SepiolaError => new SepiolaError('EINVAL', `Invalid parameter: ${name}: ${why}`)
  const size = [...attributes].reduce((sum, [name, value]) => sum + name.length + value.length, 0)
  if (size > ATTRIBUTES_MAX) throw wrong('Attributes', `a topic's attributes have at most ${ATTRIBUTES_MAX} characters in total`)
  for (const [name, value] of attributes) {
    switch (name) {
      case 'push-endpoint':
        if (value !== '' && !(URL.canParse(value) && /^https?:\/\//i.test(value)))
          throw wrong(name, 'events go to http:// and https:// URLs alone')
        break
      case 'OpaqueData':
      case 'DisplayName':
        break
      case 'persistent':
      case 'verify-ssl':
        if (value !== 'true' && value !== 'false') throw wrong(name, 'true or false is wanted')
        break
      case 'cloudevents':
      case 'use-ssl':
        if (value !== 'false') throw wrong(name, 'not supported')
        break
      case 'time_to_live':
      case 'max_retries':
      case 'retry_sleep_duration':
        if (value !== 'None' && !/^\d{1,9}$/.test(value)) throw wrong(name, 'a whole number is wanted')
        break
      default:
        if (value !== '') throw wrong(name, 'not supported')
    }
  }
}
