// The machine's load, with Ceph's rule for scheduled scrubs. They may run while the load per CPU is below osd_scrub_load_threshold, or
// while it is falling and below the daily average.
import type { LoadPerCpu } from '../../env/mod.ts'

/** The length of the moving average: one day of samples at one per second. */
const SAMPLES = 86_400

export class MachineLoad {
  readonly #read: () => LoadPerCpu | undefined
  #daily: number | undefined

  constructor(read: () => LoadPerCpu | undefined) {
    this.#read = read
  }
  /** Called once per second. */
  sample(): void {
    const now = this.#read()
    if (now) this.#daily = this.#daily === undefined ? now[0] : (this.#daily * (SAMPLES - 1) + now[0]) / SAMPLES
  }
  isHigh(threshold: number): boolean {
    const now = this.#read()
    if (!now) return false
    const [one, , fifteen] = now
    return one >= threshold && !(one < (this.#daily ?? 0) && one < fifteen)
  }
}
