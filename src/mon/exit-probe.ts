// Finds daemons that have exited. A dead daemon's port refuses connections, so the monitors need not wait for its beacons to time out.
// A daemon is probed when its session closes, and by the leader when it has missed beacons.
import type { Endpoint, Env } from '../env/mod.ts'

/** The delays before each probe. A killed process loses its sessions slightly before its port closes, so the probe is retried. */
const TRIES_AFTER_MS = [0, 50, 250, 1000]
const CONNECT_TIMEOUT_MS = 1000

export interface Suspect {
  /** Identifies the daemon's process instance. */
  readonly instance: string
  readonly addr: Endpoint
  /** The delay before the first probe. */
  readonly delayMs?: number
  /** Returns true while the map shows this instance as running. */
  isInMap(): boolean
  onExited(): void
}

export class ExitProbe {
  readonly #env: Env
  readonly #running = new Set<string>()
  #closed = false

  constructor(env: Env) {
    this.#env = env
  }

  suspect(suspect: Suspect): void {
    if (this.#running.has(suspect.instance)) return
    this.#running.add(suspect.instance)
    this.#try(suspect, 0, suspect.delayMs)
  }
  close(): void {
    this.#closed = true
  }

  #try(suspect: Suspect, n: number, afterMs = TRIES_AFTER_MS[n]): void {
    const isWanted = (): boolean => !this.#closed && suspect.isInMap()
    const end = (): void => void this.#running.delete(suspect.instance)
    if (afterMs === undefined || !isWanted()) return void end()
    const next = (): void => this.#try(suspect, n + 1)
    this.#env.timers.after(afterMs, () => {
      if (!isWanted()) return end()
      const { host, port } = suspect.addr
      this.#env.network.connect({ host, port }, { timeoutMs: CONNECT_TIMEOUT_MS, mayBeLocal: true }).then(
        (connection) => {
          connection.onClose = () => {}
          connection.destroy()
          next()
        },
        (error: { code?: string }) => {
          if (error.code !== 'ECONNREFUSED') return next()
          end()
          if (isWanted()) suspect.onExited()
        },
      )
    })
  }
}
