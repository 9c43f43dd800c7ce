// The request gate between the HTTP server and the gateway. Requests wait here until the cluster responds, and while a snapshot of the
// cluster is being restored.
import { S3Error } from '../common/errors.ts'
import type { WireRequest } from '../request/request.ts'
import type { Handler, PendingResponse } from './gateway.ts'

export class RequestGate implements Handler {
  /** The number of requests that arrived while the gate was closed. */
  waiting = 0
  readonly #before: (() => Promise<void> | undefined) | undefined
  #gateway: Promise<Handler> | undefined
  #closed: PromiseWithResolvers<void> | undefined

  constructor(before: (() => Promise<void> | undefined) | undefined) {
    this.#before = before
  }

  close(): void {
    this.#closed ??= Promise.withResolvers()
  }
  open(gateway: Promise<Handler>): void {
    this.#gateway = gateway
    this.#closed?.resolve()
    this.#closed = undefined
    this.waiting = 0
  }

  async handle(wire: WireRequest): Promise<PendingResponse> {
    const before = this.#before?.()
    if (before) await before
    if (this.#closed) {
      this.waiting++
      await this.#closed.promise
    }
    const gateway = await this.#gateway
    if (!gateway) throw new S3Error('ServiceUnavailable', 'The gateway is still starting. Try again shortly.')
    return gateway.handle(wire)
  }
}
