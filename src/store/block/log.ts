// The write-ahead log makes records durable in order. Records that arrive during a sync form the next frame, which costs one write and one
// sync. That sync also covers the blocks that those records wrote directly. A frame is written only after the previous one is durable.
// Frames fill one half of the log and then the other, which must have been checkpointed by then.
import { assert, isError, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { Run } from './allocator.ts'
import { encodeFrame, encodeReceipt, frameBlocks, LENGTH_BYTES } from './frame.ts'
import { BLOCK_BYTES } from './layout.ts'
import type { Span } from './span.ts'
import type { StoreState } from './state.ts'

/** Called once, without an error if the record is durable. */
export type SettleCallback = (error?: Error) => void

export interface Entry {
  readonly bytes: Uint8Array
  readonly spans: readonly Span[]
  /** The promise for the record's direct writes, if it has any. */
  readonly written: Promise<unknown> | undefined
  readonly settled: SettleCallback
}

/** A frame that is not durable yet. */
class Group {
  readonly seq: number
  readonly start: number
  readonly records: Uint8Array[] = []
  readonly blocks: Uint8Array[] = []
  readonly written: Promise<unknown>[] = []
  readonly placed: Run[] = []
  readonly settled: SettleCallback[] = []
  bodyBytes = 0

  constructor(seq: number, start: number) {
    this.seq = seq
    this.start = start
  }
  get count(): number {
    return frameBlocks(this.bodyBytes, this.blocks.length)
  }
}

/** The end of the log at some moment. */
export interface Cut {
  readonly seq: number
  /** The blocks that the last frame wrote directly. */
  readonly placed: readonly Run[]
  readonly durable: Promise<void>
}

/** The number of log blocks that must be preallocated ahead of the write position. Only a new store has fewer. */
const AHEAD_BLOCKS = 64

export class Log {
  readonly #state: StoreState
  readonly #env: Pick<Env, 'timers' | 'rare'>
  readonly #onFailure: (error: SepiolaError) => void
  readonly #start: number
  readonly #halfBlocks: number
  readonly #groupBlocks: number
  /** The frames that are not durable yet, oldest first. The first may be in flight. */
  readonly #groups: Group[] = []
  /** The last frame, while it still accepts records. */
  #open: Group | undefined
  #lastPlaced: readonly Run[] = []
  #seq: number
  #half = 0
  /** The block at which the last frame ends. */
  #at: number
  /** The sequence number of the last frame in the other half. */
  #otherSeq = 0
  #checkpointed: number
  #writing = false
  #hasWarned = false
  #failure: SepiolaError | undefined

  /** @param seq the sequence number of the checkpoint, which must cover all existing frames. */
  constructor(state: StoreState, env: Pick<Env, 'timers' | 'rare'>, seq: number, onFailure: (error: SepiolaError) => void) {
    this.#state = state
    this.#env = env
    this.#onFailure = onFailure
    this.#at = this.#start = state.superblock.logStart
    this.#halfBlocks = state.superblock.logBytes / BLOCK_BYTES / 2
    this.#groupBlocks = state.tunables.maxGroupBytes / BLOCK_BYTES
    this.#seq = this.#checkpointed = seq
  }

  get failure(): SepiolaError | undefined {
    return this.#failure
  }
  /** Whether the log has frames that no checkpoint covers yet. */
  get isNeeded(): boolean {
    return this.#seq > this.#checkpointed
  }
  get otherHalfNeedsCheckpoint(): boolean {
    return this.#otherSeq > this.#checkpointed
  }
  checkpointed(seq: number): void {
    this.#checkpointed = seq
  }

  /** Returns true if a record of this size and with this many logged blocks fits now. Otherwise it fits after a checkpoint. */
  hasSpace(bytes: number, blocks: number): boolean {
    const count = frameBlocks(LENGTH_BYTES + bytes, blocks)
    assert(count <= this.#halfBlocks, 'a record fits into half the log')
    if (this.#at + count <= this.#start + (this.#half + 1) * this.#halfBlocks) return true
    if (this.otherHalfNeedsCheckpoint) return false
    this.#otherSeq = this.#seq
    this.#half = 1 - this.#half
    this.#at = this.#start + this.#half * this.#halfBlocks
    this.#open = undefined
    return true
  }

  /** Adds a record. It must be called in the same turn in which `hasSpace` returned true. */
  add({ bytes, spans, written, settled }: Entry): void {
    const group = this.#open ?? this.#begin()
    group.records.push(bytes)
    group.bodyBytes += LENGTH_BYTES + bytes.length
    for (const { blocks, runs } of spans) {
      if (blocks) for (const block of blocks) group.blocks.push(block)
      else if (runs) for (const run of runs) group.placed.push(run)
    }
    if (written) group.written.push(written)
    group.settled.push(settled)
    this.#at = group.start + group.count
    if (group.count >= this.#groupBlocks || this.#env.rare('store.group of one')) this.#open = undefined
  }
  #begin(): Group {
    const group = new Group(++this.#seq, this.#at)
    this.#groups.push(group)
    this.#open = group
    this.#lastPlaced = group.placed
    if (!this.#writing) this.#writeSoon()
    return group
  }
  /**
   * Writes two turns later, so that this turn's messages are sent before a sync can block the event loop. Records that arrive until then
   * join the frame.
   */
  #writeSoon(): void {
    this.#writing = true
    this.#env.timers.soon(this.#afterSends)
  }
  readonly #afterSends = (): void => this.#env.timers.soon(() => void this.#write())

  /** Closes the last frame. Records that are added later come after the cut. */
  cut(): Cut {
    this.#open = undefined
    const durable = new Promise<void>((resolve, reject) => {
      const last = this.#groups.at(-1)
      if (this.#failure) reject(this.#failure)
      else if (last) last.settled.push((error) => (error ? reject(error) : resolve()))
      else resolve()
    })
    return { seq: this.#seq, placed: this.#lastPlaced, durable }
  }

  async #write(): Promise<void> {
    const { file, superblock } = this.#state
    const group = this.#groups[0]
    if (!group) return
    if (group === this.#open) this.#open = undefined
    const { seq, start, count, records, blocks, written } = group
    try {
      if (written.length > 0) await Promise.all(written)
      await file.write(start, count, encodeFrame(superblock.uuid, seq, records, blocks))
      await file.sync()
    } catch (error) {
      this.fail(error)
    }
    if (this.#failure) return
    this.#confirm(seq, start + count)
    this.#groups.shift()
    if (this.#groups.length > 0) this.#writeSoon()
    else this.#writing = false
    for (const settled of group.settled) settled()
    const end = this.#start + 2 * this.#halfBlocks
    file.keepAhead(Math.min(end, start + count + AHEAD_BLOCKS), end)
  }

  /** The receipt is never synced, and the next frame overwrites the same page, so it costs no disk write under load. */
  #confirm(seq: number, at: number): void {
    const { file, superblock, log } = this.#state
    if ((at - this.#start) % this.#halfBlocks === 0 || at >= file.blocks) return
    // The frame is durable without it. A disk that has failed also fails the next frame.
    file.write(at, 1, encodeReceipt(superblock.uuid, seq)).catch((error) => {
      if (this.#hasWarned || this.#failure) return
      this.#hasWarned = true
      log.warn({ error: String(error) }, "failed to write the receipt of the log's last frame; damage to that frame may go unreported")
    })
  }

  /** Fails the log permanently and rejects all records that are not durable yet. */
  fail(cause: unknown): SepiolaError {
    if (this.#failure) return this.#failure
    const message = isError(cause) ? cause.message : String(cause)
    const failure = new SepiolaError('EIO', `the store failed: ${message}`, { cause })
    this.#failure = failure
    this.#open = undefined
    for (const group of this.#groups.splice(0)) for (const settled of group.settled) settled(failure)
    this.#onFailure(failure)
    return failure
  }
}
