// ClientSession: the protocol-independent view that a monitor has of a client's or daemon's session.
import type { Session } from '../../msg/mod.ts'

export interface ClientSession
  extends Pick<
    Session,
    | 'peer'
    | 'peerNonce'
    | 'peerAddr'
    | 'peerSecret'
    | 'peerProcess'
    | 'peerEnded'
    | 'isInProcess'
    | 'closed'
    | 'pendingBytes'
    | 'send'
    | 'close'
  > {
  /** Used instead of the entity's capabilities when authentication is disabled. */
  readonly grantedCaps?: Session['peerCaps'] | undefined
  /** Absent if the session has a wire format of its own. */
  sendEncoded?: Session['sendEncoded']
}
