// cephx authentication at an OSD or an MDS. The client presents a Sepiola ticket and answers a challenge to prove that it has the session key.
import { isDrawnGlobalId, SepiolaError } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import type { AuthServer, OpenedTicket } from '../../msg/mod.ts'
import { bits64, bytes, decode, encode } from '../encoding/mod.ts'
import { authorizer, Box, box, unbox } from './cephx.ts'
import { acceptAnyClient } from './none.ts'
import { type Authenticator, AuthMethod, type AuthStep } from './types.ts'

export function authenticateByTicket(server: Pick<AuthServer, 'openTicket'>, random: Random): Authenticator {
  const open = (blob: Uint8Array): OpenedTicket | 'later' | undefined => {
    try {
      return server.openTicket(blob)
    } catch (error) {
      if (error instanceof SepiolaError && error.code === 'EAGAIN') return 'later'
      throw error
    }
  }
  return (method, connectionSecret) => {
    if (method === AuthMethod.none) return acceptAnyClient(random)
    return (payload) => {
      const shown = decode(authorizer, payload)
      const ticket = open(shown.ticket.blob)
      if (ticket === 'later') return ticket
      if (ticket?.globalId !== shown.globalId || !isDrawnGlobalId(shown.globalId))
        return { refused: 'the ticket is not valid for this daemon' }
      const value = decode(bits64, random.bytes(8))
      return {
        challenge: box(ticket.sessionKey, Box.challenge, { value }, random),
        next: checkClaim(ticket, shown.globalId, value, connectionSecret, random),
      }
    }
  }
}

const checkClaim =
  (
    { name, caps, sessionKey, isGood }: OpenedTicket,
    globalId: number,
    asked: bigint,
    connectionSecret: Uint8Array,
    random: Random,
  ): AuthStep =>
  (payload) => {
    const claimed = unbox(sessionKey, Box.claim, decode(authorizer, payload).claim)
    if (claimed?.challengePlusOne !== BigInt.asUintN(64, asked + 1n))
      return { refused: `the client does not have the session key for the ticket of ${name}` }
    const reply = encode(bytes, box(sessionKey, Box.claimReply, { noncePlusOne: claimed.nonce + 1n, connectionSecret }, random))
    return { name, globalId, caps, secret: undefined, sessionKey, isGood, reply }
  }
