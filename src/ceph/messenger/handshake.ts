// The server side of the messenger v2 handshake, written as a generator that yields whenever it has to wait:
//
//   banner, HELLO <->    AUTH_REQUEST ->    (<- AUTH_REPLY_MORE, AUTH_REQUEST_MORE ->)    <- AUTH_DONE or AUTH_BAD_METHOD
//   AUTH_SIGNATURE <->   CLIENT_IDENT ->    <- SERVER_IDENT                               (this line uses the negotiated mode)
//
// A client that continues a lossless session sends SESSION_RECONNECT instead of CLIENT_IDENT. The answer is SESSION_RECONNECT_OK, or
// SESSION_RESET if the session has ended.
import { createHmac, timingSafeEqual } from 'node:crypto'
import { type Chunks, EMPTY_BYTES, equalBytes, errno, SepiolaError, utf8 } from '../../base/mod.ts'
import type { Connection, Random } from '../../env/mod.ts'
import type { ByteQueue } from '../../msg/mod.ts'
import { type Authenticator, AuthMethod, type AuthResult, type AuthStep } from '../auth/types.ts'
import { AddrKind, BadEncoding, bits64, type Codec, decode, encode, type Input, u16, type Value, Writer } from '../encoding/mod.ts'
import { FEATURES } from '../maps/release.ts'
import type { CephPeer } from '../types.ts'
import { bannerFeatures, control, LOSSY } from './control.ts'
import { CrcMode } from './crc-mode.ts'
import { type Frame, type FrameInput, type Framing, Tag } from './frames.ts'
import type { Reconnection, SessionDirectory, SessionStart } from './resumption.ts'
import { CONNECTION_SECRET_BYTES, SecureMode } from './secure-mode.ts'

export const Mode = { crc: 1, secure: 2 } as const

const BANNER = utf8('ceph v2\n')
const REVISION_1 = 1n
/** SERVER_NAUTILUS, _LUMINOUS, _MIMIC, _JEWEL and MSG_ADDR2. A client without these features cannot decode the maps and would abort. */
const FEATURES_REQUIRED = [2n, 21n, 28n, 57n, 59n].reduce((all, bit) => all | (1n << bit), 0n)
/** The maximum number of bytes that a peer may send before it has a session. */
export const HANDSHAKE_BYTES_MAX = 128 << 10
const AUTH_ATTEMPTS_MAX = 4
const RECONNECT_ATTEMPTS_MAX = 4
const AUTH_RETRY_MS = 50
/** The time that a v1 client is given to follow the redirect and disconnect. */
const REDIRECT_WAIT_MS = 2000
/** The delay before a rejection. Without it, a rejected client reconnects hundreds of times per second. */
export const REJECT_DELAY_MS = 200

export interface HandshakeTerms {
  /** An EntityKind, the daemon's rank or id, and the nonce of its address in the maps. */
  readonly self: { readonly kind: number; readonly id: number; readonly nonce: number }
  readonly methods: readonly number[]
  readonly modes: readonly number[]
  readonly auth: Authenticator
  /** A second daemon on the same port, selected by the nonce of the address that the client connected to. */
  readonly also?: Pick<HandshakeTerms, 'self' | 'auth'> | undefined
  /** Builds the reply to a messenger v1 client. */
  readonly v1Redirect?: ((client: Connection['remote']) => Uint8Array) | undefined
  /** Present if the daemon's sessions are lossless. */
  readonly lossless?: SessionDirectory | undefined
  readonly random: Random
  onRefused(why: string): void
}
export interface HandshakeResult {
  readonly dialled: HandshakeTerms['self']
  readonly peer: CephPeer
  readonly authResult: AuthResult
  readonly framing: Framing
  /** How a lossless session begins or continues. */
  readonly lossless: SessionStart | Reconnection | undefined
}
/** Yields 'bytes' to wait for more input, or a number of milliseconds to wait. */
export type HandshakeSteps<T> = Generator<'bytes' | number, T, void>
type Control = typeof control
type Identified = Pick<HandshakeResult, 'peer' | 'lossless'>
type ProvedPeer = Omit<CephPeer, 'nonce' | 'features'>

export class Handshake {
  readonly #connection: Pick<Connection, 'write' | 'remote'>
  readonly #input: FrameInput
  #terms: HandshakeTerms
  #framing: Framing = new CrcMode()
  /** Both sides sign what they received, so that an intermediary cannot change the method or the mode. */
  readonly #received: Uint8Array[] = []
  readonly #sent: Uint8Array[] = []

