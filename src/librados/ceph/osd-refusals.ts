// Decides whether a failed connection to an OSD fails the requests that wait for it. Normally they keep waiting, as in Ceph's own clients.
import type { SepiolaError } from '../../base/mod.ts'
import { Refusal } from '../../ceph/client.ts'
import type { Env } from '../../env/mod.ts'
import { RadosError } from '../types.ts'
import type { MonSession } from './mon-session.ts'

/** The time in which a refused ticket is renewed several times, and in which an OSD can fetch the secrets that it lacks. */
const REFUSED_MS_MAX = 5000
/** A longer pause between two refusals means that the client has not been trying. */
const PAUSE_MS_MAX = 2000

type Monitor = Pick<MonSession, 'current' | 'refusal'>

export class OsdRefusals {
  readonly #clock: Env['clock']
  readonly #monitor: Monitor
  #wasAccepted = false
  /** The current series of refusals. */
  #series: { readonly firstMs: number; lastMs: number } | undefined

  constructor(clock: Env['clock'], monitor: Monitor) {
    this.#clock = clock
    this.#monitor = monitor
  }

  accepted(): void {
    this.#wasAccepted = true
  }

  judge(osd: number, failure: SepiolaError): RadosError | undefined {
    const unreachable = `cannot connect to osd.${osd}`
    if (failure instanceof Refusal && failure.code === 'EOPNOTSUPP')
      return new RadosError(failure.code, `${unreachable} at ${failure.message}`)
    // Without a monitor, the client gets neither a new ticket nor the new address of a restarted OSD.
    const { refusal, current } = this.#monitor
    if (refusal) return new RadosError(refusal.code, `${unreachable}, and the monitors no longer accept this client (${refusal.message})`)
    // Ceph 20 refuses a key without OSD capabilities in the same way as a stale ticket. Ceph 16 accepts it, and denies each operation.
    if (this.#wasAccepted || !current || failure.code !== 'EACCES') return undefined
    const nowMs = this.#clock.monotonic()
    if (!this.#series || nowMs - this.#series.lastMs > PAUSE_MS_MAX) this.#series = { firstMs: nowMs, lastMs: nowMs }
    this.#series.lastMs = nowMs
    if (nowMs - this.#series.firstMs < REFUSED_MS_MAX) return undefined
    return new RadosError('EACCES', `${unreachable} at ${failure.message}; check that the client's key has valid osd capabilities`)
  }
}
