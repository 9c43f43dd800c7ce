// The handshakes of both messengers: a real client connects, and one of its frames is mutated on the way. Checksums are then corrected as a rule.
import { pb } from '../../../proto/mod.ts'
import { silentLogger } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { BANNER, encodeFrames, FrameParser, FrameType, outFrame } from '../../../src/msg/frame.ts'
import { createMessenger } from '../../../src/msg/mod.ts'
import { checksummed } from '../../sim/ceph-client/wire/frames.ts'
import { Link } from '../../sim/ceph-client/wire/link.ts'
import { Draw } from '../engine/draw.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateMessage } from '../mutate/protobuf.ts'
import { cephClientOf } from './ceph-client.ts'
import { FUZZER, startSimulated } from './simulated.ts'

/** A handshake has challenges, so its mutation is drawn from a seed while it runs. */
interface Input {
  readonly peer: 'mon' | 'osd'
  /** Which of the client's writes is mutated. */
  readonly write: number
  readonly seed: number
}

const HANDSHAKE_MS = 30

export function tampering(
  env: Env,
  { write, seed }: Pick<Input, 'write' | 'seed'>,
  mutateFrame: (draw: Draw, bytes: Buffer) => Uint8Array,
): Env {
  const connect: Env['network']['connect'] = async (...args) => {
    const draw = await Draw.of(seed)
    const connection = await env.network.connect(...args)
    const send = connection.write.bind(connection)
    let writes = 0
    connection.write = (chunks, ...rest) => {
      if (writes++ !== write) return send(chunks, ...rest)
      const bytes = Buffer.concat(chunks)
      return send([draw.chance(0.15) ? mutateBytes(draw, bytes) : mutateFrame(draw, bytes)], ...rest)
    }
    return connection
  }
  return { ...env, network: { connect, listen: (...args) => env.network.listen(...args) } }
}

function mutateOwnFrame(draw: Draw, bytes: Buffer): Uint8Array {
  const hasBanner = bytes.subarray(0, BANNER.length).equals(BANNER)
  const parser = new FrameParser(1 << 20)
  parser.push(hasBanner ? bytes : Buffer.concat([BANNER, bytes]))
  const { type, seq, header } = parser.next()!
  const mutated =
    type === FrameType.hello && draw.chance(0.8)
      ? pb.MsgrHello.encode(mutateMessage(draw, 'MsgrHello', { ...pb.MsgrHello.decode(header) }))
      : draw.pick([header, mutateBytes(draw, header)])
  const number = (usual: number): number => (draw.chance(0.8) ? usual : draw.pick([0, 1, 2, 4, 6, 7, 68, 2 ** 16 - 1, 2 ** 53]))
  return Buffer.concat([
    bytes.subarray(0, hasBanner ? BANNER.length : 0),
    ...encodeFrames([outFrame(number(type), number(seq), mutated)], number(0)),
  ])
}

export const own: Target<Input> = async (harness) => {
  const simulated = await startSimulated(harness)
  const { monClient, options, osdMap } = await simulated.connect()
  return {
    ...simulated.checks,
    generate: (draw) => ({ peer: draw.pick(['mon', 'osd']), write: draw.pick([0, 0, 0, 1, 2]), seed: draw.below(1e9) }),
    async send(input) {
      let isAnswered = false
      const env = tampering(simulated.env, input, mutateOwnFrame)
      const dispatcher = { onMessage: () => void (isAnswered = true) }
      const messenger = createMessenger({
        env,
        self: FUZZER,
        nonce: 1,
        auth: { client: monClient },
        options,
        log: silentLogger,
        dispatcher,
      })
      const addr = input.peer === 'mon' ? simulated.cluster.monEndpoints[0]! : osdMap.addrOf(0)!
      const session = messenger.connect({ addr, peerType: input.peer, policy: 'lossy' })
      session.send(input.peer === 'mon' ? 'MonCommand' : 'OsdCommand', { tid: 1, cmd: '{"prefix":"version"}' })
      await simulated.runUntil(() => isAnswered || session.closed, HANDSHAKE_MS)
      await simulated.run(messenger.close())
      return isAnswered
    },
  }
}

const PREAMBLE_BYTES = 32

/** Frames of a handshake have one segment. The banner and encrypted frames are mutated as they are. */
export function mutateCephFrame(draw: Draw, bytes: Buffer): Uint8Array {
  if (bytes.length < PREAMBLE_BYTES || bytes.readUInt32LE(2) !== bytes.length - PREAMBLE_BYTES - 4) return mutateBytes(draw, bytes)
  const segments = [mutateBytes(draw, bytes.subarray(PREAMBLE_BYTES, -4)), ...draw.list(0, draw.pick([0, 0, 0, 3]), () => draw.bytes(20))]
  return checksummed.write({ tag: draw.chance(0.85) ? bytes[0]! : draw.below(24), segments })
}

export const ceph: Target<Input> = async (harness) => {
  const simulated = await startSimulated(harness)
  const client = await cephClientOf(simulated)
  return {
    ...simulated.checks,
    generate: (draw) => ({ peer: draw.pick(['mon', 'osd']), write: draw.below(6), seed: draw.below(1e9) }),
    async send(input) {
      let outcome: boolean | undefined
      const { context, entity, address, authenticate } = client.approach(input.peer, input.seed)
      const link = new Link({ ...context, env: tampering(context.env, input, mutateCephFrame) }, entity, address, {
        authenticate,
        onRefused: () => (outcome = false),
        onReady: () => (outcome = true),
        onMessage() {},
        onReset() {},
      })
      await client.runUntil(() => outcome !== undefined, HANDSHAKE_MS)
      link.close()
      return outcome === true
    },
  }
}
