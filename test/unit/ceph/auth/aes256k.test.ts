// The cipher aes256k: the test vectors of RFC 8009, and a handshake that Ceph 20's own programs made.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { cephKeySecret, cephKeyType } from '../../../../src/base/mod.ts'
import { decryptAes256k, encryptAes256k } from '../../../../src/ceph/auth/aes256k.ts'
import * as cephx from '../../../../src/ceph/auth/cephx.ts'
import { bytes, decode, EntityKind, encode } from '../../../../src/ceph/encoding/mod.ts'
import { control } from '../../../../src/ceph/messenger/control.ts'
import { parseKey } from '../../../../src/msg/mod.ts'
import { seededRandom } from '../../msg/memory-network.ts'
import { fromHex, hex } from '../messenger/recorded.ts'

const KEY = fromHex('6d404d37faf79f9df0d33568d320669800eb4836472ea8a026d16b7182460c52')
const USAGE = 2

test.each([
  [0, 'f764e9fa15c276478b2c7d0c4e5f58e4', '41f53fa5bfe7026d91faf9be959195a058707273a96a40f0a01960621ac612748b9bbfbe7eb4ce3c'],
  [6, 'b80d3251c1f6471494256ffe712d0b9a', '4ed7b37c2bcac8f74f23c1cf07e62bc7b75fb3f637b9f559c7f664f69eab7b6092237526ea0d1f61cb20d69d10f2'],
  [
    16,
    '53bf8a0d105265d4e276428624ce5e63',
    'bc47ffec7998eb91e8115cf8d19dac4bbbe2e163e87dd37f49beca92027764f68cf51f14d798c2273f35df574d1f932e40c4ff255b36a266',
  ],
  [
    21,
    '763e65367e864f02f55153c7e3b58af1',
    '40013e2df58e8751957d2878bcd2d6fe101ccfd556cb1eae79db3c3ee86429f2b2a602ac86fef6ecb647d6295fae077a1feb517508d2c16b4192e01f62',
  ],
])("a message of %d bytes is encrypted as in the RFC's appendix", (length, confounder, sealed) => {
  const message = Uint8Array.from({ length }, (_, i) => i)
  expect(hex(encryptAes256k(KEY, USAGE, message, fromHex(confounder)))).toBe(sealed)
  expect(hex(decryptAes256k(KEY, USAGE, fromHex(sealed))!)).toBe(hex(message))
})

test('a message of any length is recovered, but not after a change, a cut, or with another key or usage', () => {
  const random = seededRandom(1)
  for (let length = 0; length <= 50; length++) {
    const message = random.bytes(length)
    const sealed = encryptAes256k(KEY, USAGE, message, random.bytes(16))
    expect(hex(decryptAes256k(KEY, USAGE, sealed)!)).toBe(hex(message))
    const damaged = [...sealed.keys()].flatMap((at) => [sealed.map((byte, i) => (i === at ? byte ^ 1 : byte)), sealed.subarray(0, at)])
    expect(damaged.filter((each) => decryptAes256k(KEY, USAGE, each))).toEqual([])
    expect([decryptAes256k(KEY, USAGE + 1, sealed), decryptAes256k(random.bytes(32), USAGE, sealed)]).toEqual([undefined, undefined])
  }
})

test("the proof and every box of Ceph 20's handshakes with a monitor and an OSD are understood", () => {
  const recorded = JSON.parse(readFileSync(join(import.meta.dirname, '../../../corpus/ceph-wire/aes256k.json'), 'utf8'))
  const payloads = (daemon: 'mon' | 'osd') => ({
    challenge: decode(control.authReplyMore, fromHex(recorded[daemon].AUTH_REPLY_MORE)),
    answer: decode(control.authRequestMore, fromHex(recorded[daemon].AUTH_REQUEST_MORE)),
    done: decode(control.authDone, fromHex(recorded[daemon].AUTH_DONE)).payload,
  })
  const [mon, osd] = [payloads('mon'), payloads('osd')]
  const key = parseKey(recorded['key of client.admin'])
  expect(cephKeyType(key)).toBe('aes256k')

  const { challenge, proof } = decode(cephx.keyProof, mon.answer)
  expect(cephx.proofOf(cephKeySecret(key), decode(cephx.challenge, mon.challenge).value, challenge)).toBe(proof)
  const reply = decode(cephx.keyProofReply, mon.done)
  const granted = cephx.unbox(cephKeySecret(key), cephx.Box.grant, reply.first.tickets.all[0]!.grant)!
  expect(granted.key).toMatchObject(cephx.grantedKey(granted.key.secret))
  expect(cephx.unbox(granted.key.secret, cephx.Box.connectionSecret, decode(bytes, reply.connectionSecret))).toHaveLength(64)

  const ticket = decode(cephx.tickets, reply.otherTickets).all.find(({ service }) => service === EntityKind.osd)!
  const { secret } = cephx.unbox(granted.key.secret, cephx.Box.grant, ticket.grant)!.key
  const claim = cephx.unbox(secret, cephx.Box.claim, decode(cephx.authorizer, osd.answer).claim)!
  expect(claim.challengePlusOne).toBe(cephx.unbox(secret, cephx.Box.challenge, osd.challenge)!.value + 1n)
  const accepted = cephx.unbox(secret, cephx.Box.claimReply, decode(bytes, osd.done))!
  expect(accepted.noncePlusOne).toBe(claim.nonce + 1n)
  expect(encode(bytes, cephx.box(secret, cephx.Box.claimReply, accepted, seededRandom(1)))).toHaveLength(osd.done.length)
})
