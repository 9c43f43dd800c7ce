// Sends to other OSDs. A primary hears which of its writes are durable here in one message for all that one sync has made so. Each write is
// named in it, with the epoch of its PG, so that a reply means what it would mean alone, whatever has become of intervals and sessions meanwhile.
import type { MessageBody, MessageName, pb } from '../../../../proto/mod.ts'
import type { Chunks } from '../../../base/mod.ts'
import type { Env } from '../../../env/mod.ts'
import type { EncodedMessage, Message, Session } from '../../../msg/types.ts'
import { addressed } from '../../core/mod.ts'
import { localMessage } from './local-message.ts'

type Reply = pb.RepOpReply.$Properties

interface OutboxHost {
  readonly env: Env
  readonly whoami: number
  readonly disk: { readonly left: number | undefined }
}

export class Outbox {
  readonly #host: OutboxHost
  readonly #sessionTo: (osd: number) => Session | undefined
  readonly #deliver: (message: Message) => void
  /** By OSD. Replaced, never cleared: src/base/collections/churn-map.ts says why. */
  #replies = new Map<number, Reply[]>()

  /** @param deliver takes what one shard of a PG sends to another that this OSD has too. */
  constructor(host: OutboxHost, sessionTo: (osd: number) => Session | undefined, deliver: (message: Message) => void) {
    this.#host = host
    this.#sessionTo = sessionTo
    this.#deliver = deliver
  }

  /** To a member of the PG that `about` is about, or to an OSD. */
  send<N extends MessageName>(member: number, type: N, about: MessageBody<N> | object, data?: Chunks): void {
    const { osd, body } = addressed(member, about)
    this.#send(osd, type, body, data)
  }
  #send<N extends MessageName>(osd: number, type: N, body: object, data?: Chunks): void {
    if (osd === this.#host.whoami) {
      const message = localMessage(type, body, data)
      this.#host.env.timers.soon(() => this.#deliver(message))
    } else this.#sessionTo(osd)?.send(type, body, data)
  }
  /** The same to several other OSDs. */
  sendAll(osds: readonly number[], message: EncodedMessage): void {
    for (const osd of osds) this.#sessionTo(osd)?.sendEncoded(message)
  }

  /** @param withOthers the primary reads replies that come with another. */
  reply(member: number, about: Reply, withOthers: boolean): void {
    const { osd, body } = addressed(member, about)
    const due = this.#replies.get(osd)
    if (!withOthers) this.#sendReplies(osd, [body])
    else if (due) due.push(body)
    else {
      // The store has told of all of them before the first is heard.
      if (this.#replies.size === 0) void Promise.resolve().then(this.#flush)
      this.#replies.set(osd, [body])
    }
  }
  readonly #flush = (): void => {
    for (const [osd, replies] of this.#replies) this.#sendReplies(osd, replies)
    this.#replies = new Map()
  }
  #sendReplies(osd: number, replies: Reply[]): void {
    const { epoch, pg, version } = replies.shift() as Reply
    this.#send(osd, 'RepOpReply', { epoch, pg, version, roomBytes: this.#host.disk.left, more: replies })
  }
}
