// The client side of the messenger v2 handshake, for a lossy session. handshake.ts shows the order of the frames.
import { errno, errorText, SepiolaError } from '../../base/mod.ts'
import type { ClientAuthResult, ClientAuthSteps } from '../auth/types.ts'
import { AuthMethod } from '../auth/types.ts'
import { AddrKind, BadEncoding, type EntityAddr, EntityKind } from '../encoding/mod.ts'
import { CLIENT_FEATURES } from '../maps/release.ts'
import { LOSSY, Mode } from './control.ts'
import { Tag } from './frames.ts'
import { type HandshakeSteps, type HandshakeWire, payloadOf } from './handshake-wire.ts'
import { SecureMode } from './secure-mode.ts'

const AUTH_ROUNDS_MAX = 4
/** A monitor gives the same answer in each case. */
const MON_REFUSAL_CAUSES = ': the key is wrong, or the client does not exist or has no mon capabilities'

/** The daemon is reachable, but does not accept this client. EACCES concerns the credentials, and EOPNOTSUPP the settings. */
export class Refusal extends SepiolaError {}

/** The instance address that a client declares on all its connections. */
export interface ClientAddress {
  readonly nonce: number
  /** Set by the first handshake to the host that the daemon sees. */
  host: string | undefined
}

export interface ClientTerms {
  readonly self: ClientAddress
  /** An EntityKind. */
  readonly peerKind: number
  /** AuthMethod values and Mode values, each in order of preference. */
  readonly methods: readonly number[]
  readonly modes: readonly number[]
  authenticate(method: number): ClientAuthSteps
}

const namesOf = (table: Readonly<Record<string, number>>, values: readonly number[]): string =>
  values.map((value) => Object.keys(table).find((name) => table[name] === value) ?? String(value)).join(', ') || 'nothing'

/** @throws Refusal, or another SepiolaError if a later attempt may succeed. */
export function* shakeHands(wire: HandshakeWire, dialled: EntityAddr, terms: ClientTerms): HandshakeSteps<void> {
  wire.sendBanner()
  const banner = yield* wire.readBanner()
  if (banner === 'other') throw new SepiolaError('EIO', "the peer does not use Ceph's messenger v2, whose usual port is 3300")
  if (banner === 'unsupported') throw new Refusal('EOPNOTSUPP', 'the daemon does not support revision 1 of messenger v2; upgrade Ceph')
  wire.send('hello', { kind: EntityKind.client, peer: dialled })
  const hello = yield* wire.expect('hello')
  if (hello.kind !== terms.peerKind) {
    const [found, wanted] = [hello.kind, terms.peerKind].map((kind) => namesOf(EntityKind, [kind]))
    throw new SepiolaError('EIO', `the daemon at this address has the type ${found}, not ${wanted}`)
  }
  const { self } = terms
  self.host ??= hello.peer.host
  const { globalId, sessionKey } = yield* authenticate(wire, terms)
  yield* wire.exchangeSignatures(sessionKey)
  const addrs = [{ kind: AddrKind.any, host: self.host, port: 0, nonce: self.nonce }]
  wire.send('clientIdent', { addrs, dialled, id: globalId, sequence: 1, supported: CLIENT_FEATURES, flags: LOSSY })
  const frame = yield* wire.frame()
  const missing =
    frame.tag === Tag.identMissingFeatures
      ? payloadOf('identMissingFeatures', frame)
      : payloadOf('serverIdent', frame).required & ~CLIENT_FEATURES
  if (missing !== 0n)
    throw new Refusal('EOPNOTSUPP', `the cluster requires the client features 0x${missing.toString(16)}, which Sepiola lacks`)
}

function* authenticate(wire: HandshakeWire, terms: ClientTerms): HandshakeSteps<ClientAuthResult & { globalId: number }> {
  let untried = terms.methods
  for (;;) {
    const [method = AuthMethod.cephx, ...others] = untried
    const modes = terms.modes.filter((mode) => mode === Mode.crc || method === AuthMethod.cephx)
    const steps = terms.authenticate(method)
    wire.send('authRequest', { method, modes, payload: steps.request })
    let frame = yield* wire.frame()
    for (let round = 0; frame.tag === Tag.authReplyMore && round < AUTH_ROUNDS_MAX; round++) {
      wire.send('authRequestMore', steps.answer(payloadOf('authReplyMore', frame)))
      frame = yield* wire.frame()
    }
    if (frame.tag !== Tag.authBadMethod) {
      const { globalId, mode, payload } = payloadOf('authDone', frame)
      if (!modes.includes(mode))
        throw new BadEncoding(`the daemon chose the connection mode ${namesOf(Mode, [mode])}, which was not offered`)
      const result = steps.finish(globalId, payload)
      if (mode === Mode.secure) wire.framing = new SecureMode(result.connectionSecret, 'client')
      return { ...result, globalId }
    }
    const allowed = payloadOf('authBadMethod', frame)
    untried = others.filter((other) => allowed.methods.includes(other))
    if (untried.length > 0) continue
    if (!allowed.methods.includes(method)) {
      const [ours, theirs] = [terms.methods, allowed.methods].map((methods) => namesOf(AuthMethod, methods))
      throw new Refusal('EACCES', `the daemon accepts the authentication method ${theirs}, but the client can use only ${ours}`)
    }
    if (!modes.some((mode) => allowed.modes.includes(mode))) {
      const [ours, theirs] = [modes, allowed.modes].map((list) => namesOf(Mode, list))
      const option = terms.peerKind === EntityKind.mon ? 'ms_mon_client_mode' : 'ms_client_mode'
      throw new Refusal('EOPNOTSUPP', `the daemon accepts the connection mode ${theirs}, but the client offers ${ours}; check ${option}`)
    }
    if (allowed.result === -errno.EACCES || allowed.result === -errno.EPERM)
      throw new Refusal('EACCES', `authentication failed${terms.peerKind === EntityKind.mon ? MON_REFUSAL_CAUSES : ''}`)
    throw new SepiolaError('EAGAIN', `the daemon cannot authenticate the client now: ${errorText(allowed.result)}`)
  }
}
