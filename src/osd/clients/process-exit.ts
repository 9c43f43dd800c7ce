// Finds out when a client's process has ended: the client has said so, or this machine knows. What waits for its watches then need not wait
// for their timeout, as it must where a connection has merely been lost.
import type { Env } from '../../env/mod.ts'
import type { Session } from '../../msg/types.ts'

/** A process that ends closes its connections first, and takes longer for the rest on a busy machine. */
const POLL_DELAYS_MS = [20, 200, 2000]

/** A session has ended: calls once it is certain that its client's process has, too. */
export function onProcessExit({ timers, processes }: Env, session: Session, ended: () => void): void {
  if (session.peerEnded) {
    ended()
    return
  }
  const { peerProcess = '' } = session
  if (!processes || peerProcess === '' || peerProcess === processes.self) return
  const look = ([delayMs, ...later]: readonly number[]): void => {
    if (delayMs === undefined) return
    timers.after(delayMs, () => {
      if (processes.isGone(peerProcess)) ended()
      else look(later)
    })
  }
  look(POLL_DELAYS_MS)
}
