// The requests of one of Ceph's clients, from their arrival until their safe replies, and the cursors of its listings.
import { type ErrorCode, negativeErrno } from '../../../base/mod.ts'
import { CLIENT_REPLY, type LosslessCephSession, RequestCode } from '../../../ceph/mod.ts'
import type { CephReply, RequestMessage } from '../../core/runtime/ceph-messages.ts'
import type { SessionForm } from './conversions.ts'
import { encodeBareReply, encodeReply } from './replies.ts'
import { coreRequest, type WireRequest } from './requests.ts'

/** The number of listings whose cursors are remembered. Other listings continue by name, which is exact unless the directory was split. */
const CURSORS_MAX = 1024

interface Cursor {
  readonly frag: number
  readonly after: string
}

export class RequestTable {
  readonly #wire: Pick<LosslessCephSession, 'send'>
  /** The unanswered requests by tid. `listing` identifies the directory of a listing. */
  readonly #waiting = new Map<number, { readonly op: number; readonly listing: string }>()
  /** The requests that were answered before their events were durable, oldest first. */
  readonly #unsafe = new Map<number, { readonly op: number; readonly event: number }>()
  /** The cursors by listing and last name. The client knows only that name, which suffices only in the order of hashes. */
  readonly #cursors = new Map<string, Cursor>()

  constructor(wire: Pick<LosslessCephSession, 'send'>) {
    this.#wire = wire
  }

  /** Registers a request and returns the core's form of it, or refuses it and returns undefined. @throws BadEncoding. */
  admit(tid: number, request: WireRequest, data: Uint8Array): RequestMessage | undefined {
    const { head, path, path2 } = request
    if (this.#waiting.has(tid)) return undefined
    const msg = coreRequest(tid, request, data)
    if (typeof msg === 'string') {
      this.refuse(tid, head.op, msg)
      return undefined
    }
    const isListing = head.op === RequestCode.readdir || head.op === RequestCode.readdirSnapDiff
    const listing = isListing ? `${path.ino} ${msg.ceph?.otherSnapid} ${path.text}/` : ''
    this.#waiting.set(tid, { op: head.op, listing })
    const cursor = isListing ? this.#cursors.get(listing + path2.text) : undefined
    return cursor ? Object.assign(msg, cursor, { ceph: { ...msg.ceph, resumesByName: false } }) : msg
  }
  refuse(tid: number, op: number, code: ErrorCode): void {
    this.#wire.send(CLIENT_REPLY, tid, encodeBareReply(op, negativeErrno(code)))
  }

  answer(reply: CephReply, form: SessionForm): void {
    const tid = reply.tid ?? 0
    const [event, safe] = [reply.event ?? 0, reply.safe ?? 0]
    const request = this.#waiting.get(tid)
    if (!request) return
    this.#waiting.delete(tid)
    this.confirm(safe)
    if (event > safe) this.#unsafe.set(tid, { op: request.op, event })
    if (request.listing !== '' && !reply.dirEnd && !reply.isHashOrder) this.#remember(request.listing, reply)
    this.#wire.send(CLIENT_REPLY, tid, encodeReply(request.op, reply, event <= safe, form))
  }
  /** Sends the safe replies for the events up to `durable`. */
  confirm(durable: number): void {
    for (const [tid, { op, event }] of this.#unsafe) {
      if (event > durable) return
      this.#unsafe.delete(tid)
      this.#wire.send(CLIENT_REPLY, tid, encodeBareReply(op))
    }
  }
  #remember(listing: string, reply: CephReply): void {
    const last = reply.listing?.at(-1)
    if (!last) return
    this.#cursors.delete(listing + last.name)
    this.#cursors.set(listing + last.name, { frag: reply.nextFrag ?? 0, after: reply.nextAfter ?? '' })
    if (this.#cursors.size > CURSORS_MAX) this.#cursors.delete(this.#cursors.keys().next().value as string)
  }
}
