// The cipher that Ceph calls aes256k: Kerberos' aes256-cts-hmac-sha384-192 (RFC 8009). It encrypts a random block and the message with
// AES-256-CBC and ciphertext stealing, and appends a truncated HMAC-SHA-384. Each usage number yields its own pair of keys, so a message
// that was made for one purpose cannot be presented for another. The functions are pure, and serve clients and servers alike.
import { createCipheriv, createDecipheriv, createHmac, timingSafeEqual } from 'node:crypto'

const BLOCK_BYTES = 16
const TAG_BYTES = 24
/** The number of random bytes that each encryption needs. */
export const CONFOUNDER_BYTES = BLOCK_BYTES
const ZERO_IV = new Uint8Array(BLOCK_BYTES)
const ENCRYPTION = { label: 0xaa, bytes: 32 }
const INTEGRITY = { label: 0x55, bytes: TAG_BYTES }

/** The key derivation in counter mode of section 3 of the RFC. One round suffices for these lengths. */
function derivedKey(key: Uint8Array, usage: number, { label, bytes }: typeof ENCRYPTION): Uint8Array {
  const input = Buffer.alloc(14)
  input.writeUInt32BE(1, 0)
  input.writeUInt32BE(usage, 4)
  input[8] = label
  input.writeUInt32BE(8 * bytes, 10)
  return createHmac('sha384', key).update(input).digest().subarray(0, bytes)
}

const tagOf = (key: Uint8Array, usage: number, encrypted: Uint8Array): Uint8Array =>
  createHmac('sha384', derivedKey(key, usage, INTEGRITY))
    .update(ZERO_IV)
    .update(encrypted)
    .digest()
    .subarray(0, TAG_BYTES)

function cbc(create: typeof createCipheriv | typeof createDecipheriv, key: Uint8Array, blocks: Uint8Array): Buffer {
  const cipher = create('aes-256-cbc', key, ZERO_IV)
  cipher.setAutoPadding(false)
  return Buffer.concat([cipher.update(blocks), cipher.final()])
}

/** Returns the offset of the last block, which may be partial. */
const lastBlockAt = (length: number): number => Math.floor((length - 1) / BLOCK_BYTES) * BLOCK_BYTES

/** CBC-CS3: pads with zeros, swaps the last two blocks, and cuts the result to the length of the input. */
function encryptWithStealing(key: Uint8Array, plain: Uint8Array): Uint8Array {
  const last = lastBlockAt(plain.length)
  const blocks = cbc(createCipheriv, key, Buffer.concat([plain], last + BLOCK_BYTES))
  if (last === 0) return blocks
  const previous = last - BLOCK_BYTES
  return Buffer.concat([blocks.subarray(0, previous), blocks.subarray(last), blocks.subarray(previous, last)], plain.length)
}

function decryptWithStealing(key: Uint8Array, encrypted: Uint8Array): Uint8Array {
  const last = lastBlockAt(encrypted.length)
  if (last === 0) return cbc(createDecipheriv, key, encrypted)
  const previous = last - BLOCK_BYTES
  const [finalBlock, cutBlock] = [encrypted.subarray(previous, last), encrypted.subarray(last)]
  // The padding was zero, so decrypting the final block by itself reveals the bytes that were cut from the block before it.
  const stolen = cbc(createDecipheriv, key, finalBlock).subarray(cutBlock.length)
  return cbc(createDecipheriv, key, Buffer.concat([encrypted.subarray(0, previous), cutBlock, stolen, finalBlock])).subarray(
    0,
    encrypted.length,
  )
}

export function encryptAes256k(key: Uint8Array, usage: number, message: Uint8Array, confounder: Uint8Array): Uint8Array {
  const encrypted = encryptWithStealing(derivedKey(key, usage, ENCRYPTION), Buffer.concat([confounder, message]))
  return Buffer.concat([encrypted, tagOf(key, usage, encrypted)])
}

/** Returns undefined if the key or the usage is wrong, or if the data was changed. */
export function decryptAes256k(key: Uint8Array, usage: number, sealed: Uint8Array): Uint8Array | undefined {
  if (sealed.length < CONFOUNDER_BYTES + TAG_BYTES) return undefined
  const encrypted = sealed.subarray(0, -TAG_BYTES)
  if (!timingSafeEqual(sealed.subarray(-TAG_BYTES), tagOf(key, usage, encrypted))) return undefined
  return decryptWithStealing(derivedKey(key, usage, ENCRYPTION), encrypted).subarray(CONFOUNDER_BYTES)
}
