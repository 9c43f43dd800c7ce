// The journal in the metadata pool. It is replayed at takeover, appended to while the MDS is active, and trimmed after write-back.
import type { pb } from '../../proto/mod.ts'
import { joinChunks, type Logger } from '../base/mod.ts'
import { type Env, sleep } from '../env/mod.ts'
import { absent, type IoCtx, RadosError } from '../librados/mod.ts'
import {
  decodeFrame,
  decodeHeader,
  encodeFrame,
  encodeHeader,
  JOURNAL_HEADER,
  type JournalHeader,
  journalOid,
  PAYLOAD_MAX,
} from './core/format/journal.ts'
import { CorruptRecord } from './core/format/records.ts'

/** The target size of one append. A single event may be larger. */
const BATCH_BYTES = 1 << 20
const RETRY_MS = 500
/** Appends start on a block boundary of the OSD's store, so that the OSD need not read the block's old contents. */
const BLOCK_BYTES = 4096

interface Batch {
  readonly firstSeq: number
  readonly lastSeq: number
  readonly end: number
}
export interface JournalerOptions {
  readonly env: Env
  readonly io: IoCtx
  readonly log: Logger
  /** Called when all events up to `seq` are durable. */
  readonly onDurable: (seq: number) => void
  /** Called when the pool becomes full or is no longer full. */
  readonly onFull: (full: boolean) => void
  /** Called when the journal can no longer be written. */
  readonly onError: (error: Error) => void
}

export class Journaler {
  readonly #env: Env
  readonly #io: IoCtx
  readonly #log: Logger
  readonly #options: JournalerOptions
  #header: JournalHeader
  #queue: { seq: number; event: Uint8Array }[] = []
  #writing = false
  /** The journal's last bytes, back to the block boundary or to this MDS's first append. The next append rewrites them. */
  #tail: Uint8Array = new Uint8Array(0)
  #stopped = false
  /** Batches that are not expired, oldest first. */
  #batches: Batch[] = []
  #savingHeader = false
  #headerDue = false
  #idle: (() => void)[] = []

  private constructor(options: JournalerOptions, header: JournalHeader) {
    this.#options = options
    this.#env = options.env
    this.#io = options.io
    this.#log = options.log
    this.#header = header
  }

  /** Opens the journal, or returns undefined if it does not exist. @throws CorruptRecord, RadosError. */
  static async open(options: JournalerOptions): Promise<Journaler | undefined> {
    const header = await absent(options.io.read(JOURNAL_HEADER))
    return header && new Journaler(options, decodeHeader(header))
  }
  static async create(options: JournalerOptions, objectSize: number, incarnation: number): Promise<Journaler> {
    const header = { writePos: objectSize, expirePos: objectSize, trimmedPos: objectSize, objectSize, incarnation, seq: 0 }
    // An earlier creator may have left this object and died before it wrote the header.
    await absent(options.io.remove(journalOid(1)))
    await options.io.writeFull(JOURNAL_HEADER, encodeHeader(header))
    return new Journaler(options, header)
  }
  get position(): { writePos: number; expirePos: number; trimmedPos: number } {
    const { writePos, expirePos, trimmedPos } = this.#header
    return { writePos, expirePos, trimmedPos }
  }

