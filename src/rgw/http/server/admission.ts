// Admits requests within the HTTP server's limits (limits.ts), so that no sender can lock the others out.
//
// Anybody may use the places below a limit. Beyond it lies a reserve, which is open only to senders that hold few places. A single sender thus
// has the whole limit, and however many of its requests stall, the others still get their share.
//
// A sender is a user. Until a request is authenticated, and if it is anonymous, the sender is its address. Addresses are easier to come by than
// users, so they get only half of the reserve.
import { S3Error } from '../../common/errors.ts'
import type { MemoryAccount } from '../../common/memory-account.ts'
import type { Tally, Threads } from '../../common/threads/mod.ts'
import type { HttpLimits } from './limits.ts'

/** The size of the reserve, and the places with which a sender is shut out of it, as parts of a limit. */
const RESERVE = 1 / 4
const SHARE = 1 / 64
/** The requests of one sender leave a part of the connections to the other senders at its address, which may be a proxy's. */
const CONNECTIONS_PER_SENDER = 3 / 4

/** Whether one more place may be taken. @param total the places that are taken. @param own returns those of the sender. */
export function hasPlace(limit: number, total: number, own: () => number, isUser: boolean): boolean {
  return total < limit || (total < limit + Math.floor((isUser ? RESERVE : RESERVE / 2) * limit) && own() < SHARE * limit)
}

/** The requests of all threads of a gateway, in all and by sender. */
export class Admissions {
  readonly limits: HttpLimits
  readonly requests: Tally
  /** The requests that are receiving a body, and the requests that wait for their client to read. */
  readonly bodies: Tally
  readonly downloads: Tally

  constructor(limits: HttpLimits, threads: Threads) {
    this.limits = limits
    this.requests = threads.tally('requests')
    this.bodies = threads.tally('bodies')
    this.downloads = threads.tally('downloads')
  }

  /** The requests that do not wait for their clients. */
  atWork(sender?: string): number {
    return this.requests.get(sender) - this.bodies.get(sender) - this.downloads.get(sender)
  }
}

const tooMany = (what: string): S3Error =>
  new S3Error('SlowDown', `The gateway has too many ${what} in progress. Send fewer requests at a time, and try again.`)

/** The places of one request. */
export class Admission {
  readonly #all: Admissions
  readonly #memory: MemoryAccount
  readonly #hasBody: boolean
  /** Undefined until the request is counted for a sender. */
  #sender: string | undefined
  #isUser = false
  #isReceiving = false

  constructor(all: Admissions, memory: MemoryAccount, hasBody: boolean) {
    this.#all = all
    this.#memory = memory
    this.#hasBody = hasBody
  }

  /** Counts the request until `end`, even if it is refused. @throws S3Error SlowDown if no sender could be admitted. */
  begin(): void {
    const all = this.#all
    all.requests.add(1)
    if (!hasPlace(all.limits.maxRequests, all.atWork() - 1, () => 0, true)) throw tooMany('requests')
  }

  /** Counts the request for its sender. @param uid undefined for an anonymous request. @throws S3Error SlowDown. */
  identify(uid: string | undefined, address: string | undefined): void {
    const all = this.#all
    const { maxRequests, maxConnections } = all.limits
    this.#countForSender(-1)
    const sender = uid === undefined ? `address ${address}` : `user ${uid}`
    this.#sender = sender
    this.#isUser = uid !== undefined
    this.#memory.sender = sender
    if (this.#countForSender(1) >= CONNECTIONS_PER_SENDER * maxConnections) throw tooMany('requests of this sender')
    if (!hasPlace(maxRequests, all.atWork() - 1, () => all.atWork(sender) - 1, this.#isUser)) throw tooMany('requests')
    if (this.#hasBody) this.#checkBody()
  }

  /** @returns the sender's number of requests before the change. */
  #countForSender(change: number): number {
    if (this.#sender === undefined) return 0
    if (this.#isReceiving) this.#all.bodies.add(change, this.#sender)
    return this.#all.requests.add(change, this.#sender)
  }

  #checkBody(): void {
    const { bodies, limits } = this.#all
    const counted = Number(this.#isReceiving)
    if (!hasPlace(limits.maxBodies, bodies.get() - counted, () => bodies.get(this.#sender) - counted, this.#isUser))
      throw tooMany('uploads')
  }

  /** Counts the request as waiting for its body. Some bodies precede the authentication. @throws S3Error SlowDown. */
  beginBody(address: string | undefined): void {
    if (this.#sender === undefined) this.identify(undefined, address)
    else this.#checkBody()
    this.#isReceiving = true
    this.#count(this.#all.bodies, 1)
  }
  endBody(): void {
    if (this.#isReceiving) this.#count(this.#all.bodies, -1)
    this.#isReceiving = false
  }

  /** Call this before a streamed response. @throws S3Error SlowDown. */
  beginDownload(address: string | undefined): void {
    const { downloads, limits } = this.#all
    if (this.#sender === undefined) this.identify(undefined, address)
    if (!hasPlace(limits.maxSlowDownloads, downloads.get(), () => downloads.get(this.#sender), this.#isUser)) throw tooMany('downloads')
  }
  /** Counts the request as waiting for its client to read, or ends that. */
  countDownload(change: 1 | -1): void {
    this.#count(this.#all.downloads, change)
  }

  #count(tally: Tally, change: number): void {
    tally.add(change)
    if (this.#sender !== undefined) tally.add(change, this.#sender)
  }

  end(): void {
    this.endBody()
    this.#count(this.#all.requests, -1)
  }
}
