// The limit for admin calls, which applies even if the gateway's operations wait indefinitely. A call that makes progress is never ended.
import { causedBy, causesOf } from '../../base/causes.ts'
import type { Timers } from '../../env/mod.ts'
import type { RgwRados } from './cluster.ts'
import { unreachable } from './errors.ts'

/** A gateway's own limit is shorter by default, and gives a more exact cause. */
const ADMIN_LIMIT_MS = 25_000
const CHECKS = 25
/** The maximum number of calls that have been answered with an error but still wait for the cluster. They cannot be cancelled. */
const OVERDUE_MAX = 64

const errorOf = (wait: { readonly cause: string }): Error => causedBy(unreachable(wait.cause), ...causesOf(wait))

export class StallGuard {
  readonly #timers: Timers
  readonly #rados: Pick<RgwRados, 'oldestWait'>
  #overdue = 0

  /** @internal */
  constructor(timers: Timers, rados: Pick<RgwRados, 'oldestWait'>) {
    this.#timers = timers
    this.#rados = rados
  }

  /**
   * Runs a call. A call that is given up may still complete.
   * @throws S3Error ServiceUnavailable if the connection's oldest operation stays unanswered for the limit.
   */
  run<T>(work: () => Promise<T>, limitMs = ADMIN_LIMIT_MS): Promise<T> {
    let oldest = this.#rados.oldestWait?.()
    if (oldest && this.#overdue >= OVERDUE_MAX) return Promise.reject(errorOf(oldest))
    return new Promise((resolve, reject) => {
      let idle = 0
      const timer = this.#timers.every(limitMs / CHECKS, () => {
        const now = this.#rados.oldestWait?.()
        idle = now && now.id === oldest?.id ? idle + 1 : 0
        oldest = now
        if (!now || idle < CHECKS) return
        timer.cancel()
        this.#overdue++
        reject(errorOf(now))
      })
      void work()
        .then(resolve, reject)
        .finally(() => {
          timer.cancel()
          if (idle >= CHECKS) this.#overdue--
        })
    })
  }
}
