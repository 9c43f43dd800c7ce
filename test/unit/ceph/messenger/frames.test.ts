// Frames of messenger v2 in both modes: Ceph's recorded bytes, streams split anywhere, and corruption.
import { describe, expect, test } from 'vitest'
import { cephKeySecret, hashPieces } from '../../../../src/base/mod.ts'
import * as cephx from '../../../../src/ceph/auth/cephx.ts'
import { bytes, type Codec, decode, encode } from '../../../../src/ceph/encoding/mod.ts'
import { control } from '../../../../src/ceph/messenger/control.ts'
import { CrcMode } from '../../../../src/ceph/messenger/crc-mode.ts'
import { type Frame, Tag } from '../../../../src/ceph/messenger/frames.ts'
import { SecureMode } from '../../../../src/ceph/messenger/secure-mode.ts'
import { parseKey } from '../../../../src/msg/mod.ts'
import { seededRandom } from '../../msg/memory-network.ts'
import { fromHex, headOf, hex, readFrames, recording, said, sessions, writeFrames } from './recorded.ts'

const tables = new Map<number, Codec<unknown>>(Object.entries(control).map(([name, table]) => [Tag[name as keyof typeof Tag], table]))
/** The client's view of a connection's secret: the nonces change places. */
const mirrored = (secret: Uint8Array): Uint8Array =>
  Buffer.concat([secret.subarray(0, 16), secret.subarray(28, 40), secret.subarray(16, 28)])
const shown = (frames: readonly Frame[]): string[] =>
  frames.map(({ tag, head, front, middle = new Uint8Array(0), data }) => `${tag} ${[head, front, middle, data].map(hex)}`)

test.each(sessions)('every frame of %s is read and written again byte for byte', (name) => {
  const whole = recording(name).frames.filter((each) => each.hex && each.frame !== 'banner' && !each.leftOut)
  expect(whole.length).toBeGreaterThan(20)
  for (const recorded of whole) {
    const frame = readFrames(fromHex(recorded.hex))[0]!
    const table = tables.get(frame.tag)
    expect(hex(writeFrames([{ ...frame, head: table ? encode(table, decode(table, frame.head)) : frame.head }]))).toBe(recorded.hex)
  }
})

test("a recorded connection in secure mode is opened by the client's key, and sealed again byte for byte", () => {
  const secure = recording('secure.json')
  const { payload } = decode(control.authDone, headOf(said(secure, 'mon', 'AUTH_DONE')))
  const reply = decode(cephx.keyProofReply, payload)
  expect(hex(encode(cephx.keyProofReply, reply))).toBe(hex(payload))
  const { key } = cephx.unbox(cephKeySecret(parseKey(secure['key of client.admin'])), cephx.Box.grant, reply.first.tickets.all[0]!.grant)!
  const secret = cephx.unbox(key.secret, cephx.Box.connectionSecret, decode(bytes, reply.connectionSecret))!
  for (const [stream, sender, ident] of [
    [secure.then.mon, secret, Tag.serverIdent],
    [secure.then.client, mirrored(secret), Tag.clientIdent],
  ] as const) {
    const frames = readFrames(fromHex(stream), new SecureMode(mirrored(sender)))
    expect(frames.slice(0, 3).map(({ tag }) => tag)).toEqual([Tag.authSignature, ident, Tag.message])
    expect(hex(writeFrames(frames, new SecureMode(sender)))).toBe(stream)
  }
})

const random = seededRandom(1)
const secret = random.bytes(64)
const frameOf = (head: number, front: number, data: number, middle = 0): Frame => ({
  tag: Tag.message,
  head: random.bytes(head),
  front: random.bytes(front),
  middle: random.bytes(middle),
  data: random.bytes(data),
})

describe.each([
  { mode: 'crc', sender: () => new CrcMode(), receiver: () => new CrcMode() },
  { mode: 'secure', sender: () => new SecureMode(mirrored(secret)), receiver: () => new SecureMode(secret) },
])('in $mode mode', ({ sender, receiver }) => {
  test('frames of any sizes arrive whole, wherever the stream is cut', () => {
    const sizes = [0, 1, 16, 41, 48, 49, 4096, 40_000]
    const size = (): number => sizes[random.below(sizes.length)]!
    const frames = Array.from({ length: 100 }, () => frameOf(size(), size(), size(), size()))
    const cut = (): number => 1 + random.below(size() + 1)
    expect(shown(readFrames(writeFrames(frames, sender()), receiver(), cut))).toEqual(shown(frames))
  })

  test('no flipped bit changes a frame or loses it in silence', () => {
    const frames = [frameOf(60, 20, 20, 20)]
    const stream = writeFrames(frames, sender())
    for (let bit = 0; bit < 8 * stream.length; bit++) {
      let outcome: string
      try {
        outcome = String(shown(readFrames(stream.with(bit >> 3, stream[bit >> 3]! ^ (1 << (bit & 7))), receiver())))
      } catch (error) {
        outcome = (error as { code: string }).code
      }
      expect(['EINVAL', ...shown(frames)]).toContain(outcome)
    }
  })

  test('a frame that is too large is refused by its preamble', () => {
    const beginning = writeFrames([{ ...frameOf(41, 0, 0), data: new Uint8Array(1 << 20) }], sender()).subarray(0, 96)
    expect(() => readFrames(beginning, receiver())).toThrow('1048617 bytes exceeds the limit of 1048576 bytes')
  })
})

test('large data in crc mode comes with its sums, wherever the stream is cut, and is checked in all its parts', () => {
  const frame = frameOf(41, 9, 100_001)
  const stream = writeFrames([frame])
  for (const most of [100, 20_000, 200_000]) {
    expect(readFrames(stream, new CrcMode(), () => 1 + random.below(most))[0]?.sums).toEqual(hashPieces(frame.data))
    for (const at of [40, 80, 90, 50_000, stream.length - 14, stream.length - 1])
      expect(() => readFrames(stream.with(at, stream[at]! ^ 1), new CrcMode(), () => most)).toThrow('checksum mismatch in a frame segment')
  }
})

test.each([9, 40_000])('a frame of %i bytes that its sender gave up is passed over', (data) => {
  const [given, next] = [frameOf(41, 9, data), frameOf(41, 9, 9)]
  expect(shown(readFrames(Buffer.concat([writeFrames([given]).with(-13, 0x01), writeFrames([next])])))).toEqual(shown([next]))
})
