// This OSD's messages for the cluster log. They are buffered until the monitors acknowledge them. When the buffer is full, the oldest
// message is dropped.
import type { MessageName, pb } from '../../../proto/mod.ts'
import type { Env } from '../../env/mod.ts'

export type ClogLevel = 'debug' | 'info' | 'warn' | 'error'

const KEPT_MAX = 256
const DELAY_MS = 20

export class ClusterLog {
  readonly #env: Env
  readonly #report: (type: MessageName, body: object, options: { keep: string }) => void
  readonly #forget: (slot: string) => void
  #lines: pb.LogEntry.$Properties[] = []
  #seq = 0
  #armed = false

  constructor(env: Env, report: (type: MessageName, body: object, options: { keep: string }) => void, forget: (slot: string) => void) {
    this.#env = env
    this.#report = report
    this.#forget = forget
  }

  add(level: ClogLevel, text: string): void {
    this.#lines.push({ stampMs: this.#env.clock.now(), seq: ++this.#seq, level, channel: 'cluster', text })
    if (this.#lines.length > KEPT_MAX) this.#lines.shift()
    if (this.#armed) return
    this.#armed = true
    this.#env.timers.after(DELAY_MS, () => {
      this.#armed = false
      this.#send()
    })
  }
  #send(): void {
    if (this.#lines.length > 0) this.#report('ClusterLog', { entries: this.#lines, lastSeq: this.#seq }, { keep: 'clog' })
  }
  acknowledged(lastSeq: number): void {
    this.#lines = this.#lines.filter(({ seq }) => (seq ?? 0) > lastSeq)
    if (this.#lines.length === 0) this.#forget('clog')
    else this.#send()
  }
}
