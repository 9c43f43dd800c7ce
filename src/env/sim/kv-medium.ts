// The medium of a simulated ordered store, modelled on LevelDB. Batches go into a log. A full log is closed without a sync, and becomes a
// synced table a little later.
//
// Tables survive `crash`. If a log's name was durable, its synced batches survive. Any subset of its later batches may survive, because
// pages reach the disk in any order. The survivors then go through normal recovery (kv/recovery.ts).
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
  /** The number of batches that a sync has covered. */
  #synced = 0
  /** The number of batches that fit into the log. */
  readonly capacity: number
  named = false
  bytes = 0

  constructor(number: number, capacity: number) {
    this.number = number
    this.capacity = capacity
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
  /** The logs that are not yet in tables, with the active log last. */
  #logs: SimLog[] = []
  #sequence = 1
  /** The changes of a batch whose sync has failed. They are in the log, but readers see them only after the next opening. */
  #unconfirmed: readonly KvChange[] = []
  open = false
  /** Set when a power loss has destroyed durable data. */
  damage: string | undefined
  /** Whether all contents came through the store's own writes. If not, it loses its voucher when it is opened. */
  isVerifiable = false

  constructor(tables = new SortedMap(), current = new SortedMap()) {
    this.#tables = tables
    this.#current = current
  }
  /** The contents that a reader sees. */
  get current(): SortedMap {
    return this.#current
  }
  get logs(): readonly SimLog[] {
    return this.#logs
  }

  /** The space that the logs use in addition to the tables, including replaced and deleted values. */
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
    applyTo(this.#current, this.#unconfirmed)
    this.#unconfirmed = []
    this.settle()
    this.#tables = copyMap(this.#current)
    this.#logs = [this.#newLog(random)]
    this.settle()
  }
  /** Makes the current contents durable. */
  settle(): void {
    for (const log of this.#logs) log.settle()
  }

  /** @returns the log that received the batch. */
  write(changes: readonly KvChange[], uncovered: number | undefined, random: SimRandom): SimLog {
    applyTo(this.#current, changes)
    return this.#append(changes, uncovered, random)
  }
  /** Records a batch whose sync fails. The next opening finds it unless its pages have left the page cache. */
  failWrite(changes: readonly KvChange[], uncovered: number | undefined, random: SimRandom): void {
    if (random.chance(0.5)) return
    this.#unconfirmed = changes
    this.#append(changes, uncovered, random)
  }
  #append(changes: readonly KvChange[], uncovered: number | undefined, random: SimRandom): SimLog {
    let log = this.#logs.at(-1) as SimLog
    if (log.batches.length >= log.capacity) {
      this.#toTables() // a full log waits until the previous log is in tables
      log = this.#newLog(random)
      this.#logs.push(log)
    } else if (this.#logs.length > 1 && random.chance(0.2)) this.#toTables()
    log.batches.push({ sequence: this.#sequence, operations: changes.length, uncovered, changes })
    this.#sequence += changes.length
    for (const { key, value } of changes) log.bytes += key.length + (value?.length ?? 0)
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
    this.#unconfirmed = []
    this.#current = copyMap(this.#tables)
    this.open = false
  }

  copy(): KvMedium {
    const copy = new KvMedium(copyMap(this.#tables), copyMap(this.#current))
    copy.#logs = this.#logs.map((log) => log.copy())
    copy.#sequence = this.#sequence
    copy.#unconfirmed = this.#unconfirmed
    copy.damage = this.damage
    copy.isVerifiable = this.isVerifiable
    return copy
  }
}
