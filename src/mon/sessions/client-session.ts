// The session of a client or daemon, in whichever protocol, as far as a monitor needs it.
import type { Session } from '../../msg/mod.ts'

export interface ClientSession
  extends Pick<Session, 'peer' | 'peerNonce' | 'peerAddr' | 'peerSecret' | 'closed' | 'pendingBytes' | 'send' | 'close'> {
  /** In place of its entity's, where authentication is turned off. */
  readonly grantedCaps?: Session['peerCaps'] | undefined
}
