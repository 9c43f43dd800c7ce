// Questions to the monitors. Each is put again, under the same tid, to whichever monitor is in use, until it has an answer or is given up.
import { EMPTY_BYTES, errno, errorCodeOf, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { Message, Session } from '../types.ts'
import type { CommandReply } from './api.ts'

/** A question that a living monitor leaves open for this long is put to another. */
const REQUEST_STALL_MS = 10_000
/** A command that a monitor cannot take now is asked again. */
const EAGAIN_RETRY_MS = 200

interface MonRequest {
  readonly type: 'MonCommand' | 'MonGetVersion'
  readonly body: object
  readonly data: Uint8Array
  sentAt: number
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

  /** @param asker names this life of the client in its commands. */
  constructor(env: Env, asker: string, session: () => Session | undefined, timeoutMs: () => number) {
    this.#env = env
    this.#clientId = asker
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
      // -EAGAIN without a word: the monitor has no quorum. With a sentence it is the command's own answer.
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
        else reject(new SepiolaError(errorCodeOf(rc), `no version of ${what} to be had`))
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
    return new Promise<T>((resolve, reject) => {
      if (this.#closed) throw shutDown()
      options.signal?.throwIfAborted()
      const settle = (): void => {
        release()
        this.#pending.delete(tid)
      }
      const fail = (error: Error): void => {
        settle()
        reject(error)
      }
      const timeoutMs = options.timeoutMs ?? this.#timeoutMs()
      const release = watchDeadline(this.#env, options.signal, timeoutMs, () => 'the monitors did not answer in time', fail)
      const question: MonRequest = {
        type,
        body,
        data,
        sentAt: 0,
        fail,
        answered: (message) =>
          answered(
            message,
            (value) => {
              settle()
              resolve(value)
            },
            fail,
          ),
      }
      this.#pending.set(tid, question)
      this.#send(question)
    })
  }

  #send(question: MonRequest): void {
    const session = this.#session()
    if (!session) return
    question.sentAt = this.#env.clock.monotonic()
    session.send(question.type, question.body, question.data.length > 0 ? [question.data] : [])
  }

  answer(tid: number, message: Message): void {
    const question = this.#pending.get(tid)
    if (!question || question.answered(message) === 'done') return
    this.#env.timers.after(EAGAIN_RETRY_MS, () => {
      if (this.#pending.get(tid) === question) this.#send(question)
    })
  }

  hasStalledRequest(): boolean {
    const now = this.#env.clock.monotonic()
    return [...this.#pending.values()].some(({ sentAt }) => now - sentAt > REQUEST_STALL_MS)
  }
  /** To a monitor that has just been found. */
  sendAll(): void {
    for (const question of this.#pending.values()) this.#send(question)
  }
  failAll(error: Error): void {
    for (const question of [...this.#pending.values()]) question.fail(error)
  }
  close(): void {
    this.#closed = true
    this.failAll(shutDown())
    this.#pending.clear()
  }
}

export const shutDown = (): SepiolaError => new SepiolaError('ESHUTDOWN', 'the link to the monitors is closed')

/** Gives up on the signal or after `timeoutMs` (0: never), whichever is first; the function returned stands both down. */
export function watchDeadline(
  env: Env,
  signal: AbortSignal | undefined,
  timeoutMs: number,
  what: () => string,
  giveUp: (error: Error) => void,
): () => void {
  const timer = timeoutMs > 0 ? env.timers.after(timeoutMs, () => giveUp(new SepiolaError('ETIMEDOUT', what()))) : undefined
  const onAbort = (): void => giveUp(signal?.reason as Error)
  signal?.addEventListener('abort', onAbort, { once: true })
  return () => {
    timer?.cancel()
    signal?.removeEventListener('abort', onAbort)
  }
}
