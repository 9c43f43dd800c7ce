// Low disk space tracking for the monitors' health checks. The state is kept in memory, because a monitor with a full disk cannot commit.
// A monitor reports to its peers every second while its space is low, and once more after it has recovered.
import { fromUtf8, utf8 } from '../base/mod.ts'

/** The name of these reports in `MonMemory` messages. Older releases ignore it. */
export const DISK_REPORT = 'disk'
/** Less than OSDs leave free on a shared file system, so the cluster's own data does not normally raise the warning. */
const LOW_BYTES = 5 << 20
const EXPIRES_AFTER_MS = 5000

export class LowDisks {
  readonly #own: string
  readonly #freeBytes = new Map<string, number>()
  readonly #reportedMs = new Map<string, number>()

  constructor(own: string) {
    this.#own = own
  }

  /** The free bytes of each monitor that is low on space, by its name. */
  get freeBytes(): ReadonlyMap<string, number> {
    return this.#freeBytes
  }

  /** Called every second. @returns the report for the other monitors, if one is due. */
  tick(ownFreeBytes: number, nowMs: number): Uint8Array | undefined {
    const isDue = ownFreeBytes < LOW_BYTES || this.#freeBytes.has(this.#own)
    this.#record(this.#own, ownFreeBytes, nowMs)
    for (const [name, atMs] of this.#reportedMs) if (nowMs - atMs > EXPIRES_AFTER_MS) this.#freeBytes.delete(name)
    return isDue ? utf8(String(ownFreeBytes)) : undefined
  }

  receive(name: string, report: Uint8Array, nowMs: number): void {
    this.#record(name, Number(fromUtf8(report)), nowMs)
  }

  #record(name: string, freeBytes: number, nowMs: number): void {
    this.#reportedMs.set(name, nowMs)
    if (freeBytes < LOW_BYTES) this.#freeBytes.set(name, freeBytes)
    else this.#freeBytes.delete(name)
  }
}
