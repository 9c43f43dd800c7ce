// SFTP packets, served from a file system of a simulated cluster. SSH itself is the ssh2 library's.
import { SftpSession } from '../../../src/cephfs/sftp/session.ts'
import { checkText } from '../engine/defects.ts'
import type { Draw } from '../engine/draw.ts'
import { cutAt } from '../engine/exchange.ts'
import type { Target } from '../engine/target.ts'
import { EXTREMES, mutateBytes } from '../mutate/bytes.ts'
import { mutateValue } from '../mutate/text.ts'
import { startSimulated } from './simulated.ts'

/** A number has 32 bits and a bigint 64. Text and bytes follow their length. */
type Field = number | bigint | string | Uint8Array
type Packet = [type: number, ...fields: Field[]]

function encodeField(field: Field): Buffer {
  if (typeof field === 'string') return encodeField(Buffer.from(field))
  if (typeof field === 'object') return Buffer.concat([encodeField(field.length), field])
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64BE(BigInt.asUintN(64, BigInt(field)))
  return bytes.subarray(typeof field === 'number' ? 4 : 0)
}
const bodyOf = ([type, ...fields]: Packet): Buffer => Buffer.concat([Buffer.of(type), ...[1, ...fields].map(encodeField)])

const [STATUS, HANDLE] = [101, 102]
const attrs: Field[] = [0x8000_000f, 10n, 0, 0, 0o644, 1e9, 1e9, 1, 'a@b', 'c']
const openings: Packet[] = [
  [3, '/home/f', 0xb, 0],
  [3, '/home/g', 0xb, 0],
  [11, '/home'],
]
const samplesFor = ([f, g, folder]: Uint8Array[]): Packet[] => [
  [3, '/home/n', 0x1a, ...attrs],
  [4, f!],
  [5, f!, 0n, 100],
  [6, f!, 5n, 'data'],
  [7, '/home/d/../f'],
  [8, f!],
  [9, '/home/f', ...attrs],
  [10, f!, ...attrs],
  [12, folder!],
  [13, '/home/n'],
  [14, '/home/d', 4, 0o755],
  [15, '/home/d'],
  [16, 'home/./d/..'],
  [17, '/home/n'],
  [18, '/home/n', '/home/d/n'],
  [19, '/home/n'],
  [20, 'n', '/home/n'],
  [200, 'posix-rename@openssh.com', '/home/n', '/home/m'],
  [200, 'hardlink@openssh.com', '/home/f', '/home/n'],
  [200, 'statvfs@openssh.com', '/'],
  [200, 'fstatvfs@openssh.com', f!],
  [200, 'fsync@openssh.com', f!],
  [200, 'lsetstat@openssh.com', '/home/n', ...attrs],
  [200, 'limits@openssh.com'],
  [200, 'expand-path@openssh.com', '~/home'],
  [200, 'copy-data', f!, 0n, 4n, g!, 0n],
]

function mutatePacket(draw: Draw, packet: Packet): Buffer {
  if (draw.chance(0.05)) return mutateBytes(draw, encodeField(bodyOf(packet)), { isBigEndian: true })
  if (draw.chance(0.25)) return encodeField(mutateBytes(draw, bodyOf(packet), { isBigEndian: true }))
  const at = 1 + draw.below(packet.length - 1)
  const field = packet[at]!
  const extreme = draw.pick(EXTREMES)
  const changed =
    typeof field === 'string'
      ? mutateValue(draw, field, { max: 250_000 })
      : typeof field === 'object'
        ? mutateBytes(draw, field)
        : typeof field === 'number'
          ? Number(extreme)
          : extreme
  return encodeField(bodyOf(packet.with(at, changed) as Packet))
}

export const target: Target<{ bytes: Uint8Array; cuts: number[] }> = async (harness) => {
  const simulated = await startSimulated(harness, { hasFiles: true })
  const files = simulated.files!
  /** Opens two files and a folder, and sends the pieces. */
  async function converse(pieces: readonly Uint8Array[]): Promise<{ handles: Uint8Array[]; isAccepted: boolean }> {
    await simulated.run(files.rm('/home', { recursive: true, force: true }).then(() => files.mkdir('/home')))
    const answers: Buffer[] = []
    let isMalformed = false
    const session = new SftpSession(
      { files, now: () => 1e12, log: harness.log },
      {
        send(packet, taken) {
          answers.push(Buffer.from(packet))
          queueMicrotask(taken)
        },
        onReady() {},
        onMalformed: () => (isMalformed = true),
      },
    )
    async function send(all: readonly Uint8Array[]): Promise<Buffer[]> {
      for (const piece of all) session.receive(piece)
      await simulated.runUntil(() => isMalformed || session.load.requests === 0, 60_000)
      return answers.splice(0)
    }
    const opened = await send([Buffer.of(1, 0, 0, 0, 3), ...openings.map(bodyOf)].map(encodeField))
    const own = await send(pieces)
    await simulated.run(session.end())
    const refusals = own.filter((answer) => answer[4] === STATUS && answer.readUInt32BE(9) > 1)
    for (const refusal of refusals) checkText('the answer', String(refusal))
    const handles = opened.filter((answer) => answer[4] === HANDLE).map((answer) => answer.subarray(13))
    return { handles, isAccepted: !isMalformed && own.length > 0 && refusals.length === 0 }
  }
  // Every session numbers its handles alike.
  const samples = samplesFor((await converse([])).handles)
  const valid = (draw: Draw): Buffer[] => draw.list(0, 2, () => encodeField(bodyOf(draw.pick(samples))))
  return {
    ...simulated.checks,
    generate: (draw) => ({
      bytes: Buffer.concat([...valid(draw), mutatePacket(draw, draw.pick(samples)), ...valid(draw)]),
      cuts: draw.cuts(),
    }),
    send: async ({ bytes, cuts }) => (await converse(cutAt(bytes, cuts))).isAccepted,
  }
}
