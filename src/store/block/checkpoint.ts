// Checkpoints. A checkpoint moves the on-disk state forward atomically. Until then, changes exist only in memory and in the log. It writes
// the logged blocks to their final locations and syncs them. It then writes all changed records and its own sequence number to the KV store
// in one synced batch, so the KV store is always exactly at a checkpoint. Only then may the log and the freed blocks up to that point be
// reused.
import { pb } from '../../../proto/mod.ts'
import type { Env, Kv, KvOp, TimerHandle } from '../../env/mod.ts'
import { numbersOf } from './allocator.ts'
import type { BlocksByNumber, DeferredBlock } from './deferred-blocks.ts'
import { type BinaryKey, CHECKPOINT_KEY, fromKeyBytes, keyBytes, STATS_KEY, SWEPT_KEY } from './keys.ts'
import type { KeyRange, PendingChange } from './kv-view.ts'
import type { Cut, Log } from './log.ts'
import { replaceMarker } from './markers.ts'
import { seal } from './seal.ts'
import { encodeTotals, type StoreState } from './state.ts'

/** More freed blocks than this trigger a checkpoint, which makes them reusable. */
const MAX_FREED_BLOCKS = 16_384
const MAX_RUN_BLOCKS = 1024
/** The amount of work per turn of the event loop. */
const RUNS_IN_TURN = 64
const RECORDS_IN_TURN = 4096
/** When the changes in memory exceed this multiple of `applyBytes`, transactions wait for the checkpoint. */
const OVERFLOW_AT = 4

export function kvOp(key: BinaryKey, value: Uint8Array | undefined): KvOp {
  const bytes = keyBytes(key)
  return value ? { type: 'put', key: bytes, value: seal(bytes, value) } : { type: 'del', key: bytes }
}
export const checkpointOp = (record: pb.StoreCheckpoint.$Properties): KvOp => kvOp(CHECKPOINT_KEY, pb.StoreCheckpoint.encode(record))

export function rangesOfCheckpoint({ ranges }: pb.StoreCheckpoint): KeyRange[] {
  const keys = ranges.map(fromKeyBytes)
  return keys.flatMap((gte, i) => (i % 2 === 0 ? [{ gte, lt: keys[i + 1] as BinaryKey }] : []))
}
/** Deletes key ranges without a sync. The checkpoint record lists them until the next checkpoint, whose sync covers the deletion. */
export async function deleteRanges(kv: Kv, ranges: readonly KeyRange[]): Promise<void> {
  for (const { gte, lt } of ranges) await kv.deleteRange({ gte: keyBytes(gte), lt: keyBytes(lt) })
}

/** Groups blocks that are adjacent in the file, so that each group takes one write. */
export function blockRuns(blocks: BlocksByNumber): { start: number; chunks: Uint8Array[] }[] {
  const runs: { start: number; chunks: Uint8Array[] }[] = []
  for (const number of Uint32Array.from(blocks.keys()).sort()) {
    const { bytes } = blocks.get(number) as DeferredBlock
    const last = runs[runs.length - 1]
    if (last && last.start + last.chunks.length === number && last.chunks.length < MAX_RUN_BLOCKS) last.chunks.push(bytes)
    else runs.push({ start: number, chunks: [bytes] })
  }
  return runs
}

/**
 * Writes the current in-memory state as the checkpoint at `cut`. Only one call may run at a time.
 * @param from the sequence number of the previous checkpoint.
 * @param turn yields to the event loop.
 */
