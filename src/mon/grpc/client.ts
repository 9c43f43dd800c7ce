// A small client for the monitors' gRPC API. It also serves as an example of how to sign calls: a request is encoded first, and its bytes
// are signed. It uses the generated codecs, so its tests compare those with the server's protobufjs.
import { isIP } from 'node:net'
import { pb } from '../../../proto/mod.ts'
import type { EntityName } from '../../base/mod.ts'
import type { Endpoint, Env } from '../../env/mod.ts'
import { bufferOf, keepalive, MESSAGE_BYTES_MAX, pathOf, plainBytes } from './service.ts'
import { HEADERS, sign } from './signature.ts'

export interface MonApiClientOptions {
  readonly env: Pick<Env, 'clock' | 'random'>
  readonly to: Endpoint
  readonly name: EntityName
  readonly secret: Uint8Array
  /** The PEM certificate of the CA that signed the monitors' certificate. Omit it to use plain TCP. */
  readonly tls?: { readonly ca: string | Uint8Array } | undefined
  /** The deadline for unary calls. Defaults to 30 seconds. */
  readonly timeoutMs?: number
}
export interface MonApiClient {
  /** Rejects with a grpc-js ServiceError: UNAUTHENTICATED for a wrong key, UNAVAILABLE or DEADLINE_EXCEEDED without a quorum. */
  command(args: object, data?: Uint8Array): Promise<pb.CommandReply>
  status(): Promise<pb.StatusReply>
  /** Streams map updates until the signal aborts or the monitor disconnects. */
  subscribeMaps(what: readonly { what: string; start: number; onetime?: boolean }[], signal?: AbortSignal): AsyncIterable<pb.MapUpdate>
  close(): void
}

/** grpc-js sends the host as TLS's server name, which must not be an address: Node 24 warns, and later versions throw. */
const NAME_FOR_ADDRESSES = 'monitor.invalid'

export async function createMonApiClient(options: MonApiClientOptions): Promise<MonApiClient> {
  const [grpc, { checkServerIdentity }] = await Promise.all([import('@grpc/grpc-js'), import('node:tls')])
  const { env, to, name, secret } = options
  const host = to.host.includes(':') ? `[${to.host}]` : to.host
  const verify: import('@grpc/grpc-js').VerifyOptions = { checkServerIdentity: (_name, peer) => checkServerIdentity(to.host, peer) }
  const client = new grpc.Client(
    `${host}:${to.port}`,
    options.tls
      ? grpc.credentials.createSsl(Buffer.from(options.tls.ca as Uint8Array), null, null, verify)
      : grpc.credentials.createInsecure(),
    {
      ...(isIP(to.host) !== 0 && { 'grpc.ssl_target_name_override': NAME_FOR_ADDRESSES }),
      'grpc.max_receive_message_length': MESSAGE_BYTES_MAX,
      'grpc.max_send_message_length': MESSAGE_BYTES_MAX,
      ...keepalive(),
    },
  )
  const signed = (path: string, body: Uint8Array): import('@grpc/grpc-js').Metadata => {
    const metadata = new grpc.Metadata()
    const call = sign(secret, path, name, env.clock.now(), env.random.bytes(16), body)
    for (const key of ['entity', 'timestamp', 'nonce', 'signature'] as const) metadata.set(HEADERS[key], call[key])
    return metadata
  }
  const unary = <R>(path: string, body: Uint8Array, reply: { decode(bytes: Uint8Array): R }): Promise<R> =>
    new Promise((resolve, reject) => {
      const deadline = env.clock.now() + (options.timeoutMs ?? 30_000)
      const decode = (bytes: Buffer): R => reply.decode(plainBytes(bytes))
      client.makeUnaryRequest(path, bufferOf, decode, body, signed(path, body), { deadline }, (error, value) => {
        if (error) reject(error)
        else resolve(value as R)
      })
    })
  return {
    command: (args, data) => unary(pathOf('Command'), pb.CommandRequest.encode({ cmd: JSON.stringify(args), data }), pb.CommandReply),
    status: () => unary(pathOf('Status'), pb.StatusRequest.encode({}), pb.StatusReply),
    async *subscribeMaps(what, signal) {
      const path = pathOf('SubscribeMaps')
      const body = pb.SubscribeRequest.encode({ what: [...what] })
      const decode = (bytes: Buffer): pb.MapUpdate => pb.MapUpdate.decode(plainBytes(bytes))
      const call = client.makeServerStreamRequest(path, bufferOf, decode, body, signed(path, body))
      const stop = (): void => call.cancel()
      signal?.addEventListener('abort', stop, { once: true })
      try {
        for await (const update of call) yield update as pb.MapUpdate
      } catch (error) {
        if (!signal?.aborted) throw error
      } finally {
        signal?.removeEventListener('abort', stop)
        call.cancel()
      }
    },
    close: () => client.close(),
  }
}
