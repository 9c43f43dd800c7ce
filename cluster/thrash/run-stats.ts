// The statistics of a thrash run, over all its workers: operations, the longest client stall, and violations.
export type Protocol = 'rados' | 's3'

export interface Fault {
  /** Seconds since the start of the run. */
  readonly at: number
  readonly what: string
  seconds: number
}

const VIOLATIONS_MAX = 100

export class RunStats {
  readonly #startMs = performance.now()
  readonly violations: string[] = []
  readonly faults: Fault[] = []
  readonly operations: Record<Protocol, number> = { rados: 0, s3: 0 }
  /** Operations whose outcome a client never learnt. */
  readonly unknown: Record<Protocol, number> = { rados: 0, s3: 0 }
  readonly longestStall: Record<Protocol, { ms: number; at: number; what: string }> = {
    rados: { ms: 0, at: 0, what: '' },
    s3: { ms: 0, at: 0, what: '' },
  }
  onFault: ((fault: Fault) => void) | undefined
  onViolation: ((what: string) => void) | undefined

  get seconds(): number {
    return (performance.now() - this.#startMs) / 1000
  }
  violation(what: string): void {
    if (this.violations.length >= VIOLATIONS_MAX) return
    const text = `at ${this.seconds.toFixed(1)} s: ${what}`
    this.violations.push(text)
    this.onViolation?.(text)
  }
  /** Records the start of a fault. @returns a function that records its end. */
  fault(what: string): () => void {
    const fault: Fault = { at: Number(this.seconds.toFixed(2)), what, seconds: 0 }
    this.faults.push(fault)
    this.onFault?.(fault)
    return () => {
      fault.seconds = Number((this.seconds - fault.at).toFixed(2))
    }
  }
  /** Times one operation, whether it succeeds or fails. */
  async timed<T>(protocol: Protocol, what: string, work: () => Promise<T>): Promise<T> {
    const begun = performance.now()
    const at = this.seconds
    try {
      return await work()
    } finally {
      this.operations[protocol]++
      const ms = performance.now() - begun
      if (ms > this.longestStall[protocol].ms) this.longestStall[protocol] = { ms: Math.round(ms), at: Number(at.toFixed(1)), what }
    }
  }
}
