// The write-ahead log: makes records durable, in order. Whatever is added while a sync runs goes together into the next frame, which costs one
// write and one sync; that sync covers the blocks that its records have placed, too. A frame is begun only when the one before is durable.
// Frames fill one half of the log, then the other, which by then must be checkpointed.
import { assert, isError, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { Run } from './allocator.ts'
import { encodeFrame, frameBlocks, lengthBytes } from './frame.ts'
import { blockBytes } from './layout.ts'
import type { Span } from './span.ts'
import type { StoreState } from './state.ts'

/** Told once: without an error when the record is durable. */
export type SettleCallback = (error?: Error) => void

export interface Entry {
  readonly bytes: Uint8Array
  readonly spans: readonly Span[]
  /** Of its placed blocks; undefined when there is nothing to wait for. */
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

/** The log's end at some moment. */
export interface Cut {
  readonly seq: number
  /** The blocks that this frame has placed. */
  readonly placed: readonly Run[]
  readonly durable: Promise<void>
}

/** Less of the log than this is written ahead only in a new store. */
const aheadBlocks = 64

export class Log {
  readonly #state: StoreState
  readonly #env: Pick<Env, 'timers' | 'rare'>
  readonly #onFailure: (error: SepiolaError) => void
  readonly #start: number
  readonly #halfBlocks: number
  readonly #groupBlocks: number
  /** Oldest first; the first may be being written. */
  readonly #groups: Group[] = []
  /** The last of them, while it takes more. */
  #open: Group | undefined
  #lastPlaced: readonly Run[] = []
  #seq: number
  #half = 0
  /** Where the last frame ends. */
  #at: number
  /** The last frame in the other half. */
  #otherSeq = 0
  #checkpointed: number
  #writing = false
  #failure: SepiolaError | undefined

  /** @param seq of the checkpoint: no frame is needed any more. */
  constructor(state: StoreState, env: Pick<Env, 'timers' | 'rare'>, seq: number, onFailure: (error: SepiolaError) => void) {
    this.#state = state
    this.#env = env
    this.#onFailure = onFailure
    this.#at = this.#start = state.superblock.logStart
    this.#halfBlocks = state.superblock.logBytes / blockBytes / 2
    this.#groupBlocks = state.tunables.maxGroupBytes / blockBytes
    this.#seq = this.#checkpointed = seq
  }

  get failure(): SepiolaError | undefined {
    return this.#failure
  }
  /** Whether there are frames that no checkpoint has made needless. */
  get isNeeded(): boolean {
    return this.#seq > this.#checkpointed
  }
  /** Whether the other half waits for a checkpoint. */
  get otherHalfNeedsCheckpoint(): boolean {
    return this.#otherSeq > this.#checkpointed
  }
  checkpointed(seq: number): void {
    this.#checkpointed = seq
  }

  /** Whether a record of so many bytes, with so many logged blocks, can be added now. If not, it can after a checkpoint. */
  hasSpace(bytes: number, blocks: number): boolean {
    const count = frameBlocks(lengthBytes + bytes, blocks)
    assert(count <= this.#halfBlocks, 'a record fits into half the log')
    if (this.#at + count <= this.#start + (this.#half + 1) * this.#halfBlocks) return true
    if (this.otherHalfNeedsCheckpoint) return false
    this.#otherSeq = this.#seq
    this.#half = 1 - this.#half
    this.#at = this.#start + this.#half * this.#halfBlocks
    this.#open = undefined
    return true
  }

  /** In the turn in which `hasRoom` has said yes. */
  add({ bytes, spans, written, settled }: Entry): void {
    const group = this.#open ?? this.#begin()
    group.records.push(bytes)
    group.bodyBytes += lengthBytes + bytes.length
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
  /** In the turn after the next: a sync may hold the event loop, and what this turn has to send leaves first. What comes meanwhile joins the frame. */
  #writeSoon(): void {
    this.#writing = true
    this.#env.timers.soon(this.#afterSends)
  }
  readonly #afterSends = (): void => this.#env.timers.soon(() => void this.#write())

  /** Ends the last frame: what is added from now on is behind the cut. */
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
    this.#groups.shift()
    if (this.#groups.length > 0) this.#writeSoon()
    else this.#writing = false
    for (const settled of group.settled) settled()
    const end = this.#start + 2 * this.#halfBlocks
    file.keepAhead(Math.min(end, start + count + aheadBlocks), end)
  }

  /** Everything fails from here on; what is not durable yet is told so. */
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
