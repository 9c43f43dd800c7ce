// The MDS's listener for Ceph's clients, on the port of the native protocol. Clients authenticate with tickets, and their sessions are
// lossless.
import { SepiolaError } from '../../base/mod.ts'
import { EntityKind } from '../../ceph/encoding/mod.ts'
import {
  authenticateByTicket,
  CephListener,
  type CephListenerOptions,
  COMMAND,
  type LosslessCephHandler,
  PING,
  type ServeLosslessCeph,
} from '../../ceph/mod.ts'
import type { TimerHandle } from '../../env/mod.ts'
import type { AuthServer } from '../../msg/mod.ts'
import type { MdsDaemon } from '../daemon.ts'
import { CephCommands } from './commands.ts'
import { Mount } from './mount/mount.ts'

/** How long a client that has sent only commands may stay disconnected. `ceph tell` exits without closing its session. */
const COMMANDS_DETACHED_MS = 30_000

function serveClients(daemon: MdsDaemon): ServeLosslessCeph {
  const commands = new CephCommands(daemon)
  return (session) => {
    let mount: LosslessCephHandler | undefined
    let expiry: TimerHandle | undefined
    return {
      onMessage(message) {
        if (message.type === PING.type) return
        if (message.type === COMMAND.type) commands.serve(session, message)
        // A client can learn the daemon's next state before the daemon does. Its messages wait until both know the state.
        else if (daemon.isAwaitingState) daemon.whenStateKnown(session.defer(message))
        else (mount ??= new Mount(session, daemon)).onMessage(message)
      },
      onDisconnect() {
        if (mount) mount.onDisconnect()
        else expiry = daemon.env.timers.after(COMMANDS_DETACHED_MS, () => session.close())
      },
      onReconnect() {
        expiry?.cancel()
        mount?.onReconnect()
      },
      onEnd(reason, error) {
        expiry?.cancel()
        mount?.onEnd(reason, error)
      },
    }
  }
}

/** @param daemon returns the incarnation that listens with this nonce. No map has its address before it exists. */
export function createCephListener(
  { env, options, log }: Pick<CephListenerOptions, 'env' | 'options' | 'log'>,
  nonce: number,
  tickets: AuthServer,
  daemon: () => MdsDaemon | undefined,
): CephListener {
  let serve: ServeLosslessCeph | undefined
  const lossless: ServeLosslessCeph = (session) => {
    const running = daemon()
    if (!running) throw new SepiolaError('EAGAIN', 'this MDS is not connected to the cluster')
    return (serve ??= serveClients(running))(session)
  }
  // A client takes the id for the rank, and 0 is the only rank.
  const self = { kind: EntityKind.mds, id: 0, nonce }
  return new CephListener({ env, options, log, self, auth: authenticateByTicket(tickets, env.random), serve: { lossless } })
}
