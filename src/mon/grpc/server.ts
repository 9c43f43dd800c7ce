// A monitor's gRPC server, which calls the same handlers as messenger sessions. Every call is signed (signature.ts), and is authorised by
// the entity's capabilities.

import type { Duplex } from 'node:stream'
import type { ServerUnaryCall, ServerWritableStream, ServiceError, sendUnaryData } from '@grpc/grpc-js'
import type { MessageBody, MessageName, pb } from '../../../proto/mod.ts'
import { type Chunks, type EntityName, fromUtf8, type Logger, parseCommandJson, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { decodeEncoded, type EncodedMessage, formsOf, isFormOf, type Session } from '../../msg/mod.ts'
import { mayRead, parseMonCaps, topicService } from '../core/auth/caps.ts'
import type { Caller, Reply } from '../requests/local-requests.ts'
import { type LeaseHolder, leaseWait } from './lease-wait.ts'
import { monApi, type RawRequest } from './messages.ts'
import { RequestReader } from './request-reader.ts'
import { keepalive, MESSAGE_BYTES_MAX } from './service.ts'
import { HEADERS, SignatureChecker } from './signature.ts'

type Caps = Readonly<Record<string, string>>

/** A caller whose signature has been verified with `key`. */
interface Identity {
  readonly who: EntityName
  readonly host: string
  readonly key: Uint8Array
}

export interface MonApiHandlers extends LeaseHolder {
  lookupKey(
    name: EntityName,
  ): { readonly secret: Uint8Array; readonly pendingSecret?: Uint8Array | undefined; readonly caps: Caps } | undefined
  /** Called when an entity authenticates with its pending key. */
  keyUsed?(name: EntityName): void
  /** Checks the capabilities and runs the command. Waits while there is no quorum. */
  handleCommand(caller: Caller, args: object, data: Uint8Array, signal?: AbortSignal): Promise<Reply>
  /** Calls the listener while this monitor is out of quorum, and another monitor may be able to answer. */
  onCutOff?(listener: () => void): void
  /** Sends all versions from `start`, including future ones. Uses only the session's `peer`, `send`, `pendingBytes` and `closed`. */
  subscribe(session: Session, topic: string, start: number, onetime: boolean): void
  unsubscribe(session: Session): void
}
export interface GrpcServerOptions {
  readonly env: Pick<Env, 'clock' | 'timers' | 'isBackground'>
  readonly handlers: MonApiHandlers
  readonly log: Logger
  /** The certificate and key in PEM. Omit them to use plain TCP. */
  readonly tls?: { readonly cert: string | Uint8Array; readonly key: string | Uint8Array } | undefined
  /** The idle time after which a client is pinged. Defaults to KEEPALIVE_MS. */
  readonly keepaliveMs?: number
}
export interface MonApiServer {
  accept(connection: Duplex): void
  close(): void
}

const TOPICS = new Set(['osdmap', 'monmap', 'config'])
const SUBSCRIBERS_MAX = 256
const STREAMS_PER_CONNECTION_MAX = 256

export async function serveMonApi(options: GrpcServerOptions): Promise<MonApiServer> {
  const grpc = await import('@grpc/grpc-js')
  grpc.setLogVerbosity(grpc.logVerbosity.NONE) // it would write to stderr; relevant errors are thrown or returned
  const { env, handlers, log } = options
  const checker = new SignatureChecker((name) => {
    const { secret, pendingSecret } = handlers.lookupKey(name) ?? {}
    return [secret, pendingSecret].flatMap(formsOf)
  })
  const subscribers = new Set<Subscriber>()
  const untilLease = leaseWait(handlers, env.timers)

  // grpc-js throws for a status text with an unpaired surrogate.
  const refuse = (code: number, message: string): Partial<ServiceError> => ({ code, details: message.toWellFormed(), message })
  const commands = new Set<AbortController>()
  handlers.onCutOff?.(() => {
    const status = refuse(grpc.status.UNAVAILABLE, 'this monitor is out of quorum; try another monitor')
    for (const command of commands) command.abort(status)
    for (const subscriber of [...subscribers]) subscriber.fail(status)
  })
  /** @throws a gRPC status if authentication fails. */
  const identify = async (
    path: string,
    call: { metadata: import('@grpc/grpc-js').Metadata; request: RawRequest<unknown>; getPeer(): string },
  ): Promise<Identity> => {
    await untilLease()
    const header = (name: string): string => String(call.metadata.get(name)[0] ?? '')
    const signed = {
      entity: header(HEADERS.entity),
      timestamp: header(HEADERS.timestamp),
      nonce: header(HEADERS.nonce),
      signature: header(HEADERS.signature),
    }
    const checked = checker.check(path, signed, call.request.bytes, env.clock.now())
    if ('refused' in checked) {
      log.debug({ entity: signed.entity, reason: checked.refused }, 'gRPC call refused')
      throw refuse(grpc.status.UNAUTHENTICATED, checked.refused)
    }
    const known = handlers.lookupKey(checked.name)
    if (isFormOf(known?.pendingSecret, checked.key)) handlers.keyUsed?.(checked.name)
    return { who: checked.name, host: hostOf(call.getPeer()), key: checked.key }
  }
  const capsOf = (who: EntityName): Caps => handlers.lookupKey(who)?.caps ?? {}
  const revocation = ({ who, key }: Identity): Partial<ServiceError> | undefined => {
    const known = handlers.lookupKey(who)
    if (isFormOf(known?.secret, key) || isFormOf(known?.pendingSecret, key)) return undefined
    return refuse(grpc.status.UNAUTHENTICATED, `the key of ${who} has been removed or replaced`)
  }
  const run = async (identity: Identity, cmd: string, data: Uint8Array): Promise<Reply> => {
    let args: object
    try {
      args = parseCommandJson(cmd)
    } catch (error) {
      throw refuse(grpc.status.INVALID_ARGUMENT, (error as Error).message)
    }
    const command = new AbortController()
    commands.add(command)
    const caller: Caller = {
      name: identity.who,
      host: identity.host,
      get caps() {
        return capsOf(identity.who)
      },
      confirmKey() {
        const revoked = revocation(identity)
        if (revoked) command.abort(revoked)
        return !revoked
      },
    }
    const reply = await handlers.handleCommand(caller, args, data, command.signal).finally(() => commands.delete(command))
    // Other protobuf implementations reject a string that is not valid UTF-8.
    return { ...reply, outs: reply.outs.toWellFormed() }
  }
  const failure = (error: unknown): Partial<ServiceError> => {
    if (typeof (error as ServiceError).code === 'number') return error as ServiceError
    const code = error instanceof SepiolaError && error.code === 'ESHUTDOWN' ? grpc.status.UNAVAILABLE : grpc.status.INTERNAL
    return refuse(code, (error as Error).message)
  }
  const unary =
    <Q, R>(path: string, serve: (identity: Identity, request: Q) => Promise<R>) =>
    (call: ServerUnaryCall<RawRequest<Q>, R>, reply: sendUnaryData<R>): void => {
      const answer = async (): Promise<R> => serve(await identify(path, call), call.request.decode())
      answer().then(
        (value) => reply(null, value),
        (error) => reply(failure(error), null),
      )
    }

  const server = new grpc.Server({
    interceptors: [new RequestReader().interceptor],
    'grpc.max_receive_message_length': MESSAGE_BYTES_MAX,
    'grpc.max_send_message_length': MESSAGE_BYTES_MAX,
    'grpc.max_concurrent_streams': STREAMS_PER_CONNECTION_MAX,
    // Without keepalives, a subscriber whose machine has failed keeps its slot until TCP times out after the next map change.
    ...keepalive(options.keepaliveMs),
  })
  server.addService(monApi, {
    command: unary<pb.CommandRequest, object>(monApi.command.path, (identity, { cmd, data }) => run(identity, cmd, data)),
    status: unary<pb.StatusRequest, object>(monApi.status.path, async (identity) => {
      const { rc, outs, out } = await run(identity, '{"prefix":"status","format":"json"}', new Uint8Array(0))
      if (rc !== 0) throw refuse(rc === -13 ? grpc.status.PERMISSION_DENIED : grpc.status.INTERNAL, outs)
      const json = fromUtf8(out)
      const status = JSON.parse(json) as { fsid?: string; health?: { status?: string }; quorum_names?: string[] }
      return { fsid: status.fsid ?? '', health: status.health?.status ?? '', quorum: status.quorum_names ?? [], json }
    }),
    subscribeMaps: async (call: ServerWritableStream<RawRequest<pb.SubscribeRequest>, object>) => {
      try {
        const identity = await identify(monApi.subscribeMaps.path, call)
        if (call.cancelled) return
        const { who, host } = identity
        const what = call.request.decode().what.map((w) => ({ topic: w.what ?? '', start: w.start ?? 0, onetime: w.onetime ?? false }))
        const unknown = what.find((w) => !TOPICS.has(w.topic))
        if (what.length === 0 || unknown)
          throw refuse(grpc.status.INVALID_ARGUMENT, `invalid or missing topic: expected one or more of ${[...TOPICS].join(', ')}`)
        const refusal = (): Partial<ServiceError> | undefined => {
          const revoked = revocation(identity)
          if (revoked) return revoked
          const monCaps = parseMonCaps(capsOf(who)['mon'])
          if (monCaps && what.every(({ topic }) => mayRead(monCaps, { host }, topicService(topic)))) return undefined
          return refuse(grpc.status.PERMISSION_DENIED, `${who} does not have permission to read the requested maps`)
        }
        const refused = refusal()
        if (refused) throw refused
        if (subscribers.size >= SUBSCRIBERS_MAX)
          throw refuse(
            grpc.status.RESOURCE_EXHAUSTED,
            `cannot subscribe: the monitor has reached the limit of ${SUBSCRIBERS_MAX} subscribers; try another monitor`,
          )
        const subscriber = new Subscriber(who, capsOf(who), call, refusal, (gone) => {
          subscribers.delete(gone)
          handlers.unsubscribe(gone)
        })
        subscribers.add(subscriber)
        for (const { topic, start, onetime } of what) handlers.subscribe(subscriber, topic, start, onetime)
      } catch (error) {
        call.emit('error', failure(error))
      }
    },
  })

  const { tls } = options
  const credentials = tls
    ? grpc.ServerCredentials.createSsl(null, [
        { cert_chain: Buffer.from(tls.cert as Uint8Array), private_key: Buffer.from(tls.key as Uint8Array) },
      ])
    : grpc.ServerCredentials.createInsecure()
  const injector = server.createConnectionInjector(credentials)
  return {
    accept: (connection) => injector.injectConnection(connection),
    close() {
      for (const subscriber of [...subscribers]) subscriber.close()
      injector.destroy()
      server.forceShutdown()
    },
  }
}

/** Returns the host of "HOST:PORT" or "[HOST]:PORT". */
const hostOf = (peer: string): string => peer.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')

/** Presents a gRPC stream of maps as a session. It applies back-pressure while the client is behind. */
class Subscriber implements Session {
  readonly peer: EntityName
  readonly peerNonce = 0
  readonly peerAddr = undefined
  readonly policy = 'lossy'
  readonly peerCaps: Caps
  context: unknown = undefined
  closed = false
  readonly #call: ServerWritableStream<RawRequest<pb.SubscribeRequest>, object>
  /** Checked before each update, because keys and capabilities can change while a stream is open. */
  readonly #refusal: () => Partial<ServiceError> | undefined
  readonly #onClose: (self: Subscriber) => void
  #blocked = false

  constructor(
    peer: EntityName,
    caps: Caps,
    call: ServerWritableStream<RawRequest<pb.SubscribeRequest>, object>,
    refusal: () => Partial<ServiceError> | undefined,
    onClose: (self: Subscriber) => void,
  ) {
    this.peer = peer
    this.peerCaps = caps
    this.#call = call
    this.#refusal = refusal
    this.#onClose = onClose
    call.on('drain', () => {
      this.#blocked = false
    })
    for (const event of ['cancelled', 'close', 'error']) call.on(event, () => this.#end())
  }
  get pendingBytes(): number {
    return this.#blocked ? Number.MAX_SAFE_INTEGER : 0
  }
  sendEncoded(message: EncodedMessage): void {
    this.send(...decodeEncoded(message))
  }
  send<N extends MessageName>(type: N, body: MessageBody<N> | object, _data?: Chunks): void {
    if (this.closed) return
    const refused = this.#refusal()
    if (refused) return void this.fail(refused)
    const update =
      type === 'OsdMaps'
        ? { osdMaps: body }
        : type === 'MonMaps'
          ? { monMaps: body }
          : type === 'ConfigUpdate'
            ? { config: body }
            : undefined
    if (update && !this.#call.write(update)) this.#blocked = true
  }
  fail(status: Partial<ServiceError>): void {
    this.#call.emit('error', status)
  }
  close(): void {
    if (this.closed) return
    this.#end()
    this.#call.end()
  }
  pause(): void {}
  resume(): void {}

  #end(): void {
    if (this.closed) return
    this.closed = true
    this.#onClose(this)
  }
}
