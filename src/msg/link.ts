// One connection as a stream of frames: parses what comes, hands frames on in order, and ends exactly once.
import { AssertionFailed } from '../base/mod.ts'
import type { Connection, Timers } from '../env/mod.ts'
import { BANNER, encodeFrames, FrameBuffer, FrameParser, type InFrame, type OutFrame } from './frame.ts'

const FINISH_MS = 1000
/** What one turn writes is gathered here, whoever writes it: a connection that takes it at once leaves the room to the next. */
const WRITE_BUFFER_BYTES = 256 << 10
let writeBuffer: FrameBuffer | undefined

function sentOf(frames: readonly OutFrame[]): (() => void) | undefined {
  if (!frames.some(({ sent }) => sent)) return undefined
  return () => {
    for (const { sent } of frames) sent?.()
  }
}

export class Link {
  readonly connection: Connection
  readonly #parser: FrameParser
  #ended = false
  #paused = false
  #draining = false
  /** Whether the last write was taken at once, so that its buffer was free again. */
  #writesSynchronously = true
  /** Chunks that have come so far: tells a silent peer from a busy one. */
  received = 0
  onFrame: ((frame: InFrame) => void) | undefined
  /** Once, unless destroy() was called: the connection is gone, or what came on it (BadFrame) or a handler's error ended it. */
  onEnd: ((error: Error | undefined) => void) | undefined

  constructor(connection: Connection, maxFrameBytes: number) {
    this.connection = connection
    this.#parser = new FrameParser(maxFrameBytes)
    connection.onData = (chunk) => {
      if (this.#ended) return
      this.received++
      this.#parser.push(chunk)
      this.#drain()
      this.#parser.keep()
    }
    connection.place = () => this.#parser.place()
    connection.onClose = (error) => this.#end(error)
  }

  get ended(): boolean {
    return this.#ended
  }
  set maxFrameBytes(bytes: number) {
    this.#parser.maxFrameBytes = bytes
  }
  /** As `ByteQueue`'s. */
  set isForDisk(is: boolean) {
    this.#parser.isForDisk = is
  }

  /** All in one go. */
  write(frames: readonly OutFrame[], ack: number): void {
    if (this.#ended) return
    const { connection } = this
    if (!this.#writesSynchronously) {
      connection.write(encodeFrames(frames, ack), sentOf(frames))
      this.#writesSynchronously = connection.bufferedBytes === 0
      return
    }
    writeBuffer ??= new FrameBuffer(WRITE_BUFFER_BYTES)
    connection.write(encodeFrames(frames, ack, writeBuffer), sentOf(frames))
    if (connection.bufferedBytes === 0) return
    this.#writesSynchronously = false
    writeBuffer = undefined // the connection's until it has been sent
  }
  /** The first of a handshake goes out behind the banner. */
  writeFrame(frame: OutFrame, withBanner = false): void {
    if (!this.#ended) this.connection.write(withBanner ? [BANNER, ...encodeFrames([frame], 0)] : encodeFrames([frame], 0))
  }

  pause(): void {
    if (this.#paused) return
    this.#paused = true
    this.connection.pause()
  }
  /** What had been parsed in part is handed on before this returns. */
  resume(): void {
    if (!this.#paused) return
    this.#paused = false
    this.connection.resume()
    this.#drain()
  }

  fail(error: Error): void {
    if (this.#ended) return
    this.connection.destroy(error)
    this.#end(error)
  }
  /** Ends at once, silently. */
  destroy(): void {
    this.#ended = true
    this.connection.destroy()
  }
  /** Sends what was written, then ends, silently. A peer that does not end its side is not waited for. */
  finish(timers: Timers): void {
    if (this.#ended) return
    this.#ended = true
    this.connection.end()
    const timer = timers.after(FINISH_MS, () => this.connection.destroy())
    this.connection.onClose = () => timer.cancel()
  }

  #drain(): void {
    if (this.#draining) return
    this.#draining = true
    try {
      while (!this.#ended && !this.#paused) {
        const frame = this.#parser.next()
        if (!frame) break
        this.onFrame?.(frame)
      }
    } catch (error) {
      if (error instanceof AssertionFailed) throw error
      this.fail(error as Error)
    } finally {
      this.#draining = false
    }
  }

  #end(error: Error | undefined): void {
    if (this.#ended) return
    this.#ended = true
    this.onEnd?.(error)
  }
}
