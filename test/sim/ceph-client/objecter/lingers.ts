// Watches and notifies. Ceph's Objecter registers them again, with a new tid, in each interval and on each connection.
import { errno } from '../../../../src/base/mod.ts'
import { RadosError } from '../../../../src/librados/mod.ts'
import { In, NOTHING, out } from '../wire/encoding.ts'
import { Event, OpFlag, type Request, type WatchEvent } from '../wire/osd-messages.ts'
import type { Linger, Objecter, Op } from './objecter.ts'
import { Target } from './target.ts'

const WatchOp = { end: 0, begin: 3, reconnect: 5, ping: 7 } as const

export interface WatchHandlers {
  /** Returns the payload of the acknowledgement. */
  onNotify(payload: Uint8Array): Promise<Uint8Array>
  onError(): void
}

export class CephWatch implements Linger {
  readonly request: Request
  readonly target = new Target()
  readonly cookie: number
  readonly #objecter: Objecter
  readonly #handlers: WatchHandlers
  readonly #seconds: number
  readonly #begun = Promise.withResolvers<this>()
  #registered = false
  #registration: Op | undefined
  #generation = 0
  #confirmedAtMs: number
  #error = 0

  constructor(objecter: Objecter, request: Request, handlers: WatchHandlers, seconds: number) {
    this.#objecter = objecter
    this.request = request
    this.#handlers = handlers
    this.#seconds = seconds
    this.#confirmedAtMs = this.#nowMs
    this.cookie = objecter.addLinger(this)
  }
  begin(): Promise<this> {
    this.send()
    return this.#begun.promise
  }
  /** Returns the milliseconds since the watch was last confirmed. @throws RadosError if the watch is lost. */
  check(): number {
    if (this.#error) throw RadosError.of(this.#error, 'the watch is lost')
    return this.#nowMs - this.#confirmedAtMs
  }
  async close(): Promise<void> {
    this.#objecter.removeLinger(this.cookie)
    await new Promise((resolve) => this.#objecter.submit(this.#asking(WatchOp.end), resolve))
  }

  send(): void {
    if (this.#registration) this.#objecter.forget(this.#registration)
    if (this.#registered) this.#generation++
    const request = this.#asking(this.#registered ? WatchOp.reconnect : WatchOp.begin)
    this.#registration = this.#objecter.submit(request, ({ result }) => (result < 0 ? this.fail(result) : this.#onRegistered()), false)
  }
  ping(): void {
    if (!this.#registered || this.#error) return
    const [generation, sentAtMs] = [this.#generation, this.#nowMs]
    this.#objecter.ping(this.#asking(WatchOp.ping), ({ result }) => {
      if (generation !== this.#generation) return
      if (result < 0) this.fail(result)
      else this.#confirmedAtMs = sentAtMs
    })
  }
  onEvent({ kind, notifyId, payload }: WatchEvent): void {
    if (kind === Event.disconnect) this.fail(-errno.ENOTCONN)
    if (kind !== Event.notify) return
    void this.#handlers.onNotify(payload).then((answer) => {
      const input = out().u64(notifyId).u64(this.cookie).bytes(answer).done
      this.#objecter.submit({ ...this.request, flags: OpFlag.read, steps: [{ code: 0x1207, input }] }, () => {})
    })
  }
  fail(result: number): void {
    if (!this.#registered) {
      this.#objecter.removeLinger(this.cookie)
      this.#begun.reject(RadosError.of(result, `watching ${this.request.oid}`))
    } else if (!this.#error) this.#handlers.onError()
    this.#error = result
  }

  get #nowMs(): number {
    return this.#objecter.context.env.clock.monotonic()
  }
  #onRegistered(): void {
    this.#registered = true
    this.#begun.resolve(this)
  }
  /** Only the first registration carries the timeout. */
  #asking(op: number): Request {
    const seconds = op === WatchOp.begin ? this.#seconds : 0
    return {
      ...this.request,
      steps: [{ code: 0x220f, args: out().u64(this.cookie).u64(0).u8(op).u32(this.#generation).u32(seconds).done }],
    }
  }
}

export interface Watcher {
  readonly globalId: number
  readonly cookie: number
}

/** Waits for both the reply and the completion event, as librados does. @returns the watchers that timed out. */
export async function notify(objecter: Objecter, request: Request, payload: Uint8Array, seconds: number): Promise<Watcher[]> {
  const [accepted, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<Buffer>()]
  let registration: Op | undefined
  let id = 0n
  const linger: Linger = {
    request,
    target: new Target(),
    send() {
      if (registration) objecter.forget(registration)
      id = 0n
      const steps = [{ code: 0x1206, args: out().u64(cookie).done, input: out().u32(1).u32(seconds).bytes(payload).done }]
      const onReply: Op['done'] = ({ result, outputs: [output = NOTHING] }) => {
        if (result < 0) this.fail(result)
        else id = new In(output).big()
        accepted.resolve()
      }
      registration = objecter.submit({ ...request, steps }, onReply, false)
    },
    onEvent({ kind, notifyId, result, answers }) {
      if (kind !== Event.complete || (id !== 0n && id !== notifyId)) return
      if (result === 0 || result === -errno.ETIMEDOUT) ended.resolve(answers)
      else this.fail(result)
    },
    fail: (result) => ended.reject(RadosError.of(result, `notifying ${request.oid}`)),
  }
  const cookie = objecter.addLinger(linger)
  linger.send()
  const [bytes] = await Promise.all([ended.promise, accepted.promise]).finally(() => objecter.removeLinger(cookie))
  const answers = new In(bytes)
  answers.list(() => answers.skip(16).bytes())
  return answers.list(() => ({ globalId: answers.s64(), cookie: answers.s64() }))
}
