// An ordered store's medium, as LevelDB uses it: batches go into a log, a full log is closed without a sync and becomes a synced table a little later.
//
// What survives `crash`: tables; of each log, if its name was durable, what a sync had covered of it; of its later batches any, for their pages reach the
// disk in any order. What is left is then read as a start reads it (kv/recovery.ts).
import { judgeLogs, type LoggedBatch } from '../kv/recovery.ts'
import type { SimRandom } from './random.ts'
import { SortedMap } from './sorted-map.ts'

export type KvChange = { readonly key: string; readonly value: Uint8Array | undefined }

interface Batch extends LoggedBatch {
  readonly changes: readonly KvChange[]
}

function applyTo(map: SortedMap, changes: readonly KvChange[]): void {
  for (const { key, value } of changes) {
    if (value) map.set(key, value)
    else map.delete(key)
  }
}
function copyMap(map: SortedMap): SortedMap {
  const copy = new SortedMap()
  for (const [key, value] of map.snapshot(undefined, undefined, false)) copy.set(key, value)
  return copy
}

class SimLog {
  readonly number: number
  readonly batches: Batch[] = []
  /** So many of them a sync has covered. */
  #synced = 0
  /** So many of them fit into it. */
  readonly capacity: number
  named = false
  bytes = 0

  constructor(number: number, room: number) {
    this.number = number
    this.capacity = room
  }
  synced(batches: number): void {
    this.#synced = Math.max(this.#synced, batches)
  }
  settle(): void {
    this.#synced = this.batches.length
    this.named = true
  }
  surviving(random: SimRandom): Batch[] {
    if (!this.named && random.chance(0.5)) return []
    const kept = random.pick([0, 0.5, 0.9, 1])
    return this.batches.filter((_, i) => i < this.#synced || random.chance(kept))
  }
  copy(): SimLog {
    const copy = new SimLog(this.number, this.capacity)
    copy.batches.push(...this.batches)
    copy.#synced = this.#synced
    copy.named = this.named
    copy.bytes = this.bytes
    return copy
  }
}

export class KvMedium {
  #tables: SortedMap
  #current: SortedMap
  /** Those whose content is not in tables yet, the one in use last. */
  #logs: SimLog[] = []
  #sequence = 1
  open = false
  /** Set when a power loss has taken what had been durable. */
  damage: string | undefined

  constructor(tables = new SortedMap(), current = new SortedMap()) {
    this.#tables = tables
    this.#current = current
  }
  /** What a reader sees. */
  get current(): SortedMap {
    return this.#current
  }
  get logs(): readonly SimLog[] {
    return this.#logs
  }

  /** Space that the logs take beside the tables, replaced and deleted values included. */
  get logBytes(): number {
    return this.#logs.reduce((sum, { bytes }) => sum + bytes, 0)
  }
  /** The size of the table that the logs would become. */
  get flushBytes(): number {
    const sizes = new Map<string, number>()
    for (const { changes } of this.#logs.flatMap(({ batches }) => batches)) {
      for (const { key, value } of changes) sizes.set(key, key.length + (value?.length ?? 0))
    }
    return [...sizes.values()].reduce((sum, bytes) => sum + bytes, 0)
  }
  /** A new log begins, and the older logs become tables. */
  compact(random: SimRandom): void {
    this.#logs.push(this.#newLog(random))
    this.#toTables()
  }

  /** As LevelDB does when it opens a store: all that the logs hold goes into tables, and a new log begins. */
  begin(random: SimRandom): void {
    this.settle()
    this.#tables = copyMap(this.#current)
    this.#logs = [this.#newLog(random)]
    this.settle()
  }
  /** Everything as it is now is durable. */
  settle(): void {
    for (const log of this.#logs) log.settle()
  }

  /** @returns the log that has the batch. */
  write(changes: readonly KvChange[], uncovered: number | undefined, random: SimRandom): SimLog {
    let log = this.#logs.at(-1) as SimLog
    if (log.batches.length >= log.capacity) {
      this.#toTables() // a full log waits until the one before it is in tables
      log = this.#newLog(random)
      this.#logs.push(log)
    } else if (this.#logs.length > 1 && random.chance(0.2)) this.#toTables()
    log.batches.push({ sequence: this.#sequence, operations: changes.length, uncovered, changes })
    this.#sequence += changes.length
    for (const { key, value } of changes) log.bytes += key.length + (value?.length ?? 0)
    applyTo(this.#current, changes)
    return log
  }
  #newLog(random: SimRandom): SimLog {
    return new SimLog((this.#logs.at(-1)?.number ?? 0) + 1, 1 + random.below(random.pick([4, 40, 400])))
  }
  #toTables(): void {
    for (const { batches } of this.#logs.splice(0, this.#logs.length - 1)) for (const { changes } of batches) applyTo(this.#tables, changes)
  }

  crash(random: SimRandom): void {
    const left = this.#logs.map((log) => log.surviving(random))
    const batches = left.flat()
    const first = this.#logs.find((log) => log.batches.length > 0)?.batches[0]
    const verdict = judgeLogs(batches, first !== undefined && batches[0] !== first)
    if (verdict.kind === 'damaged') this.damage = 'changes that had been durable are missing from its log'
    for (const { changes } of verdict.kind === 'whole' ? batches : batches.slice(0, verdict.before)) applyTo(this.#tables, changes)
    this.#logs = []
    this.#current = copyMap(this.#tables)
    this.open = false
  }

  copy(): KvMedium {
    const copy = new KvMedium(copyMap(this.#tables), copyMap(this.#current))
    copy.#logs = this.#logs.map((log) => log.copy())
    copy.#sequence = this.#sequence
    copy.damage = this.damage
    return copy
  }
}
