// The structures, encryption and key proofs of cephx. A "box" is an encrypted value. The length of a secret selects the cipher:
// 16 bytes for AES-128-CBC (the key type aes), and 32 bytes for aes256k. A session key has the type of the entity's key.
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto'
import { CEPH_KEY_TYPES, EMPTY_BYTES, unlessMalformed } from '../../base/mod.ts'
import type { Random } from '../../env/mod.ts'
import {
  bits64,
  bool,
  bytes,
  type Codec,
  encode,
  type Input,
  list,
  Reader,
  s32,
  str,
  struct,
  time,
  trailing,
  u8,
  u16,
  u32,
  u64,
  withDefault,
} from '../encoding/mod.ts'
import { CONFOUNDER_BYTES, decryptAes256k, encryptAes256k } from './aes256k.ts'

export const Request = { sessionKey: 0x100, tickets: 0x200 } as const
/** Fixed by the protocol. */
const IV = 'cephsageyudagreg'
const MAGIC = 0xff00_9cad_8826_aa55n

const version = withDefault(u8, 1)
/** Bytes after a 16-bit length. */
const shortBytes: Codec<Uint8Array> = {
  absent: EMPTY_BYTES,
  read: (reader) => reader.raw(u16.read(reader)),
  write(writer, value) {
    u16.write(writer, value.length)
    writer.raw(value)
  },
}
const key = struct({ type: u16, created: time, secret: shortBytes })
/** `blob` is opaque to clients. */
export const ticket = struct({ version, secretId: u64, blob: bytes })

/** The first payload that a client sends to a monitor, and to an OSD when authentication is off. */
export const introduction = struct({ form: u8, kind: u32, id: str, globalId: u64 })
export const challenge = struct({ version, value: bits64 })
/** `services` is a bit mask of EntityKind values. */
export const keyProof = struct({ request: u16, version, challenge: bits64, proof: bits64, oldTicket: ticket, services: u32 })
const grant = struct({ version, key, validity: time })
/** `grant` is encrypted. */
export const tickets = struct({ version, all: list(struct({ service: u32, version, grant: bytes, isBoxed: bool, ticket: bytes })) })
export const ticketsReply = struct({ request: u16, result: s32, tickets })
export const keyProofReply = struct({ first: ticketsReply, connectionSecret: bytes, otherTickets: bytes })

/** `claim` is encrypted with the ticket's session key. */
export const authorizer = struct({ version, globalId: u64, service: u32, ticket, claim: bytes })
export const claim = struct({ version, nonce: bits64, hasChallenge: bool, challengePlusOne: bits64 })
/** In crc mode, Ceph's OSDs send version 1, which has no secret. */
const claimReply = struct({ version: withDefault(u8, 2), noncePlusOne: bits64, connectionSecret: trailing(bytes) })
export const ticketsRequest = struct({ request: u16, authorizer, version, services: u32 })

const boxStart = struct({ version, magic: bits64 })
const challenges = struct({ server: bits64, client: bits64 })

/** What a box contains. With an aes256k key, a box opens only under the usage number with which it was made. */
export interface BoxKind<Out, In> {
  readonly usage: number
  readonly codec: Codec<Out, In>
}
export const Box = {
  connectionSecret: { usage: 0x03, codec: bytes },
  grant: { usage: 0x04, codec: grant },
  ticket: { usage: 0x05, codec: bytes },
  claim: { usage: 0x10, codec: claim },
  challenge: { usage: 0x11, codec: challenge },
  claimReply: { usage: 0x12, codec: claimReply },
} as const

const isAes256k = (secret: Uint8Array): boolean => secret.length === CEPH_KEY_TYPES.aes256k.bytes
/** Returns a session key in the form in which a grant carries it. */
export const grantedKey = (secret: Uint8Array): Input<typeof key> => ({
  type: CEPH_KEY_TYPES[isAes256k(secret) ? 'aes256k' : 'aes'].id,
  secret,
})

const boxContents = <In>(codec: Codec<unknown, In>, value: In): Uint8Array =>
  Buffer.concat([encode(boxStart, { magic: MAGIC }), encode(codec, value)])
const transform = (cipher: { update(data: Uint8Array): Uint8Array; final(): Uint8Array }, data: Uint8Array): Uint8Array =>
  Buffer.concat([cipher.update(data), cipher.final()])
const encryptAes = (secret: Uint8Array, plain: Uint8Array): Uint8Array => transform(createCipheriv('aes-128-cbc', secret, IV), plain)

export function box<In>(
  secret: Uint8Array,
  { usage, codec }: BoxKind<unknown, In>,
  value: NoInfer<In>,
  random: Pick<Random, 'bytes'>,
): Uint8Array {
  const plain = boxContents(codec, value)
  return isAes256k(secret) ? encryptAes256k(secret, usage, plain, random.bytes(CONFOUNDER_BYTES)) : encryptAes(secret, plain)
}

/** Decrypts a box. Returns undefined if the key is wrong or the data is corrupt, without revealing which. */
export function unbox<T>(secret: Uint8Array, { usage, codec }: BoxKind<T, never>, boxed: Uint8Array): T | undefined {
  return unlessMalformed(() => {
    const plain = isAes256k(secret) ? decryptAes256k(secret, usage, boxed) : transform(createDecipheriv('aes-128-cbc', secret, IV), boxed)
    const reader = plain && new Reader(plain)
    return reader && boxStart.read(reader).magic === MAGIC ? codec.read(reader) : undefined
  })
}

/** Computes the proof that a secret is known: both challenges, encrypted (aes) or hashed (aes256k), and XOR-folded into 64 bits. */
export function proofOf(secret: Uint8Array, server: bigint, client: bigint): bigint {
  const words = new Reader(
    isAes256k(secret)
      ? createHmac('sha256', secret).update(encode(challenges, { server, client })).digest()
      : encode(bytes, encryptAes(secret, boxContents(challenges, { server, client }))),
  )
  let proof = 0n
  while (words.left >= 8) proof ^= words.bits64()
  return proof
}
