// The simulated client's own aes256k (RFC 8009). It chains single blocks by hand, so it shares no code with the daemons.
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto'
import { insist } from './encoding.ts'

const BLOCK = 16
const TAG = 24
const ZEROS = Buffer.alloc(BLOCK)

const hmac = (key: Uint8Array, ...parts: Uint8Array[]): Buffer => createHmac('sha384', key).update(Buffer.concat(parts)).digest()
const subkey = (key: Uint8Array, usage: number, label: number, bytes: number): Buffer =>
  hmac(key, Uint8Array.of(0, 0, 0, 1, 0, 0, 0, usage, label, 0, 0, 0, bytes >> 5, bytes << 3)).subarray(0, bytes)
const tagOf = (key: Uint8Array, usage: number, text: Buffer): Buffer => hmac(subkey(key, usage, 0x55, TAG), ZEROS, text).subarray(0, TAG)
/** The result has the length of `a`. A shorter `b` counts as padded with zeros. */
const xor = (a: Buffer, b: Buffer): Buffer => Buffer.from(a.map((byte, i) => byte ^ (b[i] ?? 0)))
const blocksOf = (bytes: Buffer): Buffer[] =>
  Array.from({ length: Math.ceil(bytes.length / BLOCK) }, (_, n) => bytes.subarray(n * BLOCK, (n + 1) * BLOCK))

/** `plain` begins with the random block, and is longer than that block. */
export function seal(key: Uint8Array, usage: number, plain: Buffer): Buffer {
  const aes = createCipheriv('aes-256-ecb', subkey(key, usage, 0xaa, 32), null)
  let previous: Buffer = ZEROS
  const blocks = blocksOf(plain).map((block) => (previous = aes.update(xor(previous, block))))
  const text = Buffer.concat([...blocks.slice(0, -2), ...blocks.slice(-2).reverse()], plain.length)
  return Buffer.concat([text, tagOf(key, usage, text)])
}

/** Returns the message without the random block. */
export function open(key: Uint8Array, usage: number, sealed: Buffer): Buffer {
  const text = sealed.subarray(0, -TAG)
  insist(tagOf(key, usage, text).equals(sealed.subarray(-TAG)), 'an encrypted payload has the wrong key or usage')
  const aes = createDecipheriv('aes-256-ecb', subkey(key, usage, 0xaa, 32), null).setAutoPadding(false)
  const blocks = blocksOf(text)
  const [last, cut] = blocks.splice(-2) as [Buffer, Buffer]
  blocks.push(Buffer.concat([cut, aes.update(last).subarray(cut.length)]), last)
  return Buffer.concat(blocks.map((block, n) => xor(aes.update(block), blocks[n - 1] ?? ZEROS))).subarray(BLOCK, text.length)
}
