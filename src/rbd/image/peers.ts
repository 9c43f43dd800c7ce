// The other openers of an image, librbd's among them: the watch on its header by which we hear them and they see that we live, and what we tell them.
import { errorText, globalIdOf, isDrawnGlobalId, negativeErrno } from '../../base/mod.ts'
import { type IoCtx, type NotifyResult, RadosError, type Watch, type Watcher, type WatchHandlers } from '../../librados/types.ts'
import {
  decodeAnswers,
  decodeNotify,
  encodeAnswer,
  encodeNotify,
  type NotifyFields,
  type NotifyMessage,
  type NotifyOp,
  nonceOf,
  type Opener,
} from '../records/notify.ts'

const NOTIFY_MS = 5000
/** Of a watch's timeout, clocks that run apart and answers that are slow taken off. */
const WATCH_TRUSTED = 0.8
/** As librbd. Together they outlast the watch of an opener that has died. */
const QUIESCE_ATTEMPTS = 10

export interface PeerHandlers {
  /** @returns the answer, where the message concerns us. */
  onMessage(message: NotifyMessage, fromLibrbd: boolean): Promise<number | undefined>
  /** Messages may have been missed. */
  onLost(error: RadosError): void
}

const isLibrbd = ({ client, addr }: Pick<Watcher, 'client' | 'addr'>): boolean => isDrawnGlobalId(globalIdOf(client, nonceOf(addr)))

export class Peers {
  readonly #io: IoCtx
  readonly #oid: string
  readonly #timeoutMs: number
  readonly #handlers: PeerHandlers
  #watch: Watch | undefined
  #watching: Promise<Watch> | undefined
  #requests = 0n

  constructor(io: IoCtx, headerOid: string, timeoutMs: number, handlers: PeerHandlers) {
    this.#io = io
    this.#oid = headerOid
    this.#timeoutMs = timeoutMs
    this.#handlers = handlers
  }

  get self(): Opener {
    return { instance: BigInt(nonceOf(this.#io.client.addr)), handle: BigInt(this.#watch?.cookie ?? 0) }
  }
  #isSelf(addr: string, cookie: number): boolean {
    return nonceOf(addr) === nonceOf(this.#io.client.addr) && cookie === this.#watch?.cookie
  }
  /** Whether the header's OSD has heard of us so lately that nobody can have taken us for dead. */
  get seenAlive(): boolean {
    try {
      return (this.#watch?.check() ?? Number.POSITIVE_INFINITY) < WATCH_TRUSTED * this.#timeoutMs
    } catch {
      return false
    }
  }

  /** Unless we do so already. */
  async watch(): Promise<Watch> {
    if (this.#watch) return this.#watch
    const handlers: WatchHandlers = {
      onNotify: async (payload, notifier) => {
        const message = decodeNotify(payload)
        if ('from' in message && this.#isSelf(notifier.addr, Number(message.from.handle))) return undefined
        const result = await this.#handlers.onMessage(message, isLibrbd(notifier))
        return result === undefined ? undefined : encodeAnswer(result)
      },
      onError: (error) => {
        this.#watch = undefined
        this.#handlers.onLost(error)
      },
    }
    this.#watching ??= this.#io
      .watch(this.#oid, handlers, { timeoutMs: this.#timeoutMs })
      .then((watch) => {
        this.#watch = watch
        return watch
      })
      .finally(() => {
        this.#watching = undefined
      })
    return this.#watching
  }

  async list(): Promise<Watcher[]> {
    return (await this.#io.listWatchers(this.#oid)).filter(({ addr, cookie }) => !this.#isSelf(addr, cookie))
  }

  /** Resolves once all have answered, or have not in time. */
  notify<Op extends NotifyOp>(op: Op, fields: NotifyFields<Op>): Promise<NotifyResult> {
    return this.#io.notify(this.#oid, encodeNotify(op, fields), { timeoutMs: NOTIFY_MS })
  }

  /**
   * Runs while the users of librbd hold still: they may freeze a file system for a snapshot. Our own openers have nothing to write back.
   * @throws RadosError with the code by which one refuses, or ETIMEDOUT; neither with `ignoreErrors`.
   */
  async quiesced<T>(image: string, ignoreErrors: boolean, action: () => Promise<T>): Promise<T> {
    if (!(await this.list()).some(isLibrbd)) return action()
    const id = { from: this.self, number: ++this.#requests }
    try {
      let result = negativeErrno('ETIMEDOUT')
      for (let attempt = 0; attempt < QUIESCE_ATTEMPTS; attempt++) {
        const { acks, timeouts } = await this.notify('quiesce', { id })
        if (timeouts.some(isLibrbd)) continue
        result = decodeAnswers(acks).find((answer) => answer < 0 && answer !== negativeErrno('EOPNOTSUPP')) ?? 0
        break
      }
      if (result < 0 && !ignoreErrors) throw RadosError.of(result, `a user of image ${image} could not be quiesced: ${errorText(result)}`)
      return await action()
    } finally {
      // Who does not hear it goes on after a while by itself.
      await this.notify('unquiesce', { id }).catch(() => {})
    }
  }

  /** Until the next `watch`. */
  async unwatch(): Promise<void> {
    await this.close()
    this.#watch = undefined
  }
  async close(): Promise<void> {
    await this.#watch?.close().catch(() => {})
  }
}