  constructor(connection: Pick<Connection, 'write' | 'remote'>, input: ByteQueue, terms: HandshakeTerms) {
    this.#connection = connection
    this.#terms = terms
    const take = (length: number): Uint8Array | undefined => {
      const bytes = input.take(length)
      if (bytes) this.#received.push(bytes)
      return bytes
    }
    this.#input = { take, takeAlone: take, begun: EMPTY_BYTES }
  }

  /** @throws SepiolaError with the reason why the handshake failed. */
  *run(): HandshakeSteps<HandshakeResult> {
    const { remote } = this.#connection
    yield* this.#exchangeBanners()
    const hello = yield* this.#expect('hello')
    const { also } = this.#terms
    if (hello.peer.nonce === also?.self.nonce) this.#terms = { ...this.#terms, ...also }
    this.#send('hello', { kind: this.#terms.self.kind, peer: { kind: AddrKind.v2, nonce: 0, ...remote } })
    const proved = yield* this.#authenticate()
    yield* this.#exchangeSignatures(proved.sessionKey)
    const { name, globalId, caps, secret } = proved
    const identified = yield* this.#exchangeIdentities({ name, globalId, caps, secret, remote }, hello.peer.nonce)
    return { dialled: this.#terms.self, authResult: proved, framing: this.#framing, ...identified }
  }

  *#exchangeBanners(): HandshakeSteps<void> {
    if (!equalBytes(yield* this.#wait(() => this.#input.take(BANNER.length)), BANNER)) {
      const { v1Redirect } = this.#terms
      if (v1Redirect) this.#write([v1Redirect(this.#connection.remote)])
      yield REDIRECT_WAIT_MS
      throw new SepiolaError(
        'EOPNOTSUPP',
        'the client uses messenger v1, which is not supported; for the Linux kernel, add the option ms_mode=prefer-crc to rbd map or mount, ' +
          'and configure other clients with the v2 addresses of the monitors',
      )
    }
    const length = decode(u16, yield* this.#wait(() => this.#input.take(2)))
    const { supported, required } = decode(bannerFeatures, yield* this.#wait(() => this.#input.take(length)))
    const ours = encode(bannerFeatures, { supported: REVISION_1, required: REVISION_1 })
    this.#write([BANNER, encode(u16, ours.length), ours])
    if ((supported & REVISION_1) === 0n || (required & ~REVISION_1) !== 0n) {
      throw new SepiolaError('EOPNOTSUPP', 'the client does not support revision 1 of messenger v2; upgrade the Ceph client')
    }
  }

  *#authenticate(): HandshakeSteps<AuthResult> {
    const { methods, modes, auth, random } = this.#terms
    for (let attempt = 0; attempt < AUTH_ATTEMPTS_MAX; attempt++) {
      const { method, modes: wanted, payload } = yield* this.#expect('authRequest')
      const mode = wanted.find((each) => modes.includes(each) && (each === Mode.crc || method === AuthMethod.cephx))
      if (!methods.includes(method) || mode === undefined) {
        this.#terms.onRefused(
          "the client's authentication method or connection mode is not allowed; see auth_service_required and ms_service_mode",
        )
        yield REJECT_DELAY_MS
        this.#send('authBadMethod', { method, result: -errno.EOPNOTSUPP, methods, modes })
        continue
      }
      const secret = mode === Mode.secure ? random.bytes(CONNECTION_SECRET_BYTES) : EMPTY_BYTES
      const proved = yield* this.#converse(auth(method, secret), payload)
      if (proved) {
        this.#send('authDone', { globalId: proved.globalId, mode, payload: proved.reply })
        if (mode === Mode.secure) this.#framing = new SecureMode(secret)
        return proved
      }
      yield REJECT_DELAY_MS
      this.#send('authBadMethod', { method, result: -errno.EACCES, methods, modes })
    }
    throw new SepiolaError('EACCES', `authentication failed after ${AUTH_ATTEMPTS_MAX} attempts`)
  }

  *#converse(first: AuthStep, request: Uint8Array): HandshakeSteps<AuthResult | undefined> {
    for (let step = first, payload = request; ; ) {
      const answer = step(payload)
      if (answer === 'later') yield AUTH_RETRY_MS
      else if ('refused' in answer) return void this.#terms.onRefused(answer.refused)
      else if ('next' in answer) {
        this.#send('authReplyMore', answer.challenge)
        step = answer.next
        payload = yield* this.#expect('authRequestMore')
      } else return answer
    }
  }