export async function writeCheckpoint(state: StoreState, from: number, cut: Cut, turn: () => Promise<void>): Promise<void> {
  const { file, view, leases } = state
  state.cache.makeRecords()
  if (state.cache.hasSeenDamage) state.summary.abandon()
  view.put(STATS_KEY, encodeTotals(state.totals, state.summary.makeRecords()))
  const progress = state.copies.progressAt?.(cut.seq)
  if (progress) view.put(SWEPT_KEY, progress)
  state.marker = replaceMarker(view, state.marker, cut.seq)
  const records = view.take()
  const { blocks, freed, ranges } = state.closeGeneration()
  // Blocks are overwritten in place, so their log records must be durable first.
  await cut.durable
  const isOverwritten = blocks.size > 0 && numbersOf(cut.placed).some((block) => blocks.has(block))
  // Mark the last frame as complete first. Otherwise a replay would see the overwritten data and treat the frame as torn.
  if (isOverwritten) await view.kv.batch([checkpointOp({ seq: from, whole: cut.seq })], { sync: true })
  const runs = blockRuns(blocks)
  for (let i = 0; i < runs.length; i += RUNS_IN_TURN) {
    if (i > 0) await turn()
    await Promise.all(runs.slice(i, i + RUNS_IN_TURN).map(({ start, chunks }) => file.write(start, chunks.length, chunks)))
  }
  if (runs.length > 0) await file.sync()
  const ops = [checkpointOp({ seq: cut.seq, ranges: ranges.flatMap(({ gte, lt }) => [keyBytes(gte), keyBytes(lt)]) })]
  for (let i = 0; i < records.length; i++) {
    if (i % RECORDS_IN_TURN === RECORDS_IN_TURN - 1) await turn()
    const { key, value } = records[i] as PendingChange
    ops.push(kvOp(key, value))
  }
  await view.kv.batch(ops, { sync: true })
  view.stored()
  state.closed = undefined
  blocks.release()
  for (const block of freed) leases.free(block)
  await deleteRanges(view.kv, ranges)
  state.checkpoints++
}

export interface CheckpointHooks {
  /** @returns a promise that the checkpoint must wait for, if any. */
  readonly beforeCheckpoint: () => Promise<unknown> | undefined
  readonly afterCheckpoint: () => void
}

/** Schedules checkpoints. */
export class Checkpoints {
  readonly #state: StoreState
  readonly #log: Log
  readonly #env: Pick<Env, 'timers' | 'rare' | 'runsCostlyChecks'>
  readonly #applyAll: () => void
  readonly #hooks: CheckpointHooks
  #seq: number
  #timer: TimerHandle | undefined
  #running: Promise<void> | undefined
  /** The checkpoint that starts when the running one has finished. */
  #next: Promise<void> | undefined

  /** @param applyAll applies all logged transactions. */
  constructor(
    state: StoreState,
    log: Log,
    env: Pick<Env, 'timers' | 'rare' | 'runsCostlyChecks'>,
    seq: number,
    applyAll: () => void,
    hooks: CheckpointHooks,
  ) {
    this.#hooks = hooks
    this.#state = state
    this.#log = log
    this.#env = env
    this.#seq = seq
    this.#applyAll = applyAll
  }

  /** Whether transactions must wait for `make`. */
  get isOverdue(): boolean {
    return this.#state.open.bytes > OVERFLOW_AT * this.#state.tunables.applyBytes
  }

  /** Called after a record has been added to the log. */
  changed(): void {
    if (this.#next) return
    const { open, tunables } = this.#state
    const isFull =
      open.bytes > tunables.applyBytes || open.freed.length > MAX_FREED_BLOCKS || (this.#log.otherHalfNeedsCheckpoint && !this.#running)
    if (isFull || this.#env.rare('store.checkpoint now')) void this.make()
    else this.#timer ??= this.#env.timers.after(Math.min(tunables.applyDelayMs, tunables.checkpointIdleMs), () => void this.make())
  }

  /** Resolves when everything currently in the log has been checkpointed, or when the store has failed. */
  make(): Promise<void> {
    this.#next ??= (this.#running ?? Promise.resolve()).then(() => {
      this.#next = undefined
      const running = this.#run().then(() => {
        if (this.#running === running) this.#running = undefined
      })
      this.#running = running
      return running
    })
    return this.#next
  }

  async #run(): Promise<void> {
    this.#timer?.cancel()
    this.#timer = undefined
    try {
      const prepared = this.#log.isNeeded && !this.#log.failure ? this.#hooks.beforeCheckpoint() : undefined
      if (prepared) await prepared
      if (this.#log.isNeeded) this.#applyAll()
      if (!this.#log.isNeeded || this.#log.failure) return
      const cut = this.#log.cut()
      await writeCheckpoint(this.#state, this.#seq, cut, () => new Promise((resolve) => this.#env.timers.soon(resolve)))
      if (this.#env.runsCostlyChecks) this.#state.allocator.assertInvariants()
      this.#seq = cut.seq
      this.#log.checkpointed(cut.seq)
      this.#hooks.afterCheckpoint()
    } catch (error) {
      this.#log.fail(error)
    }
  }
}
