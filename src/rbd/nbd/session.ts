// The transmission phase of one NBD connection. The session accepts requests within its limits, runs them concurrently on the device, and
// replies to each when it completes. It does not use sockets directly.
import type { Chunks } from '../../base/mod.ts'
import type { BlockDevice, BlockExtent } from '../types.ts'
import type { Budget, PendingWrite } from './budget.ts'
import { descriptors, type NegotiatedFeatures, nbdErrorOf, type Refusal, refusal, runsOf } from './commands.ts'
import type { Inbox } from './inbox.ts'
import { command, commandFlag, nbdError } from './protocol.ts'
import { blockStatusChunk, dataChunk, errorChunk, holeChunk, noneChunk, simpleReply } from './replies.ts'
import { type RequestHeader, RequestReader } from './requests.ts'

/** The session's interface to the client connection. */
export interface SessionPort {
  send(chunks: Chunks): void
  /** The number of bytes queued for the client. */
  readonly queuedBytes: number
  /** Resumes or pauses reading. The connection calls `receive` when input arrives. */
  read(wanted: boolean): void
  /** Ends the output. */
  end(): void
  /** Closes the connection after a protocol violation. */
  fail(error: Error): void
}

export interface SessionLimits {
  /** The maximum number of requests in flight per connection. */
  readonly requestsMax: number
  /** The maximum size of a read or write. */
  readonly requestBytesMax: number
  /** Further requests wait while a client's unsent replies, including those of reads in flight, exceed this size. */
  readonly queuedBytesMax: number
}

const PIECE_BYTES = 4 << 20
/** The maximum number of block status descriptors per reply. */
const DESCRIPTORS_MAX = 8192
/** The size of the first range examined when a client requests only one extent. */
const ONE_EXTENT_BYTES = 64 << 20
const shutdown: Refusal = { error: nbdError.ESHUTDOWN, message: 'the server is stopping' }

export class Session {
  readonly #device: BlockDevice
  readonly #negotiated: NegotiatedFeatures
  readonly #port: SessionPort
  readonly #limits: SessionLimits
  readonly #budget: Budget
  readonly #reader: RequestReader
  readonly #onDeviceError: (error: unknown) => void
  readonly #gone = new AbortController()
  /** The bytes reserved for the request that is being read. */
  #reserved: number | undefined
  #pendingWrite: PendingWrite | undefined
  #inFlight = 0
  /** The total size of the replies to reads in flight. */
  #readBytes = 0
  #state: 'serving' | 'stopping' | 'ended' = 'serving'
  #onIdle: (() => void) | undefined

  constructor(given: {
    device: BlockDevice
    negotiated: NegotiatedFeatures
    port: SessionPort
    limits: SessionLimits
    budget: Budget
    inbox: Inbox
    /** Called with each device error. The client also receives an error reply. */
    onDeviceError?: (error: unknown) => void
  }) {
    this.#device = given.device
    this.#negotiated = given.negotiated
    this.#port = given.port
    this.#limits = given.limits
    this.#budget = given.budget
    this.#onDeviceError = given.onDeviceError ?? (() => {})
    this.#reader = new RequestReader(given.inbox, given.limits.requestBytesMax)
  }

  get requestsInFlight(): number {
    return this.#inFlight
  }

  /** Processes requests. Called when input arrives or memory is released. */
  readonly receive = (): void => {
    try {
      this.#receive()
    } catch (error) {
      this.#state = 'ended'
      this.#port.fail(error as Error)
    }
  }

  #receive(): void {
    while (this.#state !== 'ended') {
      const header = this.#reader.header()
      if (!header) break
      if (this.#reserved === undefined && !this.#reserve(header)) {
        this.#port.read(false)
        return
      }
      const payload = this.#reader.payload()
      if (!payload) {
        if (this.#reserved !== 0) this.#awaitPayload()
        break
      }
      this.#endPayload()
      const bytes = this.#reserved as number
      this.#reserved = undefined
      this.#begin(header, payload, bytes)
    }
    this.#port.read(this.#state !== 'ended')
  }

