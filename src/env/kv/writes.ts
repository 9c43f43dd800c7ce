// Implements the write guarantees of `Kv` on an engine with weaker guarantees.
//
// LevelDB writes a sequence of logs. A synced batch makes only its own log durable, because a full log is closed without a sync
// (google/leveldb issue 193). If a new log has begun since the last sync, the older logs and the directory are therefore synced too before
// the batch counts as durable. A power loss between these steps is repaired when the store is opened (recovery.ts).

import { Lock } from '../scheduling/lock.ts'
import type { KvOp } from '../types.ts'

/** An ordered store that behaves like LevelDB. */
export interface LogEngine {
  /** Writes `first` and `ops` as one batch. `sync` covers only the log that receives the batch. */
  write(first: KvOp, ops: readonly KvOp[], sync: boolean): Promise<void>
  deleteRange(range: { gte: Uint8Array; lt: Uint8Array }): Promise<void>
  /** Returns the numbers of the existing logs, with the active log last. */
  logs(): readonly number[]
  /** Succeeds if the log no longer exists, because a synced table has its content by then. */
  syncLog(log: number): Promise<void>
  /** Makes the logs' names durable. */
  syncNames(): Promise<void>
  /** Called when everything in these logs is durable. The batch resolves, and the next write begins, after it. */
  afterSync?(logs: readonly number[]): Promise<void>
}

/** Each batch starts by deleting a key that never exists. The key's last four bytes hold the number of preceding unsynced operations. */
const COUNT_PREFIX = [0, 0, 0] as const
const UNKNOWN = 0xffffffff

function countOf(uncovered: number): KvOp {
  const key = new Uint8Array(COUNT_PREFIX.length + 4)
  key.set(COUNT_PREFIX)
  new DataView(key.buffer).setUint32(COUNT_PREFIX.length, Math.min(uncovered, UNKNOWN))
  return { type: 'del', key }
}
/** Returns the count encoded in the first key that a batch deletes, or undefined for an ordinary key. */
export function uncoveredIn(key: Uint8Array): number | undefined {
  if (key.length !== COUNT_PREFIX.length + 4 || COUNT_PREFIX.some((byte, i) => key[i] !== byte)) return undefined
  const count = new DataView(key.buffer, key.byteOffset).getUint32(COUNT_PREFIX.length)
  return count === UNKNOWN ? Number.POSITIVE_INFINITY : count
}

/** Serialises writes in call order. After a failure all later writes are rejected, because they would follow a gap in the log. */
export class OrderedWrites {
  readonly #engine: LogEngine
  readonly #lock = new Lock()
  /** The log that was active at the last sync. Older logs are durable. */
  #log: number | undefined
  /** The number of operations written since the last sync. */
  #uncovered = 0
  #failure: unknown

  /** @param engine its logs must all be empty or durable. */
  constructor(engine: LogEngine) {
    this.#engine = engine
    this.#log = engine.logs().at(-1)
  }

  /** Durable once this batch or a later one with `sync` resolves. */
  batch(ops: readonly KvOp[], sync: boolean): Promise<void> {
    return this.#inTurn(async () => {
      await this.#engine.write(countOf(this.#uncovered), ops, sync)
      if (sync) await this.#cover()
      else this.#uncovered += ops.length + 1
    })
  }

  deleteRange(range: { gte: Uint8Array; lt: Uint8Array }): Promise<void> {
    return this.#inTurn(async () => {
      this.#uncovered = Number.POSITIVE_INFINITY // the engine does not report the number
      await this.#engine.deleteRange(range)
    })
  }

  /** Records that the last synced batches were durable, so that their loss is detected as damage. */
  close(sync = false): Promise<void> {
    return this.#failure === undefined ? this.batch([], sync) : Promise.resolve()
  }

  /** Makes the older logs durable after a synced batch has been written. */
  async #cover(): Promise<void> {
    const logs = this.#engine.logs()
    const log = logs.at(-1)
    if (log !== this.#log) {
      for (const older of logs) if (older !== log && older >= (this.#log ?? 0)) await this.#engine.syncLog(older)
      await this.#engine.syncNames()
      this.#log = log
    }
    this.#uncovered = 0
    if (this.#engine.afterSync) await this.#engine.afterSync(logs)
  }

  #inTurn(write: () => Promise<void>): Promise<void> {
    return this.#lock.run(async () => {
      if (this.#failure !== undefined) throw this.#failure
      try {
        await write()
      } catch (error) {
        this.#failure = error
        throw error
      }
    })
  }
}
