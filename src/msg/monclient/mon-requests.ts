// Pending requests to the monitors. Each is resent with the same tid to the current monitor until it is answered or cancelled.
import { EMPTY_BYTES, errno, errorCodeOf, SepiolaError } from '../../base/mod.ts'
import { type Env, withDeadline } from '../../env/mod.ts'
import type { Message, Session } from '../types.ts'
import type { CommandReply } from './api.ts'
import { monitorDeadline } from './deadline.ts'

/** A request that a responsive monitor leaves unanswered for this long is sent to another monitor. */
const REQUEST_STALL_MS = 10_000
/** The delay before resending a request that a monitor cannot handle yet. */
const EAGAIN_RETRY_MS = 200
const NO_REPLY = 'timed out waiting for a reply from the monitors'
/** A monitor may have the command. It can be waiting for a quorum or for another daemon, as a subvolume command waits for the MDS. */
const STILL_RUNNING = "the command may still complete; if the monitors have a quorum, 'sepiola health detail' may show what delays it"

interface MonRequest {
  readonly type: 'MonCommand' | 'MonGetVersion'
  readonly body: object
  readonly data: Uint8Array
  /** When the request was last sent, or undefined if it has never been sent. */
  sentAt: number | undefined
  answered(message: Message): 'done' | 'again'
  fail(error: Error): void
}

export class MonRequests {
  readonly #env: Env
  readonly #clientId: string
  readonly #session: () => Session | undefined
  readonly #timeoutMs: () => number
  readonly #pending = new Map<number, MonRequest>()
  #lastTid = 0
  #closed = false

  /** @param clientId Identifies this process instance in its commands. */
  constructor(env: Env, clientId: string, session: () => Session | undefined, timeoutMs: () => number) {
    this.#env = env
    this.#clientId = clientId
    this.#session = session
    this.#timeoutMs = timeoutMs
  }

  get size(): number {
    return this.#pending.size
  }
  nextTid(): number {
    return ++this.#lastTid
  }

  command(
    args: Readonly<Record<string, unknown>>,
    data: Uint8Array,
    options: { signal?: AbortSignal; timeoutMs?: number },
  ): Promise<CommandReply> {
    const tid = this.nextTid()
    const [oldestTid = tid] = this.#pending.keys()
    const body = { tid, cmd: JSON.stringify(args), session: this.#clientId, oldestTid }
    return this.#submit<CommandReply>(tid, 'MonCommand', body, data, options, (message, resolve) => {
      if (message.type !== 'MonCommandReply') return 'again'
      const { rc, outs } = message.body
      // -EAGAIN without a message means that the monitor has no quorum. With a message, it is the command's own result.
      if (rc === -errno.EAGAIN && outs === '') return 'again'
      resolve({ rc, outs, out: message.data })
      return 'done'
    })
  }

  getVersion(what: string, options: { signal?: AbortSignal; timeoutMs?: number }): Promise<{ version: number; oldest: number }> {
    const tid = this.nextTid()
    return this.#submit<{ version: number; oldest: number }>(
      tid,
      'MonGetVersion',
      { tid, what },
      EMPTY_BYTES,
      options,
      (message, resolve, reject) => {
        if (message.type !== 'MonGetVersionReply' || message.body.rc === -errno.EAGAIN) return 'again'
        const { rc, version, oldest } = message.body
        if (rc === 0) resolve({ version, oldest })
        else if (rc === -errno.EACCES)
          reject(new SepiolaError('EACCES', `access denied: the key may not read the ${what}; it needs a capability such as mon 'allow r'`))
        else reject(new SepiolaError(errorCodeOf(rc), `cannot get the version of ${what} from the monitors`))
        return 'done'
      },
    )
  }

  #submit<T>(
    tid: number,
    type: MonRequest['type'],
    body: object,
    data: Uint8Array,
    options: { signal?: AbortSignal; timeoutMs?: number },
    answered: (message: Message, resolve: (value: T) => void, reject: (error: Error) => void) => 'done' | 'again',
  ): Promise<T> {
    const { signal, timeoutMs = this.#timeoutMs() } = options
    if (this.#closed) return Promise.reject(shutDown())
    if (signal?.aborted) return Promise.reject(signal.reason)
    const reply = new Promise<T>((resolve, reject) => {
      const succeed = (value: T): void => {
        this.#pending.delete(tid)
        resolve(value)
      }
      const fail = (error: Error): void => {
        this.#pending.delete(tid)
        reject(error)
      }
      const request: MonRequest = { type, body, data, sentAt: undefined, fail, answered: (message) => answered(message, succeed, fail) }
      this.#pending.set(tid, request)
      this.#send(request)
    })
    const lateness = (): string =>
      type === 'MonCommand' && this.#pending.get(tid)?.sentAt !== undefined ? `${NO_REPLY}; ${STILL_RUNNING}` : NO_REPLY
    return withDeadline(this.#env.timers, monitorDeadline(timeoutMs, signal, lateness), reply).finally(() => this.#pending.delete(tid))
  }

  #send(request: MonRequest): void {
    const session = this.#session()
    if (!session) return
    request.sentAt = this.#env.clock.monotonic()
    session.send(request.type, request.body, request.data.length > 0 ? [request.data] : [])
  }

  answer(tid: number, message: Message): void {
    const request = this.#pending.get(tid)
    if (!request || request.answered(message) === 'done') return
    this.#env.timers.after(EAGAIN_RETRY_MS, () => {
      if (this.#pending.get(tid) === request) this.#send(request)
    })
  }

  hasStalledRequest(): boolean {
    const now = this.#env.clock.monotonic()
    return [...this.#pending.values()].some(({ sentAt = 0 }) => now - sentAt > REQUEST_STALL_MS)
  }
  /** Resends all pending requests after connecting to a monitor. */
  sendAll(): void {
    for (const request of this.#pending.values()) this.#send(request)
  }
  failAll(error: Error): void {
    for (const request of [...this.#pending.values()]) request.fail(error)
  }
  close(): void {
    this.#closed = true
    this.failAll(shutDown())
    this.#pending.clear()
  }
}

export const shutDown = (): SepiolaError => new SepiolaError('ESHUTDOWN', 'the connection to the monitors has been closed')