  *#exchangeSignatures(key: Uint8Array | undefined): HandshakeSteps<void> {
    const sign = (said: Chunks): Uint8Array => (key ? createHmac('sha256', key).update(Buffer.concat(said)).digest() : new Uint8Array(32))
    const expected = sign(this.#sent)
    this.#send('authSignature', sign(this.#received))
    if (!timingSafeEqual(yield* this.#expect('authSignature'), expected)) {
      throw new SepiolaError('EACCES', 'the handshake signature does not match; the handshake was altered in transit')
    }
  }

  *#exchangeIdentities(proved: ProvedPeer, dialledNonce: number): HandshakeSteps<Identified> {
    let frame = yield* this.#frame()
    for (let attempt = 0; frame.tag === Tag.sessionReconnect && attempt < RECONNECT_ATTEMPTS_MAX; attempt++) {
      const continued = this.#reconnect(proved, dialledNonce, frame)
      if (continued) return continued
      frame = yield* this.#frame()
    }
    return this.#identify(proved, payloadOf('clientIdent', frame))
  }

  #reconnect(proved: ProvedPeer, dialledNonce: number, frame: Frame): Identified | undefined {
    const { lossless, self } = this.#terms
    if (!lossless) return void this.#send('sessionReset', true)
    // A reset would tell the client that it was dropped. It must instead wait for the map that names this instance.
    if (dialledNonce !== self.nonce) throw earlierInstance()
    const { addrs, clientCookie, serverCookie, attempt, received } = payloadOf('sessionReconnect', frame)
    const nonce = addrs[0]?.nonce ?? 0
    const session = lossless.find({ ...proved, nonce })
    if (session?.start.serverCookie !== serverCookie || session.start.clientCookie !== clientCookie)
      return void this.#send('sessionReset', true)
    if (attempt < session.attempt) return void this.#send('sessionRetry', session.attempt)
    if (!session.canResendAfter(received))
      throw new SepiolaError('EINVAL', `${proved.name} cannot continue its session after message ${received}, which is out of range`)
    this.#send('sessionReconnectOk', session.inSeq)
    return { peer: { ...proved, nonce, features: session.peer.features }, lossless: { attempt, received } }
  }

  #identify(proved: ProvedPeer, ident: Value<Control['clientIdent']>): Identified {
    const { lossless, random } = this.#terms
    const { id, nonce } = this.#terms.self
    const missing = FEATURES_REQUIRED & ~ident.supported
    if (missing !== 0n) {
      this.#send('identMissingFeatures', missing)
      throw new SepiolaError('EOPNOTSUPP', 'the client is too old to decode the cluster maps; upgrade it to Ceph 14 or later')
    }
    if (ident.dialled.nonce !== nonce) throw earlierInstance()
    const peer = { ...proved, nonce: ident.addrs[0]?.nonce ?? 0, features: ident.supported }
    if (ident.sequence < (lossless?.find(peer)?.start.sequence ?? 0))
      throw new SepiolaError('ESTALE', `${peer.name} has begun a session on a later connection`)
    const start = lossless && { clientCookie: ident.cookie, serverCookie: decode(bits64, random.bytes(8)) | 1n, sequence: ident.sequence }
    const policy = start ? { cookie: start.serverCookie } : { flags: LOSSY }
    // The client requires the address that it connected to, which differs from this daemon's if there is a proxy.
    this.#send('serverIdent', { addrs: [ident.dialled], id, sequence: 1, supported: FEATURES, required: FEATURES_REQUIRED, ...policy })
    return { peer, lossless: start }
  }

  *#wait<T>(attempt: () => T | undefined): HandshakeSteps<T> {
    for (;;) {
      const value = attempt()
      if (value !== undefined) return value
      yield 'bytes'
    }
  }
  #frame(): HandshakeSteps<Frame> {
    return this.#wait(() => this.#framing.read(this.#input, HANDSHAKE_BYTES_MAX))
  }
  *#expect<N extends keyof Control>(name: N): HandshakeSteps<Value<Control[N]>> {
    return payloadOf(name, yield* this.#frame())
  }
  #send<N extends keyof Control>(name: N, value: Input<Control[N]>): void {
    const head = encode(control[name] as Codec<unknown>, value)
    this.#write(this.#framing.write([{ tag: Tag[name], head, front: EMPTY_BYTES, data: [] }], new Writer()))
  }
  #write(chunks: Chunks): void {
    this.#sent.push(...chunks)
    this.#connection.write(chunks)
  }
}

const earlierInstance = (): SepiolaError => new SepiolaError('ESTALE', 'the client used the address of an earlier instance of this daemon')

function payloadOf<N extends keyof Control>(name: N, { tag, head }: Frame): Value<Control[N]> {
  if (tag !== Tag[name]) throw new BadEncoding(`expected the frame ${name}, but received tag ${tag}`)
  return decode(control[name] as Codec<Value<Control[N]>>, head)
}
