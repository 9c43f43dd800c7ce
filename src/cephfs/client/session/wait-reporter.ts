// Says what calls wait for, once they have waited for a moment: whoever runs a program that stands still is to know who holds it up.
import type { Env } from '../../../env/mod.ts'
import type { MdsInfo } from '../../../maps/mod.ts'
import type { ClusterPort } from '../cluster-port.ts'

const CHECK_MS = 1500
const REPEAT_MS = 30_000

export class WaitReporter {
  readonly #port: ClusterPort
  readonly #timer: { cancel(): void }
  #before: string | undefined
  /** When. */
  readonly #reportedAt = new Map<string, number>()

  /** `blocked`: what all calls wait for now, if there are any and the metadata server cannot be asked. */
  constructor(port: ClusterPort, blocked: () => string | undefined) {
    this.#port = port
    this.#timer = port.env.timers.every(CHECK_MS, () => {
      const now = blocked()
      if (now !== undefined && now !== this.#before) this.report(now)
      this.#before = now
    })
  }
  report(what: string): void {
    const now = this.#port.env.clock.monotonic()
    for (const [said, atMs] of this.#reportedAt) if (now - atMs > REPEAT_MS) this.#reportedAt.delete(said)
    // Many calls may wait for one client.
    if (this.#reportedAt.has(what)) return
    this.#reportedAt.set(what, now)
    this.#port.onWait?.(what)
  }
  end(): void {
    this.#timer.cancel()
  }
}

/** What is missing while nobody serves a file system. */
export function describeMdsWait(fs: string | undefined, holder: MdsInfo | undefined): string {
  if (fs === undefined) return 'the monitors to tell of file systems'
  const now = holder ? `mds.${holder.name} ${holder.state === 'up:active' ? 'does not answer' : `is ${holder.state}`}` : 'there is none now'
  return `an active metadata server of file system ${fs}: ${now}`
}

/** A client's process, by Ceph's names, for others that it holds up. */
export function processMetadata({ machine, processes }: Env): Record<string, string> {
  return { ...(machine?.['hostname'] && { hostname: machine['hostname'] }), ...(processes && { pid: String(processes.pid) }) }
}
