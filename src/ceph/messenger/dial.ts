// Opens a lossy session with a Ceph daemon: one TCP connection and one handshake, without retries.
import { AssertionFailed, hostPort, SepiolaError } from '../../base/mod.ts'
import type { Connection, Endpoint, Env } from '../../env/mod.ts'
import { ByteQueue } from '../../msg/mod.ts'
import { AddrKind } from '../encoding/mod.ts'
import type { CephSession, CephSessionHandler } from '../types.ts'
import { type ClientTerms, Refusal, shakeHands } from './client-handshake.ts'
import { CrcMode } from './crc-mode.ts'
import { HANDSHAKE_BYTES_MAX, HandshakeWire } from './handshake-wire.ts'
import { OpenSession } from './session.ts'

const DIAL_TIMEOUT_MS = 10_000
/** Above Ceph's largest object and its largest message of maps. */
const FRAME_BYTES_MAX = 1 << 30
const CLOSED = 'the peer closed the connection during the handshake, as a Sepiola daemon does if ms_ceph_protocol is false'

interface DialledPeer {
  /** The daemon's address, as HOST:PORT. */
  readonly name: string
}
export interface DialledSession extends CephSession<DialledPeer> {
  /** The number of times that bytes have arrived. A session whose count stands still despite `keepAlive` is dead. */
  readonly arrivals: number
  /** Asks the daemon for a sign of life. */
  keepAlive(): void
}

export interface DialHandlers {
  onOpen(session: DialledSession): CephSessionHandler
  /** The message names the address. A Refusal means that the daemon rejected the client. */
  onFailure(error: SepiolaError): void
}

/** Exactly one handler is called, in a later turn. @returns a function that cancels the attempt, unless it has ended. */
export function dial(env: Env, to: Endpoint & { readonly nonce: number }, terms: ClientTerms, handlers: DialHandlers): () => void {
  const name = hostPort(to)
  let connection: Connection | undefined
  let hasEnded = false
  const cancel = (): void => {
    if (hasEnded) return
    hasEnded = true
    timeout.cancel()
    connection?.destroy()
  }
  const fail = (cause: Error): void => {
    if (cause instanceof AssertionFailed) throw cause
    if (hasEnded) return
    cancel()
    const Failure = cause instanceof Refusal ? Refusal : SepiolaError
    const message = cause.message.includes(name) ? cause.message : `${name}: ${cause.message}`
    handlers.onFailure(new Failure(cause instanceof SepiolaError ? cause.code : 'EIO', message, { cause }))
  }
  const timeout = env.timers.after(DIAL_TIMEOUT_MS, () => fail(new SepiolaError('ETIMEDOUT', 'the handshake timed out')))

  const begin = (opened: Connection): void => {
    connection = opened
    const input = new ByteQueue()
    const wire = new HandshakeWire(opened, input, new CrcMode({ withSums: false }))
    // A daemon checks the address against its own, so a host name has to be replaced by its IP address.
    const steps = shakeHands(wire, { kind: AddrKind.v2, host: opened.remote.host, port: to.port, nonce: to.nonce }, terms)
    let received = 0
    const advance = (): boolean => {
      try {
        if (steps.next().done) return true
        if (received > HANDSHAKE_BYTES_MAX) throw new SepiolaError('EIO', 'the peer sent too much data during the handshake')
      } catch (error) {
        fail(error as Error)
      }
      return false
    }
    opened.onClose = (error) => fail(error ?? new SepiolaError('ECONNRESET', CLOSED))
    opened.onData = (chunk) => {
      if (hasEnded) return
      input.push(chunk)
      received += chunk.length
      if (!advance()) return
      hasEnded = true
      timeout.cancel()
      const host = { timers: env.timers, frameBytesMax: FRAME_BYTES_MAX, queueBytesMax: Number.POSITIVE_INFINITY, withSums: false }
      const session = new OpenSession(host, opened, input, { peer: { name }, framing: wire.framing })
      session.start(() => handlers.onOpen(session))
    }
    advance()
  }
  env.network
    .connect({ host: to.host, port: to.port }, { timeoutMs: DIAL_TIMEOUT_MS })
    .then((opened) => (hasEnded ? opened.destroy() : begin(opened)), fail)
  return cancel
}
