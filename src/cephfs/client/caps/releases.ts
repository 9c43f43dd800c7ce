// Cap releases. They are collected and sent to the MDS in batches, after the event loop turn that evicted their inodes.
import type { pb } from '../../../../proto/mod.ts'
import type { ClusterPort } from '../cluster-port.ts'
import type { MdsSession } from '../session/session.ts'

const RELEASES_MAX = 1000

export class CapReleases {
  readonly #port: ClusterPort
  readonly #session: () => MdsSession
  readonly #releases: pb.CapRelease.$Properties[] = []
  #isSending = false

  constructor(port: ClusterPort, session: () => MdsSession) {
    this.#port = port
    this.#session = session
  }
  add(release: pb.CapRelease.$Properties): void {
    this.#releases.push(release)
    if (this.#isSending) return
    this.#isSending = true
    this.#port.env.timers.soon(() => {
      this.#isSending = false
      while (this.#releases.length > 0) {
        const caps = this.#releases.splice(0, RELEASES_MAX)
        this.#session().send('ClientCapRelease', { caps })
      }
    })
  }
  /** Discards unsent releases. A reconnect reports only the caps that are still held, so the new MDS does not need them. */
  clear(): void {
    this.#releases.length = 0
  }
}
