// Request counters by operation. The gateway chooses the operation names and statuses, so a client cannot make the table grow.
import { perfLatency, RGW_LATENCY_BOUNDS, type RgwPerfDump } from '../../../base/mod.ts'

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

export class RgwCounters {
  readonly #operations = new Map<string, ReturnType<typeof nothing>>()
  #active = 0
  onChange: (() => void) | undefined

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
    return { qactive: this.#active, operations: Object.fromEntries(rows) }
  }
}
