// The OSD epoch barrier that one of Ceph's clients reports. The client has cancelled its writes to a full pool in that epoch, but they may
// still be on their way. Its messages release caps, so they wait here until the MDS has that map and has made it the barrier of all clients.
import { isInterruption, logUnless, SepiolaError } from '../../../base/mod.ts'
import type { Env } from '../../../env/mod.ts'

const RETRY_MS = 1000
const HELD_MESSAGES_MAX = 100_000
const HELD_BYTES_MAX = 64 << 20

export interface BarrierHost {
  readonly env: Env
  readonly rados: { readonly osdMap: { readonly epoch: number }; waitForLatestOsdMap(): Promise<number> }
  /** The MDS must already have the map of this epoch. */
  raiseBarrier(epoch: number): void
}

interface HeldMessage {
  readonly epoch: number
  readonly deliver: () => void
}

export class BarrierQueue {
  readonly #host: BarrierHost
  /** The highest epoch that the client has reported. It repeats that epoch in every cap message. */
  #reported = 0
  /** The highest reported epoch that has been dealt with. */
  #honoured = 0
  #held: HeldMessage[] = []
  #heldBytes = 0
  #isClosed = false

  constructor(host: BarrierHost) {
    this.#host = host
  }
  /** Counts a message from the client. @throws SepiolaError ENOMEM. */
  count(bytes: number): void {
    this.#heldBytes = this.#held.length === 0 ? 0 : this.#heldBytes + bytes
    if (this.#held.length > HELD_MESSAGES_MAX || this.#heldBytes > HELD_BYTES_MAX)
      throw new SepiolaError('ENOMEM', 'the client has sent too much while the MDS waits for an OSDMap')
  }
  report(epoch: number): void {
    this.#reported = Math.max(this.#reported, epoch)
  }
  /** Delivers a message, in order, once every barrier that was reported before it is in force. */
  pass(deliver: () => void): void {
    const epoch = this.#reported
    if (this.#held.length === 0 && epoch <= Math.max(this.#honoured, this.#host.rados.osdMap.epoch)) this.#release({ epoch, deliver })
    else if (this.#held.push({ epoch, deliver }) === 1) this.#fetchMap()
  }
  close(): void {
    this.#isClosed = true
    this.#held = []
  }

  /** Asks for the newest map rather than for the reported epoch, which may not exist. The answer covers only the reports made so far. */
  #fetchMap(): void {
    if (this.#isClosed) return
    const { env, rados } = this.#host
    const covered = this.#reported
    rados.waitForLatestOsdMap().then(
      () => {
        for (const message of this.#held.splice(0)) {
          if (message.epoch <= covered) this.#release(message)
          else this.#held.push(message)
        }
        if (this.#held.length > 0) this.#fetchMap()
      },
      (error) => {
        logUnless(error, env.log, 'cannot fetch the newest OSD map; retrying', isInterruption)
        env.timers.after(RETRY_MS, () => this.#fetchMap())
      },
    )
  }
  #release({ epoch, deliver }: HeldMessage): void {
    if (epoch > this.#honoured) {
      this.#honoured = epoch
      this.#host.raiseBarrier(Math.min(epoch, this.#host.rados.osdMap.epoch))
    }
    deliver()
  }
}
