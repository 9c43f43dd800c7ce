// The sender of messages to other OSDs. The replies for all writes that one sync made durable are batched into one message per primary.
// Each reply names its write and its PG's epoch, so it means the same as a separate message even if intervals or sessions change in
// between.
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
  readonly disk: { readonly offered: number | undefined }
}

export class Outbox {
  readonly #host: OutboxHost
  readonly #sessionTo: (osd: number) => Session | undefined
  readonly #deliver: (message: Message) => void
  /** The pending replies by OSD. The map is replaced rather than cleared, for the reason given in src/base/collections/churn-map.ts. */
  #replies = new Map<number, Reply[]>()

  /** @param deliver receives messages between two shards of a PG on this OSD. */
  constructor(host: OutboxHost, sessionTo: (osd: number) => Session | undefined, deliver: (message: Message) => void) {
    this.#host = host
    this.#sessionTo = sessionTo
    this.#deliver = deliver
  }

  /** Sends to a member of the PG in `about`, or to an OSD if the message has no PG. */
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
  /** Sends the same message to several other OSDs. */
  sendAll(osds: readonly number[], message: EncodedMessage): void {
    for (const osd of osds) this.#sessionTo(osd)?.sendEncoded(message)
  }

  /** @param withOthers whether the primary supports batched replies. */
  reply(member: number, about: Reply, withOthers: boolean): void {
    const { osd, body } = addressed(member, about)
    const due = this.#replies.get(osd)
    if (!withOthers) this.#sendReplies(osd, [body])
    else if (due) due.push(body)
    else {
      // The store resolves all commits of one sync before the first callback runs, so one microtask collects them all.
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
    this.#send(osd, 'RepOpReply', { epoch, pg, version, roomBytes: this.#host.disk.offered, more: replies })
  }
}
