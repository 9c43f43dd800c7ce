// Signed and unsigned calls of the gRPC API, on a loopback port in front of a simulated monitor.
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from 'node:http2'
import { gzipSync } from 'node:zlib'
import { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, type EntityName } from '../../../src/base/mod.ts'
import { createNodeEnv } from '../../../src/env/node/mod.ts'
import { createGrpcServer, type MonApiHandlers } from '../../../src/mon/grpc/mod.ts'
import { HEADERS, sign } from '../../../src/mon/grpc/signature.ts'
import type { MonitorDaemon } from '../../../src/mon/monitor.ts'
import { checkText } from '../engine/defects.ts'
import type { Draw } from '../engine/draw.ts'
import { LOOPBACK } from '../engine/isolation.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateMessage } from '../mutate/protobuf.ts'
import { mutateValue, oddText } from '../mutate/text.ts'
import { CHANGES_MEMBERS, commandOf } from './commands.ts'
import { KEY, startSimulated } from './simulated.ts'

interface Call {
  readonly method: string
  /** The entity that signs the call. */
  readonly signer?: string | undefined
  readonly message: Uint8Array
  /** The bytes of the stream: as a rule, the message behind its prefix. */
  readonly body: Uint8Array
  /** Replaces the valid headers. */
  readonly metadata?: Record<string, string>
  readonly isCancelled?: boolean
}

/** Kept outside the monitor's store, so that no command can remove them. */
const CAPS: Record<string, string> = { 'client.grpc-all': 'allow *', 'client.grpc-read': 'allow r', 'client.grpc-none': '' }
const ADMIN = 'client.grpc-all'
const METADATA = {
  ...Object.fromEntries(Object.values(HEADERS).map((name) => [name, '0'.repeat(32)])),
  'grpc-timeout': '100S',
  'grpc-encoding': 'gzip',
  'grpc-accept-encoding': 'identity,gzip',
  'grpc-trace-bin': 'AAAA',
  'content-type': 'application/grpc+proto',
}
/** A refusal quotes the request in a header, which cannot contain these. */
const UNQUOTABLE = ['\ud800', '\udc80', '\0', '\r\n', '%', '😀']

function framed(message: Uint8Array, isCompressed = false): Buffer {
  const payload = isCompressed ? gzipSync(message) : message
  const prefix = Buffer.of(Number(isCompressed), 0, 0, 0, 0)
  prefix.writeUInt32BE(payload.length, 1)
  return Buffer.concat([prefix, payload])
}

function subscription(draw: Draw): Uint8Array {
  const what = draw.list(1, 3, () => ({ what: draw.pick(['osdmap', 'monmap', 'config']), start: draw.below(3), onetime: draw.chance(0.5) }))
  return pb.SubscribeRequest.encode(draw.chance(0.7) ? mutateMessage(draw, 'SubscribeRequest', { what }) : { what })
}

function metadataOf(draw: Draw): Record<string, string> {
  const [name, value] = draw.pick(Object.entries(METADATA))
  return {
    [name]: Buffer.from(mutateValue(draw, value))
      .toString('latin1')
      .replace(/[^ -~\x80-\xff]/g, '')
      .trim(),
  }
}

export const target: Target<Call> = async (harness) => {
  const { cluster, run } = await startSimulated(harness)
  for (const process of [...cluster.daemons, 'client.admin']) if (process !== 'mon.a') cluster.kill(process)
  const daemon = cluster.monitors.get('a')!.daemon as MonitorDaemon
  const commands = daemon.services.commands.filter(({ prefix }) => !CHANGES_MEMBERS.test(prefix))
  /** Of the last command. A cancelled call leaves it running. */
  let running: Promise<unknown> = Promise.resolve()
  const handlers: MonApiHandlers = {
    isReadable: true,
    onProgress: () => {},
    lookupKey: (name) => (Object.hasOwn(CAPS, name) ? { secret: KEY, caps: { mon: CAPS[name]! } } : daemon.lookupKey(name)),
    handleCommand(...args) {
      // Some commands wait for OSDs.
      const unanswered = async () => cluster.world.sleep(2000).then(() => ({ rc: -110, outs: '', out: EMPTY_BYTES }))
      const answer = running.then(() => run(Promise.race([daemon.handleCommand(...args), unanswered()])))
      running = answer.then(({ outs }) => checkText('the answer', outs))
      return answer
    },
    subscribe(session, ...args) {
      daemon.subscribe(session, ...args)
      setImmediate(() => session.close())
    },
    unsubscribe: (session) => daemon.unsubscribe(session),
  }
  const server = await createGrpcServer({ env: createNodeEnv(), at: { host: LOOPBACK, port: 0 }, handlers, log: harness.log })
  let session: ClientHttp2Session | undefined

  function command(draw: Draw): Uint8Array {
    const { prefix, args } = draw.pick(commands)
    const quoted = (): string => draw.pick(['', oddText(draw)]) + draw.pick(UNQUOTABLE)
    const extra = () => JSON.stringify({ prefix, [quoted()]: draw.pick([quoted(), {}, [[]]]) })
    return pb.CommandRequest.encode({ cmd: draw.chance(0.3) ? extra() : commandOf(draw, prefix, args), data: draw.bytes(20) })
  }

  async function send({ method, signer, message, body, metadata, isCancelled }: Call): Promise<boolean> {
    if (!session || session.closed || session.destroyed)
      session = connect(`http://${LOOPBACK}:${server.endpoint.port}`).on('error', () => {})
    const path = `/sepiola.MonApi/${method}`
    const signed = signer ? Object.entries(sign(KEY, path, signer as EntityName, Date.now(), randomBytes(16), message)) : []
    const signature = Object.fromEntries(signed.map(([name, value]) => [HEADERS[name as keyof typeof HEADERS], value]))
    const stream = session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...signature, ...metadata })
    const answer: IncomingHttpHeaders = {}
    for (const event of ['response', 'trailers']) stream.on(event, (headers) => Object.assign(answer, headers))
    stream.on('error', () => {}).resume()
    stream.end(body, () => isCancelled && stream.close(constants.NGHTTP2_CANCEL))
    await new Promise((closed) => stream.on('close', closed))
    await running
    checkText('the status', decodeURIComponent(String(answer['grpc-message'] ?? '')))
    return answer['grpc-status'] === '0'
  }

  return {
    generate(draw) {
      const [method, valid] = draw.oneOf<[string, Uint8Array]>(
        () => ['Command', command(draw)],
        () => ['Command', command(draw)],
        () => ['SubscribeMaps', subscription(draw)],
        () => [draw.pick(['Status', 'Status', 'Command', '__proto__']), EMPTY_BYTES],
      )
      const message = draw.chance(0.15) ? mutateBytes(draw, valid) : valid
      const body = framed(message, draw.chance(0.15))
      return {
        method,
        signer: draw.chance(0.7) ? ADMIN : draw.pick([...Object.keys(CAPS), 'client.admin', 'client.unknown', undefined, undefined]),
        message,
        body: draw.chance(0.1) ? mutateBytes(draw, body, { isBigEndian: true }) : body,
        metadata: draw.chance(0.25) ? metadataOf(draw) : {},
        isCancelled: draw.chance(0.05),
      }
    },
    send,
    probe: async () => assert.ok(await send({ method: 'Status', signer: ADMIN, message: EMPTY_BYTES, body: framed(EMPTY_BYTES) })),
    async stop() {
      session?.destroy()
      await server.close()
    },
  }
}
