// The other clients that have an image open, including librbd. The watch on the header receives their notifications and shows them that
// this client is alive.
import { errorText, isInterruption, logFailure, logUnless, negativeErrno } from '../../base/mod.ts'
import { type IoCtx, type NotifyResult, RadosError, type Watch, type Watcher, type WatchHandlers } from '../../librados/types.ts'
import {
  decodeAnswers,
  decodeNotify,
  encodeAnswer,
  encodeNotify,
  type NotifyFields,
  type NotifyMessage,
  type NotifyOp,
  type Opener,
} from '../records/notify.ts'
import { type ClientInstance, isSameInstance, mayBeLibrbd, ownInstance, ownNumber } from './identity.ts'

const NOTIFY_MS = 5000
/** The fraction of the watch timeout for which the watch is trusted. The rest allows for clock drift and slow replies. */
const WATCH_TRUSTED = 0.8
/** The same as in librbd. Together, the attempts outlast the watch of a dead client. */
const QUIESCE_ATTEMPTS = 10

export interface PeerHandlers {
  /** Handles a notification. @returns the result code, or undefined if the message does not concern this client. */
  onMessage(message: NotifyMessage, fromLibrbd: boolean): Promise<number | undefined>
  /** The watch was lost, so notifications may have been missed. */
  onLost(error: RadosError): void
}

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
    return { instance: BigInt(ownNumber(this.#io.client)), handle: BigInt(this.#watch?.cookie ?? 0) }
  }
  #isSelf(instance: ClientInstance, cookie: number): boolean {
    const { client } = this.#io
    return isSameInstance(client, instance, ownInstance(client)) && cookie === this.#watch?.cookie
  }
  readonly #isLibrbd = (instance: ClientInstance): boolean => mayBeLibrbd(this.#io.client, instance)
  /** Whether the header's OSD confirmed the watch so recently that no other client can consider this client dead. */
  get seenAlive(): boolean {
    try {
      return (this.#watch?.check() ?? Number.POSITIVE_INFINITY) < WATCH_TRUSTED * this.#timeoutMs
    } catch (error) {
      logUnless(error, this.#io.client.env.log, 'cannot check the watch of an image', 'RadosError')
      return false
    }
  }

  /** Starts watching the header, unless a watch exists. */
  async watch(): Promise<Watch> {
    if (this.#watch) return this.#watch
    const handlers: WatchHandlers = {
      onNotify: async (payload, notifier) => {
        const message = decodeNotify(payload)
        if ('from' in message && this.#isSelf(notifier, Number(message.from.handle))) return undefined
        const result = await this.#handlers.onMessage(message, this.#isLibrbd(notifier))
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
    return (await this.#io.listWatchers(this.#oid)).filter((watcher) => !this.#isSelf(watcher, watcher.cookie))
  }

  /** Sends a notification. Resolves once all watchers have replied or timed out. */
  notify<Op extends NotifyOp>(op: Op, fields: NotifyFields<Op>): Promise<NotifyResult> {
    return this.#io.notify(this.#oid, encodeNotify(op, fields), { timeoutMs: NOTIFY_MS })
  }

  /**
   * Runs an action while librbd clients are quiesced, which lets them freeze a file system for a snapshot. Sepiola's own clients have no
   * cache to flush.
   * @throws RadosError with the code of a client that refuses, or ETIMEDOUT, unless `ignoreErrors` is set.
   */
  async quiesced<T>(image: string, ignoreErrors: boolean, action: () => Promise<T>): Promise<T> {
    if (!(await this.list()).some(this.#isLibrbd)) return action()
    const id = { from: this.self, number: ++this.#requests }
    try {
      let result = negativeErrno('ETIMEDOUT')
      for (let attempt = 0; attempt < QUIESCE_ATTEMPTS; attempt++) {
        const { acks, timeouts } = await this.notify('quiesce', { id })
        if (timeouts.some(this.#isLibrbd)) continue
        result = decodeAnswers(acks).find((answer) => answer < 0 && answer !== negativeErrno('EOPNOTSUPP')) ?? 0
        break
      }
      if (result < 0 && !ignoreErrors) throw RadosError.of(result, `cannot quiesce a client of image ${image}: ${errorText(result)}`)
      return await action()
    } finally {
      // A client that misses this message resumes automatically after a timeout.
      await this.notify('unquiesce', { id }).catch(
        logFailure(this.#io.client.env.log, `cannot resume the clients of image ${image}`, isInterruption, 'ENOENT'),
      )
    }
  }

  /** Stops watching until the next call of `watch`. */
  async unwatch(): Promise<void> {
    await this.close()
    this.#watch = undefined
  }
  async close(): Promise<void> {
    await this.#watch?.close().catch(logFailure(this.#io.client.env.log, 'cannot remove the watch of an image', isInterruption, 'ENOENT'))
  }
}
