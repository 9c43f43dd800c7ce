// The request gate between the HTTP server and the gateway. Requests wait here until the cluster responds, and while a snapshot of the
// cluster is being restored. They are refused while the gateway is known to be unable to start.

import { reportedElsewhere } from '../../base/mod.ts'
import { S3Error, unreachable } from '../common/errors.ts'
import type { StallGuard } from '../common/stall-guard.ts'
import type { WireRequest } from '../http/request.ts'
import type { Handler, PendingResponse } from '../http/server/handler.ts'

const isAdminPath = (url: string): boolean => url.startsWith('/admin/') || url.startsWith('/minio/admin/')

export class RequestGate implements Handler {
  /** The number of requests that arrived while the gate was closed. */
  waiting = 0
  readonly #before: (() => Promise<void> | undefined) | undefined
  readonly #guard: StallGuard
  #gateway: Handler | undefined
  /** Settles when the gateway that is starting is ready or has failed, or when requests are refused. */
  #starting: PromiseWithResolvers<Handler> | undefined
  #refusal: string | undefined
  #closed: PromiseWithResolvers<void> | undefined

  constructor(before: (() => Promise<void> | undefined) | undefined, guard: StallGuard) {
    this.#before = before
    this.#guard = guard
  }

  close(): void {
    this.#closed ??= Promise.withResolvers()
  }
  open(gateway: Promise<Handler>): void {
    const starting = Promise.withResolvers<Handler>()
    starting.promise.catch(reportedElsewhere) // no request may be waiting
    this.#starting = starting
    this.#gateway = undefined
    gateway.then((ready) => {
      starting.resolve(ready)
      if (this.#starting !== starting) return
      this.#gateway = ready
      this.#refusal = undefined
    }, starting.reject)
    this.#closed?.resolve()
    this.#closed = undefined
    this.waiting = 0
  }
  /** Answers waiting and new requests with 503 and this cause, until a gateway is ready. It has no effect on a gateway that is ready. */
  refuse(why: string): void {
    if (this.#gateway) return
    this.#refusal = why
    this.#starting?.reject(unreachable(why))
  }
  /** Stops passing requests to the current gateway. */
  detach(why: string): void {
    this.#gateway = undefined
    this.refuse(why)
    this.#starting = undefined
  }

  async handle(wire: WireRequest): Promise<PendingResponse> {
    const before = this.#before?.()
    if (before) await before
    if (this.#closed) {
      this.waiting++
      await this.#closed.promise
    }
    return (this.#gateway ?? (await this.#started(wire))).handle(wire)
  }

  #started({ url }: WireRequest): Promise<Handler> {
    if (this.#refusal !== undefined) throw unreachable(this.#refusal)
    const starting = this.#starting?.promise
    if (!starting) throw new S3Error('ServiceUnavailable', 'The gateway is still starting. Try again shortly.')
    return isAdminPath(url) ? this.#guard.run(() => starting) : starting
  }
}
