// S3 Select: runs a query over an object, and returns a stream of messages.
//
//   bytes -> scan.ts -> formats/ (records) -> sql/query.ts (rows) -> formats/writer.ts -> event-stream.ts
//
// - The object is read only as fast as the client reads the result. Reading stops when the client disconnects or LIMIT is reached.
// - An error before the first message is thrown, and so gets an HTTP status. A later error is sent as the last message, instead of End.
import type { Logger } from '../../../../base/mod.ts'
import type { Env } from '../../../../env/mod.ts'
import { s3ErrorOf } from '../../../common/errors.ts'
import { bareMessage, type Counts, countsMessage, errorMessage, recordsMessage } from './event-stream.ts'
import { type RowWriter, rowWriter } from './formats/writer.ts'
import type { ReportMemory } from './limits.ts'
import { parseSelectRequest, type SelectRequest } from './request.ts'
import { type Source, scan } from './scan.ts'
import { Query } from './sql/query.ts'
import { parseStatement } from './sql/statement.ts'
import type { Struct, Value } from './values/value.ts'

/** The number of characters at which buffered rows are sent. */
const BATCH_LENGTH = 64 << 10
/** The interval between progress or keep-alive messages. */
const REPORT_MS = 2000

export interface SelectCall {
  readonly id: string
  readonly env: Pick<Env, 'clock' | 'timers'>
  readonly log: Logger
  readonly signal: AbortSignal
  /** Called once for each part of the query. */
  newHold(): ReportMemory
}

/** @param document the request's body. @throws S3Error. */
export const select = (document: Uint8Array, source: Source, call: SelectCall): Promise<AsyncIterable<Uint8Array>> =>
  new Selection(parseSelectRequest(document), source, call).start()

const SLICE_MS = 4

const lastInLine = new WeakMap<Env['timers'], Promise<void>>()

/**
 * Time slices for queries, which share the gateway's thread. Each turn of the event loop lets one queued query run for a few milliseconds.
 */
class TimeSlices {
  readonly #env: Pick<Env, 'clock' | 'timers'>
  #endMs = Number.NEGATIVE_INFINITY

  constructor(env: Pick<Env, 'clock' | 'timers'>) {
    this.#env = env
  }

  get isOver(): boolean {
    return this.#env.clock.monotonic() >= this.#endMs
  }

  async next(): Promise<void> {
    const { clock, timers } = this.#env
    const turn = Promise.resolve(lastInLine.get(timers)).then(() => new Promise<void>((resolve) => timers.soon(resolve)))
    lastInLine.set(timers, turn)
    await turn
    this.#endMs = clock.monotonic() + SLICE_MS
  }
}

class Selection {
  readonly #call: SelectCall
  readonly #wantsProgress: boolean
  readonly #counts: Counts = { BytesScanned: 0, BytesProcessed: 0, BytesReturned: 0 }
  readonly #pieces: AsyncIterable<Iterable<Value>>
  readonly #query: Query
  readonly #write: RowWriter
  readonly #turns: TimeSlices
  readonly #holdResult: ReportMemory
  #batch = ''
  #reportedMs: number

  constructor(request: SelectRequest, source: Source, call: SelectCall) {
    const statement = parseStatement(request.sql, call.newHold())
    this.#call = call
    this.#wantsProgress = request.wantsProgress
    this.#pieces = scan(source, request, statement.from.slice(1), this.#counts, call.newHold())
    this.#query = new Query(statement, request.input.format, call.env.clock.now())
    this.#write = rowWriter(request.output)
    this.#holdResult = call.newHold()
    this.#turns = new TimeSlices(call.env)
    this.#reportedMs = call.env.clock.monotonic()
  }

  async start(): Promise<AsyncIterable<Uint8Array>> {
    const messages = this.#messages()
    return this.#stream(await messages.next(), messages)
  }

  async *#stream(first: IteratorResult<Uint8Array>, others: AsyncGenerator<Uint8Array>): AsyncGenerator<Uint8Array> {
    const { id, log, signal } = this.#call
    try {
      if (!first.done) yield first.value
      yield* others
    } catch (error) {
      const known = s3ErrorOf(error)
      if (known.status >= 500 && !signal.aborted) log.error({ id, code: known.code, err: String(error) }, 'query failed')
      yield* this.#flush()
      yield errorMessage(known)
    } finally {
      await others.return(undefined)
    }
  }

  async *#messages(): AsyncGenerator<Uint8Array> {
    if (!this.#query.isDone) yield* this.#search()
    this.#add(this.#query.finish())
    yield* this.#flush()
    if (this.#wantsProgress) yield countsMessage('Progress', this.#counts)
    yield countsMessage('Stats', this.#counts)
    yield bareMessage('End')
  }

  async *#search(): AsyncGenerator<Uint8Array> {
    for await (const records of this.#pieces) {
      if (this.#turns.isOver) yield* this.#pause()
      for (const record of records) {
        this.#add(this.#query.take(record))
        if (this.#query.isDone) return
        if (this.#batch.length >= BATCH_LENGTH) yield* this.#flush()
        if (this.#turns.isOver) yield* this.#pause()
      }
    }
  }

  async *#pause(): AsyncGenerator<Uint8Array> {
    const { env, signal } = this.#call
    if (env.clock.monotonic() - this.#reportedMs >= REPORT_MS) {
      yield* this.#flush()
      yield this.#wantsProgress ? countsMessage('Progress', this.#counts) : bareMessage('Cont')
      this.#reportedMs = env.clock.monotonic()
    }
    await this.#turns.next()
    signal.throwIfAborted()
  }

  #add(row: Struct | undefined): void {
    if (!row) return
    const text = this.#write(row)
    // The batch is in memory twice: as bytes and as a message.
    this.#holdResult(2 * (this.#batch.length + text.length))
    this.#batch += text
  }

  *#flush(): Generator<Uint8Array> {
    if (this.#batch === '') return
    const rows = Buffer.from(this.#batch)
    this.#batch = ''
    this.#counts.BytesReturned += rows.length
    yield recordsMessage(rows)
  }
}
