// The stand-ins of the laboratory's worker, compared with Node's own modules.
import * as real from 'node:crypto'
import * as zlib from 'node:zlib'
import { expect, test } from 'vitest'
import { Buffer as StandIn } from '../../../dashboard/lab/runtime/buffer.ts'
import * as ours from '../../../dashboard/lab/runtime/crypto.ts'
import { crc32 } from '../../../dashboard/lab/runtime/zlib.ts'

const bytes = (length: number): Uint8Array => Uint8Array.from({ length }, (_, i) => 255 - 7 * i)
const pieces = [0, 5, 16, 33, 5000, 1].map(bytes)
const through = (cipher: { update(piece: Uint8Array): Uint8Array; final(): Uint8Array }, input = pieces): Buffer =>
  Buffer.concat([...input.map((piece) => cipher.update(piece)), cipher.final()])

test.each(['md5', 'sha1', 'sha256', 'sha512'])("%s gives Node's sums", (name) => {
  expect(ours.hash(name, '名')).toBe(real.hash(name, '名'))
  const [a, b] = [ours, real].map(({ createHmac }) => createHmac(name, 'key').update('\udc80', 'utf16le').digest('base64url'))
  expect(a).toBe(b)
})

test.each([
  ['aes-128-cbc', bytes(16), 'sixteen letters!'],
  ['aes-256-ctr', bytes(32), bytes(16)],
  ['aes-128-gcm', bytes(16), bytes(12)],
])("%s gives Node's bytes, piece by piece", (name, key, iv) => {
  expect(through(ours.createCipheriv(name, key, iv))).toEqual(through(real.createCipheriv(name, key, iv)))
})

test('what Node has sealed opens with its tag, and with no other', () => {
  const how = ['aes-256-gcm', bytes(32), bytes(12)] as const
  const cipher = real.createCipheriv(...how).setAAD(bytes(3))
  const sealed = through(cipher)
  const open = (tag: Uint8Array) =>
    through(
      ours
        .createDecipheriv(...how)
        .setAAD(bytes(3))
        .setAuthTag(tag),
      [sealed],
    )
  expect(open(cipher.getAuthTag())).toEqual(Buffer.concat(pieces))
  expect(() => open(bytes(16))).toThrow()
})

test('base64url and CRC-32 are as in Node', () => {
  expect(StandIn.from(Buffer.from(bytes(100)).toString('base64url'), 'base64url').equals(bytes(100))).toBe(true)
  expect(crc32(bytes(100), crc32('名'))).toBe(zlib.crc32(bytes(100), zlib.crc32('名')))
})

test('what is missing fails by its name', () => {
  expect(() => ours.createHash('sha3-256')).toThrow('the hash sha3-256 is not available in the laboratory')
})
