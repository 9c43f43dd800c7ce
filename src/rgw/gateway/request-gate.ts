// The request gate between the HTTP server and the gateway. Requests wait here until the cluster responds, and while a snapshot of the
// cluster is being restored. They are refused while the gateway is known to be unable to start.

import { reportedElsewhere } from '../../base/mod.ts'
import type { Timers } from '../../env/mod.ts'
import { unreachable } from '../common/errors.ts'
import type { StallGuard } from '../common/stall-guard.ts'
import type { WireRequest } from '../http/request.ts'
import type { Handler, PendingResponse } from '../http/server/handler.ts'

const isAdminPath = (url: string): boolean => url.startsWith('/admin/') || url.startsWith('/minio/admin/')

/** The time for which a request waits until the gateway has connected to the monitors. */
export const CONNECT_WAIT_MS = 25_000

interface GateOptions {
  readonly before: (() => Promise<void> | undefined) | undefined
  readonly guard: StallGuard
  readonly timers: Timers
  /** Returns why the gateway is not ready, if that is known. */
  cause(): string | undefined
}

function newOutcome(): PromiseWithResolvers<Handler> {
  const outcome = Promise.withResolvers<Handler>()
  outcome.promise.catch(reportedElsewhere) // no request may be waiting
  return outcome
}

export class RequestGate implements Handler {
  /** The number of requests that arrived while the gate was closed. */
  waiting = 0
  readonly #options: GateOptions
  /** Each function resumes a request that has arrived before the gateway has connected. */
  readonly #early = new Set<() => void>()
  #gateway: Handler | undefined
  /** The outcome settles when the gateway that is starting is ready or has failed, or when requests are refused. */
  #starting: { outcome: PromiseWithResolvers<Handler> } | undefined
  #refusal: string | undefined
  #closed: PromiseWithResolvers<void> | undefined

  constructor(options: GateOptions) {
    this.#options = options
  }

  close(): void {
    this.#closed ??= Promise.withResolvers()
  }
  open(gateway: Promise<Handler>): void {
    const starting = { outcome: newOutcome() }
    this.#starting = starting
    this.#gateway = undefined
    gateway.then(
      (ready) => {
        starting.outcome.resolve(ready)
        if (this.#starting !== starting) return
        this.#gateway = ready
        this.#refusal = undefined
      },
      (error) => starting.outcome.reject(error),
    )
    this.#closed?.resolve()
    this.#closed = undefined
    this.waiting = 0
    for (const resume of this.#early) resume()
  }
  /** Answers waiting and new requests with 503 and this cause, until a gateway is ready. It has no effect on a gateway that is ready. */
  refuse(why: string): void {
    if (this.#gateway) return
    this.#refusal = why
    this.#starting?.outcome.reject(unreachable(why))
    for (const resume of this.#early) resume()
  }
  /** Answers the waiting requests with 503 after a failed attempt to start. Later requests wait for the next attempt, which may succeed. */
  refuseWaiting(why: string): void {
    if (this.#refusal !== undefined) this.#refusal = why
    if (!this.#starting) return
    this.#starting.outcome.reject(unreachable(why))
    this.#starting.outcome = newOutcome()
  }
  /** Stops passing requests to the current gateway. */
  detach(why: string): void {
    this.#gateway = undefined
    this.refuse(why)
    this.#starting = undefined
  }

  async handle(wire: WireRequest): Promise<PendingResponse> {
    const before = this.#options.before?.()
    if (before) await before
    if (this.#closed) {
      this.waiting++
      await this.#closed.promise
    }
    return (this.#gateway ?? (await this.#started(wire))).handle(wire)
  }

  #untilConnected(): Promise<void> {
    return new Promise((resolve) => {
      const resume = (): void => {
        timer.cancel()
        this.#early.delete(resume)
        resolve()
      }
      const timer = this.#options.timers.after(CONNECT_WAIT_MS, resume)
      this.#early.add(resume)
    })
  }

  async #started({ url }: WireRequest): Promise<Handler> {
    if (!this.#starting && this.#refusal === undefined) await this.#untilConnected()
    if (this.#refusal !== undefined) throw unreachable(this.#refusal)
    const starting = this.#starting?.outcome.promise
    if (!starting) throw unreachable(this.#options.cause() ?? 'the gateway is still starting')
    return isAdminPath(url) ? this.#options.guard.run(() => starting) : starting
  }
}
