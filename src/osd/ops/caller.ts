// The identity of the client that sent an operation: its entity and instance, as used by the blocklist, watches and locks.
import { ANY_HOST, instanceString, type MapAddr } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'

export interface Caller {
  /** The client's entity name. */
  readonly client: string
  /** The client instance: the host that it connected from, port 0 and its nonce. */
  readonly instance: MapAddr
  /** Whether this is a Ceph client, for which object classes use Ceph's encoding. */
  readonly speaksCeph?: boolean
}
export const callerOf = (session: Session): Caller => ({
  client: session.peer,
  instance: { host: session.peerAddr?.host ?? ANY_HOST, port: 0, nonce: session.peerNonce },
  speaksCeph: session.speaksCeph ?? false,
})
/** HOST:0/NONCE. */
export const addrOf = ({ instance }: Caller): string => instanceString(instance)
