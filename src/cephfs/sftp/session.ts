// An SFTP session over any ordered byte stream. The number and total size of requests in flight are limited, and the session stops reading
// at the limit. Malformed input ends only this session.
// Requests on one handle may complete in any order, but their responses are sent in request order. OpenSSH's scp and sftp treat an
// out-of-order acknowledgement as a hole and truncate the uploaded file there.
import type { Logger } from '../../base/mod.ts'
import type { Files } from './files.ts'
import { closeHandle, Handles } from './handles.ts'
import { accessesOf, type Context, perform } from './operations.ts'
import { RequestScheduler } from './order.ts'
import { statusOf } from './text.ts'
import { DATA_BYTES_MAX, MalformedError, PacketReader, parseInit, parseRequest, type Request, statusPacket, versionPacket } from './wire.ts'

export interface SessionOptions {
  readonly files: Files
  readonly now: () => number
  readonly log: Logger
  readonly readOnly?: boolean
  readonly umask?: number
  readonly handlesMax?: number
  readonly requestsMax?: number
  readonly inFlightBytesMax?: number
}
export interface SessionPeer {
  /** Sends a response and calls `taken` once it has been written. A client that does not read therefore blocks only its own requests. */
  send(packet: Uint8Array, taken: () => void): void
  /** The session can accept input again. */
  onReady(): void
  /** The client violated the protocol. No further responses are sent. */
  onMalformed(error: MalformedError): void
}

const HANDLES_MAX = 256
const REQUESTS_MAX = 128
const IN_FLIGHT_BYTES_MAX = 32 << 20

export class SftpSession {
  private readonly peer: SessionPeer
  private readonly context: Context
  private readonly log: Logger
  private readonly requestsMax: number
  private readonly bytesMax: number
  private readonly reader = new PacketReader()
  private readonly order = new RequestScheduler()
  private queue: Request[] = []
  /** The pending responses for each handle, in request order. */
  private readonly owed = new Map<number, PendingResponse[]>()
  private begun = false
  private over = false
  private paused = false
  private requests = 0
  private bytes = 0
  private onIdle: (() => void) | undefined

  constructor(options: SessionOptions, peer: SessionPeer) {
    this.peer = peer
    this.log = options.log
    this.requestsMax = options.requestsMax ?? REQUESTS_MAX
    this.bytesMax = options.inFlightBytesMax ?? IN_FLIGHT_BYTES_MAX
    this.context = {
      files: options.files,
      handles: new Handles(options.handlesMax ?? HANDLES_MAX),
      readOnly: options.readOnly ?? false,
      umask: options.umask ?? 0o022,
      now: options.now,
    }
  }

  /** The numbers of admitted and queued requests, for tests of the limits. */
  get load(): { readonly requests: number; readonly bytes: number; readonly queued: number; readonly handles: number } {
    return { requests: this.requests, bytes: this.bytes, queued: this.queue.length, handles: this.context.handles.size }
  }

  /** Accepts input and takes ownership of the chunk. @returns false if the caller must pause until `onReady`. */
  receive(chunk: Uint8Array): boolean {
    if (this.over) return true
    try {
      this.reader.push(chunk, (packet) => this.packet(packet))
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error
      this.over = true
      this.queue = []
      this.peer.onMalformed(error)
      return true
    }
    this.admit()
    this.paused = this.queue.length > 0
    return !this.paused
  }

  /** Ends the input. Resolves when the requests in progress have completed and all handles are closed. */
  async end(): Promise<void> {
    this.over = true
    this.queue = []
    if (this.order.size > 0)
      await new Promise<void>((resolve) => {
        this.onIdle = resolve
      })
    for (const handle of this.context.handles.all()) {
      try {
        await closeHandle(handle)
      } catch (error) {
        this.log.error({ path: handle.path, error: (error as Error).message }, 'cannot close a handle that the client left open')
      }
    }
  }

  private packet(packet: Uint8Array): void {
    if (this.begun) {
      this.queue.push(parseRequest(packet))
      return
    }
    parseInit(packet)
    this.begun = true
    this.peer.send(versionPacket(), () => {})
  }

  private admit(): void {
    let taken = 0
    for (const request of this.queue) {
      const cost = costOf(request)
      if (this.requests > 0 && (this.requests >= this.requestsMax || this.bytes + cost > this.bytesMax)) break
      taken++
      this.requests++
      this.bytes += cost
      const owed = this.reserveResponse(request, cost)
      this.order.admit(accessesOf(request, this.context.handles), (done) => void this.run(request, owed, done))
    }
    if (taken > 0) this.queue = this.queue.slice(taken)
  }

  private reserveResponse(request: Request, cost: number): PendingResponse {
    const handle = 'handle' in request ? request.handle : undefined
    const owed: PendingResponse = { handle, cost, answer: undefined }
    if (handle === undefined) return owed
    const line = this.owed.get(handle)
    if (line) line.push(owed)
    else this.owed.set(handle, [owed])
    return owed
  }

  private async run(request: Request, owed: PendingResponse, done: () => void): Promise<void> {
    try {
      owed.answer = await perform(request, this.context)
    } catch (error) {
      const { status, message } = statusOf(error)
      owed.answer = statusPacket(request.id, status, message)
    }
    done()
    if (this.order.size === 0) this.onIdle?.()
    if (this.over) return
    if (owed.handle === undefined) return this.answer(owed)
    const line = this.owed.get(owed.handle) as PendingResponse[]
    while (line[0]?.answer) this.answer(line.shift() as PendingResponse)
    if (line.length === 0) this.owed.delete(owed.handle)
  }

  private answer({ answer, cost }: PendingResponse): void {
    this.peer.send(answer as Uint8Array, () => {
      this.requests--
      this.bytes -= cost
      if (this.over) return
      this.admit()
      if (this.paused && this.queue.length === 0) {
        this.paused = false
        this.peer.onReady()
      }
    })
  }
}

interface PendingResponse {
  readonly handle: number | undefined
  readonly cost: number
  answer: Uint8Array | undefined
}

const costOf = (request: Request): number =>
  request.op === 'read' ? Math.min(request.length, DATA_BYTES_MAX) : request.op === 'write' ? request.data.byteLength : 0
