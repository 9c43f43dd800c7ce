// Detection of a client process's exit, either from the client's own announcement or from the local process table. Operations that wait for
// the client's watches can then continue immediately. After a mere loss of the connection they must wait for the watch timeout.
import type { Env } from '../../env/mod.ts'
import type { Session } from '../../msg/types.ts'

/** An exiting process closes its connections first, and may take a while to disappear on a busy machine. */
const POLL_DELAYS_MS = [20, 200, 2000]

/** Call this when a session has ended. `ended` is called once the client's process is known to have exited. */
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