  #awaitPayload(): void {
    this.#pendingWrite ??= {
      missingBytes: () => this.#reader.missingBytes,
      disconnect: () => this.#port.fail(new Error('the client stalled in the middle of a write while other requests waited for memory')),
    }
    this.#budget.pendingWrites.add(this.#pendingWrite)
  }
  #endPayload(): void {
    if (this.#pendingWrite) this.#budget.pendingWrites.delete(this.#pendingWrite)
    this.#pendingWrite = undefined
  }

  /** Refuses further requests with ESHUTDOWN. Resolves once the requests in flight have been answered. */
  stop(): Promise<void> {
    if (this.#state === 'serving') this.#state = 'stopping'
    return this.#idle()
  }

  /** Handles a disconnect. Reads are aborted, but writes run to completion. Resolves once the device is idle. */
  abandon(): Promise<void> {
    this.#state = 'ended'
    this.#gone.abort()
    this.#endPayload()
    this.#budget.forget(this.receive)
    if (this.#reserved !== undefined) this.#budget.release(this.#reserved)
    this.#reserved = undefined
    return this.#idle()
  }

  #idle(): Promise<void> {
    if (this.#inFlight === 0) return Promise.resolve()
    return new Promise((resolve) => {
      const before = this.#onIdle
      this.#onIdle = () => {
        before?.()
        resolve()
      }
    })
  }

  #reserve({ type, length, tooLong }: RequestHeader): boolean {
    const { requestsMax, queuedBytesMax, requestBytesMax } = this.#limits
    if (this.#inFlight >= requestsMax || this.#port.queuedBytes + this.#readBytes > queuedBytesMax) return false
    const data = type === command.READ || type === command.WRITE
    const bytes = tooLong ? 0 : Math.min(data ? length : type === command.CACHE ? PIECE_BYTES : 0, requestBytesMax)
    if (!this.#budget.tryTake(bytes, this.receive)) return false
    this.#reserved = bytes
    return true
  }

  #begin(header: RequestHeader, payload: Chunks, bytes: number): void {
    if (header.type === command.DISC) {
      this.#budget.release(bytes)
      this.#state = 'ended'
      void this.#idle().then(() => this.#port.end())
      return
    }
    const refused = this.#state === 'stopping' ? shutdown : refusal(header, this.#device, this.#negotiated, this.#limits.requestBytesMax)
    if (refused) {
      this.#budget.release(bytes)
      this.#refuse(header, refused)
      return
    }
    const readBytes = header.type === command.READ ? bytes : 0
    this.#inFlight++
    this.#readBytes += readBytes
    this.#perform(header, payload)
      .then(
        (reply) => this.#port.send(reply),
        (error: unknown) => {
          if (!this.#gone.signal.aborted) this.#onDeviceError(error)
          this.#refuse(header, nbdErrorOf(error))
        },
      )
      .finally(() => {
        this.#inFlight--
        this.#readBytes -= readBytes
        this.#budget.release(bytes)
        if (this.#inFlight === 0) {
          const idle = this.#onIdle
          this.#onIdle = undefined
          idle?.()
        }
        if (this.#state !== 'ended') this.receive()
      })
  }

  #refuse(header: RequestHeader, { error, message }: Refusal): void {
    this.#port.send([this.#negotiated.structured ? errorChunk(header, error, message) : simpleReply(header, error)])
  }

  async #perform(header: RequestHeader, payload: Chunks): Promise<Chunks> {
    const { type, flags, offset, length } = header
    const device = this.#device
    const fua = (flags & commandFlag.FUA) !== 0
    switch (type) {
      case command.READ:
        return this.#read(header)
      case command.WRITE:
        if (length > 0) await device.write(offset, payload, { fua })
        break
      case command.FLUSH:
        await device.flush()
        break
      case command.TRIM:
        if (length > 0) await device.discard(offset, length, { fua })
        break
      case command.WRITE_ZEROES:
        if (length > 0) await device.writeZeroes(offset, length, { fua, noHole: (flags & commandFlag.NO_HOLE) !== 0 })
        break
      case command.CACHE:
        await this.#warm(offset, length)
        break
      default: {
        const one = (flags & commandFlag.REQ_ONE) !== 0
        const extents = one ? await this.#oneExtent(offset, length) : await this.#extents(offset, length)
        return [blockStatusChunk(header, descriptors(extents, one ? 1 : DESCRIPTORS_MAX, device.blockSizes.minimum))]
      }
    }
    return [simpleReply(header, 0)]
  }

  async #read(header: RequestHeader): Promise<Chunks> {
    const { flags, offset, length } = header
    const { structured } = this.#negotiated
    if (length === 0) return [structured ? noneChunk(header) : simpleReply(header, 0)]
    const data = await this.#device.read(offset, length, { signal: this.#gone.signal })
    if (!structured) return [simpleReply(header, 0), data]
    if ((flags & commandFlag.DF) !== 0) return [dataChunk(header, offset, length, true), data]
    const runs = runsOf(data)
    return runs.flatMap(({ at, length: size, zero }, i) => {
      const last = i === runs.length - 1
      return zero
        ? [holeChunk(header, offset + at, size, last)]
        : [dataChunk(header, offset + at, size, last), data.subarray(at, at + size)]
    })
  }

  /** Reads a range to load it into the OSDs' caches, and discards the data. */
  async #warm(offset: number, length: number): Promise<void> {
    for (let at = 0; at < length && !this.#gone.signal.aborted; at += PIECE_BYTES)
      await this.#device.read(offset + at, Math.min(PIECE_BYTES, length - at), { signal: this.#gone.signal })
  }

  #extents(offset: number, length: number): Promise<BlockExtent[]> {
    return this.#device.blockStatus(offset, length, { signal: this.#gone.signal })
  }

  /** Examines growing ranges until it finds the end of the first extent. */
  async #oneExtent(offset: number, length: number): Promise<BlockExtent[]> {
    for (let span = ONE_EXTENT_BYTES; ; span *= 4) {
      const extents = await this.#extents(offset, Math.min(span, length))
      if (span >= length || extents.some(({ allocated }) => allocated !== extents[0]?.allocated)) return extents
    }
  }
}