  // --- replay ---
  /**
   * Passes every unexpired event to `take`, in order. An incomplete last append is discarded, because it was never reported as durable.
   * @throws CorruptRecord, with the object and offset, for any other damage.
   * @returns the last event's number.
   */
  async replay(take: (event: pb.MdsEvent) => void): Promise<number> {
    const { objectSize, expirePos } = this.#header
    let position = expirePos
    let seq = this.#header.seq
    let buffer = new Uint8Array(0)
    let readTo = position
    let ended = false
    const at = (): string => `offset ${position % objectSize}`
    const more = async (): Promise<void> => {
      const offset = readTo % objectSize
      const data = await this.#read(Math.floor(readTo / objectSize), offset)
      if (data.byteLength > 0) buffer = buffer.byteLength === 0 ? data.slice() : (joinChunks([buffer, data]) as Uint8Array<ArrayBuffer>)
      readTo += data.byteLength
      if (offset + data.byteLength < objectSize) ended = true
    }
    for (;;) {
      const frame = decodeFrame(position, buffer)
      if (frame.kind === 'frame') {
        for (const event of frame.events) {
          if (event.seq <= seq)
            throw new CorruptRecord(
              journalOid(Math.floor(position / objectSize)),
              at(),
              `event ${event.seq} is out of order: it follows event ${seq}`,
            )
          seq = event.seq
          take(event)
        }
        const first = frame.events[0]
        if (first) this.#batches.push({ firstSeq: first.seq, lastSeq: seq, end: position + frame.bytes })
        position += frame.bytes
        buffer = buffer.subarray(frame.bytes)
        continue
      }
      const oid = journalOid(Math.floor(position / objectSize))
      if (frame.kind === 'bad') throw new CorruptRecord(oid, at(), frame.why)
      if (!ended) {
        await more()
        continue
      }
      if (position < this.#header.writePos)
        throw new CorruptRecord(oid, at(), `the journal ends ${this.#header.writePos - position} bytes before its recorded end`)
      // Nothing is written after an incomplete append, so further data means that the journal is damaged.
      const beyond = await this.#read(Math.floor(readTo / objectSize) + 1, 0)
      if (beyond.byteLength > 0) throw new CorruptRecord(oid, at(), 'data follows an incomplete frame')
      break
    }
    if (buffer.byteLength > 0)
      this.#log.info({ position, bytes: buffer.byteLength }, 'discarding an incomplete append at the end of the journal')
    this.#header = { ...this.#header, writePos: position }
    return seq
  }
  /** Removes any incomplete append and records the new incarnation. Must be called before the first append. */
  async takeOver(incarnation: number): Promise<void> {
    const { writePos, objectSize } = this.#header
    const object = Math.floor(writePos / objectSize)
    await absent(this.#io.operate(journalOid(object), (op) => op.assertExists().truncate(writePos % objectSize)))
    await absent(this.#io.remove(journalOid(object + 1)))
    this.#header = { ...this.#header, incarnation }
    await this.#io.writeFull(JOURNAL_HEADER, encodeHeader(this.#header))
  }
  async #read(object: number, offset: number): Promise<Uint8Array> {
    return (await absent(this.#io.read(journalOid(object), { offset }))) ?? new Uint8Array(0)
  }

  // --- appending ---
  append(seq: number, event: Uint8Array): void {
    this.#queue.push({ seq, event })
    if (!this.#writing) this.#env.timers.soon(() => void this.#write())
  }
  async #write(): Promise<void> {
    if (this.#writing || this.#stopped) return
    this.#writing = true
    try {
      while (this.#queue.length > 0 && !this.#stopped) {
        let bytes = 0
        let n = 0
        while (n < this.#queue.length && (n === 0 || bytes < BATCH_BYTES))
          bytes += (this.#queue[n++] as { event: Uint8Array }).event.byteLength + 4
        if (bytes > PAYLOAD_MAX && n > 1) n = 1
        const batch = this.#queue.splice(0, n)
        const frame = encodeFrame(
          this.#header.writePos,
          batch.map(({ event }) => event),
        )
        await this.#put(frame)
        const end = this.#header.writePos + frame.byteLength
        this.#header = { ...this.#header, writePos: end }
        const lastSeq = batch.at(-1)?.seq ?? 0
        this.#batches.push({ firstSeq: batch[0]?.seq ?? 0, lastSeq, end })
        if (!this.#stopped) this.#options.onDurable(lastSeq)
      }
    } catch (error) {
      if (!this.#stopped) this.#options.onError(error as Error)
    } finally {
      this.#writing = false
      for (const idle of this.#idle.splice(0)) idle()
    }
  }
  async #put(frame: Uint8Array): Promise<void> {
    const { writePos, objectSize } = this.#header
    let done = 0
    while (done < frame.byteLength) {
      const position = writePos + done
      const offset = position % objectSize
      const length = Math.min(frame.byteLength - done, objectSize - offset)
      const bytes = joinChunks([this.#tail, frame.subarray(done, done + length)])
      const from = offset - this.#tail.byteLength
      await this.#persist(() => this.#io.write(journalOid(Math.floor(position / objectSize)), bytes, from))
      const inBlock = ((offset + length) % objectSize) % BLOCK_BYTES
      this.#tail = bytes.subarray(Math.max(0, bytes.byteLength - inBlock))
      done += length
    }
  }
  /** Retries a write while the pool is full or unavailable, because the change is already applied in memory. */
  async #persist(write: () => Promise<unknown>): Promise<void> {
    let full = false
    for (;;) {
      try {
        await write()
        if (full) this.#options.onFull(false)
        return
      } catch (error) {
        const code = error instanceof RadosError ? error.code : ''
        if (this.#stopped || (code !== 'ENOSPC' && code !== 'EDQUOT' && code !== 'EAGAIN' && code !== 'ETIMEDOUT')) throw error
        if (!full && (code === 'ENOSPC' || code === 'EDQUOT')) {
          full = true
          this.#options.onFull(true)
        }
        await sleep(this.#env.timers, RETRY_MS)
      }
    }
  }

  // --- trimming ---
  /** Expires the events up to `seq`. */
  expire(seq: number): void {
    let n = 0
    while (n < this.#batches.length && (this.#batches[n] as Batch).lastSeq <= seq) n++
    if (n === 0) return
    const last = this.#batches[n - 1] as Batch
    this.#batches.splice(0, n)
    this.#header = { ...this.#header, expirePos: last.end, seq: last.lastSeq }
    this.#headerDue = true
    if (!this.#savingHeader) void this.#saveHeader()
  }
  async #saveHeader(): Promise<void> {
    this.#savingHeader = true
    try {
      while (this.#headerDue && !this.#stopped) {
        this.#headerDue = false
        const { expirePos, objectSize } = this.#header
        let { trimmedPos } = this.#header
        await this.#io.writeFull(JOURNAL_HEADER, encodeHeader(this.#header))
        const keep = Math.floor(expirePos / objectSize) * objectSize
        while (trimmedPos < keep && !this.#stopped) {
          await absent(this.#io.remove(journalOid(Math.floor(trimmedPos / objectSize))))
          trimmedPos += objectSize
        }
        this.#header = { ...this.#header, trimmedPos }
      }
    } catch (error) {
      const code = error instanceof RadosError ? error.code : ''
      if (this.#stopped) return
      // Trimming frees space, so retry at the next expiry if the pool is full.
      if (code === 'ENOSPC' || code === 'EDQUOT') this.#log.warn({ err: String(error) }, 'cannot trim the journal')
      else this.#options.onError(error as Error)
    } finally {
      this.#savingHeader = false
    }
  }

  /** Stops writing. Resolves when the append in flight has finished. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#queue = []
    if (this.#writing) await new Promise<void>((resolve) => this.#idle.push(resolve))
  }
  /** Resolves once everything appended so far is durable. */
  async drained(): Promise<void> {
    while (this.#writing || (this.#queue.length > 0 && !this.#stopped)) await new Promise<void>((resolve) => this.#idle.push(resolve))
  }
}
