// Request counters by operation. The gateway chooses the operation names and statuses, so a client cannot make the table grow.
// A gateway's further threads send what they have counted to the first.

import { setTimeout } from 'node:timers'
import { perfLatency, RGW_LATENCY_BOUNDS, type RgwPerfDump } from '../../../base/mod.ts'
import type { Threads } from '../../common/threads/mod.ts'

export interface RequestSample {
  readonly operation: string
  readonly status: number
  readonly tookMs: number
  readonly receivedBytes: number
  readonly sentBytes: number
}

const nothing = () => ({
  statuses: {} as Record<string, number>,
  count: 0,
  sumMs: 0,
  within: RGW_LATENCY_BOUNDS.map(() => 0),
  received_bytes: 0,
  sent_bytes: 0,
})

type Sums = ReturnType<typeof nothing>

const REPORT_MS = 100

function addTo(sums: Sums, added: Sums): Sums {
  for (const field of ['count', 'sumMs', 'received_bytes', 'sent_bytes'] as const) sums[field] += added[field]
  for (const [status, count] of Object.entries(added.statuses)) sums.statuses[status] = (sums.statuses[status] ?? 0) + count
  sums.within = sums.within.map((count, at) => count + (added.within[at] ?? 0))
  return sums
}

export class RgwCounters {
  readonly #operations = new Map<string, Sums>()
  readonly #dropped: Record<string, number> = { audit_webhook: 0, history: 0 }
  /** Counts the records that a consumer of the request log has dropped. */
  readonly dropped: (consumer: string, records: number) => void
  #active = 0
  onChange: (() => void) | undefined
  #timer: unknown
  readonly #report: (active: number, operations: ReadonlyMap<string, Sums>) => void

  constructor(threads: Threads) {
    this.onChange = threads.isFirst ? undefined : () => this.#reportSoon()
    this.dropped = threads.toFirst('dropped records', (consumer: string, records: number) => {
      this.#dropped[consumer] = (this.#dropped[consumer] ?? 0) + records
      this.onChange?.()
    })
    this.#report = threads.toFirst('counters', (active: number, operations: ReadonlyMap<string, Sums>) => {
      this.#active += active
      for (const [name, added] of operations) this.#operations.set(name, addTo(this.#operations.get(name) ?? nothing(), added))
      this.onChange?.()
    })
  }

  #reportSoon(): void {
    this.#timer ??= setTimeout(() => {
      this.#report(this.#active, this.#operations)
      this.#operations.clear()
      this.#active = 0
      this.#timer = undefined
    }, REPORT_MS).unref()
  }

  begun(): void {
    this.#active++
    this.onChange?.()
  }
  ended({ operation, status, tookMs, receivedBytes, sentBytes }: RequestSample): void {
    this.#active--
    const sums = this.#operations.get(operation) ?? nothing()
    if (sums.count++ === 0) this.#operations.set(operation, sums)
    sums.statuses[status] = (sums.statuses[status] ?? 0) + 1
    sums.sumMs += tookMs
    sums.received_bytes += receivedBytes
    sums.sent_bytes += sentBytes
    RGW_LATENCY_BOUNDS.forEach((seconds, at) => {
      if (tookMs <= seconds * 1000) sums.within[at] = (sums.within[at] ?? 0) + 1
    })
    this.onChange?.()
  }

  dump(): RgwPerfDump {
    const rows = [...this.#operations].map(([name, { count, sumMs, ...rest }]) => [name, { ...rest, latency: perfLatency(count, sumMs) }])
    return { qactive: this.#active, operations: Object.fromEntries(rows), dropped_records: { ...this.#dropped } }
  }
}
